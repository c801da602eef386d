package debugger_test

import (
	"maps"

	"kstate/model"
)

// This file records what really happens in a cluster of the twin test (see twin_test.go), so that the checks
// in twin_oracles_test.go and twin_drop_oracles_test.go need not take kstate's word for it.

// An uncleanHistory records unclean elections, and what could justify them.
type uncleanHistory struct {
	requestedByClient bool // a client has requested one
	enabledByConfig   bool // a config change has enabled them since the pause began

	// The elections since the pause began.
	decided map[model.TopicPartition]model.Strategy // a controller has chosen the leader
	written map[model.TopicPartition]bool           // it has also written that to ZooKeeper
}

func newUncleanHistory() uncleanHistory {
	return uncleanHistory{
		decided: map[model.TopicPartition]model.Strategy{},
		written: map[model.TopicPartition]bool{},
	}
}

func (h *uncleanHistory) recordElection(election *model.Elect) {
	if election.Verdict.Unclean {
		h.decided[election.TopicPartition] = election.Verdict.Strategy
	}
}

// startPause forgets the elections and config changes so far.
func (h *uncleanHistory) startPause() {
	h.enabledByConfig = false
	clear(h.decided)
	clear(h.written)
}

// An erasureHistory records what topic deletions have destroyed, under any controller.
type erasureHistory struct {
	byTopic     map[string]erasure // what each topic's latest deletion has erased
	topicCzxids map[string]int64   // the czxid of each topic that has had a log erased

	lastListingEpoch int32 // the version of /controller_epoch when a controller last listed /admin/delete_topics
}

// An erasure says which of a topic's data the brokers have been told to erase: the consumers' committed
// offsets, and then the logs.
type erasure struct{ offsets, logs bool }

func newErasureHistory() erasureHistory {
	return erasureHistory{byTopic: map[string]erasure{}, topicCzxids: map[string]int64{}}
}

func (h *erasureHistory) hasLostLogs(topic string) bool    { return h.byTopic[topic].logs }
func (h *erasureHistory) hasLostOffsets(topic string) bool { return h.byTopic[topic].offsets }

// recordOffsetErasure records the topics that a request announces as deleted, which erases their offsets.
func (h *erasureHistory) recordOffsetErasure(request *model.UpdateMetadataRequest) {
	for _, entry := range request.Entries {
		if entry.Leadership.Leader == model.LeaderDuringDelete {
			h.byTopic[entry.Topic] = erasure{offsets: true, logs: h.hasLostLogs(entry.Topic)}
		}
	}
}

// recordLogErasure records that a broker has been told to erase a log of topic.
func (c *twinCluster) recordLogErasure(topic string) {
	c.erased.byTopic[topic] = erasure{offsets: true, logs: true}
	c.erased.topicCzxids[topic] = c.czxid(model.TopicPath(topic))
	delete(c.operator.awaitingConsent, topic)
}

// forgetCancelledDeletions is called when a controller lists /admin/delete_topics. The first time that it
// does so in its epoch, any deletion without a znode there is over.
func (c *twinCluster) forgetCancelledDeletions() {
	epoch := c.znode(model.ControllerEpochPath).Stat.Version
	if epoch == c.erased.lastListingEpoch {
		return
	}
	c.erased.lastListingEpoch = epoch
	maps.DeleteFunc(c.erased.byTopic, func(topic string, _ erasure) bool { return !c.isMarkedForDeletion(topic) })
}

// An operatorHistory records what the operator has requested and allowed. A deletion that the operator requests
// during a pause may erase logs only with the operator's consent, given by a keypress.
type operatorHistory struct {
	deletedTopics  []string
	triedToAbandon bool // a request, anybody's

	awaitingConsent   map[string]int64 // by topic, the czxid of the znode that requests its deletion
	isSteppingToErase bool             // the command being executed is a step that may erase logs
}

func newOperatorHistory() operatorHistory {
	return operatorHistory{awaitingConsent: map[string]int64{}}
}

// waiveConsent lets the operator's pending deletions erase logs without a further keypress.
func (h *operatorHistory) waiveConsent() { clear(h.awaitingConsent) }

// recordOperatorDeletion records that the operator has just created the znode that requests topic's deletion.
func (c *twinCluster) recordOperatorDeletion(topic string) {
	c.operator.deletedTopics = append(c.operator.deletedTopics, topic)
	if !c.erased.hasLostLogs(topic) { // otherwise there is nothing left to consent to
		c.operator.awaitingConsent[topic] = c.czxid(model.DeleteTopicPath(topic))
	}
}

// awaitsConsent reports whether topic's pending deletion is the operator's, and may not erase logs yet.
func (c *twinCluster) awaitsConsent(topic string) bool {
	operatorsCzxid, ok := c.operator.awaitingConsent[topic]
	return ok && operatorsCzxid == c.czxid(model.DeleteTopicPath(topic))
}
