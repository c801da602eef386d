package ui

import (
	"slices"
	"strings"
	"testing"

	"kstate/model"
)

// These tests check that a key that can't work does nothing but say why. docs/keys.md lists the keys.

func TestKeysAreRefusedInWrongMode(t *testing.T) {
	const changeTopics = "C A D R" // create, add partitions, delete and reassign
	standby := frameInMode(model.ControlMode, onStandby)
	tests := []struct {
		name       string
		frame      *model.Frame
		keys       string // each is tried on a new screen
		wantReason string
	}{
		{"observer changes topics", frameInMode(model.ObserveMode), changeTopics, "read-only"},
		{"observer moves controller", frameInMode(model.ObserveMode), "M", "only in admin and control mode"},
		{"admin injects fault", frameInMode(model.AdminMode), "F", "only in lab and control mode"},
		{"admin pauses", frameInMode(model.AdminMode), "space", "only lab and control mode"},
		{"admin changes the past", frameInMode(model.AdminMode, inHistory), changeTopics + " V M", "viewing the history"},
		{"lab changes the past", frameInMode(model.LabMode, inHistory), "K S r X F", "viewing the history"},
		{"controller takes over", frameInMode(model.ControlMode), "M", "kstate is the controller"},
		{"standby acts as controller", standby, changeTopics + " V space", standbyText(standby)},
		{"controller suspends in a copy", frameInMode(model.ControlMode, asCopy), "ctrl+z", "without a working controller"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			for key := range strings.FieldsSeq(tt.keys) {
				s := newScreen(tt.frame, 80, 24)

				request := s.press(keyPress(key))

				if request != nil {
					t.Errorf("%s: got a request to the terminal, want none", key)
				}
				checkScreenSentNothing(t, key, s)
				checkScreenHasNoDialog(t, key, s)
				checkContains(t, key, s.notices.current().text, tt.wantReason)
			}
		})
	}
}

func TestDisabledKeysSayWhy(t *testing.T) {
	observer := offlineFrame()
	observer.Mode = model.ObserveMode
	observer.ReadOnly = true
	observer.Run = model.Running
	situations := []struct {
		frame *model.Frame // nil before the first frame
		view  string
	}{
		{nil, "Home"},
		{nil, "Step"},
		{observer, "Step"},
		{observer, "Topics"},
		{frameInMode(model.ControlMode), "Step"},
		{frameInMode(model.ControlMode), "Requests"},
		{labFrame(), "Events"},
	}

	var tested []string
	for _, situation := range situations {
		tested = append(tested, pressDisabledKeys(t, situation.frame, situation.view)...)
	}

	// The situations must cover each common key that can be disabled.
	for _, binding := range newDashboard(nil, nil, nil).commonKeys {
		for _, key := range binding.Keys() {
			if binding.disabled != nil && !slices.Contains(tested, key) {
				t.Errorf("%s was not tested; add a situation in which it is disabled", key)
			}
		}
	}
}

// pressDisabledKeys presses each key that is disabled in a view, and checks that it only shows the
// reason. It returns those keys.
func pressDisabledKeys(t *testing.T, f *model.Frame, view string) (pressed []string) {
	t.Helper()
	const (
		statusRow     = 22
		visibleLength = 40 // a longer reason may be cut off
	)
	for i, binding := range newScreen(f, 80, 24).showView(view).keys {
		for _, key := range binding.Keys() {
			s := newScreen(f, 80, 24).showView(view)
			reason := s.keys[i].disabledReason(s.dashboard)
			if reason == "" {
				continue
			}

			s.pressKeys(key)
			pressed = append(pressed, key)

			label := key + " in " + view
			status := strings.Split(s.text(), "\n")[statusRow]
			checkContains(t, label, status, reason[:min(len(reason), visibleLength)])
			checkScreenSentNothing(t, label, s)
			checkScreenHasNoDialog(t, label, s)
		}
	}
	return pressed
}

func TestRightArrowIsDisabledInEmptyList(t *testing.T) {
	for _, page := range []string{"Topics", "Partitions"} {
		s := newScreen(emptyFrame(), 160, 50).openPage(page)
		checkOmits(t, page, s.text(), "→ ") // the footer doesn't offer it

		s.pressKeys("right")
		checkContains(t, page, s.text(), "no row is selected")
	}
}

func TestKeysWithoutEffectSayWhy(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "keys", deadBrokerScenario)

	// Scroll a map that already fits.
	o.openPage("Map").pressKeys("right")
	o.waitForText("can't scroll any further")

	// Filter by Kafka's name for a state, where the filter takes the short one.
	o.openPage("Partitions").pressKeys("/").typeText("state=OfflinePartition")
	o.waitForText("try Offline")
}

func TestRemedyIsRefusedInWrongMode(t *testing.T) {
	startBroker1 := model.StartBroker{Broker: 1}
	tests := []struct {
		name   string
		frame  *model.Frame
		remedy []model.Command
	}{
		{"in the past", frameInMode(model.LabMode, inHistory), []model.Command{startBroker1}},
		{"without a plan", frameInMode(model.AdminMode), []model.Command{startBroker1}},
		{"with several plans", frameInMode(model.AdminMode), []model.Command{electPreferred, model.MoveController{}}},
		{"that deposes kstate", frameInMode(model.ControlMode), []model.Command{model.MoveController{}}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := newScreen(tt.frame, 80, 24)
			if reason := cannotAct(s.dashboard, tt.remedy); reason == "" {
				t.Errorf(`cannotAct(%#v) = "", want a reason`, tt.remedy)
			}
		})
	}
}

func TestControlModeOffersOnlyFaults(t *testing.T) {
	s := newScreen(frameInMode(model.ControlMode), 80, 24).pressKeys("F")

	got := s.dialogs.top().(*tabbed).pageNames
	if want := []string{"Faults"}; !slices.Equal(got, want) {
		t.Errorf("got menu pages %v, want %v", got, want)
	}
}
