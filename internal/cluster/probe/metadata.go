package probe

import (
	"context"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// firstReliableEpochVersion is the version of Metadata in Kafka 2.4. Before, a reassignment raises the leader epoch
// without updating the brokers' metadata (KAFKA-9212). Kafka: MetadataResponse.hasReliableLeaderEpochs.
const firstReliableEpochVersion = 9

// metadataRequest returns a Metadata request for exactly the given topics, even if there are none.
// It avoids requesting all topics, because the broker would then silently omit those that kstate
// isn't authorized to see.
func metadataRequest(topics []string) *kmsg.MetadataRequest {
	q := kmsg.NewPtrMetadataRequest()
	q.AllowAutoTopicCreation, q.Topics = false, make([]kmsg.MetadataRequestTopic, len(topics))
	for i := range topics {
		q.Topics[i].Topic = &topics[i]
	}
	return q
}

// metadata sends q to b and returns the response, or nil if the request fails.
func (b *broker) metadata(ctx context.Context, q *kmsg.MetadataRequest) (a *kmsg.MetadataResponse) {
	// Before Kafka 2.8, a broker tries to create an internal topic that it does not know, whatever the request allows.
	// Until it has heard from a controller, that fails with an error in its log. Kafka: KafkaApis.getTopicMetadata.
	isInternal := func(t kmsg.MetadataRequestTopic) bool { return model.IsInternalTopic(*t.Topic) }
	if b.Oldest < model.IBP_2_8_IV0 && slices.ContainsFunc(q.Topics, isInternal) {
		a = b.metadata(ctx, metadataRequest(nil))
		if a == nil {
			return nil
		}
		if len(a.Brokers) == 0 { // so it knows no topic either
			for _, t := range q.Topics {
				a.Topics = append(a.Topics, kmsg.MetadataResponseTopic{Topic: t.Topic, ErrorCode: int16(model.ErrUnknownTopicOrPartition)})
			}
			return a
		}
	}
	if !b.ask(ctx, state.AboutLeaders, func(ctx context.Context) (err error) {
		a, err = q.RequestWith(ctx, b.node)
		return err
	}) {
		return nil
	}
	return a
}

// askMetadata requests b's metadata for topics and records where it differs from ZooKeeper.
func (r *round) askMetadata(ctx context.Context, b *broker, topics []string) {
	a := b.metadata(ctx, metadataRequest(topics))
	if a == nil {
		return
	}
	if other := r.clusterMismatch(a); other != "" {
		b.dropAnswers(other)
		return
	}
	b.advertisedBrokers = a.Brokers
	r.recordController(b.current, a.ControllerID)
	for i := range a.Topics {
		switch t, code := &a.Topics[i], model.KafkaError(a.Topics[i].ErrorCode); {
		case code != model.ErrNone && code != model.ErrUnknownTopicOrPartition:
			b.addGap(state.AboutLeaders, describeCode(kmsg.Metadata, code))
		case t.Topic != nil && r.view.KnowsTopic(*t.Topic):
			r.compareTopic(b, r.view.Topic(*t.Topic), t.Partitions, a.Version)
		}
	}
}

func (r *round) compareTopic(b *broker, t *model.Topic, told []kmsg.MetadataResponseTopicPartition, version int16) {
	l := b.current
	l.describedTopics[t.Name] = true
	byNumber := make(map[int32]*kmsg.MetadataResponseTopicPartition, len(told))
	for i := range told {
		byNumber[told[i].Partition] = &told[i]
	}
	for n, p := range t.Partitions() {
		if p.Leadership == nil {
			continue
		}
		// Brokers hide a leader that is down, whatever they know. Then only a later epoch means something.
		ahead := byNumber[n] != nil && byNumber[n].LeaderEpoch > p.Leadership.LeaderEpoch
		if p.Leader() != model.NoLeader && !p.IsOnline() && !ahead {
			continue
		}
		tp := model.TP(t.Name, n)
		written := partitionInZnodes(tp, p)
		reported := state.ReportedPartition{Observed: written.Observed, Missing: true, Leader: model.NoLeader, Epoch: state.Unknown}
		if m := byNumber[n]; m != nil {
			if hidesLeader(m, r.view.Broker(written.Leader), b.Listener) {
				continue
			}
			reported = state.ReportedPartition{Observed: written.Observed, Leader: m.Leader, Epoch: m.LeaderEpoch, Replicas: m.Replicas, ISR: m.ISR}
			mayBeOutdated := version < firstReliableEpochVersion && reported.Epoch < written.Epoch // that is never too high
			if mayBeOutdated && !r.leaderIsBehind[tp] {
				reported.Epoch = state.Unknown
			}
			if live := slices.DeleteFunc(m.OfflineReplicas, func(id int32) bool { return !r.view.IsLive(id) }); len(live) > 0 {
				l.offlineReplicas[tp] = live
			}
		}
		if !agree(&reported, &written) {
			l.mismatches[tp] = reported
		}
	}
}

// hidesLeader reports whether the leader may be absent from metadata m only because that broker
// doesn't have the given listener. It checks the leader's registration because the error code is
// unreliable. Before 2.0, Kafka has no error code for a missing listener. Until 2.6, it returns
// that code for every leaderless partition. Kafka: MetadataCache.getPartitionMetadata.
func hidesLeader(m *kmsg.MetadataResponseTopicPartition, leader *model.Broker, listener string) bool {
	isAsked := func(e model.Endpoint) bool { return e.Listener == listener }
	return m.Leader == model.NoLeader && leader != nil && listener != "" && !slices.ContainsFunc(leader.Endpoints, isAsked)
}

func partitionInZnodes(tp model.TopicPartition, p *model.Partition) state.ReportedPartition {
	l := p.Leadership
	return state.ReportedPartition{Observed: observed(tp, p), Leader: l.Leader, Epoch: l.LeaderEpoch, Replicas: p.Assignment.Replicas, ISR: l.ISR}
}

func observed(tp model.TopicPartition, p *model.Partition) state.Observed {
	return state.Observed{Topic: tp.Topic, Partition: tp.Partition, Version: p.Leadership.PartitionEpoch}
}

func agree(a, b *state.ReportedPartition) bool {
	sameISR := len(model.Without(a.ISR, b.ISR)) == 0 && len(model.Without(b.ISR, a.ISR)) == 0
	return agreeExceptForISR(a, b) && (sameISR || a.HidesISR() || b.HidesISR())
}

func agreeExceptForISR(a, b *state.ReportedPartition) bool {
	sameEpoch := a.Epoch == b.Epoch || a.Epoch == state.Unknown || b.Epoch == state.Unknown
	return a.Missing == b.Missing && a.Leader == b.Leader && sameEpoch && slices.Equal(a.Replicas, b.Replicas)
}

// findDisputes records the partitions on which every queried broker disagrees with ZooKeeper. For each, it
// prefers the metadata from the controller's own broker as evidence of what the controller decided.
func (r *round) findDisputes() {
	r.disputes = map[model.TopicPartition]state.ReportedPartition{}
	controller := r.cluster.Controller().ID
	for _, b := range r.brokers {
		for tp, reported := range b.current.mismatches {
			if _, found := r.disputes[tp]; !found || b.id == controller {
				r.disputes[tp] = reported
			}
		}
	}
	for tp := range r.disputes {
		if slices.ContainsFunc(r.brokers, func(b *broker) bool { return b.current.agreesWithZnodes(tp) }) {
			delete(r.disputes, tp)
		}
	}
}

// findLeadersBehind records the partitions whose leader hasn't learned the leader epoch that is in
// ZooKeeper. It is needed for older Kafka releases, whose metadata doesn't report epochs reliably.
// It queries the leaders again because the first observation may have raced with a change.
func (r *round) findLeadersBehind(ctx context.Context) {
	behind := inParallel(r.brokers, func(b *broker) (list []model.TopicPartition) {
		var leads []partitionQuery
		for _, tp := range sortedPartitions(b.current.refusals) {
			if b.current.refusals[tp] == model.ErrUnknownLeaderEpoch && !b.supports(kmsg.Metadata, firstReliableEpochVersion) {
				leads = append(leads, partitionQuery{tp, r.view.Leadership(tp).LeaderEpoch})
			}
		}
		b.listOffsets(ctx, state.AboutOffsets, latestOffsetsRequest(leads), func(tp model.TopicPartition, p *kmsg.ListOffsetsResponseTopicPartition) {
			if model.KafkaError(p.ErrorCode) == model.ErrUnknownLeaderEpoch {
				list = append(list, tp)
			}
		})
		return list
	})
	r.leaderIsBehind = map[model.TopicPartition]bool{}
	for _, tp := range behind {
		r.leaderIsBehind[tp] = true
	}
}

// decidedState returns the state that the controller appears to have sent to the brokers for tp. This is
// the state in ZooKeeper unless all queried brokers dispute it. p.Leadership must not be nil.
func (r *round) decidedState(tp model.TopicPartition, p *model.Partition) state.ReportedPartition {
	if reported, disputed := r.disputes[tp]; disputed {
		return reported
	}
	return partitionInZnodes(tp, p)
}
