package ui

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"kstate/internal/debug/replay"
	"kstate/internal/debug/timeline"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/words"
)

// apply makes some changes, and lets both dashboards come to rest after each.
func (p *deletionChecker) apply(changes ...func(*deletionChecker)) {
	for _, change := range changes {
		p.withLock(func() { change(p) })
		p.advance(observerSettleTime)
	}
}

func deleteOrders(p *deletionChecker) { p.cluster.deleteTopic("orders") }

func killBroker(id int32) func(*deletionChecker) {
	return func(p *deletionChecker) { p.cluster.killBroker(id) }
}

func removeZnode(path string) func(*deletionChecker) {
	return func(p *deletionChecker) { p.cluster.write(server.Delete(path, server.AnyVersion)) }
}

func TestBlockersOfStagedDeletions(t *testing.T) {
	type changes = []func(*deletionChecker)
	move := func(p *deletionChecker) { p.startStuckReassignment("orders") }
	silence := func(p *deletionChecker) { p.silent[2] = &backlog{} }
	reject := func(p *deletionChecker) { p.rejectNextWrite(model.OpDelete, "orders") }
	for name, c := range map[string]struct {
		changes    changes
		waits, fix string
	}{
		"a move and a silent broker":  {changes{move, silence, deleteOrders}, "broker 2", "restart broker 2"},
		"a move and a dead broker":    {changes{move, killBroker(3), deleteOrders}, "broker 3", "start broker 3"},
		"a broker that has responded": {changes{killBroker(3), deleteOrders, killBroker(1)}, "broker 3", "start broker 3"},
		"a new controller waits for both": {changes{killBroker(3), deleteOrders, killBroker(1), removeZnode(model.ControllerPath)},
			"brokers 1 and 3", "start broker"},
		"a rejected write": {changes{reject, deleteOrders}, "a new controller (after an error)", "move the controller"},
		"a missing state znode": {changes{removeZnode(model.TopicPartitionStatePath(model.TP("orders", 0))), deleteOrders},
			"a missing state znode", "move the controller"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				p := newDeletionChecker(t, 0)
				p.apply(c.changes...)
				p.checkAllViews()
				x, _ := p.lab.following.Deletion(p.lab.frame, "orders")
				fix := facts.BestFix(p.lab.frame, "orders")
				if p.violations != nil || words.BlockersText(x.BlockedBy) != c.waits || fix == nil || !strings.HasPrefix(words.FixTitle(&fix.Remedy), c.fix) {
					t.Errorf("%v\n%s", p.violations, p.lab.pressKeys("4").text())
				}
			})
		})
	}
}

func TestPastAndJournalShowWhatTheObserverShowed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newDeletionChecker(t, 0)
		p.apply(killBroker(3))
		failOver := removeZnode(model.ControllerPath)
		var shown []*model.Frame
		for _, change := range []func(*deletionChecker){deleteOrders, failOver, removeZnode(model.DeleteTopicPath("orders")), failOver, deleteOrders} {
			p.apply(change)
			shown = append(shown, p.observer.frame)
		}
		p.apply(killBroker(4))
		source, err := replay.Journal(p.journalPath)
		if err != nil {
			t.Fatal(err)
		}
		loaded, err := source.Load(replay.Span{}, 1<<24, func(*replay.Entry) bool { return false })
		if err != nil {
			t.Fatal(err)
		}
		states := func(v *model.View) [4]any {
			orders := v.Topic("orders")
			return [4]any{orders.PartitionCounts, orders.ReplicaCounts, v.IsQueued("orders"), v.TopicsWithDeletionStarted.Has("orders")}
		}
		for i, f := range shown {
			for _, end := range []*model.Frame{p.observer.frame, &loaded.Frame} {
				past := timeline.FrameAt(end, end.History, end.History.After(f.Now-1000))
				if states(past.View) != states(f.View) {
					t.Errorf("%s, after change %d: %v, want %v", end.Mode, i, states(past.View), states(f.View))
				}
			}
		}
		checkContains(t, "after the failover", newScreen(shown[1], 120, 36).pressKeys("4").text(), "? of 6", "Logs may already be gone")
	})
}

