package finding

import (
	"cmp"
	"slices"

	"kstate/model"
)

// A Service describes how well a partition is serving its clients. Higher values are worse.
type Service uint8

// The service levels, from best to worst.
const (
	ServiceOK        Service = iota // the partition serves its clients normally
	ServiceAssumed                  // presumed to accept writes, but min.insync.replicas is unknown
	ServiceUnknown                  // kstate can't tell
	ServiceNoAcksAll                // acks=all writes are rejected or time out
	ServiceRefused                  // the leader rejects all clients
	ServiceOffline                  // the partition is offline
)

// Services holds the service level of every partition in a cluster. It is immutable, and its
// methods accept a nil receiver.
type Services struct {
	Topics   map[string]TopicService // by topic name; omits fully healthy topics
	Troubled []string                // topics that need attention, worst first
	Counts   ServiceCounts           // across all topics
}

// ServiceCounts holds the number of partitions at each level, indexed by Service. Partitions with
// ServiceOK aren't counted.
type ServiceCounts [ServiceOffline + 1]int

// Refusing returns the number of partitions that have a leader but don't accept acks=all writes.
func (c ServiceCounts) Refusing() int { return c[ServiceNoAcksAll] + c[ServiceRefused] }

// A TopicService summarizes the service levels of a topic's partitions. All counts are zero for a
// topic that is being deleted.
type TopicService struct {
	Rank   int // 1-based position in Services.Troubled; 0 if not listed
	Counts ServiceCounts

	UnderReplicated int // number of under-replicated partitions
	FewestInSync    int // smallest ISR size among the under-replicated partitions

	Partitions []PartitionService // sorted; omits partitions with ServiceOK
}

// A PartitionService holds the service level of one partition in a topic.
type PartitionService struct {
	Partition int32
	Service   Service
}

// Topic returns the summary for the named topic, or the zero value if the topic is fully healthy.
func (s *Services) Topic(name string) TopicService {
	if s == nil {
		return TopicService{}
	}
	return s.Topics[name]
}

// Service returns the service level of tp. It returns ServiceUnknown if the partition is unknown or
// being deleted, or if the receiver is nil.
func (a *Attention) Service(tp model.TopicPartition) Service {
	if a == nil || a.Services == nil {
		return ServiceUnknown
	}
	if a.View.Partition(tp) == nil || a.View.IsQueued(tp.Topic) {
		return ServiceUnknown
	}

	// A topic's summary lists only the partitions that aren't OK.
	degraded := a.Services.Topic(tp.Topic).Partitions
	i, found := slices.BinarySearchFunc(degraded, tp.Partition, func(p PartitionService, n int32) int {
		return cmp.Compare(p.Partition, n)
	})
	if !found {
		return ServiceOK
	}
	return degraded[i].Service
}

// InternalLast compares two topic names so that Kafka's internal topics sort last. It returns 0 if
// both or neither are internal.
func InternalLast(a, b string) int {
	switch {
	case model.IsInternalTopic(a) == model.IsInternalTopic(b):
		return 0
	case model.IsInternalTopic(a):
		return 1
	}
	return -1
}
