package probe

import (
	"context"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// firstReliableEpochVersion is the version of Metadata in Kafka 2.4. In earlier releases, a
// reassignment raises the leader epoch without updating the brokers' metadata (KAFKA-9212).
// Kafka: MetadataResponse.hasReliableLeaderEpochs.
const firstReliableEpochVersion = 9

// partitionMetadata is the part of a Metadata response that is about one partition.
type partitionMetadata = kmsg.MetadataResponseTopicPartition

// metadataRequest returns a Metadata request for exactly the given topics, even if there are none.
func metadataRequest(topics []string) *kmsg.MetadataRequest {
	req := kmsg.NewPtrMetadataRequest()
	req.AllowAutoTopicCreation = false
	req.Topics = make([]kmsg.MetadataRequestTopic, len(topics))
	for i := range topics {
		req.Topics[i].Topic = &topics[i]
	}
	return req
}

// allTopicsRequest returns a Metadata request for all topics. The broker silently omits those that
// kstate may not describe.
func allTopicsRequest() *kmsg.MetadataRequest {
	req := metadataRequest(nil)
	req.Topics = nil // an empty list would request none
	return req
}

// metadata returns b's response to req, or nil if the request fails.
func (b *broker) metadata(ctx context.Context, req *kmsg.MetadataRequest) *kmsg.MetadataResponse {
	// Before Kafka 2.8, a broker tries to create an internal topic that it doesn't know, whatever the
	// request allows. Until it has heard from a controller, that fails with an error in its log. So
	// check first that it has any metadata. Kafka: KafkaApis.getTopicMetadata.
	isInternal := func(t kmsg.MetadataRequestTopic) bool { return model.IsInternalTopic(*t.Topic) }
	if b.Oldest < model.IBP_2_8_IV0 && slices.ContainsFunc(req.Topics, isInternal) {
		resp := b.sendMetadata(ctx, metadataRequest(nil))
		if resp == nil {
			return nil
		}

		// A broker that knows no brokers knows no topics either, so fill in the response for it.
		if len(resp.Brokers) == 0 {
			for _, t := range req.Topics {
				resp.Topics = append(resp.Topics, kmsg.MetadataResponseTopic{
					Topic:     t.Topic,
					ErrorCode: int16(model.ErrUnknownTopicOrPartition),
				})
			}
			return resp
		}
	}
	return b.sendMetadata(ctx, req)
}

func (b *broker) sendMetadata(ctx context.Context, req *kmsg.MetadataRequest) *kmsg.MetadataResponse {
	var resp *kmsg.MetadataResponse
	ok := b.ask(ctx, state.AboutLeaders, func(ctx context.Context) (err error) {
		resp, err = req.RequestWith(ctx, b.node)
		return err
	})
	if !ok {
		return nil
	}
	return resp
}

// askMetadata requests b's metadata for topics and records where it differs from ZooKeeper.
func (r *round) askMetadata(ctx context.Context, b *broker, topics []string) {
	if resp := b.metadata(ctx, metadataRequest(b.withoutDeniedTopics(topics))); resp != nil {
		r.recordMetadata(b, resp)
	}
}

// recordMetadata records where b's response differs from ZooKeeper, and which topics it denies.
func (r *round) recordMetadata(b *broker, resp *kmsg.MetadataResponse) {
	if why := r.clusterMismatch(resp); why != "" {
		b.dropAnswers(why)
		return
	}

	b.advertisedBrokers = resp.Brokers
	r.recordController(b.current, resp.ControllerID)

	for i := range resp.Topics {
		t := &resp.Topics[i]
		code := model.KafkaError(t.ErrorCode)
		switch {
		case code == model.ErrTopicAuthorizationFailed && t.Topic != nil:
			b.addDeniedTopic(state.AboutLeaders, *t.Topic)
		case code != model.ErrNone && code != model.ErrUnknownTopicOrPartition:
			b.addGap(state.AboutLeaders, describeCode(kmsg.Metadata, code))
		case t.Topic != nil && r.view.KnowsTopic(*t.Topic) && r.isComparable(r.view.Topic(*t.Topic)):
			r.compareTopic(b, r.view.Topic(*t.Topic), t.Partitions, resp.Version)
		}
	}
}

// compareTopic records where b's metadata for t differs from ZooKeeper, and which replicas on live
// brokers it lists as offline. version is that of the Metadata response.
func (r *round) compareTopic(b *broker, t *model.Topic, partitions []partitionMetadata, version int16) {
	b.current.describedTopics[t.Name] = true

	byNumber := make(map[int32]*partitionMetadata, len(partitions))
	for i := range partitions {
		byNumber[partitions[i].Partition] = &partitions[i]
	}
	for n, p := range t.Partitions() {
		if p.Leadership != nil {
			r.comparePartition(b, model.TP(t.Name, n), p, byNumber[n], version)
		}
	}
}

// comparePartition compares p from ZooKeeper with b's metadata m, which is nil if b doesn't know tp.
func (r *round) comparePartition(
	b *broker, tp model.TopicPartition, p *model.Partition, m *partitionMetadata, version int16,
) {
	// Brokers hide a leader that is down, whatever they know. Only a later epoch means anything then.
	leaderIsDown := p.Leader() != model.NoLeader && !p.IsOnline()
	hasLaterEpoch := m != nil && m.LeaderEpoch > p.Leadership.LeaderEpoch
	if leaderIsDown && !hasLaterEpoch {
		return
	}

	inZnodes := partitionInZnodes(tp, p)
	if m == nil {
		b.current.mismatches[tp] = state.ReportedPartition{
			Observed: inZnodes.Observed,
			Missing:  true,
			Leader:   model.NoLeader,
			Epoch:    state.Unknown,
		}
		return
	}
	if hidesLeader(m, r.view.Broker(inZnodes.Leader), b.Listener) {
		return
	}

	reported := state.ReportedPartition{
		Observed: inZnodes.Observed,
		Leader:   m.Leader,
		Epoch:    m.LeaderEpoch,
		Replicas: m.Replicas,
		ISR:      m.ISR,
	}
	// An unreliable epoch can be too low, but not too high. Trust a low one only if the leader has
	// shown that it doesn't know the epoch in ZooKeeper either.
	mayBeOutdated := version < firstReliableEpochVersion && reported.Epoch < inZnodes.Epoch
	if mayBeOutdated && !r.leaderIsBehind[tp] {
		reported.Epoch = state.Unknown
	}
	if !agree(&reported, &inZnodes) {
		b.current.mismatches[tp] = reported
	}

	onLiveBrokers := slices.DeleteFunc(m.OfflineReplicas, func(id int32) bool { return !r.view.IsLive(id) })
	if len(onLiveBrokers) > 0 {
		b.current.offlineReplicas[tp] = onLiveBrokers
	}
}

// hidesLeader reports whether the leader may be absent from metadata m only because that broker
// doesn't have the given listener. It checks the leader's registration because the error code is
// unreliable. Before 2.0, Kafka has no error code for a missing listener. Until 2.6, it returns
// that code for every leaderless partition. Kafka: MetadataCache.getPartitionMetadata.
func hidesLeader(m *partitionMetadata, leader *model.Broker, listener string) bool {
	if m.Leader != model.NoLeader || leader == nil || listener == "" {
		return false
	}
	_, hasListener := endpointOf(leader, listener)
	return !hasListener
}

// partitionInZnodes returns the metadata that a broker should report for p. p.Leadership must not be nil.
func partitionInZnodes(tp model.TopicPartition, p *model.Partition) state.ReportedPartition {
	return state.ReportedPartition{
		Observed: observed(tp, p),
		Leader:   p.Leadership.Leader,
		Epoch:    p.Leadership.LeaderEpoch,
		Replicas: p.Assignment.Replicas,
		ISR:      p.Leadership.ISR,
	}
}

// observed identifies tp and the version of its state znode, for which a result is valid.
func observed(tp model.TopicPartition, p *model.Partition) state.Observed {
	return state.Observed{Topic: tp.Topic, Partition: tp.Partition, Version: p.Leadership.PartitionEpoch}
}

// agree reports whether a and b describe the same state. An unknown epoch or ISR matches any other.
func agree(a, b *state.ReportedPartition) bool {
	sameISR := len(model.Without(a.ISR, b.ISR)) == 0 && len(model.Without(b.ISR, a.ISR)) == 0
	return agreeExceptForISR(a, b) && (sameISR || a.HidesISR() || b.HidesISR())
}

func agreeExceptForISR(a, b *state.ReportedPartition) bool {
	sameEpoch := a.Epoch == b.Epoch || a.Epoch == state.Unknown || b.Epoch == state.Unknown
	return a.Missing == b.Missing && a.Leader == b.Leader && sameEpoch && slices.Equal(a.Replicas, b.Replicas)
}
