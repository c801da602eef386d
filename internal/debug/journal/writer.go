package journal

import (
	"fmt"
	"os"
	"sync"
	"time"

	"kstate/model"
)

// Options configures a Writer. Path and Header are required.
type Options struct {
	Path   string
	Header Header // the Writer sets Format, Recording, Part, From, Oldest and Began

	// MaxBytes limits the total size of the recording's files. The default is 1 GiB.
	MaxBytes int64
	// QueueBytes limits the memory for records that are not encoded yet. The default is 32 MiB.
	QueueBytes int64
	// Clock returns the current time. The default is time.Now.
	Clock func() time.Time
	// Open, if set, provides a Sink to use instead of the file at Path. Tests use it to simulate a
	// failing disk.
	Open func(h Header) (Sink, error)

	// Only tests change these from their defaults.
	maxOutputBytes int64         // limits the memory for blocks that are waiting for the disk
	flushAfter     time.Duration // how long a line may wait until it is written
	closeAfter     time.Duration // how long Close waits, since kstate must exit even if the disk hangs
}

const (
	defaultMaxBytes       = 1 << 30
	defaultQueueBytes     = 32 << 20
	defaultMaxOutputBytes = 32 << 20
	defaultFlushAfter     = 500 * time.Millisecond
	defaultCloseAfter     = 10 * time.Second
)

func (opt *Options) setDefaults() {
	if opt.MaxBytes <= 0 {
		opt.MaxBytes = defaultMaxBytes
	}
	if opt.QueueBytes <= 0 {
		opt.QueueBytes = defaultQueueBytes
	}
	if opt.flushAfter <= 0 {
		opt.flushAfter = defaultFlushAfter
	}
	if opt.closeAfter <= 0 {
		opt.closeAfter = defaultCloseAfter
	}
	if opt.Clock == nil {
		opt.Clock = time.Now
	}
}

// A Sink is the destination for a Writer's compressed blocks. If Append fails, it must either leave
// no part of the block behind or fail again on the next call.
type Sink interface {
	Append(block []byte) error
	Sync() error
	// Rotate starts a new file if the current one has reached its limit. It is only called
	// between records.
	Rotate(h Header) error
	Size() int64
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

	sink, err := openSink(&opt)
	if err != nil {
		return nil, err
	}

	w := &Writer{
		opt:         opt,
		sink:        sink,
		disk:        diskStatus{fileBytes: sink.Size()},
		wakeEncoder: make(chan struct{}, 1),
		wakeStore:   make(chan struct{}, 1),
		done:        make(chan struct{}),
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

func openSink(opt *Options) (Sink, error) {
	if opt.Open != nil {
		return opt.Open(opt.Header)
	}
	return openFile(opt.Path, opt.MaxBytes, opt.Header)
}

// Status describes a Writer's progress and any write error.
type Status struct {
	Path    string
	Records uint64 // number of records so far, including the lost ones
	Bytes   int64  // size of the current file
	Lost    uint64 // number of records that were dropped
	Err     string // why writing is failing now, or empty
	Waiting int64  // bytes of memory used by records that are not written yet
}

// stalledAfter is how long a disk operation may take before Status reports the disk as failing.
const stalledAfter = time.Second

// Status returns the Writer's current state without waiting for the disk. It returns false if w is nil.
func (w *Writer) Status() (Status, bool) {
	if w == nil {
		return Status{}, false
	}
	w.mu.Lock()
	defer w.mu.Unlock()

	status := Status{
		Path:    w.opt.Path,
		Records: w.entries.lastNumber,
		Bytes:   w.disk.fileBytes,
		Lost:    w.entries.lostCount,
		Waiting: w.entries.bytes + w.outputs.bytes,
	}
	if w.disk.err != nil {
		status.Err = w.disk.err.Error()
	} else if busy := w.diskBusyFor(); busy > stalledAfter {
		status.Err = fmt.Sprintf("a write has taken %d s", int(busy.Seconds()))
	}
	return status, true
}

// DashboardStatus returns the status to display on the dashboard, or nil if w is nil.
func (w *Writer) DashboardStatus() *model.JournalStatus {
	status, ok := w.Status()
	if !ok {
		return nil
	}
	return &model.JournalStatus{Lost: status.Lost, Failing: status.Err}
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
