package model

import "slices"

// FindingKind names a kind of finding. It is in the JSON of findings, so it never changes.
type FindingKind string

// The kinds that this package or the screen must recognise. docs/findings.md lists all.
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

// Is tells whether the finding has one of these kinds.
func (x *Finding) Is(kinds ...FindingKind) bool { return slices.Contains(kinds, FindingKind(x.Kind)) }

// Is tells whether the concern has one of these kinds.
func (c *Concern) Is(kinds ...FindingKind) bool { return slices.Contains(kinds, FindingKind(c.Kind)) }

// aboutController are the kinds whose broker is named only because it is the controller.
var aboutController = []FindingKind{
	FindingControllerNotRegistered, FindingControllerNotDraining, FindingControllerNotReacting, FindingControllerZnodeEdited,
}
