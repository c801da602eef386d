package engine_test

import (
	"testing"

	"kstate/engine"
	"kstate/internal/zk/server"
	"kstate/model"
)

// More facts, about timers, thresholds and watches.

// The first check of preferred leaders is 5 s after the failover. Each
// check sets the timer for the next one, even if it fails. A resignation stops the timer.
func TestAutoRebalanceTimer(t *testing.T) {
	s := newSimulation(t, func(c *engine.Config) { c.AutoRebalance = true }, 1, 2)
	const alarm = "auto-leader-rebalance"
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

	want := []*model.Alarm{
		{Name: alarm, AfterMillis: 5000},
		{Name: alarm, AfterMillis: 300_000},
		{Name: alarm, Cancel: true},
	}
	wantEqual(t, "timer steps", engine.OfType[*model.Alarm](s.steps), want)
}

// The controller elects preferred leaders only if the imbalance, here 50%, exceeds the threshold.
func TestAutoRebalanceThresholdIsStrict(t *testing.T) {
	wantLeaderByThreshold := map[int]int32{50: 2, 49: 1}
	for percentage, wantLeader := range wantLeaderByThreshold {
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

		s.wantLeader(model.TP("orders", 1), wantLeader)
	}
}

// If a watched parent znode is deleted and created again, nobody watches it until
// the next failover.
func TestRecreatedParentZnodeIsUnwatchedUntilFailover(t *testing.T) {
	s := newSimulation(t, nil, 1, 2, 3)
	createOrders(s)
	s.apply(server.Delete(model.DeleteTopicsPath, server.AnyVersion))
	s.run()
	s.putZnode(model.DeleteTopicsPath, nil)
	s.markForDeletion("orders")
	s.run()

	wantEqual(t, "orders is queued for deletion", s.engine.View().IsQueued("orders"), false)
	s.wantZnode(model.TopicPath("orders"))

	s.failOver()
	s.wantNoZnode(model.TopicPath("orders"))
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
	s.wantNoZnode(model.DeleteTopicPath("orders"))
	s.wantPartitionState(model.TP("orders", 2), model.OnlinePartition)
}
