package model

import (
	"cmp"
	"slices"
)

// Service is what the clients of a partition meet. A greater one is worse.
type Service uint8

// The services.
const (
	ServiceOK      Service = iota
	ServiceAssumed         // it takes writes, unless min.insync.replicas, which is not known, is above the size of its ISR
	ServiceUnknown
	ServiceNoAcksAll // writes with acks=all are refused, or time out
	ServiceRefused   // its leader refuses all clients
	ServiceOffline
)

// Services is the verdict on every partition of a cluster. It never changes. Its methods accept nil.
type Services struct {
	Topics   map[string]TopicService // without those that are entirely well
	Troubled []string                // the topics that need attention, worst first
	Counts   ServiceCounts
}

// ServiceCounts counts partitions by their Service, except for ServiceOK.
type ServiceCounts [ServiceOffline + 1]int

// Refusing is how many have a leader, and take no write with acks=all.
func (c ServiceCounts) Refusing() int { return c[ServiceNoAcksAll] + c[ServiceRefused] }

// TopicService is the verdict on the partitions of a topic. Nothing is counted of one that is being deleted.
type TopicService struct {
	Rank            int // its place in Services.Troubled, from 1; 0 if it has none
	Counts          ServiceCounts
	UnderReplicated int
	FewestInSync    int                // the smallest ISR of the under-replicated partitions
	Partitions      []PartitionService // sorted; without those that have ServiceOK
}

// PartitionService is the verdict on one partition of a topic.
type PartitionService struct {
	Partition int32
	Service   Service
}

// Topic is zero for a topic that is entirely well.
func (s *Services) Topic(name string) TopicService {
	if s == nil {
		return TopicService{}
	}
	return s.Topics[name]
}

// Service is the verdict on a partition. a may be nil.
func (a *Attention) Service(tp TopicPartition) Service {
	if a == nil || a.Services == nil || a.View.Partition(tp) == nil || a.View.IsQueued(tp.Topic) {
		return ServiceUnknown
	}
	list := a.Services.Topic(tp.Topic).Partitions
	i, found := slices.BinarySearchFunc(list, tp.Partition, func(p PartitionService, n int32) int { return cmp.Compare(p.Partition, n) })
	if !found {
		return ServiceOK
	}
	return list[i].Service
}

// InternalLast compares two topics so that Kafka's own come after the others. It is 0 for two of the same kind.
func InternalLast(a, b string) int {
	switch {
	case IsInternalTopic(a) == IsInternalTopic(b):
		return 0
	case IsInternalTopic(a):
		return 1
	}
	return -1
}
