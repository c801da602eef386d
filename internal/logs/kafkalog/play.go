package kafkalog

import (
	"context"
	"fmt"
	"math"

	"kstate/internal/util/progress"
)

// Play calls line for each log line in chronological order, stopping at the first error. It calls
// doubt for each Doubt when playback reaches the time that the Doubt affects. It returns the number
// of duplicate lines that it skipped.
func (l *Log) Play(ctx context.Context, line func(*Line) error, doubt func(Doubt)) (copies int, err error) {
	task := progress.Begin(ctx, "analyzing the logs", progress.Lines)
	defer task.End()
	task.Set(0, l.sorter.count)

	p := &player{
		log:            l,
		task:           task,
		line:           line,
		doubt:          doubt,
		pendingDoubts:  l.doubts,
		reportedDoubts: map[string]bool{},
	}
	if err := l.sorter.each(p.add); err != nil {
		return p.copies, err
	}
	err = p.flush()
	p.reportDoubtsBefore(math.MaxInt64)
	return p.copies, err
}

// A player holds the state of one call to Play. It receives the records sorted by time, collects
// those of one millisecond in a group, and delivers each group once arrange has sorted it.
type player struct {
	log   *Log
	task  *progress.Task
	line  func(*Line) error
	doubt func(Doubt)

	pendingDoubts  []Doubt         // the doubts from Read that are yet to be delivered, sorted by time
	reportedDoubts map[string]bool // the texts of the doubts that arose during playback

	group      []mergeItem
	groupBytes int // an estimate of the memory needed for the group
	copies     int // duplicates dropped so far
}

const (
	// recordBytes is roughly the size of a record without its text.
	recordBytes = 136
	// maxGroupBytes is far more than all brokers write in a millisecond.
	maxGroupBytes = 32 << 20
)

// add adds the next record to the group. It first delivers the group if that is complete or full.
func (p *player) add(r *record) error {
	p.task.Add(1)
	o := p.log.origins[r.originIndex]
	if o.skipped {
		return nil
	}

	// A sign of life takes no part in sorting or in finding duplicates.
	if r.seq == signOfLifeSeq {
		if err := p.flush(); err != nil {
			return err
		}
		return p.line(&Line{At: r.at, Level: r.level, Text: r.text, Author: o.author(), origin: o})
	}

	if len(p.group) > 0 {
		sameTime := r.at == p.group[0].at
		isFull := p.groupBytes > maxGroupBytes
		if sameTime && isFull {
			p.doubtOnce(Ambiguous, "too many lines have the same time to sort them and to find duplicates")
		}
		if !sameTime || isFull {
			if err := p.flush(); err != nil {
				return err
			}
		}
	}

	p.group = append(p.group, mergeItem{record: *r, component: componentOf(r.text), origin: o})
	p.groupBytes += 4*recordBytes + len(r.text) // the factor allows for the maps of withoutCopies
	return nil
}

// flush delivers the group's lines and empties it.
func (p *player) flush() error {
	for _, x := range p.arrange(p.group) {
		p.reportDoubtsBefore(x.at)

		// A jump back in time is suspicious only in a file that is oldest first.
		fileOrder := &x.file.order
		if x.setBackWall != 0 && !fileOrder.unsorted() && fileOrder.ascents > fileOrder.descents {
			p.doubtOnce(Ambiguous, fmt.Sprintf("%s: %s seems to come twice, as when daylight saving time ends, so its lines may be mixed up: set TZ to the brokers' zone", x.file.name, hourOf(x.setBackWall)))
		}

		// In a file that is newest first, a stack trace is above its message.
		if (x.exceptionUnsure || x.exception == "") && fileOrder.reversed() {
			x.exception = x.exceptionAbove
		}

		line := &Line{At: x.at, Level: x.level, Text: x.text, Author: x.author(), Exception: x.exception, origin: x.origin}
		if err := p.line(line); err != nil {
			return err
		}
	}

	p.group = p.group[:0]
	p.groupBytes = 0
	return nil
}

func (p *player) reportDoubtsBefore(at int64) {
	for len(p.pendingDoubts) > 0 && p.pendingDoubts[0].At < at {
		p.doubt(p.pendingDoubts[0])
		p.pendingDoubts = p.pendingDoubts[1:]
	}
}

func (p *player) doubtOnce(kind DoubtKind, text string) {
	if !p.reportedDoubts[text] {
		p.reportedDoubts[text] = true
		p.doubt(Doubt{Kind: kind, Text: text})
	}
}
