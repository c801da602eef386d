package zkwatch

import (
	"slices"

	"kstate/model"
)

// A Mirror reads its subtrees in passes. It begins one when it first connects, and another whenever
// it may have missed changes. A pass visits each root, which means that it queues a read of the
// znode, and each result leads it to visit that znode's children. A znode is delivered only if it
// differs from what the receiver already has. When no reads are left, the known znodes that the pass
// didn't reach are reported as deleted, and a Synced status follows.
//
// Watch events and the results of reads reach the mirror through separate queues, so it may handle
// them out of order. Their sequence numbers (seq) show which one the server sent first.
//
// This file holds the parts that both kinds of watches share. A parameter named path excludes the
// chroot, but read.path includes it.

// beginPass starts to read all subtrees from their roots. It discards the reads of the previous pass.
func (m *Mirror) beginPass() {
	m.pass++
	m.denied.accessGranted = false
	m.progress = Progress{}
	m.expectedZnodes = 0
	m.listings = nil
	m.listedNames = 0

	m.bulk = newBulkReader(m.c, m.sess)
	m.bulk.noMultiRead = m.watchMode != recursiveWatches // a multiRead can't set one-shot watches
	m.bulk.completed.wake = m.inbox.wake                 // completed batches wake the event loop too

	// The results of the old reader's reads will never be handled, so stop counting those reads.
	for _, path := range m.known.paths(func(z znodeState) bool { return z.pendingReads > 0 }) {
		z := m.known.get(path)
		z.pendingReads = 0
		m.known.put(path, z)
	}

	for _, root := range m.roots {
		m.visit(root, 0)
	}
}

// pathOf returns the path of r's znode without the chroot.
func (m *Mirror) pathOf(r read) string { return m.c.stripChroot(r.path) }

// visit queues the reads of a znode, unless this pass has already done so. seq identifies the
// response that listed the znode, and is 0 for a root.
func (m *Mirror) visit(path string, seq uint64) {
	switch {
	case m.watchMode == recursiveWatches:
		child := guessedChild(path)
		m.visitWithChild(m.c.joinChroot(path+child), child, seq, notGuessed)
	case m.needsVisit(path):
		m.visitOneShot(path)
	default:
		m.recordListedAgain(path, seq)
	}
}

// needsVisit reports whether this pass has yet to visit a znode, or must renew its one-shot watches.
func (m *Mirror) needsVisit(path string) bool {
	z := m.known.get(path)
	lacksWatches := m.watchMode != recursiveWatches && !z.watchesArmed
	return z.pass != m.pass || lacksWatches
}

// recordListedAgain records that the response seq has listed a znode that needs no visit.
//
// If an older read then says that the znode is missing, it must be read again. The same goes for an
// older one-shot event that reports its deletion. Such an event can be handled late because events
// and results have separate queues, and no second event would follow it.
func (m *Mirror) recordListedAgain(path string, seq uint64) {
	z := m.known.get(path)
	if !z.exists || m.watchMode != recursiveWatches {
		z.rereadAfter = max(z.rereadAfter, seq)
		m.known.put(path, z)
	}
}

func (m *Mirror) markVisited(path string) {
	z := m.known.get(path)
	z.pass = m.pass
	z.watchesArmed = true
	m.known.put(path, z)
}

// queue queues a read and counts it as pending for its znode.
func (m *Mirror) queue(r read) {
	path := m.pathOf(r)
	z := m.known.get(path)
	z.pendingReads++
	m.known.put(path, z)
	m.bulk.add(r)
}

// queueAt is like queue, but sets r.path from a path without the chroot.
func (m *Mirror) queueAt(path string, r read) {
	r.path = m.c.joinChroot(path)
	m.queue(r)
}

// storeOrForget stores the state of a znode, or forgets the znode if it is gone. A deleted znode is
// remembered while reads of it are pending, because an old result could otherwise bring it back.
func (m *Mirror) storeOrForget(path string, z znodeState) {
	if z.exists || z.pendingReads > 0 {
		m.known.put(path, z)
	} else {
		m.known.put(path, znodeState{})
	}
}

