package model

import "fmt"

// This file holds the names that kstate itself no longer uses. They remain because other programs
// were written against them. See docs/compatibility.md.

// Stimulus is the former name of Input.
//
// Deprecated: Use Input.
type Stimulus = Input

// Ask is the former name of Request.
//
// Deprecated: Use Request.
type Ask = Request

// Answer is the former name of Response.
//
// Deprecated: Use Response.
type Answer = Response

// Conduct is the former name of Behavior.
//
// Deprecated: Use Behavior.
type Conduct = Behavior

// SetConduct is the former name of SetBehavior.
//
// Deprecated: Use SetBehavior.
type SetConduct = SetBehavior

// Conducts is the former name of Behaviors.
//
// Deprecated: Use Behaviors.
var Conducts = Behaviors

// AllocateProducerIDsAnswer is the former name of AllocateProducerIDsResponse.
//
// Deprecated: Use AllocateProducerIDsResponse.
type AllocateProducerIDsAnswer = AllocateProducerIDsResponse

// AlterPartitionAnswer is the former name of AlterPartitionResponse.
//
// Deprecated: Use AlterPartitionResponse.
type AlterPartitionAnswer = AlterPartitionResponse

// AlterPartitionReassignmentsAnswer is the former name of AlterPartitionReassignmentsResponse.
//
// Deprecated: Use AlterPartitionReassignmentsResponse.
type AlterPartitionReassignmentsAnswer = AlterPartitionReassignmentsResponse

// ControlledShutdownAnswer is the former name of ControlledShutdownResponse.
//
// Deprecated: Use ControlledShutdownResponse.
type ControlledShutdownAnswer = ControlledShutdownResponse

// CreatePartitionsAnswer is the former name of CreatePartitionsResponse.
//
// Deprecated: Use CreatePartitionsResponse.
type CreatePartitionsAnswer = CreatePartitionsResponse

// CreateTopicsAnswer is the former name of CreateTopicsResponse.
//
// Deprecated: Use CreateTopicsResponse.
type CreateTopicsAnswer = CreateTopicsResponse

// DeleteTopicsAnswer is the former name of DeleteTopicsResponse.
//
// Deprecated: Use DeleteTopicsResponse.
type DeleteTopicsAnswer = DeleteTopicsResponse

// ElectLeadersAnswer is the former name of ElectLeadersResponse.
//
// Deprecated: Use ElectLeadersResponse.
type ElectLeadersAnswer = ElectLeadersResponse

// ListPartitionReassignmentsAnswer is the former name of ListPartitionReassignmentsResponse.
//
// Deprecated: Use ListPartitionReassignmentsResponse.
type ListPartitionReassignmentsAnswer = ListPartitionReassignmentsResponse

// UpdateFeaturesAnswer is the former name of UpdateFeaturesResponse.
//
// Deprecated: Use UpdateFeaturesResponse.
type UpdateFeaturesAnswer = UpdateFeaturesResponse

// AskName is the former name of RequestName.
//
// Deprecated: Use RequestName.
func (r *AllocateProducerIDs) AskName() string { return r.RequestName() }

// AskName is the former name of RequestName.
//
// Deprecated: Use RequestName.
func (r *AlterPartition) AskName() string { return r.RequestName() }

// AskName is the former name of RequestName.
//
// Deprecated: Use RequestName.
func (r *AlterPartitionReassignments) AskName() string { return r.RequestName() }

// AskName is the former name of RequestName.
//
// Deprecated: Use RequestName.
func (r *ControlledShutdown) AskName() string { return r.RequestName() }

// AskName is the former name of RequestName.
//
// Deprecated: Use RequestName.
func (r *CreatePartitions) AskName() string { return r.RequestName() }

// AskName is the former name of RequestName.
//
// Deprecated: Use RequestName.
func (r *CreateTopics) AskName() string { return r.RequestName() }

// AskName is the former name of RequestName.
//
// Deprecated: Use RequestName.
func (r *DeleteTopics) AskName() string { return r.RequestName() }

// AskName is the former name of RequestName.
//
// Deprecated: Use RequestName.
func (r *ElectLeaders) AskName() string { return r.RequestName() }

// AskName is the former name of RequestName.
//
// Deprecated: Use RequestName.
func (r *ListPartitionReassignments) AskName() string { return r.RequestName() }

// AskName is the former name of RequestName.
//
// Deprecated: Use RequestName.
func (r *UpdateFeatures) AskName() string { return r.RequestName() }

// QueueSize returns the number of requests waiting behind the head of the queue.
// Kafka: ControllerChannelManager, gauge QueueSize.
//
// Deprecated: Use Depth, which counts the first one too.
func (c *Channel) QueueSize() int { return max(0, c.Depth-1) }

// Timer returns the name of the Kafka metric that times events in state s, or "" if there is none.
//
// Deprecated: kstate does not use it.
func (s ControllerState) Timer() string {
	switch s {
	case StateIdle, StateUpdateMetadataResponseReceived:
		return ""
	case StateBrokerChange:
		return "LeaderElectionRateAndTimeMs"
	case StateAlterPartitionReassignment:
		return "PartitionReassignmentRateAndTimeMs"
	}
	return s.String() + "RateAndTimeMs"
}

// String returns "enabled" or "disabled".
//
// Deprecated: Compare with FeaturesEnabled.
func (s FeatureStatus) String() string {
	if s == FeaturesEnabled {
		return "enabled"
	}
	return "disabled"
}

