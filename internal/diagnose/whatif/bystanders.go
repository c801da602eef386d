package whatif

import (
	"context"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/util/progress"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// Most partitions of a large cluster are bystanders: the question is not about them, and a controller neither
// changes them nor fails at them. A copy without them gives the same answer for a fraction of the cost.

// A PartitionFilter reports whether a partition is relevant to a simulation.
type PartitionFilter func(model.TopicPartition, *model.Partition) bool

// OnBrokers returns a filter that matches partitions with a replica on any of the given brokers.
// Use it to simulate stopping those brokers.
func OnBrokers(ids []int32) PartitionFilter {
	return func(_ model.TopicPartition, p *model.Partition) bool {
		return slices.ContainsFunc(p.Assignment.Replicas, func(id int32) bool { return slices.Contains(ids, id) })
	}
}

// InTopics returns a filter that matches the partitions of the given topics.
func InTopics(topics map[string]bool) PartitionFilter {
	return func(tp model.TopicPartition, _ *model.Partition) bool { return topics[tp.Topic] }
}

// Everything is a PartitionFilter that matches all partitions.
func Everything(model.TopicPartition, *model.Partition) bool { return true }

// affectedPartitions returns a filter that matches the partitions that have changed during the simulation. It
// also matches those that may still change, for example because a replica has yet to catch up.
func (b *brokers) affectedPartitions(now *model.View) PartitionFilter {
	return func(tp model.TopicPartition, p *model.Partition) bool {
		was := b.original.View().Partition(tp)
		if _, changed := b.changed[tp]; changed || was == nil || !p.IsOnline() || !atRest(b.original.View(), tp, was) {
			return true
		}
		if !was.Assignment.Equal(*p.Assignment) || !sameLeadership(was.Leadership, p.Leadership) {
			return true
		}
		return slices.ContainsFunc(p.Assignment.Replicas, func(id int32) bool {
			return b.restarted[id] || b.lostDisk[id] || now.IsLive(id) && !slices.Contains(p.ISR(), id)
		})
	}
}

// AdoptFor is like Adopt but omits irrelevant partitions. It keeps those that match the filter and
// those that the controller might change. The cluster must have been decoded from f.
func AdoptFor(ctx context.Context, filter PartitionFilter, f *state.Snapshot, whole *state.Cluster) (*Copy, error) {
	steps := progress.Begin(ctx, "copying the controller", progress.Steps)
	defer steps.End()
	return copyFor(filter, f, whole, func(part *state.Snapshot) (*Copy, error) { return adopt(part, whole, steps) })
}

// TakingOver is for CountSteps.
const TakingOver = "simulating a controller takeover"

// StartFor is like NewFailover followed by Start, but omits irrelevant partitions. It keeps those
// that match the filter and those that the controller might change. The cluster must have been
// decoded from f.
func StartFor(ctx context.Context, filter PartitionFilter, f *state.Snapshot, whole *state.Cluster) (c *Copy, t *Takeover, err error) {
	c, err = copyFor(filter, f, whole, func(part *state.Snapshot) (*Copy, error) {
		c, err := NewFailover(part)
		if err != nil {
			return nil, err
		}
		defer c.CountSteps(ctx, TakingOver).End()
		if t, err = c.Start(); err != nil {
			c.Close()
			return nil, err
		}
		return c, nil
	})
	return c, t, err
}

func copyFor(filter PartitionFilter, f *state.Snapshot, whole *state.Cluster, start func(*state.Snapshot) (*Copy, error)) (*Copy, error) {
	c, err := start(withoutBystanders(filter, f, whole))
	if err != nil || !c.Active() || slices.Equal(c.engine.View().Live(), whole.View().Live()) {
		return c, err
	}
	c.Close() // the controller ignores a broker that is registered, so it may change any partition
	return start(f)
}

// withoutBystanders returns f without its irrelevant partitions. It keeps those that match filter
// and those that the controller might change. This can leave gaps in a topic's partition numbers,
// which the controller tolerates.
func withoutBystanders(filter PartitionFilter, f *state.Snapshot, whole *state.Cluster) *state.Snapshot {
	v, indivisible := whole.View(), indivisibleTopics(whole)
	left := map[string][]model.PartitionAssignment{} // of the topics that have bystanders
	var matter []model.PartitionAssignment
	for t := range v.Topics() {
		if indivisible[t.Name] || f.Znodes.Find(model.TopicPath(t.Name)) == nil {
			continue
		}
		matter = matter[:0]
		for n, p := range t.Partitions() {
			if tp := model.TP(t.Name, n); filter(tp, p) || !atRest(v, tp, p) {
				matter = append(matter, model.PartitionAssignment{Partition: n, ReplicaAssignment: *p.Assignment})
			}
		}
		if len(matter) < t.PartitionCount() {
			left[t.Name] = slices.Clone(matter)
		}
	}
	if len(left) == 0 {
		return f
	}
	part := f.OnlyTopics(func(topic string) bool { _, divided := left[topic]; return !divided })
	for t := range v.Topics() {
		if list := left[t.Name]; len(list) > 0 {
			copyPartitions(&part.Znodes, &f.Znodes, t, list)
		}
	}
	return part
}

// indivisibleTopics returns the topics that must be copied with all their partitions, because the
// controller may fail on them or rewrite their topic znode.
func indivisibleTopics(s *state.Cluster) map[string]bool {
	out := map[string]bool{}
	for _, name := range Doubtful(s) {
		out[name] = true
	}
	for _, bad := range s.ZnodeErrors() {
		out[model.ParsePath(bad.Path).Topic] = true
	}
	protocol, _ := s.Config().Protocol() // without one, there is no copy
	for t := range s.View().Topics() {
		if t.Reassigning > 0 || t.ID.IsZero() && protocol.TopicIDs() {
			out[t.Name] = true
		}
	}
	return out
}

// atRest reports whether a partition is stable, meaning that neither the current controller nor a
// new one has any reason to change it.
func atRest(v *model.View, tp model.TopicPartition, p *model.Partition) bool {
	if !p.IsOnline() || !slices.Contains(p.ISR(), p.Leader()) {
		return false
	}
	for _, id := range p.ISR() {
		if !v.IsLive(id) || !slices.Contains(p.Assignment.Replicas, id) {
			return false
		}
	}
	return !slices.ContainsFunc(p.Assignment.Replicas, func(id int32) bool { return v.OnOfflineDir(id, tp) })
}

func sameLeadership(a, b *model.LeaderIsrAndControllerEpoch) bool {
	return a.Leader == b.Leader && a.LeaderEpoch == b.LeaderEpoch && slices.Equal(a.ISR, b.ISR)
}

// copyPartitions copies topic t from one tree to another, including only the partitions in list.
// The znodes keep their versions and ACLs.
func copyPartitions(to, from *znodes.Tree, t *model.Topic, list []model.PartitionAssignment) {
	add := func(path string) {
		if n := from.Find(path); n != nil {
			to.Add(path, new(*n))
		}
	}
	add(model.TopicConfigPath(t.Name))
	add(model.TopicPath(t.Name))
	to.Edit(model.TopicPath(t.Name)).Data = model.EncodeTopic(model.TopicAssignment{ID: t.ID, Partitions: list})
	add(model.TopicPartitionsPath(t.Name))
	for i := range list {
		tp := model.TP(t.Name, list[i].Partition)
		add(model.TopicPartitionPath(tp))
		add(model.TopicPartitionStatePath(tp))
	}
}
