package migrate

import (
	"context"
	"encoding/binary"
	"maps"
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

// The types of the records that matter here.
const (
	registerBrokerRecord   = 0  // Kafka: RegisterBrokerRecord
	unregisterBrokerRecord = 1  // Kafka: UnregisterBrokerRecord
	migrationRecord        = 21 // holds the migration's state. Kafka: ZkMigrationStateRecord
)

// The states of a migration that matter here. Kafka: ZkMigrationState.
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
	found := false
	isKnown := l.scanLog(ctx, node, at, func(r metadataRecord) bool {
		found = slices.Contains(states, r.migrationState())
		return !found
	})
	if !isKnown {
		return nil
	}
	return &found
}

// zooKeeperBrokersInLog returns the sorted IDs of the brokers whose current registration is in ZooKeeper
// mode, or nil if the whole log can't be read. Kafka: BrokerRegistration.isMigratingZkBroker.
func (l *Leader) zooKeeperBrokersInLog(ctx context.Context, node *client.Node) *[]int32 {
	brokers := map[int32]struct{}{}
	isKnown := l.scanLog(ctx, node, logPosition{}, func(r metadataRecord) bool {
		id, inZooKeeperMode, ok := r.registration()
		if ok && inZooKeeperMode {
			brokers[id] = struct{}{}
		} else if ok {
			delete(brokers, id)
		}
		return true
	})
	if !isKnown {
		return nil
	}
	return new(slices.Sorted(maps.Keys(brokers)))
}

// scanLog calls visit for each record from a position on, until visit returns false or the log ends. It
// reports whether it could read that far.
func (l *Leader) scanLog(ctx context.Context, node *client.Node, at logPosition, visit func(metadataRecord) bool) bool {
	if at.offset >= l.Offset {
		return false // nothing is committed yet, or the position is in another quorum's log
	}

	ctx, cancel := context.WithTimeout(ctx, logTimeout)
	defer cancel()
	for at.offset < l.Offset {
		response, err := newFetchRequest(l.Epoch, at).RequestWith(ctx, node)
		if err != nil {
			return false
		}
		batches, ok := batchesOf(response)
		if !ok || len(batches) == 0 || batches[0].FirstOffset > at.offset {
			return false
		}

		for i := range batches {
			b := &batches[i]
			for _, record := range recordsOf(b) {
				if !visit(record) {
					return true
				}
			}
			lastOffset := b.FirstOffset + int64(b.LastOffsetDelta)
			at = logPosition{offset: lastOffset + 1, epoch: b.PartitionLeaderEpoch}
		}
	}
	return true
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

// A metadataRecord is the value of a record in the metadata log. It starts with a byte each for the version
// of its frame, the record's type and the record's version. The record's fields follow.
type metadataRecord []byte

const (
	recordTypeAt    = 1
	recordVersionAt = 2
	firstFieldAt    = 3
)

// migrationState returns the state of the migration that r records, or noState.
func (r metadataRecord) migrationState() int {
	if len(r) <= firstFieldAt || r[recordTypeAt] != migrationRecord {
		return noState
	}
	return int(r[firstFieldAt])
}

// registration returns the broker that r registers or unregisters, and whether it is now registered in
// ZooKeeper mode. ok is false for any other record.
func (r metadataRecord) registration() (broker int32, inZooKeeperMode, ok bool) {
	// Both records start with the broker's 4-byte ID. From version 2 on, a registration's mode follows.
	const (
		modeAt               = firstFieldAt + 4
		firstVersionWithMode = 2
	)
	if len(r) <= modeAt {
		return 0, false, false
	}

	broker = int32(binary.BigEndian.Uint32(r[firstFieldAt:]))
	switch r[recordTypeAt] {
	case registerBrokerRecord:
		return broker, r[recordVersionAt] >= firstVersionWithMode && r[modeAt] != 0, true
	case unregisterBrokerRecord:
		return broker, false, true
	}
	return 0, false, false
}

// recordsOf returns the metadata records in a batch.
func recordsOf(b *kmsg.RecordBatch) (records []metadataRecord) {
	const controlBatch = 0x20 // the attribute of batches that hold no metadata records
	if b.Attributes&controlBatch != 0 {
		return nil
	}

	for data := b.Records; len(data) > 0; {
		// Each record is preceded by its length, as a varint.
		length, prefixSize := binary.Varint(data)
		if prefixSize <= 0 || length < 0 || int64(len(data)-prefixSize) < length {
			break
		}
		size := prefixSize + int(length)

		var r kmsg.Record
		if err := r.ReadFrom(data[:size]); err == nil {
			records = append(records, r.Value)
		}
		data = data[size:]
	}
	return records
}

// readLog sets the fields of l that come from the metadata log of k, which is the leader. The migration
// argument is the content of /migration, or nil.
func (l *Leader) readLog(ctx context.Context, c *client.Client, k *Controller, migration *znode.MigrationState) {
	node, err := c.At(k.Address)
	if err != nil {
		return
	}
	defer node.Close()

	l.Copied = l.logHas(ctx, node, logPosition{}, stateCopied, stateFinalized)

	// The migration can only have been finalized after the last write to ZooKeeper.
	var lastWritten logPosition
	isWrittenByEarlierLeader := false
	if migration != nil && migration.KRaftMetadataOffset > 0 {
		lastWritten = logPosition{offset: migration.KRaftMetadataOffset, epoch: migration.KRaftMetadataEpoch}
		isWrittenByEarlierLeader = l.Epoch > migration.KRaftControllerEpoch
	}
	if isWrittenByEarlierLeader || k.lacksFlag() {
		l.Finalized = l.logHas(ctx, node, lastWritten, stateFinalized)
	}

	if k.lacksFlag() && isFalse(l.Finalized) {
		l.ZooKeeperBrokers = l.zooKeeperBrokersInLog(ctx, node)
	}
}
