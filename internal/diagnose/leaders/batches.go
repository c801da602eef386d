package leaders

import (
	"slices"
	"time"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// Pace controls how fast a Rollout proceeds.
type Pace struct {
	BatchSize int           // partitions per batch; 0 selects ElectionBatch or ReorderBatch
	Pause     time.Duration // the wait between two batches
}

// The default pace. The controller handles nothing else during a batch. It can elect a whole batch
// in a few round trips to ZooKeeper, but needs several for each partition that it reorders.
const (
	ElectionBatch = 1000
	ReorderBatch  = 200
	DefaultPause  = 500 * time.Millisecond
)

// maxBatchBytes keeps each transaction well below ZooKeeper's limit of 1 MB (jute.maxbuffer).
const maxBatchBytes = 800_000

// Upper bounds for the size of a batch's transaction, not counting the topic names.
const (
	bytesPerPartition = 50
	bytesPerReplica   = 11
	bytesPerTopic     = 400 // a version check, whose path includes the chroot
)

// Batches splits changes into batches no larger than the given size. A size of 0 selects the
// default. It makes batches smaller where needed to fit ZooKeeper's request size limit.
func Batches(changes []command.LeaderChange, size int) (batches [][]command.LeaderChange) {
	if size == 0 {
		size = ElectionBatch
		if Reorders(changes) {
			size = ReorderBatch
		}
	}

	for len(changes) > 0 {
		n := firstBatchLen(changes, size)
		batches = append(batches, changes[:n:n])
		changes = changes[n:]
	}
	return batches
}

// firstBatchLen returns how many of the leading changes fit in one batch.
func firstBatchLen(changes []command.LeaderChange, size int) int {
	n, bytes := 0, 0
	for n < min(size, len(changes)) && bytes < maxBatchBytes {
		c := &changes[n]
		bytes += bytesPerPartition + len(c.Topic) + bytesPerReplica*len(c.To)
		if n == 0 || changes[n-1].Topic != c.Topic {
			bytes += bytesPerTopic + len(c.Topic)
		}
		n++
	}
	return n
}

// Elects reports whether any of the changes includes an election.
func Elects(changes []command.LeaderChange) bool {
	return slices.ContainsFunc(changes, func(c command.LeaderChange) bool { return c.Election != noElection })
}

// Reorders reports whether any of the changes reorders replicas.
func Reorders(changes []command.LeaderChange) bool {
	return slices.ContainsFunc(changes, func(c command.LeaderChange) bool { return c.Reorders() })
}

// Targets returns the sorted IDs of the brokers that the changes make leaders, either immediately
// or through automatic leader rebalancing.
func Targets(changes []command.LeaderChange) (ids []int32) {
	for i := range changes {
		switch c := &changes[i]; {
		case c.Election == model.OfflineUncleanStrategy:
			ids = append(ids, c.Leader)
		case c.Election != noElection || c.To[0] != c.From[0]:
			ids = append(ids, c.To[0])
		}
	}
	slices.Sort(ids)
	return model.Without(slices.Compact(ids), []int32{model.NoLeader})
}

// OfElection converts a previewed election into a LeaderChange that keeps the replica order. If the
// election is expected to fail, the change keeps the old leader.
func OfElection(v *model.View, s model.Strategy, r *model.PreviewResult) command.LeaderChange {
	replicas := v.Assignment(r.TopicPartition).Replicas
	change := command.LeaderChange{
		TopicPartition: r.TopicPartition,
		From:           replicas,
		To:             replicas,
		OldLeader:      r.OldLeader,
		Leader:         r.OldLeader,
		Election:       s,
	}
	if r.Error == model.ErrNone {
		change.Leader = r.Verdict.Leader
		change.Unclean = r.Verdict.Unclean
	}
	return change
}

// ReorderRequest builds the AlterPartitionReassignments request for the replica orders in list.
func ReorderRequest(list []znode.PartitionReassignment) *model.AlterPartitionReassignments {
	request := &model.AlterPartitionReassignments{}
	for i := range list {
		target := model.ReassignmentTarget{TopicPartition: list[i].TopicPartition, Target: list[i].Replicas}
		request.Partitions = append(request.Partitions, target)
	}
	return request
}
