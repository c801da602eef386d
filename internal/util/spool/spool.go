package spool

import (
	"errors"
	"fmt"
	"sync"
	"time"
)

// These errors explain why a line was not written. Options.Write may return others.
var (
	ErrFull    = errors.New("the output is too slow, or is not being read")
	ErrTimeout = errors.New("the output does not answer")
)

// Options configures a Spool. Write and MaxBytes are required.
type Options struct {
	// Write writes one or more lines to the output. Its calls never overlap.
	Write func(lines []byte) error
	// MaxBytes limits the size of the lines that wait while Write runs. One line always fits.
	MaxBytes int
	// Gap returns a line to write in place of the given number of lost lines.
	Gap func(lines int) []byte
}

// A Spool queues lines and writes them in the background. It is safe for concurrent use. It doesn't
// need to be closed, because its goroutine runs only while there are lines to write.
//
// It holds at most two batches. While one is being written, the other collects new lines.
type Spool struct {
	opt Options

	mu           sync.Mutex
	waiting      *Batch    // nil if no line is waiting
	writing      *Batch    // nil if the goroutine isn't running
	writeStarted time.Time // when the goroutine started on that batch

	lost        int   // all lines that were dropped or failed to be written
	lastFailure error // why the most recent of them was lost

	// pendingGap counts the lines lost with failed batches that no gap line has reported yet. Only
	// the writing goroutine uses it, so textWithGaps reads it without the lock.
	pendingGap int
}

// A Batch is a group of lines that are written together.
type Batch struct {
	spool   *Spool
	text    []byte
	lines   int
	dropped int // the lines after text that didn't fit

	done chan struct{} // closed when the write has ended
	err  error         // valid once done is closed
}

// New returns an empty Spool.
func New(opt Options) *Spool { return &Spool{opt: opt} }

// Add queues line, which must end in a newline, and returns the batch that it belongs to. Add never
// blocks. If the buffer is full, it drops the line and returns [ErrFull].
func (s *Spool) Add(line []byte) (*Batch, error) {
	s.mu.Lock()
	defer s.mu.Unlock()

	if s.waiting == nil {
		s.waiting = &Batch{spool: s, done: make(chan struct{})}
	}
	b := s.waiting

	// After one line has been dropped, shorter ones are dropped too, so that there is only one gap.
	isFull := b.dropped > 0 || len(b.text)+len(line) > s.opt.MaxBytes
	if isFull && b.lines > 0 {
		b.dropped++
		s.lost++
		s.lastFailure = ErrFull
		return nil, ErrFull
	}

	b.text = append(b.text, line...)
	b.lines++
	if s.writing == nil {
		s.takeWaiting()
		go s.writeBatches(b)
	}
	return b, nil
}

// takeWaiting makes the waiting batch, which may be nil, the one that is being written. The caller
// must hold s.mu.
func (s *Spool) takeWaiting() {
	s.writing = s.waiting
	s.waiting = nil
	s.writeStarted = time.Now()
}

// writeBatches writes b and then each following batch, until none is waiting.
func (s *Spool) writeBatches(b *Batch) {
	for b != nil {
		b.err = s.opt.Write(s.textWithGaps(b))
		b = s.finishAndTakeNext(b)
	}
}

// textWithGaps returns b's text, with a gap line for any lines that were lost before it and another
// for any that were dropped after it.
func (s *Spool) textWithGaps(b *Batch) []byte {
	text := b.text
	if s.opt.Gap == nil {
		return text
	}
	if s.pendingGap > 0 {
		text = append(s.opt.Gap(s.pendingGap), text...)
	}
	if b.dropped > 0 {
		text = append(text, s.opt.Gap(b.dropped)...)
	}
	return text
}

// finishAndTakeNext records the result of writing b. It returns the next batch to write, or nil.
func (s *Spool) finishAndTakeNext(b *Batch) *Batch {
	s.mu.Lock()
	defer s.mu.Unlock()

	if b.err == nil {
		s.pendingGap = 0
	} else {
		s.pendingGap += b.lines + b.dropped
		s.lost += b.lines // Add has already counted the dropped lines
		s.lastFailure = b.err
	}
	close(b.done)

	s.takeWaiting()
	return s.writing
}

// Wait waits for the batch to be written and returns the write's error. It gives up with
// [ErrTimeout] once the current write has been running for longer than timeout, even if that write
// is for an earlier batch. The batch may still be written later.
func (b *Batch) Wait(timeout time.Duration) error {
	for {
		select {
		case <-b.done:
			return b.err
		default:
		}

		// Another write may start during the wait, so the remaining time is computed in each round.
		remaining := timeout - b.spool.sinceWriteStarted()
		if remaining <= 0 {
			return ErrTimeout
		}
		select {
		case <-b.done:
		case <-time.After(remaining):
		}
	}
}

func (s *Spool) sinceWriteStarted() time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	return time.Since(s.writeStarted)
}

// Lost returns the number of lines that were dropped or failed to be written, and the reason for
// the most recent loss.
func (s *Spool) Lost() (lines int, why error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.lost, s.lastFailure
}

// Flush waits for all queued lines to be written, applying timeout as [Batch.Wait] does. If any
// lines were ever lost or are still unwritten, it returns an error that says how many.
func (s *Spool) Flush(timeout time.Duration) error {
	s.mu.Lock()
	batches := []*Batch{s.writing, s.waiting}
	s.mu.Unlock()

	unwritten := 0
	for _, b := range batches {
		if b == nil {
			continue
		}
		if err := b.Wait(timeout); errors.Is(err, ErrTimeout) {
			unwritten += s.linesOf(b)
		}
	}

	lost, why := s.Lost()
	if lost+unwritten == 0 {
		return nil
	}
	if unwritten > 0 {
		why = ErrTimeout
	}
	return fmt.Errorf("lines missing: %d; %w", lost+unwritten, why)
}

func (s *Spool) linesOf(b *Batch) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return b.lines
}
