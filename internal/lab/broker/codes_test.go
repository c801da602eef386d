package broker

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
)

// The other tests of this package use these constants both in their requests and as expected
// values, so they wouldn't notice if one differed from Kafka's protocol.

func TestErrorCodesMatchKafka(t *testing.T) {
	checkEqual(t, "NONE", codeNone, 0)

	tests := []struct {
		code int16
		want *kerr.Error
	}{
		{codeUnknownServerError, kerr.UnknownServerError},
		{codeUnknownTopicOrPartition, kerr.UnknownTopicOrPartition},
		{codeLeaderNotAvailable, kerr.LeaderNotAvailable},
		{codeNotLeaderOrFollower, kerr.NotLeaderForPartition},
		{codeReplicaNotAvailable, kerr.ReplicaNotAvailable},
		{codeStaleControllerEpoch, kerr.StaleControllerEpoch},
		{codeInvalidTopic, kerr.InvalidTopicException},
		{codeTopicAuthorizationFailed, kerr.TopicAuthorizationFailed},
		{codeClusterAuthorizationFailed, kerr.ClusterAuthorizationFailed},
		{codeUnsupportedVersion, kerr.UnsupportedVersion},
		{codeNotController, kerr.NotController},
		{codeInvalidRequest, kerr.InvalidRequest},
		{codeOperationNotAttempted, kerr.OperationNotAttempted},
		{codeKafkaStorageError, kerr.KafkaStorageError},
		{codeListenerNotFound, kerr.ListenerNotFound},
		{codeFencedLeaderEpoch, kerr.FencedLeaderEpoch},
		{codeUnknownLeaderEpoch, kerr.UnknownLeaderEpoch},
		{codeStaleBrokerEpoch, kerr.StaleBrokerEpoch},
		{codeInvalidUpdateVersion, kerr.InvalidUpdateVersion},
		{codeUnknownTopicID, kerr.UnknownTopicID},
		{codeInconsistentTopicID, kerr.InconsistentTopicID},
		{codeIneligibleReplica, kerr.IneligibleReplica},
		{codeNewLeaderElected, kerr.NewLeaderElected},
		{codeUnsupportedEndpointType, kerr.UnsupportedEndpointType},
	}
	for _, tt := range tests {
		checkEqual(t, tt.want.Message, tt.code, tt.want.Code)
	}
}

func TestSpecialValuesMatchKafka(t *testing.T) {
	checkEqual(t, "consumerReplica", consumerReplica, -1)
	checkEqual(t, "debuggingReplica", debuggingReplica, -2)
	checkEqual(t, "noOffset", noOffset, -1)
	checkEqual(t, "unknownOffsetLag", unknownOffsetLag, -1)
	checkEqual(t, "unknownBrokerEpoch", unknownBrokerEpoch, -1)
	checkEqual(t, "initialLeaderEpoch", initialLeaderEpoch, -1)
	checkEqual(t, "noController", noController, -1)
	checkEqual(t, "leader epoch during a deletion", deleteTP0.epoch, -2)
}
