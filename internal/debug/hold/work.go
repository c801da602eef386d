package hold

import (
	"cmp"

	"kstate/model"
	"kstate/model/znode"
)

// This file follows the controller's steps to learn which request it is working on and how far it has
// got. The controller's in-memory state doesn't show that: a decision lives on the stack of its event,
// and a request to a broker is forgotten once it has been sent.

// work records what the controller has done so far in its current event.
type work struct {
	viewAtStart   *model.View // the in-memory state when the event began; nil between events
	openedChannel bool        // the event has connected to a broker
	hasWritten    bool        // the event has written to ZooKeeper
	lastStateRead stateRead   // the partition states that the next write is probably based on
	preconditions preconditions

	// Elections.
	unwrittenChoices []*model.Elect // the leaders that have been chosen but are not in ZooKeeper yet
	electionWritten  bool

	// Reassignments. A partition is in this set once a broker has been told to delete a replica of it.
	replicaDeleted map[model.TopicPartition]bool

	// Topic deletions.
	deletingTopics []string
	replacedStates map[model.TopicPartition]*model.LeaderAndIsr // as they were before the event first wrote them
	erasure        erasure
}

// isFailingOver reports whether a failover is in progress, meaning that the controller epoch has
// changed during the current event.
func (h *Hold) isFailingOver() bool {
	return h.work.viewAtStart != nil && h.work.viewAtStart.Epoch != h.engine.Epoch()
}

// trackWork updates h.work for a step that has just been performed. It must be called before the
// engine receives the step's result.
func (h *Hold) trackWork(step model.Step, result model.Result) {
	w := &h.work
	switch step := step.(type) {
	case *model.Begin:
		w.viewAtStart = h.engine.View()
		if _, reassigns := step.Event.Event.(*model.ApiPartitionReassignment); reassigns {
			h.lastRequest = cmp.Or(h.requestOf(step.Event), h.lastRequest)
		}

	case *model.Elect:
		w.unwrittenChoices = append(w.unwrittenChoices, step)
		// With this strategy, an unclean election is allowed only by the topic's config.
		if step.Verdict.Unclean && step.Verdict.Strategy == model.OfflineStrategy {
			h.addWritePrecondition(znode.TopicConfigPath(step.Topic))
		}

	case *model.Call:
		if step.Writes() {
			h.trackWrite(step, result)
		} else {
			h.trackRead(step, result)
		}

	case *model.Link:
		if step.Up {
			w.openedChannel = true
		}
		// A failover has read every partition's state by now, but bases no write on that read.
		w.lastStateRead = stateRead{}

	case *model.CloseBatch:
		// Any election that is still unwritten found no candidate.
		w.unwrittenChoices = nil

	case *model.Mark:
		h.trackDeletion(step)

	case *model.Send:
		h.trackBrokerRequest(step.Request)
	}
}

// trackNextStep updates the current event's erasure phase and preconditions for the step that the
// engine has just proposed.
func (h *Hold) trackNextStep() {
	h.trackErasure(h.engine.At())
	if write := h.nextTopicWrite(); write != nil {
		h.addWritePrecondition(write.Path)
	}
}
