package replay

import (
	"kstate/internal/query"
	"kstate/internal/util/pipeline"
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
)

// Lines calls yield with a line for each record in the span, and returns a summary of the span. Only
// Kafka's logs provide a summary. Warnings about damaged or missing data are included even if they
// precede the span.
//
// The calls to yield run on a separate goroutine, because printing the log of an outage takes nearly
// as long as analyzing it.
func (s *Source) Lines(span Span, yield func(*Line) error) ([]frame.SummaryEntry, error) {
	p := &Player{from: span.From, to: span.To}
	produce := func(put pipeline.Put[*Line]) error { return p.playAsLines(s, put) }
	err := pipeline.Run(produce, yield)
	return p.summary, err
}

// playAsLines plays s, and passes the lines that Source.Lines describes to put.
func (p *Player) playAsLines(s *Source, put pipeline.Put[*Line]) error {
	p.onResult = p.emitIfStepFailed
	p.visit = func(e *Entry) error {
		// A source also emits the entries before the range, because they build up the cluster's state.
		if e.At < p.from && !isRecordingWarning(e) {
			return nil
		}
		line := lineOf(e)
		textBytes := len(line.What)
		return put(line, textBytes)
	}
	return p.run(s)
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
