package admin

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// leaderVisibleDelay is how long to wait for a partition's leader once its reassignment has ended.
const leaderVisibleDelay = time.Second

// A reassignmentFollower follows a set of partition reassignments. It compares each partition's
// replicas with its target. While none of them is moving, only the request znode shows whether the
// controller has yet to start, or has finished or dropped the request.
type reassignmentFollower struct {
	list     []znode.PartitionReassignment   // the targets
	expected map[model.TopicPartition]effect // each partition's old replicas and predicted leader
	request  requestTracker                  // tracks /admin/reassign_partitions
	cancels  bool                            // the targets are the replicas from before cancelled reassignments
	endedAt  time.Time                       // when all the reassignments were first seen to have ended
}

func (f *reassignmentFollower) Poll(s *state.Cluster, now time.Time) Progress {
	request, isRequested := s.Znode(znode.ReassignPartitionsPath)
	f.request.observe(isRequested, now)

	status := f.status(s.View())
	total := len(f.list)
	summary := fmt.Sprintf("%d of %s moved", status.onTarget, text.Plural(total, "partition"))
	if f.cancels {
		summary = fmt.Sprintf("%d of %s cancelled", status.onTarget, text.Plural(total, "reassignment"))
	}
	if status.moving != "" {
		summary += "; " + cmp.Or(status.blocked, status.moving)
		isBlocked := status.blocked != ""
		return Progress{State: "running", Text: summary, Blocked: isBlocked, Moved: status.onTarget, Moves: total}
	}

	// No partition is moving, so the controller has either finished or not started yet.
	switch {
	case status.onTarget == total && (!isRequested || !f.isListedIn(request)):
		if f.endedAt.IsZero() {
			f.endedAt = now
		}
		return f.progressAfterMoves(s.View(), summary, now)
	case isRequested && status.anyMoved:
		return Progress{State: "running", Text: summary, Moved: status.onTarget, Moves: total}
	case isRequested:
		return Progress{State: "queued", Text: "requested; " + summary}
	case !f.request.isOver(now):
		return Progress{State: "queued", Text: summary}
	case status.onTarget == 0:
		summary = "the controller dropped the request and moved nothing: " +
			status.offTarget + "; see its log for the reason"
		return Progress{State: "refused", Result: Refused, Text: summary}
	}
	return Progress{State: "partly", Result: Partly, Text: summary + "; " + status.offTarget}
}

// A reassignmentStatus summarizes where the partitions of a reassignmentFollower are.
type reassignmentStatus struct {
	onTarget  int    // the number of partitions that have exactly their target replicas
	anyMoved  bool   // one of them had other replicas at first, so the controller has started
	moving    string // describes the first partition that is being reassigned, if any
	blocked   string // describes the first of them that waits for a dead broker, if any
	offTarget string // describes a partition that is neither moving nor on its target, if any
}

func (f *reassignmentFollower) status(v *model.View) (status reassignmentStatus) {
	for _, move := range f.list {
		tp := move.TopicPartition
		current := v.Assignment(tp)
		switch {
		case current.IsBeingReassigned():
			if dead := deadTargets(v, current); dead != nil && status.blocked == "" {
				status.blocked = fmt.Sprintf("%s is blocked: %s", tp, describeDeadTargets(dead))
			}
			if status.moving == "" {
				status.moving = fmt.Sprintf("%s: adding %s, removing %s, in sync %s",
					tp, model.IDsOrNone(current.Adding), model.IDsOrNone(current.Removing), isrText(v, tp))
			}
		case slices.Equal(current.Replicas, move.Replicas):
			status.onTarget++
			if !slices.Equal(f.expected[tp].from, move.Replicas) {
				status.anyMoved = true
			}
		case len(current.Replicas) == 0:
			status.offTarget = tp.String() + " is gone: someone deleted its topic"
		case status.offTarget == "":
			status.offTarget = fmt.Sprintf("%s is on %s", tp, model.IDsOrNone(current.Replicas))
		}
	}
	return status
}

// progressAfterMoves describes reassignments that have all ended. They count as done only if each
// partition that was predicted to have a leader has one.
func (f *reassignmentFollower) progressAfterMoves(v *model.View, summary string, now time.Time) Progress {
	var offline []model.TopicPartition
	for _, move := range f.list {
		leader := f.expected[move.TopicPartition].leader
		expectsLeader := leader != nil && *leader != model.NoLeader
		if expectsLeader && !v.Partition(move.TopicPartition).IsOnline() {
			offline = append(offline, move.TopicPartition)
		}
	}

	switch {
	case len(offline) == 0:
		return Progress{State: "done", Result: Done, Text: summary}
	case now.Sub(f.endedAt) < leaderVisibleDelay:
		return Progress{State: "running", Text: summary}
	}
	summary = fmt.Sprintf("%s, but there is no leader for %s. See: kstate why %s",
		summary, text.FirstOf(offline, maxListed, ", "), finding.WhyArguments(model.PartitionAsSubject(offline[0])))
	return Progress{State: "partly", Result: Partly, Text: summary}
}

// isListedIn reports whether a request znode names one of f's partitions, or is invalid. That the
// znode exists proves little, because other reassignments may keep it there for a long time.
func (f *reassignmentFollower) isListedIn(request model.Znode) bool {
	entries, err := znode.DecodeReassignPartitions(request.Path, request.Data)
	if err != nil {
		return true
	}
	listed := setOf(partitionsOfMoves(entries))
	return slices.ContainsFunc(f.list, func(move znode.PartitionReassignment) bool {
		return listed[move.TopicPartition]
	})
}

func isrText(v *model.View, tp model.TopicPartition) string {
	if l := v.Leadership(tp); l != nil {
		return model.IDsOrNone(l.ISR)
	}
	return "unknown"
}
