package migrate

import (
	"encoding/binary"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// This file decodes the KRaft metadata log, as far as it concerns a migration from ZooKeeper. A Fetch
// response holds batches, and a batch holds records. Only three types of records matter here.

// batchesOf returns the complete batches in a response. It returns false if the response has an error
// or a malformed batch.
func batchesOf(response *kmsg.FetchResponse) (batches []kmsg.RecordBatch, ok bool) {
	// A batch starts with its 8-byte base offset and the 4-byte length of the rest.
	const (
		lengthIndex = 8
		prefixSize  = 12
	)

	for _, t := range response.Topics {
		for _, p := range t.Partitions {
			if p.ErrorCode != 0 {
				return nil, false
			}

			data := p.RecordBatches
			for len(data) >= prefixSize {
				size := prefixSize + int(binary.BigEndian.Uint32(data[lengthIndex:]))
				if size > len(data) {
					break // cut off at the size limit of the response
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

// recordsOf returns the metadata records in a batch, leaving out any that are malformed.
func recordsOf(b *kmsg.RecordBatch) (records []metadataRecord) {
	const controlBatch = 0x20 // marks the quorum's own records, such as leader changes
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

// A metadataRecord is the value of a record in the metadata log. It starts with a byte each for the version
// of its frame, the record's type and the record's version. The record's fields follow.
type metadataRecord []byte

// Positions in a metadataRecord.
const (
	recordTypeIndex    = 1
	recordVersionIndex = 2
	firstFieldIndex    = 3
)

// Record types.
const (
	typeRegisterBroker   = 0  // Kafka: RegisterBrokerRecord
	typeUnregisterBroker = 1  // Kafka: UnregisterBrokerRecord
	typeZkMigrationState = 21 // holds the migration's state. Kafka: ZkMigrationStateRecord
)

// The states of a migration that matter here. Kafka: ZkMigrationState.
const (
	noState           = -1 // the record is of another type
	stateCopied       = 1  // MIGRATION: the metadata has been copied from ZooKeeper
	stateAwaitingCopy = 2  // PRE_MIGRATION: the first leader had the migration flag
	stateFinalized    = 3  // POST_MIGRATION: the controllers have stopped using ZooKeeper
)

// migrationState returns the state of the migration that r records, or noState.
func (r metadataRecord) migrationState() int {
	if len(r) <= firstFieldIndex || r[recordTypeIndex] != typeZkMigrationState {
		return noState
	}
	return int(r[firstFieldIndex])
}

// A registrationChange says that a broker has registered with the KRaft quorum, or was unregistered.
type registrationChange struct {
	broker          int32
	inZooKeeperMode bool // false if it registered in KRaft mode, or was unregistered
}

// registrationChange decodes a record that registers or unregisters a broker. It returns false for any
// other record.
func (r metadataRecord) registrationChange() (registrationChange, bool) {
	// Both records start with the broker's 4-byte ID. From version 2 on, a registration's mode follows.
	const (
		modeIndex            = firstFieldIndex + 4
		firstVersionWithMode = 2
	)
	if len(r) <= modeIndex {
		return registrationChange{}, false
	}

	broker := int32(binary.BigEndian.Uint32(r[firstFieldIndex:]))
	switch r[recordTypeIndex] {
	case typeRegisterBroker:
		hasMode := r[recordVersionIndex] >= firstVersionWithMode
		return registrationChange{broker: broker, inZooKeeperMode: hasMode && r[modeIndex] != 0}, true
	case typeUnregisterBroker:
		return registrationChange{broker: broker}, true
	}
	return registrationChange{}, false
}
