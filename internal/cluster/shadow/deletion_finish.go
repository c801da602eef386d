package shadow

import (
	"maps"
	"slices"

	"kstate/model"
	"kstate/model/history"
)

// This file closes the deletionLedger's entry for a topic whose znode is gone. If the controller
// could have deleted the topic, the steps of the deletion that nobody has reported yet are reported
// now. deletion_steps.go works out those steps.

// lateRequestMillis is how long a topic that has vanished stays tracked, in case its deletion
// request is seen late.
const lateRequestMillis = 300_000

// finishDue calls finish for each deletion that may have completed since the last call. It must not
// be called while the engine is handling an event, because that event's steps may not have been
// reported yet.
func (l *deletionLedger) finishDue(e deletionEvidence) {
	if len(l.due) == 0 {
		return
	}
	for _, topic := range slices.Sorted(maps.Keys(l.due)) {
		l.finish(e, topic)
	}
	clear(l.due)
}

// finish reports the remaining steps of topic's deletion, provided that the topic is gone and the
// controller could have deleted it. If the topic disappeared without explanation, the ledger keeps
// it for a while in case its deletion request arrives late.
func (l *deletionLedger) finish(e deletionEvidence, topic string) {
	d := l.topics[topic]
	if d == nil || !d.isGone(e.tree, topic) {
		return
	}
	if !d.foundGone() {
		d.goneAt = e.now
	}

	var missed []history.Record
	if replicas := d.assignedReplicas(topic); d.controllerCouldDelete(replicas) {
		finalStates := map[model.Replica]model.ReplicaState{}
		for _, replica := range replicas {
			finalStates[replica] = model.NonExistentReplica
		}
		missed = l.fillIn(finalStates, e.now)
		delete(l.topics, topic)
	} else {
		l.forgetExpired(e.now)
	}

	if d.queued {
		d.queued = false
		unqueue := &model.Mark{Topic: topic, Set: model.ToBeDeleted, Reason: "its znode is gone"}
		missed = append(missed, inferredRecord(e.now, unqueue))
	}
	if len(missed) > 0 {
		e.reportMissed(missed)
	}
}

// forgetExpired drops the topics that have been gone for longer than lateRequestMillis.
func (l *deletionLedger) forgetExpired(now int64) {
	maps.DeleteFunc(l.topics, func(_ string, d *deletion) bool {
		return d.foundGone() && now-d.goneAt > lateRequestMillis
	})
}

// reportMissedDeletion reports the final steps of a topic deletion that the real controller
// completed but the engine did not.
func (tr *tracker) reportMissedDeletion(steps []history.Record) {
	tr.out.addRecords(steps...)
	if tr.run.isRunning() {
		tr.restarts.plan(tr.clock.now) // the engine still has the topic in its memory
	}
}
