package migrate

import (
	"context"
	"encoding/binary"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/client"
)

// metadataTopicID is the id of the topic that holds the metadata log. Kafka:
// Uuid.METADATA_TOPIC_ID.
var metadataTopicID = [16]byte{15: 1}

const metadataTopicName = "__cluster_metadata"

// The kinds and values of the records that say how far the migration is. Kafka:
// ZkMigrationStateRecord, ZkMigrationState.
const (
	migrationRecord = 21
	stateCopied     = 1 // MIGRATION
	stateFinalized  = 3 // POST_MIGRATION
)

// logTimeout is how long reading the metadata log may take.
const logTimeout = 15 * time.Second

// A logPosition is an offset in the metadata log together with the epoch of the preceding record.
type logPosition struct {
	offset int64
	epoch  int32
}

// logHas tells whether the leader's metadata log has one of these states of the migration, from a position on.
// It returns nil if that is not known: the client may not read the log, that part was replaced by a snapshot,
// or it is too long.
func (l *Leader) logHas(ctx context.Context, node *client.Node, at logPosition, states ...int) *bool {
	ctx, cancel := context.WithTimeout(ctx, logTimeout)
	defer cancel()
	if at.offset >= l.Offset { // nothing is committed yet, or the position is in another quorum's log
		return nil
	}
	for at.offset < l.Offset {
		r, err := newFetchRequest(l.Epoch, at).RequestWith(ctx, node)
		if err != nil {
			return nil
		}
		batches, ok := batchesOf(r)
		if !ok || len(batches) == 0 || batches[0].FirstOffset > at.offset {
			return nil
		}
		for i := range batches {
			b := &batches[i]
			if slices.Contains(states, migrationState(b)) {
				return new(true)
			}
			at = logPosition{b.FirstOffset + int64(b.LastOffsetDelta) + 1, b.PartitionLeaderEpoch}
		}
	}
	return new(false)
}

func newFetchRequest(leaderEpoch int32, at logPosition) *kmsg.FetchRequest {
	p := kmsg.NewFetchRequestTopicPartition()
	p.CurrentLeaderEpoch, p.LastFetchedEpoch, p.FetchOffset, p.PartitionMaxBytes = leaderEpoch, at.epoch, at.offset, 1<<20
	r := kmsg.NewPtrFetchRequest()
	r.MaxWaitMillis, r.MinBytes, r.MaxBytes = 500, 1, 1<<20
	r.Topics = []kmsg.FetchRequestTopic{{Topic: metadataTopicName, TopicID: metadataTopicID, Partitions: []kmsg.FetchRequestTopicPartition{p}}}
	return r
}

// batchesOf are the whole batches in an answer. The last one can be cut off.
func batchesOf(r *kmsg.FetchResponse) (out []kmsg.RecordBatch, ok bool) {
	for _, t := range r.Topics {
		for _, p := range t.Partitions {
			if p.ErrorCode != 0 {
				return nil, false
			}
			for data := p.RecordBatches; len(data) >= 12; {
				size := 12 + int(binary.BigEndian.Uint32(data[8:]))
				if size > len(data) {
					break
				}
				var b kmsg.RecordBatch
				if b.ReadFrom(data[:size]) != nil {
					return nil, false
				}
				out, data = append(out, b), data[size:]
			}
		}
	}
	return out, r.ErrorCode == 0
}

// migrationState is the last state of the migration in a batch, or -1. A value begins with the
// version of its frame, the kind of the record and the record's version.
func migrationState(b *kmsg.RecordBatch) int {
	const control = 0x20
	state := -1
	if b.Attributes&control != 0 {
		return state
	}
	for data := b.Records; len(data) > 0; {
		length, head := binary.Varint(data)
		if head <= 0 || length < 0 || int64(len(data)-head) < length {
			break
		}
		var r kmsg.Record
		if r.ReadFrom(data[:head+int(length)]) == nil && len(r.Value) > 3 && r.Value[1] == migrationRecord {
			state = int(r.Value[3])
		}
		data = data[head+int(length):]
	}
	return state
}
