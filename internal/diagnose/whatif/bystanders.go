package whatif

import (
	"context"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/util/progress"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/znode"
)

// Most partitions of a large cluster are bystanders: the caller isn't interested in them, and a
// controller neither changes them nor fails on them. A Copy without them gives the same result at a
// fraction of the cost. For example, a healthy partition on brokers 1, 2 and 3 is a bystander when
// broker 4 stops.

// AdoptFor is like Adopt but omits irrelevant partitions. It keeps those that match the filter and
// those that the controller might change. The cluster must have been decoded from snap.
func AdoptFor(ctx context.Context, filter PartitionFilter, snap *state.Snapshot, whole *state.Cluster) (*Copy, error) {
	task := progress.Begin(ctx, "copying the controller", progress.Steps)
	defer task.End()

	return copyFor(filter, snap, whole, func(part *state.Snapshot) (*Copy, error) {
		return adopt(part, whole, task)
	})
}

// TakeoverLabel is the progress label of a simulated takeover, for use with CountSteps.
const TakeoverLabel = "simulating a controller takeover"

// StartFor is like NewFailover followed by Start, but omits irrelevant partitions. It keeps those
// that match the filter and those that the controller might change. The cluster must have been
// decoded from snap.
func StartFor(
	ctx context.Context, filter PartitionFilter, snap *state.Snapshot, whole *state.Cluster,
) (*Copy, *Takeover, error) {
	var takeover *Takeover
	start := func(part *state.Snapshot) (*Copy, error) {
		c, err := NewFailover(part)
		if err != nil {
			return nil, err
		}
		task := c.CountSteps(ctx, TakeoverLabel)
		defer task.End()

		takeover = c.Start()
		return c, nil
	}

	c, err := copyFor(filter, snap, whole, start)
	return c, takeover, err
}

// A copyMaker makes a Copy of a snapshot and brings up its controller.
type copyMaker func(*state.Snapshot) (*Copy, error)

// copyFor returns a Copy of snap without its bystanders, or a complete one if it turns out that
// they can't be left out.
func copyFor(filter PartitionFilter, snap *state.Snapshot, whole *state.Cluster, makeCopy copyMaker) (*Copy, error) {
	c, err := makeCopy(withoutBystanders(filter, snap, whole))
	if err != nil || !c.Active() {
		return c, err
	}

	// The bystanders were chosen on the assumption that the controller sees the same live brokers as
	// kstate. If it ignores a registered broker, it may change any partition.
	if !slices.Equal(c.engine.View().Live(), whole.View().Live()) {
		c.Close()
		return makeCopy(snap)
	}
	return c, nil
}

// withoutBystanders returns snap without its irrelevant partitions. It keeps those that match
// filter and those that the controller might change. This can leave gaps in a topic's partition
// numbers, which the controller tolerates.
func withoutBystanders(filter PartitionFilter, snap *state.Snapshot, whole *state.Cluster) *state.Snapshot {
	v := whole.View()
	indivisible := indivisibleTopics(whole)

	// Find the topics that have bystanders, and the partitions that remain of each.
	reduced := map[string][]znode.PartitionAssignment{}
	var kept []znode.PartitionAssignment // reused for each topic
	for t := range v.Topics() {
		if indivisible[t.Name] || snap.Znodes.Find(znode.TopicPath(t.Name)) == nil {
			continue
		}

		kept = kept[:0]
		for n, p := range t.Partitions() {
			tp := model.TP(t.Name, n)
			if filter(tp, p) || !isStable(v, tp, p) {
				kept = append(kept, znode.PartitionAssignment{Partition: n, ReplicaAssignment: *p.Assignment})
			}
		}
		if len(kept) < t.PartitionCount() {
			reduced[t.Name] = slices.Clone(kept)
		}
	}
	if len(reduced) == 0 {
		return snap
	}

	// Remove those topics, then add back their remaining partitions.
	part := snap.OnlyTopics(func(topic string) bool {
		_, isReduced := reduced[topic]
		return !isReduced
	})
	for t := range v.Topics() {
		if remaining := reduced[t.Name]; len(remaining) > 0 {
			copyPartitions(&part.Znodes, &snap.Znodes, t, remaining)
		}
	}
	return part
}

// indivisibleTopics returns the topics that must be copied with all their partitions, because the
// controller may fail on them or is reassigning them.
func indivisibleTopics(cluster *state.Cluster) map[string]bool {
	topics := map[string]bool{}
	for _, name := range SuspectTopics(cluster) {
		topics[name] = true
	}
	for _, damaged := range cluster.ZnodeErrors() {
		topics[znode.ParsePath(damaged.Path).Topic] = true
	}

	for t := range cluster.View().Topics() {
		if t.Reassigning > 0 {
			topics[t.Name] = true
		}
	}
	return topics
}

// copyPartitions copies topic t from one tree to another, including only the given partitions. The
// znodes keep their versions and ACLs.
func copyPartitions(to, from *znodes.Tree, t *model.Topic, partitions []znode.PartitionAssignment) {
	copyZnode := func(path string) {
		if node := from.Find(path); node != nil {
			to.Add(path, new(*node))
		}
	}

	copyZnode(znode.TopicConfigPath(t.Name))
	copyZnode(znode.TopicPath(t.Name))
	to.Edit(znode.TopicPath(t.Name)).Data = znode.EncodeTopic(znode.TopicAssignment{ID: t.ID, Partitions: partitions})

	copyZnode(znode.TopicPartitionsPath(t.Name))
	for i := range partitions {
		tp := model.TP(t.Name, partitions[i].Partition)
		copyZnode(znode.TopicPartitionPath(tp))
		copyZnode(znode.TopicPartitionStatePath(tp))
	}
}
