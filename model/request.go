package model

import "fmt"

// A KafkaError is an error code in the Kafka protocol.
type KafkaError int16

const (
	ErrUnknownServerError          KafkaError = -1
	ErrNone                        KafkaError = 0
	ErrUnknownTopicOrPartition     KafkaError = 3
	ErrNotLeaderOrFollower         KafkaError = 6
	ErrRequestTimedOut             KafkaError = 7
	ErrBrokerNotAvailable          KafkaError = 8
	ErrStaleControllerEpoch        KafkaError = 11
	ErrInvalidTopicException       KafkaError = 17
	ErrTopicAuthorizationFailed    KafkaError = 29
	ErrClusterAuthorizationFailed  KafkaError = 31
	ErrUnsupportedVersion          KafkaError = 35
	ErrTopicAlreadyExists          KafkaError = 36
	ErrInvalidPartitions           KafkaError = 37
	ErrInvalidReplicationFactor    KafkaError = 38
	ErrInvalidReplicaAssignment    KafkaError = 39
	ErrInvalidConfig               KafkaError = 40
	ErrNotController               KafkaError = 41
	ErrInvalidRequest              KafkaError = 42
	ErrPolicyViolation             KafkaError = 44
	ErrOperationNotAttempted       KafkaError = 55
	ErrKafkaStorageError           KafkaError = 56
	ErrReassignmentInProgress      KafkaError = 60
	ErrTopicDeletionDisabled       KafkaError = 73
	ErrFencedLeaderEpoch           KafkaError = 74
	ErrUnknownLeaderEpoch          KafkaError = 75
	ErrStaleBrokerEpoch            KafkaError = 77
	ErrPreferredLeaderNotAvailable KafkaError = 80
	ErrEligibleLeadersNotAvailable KafkaError = 83
	ErrElectionNotNeeded           KafkaError = 84
	ErrNoReassignmentInProgress    KafkaError = 85
	ErrThrottlingQuotaExceeded     KafkaError = 89
	ErrInvalidUpdateVersion        KafkaError = 95
	ErrFeatureUpdateFailed         KafkaError = 96
	ErrUnknownTopicID              KafkaError = 100
	ErrBrokerIDNotRegistered       KafkaError = 102
	ErrInconsistentTopicID         KafkaError = 103
	ErrInconsistentClusterID       KafkaError = 104
	ErrIneligibleReplica           KafkaError = 107
)

var kafkaErrorNames = map[KafkaError]string{
	ErrUnknownServerError:          "UNKNOWN_SERVER_ERROR",
	ErrNone:                        "NONE",
	ErrUnknownTopicOrPartition:     "UNKNOWN_TOPIC_OR_PARTITION",
	ErrNotLeaderOrFollower:         "NOT_LEADER_OR_FOLLOWER",
	ErrRequestTimedOut:             "REQUEST_TIMED_OUT",
	ErrBrokerNotAvailable:          "BROKER_NOT_AVAILABLE",
	ErrStaleControllerEpoch:        "STALE_CONTROLLER_EPOCH",
	ErrInvalidTopicException:       "INVALID_TOPIC_EXCEPTION",
	ErrTopicAuthorizationFailed:    "TOPIC_AUTHORIZATION_FAILED",
	ErrClusterAuthorizationFailed:  "CLUSTER_AUTHORIZATION_FAILED",
	ErrUnsupportedVersion:          "UNSUPPORTED_VERSION",
	ErrTopicAlreadyExists:          "TOPIC_ALREADY_EXISTS",
	ErrInvalidPartitions:           "INVALID_PARTITIONS",
	ErrInvalidReplicationFactor:    "INVALID_REPLICATION_FACTOR",
	ErrInvalidReplicaAssignment:    "INVALID_REPLICA_ASSIGNMENT",
	ErrInvalidConfig:               "INVALID_CONFIG",
	ErrNotController:               "NOT_CONTROLLER",
	ErrInvalidRequest:              "INVALID_REQUEST",
	ErrPolicyViolation:             "POLICY_VIOLATION",
	ErrOperationNotAttempted:       "OPERATION_NOT_ATTEMPTED",
	ErrKafkaStorageError:           "KAFKA_STORAGE_ERROR",
	ErrReassignmentInProgress:      "REASSIGNMENT_IN_PROGRESS",
	ErrTopicDeletionDisabled:       "TOPIC_DELETION_DISABLED",
	ErrFencedLeaderEpoch:           "FENCED_LEADER_EPOCH",
	ErrUnknownLeaderEpoch:          "UNKNOWN_LEADER_EPOCH",
	ErrStaleBrokerEpoch:            "STALE_BROKER_EPOCH",
	ErrPreferredLeaderNotAvailable: "PREFERRED_LEADER_NOT_AVAILABLE",
	ErrEligibleLeadersNotAvailable: "ELIGIBLE_LEADERS_NOT_AVAILABLE",
	ErrElectionNotNeeded:           "ELECTION_NOT_NEEDED",
	ErrNoReassignmentInProgress:    "NO_REASSIGNMENT_IN_PROGRESS",
	ErrThrottlingQuotaExceeded:     "THROTTLING_QUOTA_EXCEEDED",
	ErrInvalidUpdateVersion:        "INVALID_UPDATE_VERSION",
	ErrFeatureUpdateFailed:         "FEATURE_UPDATE_FAILED",
	ErrUnknownTopicID:              "UNKNOWN_TOPIC_ID",
	ErrBrokerIDNotRegistered:       "BROKER_ID_NOT_REGISTERED",
	ErrInconsistentTopicID:         "INCONSISTENT_TOPIC_ID",
	ErrInconsistentClusterID:       "INCONSISTENT_CLUSTER_ID",
	ErrIneligibleReplica:           "INELIGIBLE_REPLICA",
}

