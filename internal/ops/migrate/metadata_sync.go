package migrate

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/cluster/state"
	"kstate/internal/kafka/client"
	"kstate/model"
)

// A MetadataSync says whether a ZooKeeper-mode broker is receiving metadata from the KRaft
// controller that has taken over.
type MetadataSync int

const (
	SyncNotQueried   MetadataSync = iota
	SyncQueryFailed               // a request for metadata has failed
	SyncConfirmed                 // it lists a topic that the present controller has created
	SyncNeverStarted              // since it has started
	SyncLagging                   // it lacks a change that ZooKeeper has had for usualDelay
	SyncOutdated                  // the same for metadataSyncTime
	SyncUnproven                  // it is up to date, but nothing shows that it has heard from the present controller
)

const (
	// metadataSyncTime is how long a change may take to reach a broker. A request to one that has just restarted first
	// runs into controller.socket.timeout.ms, which is 30 s.
	metadataSyncTime = 45 * time.Second
	// usualDelay is how long that takes as a rule.
	usualDelay = 2 * time.Second
	// sampledTopics is how many of the topics that have changed last are compared.
	sampledTopics = 5
	// controllerSamples is how often a broker is asked for the controller. Among two brokers, chance names the same one each
	// time once in 500 million rounds.
	controllerSamples = 30
)

// leaderEpochs holds leader epochs by topic and partition.
type leaderEpochs map[string]map[int32]int32

// recentChanges holds the latest topic changes in ZooKeeper, which are compared with a broker's
// metadata to see whether it is up to date.
type recentChanges struct {
	recent, settled leaderEpochs
	created         leaderEpochs          // topics created since the current controller took over
	ids             map[string]model.Uuid // the IDs of the created topics
}

func recentChangesOf(s *state.Cluster) *recentChanges {
	w := &recentChanges{recent: lastChanged(s, usualDelay), settled: lastChanged(s, metadataSyncTime), created: createdInThisEpoch(s), ids: map[string]model.Uuid{}}
	for name := range w.created {
		w.ids[name] = s.View().Topic(name).ID
	}
	return w
}

// markStaleTopics marks a created topic as unknown to a broker that lists an earlier topic of the same name.
func (w *recentChanges) markStaleTopics(told *kmsg.MetadataResponse) {
	for i, t := range told.Topics {
		if w.listsCreated(t) && t.TopicID != w.ids[*t.Topic] {
			told.Topics[i].ErrorCode = int16(model.ErrUnknownTopicOrPartition)
		}
	}
}

// listsCreated reports whether a broker lists one of the created topics. An error, such as a denial, is no proof.
func (w *recentChanges) listsCreated(t kmsg.MetadataResponseTopic) bool {
	return t.Topic != nil && w.created[*t.Topic] != nil && t.ErrorCode == 0
}

