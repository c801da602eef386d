package replay

import (
	"errors"
	"fmt"

	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
)

// Earlier is the notice that the oldest part of a recording was left out to save memory.
const Earlier = "the beginning of this recording does not fit in memory; give an earlier --at, or a larger --history-size"

// endDoesNotFit is the corresponding notice for the newest part.
const endDoesNotFit = "the end of this recording does not fit in memory; give a later --at, or a larger --history-size"

var errNoRecords = errors.New("no records from that time")

// Load reads the records in the span into memory, using at most about the given number of bytes. If
// the records don't all fit, it keeps those around the first entry that satisfies isStart. If there
// is no such entry, it keeps the latest records.
func (s *Source) Load(span Span, bytes int64, isStart func(*Entry) bool) (*Loaded, error) {
	p := &Player{from: span.From, to: span.To, forDashboard: true}
	l := &loader{
		player:      p,
		isStart:     isStart,
		budgetBytes: bytes,
		history:     history.New(bytes),
		result: &Loaded{
			Frame:      frame.Frame{Mode: s.Mode, ReadOnly: true, Source: s.Name},
			Start:      notFound,
			Last:       notFound,
			doubtKinds: map[string]string{},
		},
	}
	p.visit = l.visit
	p.onResult = l.history.SetResult

	if err := p.play(s); err != nil {
		return nil, err
	}
	if l.count == 0 {
		return nil, fmt.Errorf("%s has %w", s.Name, errNoRecords)
	}
	return l.finish(), nil
}

// notFound is the value of Loaded.Start or Loaded.Last until loading reaches such a record.
const notFound = -1

// A loader builds the result of Source.Load. The history drops its oldest records when it is full,
// so the loader stops half a budget after the start record. That leaves the start near the middle.
type loader struct {
	player      *Player
	isStart     func(*Entry) bool
	budgetBytes int64

	history *history.History
	result  *Loaded

	count     int   // the number of records appended, and so the index of the next one
	stopBytes int64 // once the start is found, loading stops when history.Added exceeds this
	resigned  bool  // the latest event ended without the recorded process being the controller
}

// visit adds e to the history if it is wanted and there is room for it.
func (l *loader) visit(e *Entry) error {
	if e.Doubt != "" {
		l.addNotice(e)
	}

	// A warning before the first record stays only a notice.
	isLeadingWarning := e.Doubt != "" && l.count == 0
	if e.At < l.player.from || isLeadingWarning {
		return nil
	}

	foundStart := l.result.Start != notFound
	if foundStart && l.history.Added() > l.stopBytes {
		l.result.Frame.Notices.Add(e.At, model.Warn, endDoesNotFit)
		return errStopPlayback
	}
	if !foundStart && l.isStart(e) {
		l.result.Start = l.count
		l.stopBytes = l.history.Added() + l.budgetBytes/2
	}

	l.addRecord(e.Record)
	return nil
}

// addNotice records a warning about damaged or missing data.
func (l *loader) addNotice(doubt *Entry) {
	text := doubt.Step.(*model.Log).Text
	l.result.Frame.Doubts++
	l.result.Frame.Notices.Add(doubt.At, model.Warn, text)
	l.result.doubtKinds[text] = doubt.Doubt
}

// addRecord appends r to the history and keeps Loaded.Last up to date.
func (l *loader) addRecord(r history.Record) {
	needsMoment := l.history.NeedsMoment(&r) || l.count == l.result.Start
	l.player.cluster.annotate(&r, needsMoment)

	_, endsEvent := r.Step.(*model.End)
	endsEventAsController := endsEvent && r.Before.Controller.Self && r.Before.View.Epoch > 0
	_, isRemark := r.Input.(*model.Remarked)
	isRemarkBetweenEvents := isRemark && r.EventSeq == 0

	switch {
	case endsEventAsController:
		l.result.Last = l.count
		l.resigned = false
	case endsEvent:
		l.resigned = true
	case isRemarkBetweenEvents && !l.resigned:
		// A remark between events counts too: by then, a broker may have been silent for a long time.
		l.result.Last = l.count
	}

	l.history.Append(r)
	l.count++
}

// finish ends the history and returns the result.
func (l *loader) finish() *Loaded {
	p := l.player
	result := l.result
	l.addRecord(history.Record{Position: p.position + 1, At: p.now, Input: &history.ReplayEnd{}})

	result.Frame.History = l.history.Snapshot()
	result.Frame.Settings = p.settings
	result.Frame.Summary = p.summary
	result.Remark = p.remark
	result.bundleSettings = p.bundleSettings
	result.bundleAnswers = p.bundleAnswers

	firstKept := result.Frame.History.First
	if _, warned := result.doubtKinds[Earlier]; !warned && firstKept > 0 {
		result.Frame.Notices.Add(p.now, model.Warn, Earlier)
	}

	// Last stays before the end only if the controller resigned and that record is still in memory.
	if !l.resigned || result.Last < firstKept {
		result.Last = l.count - 1
	}
	if result.Start == notFound {
		result.Start = result.Last
	}
	return result
}
