package facts

import (
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/frame"
)

// A healthLevel classifies a partition by its worst problem. Lower levels are worse and sort first.
type healthLevel int

const (
	offline         healthLevel = iota
	rejectingWrites             // it has a leader, but at least acks=all writes fail
	healthUnknown
	beingDeleted
	underReplicated
	healthy
)

// problemCounts holds a number of partitions for each level other than healthy.
type problemCounts [healthy]int

// A PartitionRanking orders partitions by the severity of their problems. It uses a fixed health
// assessment, so that rows stay in place while the cluster changes. The list of unhealthy
// partitions is built lazily as the operator scrolls, and is cached. A nil ranking treats all
// partitions as healthy.
type PartitionRanking struct {
	assessment *finding.Attention // only View and Services are set

	// unhealthy holds the unhealthy partitions that have been loaded so far, worst first. Loading
	// makes one pass over the troubled topics for each level, and resumes at nextLevel and nextTopic.
	unhealthy []model.TopicPartition
	nextLevel healthLevel
	nextTopic int // index into Services.Troubled
}

// RankPartitions returns a ranking based on f's health assessment, or nil if no topic is known to
// have a problem.
func RankPartitions(f *frame.Frame) *PartitionRanking {
	if len(WorstFirst(f).Troubled()) == 0 {
		return nil
	}

	// A list may keep its ranking for a long time, so don't hold on to the rest of f.Attention.
	assessment := &finding.Attention{View: f.Attention.View, Services: f.Attention.Services}
	return &PartitionRanking{assessment: assessment}
}

// services returns the assessment's summaries by topic, or nil if r is nil.
func (r *PartitionRanking) services() *finding.Services {
	if r == nil {
		return nil
	}
	return r.assessment.Services
}

// countProblems counts a topic's unhealthy partitions without visiting them. An under-replicated
// partition that also has a worse problem is counted under both levels.
func (r *PartitionRanking) countProblems(topic string) problemCounts {
	summary := r.services().Topic(topic)

	// The summary's counts are all zero for a topic that is being deleted.
	isTroubled := summary.Rank > 0
	if isTroubled && r.assessment.View.IsQueued(topic) {
		return problemCounts{beingDeleted: r.assessment.View.Topic(topic).PartitionCount()}
	}

	return problemCounts{
		offline:         summary.Counts[finding.ServiceOffline],
		rejectingWrites: summary.Counts.Refusing(),
		healthUnknown:   summary.Counts[finding.ServiceUnknown],
		underReplicated: summary.UnderReplicated,
	}
}

// healthOf returns the level that tp had at the time of the assessment.
func (r *PartitionRanking) healthOf(tp model.TopicPartition) healthLevel {
	if r.countProblems(tp.Topic) == (problemCounts{}) {
		return healthy
	}

	p := r.assessment.View.Partition(tp)
	service := r.assessment.Service(tp)
	switch {
	case p == nil || p.Assignment == nil:
		// The partition was created after the assessment.
		return healthy
	case r.assessment.View.IsQueued(tp.Topic):
		return beingDeleted
	case service == finding.ServiceOffline:
		return offline
	case service >= finding.ServiceNoAcksAll:
		return rejectingWrites
	case service == finding.ServiceUnknown:
		return healthUnknown
	case p.IsUnderReplicated():
		return underReplicated
	}
	return healthy
}

// partitionsWith returns the topic's partitions at the given level, which must not be healthy.
func (r *PartitionRanking) partitionsWith(topic string, level healthLevel) []model.TopicPartition {
	if r.countProblems(topic)[level] == 0 {
		return nil
	}

	var partitions []model.TopicPartition
	for n := range r.assessment.View.Topic(topic).Partitions() {
		if tp := model.TP(topic, n); r.healthOf(tp) == level {
			partitions = append(partitions, tp)
		}
	}
	return partitions
}

// loadThrough extends r.unhealthy until it has index i. It returns false if there aren't that many
// unhealthy partitions.
func (r *PartitionRanking) loadThrough(i int) bool {
	if r == nil {
		return false
	}

	topics := r.services().Troubled
	for i >= len(r.unhealthy) && r.nextLevel < healthy {
		r.unhealthy = append(r.unhealthy, r.partitionsWith(topics[r.nextTopic], r.nextLevel)...)

		r.nextTopic++
		if r.nextTopic == len(topics) {
			r.nextTopic = 0
			r.nextLevel++
		}
	}
	return i < len(r.unhealthy)
}
