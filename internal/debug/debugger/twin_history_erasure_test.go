package debugger_test

import (
	"maps"

	"kstate/model"
	"kstate/model/znode"
)

// The twin test (see twin_test.go) checks that kstate doesn't offer to save data that a topic's deletion has
// already erased. This file records those erasures, from the requests that the brokers get.

// An erasureHistory records what topic deletions have destroyed, under any controller.
type erasureHistory struct {
	byTopic map[string]erasure // what each topic's latest deletion has erased

	// A topic that has had a log erased is excused from the final check for lost records. The czxid of its
	// znode tells it from a later topic of the same name, which is not excused.
	czxidAtErasure map[string]int64

	lastEpochSeen int32 // by forgetCancelledDeletions, as the version of /controller_epoch
}

// An erasure says which of a topic's data the brokers have been told to erase: the consumers' committed
// offsets, and then the logs.
type erasure struct{ offsets, logs bool }

func newErasureHistory() erasureHistory {
	return erasureHistory{byTopic: map[string]erasure{}, czxidAtErasure: map[string]int64{}}
}

func (h *erasureHistory) hasLostLogs(topic string) bool    { return h.byTopic[topic].logs }
func (h *erasureHistory) hasLostOffsets(topic string) bool { return h.byTopic[topic].offsets }

// stopExcusingLostRecords subjects topic to the final check for lost records again.
func (h *erasureHistory) stopExcusingLostRecords(topic string) { delete(h.czxidAtErasure, topic) }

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
	c.erased.czxidAtErasure[topic] = c.czxid(znode.TopicPath(topic))
	delete(c.operator.awaitingConsent, topic)
}

// forgetCancelledDeletions is called when a controller lists /admin/delete_topics. Removing a znode there doesn't
// end a deletion, since the controller keeps the topic queued in memory. The deletion is over only when a new
// epoch starts without finding the znode, so only the first listing of each epoch counts.
func (c *twinCluster) forgetCancelledDeletions() {
	epoch := c.znode(znode.ControllerEpochPath).Stat.Version
	if epoch == c.erased.lastEpochSeen {
		return
	}
	c.erased.lastEpochSeen = epoch
	maps.DeleteFunc(c.erased.byTopic, func(topic string, _ erasure) bool { return !c.isMarkedForDeletion(topic) })
}
