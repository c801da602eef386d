package state

import (
	"context"
	"sync/atomic"

	"kstate/internal/util/progress"
	"kstate/model/znode"
)

// ClusterOf decodes snap into a Cluster.
func ClusterOf(snap *Snapshot) *Cluster { return Decode(context.Background(), snap) }

// Decode is like ClusterOf but reports its progress through ctx.
func Decode(ctx context.Context, snap *Snapshot) *Cluster {
	s := snap.takeDecoded()
	if s == nil {
		s = decodeZnodes(ctx, snap)
	}

	// Add the parts of the snapshot that are not znodes.
	s.SetBrokerAnswers(snap.Brokers)
	s.ensemble = snap.Ensemble
	s.NoteElections(snap.Elections)
	for _, incarnation := range snap.Ended {
		s.NoteEnded(incarnation)
	}
	s.observed = snap.ObservedChanges
	s.unstable = snap.UnstablePaths
	s.pruned = snap.Pruned
	s.timing = snap.Timing

	// The controller's pending work depends on all of the above, so it comes last.
	s.backlog = s.listBacklog().withStatuses(&s.timing)
	return s
}

func decodeZnodes(ctx context.Context, snap *Snapshot) *Cluster {
	task := progress.Begin(ctx, "decoding the cluster", progress.Znodes)
	defer task.End()
	task.Set(0, snap.Znodes.Len())

	s := NewCluster(snap.Config)
	s.acls = snap.ACLs()
	s.markerACL = snap.ACL(znode.DeleteTopicsPath)
	for z := range snap.All {
		s.Apply(z)
		task.Add(1)
	}
	return s
}

// WithAnswersFor is like WithAnswers, for responses that were compared with decoded, the result of decoding
// s. The next Decode of the copy takes that cluster over, so the caller must not use it any more.
func (s *Snapshot) WithAnswersFor(decoded *Cluster, a BrokerAnswers) *Snapshot {
	fork := s.WithAnswers(a)
	fork.decoded = new(atomic.Pointer[Cluster])
	fork.decoded.Store(decoded)
	return fork
}

// takeDecoded returns the cluster that WithAnswersFor left, once. Otherwise it returns nil.
func (s *Snapshot) takeDecoded() *Cluster {
	if s.decoded == nil {
		return nil
	}

	cluster := s.decoded.Swap(nil)
	if cluster != nil {
		cluster.SetConfig(s.Config)
	}
	return cluster
}
