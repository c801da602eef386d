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
)

// Hearing is what a broker in ZooKeeper mode shows of the KRaft controller that has taken over.
type Hearing int

const (
	NotAsked   Hearing = iota
	Unanswered         // a request for metadata has failed
	Hears              // or it is up to date, and knows no other broker that it could name
	NeverHeard         // since it has started
	Behind             // it lacks a change that ZooKeeper has had for usualDelay
	Outdated           // the same for hearingTime
)

const (
	// hearingTime is how long a change may take to reach a broker. A request to one that has just restarted first
	// runs into controller.socket.timeout.ms, which is 30 s.
	hearingTime = 45 * time.Second
	// usualDelay is how long that takes as a rule.
	usualDelay = 2 * time.Second
	// witnessTopics is how many of the topics that have changed last are compared.
	witnessTopics = 5
	// draws is how often a broker is asked for the controller. Among two brokers, chance names the same one each
	// time once in 500 million rounds.
	draws = 30
)

// leaderEpochs are those of some topics, by partition.
type leaderEpochs map[string]map[int32]int32

// witnesses are the changes that brokers are asked about.
type witnesses struct{ recent, settled leaderEpochs }

func witnessesOf(s *state.Cluster) *witnesses {
	return &witnesses{recent: lastChanged(s, usualDelay), settled: lastChanged(s, hearingTime)}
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
	for _, t := range topics[:min(len(topics), witnessTopics)] {
		epochs[t.Name] = map[int32]int32{}
		for n, p := range t.Partitions() {
			if p.Leadership != nil {
				epochs[t.Name][n] = p.Leadership.LeaderEpoch
			}
		}
	}
	return epochs
}

// askHearing asks all brokers in ZooKeeper mode at once.
func askHearing(ctx context.Context, c *client.Client, nodes map[int32]*Node, w *witnesses) {
	var all sync.WaitGroup
	for _, n := range nodes {
		if n.Mode == ZooKeeperMode || n.Mode == HybridMode {
			all.Go(func() { n.Hearing = hearingAt(ctx, c, n.Address, w) })
		}
	}
	all.Wait()
}

// hearingAt goes by the controller that a broker names to clients. Once it has heard from a KRaft controller, that is
// any live broker, drawn anew for each request. Kafka: KafkaApis.handleTopicMetadataRequest.
func hearingAt(ctx context.Context, c *client.Client, address string, w *witnesses) Hearing {
	ctx, cancel := context.WithTimeout(ctx, logTimeout)
	defer cancel()
	node, err := c.At(address)
	if err != nil {
		return Unanswered
	}
	defer node.Close()
	first, err := metadataOf(w.recent, w.settled).RequestWith(ctx, node)
	switch {
	case err != nil:
		return Unanswered
	case first.ControllerID < 0:
		return NeverHeard
	case w.settled.areAheadOf(first):
		return Outdated
	case len(first.Brokers) < 2 && w.recent.areAheadOf(first):
		return Behind
	case len(first.Brokers) < 2:
		return Hears
	}
	for range draws - 1 {
		next, err := metadataOf().RequestWith(ctx, node)
		switch {
		case err != nil:
			return Unanswered
		case next.ControllerID == first.ControllerID:
		case w.recent.areAheadOf(first):
			return Behind
		default:
			return Hears
		}
	}
	return NeverHeard
}

// metadataOf creates no topic.
func metadataOf(sets ...leaderEpochs) *kmsg.MetadataRequest {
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

// hearing lists the brokers that do not follow the KRaft controller. That is a danger once they have had the time.
func (j *judge) hearing() {
	if !j.is(DualWrite) {
		return
	}
	overdue := false
	for _, name := range j.brokers(ZooKeeperMode, HybridMode) {
		id, _ := model.ParseID(name)
		switch h := j.Nodes[id].Hearing; h {
		case Unanswered:
			j.notKnown("whether broker %d hears from the KRaft controller: it does not answer a request for metadata", id)
		case NeverHeard, Behind, Outdated:
			j.st.NotTold = append(j.st.NotTold, name)
			overdue = overdue || h != Behind && j.hasLasted(hearingTime, j.writtenAt(model.ControllerPath), j.Cluster.RegisteredAt(id))
		}
	}
	if overdue {
		j.suspect(NotHeard)
	}
}

// notTold says which brokers do not follow the controller.
func (st *Status) notTold() string {
	verb := " do"
	if len(st.NotTold) == 1 {
		verb = " does"
	}
	return naming(st.NotTold) + verb + " not hear from the KRaft controller"
}
