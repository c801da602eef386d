package ui

import (
	"fmt"
	"strings"
	"testing"

	"kstate/internal/app"
	"kstate/internal/cluster/source"
	"kstate/model"
	"kstate/zkwatch"
)

// electionCases begin an election in a cluster with orders-0 on brokers 3, 1 and 2.
var electionCases = []struct {
	name  string
	begin func(*simCluster)
	shown []string
}{
	{"offline", func(s *simCluster) { s.killBroker(3) }, []string{"Broker 3 went down", "Election for orders-0 ─ OfflinePartitionLeaderElectionStrategy",
		"broker 3  down", "► broker 1  first live, in-sync replica", "broker 2  in sync, but listed later",
		"Next ═  Elect broker 1 for orders-0 (strategy: offline)", "notifies brokers 1, 2 and 4."}},
	{"preferred", func(s *simCluster) {
		s.killBroker(3).runUntilIdle()
		s.startBroker(3).runUntilIdle()
		s.expandISRs().runUntilIdle()
		s.requestElection(model.PreferredStrategy, model.TP("orders", 0))
	}, []string{"► broker 3  preferred (first) replica", "broker 1  incumbent leader, but not the preferred replica",
		"PreferredReplicaPartitionLeaderElectionStrategy", "broker 2  not the preferred replica", "Elect broker 3 for orders-0 (strategy: preferred)"}},
	{"unclean", func(s *simCluster) {
		s.killBroker(1).killBroker(2).runUntilIdle()
		s.killBroker(3).runUntilIdle()
		s.startBroker(1).startBroker(2).runUntilIdle()
		s.requestElection(model.OfflineUncleanStrategy, model.TP("orders", 0))
	}, []string{"broker 3  down (still in the ISR)", "► broker 1  first live replica, NOT in sync", "broker 2  also not in sync",
		"Elect broker 1 for orders-0 (strategy: unclean)", "NO WAY BACK  Records can be lost; notifies brokers 1, 2 and 4."}},
	{"no candidate", func(s *simCluster) {
		s.killBroker(1).killBroker(2).runUntilIdle()
		s.startBroker(1).runUntilIdle()
		s.killBroker(3)
	}, []string{"no eligible leader, so nothing is written", "broker 1  up but not in sync; unclean election is not allowed", "broker 2  down",
		"No eligible leader for orders-0 (strategy: offline)", "Nothing is written"}},
	{"controlled shutdown", func(s *simCluster) { s.requestShutdown(3) }, []string{"broker 3  shutting down", "ControlledShutdownPartitionLeaderElectionStrategy",
		"Broker 3 shutdown", "► broker 1  first in-sync replica that isn't shutting down", "Elect broker 1 for orders-0 (strategy: controlled shutdown)"}},
	{"reassignment", func(s *simCluster) {
		move := model.ReassignmentTarget{TopicPartition: model.TP("orders", 0), Target: []int32{2, 1}}
		s.Push(&model.Asked{ID: 100, Request: &model.AlterPartitionReassignments{Partitions: []model.ReassignmentTarget{move}}})
	}, []string{"► broker 2  first live, in-sync target replica", "ReassignPartitionLeaderElectionStrategy", "Elect broker 2 for orders-0 (strategy: reassignment)"}},
}

// Before its write, each election says who will lead and why not the others.
func TestEachElectionHasItsStory(t *testing.T) {
	var all strings.Builder
	for _, c := range electionCases {
		s := newOrdersCluster([]int32{3, 1, 2})
		c.begin(s)
		f := s.runUntilLeaderChosen().frame()
		for _, size := range [][2]int{{80, 24}, {120, 36}, {200, 50}} {
			text := newScreen(f, size[0], size[1]).pressKeys("4").text()
			checkContains(t, c.name, text, c.shown...)
			if strings.Contains(text, "Deletion queue") || strings.Contains(text, "NO WAY BACK") != (c.name == "unclean") {
				t.Errorf("%s:\n%s", c.name, text)
			}
			fmt.Fprintln(&all, text)
		}
		checkContains(t, c.name+", in the smallest terminal", newScreen(f, minWidth, minHeight).pressKeys("4").text(), "Election for orders-0", "broker 1 ", "Next ═  ", " orders-0 (strategy: ")
		s.engine.Close()
	}
	checkGolden(t, "election_steps", all.String())
}

