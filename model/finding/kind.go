package finding

import "slices"

// A FindingKind identifies a kind of Finding, which is a problem or notable condition in a cluster.
// Its values appear in JSON output, so they never change.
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
func (x *Finding) Is(kinds ...FindingKind) bool { return slices.Contains(kinds, x.Kind) }

// Is reports whether the concern is of one of the given kinds.
func (c *Concern) Is(kinds ...FindingKind) bool { return slices.Contains(kinds, c.Kind) }

// controllerFindingKinds lists the kinds of finding that name a broker only because it is the
// controller. Their subject is the controller, not that broker.
var controllerFindingKinds = []FindingKind{
	FindingControllerNotRegistered,
	FindingControllerNotDraining,
	FindingControllerNotReacting,
	FindingControllerZnodeEdited,
}
