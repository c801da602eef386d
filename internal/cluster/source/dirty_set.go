package source

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

// A dirtySet tracks the parts of a snapshot that must be reread, because the cluster changed while
// they were being read.
type dirtySet struct {
	brokersOrController bool
	topics              map[string]dirtyLevel // includes the topics of the dirty partitions
	partitions          map[model.TopicPartition]bool
}

// A dirtyLevel says how much of a topic must be reread. Each level includes the ones before it.
type dirtyLevel uint8

const (
	topicClean      dirtyLevel = iota
	topicZnodeDirty            // the topic's own znode and its config
	wholeTopicDirty            // also the states of all its partitions
)

func newDirtySet() *dirtySet {
	return &dirtySet{
		topics:     map[string]dirtyLevel{},
		partitions: map[model.TopicPartition]bool{},
	}
}

func (d *dirtySet) empty() bool { return !d.brokersOrController && len(d.topics) == 0 }

func (d *dirtySet) hasTopic(topic string) bool { return d.topics[topic] != topicClean }

func (d *dirtySet) hasWholeTopic(topic string) bool { return d.topics[topic] == wholeTopicDirty }

func (d *dirtySet) addWholeTopic(topic string) { d.topics[topic] = wholeTopicDirty }

func (d *dirtySet) addTopicZnode(topic string) {
	d.topics[topic] = max(d.topics[topic], topicZnodeDirty)
}

func (d *dirtySet) addPartition(tp model.TopicPartition) {
	d.partitions[tp] = true
	d.addTopicZnode(tp.Topic)
}

// unstablePaths converts d to a sorted state.UnstablePaths. It omits topics at the level
// topicZnodeDirty, but includes their dirty partitions.
func (d *dirtySet) unstablePaths() state.UnstablePaths {
	var paths state.UnstablePaths
	if d.brokersOrController {
		paths = append(paths, znode.BrokerIDsPath)
	}
	for topic := range d.topics {
		if d.hasWholeTopic(topic) {
			paths = append(paths, znode.TopicPath(topic))
		}
	}
	for tp := range d.partitions {
		if !d.hasWholeTopic(tp.Topic) {
			paths = append(paths, znode.TopicPartitionPath(tp))
		}
	}

	slices.Sort(paths)
	return paths
}