// AllocateProducerIDs reports whether the controller allocates producer ID blocks in protocol version v.
// Kafka: MetadataVersion.isAllocateProducerIdsSupported.
//
// Deprecated: Use AtLeast(IBP_3_0_IV0).
func (v InterBrokerProtocol) AllocateProducerIDs() bool { return v.AtLeast(IBP_3_0_IV0) }

// InterBrokerProtocols returns all known inter-broker protocol versions, oldest first.
//
// Deprecated: kstate does not use it.
func InterBrokerProtocols() []InterBrokerProtocol {
	// The versions are numbered from 1, because the zero value isn't a version.
	versions := make([]InterBrokerProtocol, 0, len(ibpNames)-1)
	for i := 1; i < len(ibpNames); i++ {
		versions = append(versions, InterBrokerProtocol(i))
	}
	return versions
}

// DecodeCategories lists every DecodeCategory.
//
// Deprecated: kstate does not use it.
var DecodeCategories = []DecodeCategory{
	MissingField, UnknownField, WrongType, NotObject, NotJSON,
	UnsupportedVersion, InvalidValue, NotANumber, OutOfRange, NullPayload,
}

// PeekedZnode converts r to a Znode. The result r must come from a call whose only operation was to
// read the given path.
//
// Deprecated: kstate does not use it.
func PeekedZnode(path string, r Result) Znode {
	z := Znode{Path: path}
	if len(r.Ops) == 0 {
		// The call failed as a whole.
		z.Err = fmt.Sprintf("get %s: %s", path, r.Code)
		return z
	}

	switch read := r.Ops[0]; read.Code {
	case CodeOK:
		z.Data = read.Data
		z.Stat = read.Stat
	case CodeNoNode:
		z.Missing = true
	default:
		z.Err = fmt.Sprintf("get %s: %s", path, read.Code)
	}
	return z
}

// ConfigTypePath returns the path of the parent znode for all configs of an entity type.
//
// Deprecated: kstate does not use it.
func ConfigTypePath(entityType string) string { return ConfigPath + "/" + entityType }

// DelegationTokenChangePath returns the path of a delegation token change notification. The
// sequence argument works as in IsrChangePath.
//
// Deprecated: kstate does not use it.
func DelegationTokenChangePath(sequence string) string {
	return DelegationTokenChangesPath + "/token_change_" + sequence
}

// ConsumerOffsetPath returns the path of the znode in which an old (pre-0.9) consumer group stores
// its offset for tp.
//
// Deprecated: kstate does not use it.
func ConsumerOffsetPath(group string, tp TopicPartition) string {
	return ConsumersPath + "/" + group + "/offsets/" + tp.Topic + "/" + itoa(tp.Partition)
}

// DelegationTokenInfoPath returns the path of a delegation token's znode.
//
// Deprecated: kstate does not use it.
func DelegationTokenInfoPath(tokenID string) string { return DelegationTokensPath + "/" + tokenID }

// ACLResourcePath returns the path of the znode that holds a resource's ACLs.
//
// Deprecated: kstate does not use it.
func ACLResourcePath(pattern, resourceType, name string) string {
	return ACLTypePath(pattern, resourceType) + "/" + name
}

// ACLChangePath returns the path of an ACL change notification. The sequence argument works as in
// IsrChangePath.
//
// Deprecated: kstate does not use it.
func ACLChangePath(pattern, sequence string) string {
	root := ACLChangesPath
	if pattern != LiteralPattern {
		root = ExtendedACLChangesPath
	}
	return root + "/" + aclChangePrefix + sequence
}

// EncodeACLChange encodes an ACL change notification, as plain text for literal patterns and as
// JSON otherwise.
// Kafka: LiteralAclChangeStore.encode, ExtendedAclChangeStore.encode.
//
// Deprecated: kstate does not use it.
func EncodeACLChange(pattern, resourceType, name string) []byte {
	if pattern == LiteralPattern {
		return []byte(resourceType + ":" + name)
	}

	var w jsonWriter
	w.open('{')
	w.int("version", 1)
	w.str("resourceType", resourceType)
	w.str("name", name)
	w.str("patternType", pattern)
	w.close('}')
	return w.buf
}

// EncodeMigration encodes m as the data of the /migration znode. Kafka: MigrationZNode.encode.
//
// Deprecated: Only a KRaft controller should write that znode.
func EncodeMigration(m MigrationState) []byte {
	var w jsonWriter
	w.open('{')
	w.int("version", 0)
	w.int("kraft_metadata_offset", m.KRaftMetadataOffset)
	w.int("kraft_controller_id", int64(m.KRaftControllerID))
	w.int("kraft_metadata_epoch", int64(m.KRaftMetadataEpoch))
	w.int("kraft_controller_epoch", int64(m.KRaftControllerEpoch))
	w.close('}')
	return w.buf
}

// formerLogLine returns the log line that kstate's first release printed for a step or an input, or ""
// if the wording is still the same. Scenario files may still look for the old wording.
func formerLogLine(stepOrInput fmt.Stringer) string {
	switch x := stepOrInput.(type) {
	case *AlarmRang:
		return "alarm " + x.Name
	case *Alarm:
		if x.Cancel {
			return "cancel alarm " + x.Name
		}
		return fmt.Sprintf("alarm %s in %d ms", x.Name, x.AfterMillis)
	}
	return ""
}
