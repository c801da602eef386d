package facts

import "kstate/model"

type harm int

// The harms of a partition, worst first.
const (
	offline harm = iota
	refusing
	notKnown
	beingDeleted
	underReplicated
	unharmed
)

// A PartitionRanking orders partitions by the severity of their problems. It uses a fixed health
// assessment, so that rows stay in place while the cluster changes. The list of unhealthy
// partitions is built lazily as the operator scrolls, and is cached. A nil ranking treats all
// partitions as healthy.
type PartitionRanking struct {
	verdict  *model.Attention
	harmed   []model.TopicPartition // worst first
	searched int                    // how many pairs of a harm and a troubled topic are in harmed
}

// RankPartitions returns a ranking based on f's health assessment, or nil if no topic is known to
// have a problem.
func RankPartitions(f *model.Frame) *PartitionRanking {
	if len(WorstFirst(f).Troubled()) == 0 {
		return nil
	}
	// The findings are left out, because a list may keep its ranking for long.
	return &PartitionRanking{verdict: &model.Attention{View: f.Attention.View, Services: f.Attention.Services}}
}

func (r *PartitionRanking) services() *model.Services {
	if r == nil {
		return nil
	}
	return r.verdict.Services
}

// counts has the partitions of a topic by their harms. One that is under-replicated may also count for a worse harm.
func (r *PartitionRanking) counts(topic string) [unharmed]int {
	t := r.services().Topic(topic)
	if t.Rank > 0 && r.verdict.View.IsQueued(topic) { // the verdict counts nothing of it
		return [unharmed]int{beingDeleted: r.verdict.View.Topic(topic).PartitionCount()}
	}
	return [unharmed]int{offline: t.Counts[model.ServiceOffline], refusing: t.Counts.Refusing(),
		notKnown: t.Counts[model.ServiceUnknown], underReplicated: t.UnderReplicated}
}

func (r *PartitionRanking) harmOf(tp model.TopicPartition) harm {
	if r.counts(tp.Topic) == [unharmed]int{} {
		return unharmed
	}
	p := r.verdict.View.Partition(tp)
	switch service := r.verdict.Service(tp); {
	case p == nil || p.Assignment == nil: // it is newer than the verdict
	case r.verdict.View.IsQueued(tp.Topic):
		return beingDeleted
	case service == model.ServiceOffline:
		return offline
	case service >= model.ServiceNoAcksAll:
		return refusing
	case service == model.ServiceUnknown:
		return notKnown
	case p.IsUnderReplicated():
		return underReplicated
	}
	return unharmed
}

func (r *PartitionRanking) withHarm(topic string, h harm) (list []model.TopicPartition) {
	if r.counts(topic)[h] == 0 {
		return nil
	}
	for n := range r.verdict.View.Topic(topic).Partitions() {
		if tp := model.TP(topic, n); r.harmOf(tp) == h {
			list = append(list, tp)
		}
	}
	return list
}

// extendTo lists harmed partitions up to the index i, and reports whether there are that many.
func (r *PartitionRanking) extendTo(i int) bool {
	if r == nil {
		return false
	}
	topics := r.services().Troubled
	for ; i >= len(r.harmed) && r.searched < int(unharmed)*len(topics); r.searched++ {
		topic := topics[r.searched%len(topics)]
		r.harmed = append(r.harmed, r.withHarm(topic, harm(r.searched/len(topics)))...)
	}
	return i < len(r.harmed)
}
