package migrate

import (
	"encoding/binary"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// In these tests the only controller has become active without the migration flag. What it has done then
// shows only in its metadata log, because Kafka 3.9.3 doesn't always finalize.

// observeFlaglessLeader returns what kstate observes if the leader's log ends with the given records, or
// can't be read if there are none. Broker 1 runs in brokerMode.
func observeFlaglessLeader(t *testing.T, brokerMode Mode, records ...metadataRecord) Observation {
	t.Helper()
	log := [][]byte{migrationStateBatch(0, stateCopied)}
	for len(log) <= writtenOffset {
		log = append(log, noOpBatch(int64(len(log))))
	}
	for _, record := range records {
		log = append(log, batchWithRecord(int64(len(log)), record))
	}

	address := startFakeNode(t, func(req kmsg.Request, resp kmsg.Response) {
		switch resp := resp.(type) {
		case *kmsg.ApiVersionsResponse:
			advertiseAPIs(resp, kmsg.ApiVersions, kmsg.DescribeQuorum, kmsg.Fetch)

		case *kmsg.DescribeQuorumResponse:
			partition := kmsg.DescribeQuorumResponseTopicPartition{
				LeaderID:      firstControllerID,
				LeaderEpoch:   claimedEpoch + 1,
				HighWatermark: int64(len(log)),
			}
			resp.Topics = []kmsg.DescribeQuorumResponseTopic{{
				Partitions: []kmsg.DescribeQuorumResponseTopicPartition{partition},
			}}

		case *kmsg.FetchResponse:
			partition := kmsg.NewFetchResponseTopicPartition()
			if len(records) > 0 {
				from := req.(*kmsg.FetchRequest).Topics[0].Partitions[0].FetchOffset
				partition.RecordBatches = slices.Concat(log[from:]...)
			}
			resp.Topics = []kmsg.FetchResponseTopic{{Partitions: []kmsg.FetchResponseTopicPartition{partition}}}
		}
	})

	seen := quorumScenario{controllers: [3]trueController{{active, withoutFlag}}, brokerMode: brokerMode}.observation()
	voters := map[string]string{votersSetting: "3001@" + address}
	migration := queryInputsOf(seen.Cluster).migration
	seen.Quorum = AskQuorum(t.Context(), newPlaintextClient(t, address), nil, voters, migration)
	seen.suspectedEarlier = []Danger{Stalled}
	return seen
}

// registered returns the start of a RegisterBrokerRecord of version 3.
func registered(broker uint32, mode Mode) metadataRecord {
	record := binary.BigEndian.AppendUint32([]byte{1, typeRegisterBroker, 3}, broker)
	if mode == KRaftMode {
		return append(record, 0)
	}
	return append(record, 1)
}

// unregistered returns an UnregisterBrokerRecord.
func unregistered(broker uint32) metadataRecord {
	const brokerEpoch = 7
	record := binary.BigEndian.AppendUint32([]byte{1, typeUnregisterBroker, 0}, broker)
	return append(binary.BigEndian.AppendUint64(record, brokerEpoch), 0)
}

func TestStatusOfLeaderWithoutFlag(t *testing.T) {
	finalized := metadataRecord{1, typeZkMigrationState, 0, stateFinalized, 0}
	tests := []struct {
		name       string
		brokerMode Mode
		log        []metadataRecord

		wantPhases   []Phase
		wantDangers  []Danger
		wantText     []string
		wantObstacle string // to kstate migrate back
	}{
		{
			name:         "finalized",
			brokerMode:   KRaftMode,
			log:          []metadataRecord{registered(2, HybridMode), finalized},
			wantPhases:   []Phase{Finalized},
			wantText:     []string{"Next: switch ZooKeeper off"},
			wantObstacle: "no way back",
		},
		{
			name:       "blocked by dead brokers",
			brokerMode: KRaftMode,
			log: []metadataRecord{
				registered(1, HybridMode), registered(2, HybridMode), registered(3, HybridMode),
				registered(4, KRaftMode), registered(1, KRaftMode), unregistered(3), registered(4, HybridMode),
			},
			wantPhases:   []Phase{DualWrite},
			wantDangers:  []Danger{Stalled},
			wantText:     []string{"is not finalized", "brokers 2 and 4 are registered", "Next: start brokers 2 and 4 in KRaft"},
			wantObstacle: "Restart controller 3001 with the migration flag",
		},
		{
			name:         "blocked by a running broker",
			brokerMode:   HybridMode,
			log:          []metadataRecord{registered(1, HybridMode)},
			wantPhases:   []Phase{DualWrite},
			wantDangers:  []Danger{Stalled},
			wantText:     []string{"broker 1 is registered", "Next: restart controller 3001 with the"},
			wantObstacle: "Restart controller 3001 with the migration flag",
		},
		{
			name:         "blocked by a broker that has moved since",
			brokerMode:   KRaftMode,
			log:          []metadataRecord{registered(1, HybridMode), registered(1, KRaftMode)},
			wantPhases:   []Phase{DualWrite},
			wantDangers:  []Danger{Stalled},
			wantText:     []string{"Next: restart controller 3001 without"},
			wantObstacle: "Restart controller 3001 with the migration flag",
		},
		{
			name:         "log is unknown",
			brokerMode:   KRaftMode,
			wantPhases:   []Phase{DualWrite, Finalized},
			wantText:     []string{"Go back: not known, the migration may be finalized", "ZkMigrationState"},
			wantObstacle: "may be finalized",
		},
		{
			name:         "log is unknown, and a broker is in ZooKeeper mode",
			brokerMode:   HybridMode,
			wantPhases:   []Phase{DualWrite, Finalized},
			wantDangers:  []Danger{BrokerCutOff},
			wantText:     []string{"has no migration flag, but some brokers still run in ZooKeeper mode"},
			wantObstacle: "may be finalized",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			seen := observeFlaglessLeader(t, tt.brokerMode, tt.log...)

			got := StatusOf(seen)

			if !slices.Equal(got.Phases, tt.wantPhases) {
				t.Errorf("Phases = %v, want %v", got.Phases, tt.wantPhases)
			}
			if !slices.Equal(got.Dangers, tt.wantDangers) {
				t.Errorf("Dangers = %v, want %v", got.Dangers, tt.wantDangers)
			}
			checkVerdict(t, "Back", got.Back, new(false))
			checkVerdict(t, "Finalize", got.Finalize, new(false))
			checkContains(t, RollbackFacts(seen).Obstacle, tt.wantObstacle)

			text := statusOnOneLine(t, got)
			for _, want := range tt.wantText {
				checkContains(t, text, want)
			}
		})
	}
}
