package wire

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// These tests encode the sample requests of golden_test.go in every version, and check that an
// independent decoder, franz-go's kmsg, finds the same values in them. Each version check marks
// where Kafka added a field.

// Values in the sample requests.
const (
	wantControllerID    = 1001
	wantControllerEpoch = 5
	wantBrokerEpoch     = 71
)

// Special values in Kafka's protocol.
const (
	noLeader           = -1
	leaderDuringDelete = -2
	noLeaderEpoch      = -1
	epochDuringDelete  = -2
	leaderRecovering   = 1
)

var sampleTopicIDs = map[string][16]byte{"a": topicIDA, "b": topicIDB}

func TestKmsgReadsLeaderAndIsr(t *testing.T) {
	forEachVersion(t, maxLeaderAndIsrVersion, func(t *testing.T, version int16) {
		got := kmsg.NewPtrLeaderAndISRRequest()
		encodeAndReadBack(t, leaderAndIsrRequest(version), got)

		checkEqual(t, "ControllerID", got.ControllerID, wantControllerID)
		checkEqual(t, "ControllerEpoch", got.ControllerEpoch, wantControllerEpoch)
		checkEqual(t, "IsKRaftController", got.IsKRaftController, false)
		checkEqual(t, "Type", got.Type, 0)
		if version >= 2 {
			checkEqual(t, "BrokerEpoch", got.BrokerEpoch, wantBrokerEpoch)
		}
		if version >= 5 {
			for _, topic := range got.TopicStates {
				checkEqual(t, "ID of topic "+topic.Topic, topic.TopicID, sampleTopicIDs[topic.Topic])
			}
		}
		checkEqual(t, "LiveLeaders", got.LiveLeaders, []kmsg.LeaderAndISRRequestLiveLeader{
			{BrokerID: 1, Host: "one", Port: 9092},
			{BrokerID: 2, Host: "two", Port: 9092},
		})

		checkEqual(t, "partitions", leaderAndIsrPartitions(got), wantLeaderAndIsrPartitions(version))
	})
}

func wantLeaderAndIsrPartitions(version int16) []kmsg.LeaderAndISRRequestTopicPartition {
	want := []kmsg.LeaderAndISRRequestTopicPartition{
		{
			Topic: "a", Partition: 0, Replicas: []int32{3, 1, 2},
			Leader: 1, LeaderEpoch: 3, ISR: []int32{1, 2}, ZKVersion: 5, ControllerEpoch: 4,
		},
		{
			Topic: "a", Partition: 1, Replicas: []int32{2, 1},
			Leader: 2, LeaderEpoch: 0, ISR: []int32{2}, ZKVersion: 0, ControllerEpoch: 4,
		},
		{
			Topic: "b", Partition: 7, Replicas: []int32{2},
			Leader: noLeader, LeaderEpoch: 9, ISR: []int32{2}, ZKVersion: 12, ControllerEpoch: 4,
		},
	}
	if version >= 1 {
		want[0].IsNew = true
	}
	if version >= 3 {
		want[0].AddingReplicas = []int32{3}
		want[0].RemovingReplicas = []int32{1}
	}
	if version >= 6 {
		want[1].LeaderRecoveryState = leaderRecovering
	}
	return want
}

