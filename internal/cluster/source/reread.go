package source

import (
	"context"
	"maps"
	"slices"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/zkwatch"
)

// A walk of ZooKeeper is no snapshot. But a znode that was last written before a pass began has had its content
// during all of that pass, and so agrees with whatever the pass read before it. Each pass therefore reads the brokers
// and the requests, then the topics in doubt, then their states. What is newer than the pass stays in doubt.

const (
	maxPasses = 6
	// firstBackoff is the pause after the first pass. It doubles, so that a burst of writes can end.
	firstBackoff = 25 * time.Millisecond
	// No pass begins once all of them have read budgetFactor times the znodes of the walk, and budgetExtra more.
	budgetFactor, budgetExtra = 2, 300
)

// sharedPaths are the subtrees that all topics depend on.
var sharedPaths = []string{model.BrokerIDsPath, model.ControllerPath, model.ControllerEpochPath, model.AdminPath,
	model.IsrChangeNotificationPath, model.LogDirEventNotificationPath, model.ConfigBrokersPath}

// A dirtySet tracks the parts of the tree that must be reread.
type dirtySet struct {
	members    bool            // the registrations, or the controller
	topics     map[string]bool // true for all of a topic, false for its own znode and its settings
	partitions map[model.TopicPartition]bool
}

func newDirtySet() *dirtySet {
	return &dirtySet{topics: map[string]bool{}, partitions: map[model.TopicPartition]bool{}}
}

func (d *dirtySet) empty() bool { return !d.members && len(d.topics) == 0 }

func (d *dirtySet) addTopicZnode(topic string) {
	if !d.topics[topic] {
		d.topics[topic] = false
	}
}

func (d *dirtySet) addPartition(tp model.TopicPartition) {
	d.partitions[tp] = true
	d.addTopicZnode(tp.Topic)
}

// unstablePaths converts d to a sorted state.UnstablePaths.
func (d *dirtySet) unstablePaths() (paths state.UnstablePaths) {
	if d.members {
		paths = append(paths, model.BrokerIDsPath)
	}
	for topic, whole := range d.topics {
		if whole {
			paths = append(paths, model.TopicPath(topic))
		}
	}
	for tp := range d.partitions {
		if !d.topics[tp.Topic] {
			paths = append(paths, model.TopicPartitionPath(tp))
		}
	}
	slices.Sort(paths)
	return paths
}

// reader reads the znodes of a live cluster into a snapshot.
type reader struct {
	conn   *zkwatch.Conn
	extent Extent
	snap   *state.Snapshot

	passStartZxid int64     // the last zxid before this pass
	dirty         *dirtySet // for the next pass
	reads         int
}

// read walks the cluster's znodes and then rereads those that changed during the walk, for a
// limited number of passes.
func (r *reader) read(ctx context.Context, first zkwatch.WalkOptions) error {
	r.snap.Pruned = map[string]bool{}
	r.beginPass()
	if err := r.conn.Walk(ctx, first, r.store); err != nil {
		return err
	}
	limit := r.reads + budgetFactor*r.reads + budgetExtra
	for pass := 0; r.conn.Zxid() != r.passStartZxid; pass++ {
		if pass > 0 {
			if r.dirty.empty() || pass == maxPasses || r.reads > limit {
				r.snap.UnstablePaths = r.dirty.unstablePaths()
				break
			}
			sleep(ctx, firstBackoff<<(pass-1))
		}
		if err := r.readAgain(ctx); err != nil {
			return err
		}
	}
	return nil
}

func (r *reader) beginPass() {
	r.passStartZxid = r.conn.Zxid()
	r.dirty = newDirtySet()
}

