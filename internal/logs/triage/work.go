package triage

import (
	"maps"
	"strings"

	"kstate/internal/logs/kafkalog"
	"kstate/model"
)

// Work is a deletion or a reassignment that has begun, and not ended. Kafka logs no warning while it stands still.
// The caller, who reads the controller's lines, sets the exported fields.
type Work struct {
	Requested bool    // its request is in the logs; otherwise it may be older than its first line
	Awaited   []int32 // the brokers that a line has named as holding it up

	Target []int32 // of a reassignment

	Halted  bool                   // a deletion is marked as ineligible
	Reason  model.IneligibleReason // for that; empty if it is not logged
	Resumed int64                  // when the controller last asked the brokers to delete

	run         *run // that has last logged it
	first, last int64
}

// PendingDeletion takes a line by which a topic is still to be deleted.
func (r *Reader) PendingDeletion(l *kafkalog.Line, topic string) *Work {
	w := r.confirm(l, r.history.deletions[topic])
	r.history.deletions[strings.Clone(topic)] = w
	return w
}

// IsPendingDeletion reports whether a deletion has neither ended nor been refused.
func (r *Reader) IsPendingDeletion(topic string) bool { return r.history.deletions[topic] != nil }

// PendingMove takes a line by which a partition is being reassigned.
func (r *Reader) PendingMove(l *kafkalog.Line, tp model.TopicPartition) *Work {
	w := r.confirm(l, r.history.moves[tp])
	r.history.moves[tp] = w
	w.run.broker.noteEnd(moveAccepted, unknown, l.At)
	return w
}

func (r *Reader) confirm(l *kafkalog.Line, w *Work) *Work {
	if w == nil {
		w = &Work{first: l.At}
	}
	w.run = r.history.broker(l.Writer()).last
	w.last = l.At
	return w
}

// CompleteDeletion takes the last line of a deletion. If that had to wait, the summary confirms its end.
func (r *Reader) CompleteDeletion(l *kafkalog.Line, topic string) {
	if w := r.history.deletions[topic]; w != nil && (w.Halted || w.Resumed-w.first > aMoment) {
		r.count(l, delayedDeletion, subjects{topics: []string{strings.Clone(topic)}}).first = w.first
	}
	r.NoteDeletion(l, topic)
	r.EndDeletion(topic)
	r.EndMoves(func(tp model.TopicPartition) bool { return tp.Topic == topic })
}

// EndDeletion forgets a deletion that was completed or withdrawn.
func (r *Reader) EndDeletion(topic string) { delete(r.history.deletions, topic) }

// EndMove forgets a reassignment that was completed or cancelled.
func (r *Reader) EndMove(tp model.TopicPartition) { delete(r.history.moves, tp) }

// EndMoves forgets the reassignments of some partitions.
func (r *Reader) EndMoves(isOver func(model.TopicPartition) bool) {
	maps.DeleteFunc(r.history.moves, func(tp model.TopicPartition, _ *Work) bool { return isOver(tp) })
}
