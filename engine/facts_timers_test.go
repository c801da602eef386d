package engine_test

import (
	"slices"
	"testing"

	"kstate/engine"
	"kstate/internal/zk/server"
	"kstate/model"
)

// More facts, about timers, thresholds and watches.

// At the end of every failover, the controller deletes the znode for elections of
// preferred leaders, even if there is none. Then it queues the event that watches for the
// next one.
func TestEveryFailoverEndsWithAnElection(t *testing.T) {
	s := newSimulation(t, nil, 1)
	tried := slices.ContainsFunc(s.steps, func(x model.Step) bool {
		c, ok := x.(*model.Call)
		return ok && c.Purpose == "delete_preferred_election"
	})
	elections := 0
	for _, x := range s.steps {
		if b, ok := x.(*model.Begin); ok {
			if _, ok := b.Event.Event.(*model.ReplicaLeaderElection); ok {
				elections++
			}
		}
	}
	if !tried || elections != 1 {
		t.Fatalf("deleted %t, %d elections", tried, elections)
	}
}

// The first check of preferred leaders is 5 s after the failover. Each
// check sets the timer for the next one, even if it fails. A resignation stops the timer.
func TestTheBalancersTimer(t *testing.T) {
	s := newSimulation(t, func(c *engine.Config) { c.AutoRebalance = true }, 1, 2)
	const alarm = "auto-leader-rebalance"
	alarms := func() []model.Alarm {
		var out []model.Alarm
		for _, x := range s.steps {
			if a, ok := x.(*model.Alarm); ok {
				out = append(out, *a)
			}
		}
		return out
	}
	s.putTopic("orders", []int32{1, 2})
	s.run()
	s.bounceBroker(1) // 2 leads now, and 1 is out of the ISR
	s.run()
	catchUpAllReplicas(s)
	s.setFault(&callFault{purpose: "update_state", act: func(*model.Call) *model.Result {
		s.checker.Fault("the election's write fails")
		return &model.Result{Code: model.CodeNoAuth}
	}})
	s.world.Push(&model.AlarmRang{Name: alarm})
	s.run()
	s.world.Expire()
	s.run()
	s.world.Push(&model.AlarmRang{Name: alarm}) // it rang before it was stopped
	s.run()
	want := []model.Alarm{{Name: alarm, AfterMillis: 5000}, {Name: alarm, AfterMillis: 300_000}, {Name: alarm, Cancel: true}}
	if got := alarms(); !slices.Equal(got, want) {
		t.Fatalf("%+v", got)
	}
}

// The controller acts only above the threshold, not when it is just reached.
func TestTheBalancersThresholdIsStrict(t *testing.T) {
	for percentage, moves := range map[int]bool{50: false, 49: true} {
		s := newSimulation(t, func(c *engine.Config) { c.ImbalancePercentage = percentage }, 1, 2)
		s.putTopic("orders", []int32{1, 2}, []int32{1, 2})
		s.run()
		s.killBroker(1)
		s.run()
		s.startBroker(1)
		s.run()
		catchUpAllReplicas(s)
		s.send(&model.ElectLeaders{Partitions: []model.TopicPartition{orders0}})
		s.run() // one of the two is led by broker 1 again
		s.world.Push(&model.AlarmRang{Name: "auto-leader-rebalance"})
		s.run()
		if leader := s.engine.View().Leadership(model.TP("orders", 1)).Leader; (leader == 1) != moves {
			t.Errorf("at %d%% of 50%%: leader %d", percentage, leader)
		}
	}
}

// If no target replica can become the leader, the controller logs that and
// completes the reassignment.
func TestACompletionGoesOnWithoutALeader(t *testing.T) {
	s := newSimulation(t, nil, 1, 2, 3, 4)
	s.putTopic("orders", []int32{1, 2})
	s.run()
	s.send(reassignRequest(orders0, []int32{4}))
	s.run()
	s.killBroker(4)
	s.run()
	s.writeISRAsLeader(orders0, []int32{1, 2, 4}) // the leader does not know yet that broker 4 is gone
	s.run()
	v := s.engine.View()
	if a := v.Assignment(orders0); !slices.Equal(a.Replicas, []int32{4}) || a.IsBeingReassigned() {
		t.Fatalf("assignment %+v", a)
	}
	if l := v.Leadership(orders0); l.Leader != model.NoLeader || !slices.Equal(l.ISR, []int32{4}) {
		t.Fatalf("leadership %s", l)
	}
	if st := v.PartitionState(orders0); st != model.OnlinePartition { // ANTI2
		t.Fatalf("state %s", st)
	}
}

// If a watched parent znode is deleted and created again, nobody watches it until
// the next failover.
func TestADeletedParentEndsItsWatch(t *testing.T) {
	s := newSimulation(t, nil, 1, 2, 3)
	createOrders(s)
	s.apply(server.Delete(model.DeleteTopicsPath, server.AnyVersion))
	s.run()
	s.putZnode(model.DeleteTopicsPath, nil)
	s.markForDeletion("orders")
	s.run()
	if s.engine.View().IsQueued("orders") || !s.exists(model.TopicPath("orders")) {
		t.Fatal("the marker was noticed")
	}
	s.failOver()
	if s.exists(model.TopicPath("orders")) {
		t.Fatal("the topic is still there after a failover")
	}
}

// If deletion is disabled, topics are never queued for it. Their markers are
// deleted, and they can still get more partitions.
func TestDisabledDeletionQueuesNothing(t *testing.T) {
	s := newSimulation(t, func(c *engine.Config) { c.DeleteTopicEnable = false }, 1, 2, 3)
	createOrders(s)
	s.markForDeletion("orders")
	s.addPartitions("orders", []int32{1, 2, 3})
	s.run()
	s.checkInvariants("grown")
	if s.exists(model.DeleteTopicPath("orders")) || s.engine.View().PartitionState(model.TP("orders", 2)) != model.OnlinePartition {
		t.Fatal("the marker is there, or the partition is not online")
	}
}