func (r *reader) store(read zkwatch.Znode) {
	z := read.Model()
	if z.Err != "" && z.Err == model.CodeNoAuth.String() {
		z.Err = "NoAuth" // tree files spell it this way
	}
	r.snap.Apply(z)
	if z.Path == model.BrokerIDsPath && !z.Missing { // the prober needs to know whether the last broker came or went
		r.snap.Znodes.Edit(z.Path).Pzxid = z.Stat.Pzxid
	}
	r.reads++
	if z.Stat.CVersion > z.Stat.NumChildren { // it counts creations and deletions
		r.snap.Pruned[model.ParsePath(z.Path).Topic] = true
	}
	if max(z.Stat.Mzxid, z.Stat.Pzxid) <= r.passStartZxid {
		return
	}
	switch ref := model.ParsePath(z.Path); {
	case ref.Kind == model.PartitionStateZnode, ref.Kind == model.TopicPartitionZnode:
		r.dirty.addPartition(ref.TopicPartition())
	case ref.Topic == "" || !r.extent.needsTopic(ref.Topic):
	case z.Stat.Pzxid > r.passStartZxid: // it is new, or has gained or lost a child
		r.dirty.topics[ref.Topic] = true
	default:
		r.dirty.addTopicZnode(ref.Topic)
	}
}

// readAgain makes one more pass over the znodes that may have changed. It rereads sharedPaths
// first, then the dirty topics and finally their partition states.
func (r *reader) readAgain(ctx context.Context) error {
	if err := r.conn.Sync(ctx); err != nil { // which also tells the newest zxid
		return err
	}
	todo := r.dirty
	before := r.snap.Znodes.Fork()
	r.beginPass()
	if err := r.replace(ctx, sharedPaths); err != nil {
		return err
	}
	r.addDependents(todo, &before)
	before = r.snap.Znodes.Fork()
	if err := r.readTopics(ctx, todo); err != nil {
		return err
	}
	r.addDependents(todo, &before)
	return r.readStates(ctx, todo)
}

// replace rereads the subtrees at paths, replacing them in the snapshot.
func (r *reader) replace(ctx context.Context, paths []string) error {
	paths = r.reachable(paths...)
	if paths == nil {
		return nil
	}
	for _, path := range paths {
		r.snap.Znodes.Remove(path)
	}
	return r.conn.Walk(ctx, zkwatch.WalkOptions{Paths: paths}, r.store)
}

// reachable filters out paths whose parent kstate isn't allowed to list, because the first walk
// couldn't have found them either.
func (r *reader) reachable(paths ...string) (out []string) {
	for _, path := range paths {
		if parent := r.snap.Znodes.Find(model.ParentPath(path)); parent == nil || parent.Code == model.CodeOK {
			out = append(out, path)
		}
	}
	return out
}

// readTopics refreshes the lists of topics and topic configs, and reads those that are new or in todo.
func (r *reader) readTopics(ctx context.Context, todo *dirtySet) error {
	parents := r.reachable(model.TopicsPath, model.ConfigTopicsPath)
	if parents == nil {
		return nil
	}
	exists := map[string]bool{}
	reach := func(path string) zkwatch.Reach {
		topic := model.ChildName(path)
		_, doubtful := todo.topics[topic]
		if r.extent.needsTopic(topic) && (doubtful || r.snap.Znodes.Find(path) == nil) {
			return zkwatch.ReachZnode
		}
		exists[path] = true
		return zkwatch.ReachNothing
	}
	err := r.conn.Walk(ctx, zkwatch.WalkOptions{Paths: parents, Reach: reach}, func(z zkwatch.Znode) {
		exists[z.Path] = true
		r.store(z)
	})
	for _, parent := range parents {
		r.snap.Znodes.KeepChildren(func(name string) bool { return exists[model.ChildPath(parent, name)] }, parent)
	}
	return err
}

