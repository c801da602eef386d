package migrate

import (
	"maps"
	"slices"
	"time"
)

// Some dangers can't be proved by a single check of the cluster, which doesn't distinguish a stall from
// a step that has just begun: ZooKeeper is read before the nodes are queried, and doesn't show when a
// controller started or was elected. Such a danger is only suspected until a later check finds it too.
//
// ReadStatus simply checks twice. Follow checks continually, and keeps its suspicions in between. Both
// pass the earlier result to the later check in Observation.suspectedEarlier.

// confirmInterval is the minimum interval between the two checks.
const confirmInterval = 10 * time.Second

// findSuspectedDangers returns the dangers that this check finds, but can't prove.
func (b *statusBuilder) findSuspectedDangers() []Danger {
	var suspected []Danger
	if b.isMetadataOverdue() {
		suspected = append(suspected, MetadataUndelivered)
	}
	if b.status.stall != noStall {
		suspected = append(suspected, Stalled)
	}
	return suspected
}

// suspectedTwice returns the dangers that both checks suspect.
func suspectedTwice(now, earlier []Danger) []Danger {
	var confirmed []Danger
	for _, d := range now {
		if slices.Contains(earlier, d) {
			confirmed = append(confirmed, d)
		}
	}
	return confirmed
}

// suspicions records when each suspected danger was first detected. An entry is removed as soon as
// a check no longer detects the danger.
type suspicions map[Danger]time.Time

// update records the dangers that the latest check suspects, and forgets the others.
func (s suspicions) update(suspected []Danger, now time.Time) {
	maps.DeleteFunc(s, func(d Danger, _ time.Time) bool { return !slices.Contains(suspected, d) })
	for _, d := range suspected {
		if s[d].IsZero() {
			s[d] = now
		}
	}
}

// suspectedBy returns the dangers that were first suspected no later than cutoff.
func (s suspicions) suspectedBy(cutoff time.Time) []Danger {
	var dangers []Danger
	for d, firstSeen := range s {
		if !firstSeen.After(cutoff) {
			dangers = append(dangers, d)
		}
	}
	return dangers
}
