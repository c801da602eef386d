package report

import (
	"iter"

	"kstate/internal/cluster/state"
	"kstate/internal/query"
	"kstate/model"
)

// A TopicFilter selects the topics to list or describe and the partitions to include in a
// description. The zero value selects everything.
type TopicFilter struct {
	// Match selects topics by name. If it is nil, all names match.
	Match           func(topic string) bool
	ExcludeInternal bool

	// These select partitions by their health. If several are set, matching any one of them is
	// enough, as in kafka-topics.sh.
	Unavailable     bool // the partition is not online
	UnderReplicated bool // it has fewer in-sync replicas than replicas
	UnderMinISR     bool // it is online, with fewer in-sync replicas than min.insync.replicas
	AtMinISR        bool // it is online, with exactly min.insync.replicas in sync

	// WithOverrides selects the topics that have config overrides. It leaves out their partitions,
	// unless one of the health conditions is set.
	WithOverrides bool

	// Where is a further condition that every partition must meet. It may be nil.
	Where func(query.Partition) bool

	// MinISR supplies min.insync.replicas to Where, UnderMinISR and AtMinISR. The last two assume 1
	// if the value is unknown.
	MinISR *model.MinISR
}

// selectsPartitions reports whether f has any condition on individual partitions.
func (f TopicFilter) selectsPartitions() bool { return f.selectsByHealth() || f.Where != nil }

func (f TopicFilter) selectsByHealth() bool {
	return f.Unavailable || f.UnderReplicated || f.UnderMinISR || f.AtMinISR
}

// matchesName reports whether a topic's name passes the filter.
func (f TopicFilter) matchesName(topic string) bool {
	isExcluded := f.ExcludeInternal && model.IsInternalTopic(topic)
	return (f.Match == nil || f.Match(topic)) && !isExcluded
}

// matchesPartition reports whether p, which is partition n of topic, passes the filter.
func (f TopicFilter) matchesPartition(topic state.TopicStatus, n int32, p *model.Partition) bool {
	if f.Where != nil {
		row := query.Partition{Partition: p, Name: model.TP(topic.Name, n), Deleting: topic.Deleting, MinISR: f.MinISR}
		if !f.Where(row) {
			return false
		}
	}
	if !f.selectsByHealth() {
		return !f.WithOverrides
	}

	return f.matchesMinISR(topic, p) ||
		(f.Unavailable && isUnavailable(p)) ||
		(f.UnderReplicated && isUnderReplicated(p))
}

// matchesMinISR reports whether UnderMinISR or AtMinISR selects p. Neither applies to a topic that
// is being deleted.
func (f TopicFilter) matchesMinISR(topic state.TopicStatus, p *model.Partition) bool {
	wanted := f.UnderMinISR || f.AtMinISR
	if !wanted || !p.IsOnline() || topic.Deleting {
		return false
	}

	inSync := len(p.ISR())
	required := max(f.MinISR.Of(topic.Name, p), 1)
	return (f.UnderMinISR && inSync < required) || (f.AtMinISR && inSync == required)
}

// isUnderReplicated reports whether p is under-replicated. Like kafka-topics.sh, it also considers
// offline partitions.
func isUnderReplicated(p *model.Partition) bool {
	return p.Leadership == nil || len(p.Leadership.ISR) < len(p.SyncReplicas()) || p.IsUnderReplicated()
}

// topicsToDescribe returns the topics that have a znode and match the filter. If the filter selects
// partitions, topics with no matching partition are skipped.
func (f TopicFilter) topicsToDescribe(s *state.Cluster) iter.Seq2[state.TopicStatus, *model.Topic] {
	return func(yield func(state.TopicStatus, *model.Topic) bool) {
		for status := range s.Topics() {
			if !status.Exists || !f.matchesName(status.Name) {
				continue
			}
			if f.WithOverrides && len(s.Configs(status.Name)) == 0 {
				continue
			}
			t := s.View().Topic(status.Name)
			if f.selectsPartitions() && !f.matchesAnyPartition(status, t) {
				continue
			}

			if !yield(status, t) {
				return
			}
		}
	}
}

func (f TopicFilter) matchesAnyPartition(status state.TopicStatus, t *model.Topic) bool {
	for n, p := range t.Partitions() {
		if f.matchesPartition(status, n, p) {
			return true
		}
	}
	return false
}