// A finer step or a breakpoint can stop behind the write.
func TestAfterTheWriteTheScreenSaysSo(t *testing.T) {
	s := newOrdersCluster([]int32{3, 1, 2})
	defer s.engine.Close()
	at := func(want func(model.Step) bool, keys ...string) string {
		s.runUntil(want)
		return newScreen(s.frame(), 80, 24).pressKeys(keys...).text()
	}
	online := func(at model.Step) bool {
		m, ok := at.(*model.MovePartition)
		return ok && m.To == model.OnlinePartition
	}
	sends := func(at model.Step) bool { _, ok := at.(*model.Send); return ok }
	offline := func(at model.Step) bool { _, ok := at.(*model.MoveReplica); return ok }
	s.killBroker(3)
	checkContains(t, "the transition", at(online, "4"), "Finish the election for orders-0 (already written to ZooKeeper).", "Notifies brokers 1, 2 and 4.")
	checkContains(t, "by transitions", at(online, "4", "u"), "Bring orders-0 online (already written to ZooKeeper)")
	checkContains(t, "in another view", at(online, "2"), "(already written")
	checkContains(t, "its details", at(online, "4", "enter"), "already written to ZooKeeper")
	checkContains(t, "the requests", at(sends, "4"), "Tell 3 brokers who leads orders-0", "written")
	if text := at(offline, "4"); strings.Contains(text, "already written") || !strings.Contains(text, "✓ leaders elected") {
		t.Errorf("the election has left nothing to write for the replica:\n%s", text)
	}
	s.runUntilIdle()
	s.killBroker(2)
	checkContains(t, "before the write of an ISR", at(isWrite, "4"), "Next ═  Take replica orders-0 on broker 2 offline: the broker is down.", "Drops broker 2 from 1 ISR in ZooKeeper")
	checkContains(t, "after it", at(offline, "4"), "on broker 2 offline (already written")
}

func TestALargeElectionIsCountedByOutcome(t *testing.T) {
	f := newProductionCluster(t).killBroker(5).runUntilLeaderChosen().frame()
	screen := newScreen(f, 80, 24).pressKeys("4")
	checkContains(t, "the counts", screen.text(), "Election for 98 partitions",
		"Elect leaders for 96 partitions; no eligible leader for 2 more.", "broker 5  down")
	checkGolden(t, "election_production", screen.text()+"\n"+newScreen(f, 120, 36).pressKeys("4").text())
	checkContains(t, "the bars", newScreen(f, 200, 58).pressKeys("4").text(), "broker 5   98 →   0   -98", "and 93 more: 93 get a new leader", "► next leader")
	checkContains(t, "the list", screen.pressKeys("enter", "enter").text(), "2 have no live in-sync replica", "96 get a new leader", "leader 5 → 6")
	checkContains(t, "another partition", screen.pressKeys("enter").text(), "no eligible leader, so nothing is written", "broker 5  down (still in the ISR)")
	checkContains(t, "one that was only counted", screen.pressKeys("enter", "enter", "end", "enter").text(), "__transaction_state-44: leader", "first live, in-sync replica")
}

// The winner of the last election may be the broker that has just died.
func TestAnElectionGivesWayToTheNextFailure(t *testing.T) {
	s := newOrdersCluster([]int32{3, 1, 2})
	defer s.engine.Close()
	checkContains(t, "at rest", newScreen(s.killBroker(3).frameWhenIdle(), 80, 24).pressKeys("4").text(), "Broker 3 went down ─ 18:36:04", "Election for orders-0 ─ OfflinePartition")
	s.killBroker(1).runUntil(func(at model.Step) bool { _, ok := at.(*model.Link); return ok })
	if text := newScreen(s.frame(), 80, 24).pressKeys("4").text(); strings.Contains(text, "Election for") || strings.Contains(text, "Deletion queue") {
		t.Errorf("in the next event:\n%s", text)
	}
}

