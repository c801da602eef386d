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
func (s *Source) Load(span Span, budgetBytes int64, isStart func(*Entry) bool) (*LoadedHistory, error) {
	p := &Player{from: span.From, to: span.To, forDashboard: true}
	l := &loader{
		player:      p,
		isStart:     isStart,
		budgetBytes: budgetBytes,
		history:     history.New(budgetBytes),
		result: &LoadedHistory{
			Frame:        frame.Frame{Mode: s.Mode, ReadOnly: true, Source: s.Name},
			warningKinds: map[string]string{},
		},
	}
	p.visit = l.visit
	p.onResult = l.history.SetResult

	if err := p.run(s); err != nil {
		return nil, err
	}
	if l.count == 0 {
		return nil, fmt.Errorf("%s has %w", s.Name, errNoRecords)
	}

	l.result.copySourceDetails(p)
	return l.finish(), nil
}

// A loader builds the result of Source.Load. The history drops its oldest records when it is full,
// so the loader stops half a budget after the start record. That leaves the start near the middle.
type loader struct {
	player      *Player
	isStart     func(*Entry) bool
	budgetBytes int64

	history *history.History
	result  *LoadedHistory

	count     int // the number of records appended, and so the index of the next one
	lastKnown lastKnownTracker

	foundStart bool  // a record has satisfied isStart, and the next two fields are set
	startIndex int   // the index of that record
	stopBytes  int64 // loading stops once more bytes than this have been added to the history
}

// visit adds e to the history if it is in the span and there is room for it.
func (l *loader) visit(e *Entry) error {
	if isRecordingWarning(e) {
		l.result.addWarning(lineOf(e))
		if l.count == 0 {
			return nil // Don't let a warning be the history's first record.
		}
	}
	if e.At < l.player.from {
		return nil
	}

	addedBytes := l.history.Added()
	if l.foundStart && addedBytes > l.stopBytes {
		l.result.Frame.Notices.Add(e.At, model.Warn, endDoesNotFit)
		return errStopPlayback
	}
	if !l.foundStart && l.isStart(e) {
		l.foundStart = true
		l.startIndex = l.count
		l.stopBytes = addedBytes + l.budgetBytes/2
	}

	l.addRecord(e.Record)
	return nil
}

// addRecord appends r to the history. The start gets a snapshot of the cluster in r.Before, and so
// does any record for which the history couldn't derive one, such as the end of an event.
func (l *loader) addRecord(r history.Record) {
	isStart := l.foundStart && l.count == l.startIndex
	needsSnapshot := isStart || l.history.NeedsMoment(&r)
	l.player.cluster.annotate(&r, needsSnapshot)

	l.lastKnown.observe(&r, l.count)
	l.history.Append(r)
	l.count++
}

// finish ends the history and returns the result.
func (l *loader) finish() *LoadedHistory {
	p := l.player
	l.addRecord(history.Record{Position: p.position + 1, At: p.now, Input: &history.ReplayEnd{}})

	result := l.result
	result.Frame.History = l.history.Snapshot()

	firstKept := result.Frame.History.First
	droppedOldest := firstKept > 0
	if droppedOldest && !result.hasWarning(BeginningDoesNotFit) {
		result.Frame.Notices.Add(p.now, model.Warn, BeginningDoesNotFit)
	}

	result.LastKnownIndex = l.lastKnown.indexWithin(firstKept, l.count-1)
	result.StartIndex = result.LastKnownIndex
	if l.foundStart {
		result.StartIndex = l.startIndex
	}
	return result
}
