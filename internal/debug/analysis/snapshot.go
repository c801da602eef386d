package analysis

import (
	"errors"
	"strings"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
	"kstate/model/znode"
)

var (
	// ErrLoading indicates that a snapshot is still being read.
	ErrLoading = errors.New("kstate is still reading the cluster")
	// ErrNoZnodes indicates that no znodes were recorded for a moment in the history.
	ErrNoZnodes = errors.New("the znodes of this moment were not recorded")
)

// A Snapshot holds the state of the cluster that a frame shows.
type Snapshot struct {
	state.Snapshot
	Err error // why the znodes are unknown; nil if they are known

	Controller engine.Config                     // the configs of kstate's own controller
	Disk       func(broker int32) []frame.LogDir // nil unless the frame shows a simulated cluster live
	Decode     Decoder
}

// A Decoder is a faster equivalent of state.ClusterOf that starts from an already decoded,
// up-to-date cluster. A nil Decoder falls back to state.ClusterOf.
type Decoder func(*state.Snapshot) *state.Cluster

func (d Decoder) clusterOf(snap *state.Snapshot) *state.Cluster {
	if d == nil {
		return state.ClusterOf(snap)
	}
	return d(snap)
}

// reader returns a function that reads znodes from s, which must be the snapshot for frame f.
func (s *Snapshot) reader(f *frame.Frame) func(path string) model.Znode {
	return func(path string) model.Znode {
		if s.Err != nil {
			return model.Znode{Path: path, Err: s.Err.Error()}
		}

		// A config that is missing from a replayed journal may still have existed.
		node := s.Znodes.Find(path)
		if node == nil && f.Mode == frame.ReplayMode && strings.HasPrefix(path, znode.ConfigPath) {
			return model.Znode{Path: path, Err: "it is not in the journal"}
		}

		z := s.Znodes.Znode(path)
		if node != nil {
			z.Stat.NumChildren = int32(node.Len())
		}
		return z
	}
}

// MirrorLagMillis is how many milliseconds kstate's local mirror of ZooKeeper may lag behind the controller.
const MirrorLagMillis = 5000

// IsMirrored reports whether the znodes for f come from a local mirror of ZooKeeper, which may lag
// behind kstate's own controller.
func IsMirrored(f *frame.Frame) bool {
	isLabInChroot := f.Mode == frame.LabMode && strings.Contains(f.Address, znode.LabChrootPrefix)
	return f.Mode == frame.ControlMode || isLabInChroot
}

// CatchUp applies the controller's recent ZooKeeper calls to t, a local copy of the znodes that may
// lag behind. It applies the writes made shortly before record n, as well as the current event's
// reads. nowMillis is the timestamp of record n, and session is the ID of the controller's
// ZooKeeper session.
func CatchUp(t *znodes.Tree, h history.View, n int, nowMillis, session int64) {
	for i := h.After(nowMillis - MirrorLagMillis); i < n; i++ {
		record := h.Record(i)
		call, isCall := record.Step.(*model.Call)
		if !isCall {
			continue
		}

		isInCurrentEvent := record.EventSeq == h.Record(n-1).EventSeq
		if call.Writes() || isInCurrentEvent {
			t.Learn(call, record.Result, session)
		}
	}
}
