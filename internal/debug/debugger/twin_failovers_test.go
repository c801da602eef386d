package debugger_test

import (
	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file has the operations of the twin test (see twin_test.go) in which a topic's deletion began before
// the pause, often in an earlier controller epoch. The topic is that of twin.partition.

// startBlockedDeletion deletes the topic while one of its brokers is down. The other brokers erase their logs.
func (tw *twin) startBlockedDeletion() {
	tw.startAllBrokers()
	tw.letFollowersCatchUp()
	replica := pick(tw.random, tw.originalReplicas...)
	tw.apply(genKill(changeArgs{random: tw.random, broker: replica}))
	tw.deleteByZnode()
}

// cancelBlockedDeletion starts a blocked deletion and cancels it. kstate then wins the next election.
func (tw *twin) cancelBlockedDeletion() {
	tw.startBlockedDeletion()
	tw.apply(clusterChange{"the deletion is cancelled", func(c *twinCluster) { c.cancelDeletion(tw.partition.Topic) }})
	tw.startAllBrokers()
	tw.letFollowersCatchUp()
}

// cancelDeletion does what "kstate topics delete --cancel" does.
func (c *twinCluster) cancelDeletion(topic string) {
	var live []int32
	for id := range int32(twinBrokers) {
		if c.isUp(id) {
			live = append(live, id)
		}
	}

	// Repair the ISRs, which the deletion has shrunk.
	for _, partition := range c.topic(topic).Partitions {
		tp := model.TP(topic, partition.Partition)
		repaired := model.LeaderIsrAndControllerEpoch{LeaderAndIsr: *c.state(tp), ControllerEpoch: 1}
		repaired.ISR, _ = state.KeptISR(&repaired.LeaderAndIsr, partition.Replicas, live)
		if len(repaired.ISR) > 0 {
			c.setZnode(model.TopicPartitionStatePath(tp), model.EncodePartitionState(repaired))
		}
	}

	// Remove the request, and force an election so that the controller forgets it.
	c.deleteZnode(model.DeleteTopicPath(topic))
	c.deleteZnode(model.ControllerPath)
	delete(c.erased.topicCzxids, topic)
}

// unmarkBlockedDeletion starts a blocked deletion and removes only its znode, so the topic stays queued.
func (tw *twin) unmarkBlockedDeletion() {
	tw.startBlockedDeletion()
	tw.apply(znodeDeletion(model.DeleteTopicPath(tw.partition.Topic)))
}

// deleteUntilLogsErased steps through the topic's deletion until the first broker is told to erase a log.
func (tw *twin) deleteUntilLogsErased() {
	tw.deleteAsOperator()
	erased := false
	for !erased && tw.tryStep(model.IOGrain) {
		tw.withLock(func() { erased = tw.erased.byTopic[tw.partition.Topic].logs })
	}
}

// failOverDuringDeletion ends an epoch at a random phase of the topic's deletion, and pauses the next one.
func (tw *twin) failOverDuringDeletion() {
	tw.startAllBrokers()
	tw.letFollowersCatchUp()
	tw.execute(model.Pause{})
	tw.deleteByZnode()
	for range tw.random.IntN(7) {
		tw.tryStep(model.EffectGrain)
	}
	tw.pauseInFailover()
}

func (tw *twin) failOverDuringBlockedDeletion() {
	tw.startBlockedDeletion()
	tw.pauseInFailover()
}

// pauseInFailover expires kstate's ZooKeeper session, and stops the following failover at a breakpoint.
func (tw *twin) pauseInFailover() {
	method := pick(tw.random,
		"TopicDeletionManager.init", "TopicDeletionManager.init", // twice as likely
		"ZkReplicaStateMachine.handleStateChanges",
		"initializeControllerContext",
	)
	breakpoint := model.Breakpoint{When: "method=" + method}
	if err := tw.breakpoints.Set(model.SetBreakpoint{Breakpoint: breakpoint}); err != nil {
		tw.t.Fatal(err)
	}

	tw.apply(controllerSessionExpiry)
	if frame := tw.frame(); !isPausedAtStep(frame) {
		tw.t.Fatalf("got %s at %v, want a stop in %s", frame.Run, frame.At, method)
	}
	tw.tracef("the failover stops in %s", method)

	// Like --dead-man, a breakpoint means that the operator accepts the risk of a second failure.
	tw.withLock(func() { tw.pauseOutlastsFailures = true })
	if err := tw.breakpoints.Set(model.SetBreakpoint{Breakpoint: breakpoint, Remove: true}); err != nil {
		tw.t.Fatal(err)
	}
}

// deleteAnotherTopic has a client, or sometimes the operator, delete a second topic.
func (tw *twin) deleteAnotherTopic() {
	topic := "a"
	if tw.partition.Topic == "a" {
		topic = "b"
	}

	if tw.oneIn(3) {
		tw.deleteTopicAsOperator(topic)
	} else {
		tw.apply(znodeCreation(model.DeleteTopicPath(topic), nil))
	}
}
