package journal

// An entryQueue holds the entries that are waiting to be encoded. Its size, as a share of
// Options.QueueBytes, decides what happens to a new entry:
//
//   - Above a quarter, the encoder is woken at once instead of collecting a batch.
//   - When the queue is full, the caller waits for the encoder. But if the encoder is itself waiting
//     for the disk, the entry is dropped, which opens a gap.
//   - While a gap is open, entries are dropped until the queue is at most half full. This keeps a
//     slow disk from causing many small gaps.
//
// A dropped entry still uses up a record number. When the gap ends, a gap record lists the missing
// numbers. Writer.mu guards the queue.
type entryQueue struct {
	items []entry
	bytes int64 // estimated memory of items and of the batch that is being encoded

	lastNumber uint64 // the latest record number that was assigned
	lostCount  uint64 // how many entries were dropped in all
	openGap    *Lost  // the dropped entries that have no gap record yet, or nil
}

const (
	// entryBytes is the estimated memory of an entry or of one operation's result, without data.
	entryBytes = 160
	// maxReusedBatch is the capacity above which a batch's slice is left to the garbage collector.
	maxReusedBatch = 64 << 10
)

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

// enqueue queues x and returns its record number. If the queue has no room, x is dropped and
// counted as lost. After Close, enqueue does nothing and returns 0.
func (w *Writer) enqueue(x entry) uint64 {
	size := x.bytes()

	w.mu.Lock()
	defer w.mu.Unlock()
	if w.phase != phaseRecording {
		return 0
	}

	queue := &w.entries
	queue.lastNumber++
	x.number = queue.lastNumber

	if w.queueIsFull() {
		w.waitForRoom()
	}
	gapContinues := queue.openGap != nil && w.queueIsOverHalfFull()
	if w.queueIsFull() || gapContinues {
		queue.drop(x.number, w.disk.err)
		return x.number
	}

	queue.endGap(x.at)
	queue.items = append(queue.items, x)
	queue.bytes += size
	if len(queue.items) == 1 || w.queueIsOverQuarterFull() {
		signal(w.wakeEncoder)
	}
	return x.number
}

// These predicates require w.mu to be held.

func (w *Writer) queueIsFull() bool            { return w.entries.bytes >= w.opt.QueueBytes }
func (w *Writer) queueIsOverHalfFull() bool    { return w.entries.bytes > w.opt.QueueBytes/2 }
func (w *Writer) queueIsOverQuarterFull() bool { return w.entries.bytes > w.opt.QueueBytes/4 }

// waitForRoom blocks until the queue has room. It gives up if the disk is behind or the Writer is
// closing. The caller must hold w.mu.
func (w *Writer) waitForRoom() {
	signal(w.wakeEncoder)
	for w.queueIsFull() && !w.diskIsBehind() && w.phase == phaseRecording {
		w.room.Wait()
	}
}

// drop counts a record as lost and adds it to the open gap. If it opens a new gap, it gives diskErr
// as the reason, or a slow disk if diskErr is nil.
func (q *entryQueue) drop(number uint64, diskErr error) {
	q.lostCount++
	if q.openGap == nil {
		why := "the disk took too long"
		if diskErr != nil {
			why = diskErr.Error()
		}
		q.openGap = &Lost{From: number, Why: why}
	}
	q.openGap.To = number
}

// endGap queues a gap record for the open gap, if there is one.
func (q *entryQueue) endGap(at int64) {
	if q.openGap == nil {
		return
	}
	q.items = append(q.items, entry{kind: Gap, number: q.openGap.From, at: at, gap: q.openGap})
	q.bytes += entryBytes
	q.openGap = nil
}

// canTakeBatch reports whether there is anything to encode and the disk is keeping up.
func (w *Writer) canTakeBatch() bool {
	w.mu.Lock()
	defer w.mu.Unlock()

	hasWork := len(w.entries.items) > 0 || w.entries.openGap != nil
	return hasWork && !w.diskIsBehind()
}

// takeBatch removes and returns the queued entries. It returns none while the disk is behind, unless
// the Writer is closing. The entries count toward the queue's size until releaseBatch is called.
func (w *Writer) takeBatch() (batch []entry, closing bool) {
	w.mu.Lock()
	defer w.mu.Unlock()

	closing = w.phase != phaseRecording
	if !closing && w.diskIsBehind() {
		return nil, false
	}
	if closing || !w.queueIsOverHalfFull() {
		w.entries.endGap(w.opt.Clock().UnixMilli())
	}

	// The queue takes over the spare slice, which therefore must not be handed out again.
	batch = w.entries.items
	w.entries.items = w.encoding.spareBatch
	w.encoding.spareBatch = nil
	return batch, closing
}

// releaseBatch frees the queue space used by an encoded batch. It keeps the slice for reuse unless
// it is very large.
func (w *Writer) releaseBatch(batch []entry) {
	if batch == nil {
		return
	}

	var size int64
	for i := range batch {
		size += batch[i].bytes()
	}
	clear(batch)
	if cap(batch) <= maxReusedBatch {
		w.encoding.spareBatch = batch[:0]
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	w.entries.bytes -= size
	w.room.Broadcast()
}