func TestEachOracleOfDeletionsCanFail(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newDeletionChecker(t, 0)
		p.apply(killBroker(3), deleteOrders)
		p.askWhy(words.TopicSubject("orders"))
		sound := p.observer.frame
		for want, plant := range map[string]func(f *model.Frame){
			"differ on orders":       func(f *model.Frame) { f.View = f.Attention.View },
			"but Why says":           func(f *model.Frame) { f.Explanation.State = "not-deleting" },
			"blocked on Home: false": func(f *model.Frame) { f.Attention.Concerns = nil },
			"and Why for":            func(f *model.Frame) { f.Explanation.BlockedBy = []string{"broker:3", "reassignment:orders-0"} },
		} {
			f := *sound
			f.Explanation = new(*f.Explanation)
			f.Attention = new(*f.Attention)
			plant(&f)
			p.observer.setFrame(&f)
			p.violations = nil
			p.compareDashboards("orders", p.readDeletion(p.lab, "orders"), p.readDeletion(p.observer, "orders"))
			if !slices.ContainsFunc(p.violations, func(fault string) bool { return strings.Contains(fault, want) }) {
				t.Errorf("no %q in %v", want, p.violations)
			}
		}
	})
}

func TestObserverNeverBlamesAMoveThatTheControllerIgnored(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newDeletionChecker(t, 0)
		silence := func(p *deletionChecker) { p.silent[2] = &backlog{} }
		p.apply(func(p *deletionChecker) { p.startStuckReassignment("orders") }, silence, deleteOrders, killBroker(2), func(p *deletionChecker) { p.cluster.startBroker(2) })
		p.checkAllViews()
		if x, _ := p.observer.following.Deletion(p.observer.frame, "orders"); p.violations != nil || !strings.Contains(words.BlockersText(x.BlockedBy), "a broker's response") {
			t.Errorf("%v\n%s", p.violations, p.observer.text())
		}
	})
}

// The controller doesn't watch the replica lists, so it keeps waiting, and without any error.
func TestObserverKeepsADeletionBlockedAfterItsDeadBrokerIsEditedOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newDeletionChecker(t, 0)
		editOutBroker3 := func(p *deletionChecker) {
			lists := `{"version":1,"partitions":{"0":[1,2],"1":[2,1]}}`
			p.cluster.write(server.Set(model.TopicPath("orders"), []byte(lists), server.AnyVersion))
		}

		p.apply(killBroker(3), deleteOrders, editOutBroker3)

		x, _ := p.observer.following.Deletion(p.observer.frame, "orders")
		if x.BlockedBy == nil || x.BlockedBy.Other != "a new controller" {
			t.Errorf("the deletion waits for %+v, want a new controller:\n%s", x.BlockedBy, p.observer.text())
		}
	})
}

// The removal of a state znode just before the request looks like the end of a quick deletion.
func TestObserverCountsTheReplicasThatANewControllerDeletesAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newDeletionChecker(t, 0)
		p.withLock(func() { removeZnode(model.TopicPartitionStatePath(model.TP("clicks", 0)))(p) })
		p.apply(func(p *deletionChecker) { p.cluster.deleteTopic("clicks") }, removeZnode(model.ControllerPath))
		x, _ := p.observer.following.Deletion(p.observer.frame, "clicks")
		if deleted, all := x.Progress(); deleted != 2 || all != 2 {
			t.Errorf("%d of %d replicas are deleted", deleted, all)
		}
	})
}

func TestACutQueueNamesItsKey(t *testing.T) {
	c := sampleCluster()
	for _, topic := range []string{"a", "b", "c"} {
		addTopic(c, topic, []int32{1})
		c.QueueTopicDeletion(topic)
	}
	s := newScreen(frameWithCluster(c), 120, 36)
	checkContains(t, "Home", s.text(), "1 more; press 4")
	checkContains(t, "Step", s.pressKeys("4").text(), "2 of 3 topics; press 4 for all")
	checkContains(t, "the queue", s.pressKeys("4").text(), "─ 3 topics")
}
