package hold

import (
	"cmp"

	"kstate/model"
	"kstate/model/frame"
	"kstate/model/znode"
)

// This file caches the descriptions of the controller's pending requests, which the UI asks for in
// every frame.

// A requestSummary describes all the controller's pending requests at one time.
type requestSummary struct {
	key summaryKey

	held    *description // the request that the controller is working on or about to start; may be nil
	stepped *description // the topic deletions that the operator requested during a pause; may be nil

	lossyPartitions []model.TopicPartition // where a requested election could lose records
	delayedRequest  string                 // what a client is waiting for; see DelayedRequest
}

// A summaryKey is the cache key for Hold.summary. It includes the state of the request znodes because
// they may lag slightly behind the controller.
type summaryKey struct {
	revision             int
	deletionZnodes       int
	hasElectionZnode     bool
	hasReassignmentZnode bool
}

// Request returns the election, deletion or reassignment that the controller is working on or about
// to start, or nil if there is none.
func (h *Hold) Request() *frame.HeldRequest { return h.summary().held.shown() }

// Requests returns the results of both Request and Stepped. They come from the same snapshot, so
// the caller can compare them.
func (h *Hold) Requests() (held, stepped *frame.HeldRequest) {
	summary := h.summary()
	return summary.held.shown(), summary.stepped.shown()
}

// summary returns the current summary of the requests, recomputing it if the cached one is stale.
func (h *Hold) summary() *requestSummary {
	key := summaryKey{
		revision:             h.revision,
		deletionZnodes:       h.Children(znode.DeleteTopicsPath).Len(),
		hasElectionZnode:     !h.znode(znode.PreferredReplicaElectionPath).Missing,
		hasReassignmentZnode: !h.znode(znode.ReassignPartitionsPath).Missing,
	}
	if key != h.lastSummary.key {
		stepped := h.describeStepped()
		h.lastSummary = requestSummary{
			key:             key,
			stepped:         stepped,
			lossyPartitions: h.findLossyElections(),
			held:            cmp.Or(h.describeCurrentRequest(), stepped),
			delayedRequest:  h.findDelayedRequest(),
		}
	}
	return &h.lastSummary
}
