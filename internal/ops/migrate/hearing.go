package migrate

import (
	"cmp"
	"context"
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
	HearingUnknown Hearing = iota
	Hears
	NeverHeard // since it has started
	Outdated   // it lacks a change that ZooKeeper has had for hearingTime, or does not know the active controller
)

const (
	// hearingTime is how long a change may take to reach a broker. A request to one that has just restarted first
	// runs into controller.socket.timeout.ms, which is 30 s.
	hearingTime = 45 * time.Second
	// forwardTime is how long a broker may take to get an answer from the controller.
	forwardTime = 5 * time.Second
	// witnessTopics is how many of the topics that have changed last are compared.
	witnessTopics = 5
	// draws is how often a broker is asked for the controller. Among two brokers, chance names the same one each
	// time once in 500 million rounds.
	draws = 30
)

// leaderEpochs are those of some topics, by partition.
type leaderEpochs map[string]map[int32]int32

// settledEpochs are from the topics that have changed last, among those of which every broker should have heard.
func settledEpochs(s *state.Cluster) leaderEpochs {
	var settled []*model.Topic
	for t := range s.View().Topics() {
		if age, known := s.Age(s.StateWrittenAt(t.Name)); known && age >= hearingTime {
			settled = append(settled, t)
		}
	}
	slices.SortStableFunc(settled, func(a, b *model.Topic) int { return cmp.Compare(s.StateWrittenAt(b.Name), s.StateWrittenAt(a.Name)) })
	epochs := leaderEpochs{}
	for _, t := range settled[:min(len(settled), witnessTopics)] {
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
func askHearing(ctx context.Context, c *client.Client, nodes map[int32]*Node, settled leaderEpochs) {
	var all sync.WaitGroup
	for _, n := range nodes {
		if n.Mode == ZooKeeperMode || n.Mode == HybridMode {
			all.Go(func() { n.Hearing = hearingAt(ctx, c, n.Address, settled) })
		}
	}
	all.Wait()
}

// hearingAt goes by the controller that a broker names to clients. Once it has heard from a KRaft controller, that is
// any live broker, drawn anew for each request. Kafka: KafkaApis.handleTopicMetadataRequest.
func hearingAt(ctx context.Context, c *client.Client, address string, settled leaderEpochs) Hearing {
	ctx, cancel := context.WithTimeout(ctx, logTimeout)
	defer cancel()
	node, err := c.At(address)
	if err != nil {
		return HearingUnknown
	}
	defer node.Close()
	first, err := metadataOf(settled).RequestWith(ctx, node)
	switch {
	case err != nil:
		return HearingUnknown
	case first.ControllerID < 0:
		return NeverHeard
	case settled.areAheadOf(first):
		return Outdated
	case len(first.Brokers) < 2:
		return HearingUnknown
	}
	for range draws - 1 {
		next, err := metadataOf(nil).RequestWith(ctx, node)
		if err != nil {
			return HearingUnknown
		}
		if next.ControllerID != first.ControllerID {
			return forwards(ctx, node)
		}
	}
	return NeverHeard
}

// forwards tells whether a broker knows which controller is active now. It passes this question on to the one that it
// has last heard from, and repeats that for as long as it is refused. Kafka: NodeToControllerRequestThread.handleResponse.
func forwards(ctx context.Context, node *client.Node) Hearing {
	ctx, cancel := context.WithTimeout(ctx, forwardTime)
	defer cancel()
	q := kmsg.NewPtrListPartitionReassignmentsRequest()
	q.Topics = []kmsg.ListPartitionReassignmentsRequestTopic{}
	if _, err := q.RequestWith(ctx, node); err != nil && ctx.Err() != nil {
		return Outdated
	}
	return Hears
}

// metadataOf creates no topic.
func metadataOf(topics leaderEpochs) *kmsg.MetadataRequest {
	q := kmsg.NewPtrMetadataRequest()
	q.AllowAutoTopicCreation = false
	q.Topics = []kmsg.MetadataRequestTopic{}
	for name := range topics {
		q.Topics = append(q.Topics, kmsg.MetadataRequestTopic{Topic: &name})
	}
	return q
}

// areAheadOf tells whether a broker lacks a topic or a change of it. During a migration, each change of a leader and
// each shrinking ISR raises the epoch. Kafka: PartitionChangeBuilder.triggerLeaderEpochBumpForIsrShrinkIfNeeded.
func (e leaderEpochs) areAheadOf(told *kmsg.MetadataResponse) bool {
	for _, t := range told.Topics {
		if t.Topic == nil {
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
		if h := j.Nodes[id].Hearing; h == NeverHeard || h == Outdated {
			j.st.NotTold = append(j.st.NotTold, name)
			overdue = overdue || j.hasLasted(hearingTime, j.writtenAt(model.ControllerPath), j.Cluster.RegisteredAt(id))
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
