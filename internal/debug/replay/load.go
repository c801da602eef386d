package replay

import (
	"errors"
	"fmt"

	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
)

// The warnings that a part of a recording was left out to save memory.
const (
	BeginningDoesNotFit = "the beginning of this recording does not fit in memory; give an earlier --at, or a larger --history-size"
	endDoesNotFit       = "the end of this recording does not fit in memory; give a later --at, or a larger --history-size"
)

var errNoRecords = errors.New("no records from that time")

// Load reads the records in the span into memory, using at most about budgetBytes. If the records
// don't all fit, it keeps those around the first entry that satisfies isStart. If there is no such
// entry, it keeps the latest records.
func (s *Source) Load(span Span, budgetBytes int64, isStart func(*Entry) bool) (*Loaded, error) {
	p := &Player{from: span.From, to: span.To, forDashboard: true}
	l := &loader{
		player:      p,
		isStart:     isStart,
		budgetBytes: budgetBytes,
		history:     history.New(budgetBytes),
		start:       notFound,
		lastKnown:   notFound,
		result: &Loaded{
			Frame:        frame.Frame{Mode: s.Mode, ReadOnly: true, Source: s.Name},
			warningKinds: map[string]string{},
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

// notFound stands for the index of a record that loading hasn't reached.
const notFound = -1

// A loader builds the result of Source.Load. The history drops its oldest records when it is full,
// so the loader stops half a budget after the start record. That leaves the start near the middle.
type loader struct {
	player      *Player
	isStart     func(*Entry) bool
	budgetBytes int64

	history *history.History
	result  *Loaded

	count int // the number of records appended, and so the index of the next one

	start     int   // the index of the first record that satisfies isStart, or notFound
	stopBytes int64 // once the start is found, loading stops when history.Added exceeds this

	// A controller forgets the cluster when it resigns, so the last records may show an empty one.
	resigned  bool // the recorded process wasn't the controller at the end of its latest event
	lastKnown int  // the index of the latest record at which the cluster is known, or notFound
}

// visit adds e to the history if it is in the span and there is room for it.
func (l *loader) visit(e *Entry) error {
	if isRecordingWarning(e) {
		l.addWarning(e)
		if l.count == 0 {
			return nil // Don't let a warning be the history's first record.
		}
	}
	if e.At < l.player.from {
		return nil
	}

	foundStart := l.start != notFound
	if foundStart && l.history.Added() > l.stopBytes {
		l.result.Frame.Notices.Add(e.At, model.Warn, endDoesNotFit)
		return errStopPlayback
	}
	if !foundStart && l.isStart(e) {
		l.start = l.count
		l.stopBytes = l.history.Added() + l.budgetBytes/2
	}

	l.addRecord(e.Record)
	return nil
}

// addWarning adds a warning about damaged or missing data to the notices that the dashboard shows.
func (l *loader) addWarning(warning *Entry) {
	text := warning.Step.(*model.Log).Text
	l.result.Frame.Doubts++
	l.result.Frame.Notices.Add(warning.At, model.Warn, text)
	l.result.warningKinds[text] = warning.WarningKind
}

// addRecord appends r to the history. Some records, including the start, also get a snapshot of the
// cluster in r.Before.
func (l *loader) addRecord(r history.Record) {
	needsSnapshot := l.history.NeedsMoment(&r) || l.count == l.start
	l.player.cluster.annotate(&r, needsSnapshot)
	l.trackLastKnown(&r)

	l.history.Append(r)
	l.count++
}

// trackLastKnown updates l.resigned and l.lastKnown for r, the record that is about to be appended.
func (l *loader) trackLastKnown(r *history.Record) {
	_, endsEvent := r.Step.(*model.End)
	if endsEvent {
		isController := r.Before.Controller.Self && r.Before.View.Epoch > 0
		l.resigned = !isController
	}

	// A note between events counts too, because by then a broker may have been silent for a long time.
	_, isNote := r.Input.(*model.Remarked)
	isNoteBetweenEvents := isNote && r.EventSeq == 0
	if !l.resigned && (endsEvent || isNoteBetweenEvents) {
		l.lastKnown = l.count
	}
}

// finish ends the history and returns the result.
func (l *loader) finish() *Loaded {
	p := l.player
	l.addRecord(history.Record{Position: p.position + 1, At: p.now, Input: &history.ReplayEnd{}})

	result := l.result
	result.Frame.History = l.history.Snapshot()
	result.Frame.Settings = p.settings
	result.Frame.Summary = p.summary
	result.Remark = p.operatorNote
	result.bundleSettings = p.bundleSettings
	result.bundleAnswers = p.bundleAnswers

	// Warn if the history has dropped its oldest records, unless the source gave the same warning.
	firstKept := result.Frame.History.First
	if _, warned := result.warningKinds[BeginningDoesNotFit]; firstKept > 0 && !warned {
		result.Frame.Notices.Add(p.now, model.Warn, BeginningDoesNotFit)
	}

	result.Last = l.count - 1
	if l.resigned && l.lastKnown >= firstKept {
		result.Last = l.lastKnown
	}

	result.Start = l.start
	if l.start == notFound {
		result.Start = result.Last
	}
	return result
}