// String returns Kafka's name for the error code, such as "NOT_CONTROLLER".
func (e KafkaError) String() string {
	if name, ok := kafkaErrorNames[e]; ok {
		return name
	}
	return fmt.Sprintf("ERROR(%d)", int16(e))
}

// ParseKafkaError returns the error code with the given name, such as "NOT_CONTROLLER".
func ParseKafkaError(name string) (KafkaError, error) {
	for code, codeName := range kafkaErrorNames {
		if codeName == name {
			return code, nil
		}
	}
	return 0, fmt.Errorf("%q is not an error of Kafka's protocol", name)
}

// A ControlRequest is a request from the controller to a broker. It is a *LeaderAndIsrRequest, an
// *UpdateMetadataRequest or a *StopReplicaRequest. Requests are shared and must not be modified.
type ControlRequest interface {
	fmt.Stringer
	Kind() RequestKind
	// Size returns the number of partitions in the request.
	Size() int
}

// A RequestKind identifies one of the three types of ControlRequest.
type RequestKind uint8

const (
	LeaderAndIsrKind RequestKind = iota + 1
	UpdateMetadataKind
	StopReplicaKind
)

var requestKindNames = [...]string{
	LeaderAndIsrKind:   "LeaderAndIsr",
	UpdateMetadataKind: "UpdateMetadata",
	StopReplicaKind:    "StopReplica",
}

// String returns Kafka's name for the request type, such as "LeaderAndIsr".
func (k RequestKind) String() string { return requestKindNames[k] }

// A RequestHeader holds the fields common to all control requests. BrokerEpoch is the epoch of the
// receiving broker's registration.
type RequestHeader struct {
	Version         int16
	ControllerID    int32
	ControllerEpoch int32
	BrokerEpoch     int64
}

// A LeaderAndIsrEntry describes one partition in a LeaderAndIsr request. The controller epoch in
// Leadership belongs to the partition's state and may differ from the one in the request header.
type LeaderAndIsrEntry struct {
	TopicPartition
	TopicID    Uuid
	Leadership *LeaderIsrAndControllerEpoch
	Assignment *ReplicaAssignment
	IsNew      bool
	Recovery   RecoveryState // always Recovered before inter-broker protocol 3.2
}

// A LeaderAndIsrRequest tells a broker to lead or follow partitions. Entries is sorted, and
// LiveLeaders lists the registered brokers that lead any of those partitions.
type LeaderAndIsrRequest struct {
	RequestHeader
	Entries     []LeaderAndIsrEntry
	LiveLeaders []LiveLeader
}

