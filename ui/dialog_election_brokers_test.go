package ui

import (
	"slices"
	"testing"
	"testing/synctest"

	"kstate/model"
)

// These tests cover the tabs of the election dialog in which the operator chooses a broker from a list:
// the one to drain, or the one to make the leader. There, y runs the change and s steps through it. Both
// send a MoveLeaders command. The dialog's fixtures are in dialog_election_fixtures_test.go.

// openElectionTab returns a screen on which the given tab waits for its preview. Broker 1 is selected.
func openElectionTab(mode model.Mode, tab string) *screen {
	f := frameWithCluster(sampleCluster())
	f.Mode = mode
	f.Connection.Connected = true
	return newScreen(f, 80, 24).pressKeys(keyElect, tab)
}

func TestDigitsSwitchEveryElectionTab(t *testing.T) {
	s := openElectionTab(model.LabMode, drainTab)

	tabs := []string{
		restoreTab, namedLeaderTab, reassignTab, drainTab,
		namedLeaderTab, offlineTab, shutdownTab, drainTab,
	}
	for _, tab := range tabs {
		s.pressKeys(tab)
		checkDialogsOpen(t, s, 1)
		checkContains(t, "after "+tab, s.text(), "["+tab+" ") // brackets mark the current tab
	}
}

func TestBrokerListActsOnlyOnDrawnPreview(t *testing.T) {
	t.Run("drain", func(t *testing.T) {
		move := confirmBroker2AfterLatePreview(t, drainTab)
		if !slices.Equal(move.Brokers, []int32{2}) {
			t.Errorf("got a drain of brokers %v, want [2]", move.Brokers)
		}
	})

	t.Run("named leader", func(t *testing.T) {
		move := confirmBroker2AfterLatePreview(t, namedLeaderTab)
		if move.Leader != 2 {
			t.Errorf("got the new leader %d, want 2", move.Leader)
		}
	})
}

// confirmBroker2AfterLatePreview selects broker 2, and checks that a late preview for broker 1 can't be
// confirmed. It then confirms the right preview, and returns the resulting command.
func confirmBroker2AfterLatePreview(t *testing.T, tab string) (move model.MoveLeaders) {
	synctest.Test(t, func(t *testing.T) {
		s := openElectionTab(model.LabMode, tab).answerLeaderPreview()
		latePreview := *s.frame
		latePreview.LeaderPreview = new(*s.frame.LeaderPreview) // another answer for broker 1

		s.selectBrokerInElection(2)
		s.setFrame(&latePreview)
		for _, key := range []string{"y", "s"} {
			s.pressKeys(key)
			mustHaveSent[model.PreviewLeaders](t, s) // the last command is still the request for a preview
		}

		s.answerLeaderPreview()
		letGoOfKey()
		s.pressKeys("y")
		move = mustHaveSent[model.MoveLeaders](t, s)
	})
	return move
}

// On a real cluster, the first key only requests and opens the plan. A second one must confirm it.
func TestBrokerListNeedsSeparateConfirmationOfPlan(t *testing.T) {
	tests := []struct {
		name      string
		mode      model.Mode
		tab, key  string
		wantPause bool
	}{
		{name: "admin runs a drain", mode: model.AdminMode, tab: drainTab, key: "y"},
		{name: "admin names a leader", mode: model.AdminMode, tab: namedLeaderTab, key: "y"},
		{name: "admin opens the plan of a drain", mode: model.AdminMode, tab: drainTab, key: "p"},
		{name: "control runs a drain", mode: model.ControlMode, tab: drainTab, key: "y"},
		{name: "control steps a drain", mode: model.ControlMode, tab: drainTab, key: "s", wantPause: true},
		{name: "control steps a named leader", mode: model.ControlMode, tab: namedLeaderTab, key: "s", wantPause: true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := openElectionTab(tt.mode, tt.tab).answerLeaderPreview()

				// Browsing the list requests only previews.
				s.selectBrokerInElection(2).answerLeaderPreview()
				s.selectBrokerInElection(1).answerLeaderPreview()
				if slices.ContainsFunc(s.commands, model.IsPlanned) {
					t.Errorf("after moving the cursor, got %#v, want no request for a plan", s.commands)
				}

				// The first key requests the plan, and opens it.
				s.pressKeys(tt.key)
				mustHaveSent[model.MoveLeaders](t, s)
				s.answerPlanRequest(&model.Plan{Number: 1, What: "change broker 1", Risk: model.NoDataLoss})
				checkContains(t, "the plan", s.text(), "Confirm", "change broker 1")

				// A y that follows at once may be a held key, and doesn't confirm it.
				s.pressKeys("y")
				checkNoneSent[model.Consent](t, s)

				// A later y does.
				letGoOfKey()
				s.pressKeys("y")
				checkLastSent(t, s, model.Consent{Number: 1, Typed: "y"})
				paused := slices.Contains(s.commands, model.Command(model.Pause{ForPlan: true}))
				if paused != tt.wantPause {
					t.Errorf("got paused=%t, want %t", paused, tt.wantPause)
				}
			})
		})
	}
}

func TestDrainFormOverridesListUntilCursorMoves(t *testing.T) {
	s := openElectionTab(model.LabMode, drainTab)

	s.typeBrokersToDrain("2,3").answerLeaderPreview()
	checkContains(t, "after the form", s.text(), "► broker 2", "► broker 3") // ► marks them in the list

	s.pressKeys("up")
	if got := mustHaveSent[model.PreviewLeaders](t, s).Brokers; !slices.Equal(got, []int32{1}) {
		t.Errorf("after ↑, got a preview for brokers %v, want [1]", got)
	}
}
