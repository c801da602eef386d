package migrate

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/cluster/state"
	"kstate/internal/kafka/client"
	"kstate/model"
	"kstate/model/znode"
)

// In dual-write mode, the KRaft controller sends metadata to the brokers that still run in ZooKeeper
// mode. If that fails, nothing shows in ZooKeeper, but the next broker that stops leaves its
// partitions without a leader. So kstate asks each such broker for its metadata, and looks at:
//
//   - the controller that the broker names, which shows whether any KRaft controller has reached it;
//   - the topics that changed last in ZooKeeper, which show whether the broker lags;
//   - the topics that the present controller has created, which prove that it reaches the broker.

// A MetadataSync says whether a ZooKeeper-mode broker is receiving metadata from the KRaft
// controller that has taken over.
type MetadataSync int

const (
	SyncNotQueried   MetadataSync = iota
	SyncQueryFailed               // a request for metadata has failed
	SyncConfirmed                 // the broker lists a topic that the present controller has created
	SyncNeverStarted              // no KRaft controller has reached it since it started
	SyncLagging                   // it lacks a change that ZooKeeper has had for usualDelay
	SyncOutdated                  // it lacks a change that ZooKeeper has had for metadataSyncTime
	SyncUnproven                  // it is up to date, but nothing shows that the present controller reaches it
)

const (
	// syncQueryTimeout is how long the queries of one broker may take.
	syncQueryTimeout = 15 * time.Second
	// metadataSyncTime is how long a change may take to reach a broker. A request to one that has just
	// restarted first runs into controller.socket.timeout.ms, which is 30 s.
	metadataSyncTime = 45 * time.Second
	// usualDelay is how long a change normally takes to reach a broker.
	usualDelay = 2 * time.Second
	// sampledTopics is how many topics are compared for each set in recentChanges.
	sampledTopics = 5
	// controllerSamples is how often a broker is asked for the controller. With two brokers, the
	// chance of getting the same one every time is 1 in 500 million.
	controllerSamples = 30
)

// leaderEpochs holds leader epochs by topic and partition.
type leaderEpochs map[string]map[int32]int32

// recentChanges holds the latest topic changes in ZooKeeper, which are compared with a broker's
// metadata to see whether it is up to date.
type recentChanges struct {
	recent  leaderEpochs // the latest changes that are at least usualDelay old
	settled leaderEpochs // the latest changes that are at least metadataSyncTime old

	created leaderEpochs          // topics created since the current controller took over, without epochs
	ids     map[string]model.Uuid // the IDs of the created topics
}

func recentChangesOf(s *state.Cluster) *recentChanges {
	changes := &recentChanges{
		recent:  lastChanged(s, usualDelay),
		settled: lastChanged(s, metadataSyncTime),
		created: createdInThisEpoch(s),
		ids:     map[string]model.Uuid{},
	}
	for name := range changes.created {
		changes.ids[name] = s.View().Topic(name).ID
	}
	return changes
}

// markStaleTopics changes a broker's response so that a created topic counts as unknown if the
// broker lists an earlier topic of the same name.
func (changes *recentChanges) markStaleTopics(response *kmsg.MetadataResponse) {
	for i, t := range response.Topics {
		if changes.listsCreated(t) && t.TopicID != changes.ids[*t.Topic] {
			response.Topics[i].ErrorCode = int16(model.ErrUnknownTopicOrPartition)
		}
	}
}

// listsCreated reports whether t shows that a broker knows one of the created topics. An entry with
// an error, such as a denial, is no proof.
func (changes *recentChanges) listsCreated(t kmsg.MetadataResponseTopic) bool {
	return t.Topic != nil && changes.created[*t.Topic] != nil && t.ErrorCode == 0
}

// createdInThisEpoch returns the newest topics that were created since /controller last changed.
// Only those prove that the present controller reaches a broker. The broker keeps what an earlier
// controller has sent, and a new controller may rewrite a state znode without changing it.
// Kafka: KRaftMigrationDriver.MetadataChangeEvent, KRaftMigrationZkWriter.handleTopicsSnapshot.
func createdInThisEpoch(s *state.Cluster) leaderEpochs {
	claim, _ := s.Znode(znode.ControllerPath)
	var names []string
	for t := range s.View().Topics() {
		if s.TopicCzxid(t.Name) > claim.Stat.Mzxid {
			names = append(names, t.Name)
		}
	}
	slices.SortFunc(names, func(a, b string) int { return cmp.Compare(s.TopicCzxid(b), s.TopicCzxid(a)) })

	created := leaderEpochs{}
	for _, name := range names[:min(len(names), sampledTopics)] {
		created[name] = map[int32]int32{}
	}
	return created
}

