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
		d := decoder{Cluster: s, snap: snap, task: task}
		d.applyTree("/", root)
	}
	s.SetBrokerAnswers(snap.Brokers)
	s.ensemble = snap.Ensemble
	s.NoteElections(snap.Elections)
	for _, was := range snap.Ended {
		s.NoteEnded(was)
	}
	return s
}

// decoder gives a new cluster the znodes of a snapshot. Nearly all of them are as Kafka writes them, and need no
// path: for these it has the applyUsual methods. For any other znode, such a method does nothing and returns false.
type decoder struct {
	*Cluster
	snap *Snapshot
	task *progress.Task
}

// applyTree is Apply for a znode and all below it, parents first.
func (d *decoder) applyTree(path string, n *znodes.Node) {
	z, ref := d.snap.znode(d.snap.Chroot, path, n), model.ParsePath(path)
	d.apply(ref, &z)
	d.task.Add(1)
	for name, child := range n.Children() {
		switch {
		case ref.Kind == model.TopicZnode && name == "partitions" && child.Code == model.CodeOK:
			d.applyPartitions(ref.Topic, child)
		case path == model.ConfigTopicsPath && d.applyUsualSettings(name, child):
			d.task.Add(1)
		default:
			d.applyTree(model.ChildPath(path, name), child)
		}
	}
}

// applyPartitions is applyTree for the readable parent of a topic's partitions.
func (d *decoder) applyPartitions(topic string, parent *znodes.Node) {
	te := d.topic(topic)
	te.hadPartitions, d.answered = true, true
	done := 1
	for name, child := range parent.Children() {
		if d.applyUsualPartition(te, name, child) {
			done += 2
		} else {
			d.applyTree(model.TopicPath(topic)+"/partitions/"+name, child)
		}
	}
	d.task.Add(done)
}

// applyUsualSettings is for plain settings.
func (d *decoder) applyUsualSettings(topic string, n *znodes.Node) bool {
	if n.Code != model.CodeOK || n.Len() > 0 || !d.isPlain(n.Data) {
		return false
	}
	d.topic(topic).settings.node, d.answered = n, true
	return true
}

// applyUsualPartition is for the znode of a partition that has a valid state and nothing else.
func (d *decoder) applyUsualPartition(te *topic, name string, n *znodes.Node) bool {
	number, ok := model.ParseZnodeNumber(name)
	state := n.Child("state")
	if !ok || n.Code != model.CodeOK || n.Len() != 1 || state == nil || state.Code != model.CodeOK || state.Len() > 0 {
		return false
	}
	l, present, err := model.DecodePartitionState("", state.Data)
	if !present || err != nil {
		return false
	}
	l.PartitionEpoch = state.Version
	te.znodes = setMember(te.znodes, number, true)
	d.putState(te, number, stray{leadership: &l}, true)
	return true
}
