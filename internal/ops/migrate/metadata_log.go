package migrate

import (
	"context"
	"encoding/binary"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/client"
	"kstate/model/znode"
)

// The KRaft controllers record each change of a migration's state in their metadata log. This file
// fetches that log from the active controller, as a broker would, and searches it for those records.

// metadataTopicID identifies the topic that holds the metadata log. Kafka: Uuid.METADATA_TOPIC_ID.
var metadataTopicID = [16]byte{15: 1}

const metadataTopicName = "__cluster_metadata"

// migrationRecord is the type of the records that hold the migration's state.
// Kafka: ZkMigrationStateRecord.
const migrationRecord = 21

// The states in those records that matter here. Kafka: ZkMigrationState.
const (
	noState        = -1 // there is no such record
	stateCopied    = 1  // MIGRATION
	stateFinalized = 3  // POST_MIGRATION
)

// logTimeout is how long reading the metadata log may take.
const logTimeout = 15 * time.Second

// A logPosition is an offset in the metadata log together with the epoch of the preceding record.
type logPosition struct {
	offset int64
	epoch  int32
}

// logHas reports whether the leader's metadata log records one of the given states, from a position
// on. It returns nil if that is unknown, because the client may not read the log, that part has been
// replaced by a snapshot, or it is too long.
func (l *Leader) logHas(ctx context.Context, node *client.Node, at logPosition, states ...int) *bool {
	if at.offset >= l.Offset {
		return nil // nothing is committed yet, or the position is in another quorum's log
	}

	ctx, cancel := context.WithTimeout(ctx, logTimeout)
	defer cancel()
	for at.offset < l.Offset {
		response, err := newFetchRequest(l.Epoch, at).RequestWith(ctx, node)
		if err != nil {
			return nil
		}
		batches, ok := batchesOf(response)
		if !ok || len(batches) == 0 || batches[0].FirstOffset > at.offset {
			return nil
		}

		for i := range batches {
			b := &batches[i]
			if slices.Contains(states, migrationState(b)) {
				return new(true)
			}
			lastOffset := b.FirstOffset + int64(b.LastOffsetDelta)
			at = logPosition{offset: lastOffset + 1, epoch: b.PartitionLeaderEpoch}
		}
	}
	return new(false)
}

// newFetchRequest returns a request for the metadata log from a position on.
func newFetchRequest(leaderEpoch int32, at logPosition) *kmsg.FetchRequest {
	const maxBytes = 1 << 20

	partition := kmsg.NewFetchRequestTopicPartition()
	partition.CurrentLeaderEpoch = leaderEpoch
	partition.LastFetchedEpoch = at.epoch
	partition.FetchOffset = at.offset
	partition.PartitionMaxBytes = maxBytes

	request := kmsg.NewPtrFetchRequest()
	request.MaxWaitMillis = 500
	request.MinBytes = 1
	request.MaxBytes = maxBytes
	request.Topics = []kmsg.FetchRequestTopic{{
		Topic:      metadataTopicName,
		TopicID:    metadataTopicID,
		Partitions: []kmsg.FetchRequestTopicPartition{partition},
	}}
	return request
}

// A record batch starts with its 8-byte base offset and the 4-byte length of the rest.
const (
	batchLengthAt   = 8
	batchPrefixSize = 12
)

// batchesOf returns the complete batches in a response, whose last batch may be cut off. It returns
// false if the response has an error or a malformed batch.
func batchesOf(response *kmsg.FetchResponse) (batches []kmsg.RecordBatch, ok bool) {
	for _, t := range response.Topics {
		for _, p := range t.Partitions {
			if p.ErrorCode != 0 {
				return nil, false
			}

			data := p.RecordBatches
			for len(data) >= batchPrefixSize {
				size := batchPrefixSize + int(binary.BigEndian.Uint32(data[batchLengthAt:]))
				if size > len(data) {
					break
				}
				var b kmsg.RecordBatch
				if err := b.ReadFrom(data[:size]); err != nil {
					return nil, false
				}
				batches = append(batches, b)
				data = data[size:]
			}
		}
	}
	return batches, response.ErrorCode == 0
}

// A metadata record's value starts with a byte each for the version of its frame, the record's type
// and the record's version. In a migrationRecord, the state follows.
const (
	recordTypeAt = 1
	stateAt      = 3
)

// migrationState returns the last state of the migration that a batch records, or noState.
func migrationState(b *kmsg.RecordBatch) int {
	const controlBatch = 0x20 // the attribute of batches that hold no metadata records
	if b.Attributes&controlBatch != 0 {
		return noState
	}

	state := noState
	for data := b.Records; len(data) > 0; {
		// Each record is preceded by its length, as a varint.
		length, prefixSize := binary.Varint(data)
		if prefixSize <= 0 || length < 0 || int64(len(data)-prefixSize) < length {
			break
		}
		size := prefixSize + int(length)

		var r kmsg.Record
		err := r.ReadFrom(data[:size])
		if err == nil && len(r.Value) > stateAt && r.Value[recordTypeAt] == migrationRecord {
			state = int(r.Value[stateAt])
		}
		data = data[size:]
	}
	return state
}

// readLog sets l.Copied and l.Finalized from the metadata log. The migration argument is the content
// of /migration, or nil.
func (l *Leader) readLog(ctx context.Context, c *client.Client, address string, migration *znode.MigrationState) {
	node, err := c.At(address)
	if err != nil {
		return
	}
	defer node.Close()

	l.Copied = l.logHas(ctx, node, logPosition{}, stateCopied, stateFinalized)

	// If only an earlier leader has written to ZooKeeper, the migration may have been finalized since.
	if migration != nil && migration.KRaftMetadataOffset > 0 && l.Epoch > migration.KRaftControllerEpoch {
		lastWritten := logPosition{offset: migration.KRaftMetadataOffset, epoch: migration.KRaftMetadataEpoch}
		l.Finalized = l.logHas(ctx, node, lastWritten, stateFinalized)
	}
}