func TestACleanElectionNamesWhatStaysOffline(t *testing.T) {
	checkContains(t, "preferred", newScreen(needsUncleanElectionFrame(), 80, 24).pressKeys("V", "1").answerElectionPreview().text(), "orders-0 will stay offline", "(press 3)")
}

// A deletion that waits heads the view only until there is something else to step through, or if the operator asks.
func TestABlockedDeletionGivesWayToTheNextRequest(t *testing.T) {
	s := newSimCluster()
	defer s.engine.Close()
	s.killBroker(3).runUntilIdle()
	screen := newScreen(s.deleteTopic("clicks").frameWhenIdle(), 80, 24).pressKeys("4")
	checkContains(t, "at rest", screen.text(), "Deletion queue", "► clicks")
	screen.setFrame(s.killBroker(1).runUntilLeaderChosen().frame())
	checkContains(t, "after a death", screen.text(), "Broker 1 went down", "Election for 3 partitions")
	screen.setFrame(s.frameWhenIdle())
	checkContains(t, "at its end", screen.text(), "Broker 1 went down")
	screen.pressKeys("J").setFrame(s.killBroker(2).runUntilLeaderChosen().frame())
	checkContains(t, "if it was chosen", screen.text(), "Deletion queue", "► clicks")
}

func TestABrokerThatIsCutOffIsNotCalledTold(t *testing.T) {
	s := newOrdersCluster([]int32{3, 1, 2})
	defer s.engine.Close()
	f := s.killBroker(3).frameWhenIdle()
	f.Channels = []model.Channel{{Broker: 1, Depth: 1}, {Broker: 2, Connected: true, Depth: 1}}
	checkContains(t, "the stages", newScreen(f, 80, 24).pressKeys("4").text(), "● no response from broker 1")
}

func TestAPaneWithoutRoomForAPartitionIsLeftOut(t *testing.T) {
	s := newSimCluster()
	defer s.engine.Close()
	f := s.killBroker(1).runUntilLeaderChosen().frame()
	for h := minHeight; h < 45; h++ {
		text := newScreen(f, 120, h).pressKeys("4").text()
		if _, list, shown := strings.Cut(text, "Partitions in this election"); shown && strings.Contains(strings.Split(list, "\n")[1], " more ") {
			t.Errorf("%d rows:\n%s", h, text)
		}
	}
}

// Of Kafka's own controller, going back tells the same story.
func TestAnObserverGoesBackToAnElection(t *testing.T) {
	t.Parallel()
	_, live := startScenario(t, "live", "brokers 3\ntopic orders assignment 3,1,2\nstart:\n wait idle\n")
	conn, err := source.Connect(t.Context(), zkwatch.Options{Servers: live.Cluster().Addr(), Gate: zkwatch.ReadOnly()})
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	err = app.Observe(t.Context(), app.ObserveOptions{Conn: conn, Time: app.TimeOptions{HistoryBytes: 8 << 20}}, func(s app.Screen) error {
		o := newOperator(t, s)
		o.play("~1 topic|4")
		o.waitFor("that the controller is followed", func() bool { return o.frame.Following.On })
		live.Session().Do(model.KillBroker{Broker: 3})
		o.play(`~Election for orders-0 ─ OfflinePartition.*► broker 1  first live`)
		o.play(`left|~Next ═  Take replica|left|~● electing leaders.*broker 3  down.*Next ═  Elect broker 1 for orders-0 \(strategy: offline\)`)
		return nil
	})
	if err != nil {
		t.Error(err)
	}
}
