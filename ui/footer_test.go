package ui

import (
	"strings"
	"testing"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/history"
	"kstate/ui/internal/narration"
)

// These tests cover the rows that surround every view: the tabs at the top, and at the bottom the
// controller's status row (RUNNING, PAUSED) and the footer, which lists keys. status_test.go covers the
// other status row, below the tabs.

// statusAndFooter returns the last two rows of a screen that has 24.
func statusAndFooter(s *screen) (status, footer string) {
	rows := strings.Split(s.text(), "\n")
	return rows[22], rows[23]
}

// In each view, the footer shows the keys that matter there, and the way to all others.
func TestFooterByView(t *testing.T) {
	tests := []struct {
		view    string
		pressed keystrokes
		want    []string
	}{
		{view: "Home", want: []string{"w why", "← → step", "space continue"}},
		{view: "Step", want: []string{"← → step  space continue  enter details  w why"}},
		{view: "Topics", want: []string{"enter partitions", "w why", "/ filter"}},
		{view: "Topics", pressed: keystrokes{"/", typing("ord"), "enter"}, want: []string{"enter partitions", "esc show all"}},
		{view: "Partitions", want: []string{"enter inspect", "/ filter"}},
		{view: "Brokers", want: []string{"enter inspect", "w why"}},
		{view: "Queue", want: []string{"← → step", "enter step through"}},
		{view: "Requests", want: []string{"enter inspect", "w why"}},
		{view: "Events", want: []string{"enter expand", "w why", "/ filter"}},
		{view: "Entries", want: []string{"enter entry", "w why", "/ filter"}},
		{view: "Inspect", want: []string{"enter details", "s step"}},
		{view: "Why", want: []string{"esc back", "→ scroll right"}},
	}
	for _, tt := range tests {
		s := newScreen(pausedFrame(), 80, 24).showView(tt.view).perform(tt.pressed...)

		_, footer := statusAndFooter(s)
		checkContains(t, tt.view, footer, tt.want...)
		checkContains(t, tt.view, footer, ": commands  ? help  q quit")
	}
}

func TestFooterOffersOnlyEnabledKeys(t *testing.T) {
	for name, f := range sampleFrames() {
		for _, view := range viewNames() {
			s := newScreen(f, 160, 50).showView(view)
			s.draw()

			for _, key := range s.keys {
				isOffered := key.currentFooterGroup(s.dashboard) != footerHidden
				if reason := key.disabledReason(s.dashboard); isOffered && reason != "" {
					t.Errorf("frame %s, view %s: the footer offers %q, but %s", name, view, key.Help().Desc, reason)
				}
			}
		}
	}
}

func TestMessageGoesToStatusRowAndLeavesFooter(t *testing.T) {
	s := newScreen(labFrame(), 80, 24)
	_, footerBefore := statusAndFooter(s)

	s.pressKeys("Y") // this key has no meaning

	status, footer := statusAndFooter(s)
	if want := " RUNNING  Y does nothing here"; !strings.HasPrefix(status, want) {
		t.Errorf("got the status row %q, want it to start with %q", status, want)
	}
	if footer != footerBefore {
		t.Errorf("got the footer %q, want still %q", footer, footerBefore)
	}
}

func TestTabKeyCyclesThroughPages(t *testing.T) {
	s := newScreen(labFrame(), 60, 16)
	checkContains(t, "the narrowest screen", s.text(), " [1 Home] 2 Topics 3 Brokers 4 Step 5 Log 6 Inspect\n")
	s.resize(80, 24)

	checkContains(t, "the first press", s.pressKeys("2").text(), "─ Topics ─", "2 for Partitions")
	checkContains(t, "the second press", s.pressKeys("2").text(), "─ Partitions ─", "2 for Map")
	checkContains(t, "the third press", s.pressKeys("2").text(), "─ Replica map ─", "[2 Topics]")
	checkContains(t, "the fourth press", s.pressKeys("2").text(), "─ Topics ─", "[2 Topics]")

	// An explanation stays under the tab from which it was opened.
	const askWhy = "w"
	s.pressKeys(askWhy)
	checkContains(t, "an explanation", s.text(), "─ Why ─", "[2 Topics]")
}

