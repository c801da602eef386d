package state

import (
	"context"

	"kstate/internal/progress"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// ClusterOf works out what follows from a snapshot.
func ClusterOf(snap *Snapshot) *Cluster { return Decode(context.Background(), snap) }

// Decode is ClusterOf for those who wait for it: it shows its progress.
func Decode(ctx context.Context, snap *Snapshot) *Cluster {
	task := progress.Begin(ctx, "decoding the cluster", progress.Znodes)
	defer task.End()
	task.Set(0, snap.Znodes.Len())
	s := NewCluster(snap.Config)
	s.acls = snap.ACLs()
	s.markerACL = snap.ACL(model.DeleteTopicsPath)
	if root := snap.Znodes.Find("/"); root != nil {
		s.applyTree(snap, "/", root, task)
	}
	s.SetBrokerAnswers(snap.Brokers)
	s.NoteElections(snap.Elections)
	for _, was := range snap.Ended {
		s.NoteEnded(was)
	}
	return s
}

// applyTree is Apply for a znode and all below it, parents first.
func (s *Cluster) applyTree(snap *Snapshot, path string, n *znodes.Node, task *progress.Task) {
	z, ref := snap.znode(snap.Chroot, path, n), model.ParsePath(path)
	s.apply(ref, &z)
	task.Add(1)
	for name, child := range n.Children() {
		if ref.Kind == model.TopicPartitionsZnode && s.applyUsualPartition(ref.Topic, name, child) {
			task.Add(2)
		} else {
			s.applyTree(snap, model.ChildPath(path, name), child, task)
		}
	}
}

// applyUsualPartition is applyTree for the znode of a partition that has a valid state and nothing else. Nearly
// all znodes are of that kind, and need no path. For any other, it does nothing and returns false.
func (s *Cluster) applyUsualPartition(topic, name string, n *znodes.Node) bool {
	number, ok := model.ParseZnodeNumber(name)
	state := n.Child("state")
	if !ok || n.Code != model.CodeOK || n.Len() != 1 || state == nil || state.Code != model.CodeOK || state.Len() > 0 {
		return false
	}
	l, present, err := model.DecodePartitionState("", state.Data)
	if !present || err != nil {
		return false
	}
	l.PartitionEpoch, s.answered = state.Version, true
	te := s.topic(topic)
	te.znodes = setMember(te.znodes, number, true)
	s.putState(te, number, stray{leadership: &l}, true)
	return true
}
