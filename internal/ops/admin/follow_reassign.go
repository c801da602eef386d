package admin

import (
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
	_, requestExists := s.Znode(znode.ReassignPartitionsPath)
	f.request.observe(requestExists, now)

	v := s.View()
	counts := f.countPartitions(v)
	switch {
	case counts.moving > 0:
		return f.progressWhileMoving(v, counts)
	case counts.onTarget == len(f.targets) && !f.mayStillBeRequested(s):
		return f.progressAfterMoves(v, now)
	case f.request.isOver(now):
		return f.progressAfterDroppedRequest(v, counts)
	default:
		return f.progressWhileWaiting(counts, requestExists)
	}
}

// reassignmentCounts says where the partitions of a reassignmentFollower are.
type reassignmentCounts struct {
	moving   int // they are being reassigned
	onTarget int // they have exactly their target replicas
	moved    int // they are on target, but had other replicas at first
}

func (f *reassignmentFollower) countPartitions(v *model.View) (counts reassignmentCounts) {
	for _, target := range f.targets {
		current := v.Assignment(target.TopicPartition)
		switch {
		case current.IsBeingReassigned():
			counts.moving++
		case slices.Equal(current.Replicas, target.Replicas):
			counts.onTarget++
			if !slices.Equal(f.expected[target.TopicPartition].from, target.Replicas) {
				counts.moved++
			}
		}
	}
	return counts
}

func (f *reassignmentFollower) summary(onTarget int) string {
	if f.isCancellation {
		return fmt.Sprintf("%d of %s cancelled", onTarget, text.Plural(len(f.targets), "reassignment"))
	}
	return fmt.Sprintf("%d of %s moved", onTarget, text.Plural(len(f.targets), "partition"))
}

// progressWhileWaiting describes reassignments of which none is moving, while the request still exists or
// its effects may not be visible yet.
func (f *reassignmentFollower) progressWhileWaiting(counts reassignmentCounts, requestExists bool) Progress {
	summary := f.summary(counts.onTarget)
	switch {
	case !requestExists:
		return Progress{State: stateQueued, Text: summary}
	case counts.moved == 0:
		return Progress{State: stateQueued, Text: fmt.Sprintf("requested; %s", summary)}
	default:
		return Progress{State: stateRunning, Text: summary, MovesDone: counts.onTarget, MovesTotal: len(f.targets)}
	}
}

// progressWhileMoving describes reassignments of which some are running.
func (f *reassignmentFollower) progressWhileMoving(v *model.View, counts reassignmentCounts) Progress {
	detail, isBlocked := f.describeMovingPartition(v)
	return Progress{
		State:      stateRunning,
		Text:       fmt.Sprintf("%s; %s", f.summary(counts.onTarget), detail),
		Blocked:    isBlocked,
		MovesDone:  counts.onTarget,
		MovesTotal: len(f.targets),
	}
}

// describeMovingPartition describes the first partition that is waiting for a dead broker, or else the first
// that is moving. There must be one that is moving.
func (f *reassignmentFollower) describeMovingPartition(v *model.View) (detail string, isBlocked bool) {
	for _, target := range f.targets {
		if dead := deadTargets(v, v.Assignment(target.TopicPartition)); dead != nil {
			return fmt.Sprintf("%s is blocked: %s", target.TopicPartition, describeDeadTargets(dead)), true
		}
	}

	first := slices.IndexFunc(f.targets, func(target znode.PartitionReassignment) bool {
		return v.Assignment(target.TopicPartition).IsBeingReassigned()
	})
	tp := f.targets[first].TopicPartition
	current := v.Assignment(tp)
	return fmt.Sprintf("%s: adding %s, removing %s, in sync %s",
		tp, model.IDsOrNone(current.Adding), model.IDsOrNone(current.Removing), isrText(v, tp)), false
}

// progressAfterDroppedRequest describes a request that is gone for good, and has left partitions off their targets.
func (f *reassignmentFollower) progressAfterDroppedRequest(v *model.View, counts reassignmentCounts) Progress {
	example := f.describeOffTargetPartition(v)
	if counts.onTarget == 0 {
		why := fmt.Sprintf("the controller dropped the request and moved nothing: %s; see its log for the reason",
			example)
		return Progress{State: stateRefused, Result: Refused, Text: why}
	}
	summary := f.summary(counts.onTarget)
	return Progress{State: statePartly, Result: PartlyDone, Text: fmt.Sprintf("%s; %s", summary, example)}
}

// describeOffTargetPartition describes the last partition that was deleted, or else the first that isn't on target.
func (f *reassignmentFollower) describeOffTargetPartition(v *model.View) string {
	for _, target := range slices.Backward(f.targets) {
		replicas := v.Assignment(target.TopicPartition).Replicas
		if len(replicas) == 0 && len(target.Replicas) > 0 {
			return fmt.Sprintf("%s is gone: someone deleted its topic", target.TopicPartition)
		}
	}
	for _, target := range f.targets {
		if replicas := v.Assignment(target.TopicPartition).Replicas; !slices.Equal(replicas, target.Replicas) {
			return fmt.Sprintf("%s is on %s", target.TopicPartition, model.IDsOrNone(replicas))
		}
	}
	return ""
}

// progressAfterMoves describes reassignments that have all reached their targets. They count as done only if
// each partition that was predicted to have a leader has one.
func (f *reassignmentFollower) progressAfterMoves(v *model.View, now time.Time) Progress {
	if f.endedAt.IsZero() {
		f.endedAt = now
	}

	var offline []model.TopicPartition
	for _, target := range f.targets {
		leader := f.expected[target.TopicPartition].leader
		expectsLeader := leader != nil && *leader != model.NoLeader
		if expectsLeader && !v.Partition(target.TopicPartition).IsOnline() {
			offline = append(offline, target.TopicPartition)
		}
	}

	summary := f.summary(len(f.targets))
	switch {
	case len(offline) == 0:
		return Progress{State: stateDone, Result: Done, Text: summary}
	case now.Sub(f.endedAt) < leaderVisibleDelay:
		return Progress{State: stateRunning, Text: summary}
	}

	names := text.FirstOf(offline, maxListed, ", ")
	whyArgs := finding.WhyArguments(model.PartitionAsSubject(offline[0]))
	problem := fmt.Sprintf("%s, but there is no leader for %s. See: kstate why %s", summary, names, whyArgs)
	return Progress{State: statePartly, Result: PartlyDone, Text: problem}
}

// mayStillBeRequested reports whether the request znode names one of f's partitions, or can't be decoded.
// That the znode exists proves little, because other reassignments may keep it there for a long time.
func (f *reassignmentFollower) mayStillBeRequested(s *state.Cluster) bool {
	request, exists := s.Znode(znode.ReassignPartitionsPath)
	if !exists {
		return false
	}
	entries, err := znode.DecodeReassignPartitions(request.Path, request.Data)
	if err != nil {
		return true
	}
	listed := setOf(partitionsOfMoves(entries))
	return slices.ContainsFunc(f.targets, func(target znode.PartitionReassignment) bool {
		return listed[target.TopicPartition]
	})
}

func isrText(v *model.View, tp model.TopicPartition) string {
	if l := v.Leadership(tp); l != nil {
		return model.IDsOrNone(l.ISR)
	}
	return "unknown"
}