// While the controller runs, the status says WAITING only if one call to ZooKeeper takes long. While the
// operator steps, it says so at once.
func TestStatusSaysWaitingForSlowOrSteppedCall(t *testing.T) {
	// A frame's position is the number of steps taken, so a new position means a new call.
	waitingAt := func(position uint64, now int64) *frame.Frame {
		f := offlineFrame() // its controller waits for a call
		f.Position = position
		f.Now = now
		return f
	}
	const start = testNow + 100
	paused := pausedFrame()

	// These frames arrive in order, on the same screen.
	frames := []struct {
		name      string
		frame     *frame.Frame
		wantBadge string
	}{
		{"a call begins", waitingAt(500, start), "RUNNING"},
		{"another call begins", waitingAt(501, start+narration.SlowMillis), "RUNNING"},
		{"that call takes long", waitingAt(501, start+2*narration.SlowMillis), "WAITING"},
		{"the controller is idle", labFrame(), "RUNNING"},
		{"the operator pauses", paused, "PAUSED"},
		{"the operator steps into a call", waitingAt(paused.Position+1, testNow), "WAITING"},
	}
	s := newScreen(labFrame(), 80, 24)
	for _, tt := range frames {
		s.setFrame(tt.frame)

		if status, _ := statusAndFooter(s); !strings.HasPrefix(status, " "+tt.wantBadge+" ") {
			t.Errorf("%s: got the status row %q, want the badge %s", tt.name, status, tt.wantBadge)
		}
	}
}

func TestControllerIsNotCalledIdleDuringSteppedCall(t *testing.T) {
	const inspectController = "8"
	paused := pausedFrame()
	waiting := offlineFrame() // its controller waits for a call
	waiting.Position = paused.Position + 1
	waiting.Now = testNow
	s := newScreen(paused, 80, 24)
	s.setFrame(waiting)

	s.pressKeys(inspectController)

	checkContains(t, "inspecting the controller", s.text(), "WAITING")
	checkOmits(t, "inspecting the controller", s.text(), "idle")
}

func TestObserveModeOffersNoPause(t *testing.T) {
	f := disconnectedFrame() // in observe mode
	f.Notices = nil          // a notice would take the status row
	s := newScreen(f, 160, 50)
	checkContains(t, "the screen", s.text(), "\n STALE ")
	checkOmits(t, "the screen", s.text(), "space pause", "RUNNING")

	s.pressKeys("space", "c", "right") // pause, continue and step

	checkNothingSent(t, s.commands)
}

func TestPausedIdleControllerIsNotCalledRunning(t *testing.T) {
	f := labFrame()
	f.Run = frame.Paused
	s := newScreen(f, 80, 24)

	checkContains(t, "the status row", s.text(), "PAUSED  idle; will pause when there is work")

	const openFaultMenu = "F"
	s.pressKeys(openFaultMenu)
	checkOmits(t, "the menu of faults", s.text(), "running")
}

// However long a topic's name is, the status row keeps the step's action and the partition's number.
func TestStatusShortensOnlyTopicOfNextStep(t *testing.T) {
	f := pausedFrame() // its next step records that broker 2 has deleted its replica of partition 0
	f.PendingStep.(*model.MoveReplica).Topic = "an.extremely.long.topic.name." + strings.Repeat("x", 200)
	f.Forecast = &frame.Forecast{
		Step:    command.StepBy{Grain: model.PhaseGrain},
		Records: []history.Record{{Step: f.PendingStep}},
	}

	s := newScreen(f, 80, 24)

	// The middle of the name is cut out.
	const wantStart, wantEnd = "next: Record that broker 2 deleted replica an…", "xx-0\n"
	checkContains(t, "the status row", s.text(), wantStart, wantEnd)
}
