package debugger_test

import (
	"time"

	"kstate/model"
	"kstate/model/command"
)

// The twin test (see twin_test.go) builds two identical clusters, the twins, whose controllers are paused at
// the same step. This file has what follows: runPause for one of them, and runCrash for the other.

// A roundResult holds what the checks at the end of a round need to know about a twin.
type roundResult struct {
	changesDuringPause []clusterChange
	outcomes           map[model.TopicPartition]outcome

	ranPastCrashPoint     bool                   // the operator took steps that the crashed controller didn't
	promise               *promise               // nil unless an abandoned request is to be checked
	unprotectedPartitions []model.TopicPartition // kstate lost its role before it could make these safe

	// The brokers that started during the pause, if a client repeats its request for an unclean election to
	// kstate's successor.
	successorsCandidates []int32
}

// runPause makes a few random changes during the pause, ends it, and brings the cluster back.
func (tw *twin) runPause(endPause func(*twin)) {
	if tw.coinFlip() {
		tw.applyDoubleFailure()
	}
	tw.applyRandomChanges()

	clientsCanTimeOut := tw.timeLimit() > requestTimeout
	if clientsCanTimeOut && tw.oneIn(3) {
		tw.tracef("the clients send their requests again")
		tw.wait(requestTimeout)
	}
	if tw.coinFlip() {
		tw.stepRandomly()
		tw.excuseUncleanElections()
	}

	endPause(tw)
	tw.outwaitPause() // some endings leave the controller paused
	tw.ensureRunningController()
	tw.recoverCluster()
}

// applyDoubleFailure causes two failures that are dangerous if the controller misses the first. A follower
// loses its session, and then its leader, the only other ISR member, loses power.
func (tw *twin) applyDoubleFailure() {
	var leader, follower int32
	var found bool
	tw.cluster.withLock(func() { leader, follower, found = tw.cluster.findISROfTwo() })
	if found {
		tw.applyDuringPause(brokerSessionExpiry(follower))
		tw.applyDuringPause(brokerPowerLoss(leader))
	}
}

// findISROfTwo looks for an ISR that consists of a leader, and of a follower that leads no partition.
func (c *twinCluster) findISROfTwo() (leader, follower int32, found bool) {
	isLeader := map[int32]bool{}
	c.forEachLeader(func(_ model.TopicPartition, replica *activeReplica) { isLeader[replica.Leader] = true })

	for _, tp := range c.partitions {
		state := c.state(tp)
		if state == nil || state.Leader == model.NoLeader || len(state.ISR) != 2 {
			continue
		}
		follower = model.Without(state.ISR, []int32{state.Leader})[0]
		if !isLeader[follower] {
			return state.Leader, follower, true
		}
	}
	return 0, 0, false
}

func (tw *twin) applyRandomChanges() {
	const maxChanges = 4
	for range tw.upTo(maxChanges) {
		if !isPaused(tw.frame()) {
			return // a change has ended the pause
		}
		tw.applyDuringPause(randomChange(tw.randomArgs(), tw.operation.favoredChanges))
	}
}

// applyDuringPause makes a change, and remembers it for the other twin.
func (tw *twin) applyDuringPause(change clusterChange) {
	tw.changesDuringPause = append(tw.changesDuringPause, change)
	tw.apply(change)
	tw.wait(time.Second)
}

// outwaitPause waits until any pause must have timed out.
func (tw *twin) outwaitPause() {
	const margin = 10 * time.Second
	tw.wait(tw.timeLimit() + readingTime + margin)
}

// ensureRunningController resumes kstate if it is still the controller, and otherwise has it replaced.
func (tw *twin) ensureRunningController() {
	if tw.cluster.successor != nil {
		return
	}
	if tw.frame().Controller.Self {
		tw.execute(command.Continue{})
	} else {
		tw.crashController()
	}
}

// runCrash replaces the controller at once, makes the given changes, and brings the cluster back.
func (tw *twin) runCrash(changes []clusterChange) {
	tw.crashController()
	for _, change := range changes {
		tw.apply(change)
		tw.wait(time.Second)
	}
	tw.recoverCluster()
}

// crashController stops the debugger, and lets a plain controller take over.
func (tw *twin) crashController() {
	tw.session.stop()
	tw.cluster.withLock(tw.cluster.electSuccessor)
}

// recoverCluster repairs and starts all brokers, and records the outcome for each partition.
func (tw *twin) recoverCluster() {
	c := tw.cluster
	tw.forEachBroker(c.heal)
	tw.forEachBroker(c.repairDisk)

	// Disable unclean elections, so that the order in which the brokers start loses no records.
	c.withLock(func() { c.setDefaultUnclean(false) })
	for _, topic := range initialTopics {
		c.withLock(func() { c.setTopicUnclean(topic, false) })
	}
	tw.forEachBroker(c.start)

	// Restart the brokers that are up but can't work.
	tw.forEachBroker(func(id int32) {
		if b := &c.brokers[id]; b.diskFailed || b.stopping {
			c.kill(id)
		}
	})
	tw.forEachBroker(c.start)

	tw.outcomes = map[model.TopicPartition]outcome{}
	c.withLock(func() {
		for _, tp := range c.partitions {
			tw.outcomes[tp] = c.outcomeOf(tp)
		}
	})
}

// forEachBroker changes one broker at a time, and lets the controller react to each.
func (tw *twin) forEachBroker(change func(id int32)) {
	for id := range int32(twinBrokers) {
		tw.cluster.withLock(func() { change(id) })
		tw.wait(time.Second)
	}
}
