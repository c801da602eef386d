package replay

import (
	"cmp"
	"context"
	"errors"

	"kstate/internal/util/progress"
	"kstate/model"
	"kstate/model/history"
)

// A Player carries one playback of a Source to a consumer, such as Source.Lines or Source.Load.
//
// The consumer sets visit and calls run. The source then calls emit for each entry, and applies the
// entry to its cluster state afterwards, so the consumer sees the cluster as it was before the entry.
// All times are Unix milliseconds.
type Player struct {
	// Set by the consumer before playback.
	visit        func(*Entry) error             // receives each entry
	onResult     func(model.Step, model.Result) // receives the outcome of an earlier controller step; may be nil
	from         int64                          // the start of the range, or 0; visit also receives earlier entries
	to           int64                          // playback stops at the first later entry; 0 for no limit
	forDashboard bool                           // also derive details that only the dashboard shows

	// Set by the source during playback.
	cluster clusterState
	sourceDetails

	// The progress of playback.
	ctx          context.Context
	task         *progress.Task // counts the entries for the progress display
	now          int64          // the time of the latest entry
	position     uint64         // the number of entries emitted
	warningCount int            // the number of warnings, except those of tornWarningKind
	err          error          // why playback must stop
}

// A clusterState tracks the state of the cluster while a Source is being played.
type clusterState interface {
	// annotate adds the cluster's current state to r. If the source has checksums, it sets r.Digest.
	// It must put a snapshot in r.Before if needsSnapshot is true. It may also do so unasked, as after
	// a change that the entries don't show.
	annotate(r *history.Record, needsSnapshot bool)

	// leadership returns a partition's current leader and ISR, or nil if they are unknown.
	leadership(model.TopicPartition) *model.LeaderIsrAndControllerEpoch
}

// errStopPlayback ends playback early because the consumer has all that it wants. It is not a failure.
var errStopPlayback = errors.New("the rest is not wanted")

// run plays s until it ends, fails or is stopped.
func (p *Player) run(s *Source) error {
	p.cluster = newPartialCluster() // until the source installs its own
	p.ctx = cmp.Or(s.ctx, context.Background())

	p.task = progress.Begin(p.ctx, "reading the history", progress.Records)
	defer p.task.End()

	err := s.Play(p)
	if err == nil {
		err = p.err
	}
	if errors.Is(err, errStopPlayback) {
		return nil
	}
	return err
}

// emit numbers e and passes it to the consumer. An entry after the requested time range stops
// playback instead. Once playback has stopped, emit does nothing.
func (p *Player) emit(e Entry) {
	if p.isPastEnd(e.At) {
		p.stopEarly()
	}
	if p.err != nil {
		return
	}

	p.now = e.At
	p.position++
	e.Position = p.position
	p.deliver(&e)
}

// emitMarker passes the start or end of a group of entries to the consumer. Only the dashboard gets
// markers, so they don't advance the position, which must match the one in Source.Lines.
func (p *Player) emitMarker(marker *model.Remarked, at int64) {
	if p.err == nil && !p.isPastEnd(at) {
		p.deliver(&Entry{Record: history.Record{Position: p.position, At: at, Input: marker}})
	}
}

// deliver passes e to the consumer. Playback stops if it has been canceled or the consumer fails.
func (p *Player) deliver(e *Entry) {
	p.task.Add(1)
	canceled := p.ctx.Err()
	err := p.visit(e)
	p.err = cmp.Or(canceled, err)
}

// tornWarningKind is the kind of a warning about the half-written end of a file. Nothing else is missing.
const tornWarningKind = "torn"

// Warn emits a warning that data is damaged or missing at the current point in the history. The
// kind is a word such as "torn", "damaged" or "missing".
func (p *Player) Warn(kind, text string) {
	if kind != tornWarningKind {
		p.warningCount++
	}

	warning := &model.Log{Logger: "kstate", Level: model.Warn, Text: text}
	p.emit(Entry{Record: history.Record{At: p.now, Step: warning}, WarningKind: kind})
}

// isPastEnd reports whether the given time is after the requested time range.
func (p *Player) isPastEnd(at int64) bool { return p.to != 0 && at > p.to }

// stopEarly ends playback without a failure, unless it has already stopped.
func (p *Player) stopEarly() {
	if p.err == nil {
		p.err = errStopPlayback
	}
}

// Err returns a non-nil error once playback should stop. The source should then return that error.
func (p *Player) Err() error { return p.err }
