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
	Mode frame.Mode          // ReplayMode or TraceMode
	Play func(*Player) error // sends the whole history to the player, oldest entry first

	ctx context.Context // cancels playback and receives its progress; may be nil
}

// An Entry is one record produced by playing a Source.
type Entry struct {
	history.Record
	Who string // the record's author, such as "broker 2"; empty if unknown

	// Doubt is set if the entry is a warning about the recording itself. It holds the kind of
	// problem, such as "torn", "damaged" or "missing".
	Doubt string

	// These are set only for entries from Kafka's logs.
	failure   *triage.Failure // the warning or error that was logged, if any
	announced *announcement   // what the leader logged when it proposed this ISR change, if anything
}

// A Span is a time range in Unix milliseconds. A zero From or To leaves that end unbounded.
type Span struct{ From, To int64 }

// Ends plays s and returns the time of its last record in Unix milliseconds.
func (s *Source) Ends() (int64, error) {
	p := &Player{visit: func(*Entry) error { return nil }}
	err := p.play(s)
	return p.now, err
}

// Lines passes each record in the span to the callback, and returns a summary of the span. Only
// Kafka's logs provide a summary. Warnings about damaged or missing data are included even if they
// precede the span.
//
// The callback runs on a separate goroutine, because printing the log of an outage takes nearly as
// long as analyzing it.
func (s *Source) Lines(span Span, print func(*Line) error) ([]frame.SummaryEntry, error) {
	p := &Player{from: span.From, to: span.To}

	// A step is printed before its result is known, so a step that fails gets a second line.
	p.onResult = func(step model.Step, result model.Result) {
		record := query.Record{Record: &history.Record{At: result.At, Step: step, Result: &result}}
		if record.Bad() {
			p.emit(Entry{Record: *record.Record})
		}
	}

	produceLines := func(put pipeline.Put[*Line]) error {
		p.visit = func(e *Entry) error {
			if e.At < span.From && e.Doubt == "" {
				return nil
			}
			line := lineOf(e)
			return put(line, len(line.What))
		}
		return p.play(s)
	}

	err := pipeline.Run(produceLines, print)
	return p.summary, err
}
