package history

import (
	"cmp"
	"slices"
	"sort"

	"kstate/model"
)

// A Record is one entry in a History. It holds either an input or a step, never both. Result is set
// once a Call or Draw step has completed.
type Record struct {
	Position uint64 // sequence number among all inputs and steps, starting at 1
	At       int64  // Unix time in milliseconds
	EventSeq uint64 // sequence number of the running event; 0 between events

	Input  model.Input
	Step   model.Step
	Result *model.Result

	Inferred bool // deduced by observing another controller, and therefore uncertain
	Stop     bool // the controller was paused before this record

	// SteppedOver reports whether the debugger skipped a pause at this record because the record results
	// from a leader's ISR update. The debugger does this only when its step size is model.PhaseGrain.
	SteppedOver bool

	// BeginsPhase reports whether the record is the first step in its phase that changes anything
	// (see model.PhaseGrain and IsEffect). History.Append sets it.
	BeginsPhase bool

	Digest    uint32           // model.View.Digest of the controller's state before the record; 0 if unknown
	CallStack *model.CallStack // the step's call stack; nil if unknown
	Before    *Moment          // the state before this record; if nil, View.Moment reconstructs it

	AdminRequestID uint64 // ID of the admin request that the step belongs to, or 0
	Overtaken      int    // number of records appended while the step waited for its Result

	// Changed holds the old and new contents of each znode, if the record describes a change observed
	// in ZooKeeper. It is limited to the first 40 znodes. It is nil if no contents were kept.
	Changed *StepZnodes

	// Untraced names a topic whose deletion kstate can no longer track in the controller that it is
	// observing. It is empty if there is none. Journals do not store this field.
	Untraced string
}

// StepZnodes lists the znodes that a step changes, with their contents before and after.
type StepZnodes struct {
	Changes []ZnodeChange
}

// A ZnodeChange is one write to a znode, along with the znode's previous contents.
type ZnodeChange struct {
	Op     model.Op
	Before model.Znode
}

// maxZnodesPerRecord is the number of znodes whose contents Record.Changed can hold.
const maxZnodesPerRecord = 40

// Keep adds a znode's old and new contents to r.Changed. It skips the znode if the new contents
// couldn't be read or if r.Changed is full.
func (r *Record) Keep(before, after model.Znode) {
	if r.Changed == nil {
		r.Changed = &StepZnodes{}
	}
	if after.Err != "" || len(r.Changed.Changes) == maxZnodesPerRecord {
		return
	}

	op := model.Op{Kind: model.OpSet, Path: after.Path, Data: after.Data, Version: before.Stat.Version}
	switch {
	case after.Missing:
		op.Kind = model.OpDelete
	case before.Missing:
		op.Kind = model.OpCreate
	}
	r.Changed.Changes = append(r.Changed.Changes, ZnodeChange{Op: op, Before: before})
}

// ChangesZnodes reports whether r records an observed change to znodes, that is, a ZnodeSeen or
// Written input.
func (r *Record) ChangesZnodes() bool {
	switch r.Input.(type) {
	case *model.ZnodeSeen, *Written:
		return true
	}
	return false
}

const (
	recordsPerChunk     = 256
	defaultHistoryBytes = 16 << 20
)

// A History is a log of records with a memory limit. When it exceeds the limit, it drops its oldest
// records. Snapshot returns a view that shares the records and stays valid while the history grows.
type History struct {
	// The records are stored in chunks of recordsPerChunk, and are dropped a whole chunk at a time.
	// Snapshots share the chunks, so a stored record must not be modified in place.
	chunks   [][]Record
	dropped  int // number of records dropped so far
	retained int // number of records in chunks

	// These fields summarize the records. Append keeps them up to date.
	episodes  episodeBuilder
	phase     phaseTracker
	runLength int // number of similar records just before the newest one; see continuesRun

	// The topic deletions of a controller that kstate only observes.
	deletions      *deletionTracker  // nil if the controller is kstate's own; see trackDeletions
	chunkDeletions []frozenDeletions // the state of deletions at the start of each chunk

	// The estimated memory use.
	maxBytes      int64
	chunkBytes    []int64 // for each chunk
	retainedBytes int64   // the sum of chunkBytes
	addedBytes    int64   // like retainedBytes, but includes dropped chunks
	shared        sharedData
}

// New returns an empty History with the given approximate memory limit in bytes. The limit
// covers both records and their Moment snapshots, but the newest 256 records are always kept. A
// limit of 0 selects 16 MiB, which suits a history without snapshots.
func New(bytes int64) *History {
	return &History{maxBytes: cmp.Or(bytes, defaultHistoryBytes)}
}

