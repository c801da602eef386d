package model

import (
	"cmp"
	"slices"
	"sort"
)

// Record is one line of history: an input or a step, never both. Result is set when a
// Call or a Draw was answered.
type Record struct {
	Position uint64 // counts inputs and steps from 1
	At       int64  // ms since 1970
	EventSeq uint64 // the running event, 0 between events
	Input    Input
	Step     Step
	Result   *Result
	Inferred bool // not certain, because it was observed from outside
	Stop     bool // the controller was paused before it
	Passed   bool // an effect of a leader's ISR report, which a step of EffectGrain has passed without a stop
	// BeginsPhase tells that it is the first effect of a phase, see EffectGrain. History.Append sets it.
	BeginsPhase bool
	Digest      uint32  // of the controller's memory before it (View.Digest); 0 if not known
	Origin      *Origin // of a step; nil if not known
	Before      *Moment // nil if it has to be rebuilt, see HistoryView.Moment
	Aside       uint64  // the admin request whose step it is, or 0
	Overtaken   int     // by how many records, until its Result came
	// Changed has the first znodes of a change that was seen from outside, before and after; nil if they
	// were not kept.
	Changed *StepZnodes
	// Untraced is a topic whose deletion an observer can no longer follow. Journals do not store it.
	Untraced string
}

// changesKept is how many znodes of one record are kept with their content.
const changesKept = 40

// Keep adds a znode to Changed, as it was and as it is.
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

// ChangesZnodes tells that it is a change that was seen from outside.
func (r *Record) ChangesZnodes() bool {
	switch r.Input.(type) {
	case *ZnodeSeen, *Written:
		return true
	}
	return false
}

const historyChunk = 256

// History is a list of records that drops the oldest ones over a limit in bytes. Snapshot shares
// the records, so that a reader can keep one while the history grows.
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

// NewHistory keeps as many records and moments as fit into about that many bytes, but 256 at least.
// With 0, it has room for a log without moments.
func NewHistory(bytes int64) *History { return &History{maxBytes: cmp.Or(bytes, 16<<20)} }

// Append adds a record.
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

// Added is about how many bytes have been added, including those that were dropped.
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

// SetResult sets the result of a call; other records may have come after it. It copies
// the chunk, because a snapshot may share it.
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

// Snapshot is the history as it is now.
func (h *History) Snapshot() HistoryView {
	return HistoryView{chunks: append([][]Record(nil), h.chunks...), First: h.dropped, N: h.n, Episodes: h.folded.snapshot(), phase: h.phase,
		deletions: h.chunkDeletions}
}

// HistoryView is a history that does not change. First is how many records were dropped
// before, and N how many there are.
type HistoryView struct {
	chunks    [][]Record
	deletions []frozenDeletionStates // for each chunk
	phase     phaseTracker
	First     int
	N         int
	Episodes  Episodes
}

// At is the i-th kept record, 0 the oldest.
func (v HistoryView) At(i int) *Record { return &v.chunks[i/historyChunk][i%historyChunk] }

// End is how many records there have been.
func (v HistoryView) End() int { return v.First + v.N }

// Record is a kept record, counted from the first one ever.
func (v HistoryView) Record(n int) *Record { return v.At(n - v.First) }

// After is the number of the first kept record after a time in ms since 1970, or End.
func (v HistoryView) After(at int64) int {
	return v.First + sort.Search(v.N, func(i int) bool { return v.At(i).At > at })
}

// Written is an Input of replays: somebody changed znodes in one transaction. No engine or
// journal gets it.
type Written struct {
	Who, What     string
	Zxid, Session string // as in 0x1f; empty if not known
	Paths         []string
}

// String says who did what.
func (s *Written) String() string { return s.Who + ": " + s.What }

// ReplayEnd is the Input of the last record of a replay. It holds the moment after all others.
type ReplayEnd struct{}

// String says that nothing follows.
func (*ReplayEnd) String() string { return "end of the replay" }
