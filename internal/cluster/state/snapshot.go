package state

import (
	"cmp"
	"maps"

	"kstate/internal/config"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// Snapshot is everything that is known of a cluster at one moment. Whatever judges a cluster takes
// one. Once it is handed on, it doesn't change, and any goroutine may read it: change a Fork.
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

// NewSnapshot returns the snapshot of a cluster without znodes.
func NewSnapshot(chroot string) *Snapshot {
	return &Snapshot{Chroot: chroot, Znodes: znodes.New(), Config: DefaultConfig()}
}

// SnapshotOf returns the snapshot of a tree in memory, which must not change afterwards. ZooKeeper's
// own znodes are left out. settings may be nil.
func SnapshotOf(t znodes.Tree, settings *config.Broker) *Snapshot {
	s := &Snapshot{Znodes: t.Fork(), Config: InferTree(&t).With(settings)}
	s.Znodes.Remove(zooKeeperPath)
	return s
}

// zooKeeperPath is where ZooKeeper keeps its own znodes.
const zooKeeperPath = "/zookeeper"

// SnapshotAt returns the snapshot of the cluster at a chroot of a whole ZooKeeper's tree, which must
// not change afterwards. The rest of the tree is Outside.
func SnapshotAt(whole znodes.Tree, chroot string) *Snapshot {
	s := &Snapshot{Chroot: chroot, Znodes: whole.Subtree(cmp.Or(chroot, "/"))}
	if chroot != "" {
		s.Outside = new(whole.Fork())
		s.Outside.Remove(chroot)
	}
	s.Config = InferTree(&s.Znodes)
	return s
}

// Fork returns a snapshot that can be changed. It costs next to nothing.
func (s *Snapshot) Fork() *Snapshot {
	f := *s
	f.Znodes = f.Znodes.Fork()
	f.readErrors = maps.Clone(s.readErrors)
	if s.Outside != nil {
		f.Outside = new(new(*s.Outside).Fork())
	}
	return &f
}

// With returns the snapshot with settings that win over those that it has. settings may be nil.
func (s *Snapshot) With(settings *config.Broker) *Snapshot {
	f := s.Fork()
	f.Config = f.Config.With(settings)
	return f
}

// Apply makes the snapshot show a znode as it was read. The path is without the chroot.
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

// WithCodes returns the snapshot with ZooKeeper's code for what can't be read (NOAUTH), in place of the words of a
// tree file (NoAuth). Scripts may look for that in what kstate state says of a live cluster.
func (s *Snapshot) WithCodes() *Snapshot {
	f := s.Fork()
	f.readErrors = nil
	return f
}

// All yields the znodes of the cluster, parents first.
func (s *Snapshot) All(yield func(model.Znode) bool) { s.walk("/", yield) }

// Below yields the znode at a path, if there is one, and all below it, parents first.
func (s *Snapshot) Below(path string) func(yield func(model.Znode) bool) {
	return func(yield func(model.Znode) bool) { s.walk(path, yield) }
}

func (s *Snapshot) walk(root string, yield func(model.Znode) bool) {
	s.Znodes.Walk(root, func(path string, n *znodes.Node) bool { return yield(s.znode(s.Chroot, path, n)) })
}

// States yields the state znodes, in the order of All.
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

// znode describes a node of the tree whose root is at chroot.
func (s *Snapshot) znode(chroot, path string, n *znodes.Node) model.Znode {
	z := n.Znode(path)
	if z.Err != "" {
		z.Err = cmp.Or(s.readErrors[model.JoinChroot(chroot, path)], z.Err)
	}
	return z
}

// OnlyTopics returns the snapshot without the other topics: their znodes, their settings and the
// requests to delete them.
func (s *Snapshot) OnlyTopics(keep func(topic string) bool) *Snapshot {
	f := s.Fork()
	f.Znodes.KeepChildren(keep, model.TopicsPath, model.ConfigTopicsPath, model.DeleteTopicsPath)
	return f
}