func (r *reader) readStates(ctx context.Context, todo *dirtySet) error {
	if r.extent.NoStates {
		return nil
	}
	var paths []string
	wanted := func(topic string) bool {
		return r.extent.needsTopic(topic) && r.snap.Znodes.Find(model.TopicPath(topic)) != nil
	}
	for _, topic := range slices.Sorted(maps.Keys(todo.topics)) {
		parent := model.TopicPartitionsPath(topic)
		if wanted(topic) && (todo.topics[topic] || r.snap.Znodes.Find(parent) == nil) {
			paths = append(paths, parent)
		}
	}
	for tp := range todo.partitions {
		if wanted(tp.Topic) {
			paths = append(paths, model.TopicPartitionPath(tp))
		}
	}
	before := r.snap.Znodes.Fork()
	err := r.replace(ctx, paths)
	znodes.Diff(&before, &r.snap.Znodes, func(z model.Znode) {
		if topic := model.ParsePath(z.Path).Topic; z.Missing && topic != "" { // a deletion leaves no zxid
			r.dirty.topics[topic] = true
		}
	})
	return err
}

// addDependents finds the znodes that differ from the given earlier tree and adds everything that
// depends on them to the todo set. Created and deleted znodes are also marked for the next pass,
// because their parents' child lists were not read atomically.
func (r *reader) addDependents(todo *dirtySet, before *znodes.Tree) {
	var brokers []int32
	znodes.Diff(before, &r.snap.Znodes, func(now model.Znode) {
		was := before.Znode(now.Path)
		switch ref := model.ParsePath(now.Path); {
		case ref.Kind == model.BrokerZnode:
			brokers = append(brokers, ref.Broker)
			r.dirty.members = true
		case ref.Kind == model.ControllerZnode, ref.Kind == model.ControllerEpochZnode:
			r.dirty.members = true
		case ref.Kind == model.ReassignPartitionsZnode, ref.Kind == model.PreferredReplicaElectionZnode:
			for _, tp := range slices.Concat(requested(was), requested(now)) {
				todo.addPartition(tp)
			}
		case ref.Topic == "" || !r.extent.needsTopic(ref.Topic):
		case was.Missing || now.Missing || was.Stat.Czxid != now.Stat.Czxid:
			todo.topics[ref.Topic] = true
			r.dirty.topics[ref.Topic] = true
		case ref.Kind == model.TopicZnode:
			old := assignments(was)
			for n, a := range assignments(now) {
				if !a.Equal(old[n]) {
					todo.addPartition(model.TP(ref.Topic, n))
				}
			}
		}
	})
	r.addHostedBy(todo, brokers)
}

func (r *reader) addHostedBy(todo *dirtySet, brokers []int32) {
	topics := r.snap.Znodes.Find(model.TopicsPath)
	if brokers == nil || topics == nil {
		return
	}
	for topic, node := range topics.Children() {
		for n, a := range assignments(node.Znode(model.TopicPath(topic))) {
			if len(model.Without(a.Replicas, brokers)) < len(a.Replicas) {
				todo.addPartition(model.TP(topic, n))
			}
		}
	}
}

// assignments decodes a topic znode into replica assignments by partition number. The result is
// empty if the znode is malformed, which package rules reports separately.
func assignments(topic model.Znode) map[int32]model.ReplicaAssignment {
	decoded, _, _ := model.DecodeTopic(topic.Path, topic.Data)
	byNumber := map[int32]model.ReplicaAssignment{}
	for _, p := range decoded.Partitions {
		byNumber[p.Partition] = p.ReplicaAssignment
	}
	return byNumber
}

// requested returns the partitions named in a preferred election or reassignment request znode.
func requested(z model.Znode) (list []model.TopicPartition) {
	if z.Path == model.PreferredReplicaElectionPath {
		list, _ = model.DecodePreferredReplicaElection(z.Path, z.Data)
		return list
	}
	moves, _ := model.DecodeReassignPartitions(z.Path, z.Data)
	for i := range moves {
		list = append(list, moves[i].TopicPartition)
	}
	return list
}

// sleep waits for d or until ctx is done. Cancellation is reported by the next read.
func sleep(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}
