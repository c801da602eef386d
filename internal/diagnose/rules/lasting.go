package rules

import (
	"slices"

	"kstate/model"
	"kstate/model/finding"
)

// lastingKinds are the kinds of findings that neither the controller nor a broker resolves unaided, such as
// faults in names, configs and assignments. Don't list a kind that can appear temporarily during a restart.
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

	// The fault may disappear when a deletion or a reassignment that is under way finishes. While deletion
	// is disabled, a topic that is queued for it stays.
	isBeingDeleted := v.IsQueued(f.About().Topic) && !f.Is(DeletionDisabled)
	isBeingReassigned := f.Partition != "" && v.IsBeingReassigned(partitionOf(f))
	return !isBeingDeleted && !isBeingReassigned
}
