package state

import (
	"cmp"
	"maps"

	"kstate/internal/config"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// A Snapshot holds everything known about a cluster at one point in time and is the input to all analysis.
// Once shared, it must not be modified, and any goroutine may read it. To make changes, use Fork.
type Snapshot struct {
	Source string // the address or the file that the znodes come from; empty for a tree in memory
	Chroot string // where the cluster is in its ZooKeeper: "" or /a/b

	// Znodes have paths without the chroot. Their stats and access control lists are those that the
	// source has: a zxid or a time is 0, and a list nil, if it is not known.
	Znodes znodes.Tree
	// Outside has what the source holds besides the cluster, with whole paths. It is nil if the
	// source did not look there.
	Outside *znodes.Tree

	// Unread are the topics that exist, and were not read because the question does not need them; sorted.
	Unread []string

	UnstablePaths UnstablePaths
	Timing        Timing
	// Pruned has the topics below which a znode was deleted at some time; nil if the source does not show that.
	Pruned map[string]bool

	Config  Config
	Brokers BrokerAnswers
	// Elections is how many controllers were elected just after the znodes were read. Only a live
	// source can count them.
	Elections int
	// Ensemble is what ZooKeeper's servers have said of themselves; nil if they were not asked.
	Ensemble *model.Ensemble
	// Ended are topics that were deleted earlier, as far as the source has a past and was asked for it.
	Ended []Incarnation
	// ObservedChanges is empty unless the source has been following the cluster.
	ObservedChanges ObservedChanges

	defaultACL *znodes.ACL       // of a tree file; the znodes that have no list of their own share it
	readErrors map[string]string // why znodes can't be read, in the source's words, by whole path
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

// Fork returns a modifiable copy of s. It is very cheap.
func (s *Snapshot) Fork() *Snapshot {
	f := *s
	f.Znodes = f.Znodes.Fork()
	f.readErrors = maps.Clone(s.readErrors)
	if s.Outside != nil {
		f.Outside = new(new(*s.Outside).Fork())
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
	s.Znodes.Apply(&z)
	if z.Err == "" {
		return
	}
	if s.readErrors == nil {
		s.readErrors = map[string]string{}
	}
	s.readErrors[model.JoinChroot(s.Chroot, z.Path)] = z.Err
}

// WithCodes returns a copy of s that spells read errors as ZooKeeper codes (NOAUTH) rather than as
// tree files do (NoAuth). It is used for live clusters, because scripts may search the output of
// "kstate state" for those codes.
func (s *Snapshot) WithCodes() *Snapshot {
	f := s.Fork()
	f.readErrors = nil
	return f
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
	topics := s.Znodes.Find(model.TopicsPath)
	if topics == nil {
		return
	}
	for topic, t := range topics.Children() {
		partitions := t.Child("partitions")
		if partitions == nil {
			continue
		}
		for name, p := range partitions.Children() {
			number, ok := model.ParseZnodeNumber(name)
			if n := p.Child("state"); ok && n != nil && !yield(model.TP(topic, number), n) {
				return
			}
		}
	}
}

// znode converts n to a model.Znode, keeping the source's wording of any read error. path is
// relative to chroot.
func (s *Snapshot) znode(chroot, path string, n *znodes.Node) model.Znode {
	z := n.Znode(path)
	if z.Err != "" {
		z.Err = cmp.Or(s.readErrors[model.JoinChroot(chroot, path)], z.Err)
	}
	return z
}

// OnlyTopics returns a copy of s with only the topics for which keep returns true. The other
// topics' znodes, configs and deletion markers are removed.
func (s *Snapshot) OnlyTopics(keep func(topic string) bool) *Snapshot {
	f := s.Fork()
	f.Znodes.KeepChildren(keep, model.TopicsPath, model.ConfigTopicsPath, model.DeleteTopicsPath)
	return f
}
