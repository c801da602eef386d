package model

import (
	"cmp"
	"slices"
	"sort"
)

// A Record is one entry in a History. It holds either an input or a step, never both. Result is set
// once a Call or Draw step has completed.
type Record struct {
	Position uint64 // sequence number among all inputs and steps, starting at 1
	At       int64  // Unix time in milliseconds
	EventSeq uint64 // sequence number of the running event; 0 between events
	Input    Input
	Step     Step
	Result   *Result
	Inferred bool // deduced by observing another controller, and therefore uncertain
	Stop     bool // the controller was paused before this record
	// Passed reports whether the debugger skipped a pause at this record because the record results
	// from a leader's ISR update. The debugger does this only when its step size is EffectGrain.
	Passed bool
	// BeginsPhase reports whether the record is the first step in its phase that changes anything
	// (see EffectGrain and IsEffect). History.Append sets it.
	BeginsPhase bool
	Digest      uint32  // View.Digest of the controller's state before the record; 0 if unknown
	Origin      *Origin // the step's call stack; nil if unknown
	Before      *Moment // the state before this record; if nil, HistoryView.Moment reconstructs it
	Aside       uint64  // ID of the admin request that the step belongs to, or 0
	Overtaken   int     // number of records appended while the step waited for its Result
	// Changed holds the old and new contents of each znode, if the record describes a change observed in
	// ZooKeeper. It is limited to the first 40 znodes. It is nil if no contents were kept.
	Changed *StepZnodes
	// Untraced names a topic whose deletion kstate can no longer track in the controller that it is
	// observing. It is empty if there is none. Journals do not store this field.
	Untraced string
}

// changesKept is how many znodes of one record are kept with their content.
const changesKept = 40

// Keep adds a znode's old and new contents to r.Changed. It skips the znode if the new contents
// couldn't be read or if r.Changed is full.
func (r *Record) Keep(before, after Znode) {
	if r.Changed == nil {
		r.Changed = &StepZnodes{}
	}
	op := Op{Kind: OpSet, Path: after.Path, Data: after.Data, Version: before.Stat.Version}
	switch {
	case after.Err != "" || len(r.Changed.Changes) == changesKept:
		return
	case after.Missing:
		op.Kind = OpDelete
	case before.Missing:
		op.Kind = OpCreate
	}
	r.Changed.Changes = append(r.Changed.Changes, ZnodeChange{Op: op, Before: before})
}

// ChangesZnodes reports whether r records an observed change to znodes, that is, a ZnodeSeen or
// Written input.
func (r *Record) ChangesZnodes() bool {
	switch r.Input.(type) {
	case *ZnodeSeen, *Written:
		return true
	}
	return false
}

const historyChunk = 256

// A History is a log of records with a memory limit. When it exceeds the limit, it drops its oldest
// records. Snapshot returns a view that shares the records and stays valid while the history grows.
type History struct {
	chunks  [][]Record
	dropped int // records dropped so far
	n       int
	folded  episodes
	phase   phaseTracker

	deletions      *deletionStates // nil unless the controller is observed from outside
	chunkDeletions []frozenDeletionStates

	maxBytes, bytes int64                // the limit, and the sum of weights
	added           int64                // see Added
	weights         []int64              // of the chunks, estimated
	last            *Moment              // the newest one
	metadata        *UpdateMetadataEntry // the first of the last list that was weighed
	run             int                  // how many records in a row are like the newest
}

// NewHistory returns an empty History with the given approximate memory limit in bytes. The limit
// covers both records and their Moment snapshots, but the newest 256 records are always kept. A
// limit of 0 selects 16 MiB, which suits a history without snapshots.
func NewHistory(bytes int64) *History { return &History{maxBytes: cmp.Or(bytes, 16<<20)} }

// Append adds r to the history and drops the oldest records if the memory limit is exceeded.
func (h *History) Append(r Record) {
	r.BeginsPhase = h.phase.note(&r)
	if h.run++; !h.continues(&r) {
		h.run = 0
	}
	if k := len(h.chunks); k == 0 || len(h.chunks[k-1]) == historyChunk {
		h.chunks = append(h.chunks, make([]Record, 0, historyChunk))
		h.weights = append(h.weights, 0)
		h.chunkDeletions = append(h.chunkDeletions, h.deletions.freeze())
	}
	k := len(h.chunks) - 1
	h.chunks[k] = append(h.chunks[k], r)
	h.folded.note(&r, h.dropped+h.n)
	h.n++
	h.charge(k, h.weight(&r)+h.share(r.Before)+h.foldDeletions(&r))
}

// Added returns the approximate number of bytes ever added to the history, including records that
// have since been dropped.
func (h *History) Added() int64 { return h.added }

// charge adds to the weight of a chunk, and drops the oldest ones if that is too much.
func (h *History) charge(chunk int, bytes int64) {
	h.weights[chunk] += bytes
	h.added += bytes
	for h.bytes += bytes; h.bytes > h.maxBytes && len(h.chunks) > 2; {
		h.bytes, h.dropped, h.n = h.bytes-h.weights[0], h.dropped+historyChunk, h.n-historyChunk
		h.chunks[0] = nil
		h.chunks, h.weights = h.chunks[1:], h.weights[1:]
		h.chunkDeletions = slices.Clone(h.chunkDeletions[1:]) // snapshots share the list
		h.folded.dropBefore(h.dropped)
	}
}

// SetResult stores res in the record for the given step, which need not be the newest record. It
// copies the affected chunk of records, so existing snapshots don't change.
func (h *History) SetResult(call Step, res Result) {
	for k := len(h.chunks) - 1; k >= 0; k-- {
		for i := len(h.chunks[k]) - 1; i >= 0; i-- {
			if h.chunks[k][i].Step != call {
				continue
			}
			fresh := make([]Record, len(h.chunks[k]), historyChunk)
			copy(fresh, h.chunks[k])
			fresh[i].Result, fresh[i].Overtaken = &res, h.n-1-(k*historyChunk+i)
			h.chunks[k] = fresh
			h.charge(k, res.weight())
			return
		}
	}
}

// Snapshot returns an immutable view of the current history.
func (h *History) Snapshot() HistoryView {
	return HistoryView{chunks: append([][]Record(nil), h.chunks...), First: h.dropped, N: h.n, Episodes: h.folded.snapshot(), phase: h.phase,
		deletions: h.chunkDeletions}
}

// A HistoryView is an immutable snapshot of a History. Records are numbered from 0, including those
// that have been dropped. The First field is the number of the oldest retained record, and N is the
// count of retained records.
type HistoryView struct {
	chunks    [][]Record
	deletions []frozenDeletionStates // for each chunk
	phase     phaseTracker
	First     int
	N         int
	Episodes  Episodes
}

// At returns the i'th retained record, where 0 is the oldest.
func (v HistoryView) At(i int) *Record { return &v.chunks[i/historyChunk][i%historyChunk] }

// End returns the total number of records ever appended, which is one more than the newest record's number.
func (v HistoryView) End() int { return v.First + v.N }

// Record returns record number n, which must be in the range [v.First, v.End()).
func (v HistoryView) Record(n int) *Record { return v.At(n - v.First) }

// After returns the number of the first retained record that is later than the given Unix time in
// milliseconds. It returns v.End() if there is none.
func (v HistoryView) After(at int64) int {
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