// createdInThisEpoch takes the newest topics. Only they prove that a broker hears from the present controller: a broker
// keeps what an earlier one has sent, and a new one may write a state znode again without a change.
// Kafka: KRaftMigrationDriver.MetadataChangeEvent, KRaftMigrationZkWriter.handleTopicsSnapshot.
func createdInThisEpoch(s *state.Cluster) leaderEpochs {
	claim, _ := s.Znode(model.ControllerPath)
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

// lastChanged takes the topics that have changed last, among those that have not for some time.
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

// queryMetadataSync asks all brokers in ZooKeeper mode at once.
func queryMetadataSync(ctx context.Context, c *client.Client, nodes map[int32]*Node, w *recentChanges) {
	var all sync.WaitGroup
	for _, n := range nodes {
		if n.Mode == ZooKeeperMode || n.Mode == HybridMode {
			all.Go(func() { n.MetadataSync = queryMetadataSyncAt(ctx, c, n.Address, w) })
		}
	}
	all.Wait()
}

// queryMetadataSyncAt goes by the controller that a broker names to clients. Once it has heard from a KRaft controller, that is
// any live broker, drawn anew for each request. Kafka: KafkaApis.handleTopicMetadataRequest.
func queryMetadataSyncAt(ctx context.Context, c *client.Client, address string, w *recentChanges) MetadataSync {
	ctx, cancel := context.WithTimeout(ctx, logTimeout)
	defer cancel()
	node, err := c.At(address)
	if err != nil {
		return SyncQueryFailed
	}
	defer node.Close()
	first, err := newMetadataRequest(w.recent, w.settled, w.created).RequestWith(ctx, node)
	if err != nil {
		return SyncQueryFailed
	}
	w.markStaleTopics(first)
	switch {
	case first.ControllerID < 0:
		return SyncNeverStarted
	case w.settled.areAheadOf(first):
		return SyncOutdated
	case len(first.Brokers) < 2:
		return w.metadataSyncOf(first)
	}
	for range controllerSamples - 1 {
		next, err := newMetadataRequest().RequestWith(ctx, node)
		switch {
		case err != nil:
			return SyncQueryFailed
		case next.ControllerID != first.ControllerID:
			return w.metadataSyncOf(first)
		}
	}
	return SyncNeverStarted
}

// metadataSyncOf judges a broker that has heard from some KRaft controller.
func (w *recentChanges) metadataSyncOf(told *kmsg.MetadataResponse) MetadataSync {
	switch {
	case w.recent.areAheadOf(told):
		return SyncLagging
	case slices.ContainsFunc(told.Topics, w.listsCreated):
		return SyncConfirmed
	}
	return SyncUnproven
}

// newMetadataRequest creates no topic.
func newMetadataRequest(sets ...leaderEpochs) *kmsg.MetadataRequest {
	q := kmsg.NewPtrMetadataRequest()
	q.AllowAutoTopicCreation = false
	q.Topics = []kmsg.MetadataRequestTopic{}
	all := leaderEpochs{}
	for _, topics := range sets {
		maps.Copy(all, topics)
	}
	for name := range all {
		q.Topics = append(q.Topics, kmsg.MetadataRequestTopic{Topic: &name})
	}
	return q
}

// areAheadOf tells whether a broker lacks a topic or a change of it. During a migration, each change of a leader and
// each shrinking ISR raises the epoch. Kafka: PartitionChangeBuilder.triggerLeaderEpochBumpForIsrShrinkIfNeeded.
func (e leaderEpochs) areAheadOf(told *kmsg.MetadataResponse) bool {
	for _, t := range told.Topics {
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

// checkMetadataSync lists the brokers that do not follow the KRaft controller. That is a danger once they have had the time.
func (b *statusBuilder) checkMetadataSync() {
	if !b.is(DualWrite) {
		return
	}
	b.status.proofTopic = fmt.Sprintf("migration-check-%d", b.kraftOwner.KRaftEpoch)
	overdue := false
	for _, name := range b.status.zooKeeperBrokers() {
		id, _ := model.ParseID(name)
		switch h := b.Nodes[id].MetadataSync; h {
		case SyncQueryFailed:
			b.addNotKnown("whether broker %d hears from the KRaft controller: it does not answer a request for metadata", id)
		case SyncUnproven:
			b.status.Unproven = append(b.status.Unproven, name)
		case SyncNeverStarted, SyncLagging, SyncOutdated:
			b.status.NotTold = append(b.status.NotTold, name)
			overdue = overdue || h != SyncLagging && b.hasLasted(metadataSyncTime, b.modifiedAt(model.ControllerPath), b.Cluster.RegisteredAt(id))
		}
	}
	if overdue {
		b.suspect(NotHeard)
	}
}

// howToProve is for brokers of which it is not known whether they follow the controller.
func (st *Status) howToProve(brokers []string) string {
	replicas := min(len(st.Modes), 3) // with Kafka's default of one, the topic itself would forbid the stop of its broker
	return fmt.Sprintf("create a topic that kstate may describe, to see whether the active KRaft controller reaches %s: "+
		"kafka-topics.sh --bootstrap-server HOST:PORT --create --topic %s --partitions 1 --replication-factor %d", nameBrokers(brokers), st.proofTopic, replicas)
}

// notToldText says which brokers do not follow the controller.
func (st *Status) notToldText() string {
	verb := " do"
	if len(st.NotTold) == 1 {
		verb = " does"
	}
	return nameBrokers(st.NotTold) + verb + " not hear from the KRaft controller"
}
