package journal

import (
	"fmt"
	"os"
	"sync"
	"sync/atomic"
	"time"
)

// A Sink is the destination for a Writer's compressed blocks. If Append fails, it must either leave
// no part of the block behind or fail again on the next call.
type Sink interface {
	Append(block []byte) error
	Sync() error
	// Rotate starts a new file if the current one has reached its limit. It is only called
	// between records.
	Rotate(h Header) error
	Close() error
}

// A Writer writes a recording. Its recording methods never wait for the disk. If the disk falls too
// far behind, records are dropped and a gap record is written in their place. The methods block
// only while the queue is full and the encoder is catching up. A nil *Writer discards everything.
//
// Records pass through two queues and two goroutines:
//
//	recording methods -> entries -> encodeLoop -> outputs -> storeLoop -> Sink
type Writer struct {
	opt  Options
	sink Sink

	// wasController is set once control mode has recorded one of the controllerSteps.
	wasController *atomic.Bool

	mu      sync.Mutex // guards the fields in this group
	room    sync.Cond  // wakes a caller that is waiting for room in entries
	phase   writerPhase
	entries entryQueue
	outputs outputQueue
	disk    diskStatus

	wakeEncoder chan struct{}
	wakeStore   chan struct{}
	done        chan struct{} // closed when storeLoop has returned
	closeErr    error         // the result of Close, set before done is closed

	encoding encodeState // used only by encodeLoop
	storing  storeState  // used only by storeLoop
}

// A writerPhase tracks how far a Writer has got with shutting down. It only moves forward.
type writerPhase int

const (
	phaseRecording writerPhase = iota
	phaseClosing               // Close was called, and no more records are accepted
	phaseEncoded               // encodeLoop has finished, so only the queued outputs remain
)

// Create starts a new recording at opt.Path. An existing recording there is renamed with the suffix
// ".1". Create returns an error rather than replace any other non-empty file.
func Create(opt Options) (*Writer, error) {
	opt.setDefaults()
	opt.Header.startRecording(opt.Clock())

	wasController := &atomic.Bool{}
	sink, err := openSink(&opt, wasController)
	if err != nil {
		return nil, err
	}

	w := &Writer{
		opt:           opt,
		sink:          sink,
		wasController: wasController,
		wakeEncoder:   make(chan struct{}, 1),
		wakeStore:     make(chan struct{}, 1),
		done:          make(chan struct{}),
	}
	w.room.L = &w.mu
	w.encoding = encodeState{
		encoder:    newEncoder(w.finishBlock),
		compressor: newCompressor(),
		nextRecord: 1,
	}

	go w.encodeLoop()
	go w.storeLoop()
	return w, nil
}

// startRecording makes h the header of the first file of a recording that begins now.
func (h *Header) startRecording(now time.Time) {
	h.Format = FormatVersion
	h.Recording = fmt.Sprintf("%s-%d", now.UTC().Format("20060102T150405.000Z"), os.Getpid())
	h.Part = 1
	h.From = 1
	h.Oldest = 1
	h.Began = now.UnixMilli()
}

func openSink(opt *Options, wasController *atomic.Bool) (Sink, error) {
	if opt.Open != nil {
		return opt.Open(opt.Header)
	}
	return openFile(opt.Path, opt.MaxBytes, opt.Header, wasController)
}

// Close writes the remaining records and closes the file. If any records were lost, the returned
// error says so. If the disk hangs, Close gives up after a timeout.
func (w *Writer) Close() error {
	if w == nil {
		return nil
	}

	w.mu.Lock()
	if w.phase == phaseRecording {
		w.phase = phaseClosing
	}
	w.room.Broadcast()
	w.mu.Unlock()
	signal(w.wakeEncoder)

	select {
	case <-w.done:
		return w.closeErr
	case <-time.After(w.opt.closeAfter):
		return fmt.Errorf("the journal %s has no end: it could not be written within %s", w.opt.Path, w.opt.closeAfter)
	}
}

// signal wakes the goroutine that receives from wake, without blocking.
func signal(wake chan<- struct{}) {
	select {
	case wake <- struct{}{}:
	default:
	}
}

// idleWait is how long a Writer's goroutine sleeps at most, unless it is woken.
const idleWait = time.Hour

// timeUntil returns how long to sleep for a deadline. A zero deadline means that nothing is due.
func (w *Writer) timeUntil(deadline time.Time) time.Duration {
	now := w.opt.Clock()
	if deadline.IsZero() {
		return idleWait
	}
	return min(max(deadline.Sub(now), time.Millisecond), idleWait)
}
