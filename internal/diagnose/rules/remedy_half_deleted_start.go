package rules

import (
	"fmt"

	"kstate/model"
)

// The dead brokers of a half-deleted topic may have its only remaining logs; see remedy_half_deleted.go.
// This file decides when their start has to wait for another audit, and builds the steps that say so.

// mustPostponeSomeStarts reports whether any of the given dead brokers can't safely start yet.
func (rp *remedyPlanner) mustPostponeSomeStarts(dead []int32) bool {
	return rp.mustQueryBeforeStarting(dead) || len(rp.brokersToStartLast(dead)) > 0
}

// mustQueryBeforeStarting reports whether the given dead brokers host a topic that may be half-deleted,
// and the live brokers have yet to be queried. Starting any of the dead ones may then lose records, or
// erase the evidence of the deletion.
func (rp *remedyPlanner) mustQueryBeforeStarting(dead []int32) bool {
	if rp.answers().Asked() || len(rp.view.Live()) == 0 {
		return false
	}
	for _, topic := range rp.possiblyHalfDeletedTopics() {
		if rp.showsSignsOfDeletion(topic) && overlap(rp.deadBrokersHosting(topic), dead) {
			return true
		}
	}
	return false
}

// showsSignsOfDeletion reports whether there is more reason to think topic half-deleted than that the
// controller has yet to elect its leaders.
func (rp *remedyPlanner) showsSignsOfDeletion(topic string) bool {
	_, suspected := rp.halfDeletionToReport(topic)
	return suspected || rp.topicsAtRiskOfErasure()[topic]
}

// brokersToStartLast returns those of the given dead brokers that should start after the rest, because the
// deletion may have emptied their logs. Such a broker is in the ISR of a half-deleted partition, but may
// have been up when the deletion began. It returns nil if the order doesn't matter.
func (rp *remedyPlanner) brokersToStartLast(dead []int32) []int32 {
	mayBeEmptied := map[int32]bool{}
	for _, p := range rp.leaderlessPartitions() {
		if rp.cancellationEmptiesISR(p.TopicPartition) {
			for _, id := range p.deadInSync {
				mayBeEmptied[id] = true
			}
		}
	}

	var last []int32
	for _, id := range dead {
		if mayBeEmptied[id] {
			last = append(last, id)
		}
	}
	if len(last) == len(dead) {
		return nil // no broker is left to start before them
	}
	return last
}

// cancellationEmptiesISR reports whether tp's deletion must be cancelled before its brokers start, and
// cancelling will empty its ISR. That happens if several replicas may still have the records.
func (rp *remedyPlanner) cancellationEmptiesISR(tp model.TopicPartition) bool {
	return rp.mustCancelBeforeStart(tp.Topic) && rp.cancellationOf(tp).NeedsElection()
}

// queryBeforeStarting returns a step that postpones the start of the given brokers until an audit has
// queried the others.
func queryBeforeStarting(ids []int32) Plan {
	query := askBrokers(fmt.Sprintf("query the brokers before you start %s, and follow the advice that you get then",
		model.NameBrokers(ids)))
	query.postponedStarts = ids
	return query
}

// auditBeforeStarting returns a step that postpones the start of the given brokers until the next audit.
func auditBeforeStarting(ids []int32) Plan {
	plan := auditAgain().withTextAppended(" before you start %s", model.NameBrokers(ids))
	plan.postponedStarts = ids
	return plan
}
