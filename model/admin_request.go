package model

// This file defines the requests that the controller serves, and their responses. They are
// modelled on Kafka's protocol messages of the same names.

// A Request is a request from a broker or client to the controller. The controller responds in a
// Reply step with the matching Response, such as an ElectLeadersResponse for ElectLeaders.
type Request interface{ RequestName() string }

// A Response is the controller's response to a Request.
type Response interface{ response() }

// ElectionType is the kind of election in an ElectLeaders request.
type ElectionType uint8

const (
	PreferredElection ElectionType = iota // elect the first assigned replica
	UncleanElection                       // elect a leader for a partition without one, even from outside the ISR
)

// String returns "PREFERRED" or "UNCLEAN".
func (t ElectionType) String() string {
	if t == UncleanElection {
		return "UNCLEAN"
	}
	return "PREFERRED"
}

// AlterPartition is the request in which a partition leader proposes a new ISR.
type AlterPartition struct {
	Version     int16 // the request's API version
	BrokerID    int32 // the leader that sent the request
	BrokerEpoch int64
	Partitions  []AlterPartitionEntry
}

// An AlterPartitionEntry is the proposed change for one partition in an AlterPartition request. The
// topic is identified by TopicID in version 2 and later, and by Topic in earlier versions.
type AlterPartitionEntry struct {
	TopicPartition
	TopicID Uuid

	ISR            []int32 // the proposed ISR
	LeaderEpoch    int32
	PartitionEpoch int32
	Recovery       RecoveryState
}

// An AlterPartitionResponse holds either a top-level error or a result for each partition.
type AlterPartitionResponse struct {
	Error      KafkaError
	Partitions []AlterPartitionResult
}

// An AlterPartitionResult is the result of an AlterPartition request for one partition.
type AlterPartitionResult struct {
	TopicPartition
	TopicID Uuid

	Error      KafkaError
	Leadership *LeaderIsrAndControllerEpoch // nil on error
}

// ControlledShutdown asks the controller to move leadership off a broker that is shutting down.
// BrokerEpoch is -1 in request versions before 2.
type ControlledShutdown struct {
	BrokerID    int32
	BrokerEpoch int64
}

// A ControlledShutdownResponse lists the partitions that the stopping broker still leads.
type ControlledShutdownResponse struct {
	Error     KafkaError
	Remaining []TopicPartition
}

// ElectLeaders requests leader elections for the given partitions, or for all partitions if
// Partitions is nil.
type ElectLeaders struct {
	Type       ElectionType
	Partitions []TopicPartition
}

// An ElectLeadersResponse holds the per-partition results of an ElectLeaders request.
type ElectLeadersResponse struct{ Results []ElectionResult }

// An ElectionResult is the result of an ElectLeaders request for one partition. Leader is valid
// only if Error is ErrNone.
type ElectionResult struct {
	TopicPartition
	Error  KafkaError
	Leader int32
	Why    string // error message, if Error is not ErrNone
}

// AlterPartitionReassignments is a request to start, replace or cancel partition reassignments.
type AlterPartitionReassignments struct{ Partitions []ReassignmentTarget }

// A ReassignmentTarget gives a partition's new replica list. If Cancel is set, it instead cancels
// the partition's reassignment, which restores the original replicas.
type ReassignmentTarget struct {
	TopicPartition
	Target []int32
	Cancel bool
}

// An AlterPartitionReassignmentsResponse holds either a top-level error or an error code for each partition.
type AlterPartitionReassignmentsResponse struct {
	Error      KafkaError
	Partitions []PartitionError

	// Message is the error message shared by the failed partitions. If it is empty, Kafka's default
	// message is used.
	Message string `json:",omitempty"`
}

// ListPartitionReassignments requests the ongoing reassignments of the given partitions, or of all
// partitions if All is set.
type ListPartitionReassignments struct {
	Partitions []TopicPartition
	All        bool
}

// A ListPartitionReassignmentsResponse lists ongoing reassignments.
type ListPartitionReassignmentsResponse struct {
	Error      KafkaError
	Partitions []Reassignment
}

// A Reassignment describes a partition's ongoing reassignment.
type Reassignment struct {
	TopicPartition
	ReplicaAssignment
}

// AllocateProducerIDs is a broker's request for a block of producer IDs.
type AllocateProducerIDs struct {
	BrokerID    int32
	BrokerEpoch int64
}

// An AllocateProducerIDsResponse grants a block of Len producer IDs beginning at Start.
type AllocateProducerIDsResponse struct {
	Error KafkaError
	Start int64
	Len   int32
}

// Mutation holds the fields shared by CreateTopics, DeleteTopics and CreatePartitions.
// These requests count against the client's quota for creating and deleting partitions.
type Mutation struct {
	From string  // the client whose quota is charged
	Rate float64 // that client's controller_mutation_rate in partitions per second; 0 for no limit

	// Strict is set if a request that exceeds the quota is rejected instead of throttled. That
	// depends on the request's version.
	Strict bool

	TimeoutMillis int32
}

// CreateTopics is a request to create topics. If ValidateOnly is set, the topics are validated but
// not created.
type CreateTopics struct {
	Mutation
	ValidateOnly bool
	Topics       []NewTopic
}

// A NewTopic describes one topic in a CreateTopics request. The replicas are specified in one of
// two ways: by Partitions and ReplicationFactor, or by an explicit Assignment keyed by partition
// number. A value of -1 for Partitions or ReplicationFactor selects the broker's default.
type NewTopic struct {
	Topic string

	Partitions        int32
	ReplicationFactor int16
	Assignment        map[int32][]int32

	Config     map[string]string
	NullConfig bool // the request contained a config with a null value

	Denied bool // the client is not authorized to create the topic
}