// reportDeleted handles a NodeDeleted event for the znode with state z. Reads of it may still be in
// flight. Their seq will show whether they predate the deletion or have found a new znode.
func (m *Mirror) reportDeleted(event mirrorMessage, z znodeState) {
	m.storeOrForget(event.path, znodeState{seq: event.seq, pendingReads: z.pendingReads})
	m.delivery.post(Change{Path: event.path, Deleted: true, Zxid: event.zxid})
}

// handleBatches handles the batches of reads that have completed.
func (m *Mirror) handleBatches() {
	if m.watchMode == noWatches {
		return // no pass has begun
	}

	batches, _ := m.bulk.completed.take()
	for _, b := range batches {
		if m.state == copyInitial && b.gotResponse() {
			m.watchdog.restart()
		}
		for i, r := range b.reads {
			m.handleResult(r, &b.results[i])
		}
		m.bulk.release(b)
	}

	if m.state == copyInitial && len(batches) > 0 && m.opt.OnProgress != nil {
		progress := m.progress
		progress.Found = max(progress.Found, m.expectedZnodes)
		m.opt.OnProgress(progress)
	}
}

func (m *Mirror) handleResult(r read, res *readResult) {
	// A failure here has outlasted the bulkReader's retries. During the initial read, it stops the
	// mirror. Later, the read is queued again, which also keeps the copy from counting as complete.
	if err := r.failure(res); err != nil {
		err = m.c.retriesExhaustedError(err)
		if m.state == copyInitial {
			m.end(err)
		}
		m.markStale(err)
		m.bulk.add(r)
		return
	}

	switch {
	case res.lost:
		// Repeat the read on the next connection, unless that begins a new pass and discards it.
		m.bulk.add(r)
	case m.watchMode == recursiveWatches:
		m.handleRecursiveResult(r, res)
	default:
		m.handleOneShotResult(r, res)
	}
}

// apply compares the result of a read with the znode's old state, and delivers the change if there
// is one. It returns the new state, which the caller must store.
func (m *Mirror) apply(path string, old znodeState, res *readResult) znodeState {
	z := old
	z.seq = res.seq
	z.code = res.code
	z.czxid = res.stat.Czxid
	z.mzxid = res.stat.Mzxid
	z.exists = res.code != model.CodeNoNode
	m.recordAccess(path, old.code, z.code)

	unchanged := old.exists && old.code == z.code && old.czxid == z.czxid && old.mzxid == z.mzxid
	switch {
	case !z.exists:
		if old.exists {
			m.delivery.post(Change{Path: path, Deleted: true, Zxid: res.zxid})
		}
	case unchanged:
		// The receiver already has this version.
	case res.code != model.CodeOK:
		err := &PathError{Op: "get", Path: m.c.joinChroot(path), Code: res.code}
		m.delivery.post(Change{Path: path, Err: err, Zxid: res.zxid})
	default:
		isNew := !old.exists
		m.delivery.add(Change{Path: path, Data: res.data, Stat: res.stat, Zxid: res.zxid}, isNew)
	}
	return z
}

// finishPassIfDone sends a Synced status if the copy is out of sync and nothing is left to read.
func (m *Mirror) finishPassIfDone() {
	if m.state == copySynced || !m.isConnected() || m.bulk.busy() || len(m.listings) > 0 {
		return
	}
	zxid := m.sess.zxid()

	// The znodes that this pass didn't visit are gone. Report children before their parents.
	unvisited := m.known.paths(func(z znodeState) bool { return z.pass != m.pass })
	slices.Sort(unvisited)
	for _, path := range slices.Backward(unvisited) {
		existed := m.known.get(path).exists
		m.known.put(path, znodeState{})
		if existed {
			m.delivery.post(Change{Path: path, Deleted: true, Zxid: zxid})
		}
	}

	m.state = copySynced
	m.watchdog.stop()
	m.delivery.post(Change{SyncStatus: Synced, Zxid: zxid})
}
