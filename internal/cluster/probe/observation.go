package probe

import (
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// An observation holds one broker's responses from a single pass of queries. It mainly keeps the
// unexpected responses. If the first pass calls for a recheck, Ask makes a second one and compares each
// broker's two observations.
type observation struct {
	unanswered bool // some request got no response at all

	// The broker's metadata, compared with ZooKeeper.
	describedTopics map[string]bool                                  // the topics that it returned
	mismatches      map[model.TopicPartition]state.ReportedPartition // what differs from the znodes
	offlineReplicas map[model.TopicPartition][]int32                 // only those on live brokers
	otherController *int32                                           // its controller ID, if not the one in ZooKeeper

	// The logs on its disks.
	strays          []model.TopicPartition // logs that aren't assigned to it
	sizesMeasuredAt time.Time
	endsKnownAt     time.Time // after it returned its log end offsets, and before the high watermarks

	// The partitions that it should be leading.
	refusals        map[model.TopicPartition]model.KafkaError // the errors of those that it doesn't lead
	highWatermarks  map[model.TopicPartition]int64            // has an entry for each one that it does lead
	uncommittedEnds map[model.TopicPartition]int64            // log end offsets above the high watermark
	stableOffsets   map[model.TopicPartition]int64            // last stable offsets below the high watermark
	oldTransactions map[model.TopicPartition]state.Transaction

	// commits holds each partition's highest committed offset among the groups that it coordinates.
	commits map[model.TopicPartition]commit

	// lags holds how far behind its out-of-sync replicas are.
	lags map[model.TopicPartition]followerLag
	// midwayEnds holds log end offsets read between the two passes, for the partitions on which it
	// is a lagging follower or the leader of one.
	midwayEnds foundOffsets
}

func newObservation() *observation {
	return &observation{
		describedTopics: map[string]bool{},
		mismatches:      map[model.TopicPartition]state.ReportedPartition{},
		offlineReplicas: map[model.TopicPartition][]int32{},
		refusals:        map[model.TopicPartition]model.KafkaError{},
		highWatermarks:  map[model.TopicPartition]int64{},
		uncommittedEnds: map[model.TopicPartition]int64{},
		stableOffsets:   map[model.TopicPartition]int64{},
		oldTransactions: map[model.TopicPartition]state.Transaction{},
		commits:         map[model.TopicPartition]commit{},
		lags:            map[model.TopicPartition]followerLag{},
	}
}

// agreesWithZnodes reports whether the broker returned metadata for tp's topic, and no mismatch was
// found for tp.
func (o *observation) agreesWithZnodes(tp model.TopicPartition) bool {
	_, differs := o.mismatches[tp]
	return o.describedTopics[tp.Topic] && !differs
}
