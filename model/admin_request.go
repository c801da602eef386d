package model

// Request is what a broker or client wants from the controller. A Reply step answers it,
// with the Response of the same name.
type Request interface{ RequestName() string }

// Response is the controller's answer to a Request.
type Response interface{ response() }

// ElectionType is the kind of election in an ElectLeaders request.
type ElectionType uint8

const (
	PreferredElection ElectionType = iota
	UncleanElection
)

// String is PREFERRED or UNCLEAN.
func (t ElectionType) String() string {
	if t == UncleanElection {
		return "UNCLEAN"
	}
	return "PREFERRED"
}

// AlterPartition is a leader's proposal of a new ISR.
type AlterPartition struct {
	Version     int16
	BrokerID    int32
	BrokerEpoch int64
	Partitions  []AlterPartitionEntry
}

// AlterPartitionEntry is one partition of an AlterPartition request. TopicID names the
// topic from version 2 on, Topic before.
type AlterPartitionEntry struct {
	TopicPartition
	TopicID        Uuid
	ISR            []int32
	LeaderEpoch    int32
	PartitionEpoch int32
	Recovery       RecoveryState
}

// AlterPartitionResponse has one error, or a result for each partition.
type AlterPartitionResponse struct {
	Error      KafkaError
	Partitions []AlterPartitionResult
}

// AlterPartitionResult is the outcome for one partition.
type AlterPartitionResult struct {
	TopicPartition
	TopicID    Uuid
	Error      KafkaError
	Leadership *LeaderIsrAndControllerEpoch // nil on error
}

// ControlledShutdown asks the controller to move leaders away from a broker. BrokerEpoch
// is -1 in requests before version 2.
type ControlledShutdown struct {
	BrokerID    int32
	BrokerEpoch int64
}

// ControlledShutdownResponse lists the partitions that the broker still leads.
type ControlledShutdownResponse struct {
	Error     KafkaError
	Remaining []TopicPartition
}

// ElectLeaders asks for elections; nil Partitions means all.
type ElectLeaders struct {
	Type       ElectionType
	Partitions []TopicPartition
}

// ElectLeadersResponse has a result for each partition.
type ElectLeadersResponse struct{ Results []ElectionResult }

// ElectionResult is the result for one partition. Leader is set if Error is ErrNone.
type ElectionResult struct {
	TopicPartition
	Error  KafkaError
	Leader int32
	Why    string // in words, if Error is not ErrNone
}

// AlterPartitionReassignments starts, replaces or cancels reassignments.
type AlterPartitionReassignments struct{ Partitions []ReassignmentTarget }

// ReassignmentTarget is the new replica list, or with Cancel the old one again.
type ReassignmentTarget struct {
	TopicPartition
	Target []int32
	Cancel bool
}

// AlterPartitionReassignmentsResponse has one error, or one for each partition.
type AlterPartitionReassignmentsResponse struct {
	Error      KafkaError
	Partitions []PartitionError
	Message    string `json:",omitempty"` // the reason for the partitions' errors; empty for Kafka's usual words
}

// ListPartitionReassignments asks for running reassignments; nil means all.
type ListPartitionReassignments struct {
	Partitions []TopicPartition
	All        bool
}

// ListPartitionReassignmentsResponse lists them.
type ListPartitionReassignmentsResponse struct {
	Error      KafkaError
	Partitions []Reassignment
}

// Reassignment is one running reassignment.
type Reassignment struct {
	TopicPartition
	ReplicaAssignment
}

// AllocateProducerIDs asks for a block of producer ids.
type AllocateProducerIDs struct {
	BrokerID    int32
	BrokerEpoch int64
}

// AllocateProducerIDsResponse is the block.
type AllocateProducerIDsResponse struct {
	Error KafkaError
	Start int64
	Len   int32
}

// Mutation is what the three requests for topics have in common. From is the client for
// whom changes are counted. Rate is its controller_mutation_rate in partitions a second,
// 0 for none. Strict: this version of the request is refused over the rate, not only
// throttled.
type Mutation struct {
	From          string
	Rate          float64
	Strict        bool
	TimeoutMillis int32
}

