package model

import "slices"

// A FindingKind identifies a kind of finding. Its values appear in JSON output, so they never change.
type FindingKind string

// The finding kinds that this package and the dashboard need to recognise. See docs/findings.md for
// the full list.
const (
	FindingControllerNotRegistered FindingKind = "controller-not-registered"
	FindingControllerNotDraining   FindingKind = "controller-not-draining"
	FindingControllerNotReacting   FindingKind = "controller-not-reacting"
	FindingControllerZnodeEdited   FindingKind = "controller-znode-edited"
	FindingControllerCannotStart   FindingKind = "controller-cannot-start"
	FindingOfflinePartition        FindingKind = "offline-partition"
	FindingPartitionNotInitialized FindingKind = "partition-not-initialized"
	FindingStateZnodeUnparsable    FindingKind = "state-znode-unparsable"
	FindingUnderMinISR             FindingKind = "under-min-isr"
	FindingUnderReplicated         FindingKind = "under-replicated"
	FindingLeaderNotPreferred      FindingKind = "leader-not-preferred"
	FindingPreferredReplicasUneven FindingKind = "preferred-replicas-uneven"
)

// Is reports whether the finding is of one of the given kinds.
func (x *Finding) Is(kinds ...FindingKind) bool { return slices.Contains(kinds, FindingKind(x.Kind)) }

// Is reports whether the concern is of one of the given kinds.
func (c *Concern) Is(kinds ...FindingKind) bool { return slices.Contains(kinds, FindingKind(c.Kind)) }

// aboutController are the kinds whose broker is named only because it is the controller.
var aboutController = []FindingKind{
	FindingControllerNotRegistered, FindingControllerNotDraining, FindingControllerNotReacting, FindingControllerZnodeEdited,
}
