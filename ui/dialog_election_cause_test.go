package ui

import (
	"strings"
	"testing"

	"kstate/model"
	"kstate/ui/internal/panes"
)

func TestStrategyLeadsToItsElection(t *testing.T) {
	t.Parallel()
	for class, keys := range map[string]string{
		"OfflinePartition":            "2|~what if broker 1 fails|enter|~kill broker 1|s",
		"ReassignPartition":           "4|enter|~Reassign a partition|'orders-0|tab|'2,3|enter|~s step|s",
		"ControlledShutdownPartition": "5|enter|~shut down broker 1|s",
	} {
		t.Run(class, func(t *testing.T) {
			t.Parallel()
			o, l := startScenario(t, "stepped", "brokers 3\ntopic orders assignment 1,2,3\nstart:\n wait idle\n")
			leader := func() int32 {
				state, _ := partitionStateIn(new(l.Cluster().Store().Znodes()), model.TP("orders", 0))
				return state.Leader
			}
			o.play("V|" + keys)
			for o.waitForStop(); !strings.Contains(o.text(), class+panes.StrategyClassSuffix); o.waitForStop() {
				o.pressKeys("right")
			}
			before := leader()
			o.play("right|~Last ━  Elected broker 2")
			if before != 1 || leader() != 2 {
				t.Errorf("the step has changed the leader from %d to %d", before, leader())
			}
		})
	}
}

func TestStrategyThatAModeCannotCause(t *testing.T) {
	f := frameWithCluster(sampleCluster())
	f.Mode = model.ObserveMode
	f.ReadOnly = true
	s := newScreen(f, 80, 24).pressKeys("V").answerElectionPreview().pressKeys("4")
	sent := len(s.commands)
	checkContains(t, "the tab", s.pressKeys("enter", "y").text(), "To try it on a copy, press L, then R.", "7 drain   8 restore   9 named leader")
	if len(s.commands) > sent {
		t.Errorf("it has sent %v", s.commands[sent:])
	}
}

func TestStrategyDialogClosesWithItsCommand(t *testing.T) {
	s := newScreen(frameWithCluster(sampleCluster()), 80, 24).pressKeys("V").answerElectionPreview()
	checkContains(t, "after esc", s.pressKeys("5", "enter", "esc").text(), "[5 controlled shutdown]")
	s.pressKeys("enter", "y")
	if s.dialogs.len() > 0 || s.lastCommand() != model.Command(model.ShutDownBroker{Broker: 1}) {
		t.Errorf("it has sent %v:\n%s", s.lastCommand(), s.text())
	}
}

// Broker 2 is back in sync, so an election of all partitions would give it its leaders.
func TestOfflineStrategyLeavesOnlinePartitionsAlone(t *testing.T) {
	s := newSimCluster()
	defer s.engine.Close()
	s.killBroker(2).runUntilIdle()
	s.startBroker(2).runUntilIdle()
	s.expandISRs().runUntilIdle()
	screen := newScreen(s.killBroker(3).frameWhenIdle(), 80, 24).pressKeys("V").answerElectionPreview().pressKeys("2").answerElectionPreview()
	checkContains(t, "the tab", screen.text(), "for 1 offline partition", "No leaders would change.", "audit-0")
}

func TestElectionDigitsBrowseKafkasStrategies(t *testing.T) {
	s := newScreen(labFrame(), 80, 24).pressKeys("V")
	for i := range methodForGoal(model.DrainLeaders) {
		s.pressKeys(itoa(i + 1))
		if e, ok := s.dialogs.top().(*leaderElectionDialog); !ok || e.method != i {
			t.Fatalf("after %d:\n%s", i+1, s.text())
		}
	}
}
