package journal

import (
	"cmp"
	"fmt"
	"os"
	"sync"
	"time"

	"kstate/model"
)

// Options are the options of a Writer. Path and Header are required.
type Options struct {
	Path   string
	Header Header // the Writer sets Format, Recording, Part, From, Oldest and Began
	// MaxBytes limits the size of all files together; see file.go.
	MaxBytes int64 // default 1 GiB
	// QueueBytes limits the memory for entries that are not encoded yet.
	QueueBytes int64            // default 32 MiB
	Clock      func() time.Time // default time.Now
	// Open replaces the file at Path, for tests with a failing disk.
	Open func(h Header) (Sink, error)

	maxHeld    int64         // 0 for maxHeld
	flushAfter time.Duration // how long a line may wait until it is written; 0 for half a second
	closeAfter time.Duration // how long Close may take; 0 for closeAfter
}

// Sink is where the blocks are written. If Append fails, it must leave nothing of the block
// behind, or fail again the next time.
type Sink interface {
	Append(block []byte) error
	Sync() error
	// Rotate starts a new file if the current one has reached its limit. It is only called
	// between records.
	Rotate(h Header) error
	Size() int64
	Close() error
}

const (
	blockBytes   = 256 << 10              // size of the lines in a block, uncompressed
	flushAfter   = 500 * time.Millisecond // how long a line may wait until it is written
	syncAfter    = 5 * time.Second        // how long written data may wait for a sync
	retryAfter   = time.Second            // time between attempts after an error
	stalledAfter = time.Second            // if a write takes longer, the disk counts as failing
	closeAfter   = 10 * time.Second       // how long Close waits for the disk: kstate must end even if that hangs
	maxHeld      = 32 << 20               // compressed blocks that may wait for the disk
	entryBytes   = 160                    // estimated memory of an entry, without its result
)

// Status is the state of a Writer.
type Status struct {
	Path    string
	Records uint64 // including the lost ones
	Bytes   int64  // size of the current file
	Lost    uint64 // records that are missing
	Err     string // why writing fails now, or empty
	Waiting int64  // memory for entries that are not written yet
}

// Writer writes a recording. Its methods never wait for the disk: if that is too far behind, records are left out, and a
// gap says so. They wait only for the encoder, while the queue is full. A nil Writer does nothing.
type Writer struct {
	opt  Options
	sink Sink

	mu        sync.Mutex
	room      sync.Cond // signals that the queue got shorter, or that the disk is behind
	queue     []entry
	waiting   int64 // memory of the queue and of what is being encoded
	n         uint64
	lost      *Lost // the gap that is not recorded yet, or nil
	lostN     uint64
	err       error
	busy      time.Time // when the current write began, or zero
	bytes     int64
	held      []output // what is encoded, and not on the disk yet
	heldBytes int64
	closing   bool
	encoded   bool          // after closing: held is all that is left
	wake      chan struct{} // for run
	spilled   chan struct{} // for store
	done      chan struct{}

	// Only for the goroutine of run.
	enc      *encoder
	zip      *compressor
	next     uint64    // number of the first record that is not encoded yet
	flushAt  time.Time // when the lines in enc must be written; zero if there are none
	recycled []entry

	// Only for the goroutine of store.
	syncAt   time.Time // when the next sync is due; zero if there is nothing to sync
	retryAt  time.Time // when to try again; zero if the disk works
	closeErr error
}

// Create starts a recording. If there is an old recording at Path, it is renamed to FILE.1.
// Any other file there is an error.
func Create(opt Options) (*Writer, error) {
	if opt.MaxBytes <= 0 {
		opt.MaxBytes = 1 << 30
	}
	if opt.QueueBytes <= 0 {
		opt.QueueBytes = 32 << 20
	}
	if opt.flushAfter <= 0 {
		opt.flushAfter = flushAfter
	}
	if opt.closeAfter <= 0 {
		opt.closeAfter = closeAfter
	}
	if opt.Clock == nil {
		opt.Clock = time.Now
	}
	now := opt.Clock()
	h := &opt.Header
	h.Format, h.Part, h.From, h.Oldest, h.Began = FormatVersion, 1, 1, 1, now.UnixMilli()
	h.Recording = fmt.Sprintf("%s-%d", now.UTC().Format("20060102T150405.000Z"), os.Getpid())
	open := opt.Open
	if open == nil {
		open = func(h Header) (Sink, error) { return openFile(opt.Path, opt.MaxBytes, h) }
	}
	sink, err := open(*h)
	if err != nil {
		return nil, err
	}
	w := &Writer{opt: opt, sink: sink, wake: make(chan struct{}, 1), spilled: make(chan struct{}, 1), done: make(chan struct{}), zip: newCompressor(), next: 1}
	w.enc = newEncoder(w.spill)
	w.room.L = &w.mu
	w.bytes = sink.Size()
	go w.run()
	go w.store()
	return w, nil
}

// Input records an input.
func (w *Writer) Input(in model.TimedInput) {
	if w != nil {
		w.put(entry{kind: Input, at: in.At, input: in.Of})
	}
}

// Step records a step before it is carried out, and returns its number for Settled. event
// is the number of the current event, and aside that of the client's request that the step
// belongs to, or 0.
func (w *Writer) Step(at int64, event, aside uint64, s model.Step) uint64 {
	if w == nil {
		return 0
	}
	return w.put(entry{kind: Taken, at: at, event: event, aside: aside, step: s})
}

