package journal

import (
	"cmp"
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
	// MaxBytes limits the size of all files together; see file.go.
	MaxBytes int64 // default 1 GiB
	// QueueBytes limits the memory for entries that are not encoded yet.
	QueueBytes int64            // default 32 MiB
	Clock      func() time.Time // default time.Now
	// Open replaces the file at Path, for tests with a failing disk.
	Open func(h Header) (Sink, error)

	maxOutputBytes int64         // 0 for maxHeld
	flushAfter     time.Duration // how long a line may wait until it is written; 0 for half a second
	closeAfter     time.Duration // how long Close may take; 0 for closeAfter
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

// Status describes a Writer's progress and any write error.
type Status struct {
	Path    string
	Records uint64 // including the lost ones
	Bytes   int64  // size of the current file
	Lost    uint64 // records that are missing
	Err     string // why writing fails now, or empty
	Waiting int64  // memory for entries that are not written yet
}

// A Writer writes a recording. Its recording methods never wait for the disk. If the disk falls too
// far behind, records are dropped and a gap record is written in their place. The methods block
// only while the queue is full and the encoder is catching up. A nil *Writer discards everything.
type Writer struct {
	opt  Options
	sink Sink

	mu          sync.Mutex
	room        sync.Cond // signals that the queue got shorter, or that the disk is behind
	queue       []entry
	waiting     int64 // memory of the queue and of what is being encoded
	n           uint64
	lost        *Lost // the gap that is not recorded yet, or nil
	lostN       uint64
	err         error
	busy        time.Time // when the current write began, or zero
	bytes       int64
	held        []output // what is encoded, and not on the disk yet
	heldBytes   int64
	closing     bool
	encoded     bool          // after closing: held is all that is left
	wakeEncoder chan struct{} // for run
	wakeStore   chan struct{} // for store
	done        chan struct{}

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

// Create starts a new recording at opt.Path. An existing recording there is renamed with the suffix
// ".1". Create returns an error rather than replace any other non-empty file.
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
	w := &Writer{opt: opt, sink: sink, wakeEncoder: make(chan struct{}, 1), wakeStore: make(chan struct{}, 1), done: make(chan struct{}), zip: newCompressor(), next: 1}
	w.enc = newEncoder(w.spill)
	w.room.L = &w.mu
	w.bytes = sink.Size()
	go w.run()
	go w.store()
	return w, nil
}

// Input records an input to the controller.
func (w *Writer) Input(in model.TimedInput) {
	if w != nil {
		w.put(entry{kind: Input, at: in.At, input: in.Of})
	}
}

// Step records step s before it is executed and returns a record number to pass to Settled. The
// event parameter is the current event's number. If s belongs to a client request, the aside
// parameter is that request's number. Otherwise it is 0.
func (w *Writer) Step(at int64, event, aside uint64, s model.Step) uint64 {
	if w == nil {
		return 0
	}
	return w.put(entry{kind: Taken, at: at, event: event, aside: aside, step: s})
}

// Settled records the result r of step s. The first argument is the record number that Step
// returned for s.
func (w *Writer) Settled(of uint64, s model.Step, r model.Result) {
	if w == nil {
		return
	}
	x := entry{kind: Result, at: r.At, stepNumber: of, step: s}
	if r.Ops != nil || r.Code != model.CodeOK || !r.ID.IsZero() {
		x.result = &r
	}
	w.put(x)
}

// Taken records a step that the engine completes internally, such as a state transition. The first
// argument is the time of the step's result.
func (w *Writer) Taken(at int64, event, aside uint64, s model.Step) {
	if w != nil {
		w.put(entry{kind: Taken, settled: true, at: at, event: event, aside: aside, step: s})
	}
}

// Seen records an input or step of a controller that kstate is only observing.
func (w *Writer) Seen(r model.Record) {
	switch {
	case w == nil:
	case r.Input != nil:
		w.put(entry{kind: Input, at: r.At, input: r.Input})
	case r.Step != nil:
		w.put(entry{kind: Taken, settled: true, at: r.At, event: r.EventSeq, step: r.Step, inferred: r.Inferred})
	}
}

// Command records an operator command, with its secrets masked.
func (w *Writer) Command(at int64, c model.Command) {
	if z, ok := c.(model.WriteZnode); ok {
		z.Data = maskData(z.Path, z.Data)
		c = z
	}
	if w != nil {
		w.put(entry{kind: Command, at: at, text: TypeName(c) + " " + string(encodeMasked(c))})
	}
}

// Notice records a message shown to the operator.
func (w *Writer) Notice(at int64, level model.Level, text string) {
	if w != nil {
		w.put(entry{kind: Notice, at: at, text: level.String() + " " + text})
	}
}

// Engine records the start of a new engine, which replaces any previous one. The settings are the
// engine's config, encoded as JSON. They must not contain secrets.
func (w *Writer) Engine(at int64, settings []byte) {
	if w != nil {
		w.put(entry{kind: Engine, at: at, text: string(settings)})
	}
}

// Status returns the Writer's current state without waiting for the disk. It returns false if w is nil.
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

// Shown returns the status to display on the dashboard, or nil if w is nil.
func (w *Writer) Shown() *model.JournalStatus {
	st, ok := w.Status()
	if !ok {
		return nil
	}
	return &model.JournalStatus{Lost: st.Lost, Failing: st.Err}
}

// stalled reports whether the disk operation in progress has taken longer than stalledAfter.
func (w *Writer) stalled() bool { return !w.busy.IsZero() && w.opt.Clock().Sub(w.busy) > stalledAfter }

// put queues x and returns its record number. If the queue has no room, x is dropped and counted as
// lost. After Close, put returns 0.
func (w *Writer) put(x entry) uint64 {
	size := x.bytes()
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.closing { // too late: the end is already written
		return 0
	}
	w.n++
	x.number = w.n
	if w.full() {
		w.await()
	}
	if w.full() || w.lost != nil && w.waiting > w.opt.QueueBytes/2 {
		w.lose(x.number)
		return x.number
	}
	w.endGap(x.at)
	w.queue = append(w.queue, x)
	w.waiting += size
	if len(w.queue) == 1 || w.waiting > w.opt.QueueBytes/4 {
		signal(w.wakeEncoder)
	}
	return x.number
}

// bytes estimates how much memory x uses.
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

// diskIsBehind reports whether the blocks waiting to be written have reached their memory limit.
func (w *Writer) diskIsBehind() bool { return w.heldBytes >= cmp.Or(w.opt.maxOutputBytes, maxHeld) }

// await blocks until the queue has room. It gives up if the disk is behind or the Writer is closing.
func (w *Writer) await() {
	signal(w.wakeEncoder)
	for w.full() && !w.diskIsBehind() && !w.closing {
		w.room.Wait()
	}
}

// lose counts record n as lost and adds it to the current gap.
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

// endGap queues a gap record for the records lost since the last one, if any.
func (w *Writer) endGap(at int64) {
	if w.lost == nil {
		return
	}
	w.queue = append(w.queue, entry{kind: Gap, number: w.lost.From, at: at, gap: w.lost})
	w.waiting += entryBytes
	w.lost = nil
}

func signal(wake chan<- struct{}) {
	select {
	case wake <- struct{}{}:
	default:
	}
}

// Close writes the remaining records and closes the file. If any records were lost, the returned
// error says so. If the disk hangs, Close gives up after a timeout.
func (w *Writer) Close() error {
	if w == nil {
		return nil
	}
	w.mu.Lock()
	w.closing = true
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
