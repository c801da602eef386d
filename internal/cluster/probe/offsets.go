package probe

import (
	"context"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// Who asks for an offset. A consumer gets the high watermark, and only from the leader. The debugger gets the
// end of the log, from any replica. Kafka: ListOffsetsRequest.
const (
	asConsumer int32 = -1
	asDebugger int32 = -2
)

const latestOffset = -1

// lead is a partition that a broker should lead, and the leader epoch that it should have.
type lead struct {
	model.TopicPartition
	epoch int32
}

// notLeading are the errors with which a broker says that it does not lead a partition. Others pass, as
// OFFSET_NOT_AVAILABLE does after an election.
var notLeading = []model.KafkaError{model.ErrUnknownTopicOrPartition, model.ErrNotLeaderOrFollower, model.ErrKafkaStorageError,
	model.ErrFencedLeaderEpoch, model.ErrUnknownLeaderEpoch}

// listOffsets asks for the latest offsets of a sorted list, and passes on each answer.
func (b *broker) listOffsets(ctx context.Context, as int32, list []lead, each func(model.TopicPartition, *kmsg.ListOffsetsResponseTopicPartition)) {
	if len(list) == 0 {
		return
	}
	q := kmsg.NewPtrListOffsetsRequest()
	q.ReplicaID = as
	for _, l := range list {
		if n := len(q.Topics); n == 0 || q.Topics[n-1].Topic != l.Topic {
			q.Topics = append(q.Topics, kmsg.ListOffsetsRequestTopic{Topic: l.Topic})
		}
		p := kmsg.NewListOffsetsRequestTopicPartition()
		p.Partition, p.Timestamp = l.Partition, latestOffset
		if as == asConsumer {
			p.CurrentLeaderEpoch = l.epoch
		}
		t := &q.Topics[len(q.Topics)-1]
		t.Partitions = append(t.Partitions, p)
	}
	b.ask(ctx, state.AboutOffsets, func(ctx context.Context) error {
		a, err := q.RequestWith(ctx, b.node)
		if err != nil {
			return err
		}
		for _, t := range a.Topics {
			for i := range t.Partitions {
				p := &t.Partitions[i]
				if code := model.KafkaError(p.ErrorCode); code == model.ErrTopicAuthorizationFailed {
					b.gap(state.AboutOffsets, describeCode(kmsg.ListOffsets, code))
				}
				each(model.TP(t.Topic, p.Partition), p)
			}
		}
		return nil
	})
}

// askEnds asks where the broker's logs end.
func (b *broker) askEnds(ctx context.Context, list []lead) {
	b.listOffsets(ctx, asDebugger, list, func(tp model.TopicPartition, p *kmsg.ListOffsetsResponseTopicPartition) {
		if p.ErrorCode == 0 && p.Offset >= 0 {
			log := b.log(tp)
			log.End, log.Epoch = p.Offset, p.LeaderEpoch
		}
	})
}

// askLeader asks for the high watermarks, as a consumer does. Call askEnds first: on a busy partition, the high
// watermark has mostly passed the earlier end by then.
func (b *broker) askLeader(ctx context.Context, list []lead) {
	b.listOffsets(ctx, asConsumer, list, func(tp model.TopicPartition, p *kmsg.ListOffsetsResponseTopicPartition) {
		switch code := model.KafkaError(p.ErrorCode); {
		case slices.Contains(notLeading, code):
			b.look.refusals[tp] = code
		case code == model.ErrNone && p.Offset < b.log(tp).End:
			b.look.watermarks[tp] = p.Offset
		}
	})
}
