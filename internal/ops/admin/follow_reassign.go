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

// A reassignmentFollower reports the progress of a set of partition reassignments. It compares each
// partition's replicas with its target. While none of them is moving, only /admin/reassign_partitions
// shows whether the controller has yet to start, or has finished or dropped the request.
type reassignmentFollower struct {
	targets        []znode.PartitionReassignment   // the replicas that each partition should end up with
	expected       map[model.TopicPartition]effect // each partition's old replicas and predicted leader
	isCancellation bool                            // the targets are the original replicas

	request requestTracker // tracks /admin/reassign_partitions
	endedAt time.Time      // when all the reassignments were first seen to have ended
}

// Poll implements Follower. The text has a count, and a detail if there is one:
//
//	1 of 2 partitions moved; orders-0: adding 3, removing 1, in sync 1,2
func (f *reassignmentFollower) Poll(s *state.Cluster, now time.Time) Progress {
	request, requestExists := s.Znode(znode.ReassignPartitionsPath)
	f.request.observe(requestExists, now)

	status := f.status(s.View())
	total := len(f.targets)
	summary := f.summary(status.onTarget)
	if status.firstMoving != "" {
		return Progress{
			State:      "running",
			Text:       fmt.Sprintf("%s; %s", summary, cmp.Or(status.firstBlocked, status.firstMoving)),
			Blocked:    status.firstBlocked != "",
			MovesDone:  status.onTarget,
			MovesTotal: total,
		}
	}

	// No partition is moving, so the controller has either finished or not started yet.
	hasFinished := status.onTarget == total && !(requestExists && f.isListedIn(request))
	switch {
	case hasFinished:
		if f.endedAt.IsZero() {
			f.endedAt = now
		}
		return f.progressAfterMoves(s.View(), summary, now)
	case requestExists && status.anyMoved:
		return Progress{State: "running", Text: summary, MovesDone: status.onTarget, MovesTotal: total}
	case requestExists:
		return Progress{State: "queued", Text: fmt.Sprintf("requested; %s", summary)}
	case !f.request.isOver(now): // the request or its effects may not be visible yet
		return Progress{State: "queued", Text: summary}
	}

	// The request is gone for good, and has left some partitions off their targets.
	if status.onTarget == 0 {
		why := fmt.Sprintf("the controller dropped the request and moved nothing: %s; see its log for the reason",
			status.offTarget)
		return Progress{State: "refused", Result: Refused, Text: why}
	}
	return Progress{State: "partly", Result: Partly, Text: fmt.Sprintf("%s; %s", summary, status.offTarget)}
}

func (f *reassignmentFollower) summary(onTarget int) string {
	if f.isCancellation {
		return fmt.Sprintf("%d of %s cancelled", onTarget, text.Plural(len(f.targets), "reassignment"))
	}
	return fmt.Sprintf("%d of %s moved", onTarget, text.Plural(len(f.targets), "partition"))
}

// A reassignmentStatus summarizes where the partitions of a reassignmentFollower are.
type reassignmentStatus struct {
	onTarget int  // the number of partitions that have exactly their target replicas
	anyMoved bool // one of them had other replicas at first, so the controller has started

	// Each of these describes one partition to the operator, or is "" if there is no such partition.
	firstMoving  string // the first that is being reassigned
	firstBlocked string // the first whose reassignment is waiting for a dead broker
	offTarget    string // one that is neither moving nor on its target, preferably a deleted one
}

func (f *reassignmentFollower) status(v *model.View) (status reassignmentStatus) {
	for _, move := range f.targets {
		tp := move.TopicPartition
		current := v.Assignment(tp)
		switch {
		case current.IsBeingReassigned():
			if dead := deadTargets(v, current); dead != nil && status.firstBlocked == "" {
				status.firstBlocked = fmt.Sprintf("%s is blocked: %s", tp, describeDeadTargets(dead))
			}
			if status.firstMoving == "" {
				status.firstMoving = fmt.Sprintf("%s: adding %s, removing %s, in sync %s",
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
	for _, move := range f.targets {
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

	names := text.FirstOf(offline, maxListed, ", ")
	whyArgs := finding.WhyArguments(model.PartitionAsSubject(offline[0]))
	problem := fmt.Sprintf("%s, but there is no leader for %s. See: kstate why %s", summary, names, whyArgs)
	return Progress{State: "partly", Result: Partly, Text: problem}
}

// isListedIn reports whether a request znode names one of f's partitions, or is invalid. That the
// znode exists proves little, because other reassignments may keep it there for a long time.
func (f *reassignmentFollower) isListedIn(request model.Znode) bool {
	entries, err := znode.DecodeReassignPartitions(request.Path, request.Data)
	if err != nil {
		return true
	}
	listed := setOf(partitionsOfMoves(entries))
	return slices.ContainsFunc(f.targets, func(move znode.PartitionReassignment) bool {
		return listed[move.TopicPartition]
	})
}

func isrText(v *model.View, tp model.TopicPartition) string {
	if l := v.Leadership(tp); l != nil {
		return model.IDsOrNone(l.ISR)
	}
	return "unknown"
}
