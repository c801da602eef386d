package state

import (
	"cmp"
	"maps"
	"sync/atomic"

	"kstate/internal/config"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/znode"
)

// A Snapshot holds everything known about a cluster at one point in time and is the input to all analysis.
// Once shared, it must not be modified, and any goroutine may read it. To make changes, use Fork.
type Snapshot struct {
	Source string // the address or file that the znodes come from; empty for a tree in memory
	Chroot string // the cluster's root in ZooKeeper, such as /a/b, or "" for none

	// Znodes holds the cluster's znodes, with paths relative to the chroot. Not every source provides
	// stats and ACLs. An unknown zxid or time is 0, and an unknown ACL is nil.
	Znodes znodes.Tree
	// Outside holds the znodes outside the chroot, with their full paths. It is nil if the source did
	// not look there.
	Outside *znodes.Tree

	// Unread lists, in sorted order, the topics that exist but were skipped because the caller
	// didn't need them.
	Unread []string

	// Undecoded is the first znode of a tree file whose data has U+FFFD, or "". An editor may have saved
	// the file in another encoding, but the cluster may also have had that character.
	Undecoded string

	UnstablePaths UnstablePaths
	Timing        Timing
	// Pruned is the set of topics below which a znode was deleted at some time. It is nil if the
	// source doesn't show that.
	Pruned map[string]bool

	Config  Config
	Brokers BrokerAnswers
	// LastSeen holds the last registrations of brokers that were seen to go down. Only a dashboard has them.
	LastSeen []model.Broker

	// Elections is the number of controllers that were elected just after the znodes were read. Only
	// a live source can count them.
	Elections int
	// Ensemble holds the status that each ZooKeeper server reported. It is nil if they were not queried.
	Ensemble *model.Ensemble
	// Ended lists topics that were deleted earlier, if the source has a history and was asked for it.
	Ended []Incarnation
	// ObservedChanges is empty unless the source has been following the cluster.
	ObservedChanges ObservedChanges

	defaultACL *znodes.ACL          // in a tree file, the ACL shared by the znodes that have none of their own
	readErrors map[string]readError // by full path

	decoded *atomic.Pointer[Cluster] // see WithAnswersFor; nil after any change
}

// A readError is a failure to read a znode, as the source reported it. A tree only marks the znode as unreadable.
type readError struct {
	text string
	code model.Code
}

// NewSnapshot returns an empty snapshot of a cluster at chroot.
func NewSnapshot(chroot string) *Snapshot {
	return &Snapshot{Chroot: chroot, Znodes: znodes.New(), Config: DefaultConfig()}
}

// SnapshotOf returns a snapshot of the in-memory tree t, omitting ZooKeeper's own znodes. The tree
// must not be modified afterwards. The settings may be nil.
func SnapshotOf(t znodes.Tree, settings *config.Broker) *Snapshot {
	s := &Snapshot{Znodes: t.Fork(), Config: InferTree(&t).With(settings)}
	s.Znodes.Remove(zooKeeperPath)
	return s
}

// zooKeeperPath is where ZooKeeper keeps its own znodes.
const zooKeeperPath = "/zookeeper"

// SnapshotAt returns a snapshot of the cluster at chroot within a complete ZooKeeper tree, which
// must not be modified afterwards. The rest of the tree is stored in Outside.
func SnapshotAt(whole znodes.Tree, chroot string) *Snapshot {
	s := &Snapshot{Chroot: chroot, Znodes: whole.Subtree(cmp.Or(chroot, "/"))}
	if chroot != "" {
		s.Outside = new(whole.Fork())
		s.Outside.Remove(chroot)
	}
	s.Config = InferTree(&s.Znodes)
	return s
}

// Fork returns a modifiable copy of s. It is very cheap, because the two share their znodes. Don't
// modify s afterwards: that could change the copy too.
func (s *Snapshot) Fork() *Snapshot {
	f := *s
	f.decoded = nil
	f.Znodes = f.Znodes.Fork()
	f.readErrors = maps.Clone(s.readErrors)
	if s.Outside != nil {
		// Tree.Fork modifies its receiver, so call it on a copy. Other goroutines may be reading s.
		outside := *s.Outside
		f.Outside = new(outside.Fork())
	}
	return &f
}

// With returns a copy of s in which the given settings override the existing ones. The argument may be nil.
func (s *Snapshot) With(settings *config.Broker) *Snapshot {
	f := s.Fork()
	f.Config = f.Config.With(settings)
	return f
}

// Apply updates the snapshot with the result of reading one znode. The path must not include the chroot.
func (s *Snapshot) Apply(z model.Znode) {
	s.decoded = nil
	s.Znodes.Apply(&z)
	if z.Err == "" {
		return
	}

	if s.readErrors == nil {
		s.readErrors = map[string]readError{}
	}
	s.readErrors[znode.JoinChroot(s.Chroot, z.Path)] = readError{text: z.Err, code: z.Code}
}

// All iterates over the cluster's znodes, visiting parents before their children.
func (s *Snapshot) All(yield func(model.Znode) bool) { s.walk("/", yield) }

// Below returns an iterator over the znode at path, if it exists, and its descendants, visiting
// parents first.
func (s *Snapshot) Below(path string) func(yield func(model.Znode) bool) {
	return func(yield func(model.Znode) bool) { s.walk(path, yield) }
}

func (s *Snapshot) walk(root string, yield func(model.Znode) bool) {
	s.Znodes.Walk(root, func(path string, n *znodes.Node) bool { return yield(s.znode(s.Chroot, path, n)) })
}

// States iterates over the partition state znodes in the same order as All.
func (s *Snapshot) States(yield func(model.TopicPartition, *znodes.Node) bool) {
	topics := s.Znodes.Find(znode.TopicsPath)
	if topics == nil {
		return
	}

	for topic, topicNode := range topics.Children() {
		partitions := topicNode.Child("partitions")
		if partitions == nil {
			continue
		}
		for name, partitionNode := range partitions.Children() {
			number, ok := znode.ParseNumber(name)
			stateNode := partitionNode.Child("state")
			if !ok || stateNode == nil {
				continue
			}
			if !yield(model.TP(topic, number), stateNode) {
				return
			}
		}
	}
}

// znode converts n to a model.Znode, keeping the source's report of any read error. path is
// relative to chroot.
func (s *Snapshot) znode(chroot, path string, n *znodes.Node) model.Znode {
	z := n.Znode(path)
	if z.Err == "" {
		return z
	}

	if reported, ok := s.readErrors[znode.JoinChroot(chroot, path)]; ok {
		z.Err = reported.text
		z.Code = reported.code
	}
	return z
}

// OnlyTopics returns a copy of s with only the topics for which keep returns true. The other
// topics' znodes, configs and deletion markers are removed.
func (s *Snapshot) OnlyTopics(keep func(topic string) bool) *Snapshot {
	f := s.Fork()
	f.Znodes.KeepChildren(keep, znode.TopicsPath, znode.ConfigTopicsPath, znode.DeleteTopicsPath)
	return f
}
