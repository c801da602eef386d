package state

import "kstate/model"

// UnreadablePartition is the state of a partition whose state znode exists, but can't be
// read or is not valid. If the znode is not even a JSON object, the state is NewPartition
// instead, because Kafka ignores such a znode.
const UnreadablePartition = "unreadable"

// UnknownState is the state of a partition or replica under a KRaft controller, if ZooKeeper does
// not show it.
const UnknownState = "unknown"

// PartitionStateName returns the name of p's state as shown in kstate's output.
func PartitionStateName(p *model.Partition) string {
	switch {
	case p.IsUnknown():
		return UnknownState
	case p.State == model.NoPartitionState:
		return UnreadablePartition
	}
	return p.State.String()
}
