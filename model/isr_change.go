package model

import "slices"

// An ISRChange counts the partitions in which a broker has joined the ISR. If the Left field is
// true, it instead counts those in which the broker has left the ISR.
type ISRChange struct {
	Broker int32
	Left   bool
	Adding bool // the replicas are joining for the first time, as part of a reassignment
	Count  int
}

// AddISRChange adds one partition's ISR change to x.ISRs. The arguments are the old ISR, the new
// ISR and the replicas that a reassignment is adding.
func (x *Intent) AddISRChange(was, is, adding []int32) {
	x.ISRs = MergeISRDiff(x.ISRs, was, is, adding)
}

// MergeISRDiff merges a change into list for each broker that joined or left one partition's ISR,
// and returns the updated list. adding holds the replicas that a reassignment is adding.
func MergeISRDiff(list []ISRChange, oldISR, newISR, adding []int32) []ISRChange {
	for _, id := range Without(newISR, oldISR) {
		list = MergeISRChange(list, ISRChange{Broker: id, Adding: slices.Contains(adding, id), Count: 1})
	}
	for _, id := range Without(oldISR, newISR) {
		list = MergeISRChange(list, ISRChange{Broker: id, Left: true, Count: 1})
	}
	return list
}

// MergeISRChange adds change's count to the matching entry in list, or appends change if there is
// none. It returns the updated list.
func MergeISRChange(list []ISRChange, change ISRChange) []ISRChange {
	for i := range list {
		entry := &list[i]
		if entry.Broker == change.Broker && entry.Left == change.Left && entry.Adding == change.Adding {
			entry.Count += change.Count
			return list
		}
	}
	return append(list, change)
}