func TestKmsgReadsUpdateMetadata(t *testing.T) {
	forEachVersion(t, maxUpdateMetadataVersion, func(t *testing.T, version int16) {
		got := kmsg.NewPtrUpdateMetadataRequest()
		encodeAndReadBack(t, updateMetadataRequest(version), got)

		checkEqual(t, "ControllerID", got.ControllerID, wantControllerID)
		checkEqual(t, "ControllerEpoch", got.ControllerEpoch, wantControllerEpoch)
		checkEqual(t, "IsKRaftController", got.IsKRaftController, false)
		checkEqual(t, "unknown tags", got.UnknownTags.Len(), 0)
		if version >= 5 {
			checkEqual(t, "BrokerEpoch", got.BrokerEpoch, wantBrokerEpoch)
		}
		if version >= 7 {
			for _, topic := range got.TopicStates {
				checkEqual(t, "ID of topic "+topic.Topic, topic.TopicID, sampleTopicIDs[topic.Topic])
			}
		}

		partitions := updateMetadataPartitions(got)
		if len(partitions) != 3 {
			t.Fatalf("got %d partitions, want 3", len(partitions))
		}
		want := kmsg.UpdateMetadataRequestTopicPartition{
			Topic: "b", Partition: 7, Replicas: []int32{2},
			Leader: leaderDuringDelete, LeaderEpoch: 0, ISR: []int32{2}, ZKVersion: 0, ControllerEpoch: 4,
		}
		if version >= 4 {
			want.OfflineReplicas = []int32{2}
		}
		checkEqual(t, "deleted partition", partitions[2], want)

		checkSampleBrokers(t, version, got.LiveBrokers[0], got.LiveBrokers[1])
	})
}

// checkSampleBrokers checks the two live brokers of updateMetadataRequest(version).
func checkSampleBrokers(t *testing.T, version int16, one, two kmsg.UpdateMetadataRequestLiveBroker) {
	t.Helper()
	if version == 0 {
		checkEqual(t, "host of broker 1", one.Host, "one")
		checkEqual(t, "port of broker 1", one.Port, 9092)
		checkEqual(t, "host of broker 2", two.Host, "two")
		return
	}

	const plaintext, ssl, saslSSL = 0, 1, 3 // Kafka's IDs of security protocols
	want := []kmsg.UpdateMetadataRequestLiveBrokerEndpoint{
		{Host: "one", Port: 9092, SecurityProtocol: plaintext},
		{Host: "one", Port: 9093, SecurityProtocol: ssl},
	}
	if version >= 3 {
		want = []kmsg.UpdateMetadataRequestLiveBrokerEndpoint{
			{Host: "one", Port: 9092, SecurityProtocol: plaintext, ListenerName: "PLAINTEXT"},
			{Host: "one", Port: 9093, SecurityProtocol: ssl, ListenerName: "SSL"},
			{Host: "one", Port: 9094, SecurityProtocol: saslSSL, ListenerName: "CLIENT"},
		}
	}
	checkEqual(t, "endpoints of broker 1", one.Endpoints, want)

	if version >= 2 {
		checkEqual(t, "rack of broker 1", one.Rack, new("r1"))
		checkEqual(t, "rack of broker 2", two.Rack, nil)
	}
}

func TestKmsgReadsStopReplica(t *testing.T) {
	forEachVersion(t, maxStopReplicaVersion, func(t *testing.T, version int16) {
		got := kmsg.NewPtrStopReplicaRequest()
		encodeAndReadBack(t, stopReplicaRequest(version), got)

		checkEqual(t, "ControllerID", got.ControllerID, wantControllerID)
		checkEqual(t, "ControllerEpoch", got.ControllerEpoch, wantControllerEpoch)
		checkEqual(t, "IsKRaftController", got.IsKRaftController, false)
		hasRequestWideDeleteFlag := version < 3 // later, each partition has its own
		checkEqual(t, "DeletePartitions", got.DeletePartitions, hasRequestWideDeleteFlag)
		if version >= 1 {
			checkEqual(t, "BrokerEpoch", got.BrokerEpoch, wantBrokerEpoch)
		}

		want := []model.StopReplicaEntry{
			{TopicPartition: model.TP("a", 0), Delete: true},
			{TopicPartition: model.TP("a", 1), Delete: true},
			{TopicPartition: model.TP("b", 7), Delete: true},
		}
		if version >= 3 {
			want = []model.StopReplicaEntry{
				{TopicPartition: model.TP("a", 0), LeaderEpoch: epochDuringDelete, Delete: true},
				{TopicPartition: model.TP("a", 1), LeaderEpoch: 3, Delete: false},
				{TopicPartition: model.TP("b", 7), LeaderEpoch: noLeaderEpoch, Delete: false},
			}
		}
		checkEqual(t, "partitions", stopReplicaPartitions(got), want)
	})
}