// lastChanged returns the leader epochs of the topics that changed last, among those that have been
// unchanged for at least quiet.
func lastChanged(s *state.Cluster, quiet time.Duration) leaderEpochs {
	var topics []*model.Topic
	for t := range s.View().Topics() {
		if age, known := s.Age(s.StateWrittenAt(t.Name)); known && age >= quiet {
			topics = append(topics, t)
		}
	}
	slices.SortStableFunc(topics, func(a, b *model.Topic) int { return cmp.Compare(s.StateWrittenAt(b.Name), s.StateWrittenAt(a.Name)) })

	epochs := leaderEpochs{}
	for _, t := range topics[:min(len(topics), sampledTopics)] {
		epochs[t.Name] = map[int32]int32{}
		for n, p := range t.Partitions() {
			if p.Leadership != nil {
				epochs[t.Name][n] = p.Leadership.LeaderEpoch
			}
		}
	}
	return epochs
}

// queryMetadataSync sets MetadataSync for each broker in ZooKeeper mode. It queries them concurrently.
func queryMetadataSync(ctx context.Context, c *client.Client, nodes map[int32]*Node, changes *recentChanges) {
	var all sync.WaitGroup
	for _, n := range nodes {
		if n.Mode == ZooKeeperMode || n.Mode == HybridMode {
			all.Go(func() { n.MetadataSync = queryMetadataSyncAt(ctx, c, n.Address, changes) })
		}
	}
	all.Wait()
}

// queryMetadataSyncAt determines the MetadataSync of the broker at address.
func queryMetadataSyncAt(ctx context.Context, c *client.Client, address string, changes *recentChanges) MetadataSync {
	ctx, cancel := context.WithTimeout(ctx, syncQueryTimeout)
	defer cancel()
	node, err := c.At(address)
	if err != nil {
		return SyncQueryFailed
	}
	defer node.Close()

	first, err := newMetadataRequest(changes.recent, changes.settled, changes.created).RequestWith(ctx, node)
	if err != nil {
		return SyncQueryFailed
	}
	changes.markStaleTopics(first)
	switch {
	case first.ControllerID < 0:
		return SyncNeverStarted
	case changes.settled.areAheadOf(first):
		return SyncOutdated
	case len(first.Brokers) < 2: // the test below needs a choice of brokers
		return changes.metadataSyncOf(first)
	}

	// Once a KRaft controller has reached a broker, the broker names a random live broker as the
	// controller, chosen anew for each request. Until then, it always names the same one.
	// Kafka: KafkaApis.handleTopicMetadataRequest.
	for range controllerSamples - 1 {
		next, err := newMetadataRequest().RequestWith(ctx, node)
		if err != nil {
			return SyncQueryFailed
		}
		if next.ControllerID != first.ControllerID {
			return changes.metadataSyncOf(first)
		}
	}
	return SyncNeverStarted
}

// metadataSyncOf classifies the response of a broker that some KRaft controller has reached.
func (changes *recentChanges) metadataSyncOf(response *kmsg.MetadataResponse) MetadataSync {
	switch {
	case changes.recent.areAheadOf(response):
		return SyncLagging
	case slices.ContainsFunc(response.Topics, changes.listsCreated):
		return SyncConfirmed
	}
	return SyncUnproven
}

// newMetadataRequest returns a request for the topics in the given sets. It creates no topic.
func newMetadataRequest(sets ...leaderEpochs) *kmsg.MetadataRequest {
	union := leaderEpochs{}
	for _, topics := range sets {
		maps.Copy(union, topics)
	}

	request := kmsg.NewPtrMetadataRequest()
	request.AllowAutoTopicCreation = false
	request.Topics = []kmsg.MetadataRequestTopic{} // nil would ask for all topics
	for name := range union {
		request.Topics = append(request.Topics, kmsg.MetadataRequestTopic{Topic: &name})
	}
	return request
}

// areAheadOf reports whether a broker's response lacks one of e's topics, or has an older leader
// epoch. During a migration, each change of a leader and each shrinking ISR raises the epoch.
// Kafka: PartitionChangeBuilder.triggerLeaderEpochBumpForIsrShrinkIfNeeded.
func (e leaderEpochs) areAheadOf(response *kmsg.MetadataResponse) bool {
	for _, t := range response.Topics {
		if t.Topic == nil || e[*t.Topic] == nil {
			continue
		}
		if model.KafkaError(t.ErrorCode) == model.ErrUnknownTopicOrPartition {
			return true
		}
		for _, p := range t.Partitions {
			if p.LeaderEpoch >= 0 && p.LeaderEpoch < e[*t.Topic][p.Partition] {
				return true
			}
		}
	}
	return false
}
