package rules

import (
	"maps"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/frame"
	"kstate/model/znode"
)

// confirmedInQueue returns the set of replicas that brokers have confirmed deleting, in responses
// that the controller hasn't processed yet.
func confirmedInQueue(shown *frame.Frame) map[model.Replica]bool {
	events := shown.Queue
	if shown.Event != nil {
		events = append([]model.QueuedEvent{*shown.Event}, events...)
	}

	confirmed := map[model.Replica]bool{}
	for _, queued := range events {
		switch event := queued.Event.(type) {
		case *model.BrokerChange:
			// This event fails the deletion on dead brokers, so their later responses won't count.
			return confirmed
		case *model.TopicDeletionStopReplicaResponseReceived:
			for _, p := range event.Partitions {
				replica := model.Replica{TopicPartition: p.TopicPartition, Broker: event.Broker}
				confirmed[replica] = event.Error == model.ErrNone && p.Error == model.ErrNone
			}
		}
	}
	return confirmed
}

// findHalfDeleted returns the topics that are (state.Yes) or may be (state.Undecided) partly deleted.
// This happens if somebody removes a deletion request after the controller has begun: the topic
// still exists, but it has no leaders and some of its logs are gone.
func (c *knownCluster) findHalfDeleted() map[string]state.Verdict {
	if c.isPastedOutput() || c.view.OfflinePartitionCount == 0 {
		return nil
	}
	verdicts := c.znodes.HalfDeleted()

	// Drop the uncertain cases in which something else explains why the topic has no leaders.
	maps.DeleteFunc(verdicts, func(topic string, verdict state.Verdict) bool {
		return verdict != state.Yes && c.cannotElect(model.TP(topic, 0))
	})

	// Add the fully offline topics that the controller still has queued for deletion. The brokers'
	// responses may be missing, or may be older than the removal of the logs.
	for _, topic := range c.queuedWithoutRequest() {
		t := c.view.Topic(topic)
		if verdicts[topic] != state.Yes && t.PartitionCounts[model.OfflinePartition] == t.PartitionCount() {
			verdicts[topic] = state.Undecided
		}
	}
	return verdicts
}

// findDoubtfulOutages returns the topics of state.DoubtfulOutages, and those in which kstate has watched the same come
// about. It omits the topics that are certainly half deleted.
func (c *knownCluster) findDoubtfulOutages() map[string]bool {
	if c.facts.Snapshot == nil {
		return nil
	}

	doubtful := state.DoubtfulOutages(c.facts.Snapshot, c.znodes)
	for _, loss := range c.facts.Losses {
		if loss.Deletion != state.NoDeletion && c.startMayEraseOneOf(loss.Holders, loss.TopicPartition) {
			doubtful = append(doubtful, loss.Topic)
		}
	}

	topics := map[string]bool{}
	for _, topic := range doubtful {
		if c.view.KnowsTopic(topic) && c.halfDeleted()[topic] != state.Yes {
			topics[topic] = true
		}
	}
	return topics
}

// startMayEraseOneOf reports whether tp is offline until its only in-sync replica starts, and another of the
// brokers that may hold its records would then follow it.
func (c *knownCluster) startMayEraseOneOf(holders []int32, tp model.TopicPartition) bool {
	l := c.view.Leadership(tp)
	if l == nil || l.Leader != model.NoLeader || len(l.ISR) != 1 {
		return false
	}
	return !c.view.IsLiveOrShuttingDown(l.ISR[0]) && len(model.Without(holders, l.ISR)) > 0
}

// needsCancelling reports whether topic has no deletion request, but its deletion has to be cancelled before its
// brokers start.
func (c *knownCluster) needsCancelling(topic string) bool {
	return c.halfDeleted()[topic] == state.Yes || c.doubtfulOutages()[topic]
}

// suspectsDeletion returns the topic's entry in halfDeleted, for use in findings. It withholds the
// entry while the controller may still elect the topic's leaders, unless kstate has seen the
// deletion. Warnings on plans don't wait, so they use halfDeleted directly.
func (c *knownCluster) suspectsDeletion(topic string) (verdict state.Verdict, listed bool) {
	verdict, listed = c.halfDeleted()[topic]
	if listed && c.znodes.Backlog().AwaitsElection(topic) && !slices.Contains(c.queuedWithoutRequest(), topic) {
		return state.No, false
	}
	return verdict, listed
}

