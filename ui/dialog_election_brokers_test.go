package ui

import (
	"slices"
	"testing"
	"time"

	"kstate/internal/diagnose/leaders"
	"kstate/model"
)

// These tests cover the tabs of the election dialog (key V) in which the operator chooses a broker from
// a list, such as the one to drain. The dialog's fixtures are in dialog_election_fixtures_test.go.

// openElectionTab returns a screen on which the given tab waits for its preview. Broker 1 is selected.
func openElectionTab(mode model.Mode, tab string) *screen {
	f := frameWithCluster(sampleCluster())
	f.Mode = mode
	f.Connection.Connected = true
	return newScreen(f, 80, 24).pressKeys("V", tab)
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
	for name, tab := range map[string]string{"drain": drainTab, "named leader": namedLeaderTab} {
		t.Run(name, func(t *testing.T) {
			s := openElectionTab(model.LabMode, tab).answerLeaderPreview()

			// The operator selects broker 2, and then a second preview for broker 1 arrives.
			late := *s.frame
			late.LeaderPreview = new(*s.frame.LeaderPreview)
			s.pressKeys("down")
			s.setFrame(&late)

			// Neither y (run) nor s (step) may act on it.
			for _, key := range []string{"y", "s"} {
				s.pressKeys(key)
				mustHaveSent[model.PreviewLeaders](t, s)
			}

			// With broker 2's preview, y acts on broker 2.
			s.answerLeaderPreview()
			electionDialogOf(s).guard = confirmGuard{} // forget the ignored keys
			move := mustHaveSent[model.MoveLeaders](t, s.pressKeys("y"))
			if move.Leader != 2 && !slices.Equal(move.Brokers, []int32{2}) {
				t.Errorf("got %#v, want broker 2 to be the new leader or to be drained", move)
			}
		})
	}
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
			s := openElectionTab(tt.mode, tt.tab).answerLeaderPreview()
			s.pressKeys("down").answerLeaderPreview()
			s.pressKeys("up").answerLeaderPreview()
			if slices.ContainsFunc(s.commands, model.IsPlanned) {
				t.Errorf("after moving the cursor, got %#v, want no request for a plan", s.commands)
			}

			// The first key requests the plan, which opens unconfirmed.
			move := mustHaveSent[model.MoveLeaders](t, s.pressKeys(tt.key))
			planned := withPlan(s.frame, &model.Plan{Number: 1, What: "change broker 1", Risk: model.NoDataLoss}, nil)
			planned.Planned = move
			s.setFrame(planned)
			checkContains(t, "the plan", s.text(), "Confirm", "change broker 1")
			dialog := s.dialogs.top().(*planDialog)
			if dialog.stage == planConfirmed {
				t.Error("the first key has confirmed the plan, want it only opened")
			}
			if !dialog.guard.hasIgnoredKey() {
				t.Error("the plan would accept a repeat of the first key, want it ignored")
			}

			// A fresh y confirms it.
			dialog.guard.lastIgnoredAt = time.Time{}
			s.pressKeys("y")
			checkLastSent(t, s, model.Consent{Number: 1, Typed: "y"})
			paused := slices.Contains(s.commands, model.Command(model.Pause{ForPlan: true}))
			if paused != tt.wantPause {
				t.Errorf("got paused=%t, want %t", paused, tt.wantPause)
			}
		})
	}
}

func TestDrainFormOverridesListUntilCursorMoves(t *testing.T) {
	s := openElectionTab(model.LabMode, drainTab)

	s.pressKeys("b").typeText("2,3").pressKeys("enter").answerLeaderPreview() // b opens the form
	checkContains(t, "after the form", s.text(), "► broker 2", "► broker 3")

	s.pressKeys("up")
	if got := mustHaveSent[model.PreviewLeaders](t, s).Brokers; !slices.Equal(got, []int32{1}) {
		t.Errorf("after ↑, got a preview for brokers %v, want [1]", got)
	}
}

func TestDrainOfDownBrokerSaysThatItLeadsNothing(t *testing.T) {
	cluster := newSimCluster()
	defer cluster.engine.Close()
	cluster.killBroker(1).runUntilIdle()

	// This release is too old to reorder the replicas of a broker that is down.
	oldRelease := model.Release{}.Until(model.IBP_2_2_IV0)
	oldCluster := leaders.Cluster{View: cluster.frame().View, Release: oldRelease}
	plan := leaders.Plan(oldCluster, model.MoveLeaders{Goal: model.DrainLeaders, Brokers: []int32{1}})

	if want := "no partition is led by broker 1 now"; plan.Outcome != want {
		t.Errorf("got the outcome %q, want %q", plan.Outcome, want)
	}
}
