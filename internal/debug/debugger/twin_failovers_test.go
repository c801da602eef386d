package debugger_test

import (
	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// The twin test (see twin_test.go) pauses a controller in the middle of some work. These methods set up the
// cases in which a topic's deletion began before that pause, often in an earlier controller epoch. The topic is
// that of tw.partition. tw.apply makes a change to the cluster, and tw.execute gives a command as the operator.

// startBlockedDeletion deletes the topic while one of its brokers is down. The other brokers erase their logs.
func (tw *twin) startBlockedDeletion() {
	tw.startAllBrokers()
	tw.letFollowersCatchUp()
	tw.killBroker(pick(tw.random, tw.originalReplicas...))
	tw.deleteByZnode()
}

// cancelBlockedDeletion starts a blocked deletion and cancels it, and then lets the cluster recover.
func (tw *twin) cancelBlockedDeletion() {
	tw.startBlockedDeletion()
	tw.apply(newChange("the deletion is cancelled", func(c *twinCluster) {
		c.cancelDeletion(tw.partition.Topic)
		c.erased.stopExcusingLostRecords(tw.partition.Topic) // this erasure is over before the pause begins
	}))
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

	// Repair the ISRs, which the deletion has shrunk. KeptISR leaves out the live brokers, which may have erased
	// their logs. Its second result, whether the deletion has begun, makes no difference here.
	for _, partition := range c.topic(topic).Partitions {
		tp := model.TP(topic, partition.Partition)
		repaired := model.LeaderIsrAndControllerEpoch{LeaderAndIsr: *c.state(tp), ControllerEpoch: firstControllerEpoch}
		repaired.ISR, _ = state.KeptISR(&repaired.LeaderAndIsr, partition.Replicas, live)
		if len(repaired.ISR) > 0 {
			c.setZnode(znode.TopicPartitionStatePath(tp), znode.EncodePartitionState(repaired))
		}
	}

	// Remove the request, and force an election so that the controller forgets it. kstate is the only candidate.
	c.deleteZnode(znode.DeleteTopicPath(topic))
	c.deleteZnode(znode.ControllerPath)
}

// unmarkBlockedDeletion starts a blocked deletion and removes only its znode, so the topic stays queued.
func (tw *twin) unmarkBlockedDeletion() {
	tw.startBlockedDeletion()
	tw.apply(znodeDeletion(znode.DeleteTopicPath(tw.partition.Topic)))
}

// deleteUntilLogsErased has the operator delete the topic, and step until a broker is told to erase a log.
func (tw *twin) deleteUntilLogsErased() {
	tw.deleteTopicAsOperator(tw.partition.Topic)
	erased := false
	for !erased && tw.tryOneStep() {
		tw.cluster.withLock(func() { erased = tw.cluster.erased.hasLostLogs(tw.partition.Topic) })
	}
}

// failOverDuringDeletion ends an epoch at a random phase of the topic's deletion, and pauses the next one.
func (tw *twin) failOverDuringDeletion() {
	const maxPhases = 6
	tw.startAllBrokers()
	tw.letFollowersCatchUp()
	tw.execute(command.Pause{})
	tw.deleteByZnode()
	for range tw.upTo(maxPhases) {
		tw.tryStepOverPhase()
	}
	tw.pauseInFailover()
}

func (tw *twin) failOverDuringBlockedDeletion() {
	tw.startBlockedDeletion()
	tw.pauseInFailover()
}

// pauseInFailover expires kstate's ZooKeeper session, and stops the following failover at a breakpoint.
func (tw *twin) pauseInFailover() {
	// These are methods of Kafka's controller that run during a failover.
	method := pick(tw.random,
		"TopicDeletionManager.init", "TopicDeletionManager.init", // twice as likely
		"ZkReplicaStateMachine.handleStateChanges",
		"initializeControllerContext",
	)
	breakpoint := command.Breakpoint{When: "method=" + method}
	if err := tw.breakpoints.Set(command.SetBreakpoint{Breakpoint: breakpoint}); err != nil {
		tw.t.Fatal(err)
	}

	tw.apply(controllerSessionExpiry)
	if frame := tw.frame(); !isPausedAtStep(frame) {
		tw.t.Fatalf("got %s at %v, want a stop in %s", frame.Run, frame.PendingStep, method)
	}
	tw.tracef("the failover stops in %s", method)

	tw.cluster.withLock(tw.cluster.stopRelyingOnFailedBrokers)

	if err := tw.breakpoints.Set(command.SetBreakpoint{Breakpoint: breakpoint, Remove: true}); err != nil {
		tw.t.Fatal(err)
	}
}

// stopRelyingOnFailedBrokers is for a pause at a breakpoint, which a broker's death doesn't end. The simulation
// then no longer counts on a broker that has lost its session to take over a partition (see isDependable).
func (c *twinCluster) stopRelyingOnFailedBrokers() { c.pauseOutlastsFailures = true }

// deleteAnotherTopic has a client, or sometimes the operator, delete a second topic.
func (tw *twin) deleteAnotherTopic() {
	topic := "a"
	if tw.partition.Topic == "a" {
		topic = "b"
	}

	if tw.oneIn(3) {
		tw.deleteTopicAsOperator(topic)
	} else {
		tw.apply(znodeCreation(znode.DeleteTopicPath(topic), nil))
	}
}
