package ui

import (
	"strings"
	"testing"

	"kstate/model"
	"kstate/model/command"
	"kstate/ui/internal/panes"
)

// Kafka uses some election strategies only in reaction to an event, such as a broker's shutdown. In their
// tabs of the election dialog (key V), y and s cause that event.

func TestStrategyTabLeadsToItsElection(t *testing.T) {
	t.Parallel()
	tests := []struct {
		strategy string // the start of the name of Kafka's class
		tab      string
		cause    func(*operator) // causes the election, and presses s to step through it
	}{
		{
			strategy: "OfflinePartition",
			tab:      offlineTab,
			cause: func(o *operator) {
				o.waitForInOrder("What if broker 1 fails", "s step")
				o.pressKeys("s")
				o.waitForText("kill broker 1")
				o.pressKeys("s")
			},
		},
		{
			strategy: "ReassignPartition",
			tab:      reassignTab,
			cause: func(o *operator) {
				o.pressKeys("tab").typeText("2,3")
				o.waitForText("s step")
				o.pressKeys("s")
			},
		},
		{
			strategy: "ControlledShutdownPartition",
			tab:      shutdownTab,
			cause: func(o *operator) {
				o.waitForText("s step")
				o.pressKeys("s")
				o.waitForText("shut down broker 1")
				o.pressKeys("s")
			},
		},
	}
	for _, tt := range tests {
		t.Run(tt.strategy, func(t *testing.T) {
			t.Parallel()
			o, lab := startScenario(t, "stepped", "brokers 3\ntopic orders assignment 1,2,3\nstart:\n wait idle\n")
			leaderInZooKeeper := func() int32 {
				state, _ := partitionStateIn(new(lab.Cluster().Store().Znodes()), model.TP("orders", 0))
				return state.Leader
			}
			o.pressKeys("V", tt.tab)
			tt.cause(o)

			// Step until the screen announces the strategy.
			o.waitForStop()
			for !strings.Contains(o.text(), tt.strategy+panes.StrategyClassSuffix) {
				o.pressKeys("right")
				o.waitForStop()
			}
			if got := leaderInZooKeeper(); got != 1 {
				t.Errorf("before the election's step, got leader %d, want 1", got)
			}

			o.pressKeys("right")
			o.waitForText("Last ━  Elected broker 2")
			if got := leaderInZooKeeper(); got != 2 {
				t.Errorf("after the election's step, got leader %d, want 2", got)
			}
		})
	}
}

func TestStrategyTabClosesOnlyWhenCauseIsConfirmed(t *testing.T) {
	s := openElectionDialog(frameWithCluster(sampleCluster())).pressKeys(shutdownTab)
	s.answerPreview()

	s.pressKeys("y", "esc")
	checkContains(t, "after declining", s.text(), "[5 controlled shutdown]")

	s.pressKeys("y", "y")
	checkLastSent(t, s, command.ShutDownBroker{Broker: 1})
	checkDialogsOpen(t, s, 0)
}

func TestOfflineStrategyLeavesOnlinePartitionsAlone(t *testing.T) {
	// Broker 2 is back in sync, so an election of all partitions would make it a leader again.
	cluster := newSimCluster()
	defer cluster.engine.Close()
	cluster.killBroker(2).runUntilIdle()
	cluster.startBroker(2).runUntilIdle()
	cluster.expandISRs().runUntilIdle()
	f := cluster.killBroker(3).frameWhenIdle() // it has the only replica of audit-0

	s := openElectionDialog(f).pressKeys(offlineTab).answerPreview()

	checkContains(t, "the tab", s.text(), "for 1 offline partition", "No leaders would change.", "audit-0")
}
