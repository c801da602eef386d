package triage

import (
	"maps"
	"strings"

	"kstate/internal/logs/kafkalog"
	"kstate/model"
)

// Work tracks an unfinished topic deletion or reassignment. Kafka logs no warning when one of these
// stalls, so they have to be tracked separately. The caller sets the exported fields as it parses
// the controller's lines.
type Work struct {
	Requested bool    // the logs include the request; otherwise the work may predate its first line
	Awaited   []int32 // the brokers that the logs say it is waiting for

	// For a reassignment.
	Target []int32 // the target replicas

	// For a deletion.
	Halted   bool                   // the topic is marked ineligible for deletion
	Blocking []int32                // the brokers whose replicas the logs blame for the halt
	Reason   model.IneligibleReason // why it is ineligible; empty if not logged
	Resumed  int64                  // when the controller last asked the brokers to delete the replicas

	run             *run  // the controller run that last logged this work
	firstAt, lastAt int64 // the times of the first and last lines about it
}

// PendingDeletion records that topic is still awaiting deletion at line l and returns the
// deletion's Work.
func (r *Reader) PendingDeletion(l *kafkalog.Line, topic string) *Work {
	w := r.recordPending(l, r.history.deletions[topic])
	r.history.deletions[strings.Clone(topic)] = w
	return w
}

// IsPendingDeletion reports whether topic has a deletion that has neither ended nor been rejected.
func (r *Reader) IsPendingDeletion(topic string) bool { return r.history.deletions[topic] != nil }

// PendingMove records that tp is being reassigned at line l and returns the reassignment's Work.
func (r *Reader) PendingMove(l *kafkalog.Line, tp model.TopicPartition) *Work {
	w := r.recordPending(l, r.history.moves[tp])
	r.history.moves[tp] = w
	w.run.broker.endProblems(moveAccepted, anyPeer, l.At)
	return w
}

// recordPending records l as the latest line about w. It returns w, or a new Work if w is nil.
func (r *Reader) recordPending(l *kafkalog.Line, w *Work) *Work {
	if w == nil {
		w = &Work{firstAt: l.At}
	}
	w.run = r.history.ensureBroker(l.Writer()).lastRun
	w.lastAt = l.At
	return w
}

// CompleteDeletion records that topic's deletion finished at line l. If the deletion was delayed,
// the summary will confirm that it completed.
func (r *Reader) CompleteDeletion(l *kafkalog.Line, topic string) {
	const maxPromptStartMillis = 5_000
	w := r.history.deletions[topic]
	wasDelayed := w != nil && (w.Halted || w.Resumed-w.firstAt > maxPromptStartMillis)
	if wasDelayed {
		t := r.countProblem(l, delayedDeletion, subjects{topics: []string{strings.Clone(topic)}})
		t.firstAt = w.firstAt
	}

	r.NoteDeletion(l, topic)
	r.EndDeletion(topic)
	r.EndMoves(func(tp model.TopicPartition) bool { return tp.Topic == topic })
}

// EndDeletion forgets a deletion that was completed or withdrawn.
func (r *Reader) EndDeletion(topic string) { delete(r.history.deletions, topic) }

// EndMove forgets a reassignment that was completed or cancelled.
func (r *Reader) EndMove(tp model.TopicPartition) { delete(r.history.moves, tp) }

// EndMoves forgets the reassignment of every partition for which isOver returns true.
func (r *Reader) EndMoves(isOver func(model.TopicPartition) bool) {
	maps.DeleteFunc(r.history.moves, func(tp model.TopicPartition, _ *Work) bool { return isOver(tp) })
}
