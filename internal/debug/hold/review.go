package hold

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"kstate/model"
	"kstate/model/frame"
)

// A review collects the pending decisions of a paused controller that changes in the cluster have made
// harmful. Its check methods (see review_checks.go and review_requests.go) each examine one kind of
// decision and call flag for any harm that they find. The method result then sums up, as in "broker 2
// is down" and "leave orders-0 without a working leader".
type review struct {
	// What the controller believes.
	view *model.View

	// What has really happened to the brokers.
	changes brokerChanges
	gone    []int32 // the brokers that went down, in that order, even if they are back
	isUp    func(broker int32) bool

	// What the review has found.
	causes   map[string]bool
	affected [len(harmFormats)][]string // for each harm, the partitions or topics that would suffer it
}

// A harm is a kind of damage that taking an outdated step would cause. The values are ordered from
// most to least severe.
type harm uint8

const (
	deletesAnyway harm = iota
	losesRecords
	trustsStaleReplica
	removesPartitions
	takesOffline
	removesOldReplicas
	deletesInPart
	misplacesLeader
	misstatesISR
	addsDeadReplica
	proceedsAnyway
)

// harmFormats holds a format string for each harm. Each one completes the phrase "taking the step would".
var harmFormats = [...]string{
	deletesAnyway:      "delete %s anyway",
	losesRecords:       "lose records from %s",
	trustsStaleReplica: "leave %s relying on a replica that may be missing records",
	removesPartitions:  "remove the new partitions from %s",
	takesOffline:       "leave %s without a working leader",
	removesOldReplicas: "remove the old replicas of %s before all new ones are in sync",
	deletesInPart:      "delete only some of the logs for %s, then stall",
	misplacesLeader:    "give %s a different leader than the controller would choose",
	misstatesISR:       "write a stale ISR for %s",
	addsDeadReplica:    "move %s to a broker that is down",
	proceedsAnyway:     "carry out %s anyway",
}

// flag records that a pending decision would do harm of the given kind. The subject is the affected
// partition or topic, and the cause describes what changed. An empty cause means that nothing has
// changed, and flag then does nothing.
func (r *review) flag(kind harm, subject, cause string) {
	if cause == "" {
		return
	}
	r.causes[cause] = true
	r.affected[kind] = append(r.affected[kind], subject)
}

// result summarizes the review, or returns nil if nothing was flagged. The summary lists the changes
// that were found and names the worst harm that would result.
func (r *review) result() *frame.Outdated {
	i := slices.IndexFunc(r.affected[:], func(subjects []string) bool { return subjects != nil })
	if i < 0 {
		return nil
	}
	worst := harm(i)

	noun := "partition"
	if worst == deletesAnyway || worst == deletesInPart {
		noun = "topic"
	}
	subjects := nameFew(slices.Compact(r.affected[worst]), noun)
	return &frame.Outdated{
		Change: strings.Join(slices.Sorted(maps.Keys(r.causes)), ", and "),
		Cost:   fmt.Sprintf(harmFormats[worst], subjects),
	}
}
