package rules

import (
	"slices"

	"kstate/model"
	"kstate/model/finding"
)

// lastingKinds are the faults in names, configs and assignments. Neither the controller nor a broker mends
// them. A kind that a restart can bring about for a while must not be listed.
var lastingKinds = []Kind{
	// Configs.
	ConfigUnparsable, LeftoverThrottle, MinISRAboveReplicas, SettingStopsBrokers, TopicSettingInvalid,

	// Topics.
	OrphanPartitionZnode, PartitionNumberMissing, TopicIDDuplicate, TopicIDMissing, TopicNameCollision,
	TopicNameInvalid, TopicWithoutPartitions, TopicZnodeUnparsable,

	// Assignments.
	AssignmentEmpty, DuplicateReplica, InvalidReplicaID, RackNotRedundant,

	// Requests that the controller won't act on.
	DeletionDisabled, ElectionUnparsable, ReassignmentUnparsable,

	// Brokers, and the cluster as a whole.
	MigrationLeftBehind, ProtocolUnsupported, VendorRegistration,
}

// IsLasting reports whether f is known to stay until somebody acts, so that waiting can't end it.
func IsLasting(v *model.View, f *finding.Finding) bool {
	if !slices.Contains(lastingKinds, f.Kind) {
		return false
	}

	// A deletion or a reassignment that is under way may take the fault with it.
	about := f.About()
	isBeingDeleted := v.IsQueued(about.Topic) && !f.Is(DeletionDisabled)
	isBeingReassigned := f.Partition != "" && v.IsBeingReassigned(partitionOf(f))
	return !isBeingDeleted && !isBeingReassigned
}