// CreateTopics asks for new topics. With ValidateOnly they are only checked.
type CreateTopics struct {
	Mutation
	ValidateOnly bool
	Topics       []NewTopic
}

// NewTopic is one of them. Either the numbers are given, with -1 for the broker's
// defaults, or an assignment by partition number.
type NewTopic struct {
	Topic             string
	Partitions        int32
	ReplicationFactor int16
	Assignment        map[int32][]int32
	Config            map[string]string
	NullConfig        bool // a config had no value
	Denied            bool // the client may not create it
}

// CreateTopicsResponse has a result for each topic.
type CreateTopicsResponse struct {
	ThrottleMillis int32
	Topics         []CreatedTopic
}

// CreatedTopic is the outcome for one topic.
type CreatedTopic struct {
	Topic             string
	ID                Uuid
	Error             KafkaError
	Message           string
	Partitions        int32
	ReplicationFactor int16
}

// DeleteTopics asks to delete topics, each by name or by id.
type DeleteTopics struct {
	Mutation
	Version int16
	Topics  []TopicOrID
	Access  []TopicAccess // for each of Topics; nil: everything is allowed
}

// TopicAccess is what the client may do to a topic, and the name for which that was
// checked. It is empty if the topic's id is unknown.
type TopicAccess struct {
	Topic            string
	Describe, Delete bool
}

// TopicOrID gives a topic by name or by id.
type TopicOrID struct {
	Topic string
	ID    Uuid
}

// DeleteTopicsResponse has a result for each topic.
type DeleteTopicsResponse struct {
	ThrottleMillis int32
	Topics         []DeletedTopic
}

// DeletedTopic is the outcome for one topic.
type DeletedTopic struct {
	TopicOrID
	Error   KafkaError
	Message string
}

// CreatePartitions asks for more partitions of topics.
type CreatePartitions struct {
	Mutation
	ValidateOnly bool
	Topics       []GrownTopic
}

// GrownTopic is one of them. If Assignment is nil, the controller chooses.
type GrownTopic struct {
	Topic      string
	Count      int32
	Assignment [][]int32
	Denied     bool // the client may not alter it
}

// CreatePartitionsResponse has a result for each topic.
type CreatePartitionsResponse struct {
	ThrottleMillis int32
	Topics         []TopicResult
}

// TopicResult is the outcome for one topic.
type TopicResult struct {
	Topic   string
	Error   KafkaError
	Message string
}

// UpdateFeatures asks to finalize, change or delete feature levels.
type UpdateFeatures struct{ Updates []FeatureUpdate }

// FeatureUpgradeType is how a level may change.
type FeatureUpgradeType int8

const (
	UpgradeUnknown  FeatureUpgradeType = 0
	Upgrade         FeatureUpgradeType = 1
	SafeDowngrade   FeatureUpgradeType = 2
	UnsafeDowngrade FeatureUpgradeType = 3
)

// FeatureUpdate is one change of a finalized feature.
type FeatureUpdate struct {
	Feature  string
	MaxLevel int16
	Type     FeatureUpgradeType
}

// UpdateFeaturesResponse has one error, or one for each feature.
type UpdateFeaturesResponse struct {
	Error    KafkaError
	Message  string
	Features []FeatureResult
}

// FeatureResult is the outcome for one feature.
type FeatureResult struct {
	Feature string
	Error   KafkaError
	Message string
}

// RequestNames are those of the requests that the controller sends, and of each Request.
var RequestNames = []string{
	"LeaderAndIsr", "UpdateMetadata", "StopReplica", "AlterPartition", "ControlledShutdown", "ElectLeaders",
	"AlterPartitionReassignments", "ListPartitionReassignments", "AllocateProducerIds", "UpdateFeatures", "CreateTopics",
	"DeleteTopics", "CreatePartitions",
}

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
