package model

// Record is one line of history: an input or a step, never both. Result is set when a
// Call was answered.
type Record struct {
	Position uint64 // counts inputs and steps from 1
	At       int64  // ms since 1970
	EventSeq uint64 // the running event, 0 between events
	Input    Input
	Step     Step
	Result   *Result
	Inferred bool // not certain, because it was observed from outside
}

const historyChunk = 256

// History is a list of records that drops the oldest ones over a limit. Snapshot shares
// the records, so that a reader can keep one while the history grows.
type History struct {
	chunks  [][]Record
	dropped int // records dropped so far
	n       int
	max     int
	folded  episodes
}

// NewHistory keeps at least the last max records.
func NewHistory(max int) *History { return &History{max: max} }

// Append adds a record.
func (h *History) Append(r Record) {
	if k := len(h.chunks); k == 0 || len(h.chunks[k-1]) == historyChunk {
		h.chunks = append(h.chunks, make([]Record, 0, historyChunk))
	}
	k := len(h.chunks) - 1
	h.chunks[k] = append(h.chunks[k], r)
	h.folded.note(&r, h.dropped+h.n)
	h.n++
	if h.n >= h.max+historyChunk {
		h.dropped += historyChunk
		h.n -= historyChunk
		h.chunks = append([][]Record(nil), h.chunks[1:]...)
	}
}

// SetResult sets the result of the newest step; inputs may have come after it. It copies
// the chunk, because a snapshot may share it.
func (h *History) SetResult(res Result) {
	for k := len(h.chunks) - 1; k >= 0; k-- {
		for i := len(h.chunks[k]) - 1; i >= 0; i-- {
			if h.chunks[k][i].Step == nil {
				continue
			}
			fresh := make([]Record, len(h.chunks[k]), historyChunk)
			copy(fresh, h.chunks[k])
			fresh[i].Result = &res
			h.chunks[k] = fresh
			return
		}
	}
}

// Snapshot is the history as it is now.
func (h *History) Snapshot() HistoryView {
	return HistoryView{chunks: append([][]Record(nil), h.chunks...), First: h.dropped, N: h.n, Episodes: h.folded.snapshot()}
}

// HistoryView is a history that does not change. First is how many records were dropped
// before, and N how many there are.
type HistoryView struct {
	chunks   [][]Record
	First    int
	N        int
	Episodes Episodes
}

// At is the i-th kept record, 0 the oldest.
func (v HistoryView) At(i int) *Record { return &v.chunks[i/historyChunk][i%historyChunk] }
