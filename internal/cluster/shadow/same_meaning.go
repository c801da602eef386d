package shadow

import (
	"bytes"
	"slices"

	"kstate/model/znode"
)

// sameMeaning reports whether two values are equivalent as contents of the znode at path. It
// ignores ISR order, release-specific fields and random topic IDs.
func sameMeaning(path string, proposed, actual []byte) bool {
	if bytes.Equal(proposed, actual) {
		return true
	}

	switch znode.ParsePath(path).Kind {
	case znode.PartitionStateKind:
		a, okA := decodeState(path, proposed)
		b, okB := decodeState(path, actual)
		return okA && okB &&
			a.Leader == b.Leader &&
			a.LeaderEpoch == b.LeaderEpoch &&
			a.ControllerEpoch == b.ControllerEpoch &&
			sameIDs(a.ISR, b.ISR)

	case znode.TopicKind:
		a, okA, errA := znode.DecodeTopic(path, proposed)
		b, okB, errB := znode.DecodeTopic(path, actual)
		valid := errA == nil && errB == nil && okA && okB
		return valid && slices.EqualFunc(a.Partitions, b.Partitions, sameAssignment)

	case znode.ReassignPartitionsKind:
		// Only the number of remaining partitions is compared.
		a, errA := znode.DecodeReassignPartitions(path, proposed)
		b, errB := znode.DecodeReassignPartitions(path, actual)
		return errA == nil && errB == nil && len(a) == len(b)
	}
	return false
}

func sameAssignment(a, b znode.PartitionAssignment) bool {
	return a.Partition == b.Partition && a.Equal(b.ReplicaAssignment)
}

// sameIDs reports whether a and b list the same brokers, in any order.
func sameIDs(a, b []int32) bool {
	if len(a) != len(b) {
		return false
	}
	for _, id := range a {
		if !slices.Contains(b, id) {
			return false
		}
	}
	return true
}