// A LiveLeader holds a leader's address on the inter-broker listener.
type LiveLeader struct {
	ID   int32
	Host string
	Port int32
}

// An UpdateMetadataEntry describes one partition in an UpdateMetadata request. If the topic is
// being deleted, Leadership holds the value returned by DuringDelete.
type UpdateMetadataEntry struct {
	TopicPartition
	TopicID    Uuid
	Leadership *LeaderIsrAndControllerEpoch
	Replicas   []int32
	Offline    []int32
}

// An UpdateMetadataRequest replaces a broker's list of live brokers and updates partitions in its
// metadata cache. Entries is sorted and is shared by the requests to all recipients.
type UpdateMetadataRequest struct {
	RequestHeader
	Entries     []UpdateMetadataEntry
	LiveBrokers []Broker
	Round       uint64 // identifies the broadcast; the same for all recipients, and not sent to them
}

// A StopReplicaEntry describes one partition in a StopReplica request.
type StopReplicaEntry struct {
	TopicPartition
	LeaderEpoch int32
	Delete      bool
}

// A StopReplicaRequest tells a broker to stop replicas and, optionally, to delete them.
type StopReplicaRequest struct {
	RequestHeader
	Entries []StopReplicaEntry
	// Callback is set if the controller needs the error codes in the response, because they can
	// advance a topic deletion.
	Callback bool
}

func (*LeaderAndIsrRequest) Kind() RequestKind   { return LeaderAndIsrKind }
func (*UpdateMetadataRequest) Kind() RequestKind { return UpdateMetadataKind }
func (*StopReplicaRequest) Kind() RequestKind    { return StopReplicaKind }

func (r *LeaderAndIsrRequest) Size() int   { return len(r.Entries) }
func (r *UpdateMetadataRequest) Size() int { return len(r.Entries) }
func (r *StopReplicaRequest) Size() int    { return len(r.Entries) }

func (r *LeaderAndIsrRequest) String() string   { return formatControlRequest(r.Kind(), r.Entries) }
func (r *UpdateMetadataRequest) String() string { return formatControlRequest(r.Kind(), r.Entries) }
func (r *StopReplicaRequest) String() string    { return formatControlRequest(r.Kind(), r.Entries) }

// String returns the partition's name, leader, ISR and leader epoch, followed by "new" if IsNew is set.
func (e LeaderAndIsrEntry) String() string {
	s := fmt.Sprintf("%s leader=%d isr=%s epoch=%d",
		e.TopicPartition, e.Leadership.Leader, JoinIDs(e.Leadership.ISR), e.Leadership.LeaderEpoch)
	if e.IsNew {
		s += " new"
	}
	return s
}

// String returns the partition's name and leader.
func (e UpdateMetadataEntry) String() string {
	return fmt.Sprintf("%s leader=%d", e.TopicPartition, e.Leadership.Leader)
}

// String returns the partition's name and leader epoch, followed by "delete" if Delete is set.
func (e StopReplicaEntry) String() string {
	s := fmt.Sprintf("%s epoch=%d", e.TopicPartition, e.LeaderEpoch)
	if e.Delete {
		s += " delete"
	}
	return s
}

// formatControlRequest describes a request by its kind, its first entry and the number of other
// entries, as in "UpdateMetadata orders-0 leader=1 (+2)".
func formatControlRequest[Entry fmt.Stringer](kind RequestKind, entries []Entry) string {
	switch len(entries) {
	case 0:
		return kind.String() + " (no partitions)"
	case 1:
		return kind.String() + " " + entries[0].String()
	}
	return fmt.Sprintf("%s %s (+%d)", kind, entries[0].String(), len(entries)-1)
}

// A PartitionError is the error code for one partition in a response.
type PartitionError struct {
	TopicPartition
	Error KafkaError
}

// A ControlResponse is a broker's response to a ControlRequest. Partitions is empty for
// UpdateMetadata and when the broker rejected the whole request.
type ControlResponse struct {
	Error      KafkaError
	Partitions []PartitionError
}
