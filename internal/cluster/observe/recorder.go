package observe

import (
	"time"

	"kstate/model"
	"kstate/model/history"
)

// A recorder numbers an Observer's records and stores them in the history that the operator can
// browse. It attaches a snapshot of the cluster (a history.Moment) to some records so that past
// states can be shown.
type recorder struct {
	history     *history.History
	keepMoments bool
	listeners   []func(history.Record)

	lastPosition uint64          // the number of the last record
	lastAt       int64           // its time, in Unix milliseconds
	moment       *history.Moment // shared by all records until the cluster changes; nil until one needs it
}

func newRecorder(historyBytes int64, listeners []func(history.Record)) recorder {
	return recorder{
		history:     history.New(historyBytes),
		keepMoments: historyBytes > 0,
		listeners:   listeners,
	}
}

// add appends r to the history and passes it to the listeners. It calls takeMoment if it needs a
// snapshot of the cluster.
func (rec *recorder) add(r history.Record, takeMoment func() *history.Moment) {
	rec.lastPosition++
	rec.lastAt = r.At
	r.Position = rec.lastPosition

	// The snapshot goes into the history's copy of the record, but not to the listeners.
	kept := r
	if rec.keepMoments && rec.history.NeedsMoment(&r) {
		if rec.moment == nil {
			rec.moment = takeMoment()
		}
		kept.Before = rec.moment
	}
	rec.history.Append(kept)

	for _, listener := range rec.listeners {
		listener(r)
	}
}

// noteClusterChanged invalidates the cached snapshot of the cluster.
func (rec *recorder) noteClusterChanged() { rec.moment = nil }

func (o *Observer) record(r history.Record) { o.recorder.add(r, o.takeMoment) }

func (o *Observer) takeMoment() *history.Moment {
	return &history.Moment{
		View:       o.cluster.Freeze(),
		Znodes:     new(o.tree.Fork()),
		Controller: o.controller.status(o.cluster),
		Brokers:    o.cluster.Brokers(),
	}
}

// remark adds a line of text to the history, unless r is nil.
func (o *Observer) remark(r *model.Remarked) {
	if r == nil {
		return
	}
	o.record(history.Record{At: time.Now().UnixMilli(), Input: r})
	o.out.markDirty()
}
