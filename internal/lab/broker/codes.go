package broker

// Error codes of Kafka's protocol that the brokers send or handle.
// Kafka: org.apache.kafka.common.protocol.Errors.
const (
	codeUnknownServerError         int16 = -1
	codeNone                       int16 = 0
	codeUnknownTopicOrPartition    int16 = 3
	codeLeaderNotAvailable         int16 = 5
	codeNotLeaderOrFollower        int16 = 6
	codeReplicaNotAvailable        int16 = 9
	codeStaleControllerEpoch       int16 = 11
	codeInvalidTopic               int16 = 17
	codeTopicAuthorizationFailed   int16 = 29
	codeClusterAuthorizationFailed int16 = 31
	codeUnsupportedVersion         int16 = 35
	codeNotController              int16 = 41
	codeInvalidRequest             int16 = 42
	codeOperationNotAttempted      int16 = 55
	codeKafkaStorageError          int16 = 56
	codeListenerNotFound           int16 = 72
	codeFencedLeaderEpoch          int16 = 74
	codeUnknownLeaderEpoch         int16 = 75
	codeStaleBrokerEpoch           int16 = 77
	codeInvalidUpdateVersion       int16 = 95
	codeUnknownTopicID             int16 = 100
	codeInconsistentTopicID        int16 = 103
	codeIneligibleReplica          int16 = 107
	codeNewLeaderElected           int16 = 108
	codeUnsupportedEndpointType    int16 = 115
)

const (
	unknownBrokerEpoch int64 = -1

	// A replica has these epochs until it has applied a LeaderAndIsr request.
	initialLeaderEpoch    int32 = -1
	initialPartitionEpoch int32 = -1

	maxRequestBytes = 100 << 20 // socket.request.max.bytes
)

// Keys of the requests that the brokers serve or send.
const (
	keyListOffsets                 int16 = 2
	keyMetadata                    int16 = 3
	keyLeaderAndISR                int16 = 4
	keyStopReplica                 int16 = 5
	keyUpdateMetadata              int16 = 6
	keyControlledShutdown          int16 = 7
	keyListGroups                  int16 = 16
	keyApiVersions                 int16 = 18
	keyCreateTopics                int16 = 19
	keyDeleteTopics                int16 = 20
	keyDescribeConfigs             int16 = 32
	keyDescribeLogDirs             int16 = 35
	keyCreatePartitions            int16 = 37
	keyElectLeaders                int16 = 43
	keyAlterPartitionReassignments int16 = 45
	keyListPartitionReassignments  int16 = 46
	keyAlterUserScramCredentials   int16 = 51
	keyAlterPartition              int16 = 56
	keyUpdateFeatures              int16 = 57
	keyDescribeCluster             int16 = 60
	keyAllocateProducerIDs         int16 = 67
)

// isControllerRequest reports whether key belongs to a request that only a controller sends.
func isControllerRequest(key int16) bool {
	return key == keyLeaderAndISR || key == keyStopReplica || key == keyUpdateMetadata
}