// A CreateTopicsResponse holds the per-topic results of a CreateTopics request.
type CreateTopicsResponse struct {
	ThrottleMillis int32
	Topics         []CreatedTopic
}

// A CreatedTopic is the result of a CreateTopics request for one topic.
type CreatedTopic struct {
	Topic string
	ID    Uuid

	Error   KafkaError
	Message string

	Partitions        int32
	ReplicationFactor int16
}

// DeleteTopics is a request to delete topics, each identified by name or by ID.
type DeleteTopics struct {
	Mutation
	Version int16 // the request's API version
	Topics  []TopicOrID
	Access  []TopicAccess // permissions for each element of Topics; nil allows everything
}

// TopicAccess holds a client's permissions on a topic. The Topic field is the name that was used to
// check them. It is empty if the request gave an unknown topic ID.
type TopicAccess struct {
	Topic            string
	Describe, Delete bool
}

// A TopicOrID identifies a topic by name or by ID.
type TopicOrID struct {
	Topic string
	ID    Uuid
}

// A DeleteTopicsResponse holds the per-topic results of a DeleteTopics request.
type DeleteTopicsResponse struct {
	ThrottleMillis int32
	Topics         []DeletedTopic
}

// A DeletedTopic is the result of a DeleteTopics request for one topic.
type DeletedTopic struct {
	TopicOrID
	Error   KafkaError
	Message string
}

// CreatePartitions is a request to add partitions to existing topics.
type CreatePartitions struct {
	Mutation
	ValidateOnly bool
	Topics       []GrownTopic
}

// A GrownTopic describes one topic in a CreatePartitions request. If Assignment is nil, the
// controller places the new replicas.
type GrownTopic struct {
	Topic      string
	Count      int32     // the total number of partitions that the topic should have
	Assignment [][]int32 // the replicas of each new partition
	Denied     bool      // the client is not authorized to alter the topic
}

// A CreatePartitionsResponse holds the per-topic results of a CreatePartitions request.
type CreatePartitionsResponse struct {
	ThrottleMillis int32
	Topics         []TopicResult
}

// A TopicResult is the result of a CreatePartitions request for one topic.
type TopicResult struct {
	Topic   string
	Error   KafkaError
	Message string
}

// UpdateFeatures is a request to finalize, change or delete feature levels.
type UpdateFeatures struct{ Updates []FeatureUpdate }

// FeatureUpgradeType says whether a FeatureUpdate is an upgrade, a safe downgrade or an unsafe downgrade.
type FeatureUpgradeType int8

// The upgrade types, numbered as in Kafka's protocol.
const (
	UpgradeUnknown  FeatureUpgradeType = 0
	Upgrade         FeatureUpgradeType = 1
	SafeDowngrade   FeatureUpgradeType = 2
	UnsafeDowngrade FeatureUpgradeType = 3
)

// A FeatureUpdate is the change to one feature in an UpdateFeatures request.
type FeatureUpdate struct {
	Feature  string
	MaxLevel int16
	Type     FeatureUpgradeType
}

// An UpdateFeaturesResponse holds either a top-level error or a result for each feature.
type UpdateFeaturesResponse struct {
	Error    KafkaError
	Message  string
	Features []FeatureResult
}

// A FeatureResult is the result of an UpdateFeatures request for one feature.
type FeatureResult struct {
	Feature string
	Error   KafkaError
	Message string
}

// RequestNames lists the names of all requests that the controller sends or receives.
var RequestNames = []string{
	// Requests that the controller sends to brokers.
	"LeaderAndIsr",
	"UpdateMetadata",
	"StopReplica",

	// Requests that the controller serves.
	"AlterPartition",
	"ControlledShutdown",
	"ElectLeaders",
	"AlterPartitionReassignments",
	"ListPartitionReassignments",
	"AllocateProducerIds",
	"UpdateFeatures",
	"CreateTopics",
	"DeleteTopics",
	"CreatePartitions",
}

// These methods implement Request. Each returns Kafka's name for the request.

func (*AlterPartition) RequestName() string              { return "AlterPartition" }
func (*ControlledShutdown) RequestName() string          { return "ControlledShutdown" }
func (*ElectLeaders) RequestName() string                { return "ElectLeaders" }
func (*AlterPartitionReassignments) RequestName() string { return "AlterPartitionReassignments" }
func (*ListPartitionReassignments) RequestName() string  { return "ListPartitionReassignments" }
func (*AllocateProducerIDs) RequestName() string         { return "AllocateProducerIds" }
func (*UpdateFeatures) RequestName() string              { return "UpdateFeatures" }
func (*CreateTopics) RequestName() string                { return "CreateTopics" }
func (*DeleteTopics) RequestName() string                { return "DeleteTopics" }
func (*CreatePartitions) RequestName() string            { return "CreatePartitions" }

// These marker methods implement Response.

func (*AlterPartitionResponse) response()              {}
func (*ControlledShutdownResponse) response()          {}
func (*ElectLeadersResponse) response()                {}
func (*AlterPartitionReassignmentsResponse) response() {}
func (*ListPartitionReassignmentsResponse) response()  {}
func (*AllocateProducerIDsResponse) response()         {}
func (*UpdateFeaturesResponse) response()              {}
func (*CreateTopicsResponse) response()                {}
func (*DeleteTopicsResponse) response()                {}
func (*CreatePartitionsResponse) response()            {}
