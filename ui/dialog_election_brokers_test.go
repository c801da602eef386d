package ui

import (
	"slices"
	"testing"
	"testing/synctest"

	"kstate/model/command"
	"kstate/model/frame"
)

// These tests cover the tabs of the election dialog in which the operator chooses a broker from a list:
// the one to drain, or the one to make the leader. There, y runs the change and s steps through it. Both
// send a MoveLeaders command. On a real cluster, p opens the plan of the change.
//
// Constants such as drainTab are the digit keys that select the tabs (see dialog_election_fixtures_test.go).

// openElectionTab returns a screen on which the given tab waits for its preview. Broker 1 is selected.
func openElectionTab(mode frame.Mode, tab string) *screen {
	f := frameWithCluster(sampleCluster())
	f.Mode = mode
	f.Connection.Connected = true
	return newScreen(f, 80, 24).pressKeys(keyElect, tab)
}

func TestBrokerListActsOnlyOnDrawnPreview(t *testing.T) {
	t.Run("drain", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			s := selectBroker2WithStalePreview(drainTab)
			tryToConfirmStalePreview(t, s)

			confirmFreshPreview(s)
			if got := mustHaveSent[command.MoveLeaders](t, s).Brokers; !slices.Equal(got, []int32{2}) {
				t.Errorf("got a drain of brokers %v, want [2]", got)
			}
		})
	})

	t.Run("named leader", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			s := selectBroker2WithStalePreview(namedLeaderTab)
			tryToConfirmStalePreview(t, s)

			confirmFreshPreview(s)
			if got := mustHaveSent[command.MoveLeaders](t, s).Leader; got != 2 {
				t.Errorf("got the new leader %d, want 2", got)
			}
		})
	})
}

// selectBroker2WithStalePreview moves the cursor from broker 1 to broker 2, and then delivers another preview
// for broker 1.
func selectBroker2WithStalePreview(tab string) *screen {
	s := openElectionTab(frame.LabMode, tab).answerLeaderPreview()
	stale := *s.frame
	stale.LeaderPreview = new(*s.frame.LeaderPreview)

	s.selectBrokerInElection(2)
	s.setFrame(&stale)
	return s
}

// tryToConfirmStalePreview presses y and s, and fails the test if either sends a command.
func tryToConfirmStalePreview(t *testing.T, s *screen) {
	t.Helper()
	for _, key := range []string{"y", "s"} {
		s.pressKeys(key)
		mustHaveSent[command.PreviewLeaders](t, s) // the last command is still the request for a preview
	}
}

func confirmFreshPreview(s *screen) {
	s.answerLeaderPreview()
	letGoOfKey()
	s.pressKeys("y")
}

// On a real cluster, the first key only requests and opens the plan. A second one must confirm it.
func TestBrokerListNeedsSeparateConfirmationOfPlan(t *testing.T) {
	tests := []struct {
		name      string
		mode      frame.Mode
		tab, key  string
		wantPause bool
	}{
		{name: "admin runs a drain", mode: frame.AdminMode, tab: drainTab, key: "y"},
		{name: "admin names a leader", mode: frame.AdminMode, tab: namedLeaderTab, key: "y"},
		{name: "admin opens the plan of a drain", mode: frame.AdminMode, tab: drainTab, key: "p"},
		{name: "control runs a drain", mode: frame.ControlMode, tab: drainTab, key: "y"},
		{name: "control steps a drain", mode: frame.ControlMode, tab: drainTab, key: "s", wantPause: true},
		{name: "control steps a named leader", mode: frame.ControlMode, tab: namedLeaderTab, key: "s", wantPause: true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := openElectionTab(tt.mode, tt.tab).answerLeaderPreview()

				// Browsing the list requests only previews.
				s.selectBrokerInElection(2).answerLeaderPreview()
				s.selectBrokerInElection(1).answerLeaderPreview()
				if slices.ContainsFunc(s.commands, command.IsPlanned) {
					t.Errorf("after moving the cursor, got %#v, want no request for a plan", s.commands)
				}

				// The first key requests the plan, and opens it.
				s.pressKeys(tt.key)
				mustHaveSent[command.MoveLeaders](t, s)
				s.answerPlanRequest(&command.Plan{Number: 1, What: "change broker 1", Risk: command.NoDataLoss})
				checkContains(t, "the plan", s.text(), "Confirm", "change broker 1")

				// A y that follows at once may be a held key, and doesn't confirm it.
				s.pressKeys("y")
				checkNoneSent[command.Consent](t, s)

				// A later y does.
				letGoOfKey()
				s.pressKeys("y")
				checkLastSent(t, s, command.Consent{Number: 1, Typed: "y"})
				paused := slices.Contains(s.commands, command.Command(command.Pause{ForPlan: true}))
				if paused != tt.wantPause {
					t.Errorf("got paused=%t, want %t", paused, tt.wantPause)
				}
			})
		})
	}
}

func TestDrainFormOverridesListUntilCursorMoves(t *testing.T) {
	s := openElectionTab(frame.LabMode, drainTab)

	s.typeBrokersToDrain("2,3").answerLeaderPreview()
	checkContains(t, "after the form", s.text(), "► broker 2", "► broker 3") // ► marks them in the list

	s.pressKeys("up")
	if got := mustHaveSent[command.PreviewLeaders](t, s).Brokers; !slices.Equal(got, []int32{1}) {
		t.Errorf("after ↑, got a preview for brokers %v, want [1]", got)
	}
}