// Settled records the result of a step. of is the number that Step returned.
func (w *Writer) Settled(of uint64, s model.Step, r model.Result) {
	if w == nil {
		return
	}
	x := entry{kind: Result, at: r.At, of: of, step: s}
	if r.Ops != nil || r.Code != model.CodeOK || !r.ID.IsZero() {
		x.result = &r
	}
	w.put(x)
}

// Taken records a step that the engine does alone, such as a transition. at is the time of
// its result.
func (w *Writer) Taken(at int64, event, aside uint64, s model.Step) {
	if w != nil {
		w.put(entry{kind: Taken, local: true, at: at, event: event, aside: aside, step: s})
	}
}

// Seen records an input or a step of a controller that is only observed.
func (w *Writer) Seen(r model.Record) {
	switch {
	case w == nil:
	case r.Input != nil:
		w.put(entry{kind: Input, at: r.At, input: r.Input})
	case r.Step != nil:
		w.put(entry{kind: Taken, local: true, at: r.At, event: r.EventSeq, step: r.Step, inferred: r.Inferred})
	}
}

// Command records a command of the operator.
func (w *Writer) Command(at int64, c model.Command) {
	if z, ok := c.(model.WriteZnode); ok {
		z.Data = maskData(z.Path, z.Data)
		c = z
	}
	if w != nil {
		w.put(entry{kind: Command, at: at, text: TypeName(c) + " " + string(encodeMasked(c))})
	}
}

// Notice records a message to the operator.
func (w *Writer) Notice(at int64, level model.Level, text string) {
	if w != nil {
		w.put(entry{kind: Notice, at: at, text: level.String() + " " + text})
	}
}

// Engine records that a new engine starts and replaces the old one, if there was one.
// settings is its configuration as JSON, without secrets.
func (w *Writer) Engine(at int64, settings []byte) {
	if w != nil {
		w.put(entry{kind: Engine, at: at, text: string(settings)})
	}
}

// Status returns the current state, without waiting. It returns false for a nil Writer.
func (w *Writer) Status() (Status, bool) {
	if w == nil {
		return Status{}, false
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	s := Status{Path: w.opt.Path, Records: w.n, Bytes: w.bytes, Lost: w.lostN, Waiting: w.waiting + w.heldBytes}
	switch {
	case w.err != nil:
		s.Err = w.err.Error()
	case w.stalled():
		s.Err = fmt.Sprintf("a write has taken %d s", int(w.opt.Clock().Sub(w.busy).Seconds()))
	}
	return s, true
}

// Shown is the Status for the screen, or nil for a nil Writer.
func (w *Writer) Shown() *model.JournalStatus {
	st, ok := w.Status()
	if !ok {
		return nil
	}
	return &model.JournalStatus{Lost: st.Lost, Failing: st.Err}
}

// stalled reports whether the current write takes too long.
func (w *Writer) stalled() bool { return !w.busy.IsZero() && w.opt.Clock().Sub(w.busy) > stalledAfter }

// put queues an entry and returns its number.
func (w *Writer) put(x entry) uint64 {
	size := x.bytes()
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.closing { // too late: the end is already written
		return 0
	}
	w.n++
	x.n = w.n
	if w.full() {
		w.await()
	}
	if w.full() || w.lost != nil && w.waiting > w.opt.QueueBytes/2 {
		w.lose(x.n)
		return x.n
	}
	w.endGap(x.at)
	w.queue = append(w.queue, x)
	w.waiting += size
	if len(w.queue) == 1 || w.waiting > w.opt.QueueBytes/4 {
		signal(w.wake)
	}
	return x.n
}

// bytes estimates the memory of an entry.
func (x *entry) bytes() int64 {
	size := int64(entryBytes)
	if x.result != nil {
		for i := range x.result.Ops {
			size += int64(entryBytes + len(x.result.Ops[i].Data))
		}
	}
	return size
}

func (w *Writer) full() bool { return w.waiting >= w.opt.QueueBytes }

// diskIsBehind reports whether the blocks that wait for the disk have used up their memory.
func (w *Writer) diskIsBehind() bool { return w.heldBytes >= cmp.Or(w.opt.maxHeld, maxHeld) }

// await waits while the queue is full, but only as long as the encoder works on it.
func (w *Writer) await() {
	signal(w.wake)
	for w.full() && !w.diskIsBehind() && !w.closing {
		w.room.Wait()
	}
}

// lose counts a record that could not be queued.
func (w *Writer) lose(n uint64) {
	w.lostN++
	if w.lost == nil {
		why := "the disk took too long"
		if w.err != nil {
			why = w.err.Error()
		}
		w.lost = &Lost{From: n, Why: why}
	}
	w.lost.To = n
}

// endGap queues a record that says what was lost.
func (w *Writer) endGap(at int64) {
	if w.lost == nil {
		return
	}
	w.queue = append(w.queue, entry{kind: Gap, n: w.lost.From, at: at, lost: w.lost})
	w.waiting += entryBytes
	w.lost = nil
}

func signal(wake chan<- struct{}) {
	select {
	case wake <- struct{}{}:
	default:
	}
}

// Close writes the rest and closes the file. The error says what is missing. If the disk
// hangs, Close gives up after a while.
func (w *Writer) Close() error {
	if w == nil {
		return nil
	}
	w.mu.Lock()
	w.closing = true
	w.room.Broadcast()
	w.mu.Unlock()
	signal(w.wake)
	select {
	case <-w.done:
		return w.closeErr
	case <-time.After(w.opt.closeAfter):
		return fmt.Errorf("the journal %s has no end: it could not be written within %s", w.opt.Path, w.opt.closeAfter)
	}
}
