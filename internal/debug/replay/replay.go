package replay

import (
	"context"

	"kstate/internal/logs/triage"
	"kstate/internal/query"
	"kstate/internal/util/pipeline"
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
)

// A Source is a recorded cluster history that can be played any number of times.
type Source struct {
	Name string
	Mode frame.Mode          // ReplayMode for a journal that kstate can rerun; otherwise TraceMode
	Play func(*Player) error // sends the whole history to the player, oldest entry first

	ctx context.Context // cancels playback and receives its progress; may be nil
}

// An Entry is one record produced by playing a Source. It holds either a step that the controller
// took, such as a state transition, or an input, such as a write to ZooKeeper.
type Entry struct {
	history.Record
	Who string // the record's author, such as "broker 2"; empty if unknown

	// The kind of problem, such as "damaged" or "missing", if the entry is a warning about the
	// recording itself. It is empty for all other entries.
	WarningKind string

	// These are set only for entries from Kafka's logs.
	failure   *triage.Failure     // the warning or error that was logged, if any
	announced *isrProposalDetails // what the leader logged when it proposed this ISR change, if anything
}

// isRecordingWarning reports whether e warns that a part of the recording is damaged or missing.
func isRecordingWarning(e *Entry) bool { return e.WarningKind != "" }

// A Span is a time range in Unix milliseconds. A zero From or To leaves that end unbounded.
type Span struct{ From, To int64 }

// EndMillis plays s and returns the time of its last record in Unix milliseconds.
func (s *Source) EndMillis() (int64, error) {
	p := &Player{visit: func(*Entry) error { return nil }}
	err := p.play(s)
	return p.now, err
}

// Lines calls yield with a line for each record in the span, and returns a summary of the span. Only
// Kafka's logs provide a summary. Warnings about damaged or missing data are included even if they
// precede the span.
//
// The calls to yield run on a separate goroutine, because printing the log of an outage takes nearly
// as long as analyzing it.
func (s *Source) Lines(span Span, yield func(*Line) error) ([]frame.SummaryEntry, error) {
	p := &Player{from: span.From, to: span.To}
	p.onResult = p.emitIfStepFailed

	produceLines := func(put pipeline.Put[*Line]) error {
		p.visit = func(e *Entry) error {
			if e.At < span.From && !isRecordingWarning(e) {
				return nil
			}
			line := lineOf(e)
			textBytes := len(line.What)
			return put(line, textBytes)
		}
		return p.play(s)
	}

	err := pipeline.Run(produceLines, yield)
	return p.summary, err
}

// emitIfStepFailed emits a failed step a second time, with its result. The first entry for a step is
// emitted before the result is known.
func (p *Player) emitIfStepFailed(step model.Step, result model.Result) {
	record := history.Record{At: result.At, Step: step, Result: &result}
	failed := query.Record{Record: &record}.Bad()
	if failed {
		p.emit(Entry{Record: record})
	}
}
