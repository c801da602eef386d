package migrate

import (
	"cmp"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

// During a migration, the KRaft controller writes each change to ZooKeeper, and also sends it to the
// brokers that still run in ZooKeeper mode. To see whether a broker receives these changes, kstate
// takes a few topics from ZooKeeper and compares them with the broker's Metadata response. This file
// chooses the topics and makes the comparison.

// A topicSample holds three sets of topics as ZooKeeper shows them. The sets may overlap.
type topicSample struct {
	recent  leaderEpochs // the latest changes that a broker normally has by now
	settled leaderEpochs // the latest changes that a broker must have by now

	created    leaderEpochs          // the newest topics that the active controller created; only the names count
	createdIDs map[string]model.Uuid // their IDs, by name
}

// leaderEpochs is a set of topics, by name, with the leader epoch of each partition. A topic's map
// may be empty, but is never nil.
type leaderEpochs map[string]map[int32]int32

// maxSampledTopics limits the size of each set in a topicSample.
const maxSampledTopics = 5

// sampleTopics chooses the topics to compare with the brokers' metadata.
func sampleTopics(cluster *state.Cluster) *topicSample {
	sample := &topicSample{
		recent:     lastChangedTopics(cluster, usualSyncDelay),
		settled:    lastChangedTopics(cluster, maxSyncDelay),
		created:    leaderEpochs{},
		createdIDs: map[string]model.Uuid{},
	}
	for _, name := range topicsCreatedSinceTakeover(cluster) {
		sample.created[name] = map[int32]int32{}
		sample.createdIDs[name] = cluster.View().Topic(name).ID
	}
	return sample
}

// lastChangedTopics returns the topics whose partition states changed last, among those whose last
// change is at least minAge old.
func lastChangedTopics(cluster *state.Cluster, minAge time.Duration) leaderEpochs {
	var topics []*model.Topic
	for t := range cluster.View().Topics() {
		if age, known := cluster.Age(cluster.StateWrittenAt(t.Name)); known && age >= minAge {
			topics = append(topics, t)
		}
	}
	slices.SortStableFunc(topics, func(a, b *model.Topic) int { // latest first
		return cmp.Compare(cluster.StateWrittenAt(b.Name), cluster.StateWrittenAt(a.Name))
	})

	epochs := leaderEpochs{}
	for _, t := range topics[:min(len(topics), maxSampledTopics)] {
		epochs[t.Name] = map[int32]int32{}
		for number, p := range t.Partitions() {
			if p.Leadership != nil {
				epochs[t.Name][number] = p.Leadership.LeaderEpoch
			}
		}
	}
	return epochs
}

// topicsCreatedSinceTakeover returns the newest topics that were created since the active controller
// wrote /controller. Only those prove that it reaches a broker. A changed topic doesn't: the broker keeps
// what an earlier controller has sent, and a new controller may rewrite a state znode without changing it.
// Kafka: KRaftMigrationDriver.MetadataChangeEvent, KRaftMigrationZkWriter.handleTopicsSnapshot.
func topicsCreatedSinceTakeover(cluster *state.Cluster) []string {
	controllerZnode, _ := cluster.Znode(znode.ControllerPath)
	takeoverZxid := controllerZnode.Stat.Mzxid // 0 if the znode is missing

	var names []string
	for t := range cluster.View().Topics() {
		if cluster.TopicCzxid(t.Name) > takeoverZxid {
			names = append(names, t.Name)
		}
	}
	slices.SortFunc(names, func(a, b string) int { // newest first
		return cmp.Compare(cluster.TopicCzxid(b), cluster.TopicCzxid(a))
	})
	return names[:min(len(names), maxSampledTopics)]
}

// showsCreatedTopic reports whether t, an entry in a broker's metadata, shows that the broker knows one
// of the created topics. An entry with an error, such as a denial, is no proof.
func (sample *topicSample) showsCreatedTopic(t kmsg.MetadataResponseTopic) bool {
	return t.ErrorCode == 0 && sample.created.contains(t)
}

// hideOldIncarnations edits a broker's metadata before it is compared. If a topic was deleted and
// created again, the broker may still list the old one, which has the same name but another ID. Such an
// entry is changed to say that the broker doesn't know the topic.
func (sample *topicSample) hideOldIncarnations(metadata *kmsg.MetadataResponse) {
	for i, t := range metadata.Topics {
		if sample.showsCreatedTopic(t) && t.TopicID != sample.createdIDs[*t.Topic] {
			metadata.Topics[i].ErrorCode = int16(model.ErrUnknownTopicOrPartition)
		}
	}
}

// areAheadOf reports whether a broker's metadata lacks one of the topics, or has an older leader
// epoch. During a migration, each change of a leader and each shrinking ISR raises the epoch.
// Kafka: PartitionChangeBuilder.triggerLeaderEpochBumpForIsrShrinkIfNeeded.
func (epochs leaderEpochs) areAheadOf(metadata *kmsg.MetadataResponse) bool {
	for _, t := range metadata.Topics {
		if !epochs.contains(t) {
			continue
		}
		if model.KafkaError(t.ErrorCode) == model.ErrUnknownTopicOrPartition {
			return true
		}

		inZooKeeper := epochs[*t.Topic]
		for _, p := range t.Partitions {
			hasEpoch := p.LeaderEpoch >= 0
			if hasEpoch && p.LeaderEpoch < inZooKeeper[p.Partition] {
				return true
			}
		}
	}
	return false
}

// contains reports whether the set has a topic with t's name.
func (epochs leaderEpochs) contains(t kmsg.MetadataResponseTopic) bool {
	return t.Topic != nil && epochs[*t.Topic] != nil
}
