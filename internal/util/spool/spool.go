package spool

import (
	"errors"
	"fmt"
	"sync"
	"time"
)

// The reasons for which a line is not written, besides the errors of the output.
var (
	ErrFull    = errors.New("the output is too slow, or is not being read")
	ErrTimeout = errors.New("the output does not answer")
)

// Options configures a Spool. Write and MaxBytes are required.
type Options struct {
	Write    func(lines []byte) error // is never called twice at once
	MaxBytes int                      // of the lines that wait while Write runs; one line always fits
	Gap      func(lines int) []byte   // returns the line that stands for those that are missing
}

// A Spool queues lines and writes them in the background. It is safe for concurrent use. It doesn't
// need to be closed, because its goroutine runs only while there are lines to write.
type Spool struct {
	opt Options

	mu       sync.Mutex
	waiting  *Batch    // nil if no line waits
	writing  *Batch    // nil if the goroutine does not run
	busy     time.Time // when that write began
	unmarked int       // the missing lines that no gap line stands for yet
	lost     int
	failure  error // why the newest of them is missing
}

// A Batch is a group of lines that are written together.
type Batch struct {
	spool   *Spool
	text    []byte
	lines   int
	dropped int // the lines that did not fit in after it
	done    chan struct{}
	err     error // valid once done is closed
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
	if b.lines > 0 && (b.dropped > 0 || len(b.text)+len(line) > s.opt.MaxBytes) {
		b.dropped++
		s.lost++
		s.failure = ErrFull
		return nil, ErrFull
	}
	b.text = append(b.text, line...)
	b.lines++
	if s.writing == nil {
		s.takeWaiting()
		go s.write(b)
	}
	return b, nil
}

// takeWaiting makes the waiting batch, which may be nil, the one that is being written.
func (s *Spool) takeWaiting() {
	s.writing = s.waiting
	s.waiting = nil
	s.busy = time.Now()
}

// write writes one batch after the other, until none waits.
func (s *Spool) write(b *Batch) {
	for b != nil {
		b.err = s.opt.Write(s.withGaps(b))
		b = s.finish(b)
	}
}

// withGaps returns the text of a batch, with a line for those that are missing before it, and one for those after it.
func (s *Spool) withGaps(b *Batch) []byte {
	text := b.text
	if s.opt.Gap != nil && s.unmarked > 0 {
		text = append(s.opt.Gap(s.unmarked), text...)
	}
	if s.opt.Gap != nil && b.dropped > 0 {
		text = append(text, s.opt.Gap(b.dropped)...)
	}
	return text
}

// finish returns the next batch, or nil.
func (s *Spool) finish(b *Batch) *Batch {
	s.mu.Lock()
	defer s.mu.Unlock()
	if b.err == nil {
		s.unmarked = 0
	} else {
		s.unmarked += b.lines + b.dropped
		s.lost += b.lines
		s.failure = b.err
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
		left := timeout - b.spool.busyFor()
		if left <= 0 {
			return ErrTimeout
		}
		select {
		case <-b.done:
		case <-time.After(left):
		}
	}
}

func (s *Spool) busyFor() time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	return time.Since(s.busy)
}

// Lost returns the number of lines that were dropped or failed to be written, and the reason for
// the most recent loss.
func (s *Spool) Lost() (lines int, why error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.lost, s.failure
}

// Flush waits for all queued lines to be written, applying timeout as [Batch.Wait] does. If any
// lines were ever lost or are still unwritten, it returns an error that says how many.
func (s *Spool) Flush(timeout time.Duration) error {
	s.mu.Lock()
	batches := []*Batch{s.writing, s.waiting}
	s.mu.Unlock()
	late := 0
	for _, b := range batches {
		if b != nil && errors.Is(b.Wait(timeout), ErrTimeout) {
			late += s.linesOf(b)
		}
	}
	lost, why := s.Lost()
	if late > 0 {
		why = ErrTimeout
	}
	if lost+late == 0 {
		return nil
	}
	return fmt.Errorf("lines missing: %d; %w", lost+late, why)
}

func (s *Spool) linesOf(b *Batch) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return b.lines
}
