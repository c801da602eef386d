package state

import (
	"context"

	"kstate/internal/util/progress"
	"kstate/model"
)

// ClusterOf decodes snap into a Cluster.
func ClusterOf(snap *Snapshot) *Cluster { return Decode(context.Background(), snap) }

// Decode is like ClusterOf but reports its progress through ctx.
func Decode(ctx context.Context, snap *Snapshot) *Cluster {
	task := progress.Begin(ctx, "decoding the cluster", progress.Znodes)
	defer task.End()
	task.Set(0, snap.Znodes.Len())
	s := NewCluster(snap.Config)
	s.acls = snap.ACLs()
	s.markerACL = snap.ACL(model.DeleteTopicsPath)
	for z := range snap.All {
		s.Apply(z)
		task.Add(1)
	}
	s.SetBrokerAnswers(snap.Brokers)
	s.ensemble = snap.Ensemble
	s.NoteElections(snap.Elections)
	for _, was := range snap.Ended {
		s.NoteEnded(was)
	}
	s.observed = snap.ObservedChanges
	s.unstable = snap.UnstablePaths
	s.pruned = snap.Pruned
	s.timing = snap.Timing
	s.backlog = s.listBacklog().judged(&s.timing)
	return s
}
