package debugger_test

import (
	"kstate/internal/cluster/state"
	"kstate/internal/zk/server"
	"kstate/model"
)

// This file has the operations of the twin test whose deletion began before the pause, often in an earlier term.

// blockDeletion deletes the subject's topic while one of its brokers is down. The other brokers delete their logs.
func (w *twin) blockDeletion() {
	w.startAllBrokers()
	w.catchUp()
	w.apply(actions["kill"](changeArgs{random: w.random, broker: pick(w.random, w.originalReplicas...)}))
	w.apply(znodeCreation(model.DeleteTopicPath(w.partition.Topic), nil))
}

// cancelBlockedDeletion does what "kstate topics delete --cancel" does. kstate then wins the election again.
func (w *twin) cancelBlockedDeletion() {
	w.blockDeletion()
	w.apply(clusterChange{"the deletion is cancelled", func(c *twinCluster) { c.cancelDeletion(w.partition.Topic) }})
	w.startAllBrokers()
	w.catchUp()
}

func (c *twinCluster) cancelDeletion(topic string) {
	var live []int32
	for id := range int32(twinBrokers) {
		if c.isUp(id) {
			live = append(live, id)
		}
	}
	for _, p := range c.topic(topic).Partitions {
		tp := model.TP(topic, p.Partition)
		l := model.LeaderIsrAndControllerEpoch{LeaderAndIsr: *c.state(tp), ControllerEpoch: 1}
		l.ISR, _ = state.KeptISR(&l.LeaderAndIsr, p.Replicas, live)
		if len(l.ISR) > 0 {
			c.setZnode(model.TopicPartitionStatePath(tp), model.EncodePartitionState(l))
		}
	}
	c.store.Apply(0, server.Delete(model.DeleteTopicPath(topic), server.AnyVersion))
	c.store.Apply(0, server.Delete(model.ControllerPath, server.AnyVersion))
	delete(c.erasedTopicCzxids, topic)
}

// unmarkBlockedDeletion removes only the request's znode, so the controller keeps the topic queued.
func (w *twin) unmarkBlockedDeletion() {
	w.blockDeletion()
	w.apply(znodeDeletion(model.DeleteTopicPath(w.partition.Topic)))
}

// stepUntilLogsErased stops when the first broker has been told to delete a log.
func (w *twin) stepUntilLogsErased() {
	w.requestSteppedDeletion(w.partition.Topic)
	var isErased bool
	for !isErased && w.tryStep(model.IOGrain) {
		w.update(func() { isErased = w.erasures[w.partition.Topic].logs })
	}
}

// inheritDeletion ends a term at any phase of a deletion.
func (w *twin) inheritDeletion() {
	w.startAllBrokers()
	w.catchUp()
	w.execute(model.Pause{})
	w.apply(znodeCreation(model.DeleteTopicPath(w.partition.Topic), nil))
	for range w.random.IntN(7) {
		w.tryStep(model.EffectGrain)
	}
	w.pauseInFailover()
}

func (w *twin) inheritBlockedDeletion() {
	w.blockDeletion()
	w.pauseInFailover()
}

// pauseInFailover lets kstate's session expire, and stops its next term at a breakpoint.
func (w *twin) pauseInFailover() {
	method := pick(w.random, "TopicDeletionManager.init", "TopicDeletionManager.init", "ZkReplicaStateMachine.handleStateChanges", "initializeControllerContext")
	stop := model.SetBreakpoint{Breakpoint: model.Breakpoint{When: "method=" + method}}
	if err := w.breakpoints.Set(stop); err != nil {
		w.t.Fatal(err)
	}
	w.apply(clusterChange{"the session expires, and kstate's next term stops in " + method, func(c *twinCluster) { c.world.Expire() }})
	if !isPausedAtStep(w.frame()) {
		w.t.Fatalf("the failover has not stopped in %s", method)
	}
	w.update(func() { w.deathEndsPause = false }) // as with --dead-man, a breakpoint accepts the risk of a second failure
	stop.Remove = true
	if err := w.breakpoints.Set(stop); err != nil {
		w.t.Fatal(err)
	}
}

// deleteAnotherTopic comes from a client or from the operator.
func (w *twin) deleteAnotherTopic() {
	topic := "a"
	if w.partition.Topic == topic {
		topic = "b"
	}
	if w.random.IntN(3) == 0 {
		w.requestSteppedDeletion(topic)
	} else {
		w.apply(znodeCreation(model.DeleteTopicPath(topic), nil))
	}
}