// queuedWithoutRequest returns the topics that the controller will delete even though their
// deletion requests have been removed.
func (c *knownCluster) queuedWithoutRequest() (topics []string) {
	for topic, deletion := range c.facts.Blockers {
		hasRequest := c.view.IsQueued(topic)
		if deletion.isQueued && c.view.KnowsTopic(topic) && !hasRequest {
			topics = append(topics, topic)
		}
	}

	// Blockers misses a topic if kstate only observes the controller and has lost track of its steps.
	for _, loss := range c.facts.Losses {
		if loss.Deletion == state.StillQueued {
			topics = append(topics, loss.Topic)
		}
	}

	slices.Sort(topics)
	return slices.Compact(topics)
}

// cannotElect reports whether something may be keeping the controller from electing any leader for tp.
func (c *knownCluster) cannotElect(tp model.TopicPartition) bool {
	_, electionErr := c.electionFailure()
	mayLackPermission := c.znodes.Writers(znode.TopicPartitionStatePath(tp)) != nil || c.doubtfulWriters(tp) != nil
	controllerIsWorking := c.controllerStatus().Status == model.ControllerActive && !c.facts.Hold.Paused

	p := c.view.Partition(tp)
	return electionErr != nil || mayLackPermission || !controllerIsWorking || (p != nil && c.fromLaterEpoch(p))
}

// blameHalfDeletion updates the cause for the offline partition tp if the topic is or may be partly
// deleted.
func (c *knownCluster) blameHalfDeletion(cause *finding.Cause, tp model.TopicPartition) {
	verdict, listed := c.suspectsDeletion(tp.Topic)
	switch {
	case verdict == state.Yes:
		cause.Text = "the live brokers no longer have its records, " +
			"probably because the topic was being deleted and the request was removed by hand"
	case listed || c.doubtfulOutages()[tp.Topic]:
		cause.Text += ". Its log may be gone if the topic was being deleted and the request was removed by hand"
	}
}

// awaitsOnlyFinishedHosts reports whether the deletion described by f is waiting only for dead
// brokers that had already deleted their replicas. It is meant for a simulated cluster in which the
// original blocking brokers have been restarted.
//
// A real controller wouldn't wait for the remaining dead brokers, because they responded before
// they died. The simulated controller does wait, because it never saw those responses.
func (c *knownCluster) awaitsOnlyFinishedHosts(f *finding.Finding) bool {
	if f.Waits == nil || f.Waits.Other != "" || model.IsInternalTopic(f.Topic) {
		return false
	}

	// The finding must blame one of the awaited brokers, and all of them must be back.
	isBlamed := func(id int32) bool { return f.Because == downBrokerRoot(id) }
	isDown := func(id int32) bool { return !c.view.IsLive(id) }
	if !slices.ContainsFunc(f.Waits.Brokers, isBlamed) || slices.ContainsFunc(f.Waits.Brokers, isDown) {
		return false
	}

	remaining := c.blockersInZnodes(f.Topic)
	return len(remaining) > 0 && remaining[0].kind == downHost
}

// cancellationOf returns what cancelling its topic's deletion would do to tp.
func (c *knownCluster) cancellationOf(tp model.TopicPartition) state.Cancellation {
	p := c.view.Partition(tp)
	if p.Leadership == nil {
		return state.Cancellation{}
	}

	emptied := model.Without(c.view.Live(), c.znodes.LiveHolders(tp))
	return state.CancellationOf(&p.Leadership.LeaderAndIsr, p.Assignment.Replicas, emptied)
}

// cancelNeedsElection reports whether cancelling topic's deletion leaves a partition to wait for an election.
func (c *knownCluster) cancelNeedsElection(topic string) bool {
	for n := range c.view.Topic(topic).Partitions() {
		if c.cancellationOf(model.TP(topic, n)).NeedsElection() {
			return true
		}
	}
	return false
}
