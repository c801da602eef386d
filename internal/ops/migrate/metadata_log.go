package migrate

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/client"
	"kstate/model/znode"
)

// The KRaft controllers record each change of a migration's state in their metadata log. This file
// fetches that log from the active controller, as a broker would, and searches it for those records.
// metadata_log_records.go decodes them.

// metadataTopicID identifies the topic that holds the metadata log. Kafka: Uuid.METADATA_TOPIC_ID.
var metadataTopicID = [16]byte{15: 1}

const metadataTopicName = "__cluster_metadata"

// logScanTimeout is how long one scan of the metadata log may take.
const logScanTimeout = 15 * time.Second

// A logPosition is an offset in the metadata log together with the epoch of the preceding record.
// The zero value is the start of the log.
type logPosition struct {
	offset int64
	epoch  int32
}

// readLog sets the fields of l that come from the metadata log of the active
// controller. A field stays nil if it isn't needed, or if the log can't be read. The migration argument
// is the content of the /migration znode, or nil.
func (l *Leader) readLog(ctx context.Context, c *client.Client, active *Controller, migration *znode.MigrationState) {
	node, err := c.At(active.Address)
	if err != nil {
		return
	}
	defer node.Close()
	log := metadataLogReader{node: node, leaderEpoch: l.Epoch, highWatermark: l.Offset}

	l.Copied = log.hasState(ctx, logPosition{}, stateCopied, stateFinalized)
	l.readBeforeCopy = migration != nil && migration.KRaftMetadataOffset <= 0
	if active.lacksMigrationFlag() && isFalse(l.Copied) {
		if awaitsCopy := log.hasState(ctx, logPosition{}, stateAwaitingCopy); awaitsCopy != nil {
			l.CreatedWithoutFlag = new(!*awaitsCopy)
		}
	}

	// /migration says how much of the log has been written to ZooKeeper, and by which leader. The
	// migration can only have been finalized after that position.
	var lastWritten logPosition
	electedSinceLastWrite := false
	if migration != nil && migration.KRaftMetadataOffset > 0 {
		lastWritten = logPosition{offset: migration.KRaftMetadataOffset, epoch: migration.KRaftMetadataEpoch}
		electedSinceLastWrite = l.Epoch > migration.KRaftControllerEpoch
	}

	// A controller finalizes the migration when it becomes active without the migration flag,
	// zookeeper.metadata.migration.enable. That may be this leader, or any other since the last write.
	if active.lacksMigrationFlag() || electedSinceLastWrite {
		l.Finalized = log.hasState(ctx, lastWritten, stateFinalized)
	}

	// Kafka declines to finalize while brokers are registered in ZooKeeper mode, so find out which.
	declinedToFinalize := active.lacksMigrationFlag() && isFalse(l.Finalized)
	if declinedToFinalize {
		l.ZooKeeperBrokers = log.brokersInZooKeeperMode(ctx)
	}
}

// A metadataLogReader reads the committed part of the active controller's metadata log.
type metadataLogReader struct {
	node          *client.Node
	leaderEpoch   int32
	highWatermark int64
}

// hasState reports whether a record at or after from has one of the given migration states. It returns
// nil if the log can't be read far enough to tell.
func (log metadataLogReader) hasState(ctx context.Context, from logPosition, states ...int) *bool {
	found := false
	readable := log.scan(ctx, from, func(r metadataRecord) bool {
		found = slices.Contains(states, r.migrationState())
		return !found
	})
	if !readable {
		return nil
	}
	return &found
}

// brokersInZooKeeperMode returns the sorted IDs of the brokers whose current registration is in ZooKeeper
// mode. The pointer is nil unless the whole log can be read. Kafka: BrokerRegistration.isMigratingZkBroker.
func (log metadataLogReader) brokersInZooKeeperMode(ctx context.Context) *[]int32 {
	brokers := map[int32]struct{}{}
	readable := log.scan(ctx, logPosition{}, func(r metadataRecord) bool {
		if change, ok := r.registrationChange(); ok {
			if change.inZooKeeperMode {
				brokers[change.broker] = struct{}{}
			} else {
				delete(brokers, change.broker)
			}
		}
		return true
	})
	if !readable {
		return nil
	}
	return new(slices.Sorted(maps.Keys(brokers)))
}

// scan calls visit for each record, starting at from, until visit returns false or the log ends. It
// reports whether it could read that far. It can't if the client may not read the log, if a snapshot
// has replaced that part, or if the log is too long to read within logScanTimeout.
func (log metadataLogReader) scan(ctx context.Context, from logPosition, visit func(metadataRecord) bool) bool {
	if from.offset >= log.highWatermark {
		return false // nothing is committed yet, or the position is in another quorum's log
	}

	ctx, cancel := context.WithTimeout(ctx, logScanTimeout)
	defer cancel()
	for next := from; next.offset < log.highWatermark; {
		batches, ok := log.fetch(ctx, next)
		if !ok {
			return false
		}

		for i := range batches {
			batch := &batches[i]
			for _, record := range recordsOf(batch) {
				if !visit(record) {
					return true
				}
			}
			lastOffset := batch.FirstOffset + int64(batch.LastOffsetDelta)
			next = logPosition{offset: lastOffset + 1, epoch: batch.PartitionLeaderEpoch}
		}
	}
	return true
}

// fetch sends one request, and returns at least one batch. It returns false if the request fails, or if
// the response lacks the record at from.
func (log metadataLogReader) fetch(ctx context.Context, from logPosition) (batches []kmsg.RecordBatch, ok bool) {
	response, err := newFetchRequest(log.leaderEpoch, from).RequestWith(ctx, log.node)
	if err != nil {
		return nil, false
	}
	batches, ok = batchesOf(response)
	if !ok || len(batches) == 0 {
		return nil, false
	}
	if batches[0].FirstOffset > from.offset {
		return nil, false // the skipped records may be the ones that matter
	}
	return batches, true
}

// newFetchRequest returns a request for the metadata log that starts at the given position.
func newFetchRequest(leaderEpoch int32, from logPosition) *kmsg.FetchRequest {
	const maxBytes = 1 << 20

	partition := kmsg.NewFetchRequestTopicPartition()
	partition.CurrentLeaderEpoch = leaderEpoch
	partition.LastFetchedEpoch = from.epoch
	partition.FetchOffset = from.offset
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
