package election

import (
	"slices"
	"testing"
	"testing/synctest"

	"kstate/internal/testkit/sample"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/ui/internal/dialogtest"
)

// These tests cover the tabs of the election dialog in which the operator chooses a broker from a list:
// the one to drain, or the one to make the leader. There, y runs the change and s steps through it. Both
// send a MoveLeaders command. On a real cluster, p opens the plan of the change.
//
// Constants such as drainTab are the digit keys that select the tabs (see fixtures_test.go).

// openTab returns a screen on which the given tab waits for its preview. Broker 1 is selected.
func openTab(mode frame.Mode, tab string) *dialogtest.Screen {
	f := sample.FrameOf(sample.Cluster())
	f.Mode = mode
	f.Connection.Connected = true
	return open(f).Press(tab)
}

func TestBrokerListActsOnlyOnDrawnPreview(t *testing.T) {
	t.Run("drain", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			s := selectBroker2WithStalePreview(drainTab)
			tryToConfirmStalePreview(t, s)

			confirmFreshPreview(s)
			if got := dialogtest.MustHaveSent[command.MoveLeaders](t, s).Brokers; !slices.Equal(got, []int32{2}) {
				t.Errorf("got a drain of brokers %v, want [2]", got)
			}
		})
	})

	t.Run("named leader", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			s := selectBroker2WithStalePreview(namedLeaderTab)
			tryToConfirmStalePreview(t, s)

			confirmFreshPreview(s)
			if got := dialogtest.MustHaveSent[command.MoveLeaders](t, s).Leader; got != 2 {
				t.Errorf("got the new leader %d, want 2", got)
			}
		})
	})
}

// selectBroker2WithStalePreview moves the cursor from broker 1 to broker 2, and then delivers another preview
// for broker 1.
func selectBroker2WithStalePreview(tab string) *dialogtest.Screen {
	s := openTab(frame.LabMode, tab).AnswerPreview()
	stale := *s.Env.Frame
	stale.LeaderPreview = new(*s.Env.Frame.LeaderPreview)

	selectBroker(s, 2)
	s.SetFrame(&stale)
	return s
}

// tryToConfirmStalePreview presses y and s, and fails the test if either sends a command.
func tryToConfirmStalePreview(t *testing.T, s *dialogtest.Screen) {
	t.Helper()
	for _, key := range []string{"y", "s"} {
		s.Press(key)
		dialogtest.MustHaveSent[command.PreviewLeaders](t, s) // the last command is still the request for a preview
	}
}

func confirmFreshPreview(s *dialogtest.Screen) {
	s.AnswerPreview()
	dialogtest.LetGoOfKey()
	s.Press("y")
}

// On a real cluster, the first key only requests and opens the plan. A second one must confirm it.
func TestBrokerListNeedsSeparateConfirmationOfPlan(t *testing.T) {
	tests := []struct {
		name      string
		mode      frame.Mode
		tab, key  string
		wantSteps bool
	}{
		{name: "admin runs a drain", mode: frame.AdminMode, tab: drainTab, key: "y"},
		{name: "admin names a leader", mode: frame.AdminMode, tab: namedLeaderTab, key: "y"},
		{name: "admin opens the plan of a drain", mode: frame.AdminMode, tab: drainTab, key: "p"},
		{name: "control runs a drain", mode: frame.ControlMode, tab: drainTab, key: "y"},
		{name: "control steps a drain", mode: frame.ControlMode, tab: drainTab, key: "s", wantSteps: true},
		{name: "control steps a named leader", mode: frame.ControlMode, tab: namedLeaderTab, key: "s", wantSteps: true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := openTab(tt.mode, tt.tab).AnswerPreview()

				// Browsing the list requests only previews.
				selectBroker(s, 2).AnswerPreview()
				selectBroker(s, 1).AnswerPreview()
				if slices.ContainsFunc(s.Commands, command.IsPlanned) {
					t.Errorf("after moving the cursor, got %#v, want no request for a plan", s.Commands)
				}

				// The first key requests the plan, and opens it.
				s.Press(tt.key)
				dialogtest.MustHaveSent[command.MoveLeaders](t, s)
				s.AnswerPlan(&command.Plan{Number: 1, What: "change broker 1", Risk: command.NoDataLoss})
				dialogtest.CheckContains(t, "the plan", s.Text(), "Confirm", "change broker 1")

				// A y that follows at once may be a held key, and doesn't confirm it.
				s.Press("y")
				dialogtest.CheckNoneSent[command.Consent](t, s)

				// A later y does.
				dialogtest.LetGoOfKey()
				s.Press("y")
				dialogtest.CheckLastSent(t, s, command.Consent{Number: 1, Typed: "y"})
				if s.Steps != tt.wantSteps {
					t.Errorf("got steps=%t, want %t", s.Steps, tt.wantSteps)
				}
			})
		})
	}
}

func TestDrainFormOverridesListUntilCursorMoves(t *testing.T) {
	s := openTab(frame.LabMode, drainTab)

	s.Press("b").Type("2,3").Press("enter").AnswerPreview()
	dialogtest.CheckContains(t, "after the form", s.Text(), "► broker 2", "► broker 3") // ► marks them in the list

	s.Press("up")
	if got := dialogtest.MustHaveSent[command.PreviewLeaders](t, s).Brokers; !slices.Equal(got, []int32{1}) {
		t.Errorf("after ↑, got a preview for brokers %v, want [1]", got)
	}
}
