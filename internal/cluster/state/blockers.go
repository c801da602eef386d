package state

import (
	"cmp"
	"fmt"
	"slices"

	"kstate/internal/config"
	"kstate/model"
)

// A BlockerKind is a type of condition that can block a topic's deletion.
type BlockerKind uint8

// The kinds of blockers.
const (
	DownBroker       BlockerKind = iota // a broker that hosts one of the topic's replicas is down
	MovingPartition                     // one of the topic's partitions is being reassigned
	DisabledDeletion                    // delete.topic.enable is false
)

// A Blocker is one condition that is blocking a topic's deletion.
type Blocker struct {
	Kind      BlockerKind
	Broker    int32                // set for DownBroker
	Partition model.TopicPartition // set for MovingPartition
	Switch    string               // set for DisabledDeletion: the name from Cluster.DeletionSwitch
}

// String returns a human-readable name for the blocker, such as "broker 2".
func (b Blocker) String() string {
	switch b.Kind {
	case DownBroker:
		return fmt.Sprintf("broker %d", b.Broker)
	case MovingPartition:
		return "the reassignment of " + b.Partition.String()
	}
	return b.Switch
}

// Code returns a machine-readable name for the blocker, in the form broker:N, reassignment:T-P or
// config:delete.topic.enable.
func (b Blocker) Code() string {
	switch b.Kind {
	case DownBroker:
		return fmt.Sprintf("broker:%d", b.Broker)
	case MovingPartition:
		return "reassignment:" + b.Partition.String()
	}
	return "config:" + config.DeleteTopicEnable
}

// Blockers returns the conditions that are blocking a topic's pending deletion. Brokers that are
// down come first, sorted by ID.
func (s *Cluster) Blockers(topic string) []Blocker {
	entry := s.findTopic(topic)
	if entry == nil || len(s.ineligibleReasons(entry)) == 0 {
		return nil
	}
	if on, name := s.DeletionSwitch(); !on {
		return []Blocker{{Kind: DisabledDeletion, Switch: name}}
	}

	var brokers, moves []Blocker
	for n, p := range s.cluster.Topic(topic).Partitions() {
		for _, r := range p.Replicas {
			if r.State == model.OfflineReplica {
				brokers = append(brokers, Blocker{Kind: DownBroker, Broker: r.Broker})
			}
		}
		if p.Reassigning {
			moves = append(moves, Blocker{Kind: MovingPartition, Partition: model.TP(topic, n)})
		}
	}

	// List each broker once, even if it has several offline replicas.
	slices.SortFunc(brokers, func(a, b Blocker) int { return cmp.Compare(a.Broker, b.Broker) })
	return append(slices.Compact(brokers), moves...)
}

// BlockedBy returns the Code of each of the topic's Blockers.
func (s *Cluster) BlockedBy(topic string) (codes []string) {
	for _, b := range s.Blockers(topic) {
		codes = append(codes, b.Code())
	}
	return codes
}
