package finding

import "slices"

// A Kind identifies a kind of Finding, which is a problem or notable condition in a cluster.
// Its values appear in JSON output, so they never change.
type Kind string

// The finding kinds that this package and the dashboard need to recognise. See docs/findings.md for
// the full list.
const (
	ControllerNotRegistered Kind = "controller-not-registered"
	ControllerNotDraining   Kind = "controller-not-draining"
	ControllerNotReacting   Kind = "controller-not-reacting"
	ControllerZnodeEdited   Kind = "controller-znode-edited"
	ControllerCannotStart   Kind = "controller-cannot-start"

	OfflinePartition        Kind = "offline-partition"
	PartitionNotInitialized Kind = "partition-not-initialized"
	StateZnodeUnparsable    Kind = "state-znode-unparsable"
	UnderMinISR             Kind = "under-min-isr"
	UnderReplicated         Kind = "under-replicated"

	LeaderNotPreferred      Kind = "leader-not-preferred"
	PreferredReplicasUneven Kind = "preferred-replicas-uneven"
)

// Is reports whether the finding is of one of the given kinds.
func (x *Finding) Is(kinds ...Kind) bool { return slices.Contains(kinds, x.Kind) }

// Is reports whether the concern is of one of the given kinds.
func (c *Concern) Is(kinds ...Kind) bool { return slices.Contains(kinds, c.Kind) }

// controllerKinds lists the kinds of finding that name a broker only because it is the
// controller. Their subject is the controller, not that broker.
var controllerKinds = []Kind{
	ControllerNotRegistered,
	ControllerNotDraining,
	ControllerNotReacting,
	ControllerZnodeEdited,
}
