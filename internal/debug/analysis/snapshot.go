package analysis

import (
	"errors"
	"strings"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

var (
	// ErrLoading is the error of a snapshot that is not complete yet.
	ErrLoading = errors.New("kstate is still reading the cluster")
	// ErrNoZnodes is the error of a moment whose znodes were not recorded.
	ErrNoZnodes = errors.New("the znodes of this moment were not recorded")
)

// Snapshot is the cluster of a frame.
type Snapshot struct {
	state.Snapshot
	Err error // why the znodes are not known

	Controller engine.Config                     // of kstate's own controller
	Disk       func(broker int32) []model.LogDir // nil unless this is the present of a lab
	Decode     Decoder
}

// Decoder does what state.ClusterOf does, but sooner: it starts from a cluster that somebody keeps up
// to date. It is nil if there is none.
type Decoder func(*state.Snapshot) *state.Cluster

func (d Decoder) clusterOf(snap *state.Snapshot) *state.Cluster {
	if d == nil {
		return state.ClusterOf(snap)
	}
	return d(snap)
}

// reader reads the znodes of the snapshot of a frame.
func (s *Snapshot) reader(f *model.Frame) func(path string) model.Znode {
	return func(path string) model.Znode {
		if s.Err != nil {
			return model.Znode{Path: path, Err: s.Err.Error()}
		}
		z := s.Znodes.Znode(path)
		switch n := s.Znodes.Find(path); {
		case n != nil:
			z.Stat.NumChildren = int32(n.Len())
		case f.Mode == model.ReplayMode && strings.HasPrefix(path, model.ConfigPath):
			return model.Znode{Path: path, Err: "it is not in the journal"}
		}
		return z
	}
}

// MirrorLag is how far the mirror of a live cluster may be behind its controller, in ms.
const MirrorLag = 5000

// IsMirrored reports whether the znodes of a frame of kstate's own controller come from a mirror.
func IsMirrored(f *model.Frame) bool {
	return f.Mode == model.ControlMode || (f.Mode == model.LabMode && strings.Contains(f.Address, model.LabChrootPrefix))
}

// CatchUp adds to a mirror what its controller had just written before a record, or read in the same
// event. now is the time of that record; session owns the controller's ephemeral znodes.
func CatchUp(t *znodes.Tree, h model.HistoryView, n int, now, session int64) {
	for i := h.After(now - MirrorLag); i < n; i++ {
		if call, ok := h.Record(i).Step.(*model.Call); ok && (call.Writes() || h.Record(i).EventSeq == h.Record(n-1).EventSeq) {
			t.Learn(call, h.Record(i).Result, session)
		}
	}
}