// Append adds r to the history and drops the oldest records if the memory limit is exceeded.
func (h *History) Append(r Record) {
	r.BeginsPhase = h.phase.advance(&r)
	if h.continuesRun(&r) {
		h.runLength++
	} else {
		h.runLength = 0
	}

	if h.retained%recordsPerChunk == 0 {
		h.startChunk()
	}
	chunk := len(h.chunks) - 1
	h.chunks[chunk] = append(h.chunks[chunk], r)
	h.episodes.add(&r, h.dropped+h.retained)
	h.retained++

	// Share as much as possible with earlier records, and count only the rest against the limit.
	if h.shared.isNewMoment(r.Before) && h.shared.moment != nil {
		r.Before.reuseUnchanged(h.shared.moment)
	}
	bytes := r.estimateBytes() + h.shared.estimateNewBytes(&r)
	h.shared.remember(&r)

	h.trackDeletions(&r)
	h.addBytes(chunk, bytes+h.deletions.takeCopiedBytes())
}

func (h *History) startChunk() {
	h.chunks = append(h.chunks, make([]Record, 0, recordsPerChunk))
	h.chunkBytes = append(h.chunkBytes, 0)
	h.chunkDeletions = append(h.chunkDeletions, h.deletions.freeze())
}

// Added returns the approximate number of bytes ever added to the history, including records that
// have since been dropped.
func (h *History) Added() int64 { return h.addedBytes }

// addBytes adds to a chunk's estimated size, and then drops old chunks to meet the memory limit.
func (h *History) addBytes(chunk int, bytes int64) {
	h.chunkBytes[chunk] += bytes
	h.retainedBytes += bytes
	h.addedBytes += bytes

	// The newest chunk may be almost empty, so keep a full one as well.
	const minChunks = 2
	for h.retainedBytes > h.maxBytes && len(h.chunks) > minChunks {
		h.dropOldestChunk()
	}
}

func (h *History) dropOldestChunk() {
	h.dropped += recordsPerChunk
	h.retained -= recordsPerChunk
	h.retainedBytes -= h.chunkBytes[0]

	h.chunks[0] = nil // let the garbage collector free the records
	h.chunks = h.chunks[1:]
	h.chunkBytes = h.chunkBytes[1:]
	h.chunkDeletions = slices.Clone(h.chunkDeletions[1:]) // snapshots share the old slice

	h.episodes.dropBefore(h.dropped)
}

// SetResult stores res in the record for the given step, which need not be the newest record. It
// copies the affected chunk of records, so existing snapshots don't change.
func (h *History) SetResult(call model.Step, res model.Result) {
	for n := h.retained - 1; n >= 0; n-- {
		chunk, i := n/recordsPerChunk, n%recordsPerChunk
		if h.chunks[chunk][i].Step != call {
			continue
		}

		records := make([]Record, len(h.chunks[chunk]), recordsPerChunk)
		copy(records, h.chunks[chunk])
		records[i].Result = &res
		records[i].Overtaken = h.retained - 1 - n

		h.chunks[chunk] = records
		h.addBytes(chunk, estimateResultBytes(&res))
		return
	}
}

// Snapshot returns an immutable view of the current history.
func (h *History) Snapshot() View {
	return View{
		chunks:         append([][]Record(nil), h.chunks...),
		chunkDeletions: h.chunkDeletions,
		phase:          h.phase,
		First:          h.dropped,
		N:              h.retained,
		Episodes:       h.episodes.snapshot(),
	}
}

// A View is an immutable snapshot of a History. Records are numbered from 0, including those
// that have been dropped.
type View struct {
	// These fields are copied from the History.
	chunks         [][]Record
	chunkDeletions []frozenDeletions
	phase          phaseTracker

	First    int // number of the oldest retained record
	N        int // count of retained records
	Episodes Episodes
}

// At returns the i'th retained record, where 0 is the oldest.
func (v View) At(i int) *Record { return &v.chunks[i/recordsPerChunk][i%recordsPerChunk] }

// End returns the total number of records ever appended, which is one more than the newest record's number.
func (v View) End() int { return v.First + v.N }

// Record returns record number n, which must be in the range [v.First, v.End()).
func (v View) Record(n int) *Record { return v.At(n - v.First) }

// After returns the number of the first retained record that is later than the given Unix time in
// milliseconds. It returns v.End() if there is none.
func (v View) After(at int64) int {
	return v.First + sort.Search(v.N, func(i int) bool { return v.At(i).At > at })
}

// Written is an Input that describes one ZooKeeper transaction that changed znodes. It occurs only
// in replays and is never passed to an engine or a journal.
type Written struct {
	Who, What     string
	Zxid, Session string // in hex, e.g. "0x1f"; empty if unknown
	Paths         []string
}

// String returns the transaction's author and description, separated by a colon.
func (s *Written) String() string { return s.Who + ": " + s.What }

// ReplayEnd is the Input of the last record in a replay. That record exists to hold the cluster's
// final state.
type ReplayEnd struct{}

// String returns "end of the replay".
func (*ReplayEnd) String() string { return "end of the replay" }
