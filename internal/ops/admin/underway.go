package admin

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/source"
	"kstate/internal/diagnose/leaders"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// The operator may repeat a command, such as a reassignment, while the controller is still working on
// the first request. The second plan has nothing to write, but its goal hasn't been reached either.
// Such a plan is "under way": the command writes nothing, and waits for the earlier work to finish.

// UnderWay reports whether p has nothing to write and only waits for work that was requested earlier.
func UnderWay(p *command.Plan) bool {
	hasNothingToWrite := p.Nothing != "" // Nothing holds the reason
	hasWorkToFollow := p.Follow != ""
	return hasNothingToWrite && hasWorkToFollow
}

// isUnderWay is UnderWay for a plan of this package.
func (p *Plan) isUnderWay() bool { return UnderWay(&p.Plan) }

// followEarlierWork waits for the work of a plan that is UnderWay, and returns its last progress. If the options say
// not to wait, there is neither progress nor an error. It writes nothing, so the audit log gets no record.
func (op *Operation) followEarlierWork(opt *RunOptions) (*Progress, error) {
	switch {
	case !opt.waitsForOutcome():
		opt.Report(Progress{State: "running", Text: notFollowedText})
		return nil, nil
	case opt.DryRun:
		return unfinishedDryRun(op.plan.Nothing)
	}

	op.follower = op.plan.NewFollower()
	return op.follow(opt, "requested earlier")
}

// unfinishedDryRun returns the results of a dry run that has found earlier work, which status describes. A dry run
// doesn't wait for that work, so its error says that the outcome is unknown.
func unfinishedDryRun(status string) (*Progress, error) {
	return &Progress{State: "running", Text: status}, source.Unknown(fmt.Errorf("not finished: %s", status))
}

// eachMoveFollowText tells the operator what kstate will follow if the plan writes no znode of its own.
const eachMoveFollowText = "each partition until it has been reassigned"

// planWaitForMoves completes a plan that is UnderWay: it will only wait for the running reassignments.
func (d *draft) planWaitForMoves(running []znode.PartitionReassignment) {
	d.plan.Nothing = describeRunningMoves(running)
	d.plan.Follow = eachMoveFollowText
	d.plan.followMoves(running)
}

// describeRunningMoves returns a sentence such as "the reassignment of 2 partitions is still running: a-0, a-1".
func describeRunningMoves(running []znode.PartitionReassignment) string {
	return fmt.Sprintf("the reassignment of %s is still running: %s",
		text.Plural(len(running), "partition"), text.FirstOf(partitionsOfMoves(running), maxListed, ", "))
}

// alreadyRunning detects a repeated reassignment. If each of the wanted moves is either running or
// complete, it returns the running ones. It returns nil if any move has yet to be requested, or if
// none is running. The requested argument is the content of /admin/reassign_partitions.
func alreadyRunning(
	wanted []znode.PartitionReassignment, assignments assignmentsByTopic, requested map[model.TopicPartition][]int32,
) (running []znode.PartitionReassignment) {
	for _, move := range wanted {
		current, exists := assignments.of(move.TopicPartition)
		if !exists {
			return nil
		}

		// The target is the list of replicas that the partition will end up with if kstate does nothing.
		target, isRequested := requested[move.TopicPartition]
		if !isRequested {
			target = current.Target()
		}
		if !slices.Equal(target, move.Replicas) {
			return nil
		}

		if isRequested || current.IsBeingReassigned() {
			running = append(running, move)
		}
	}
	return running
}

// requestedMoves returns the target replicas in /admin/reassign_partitions. Before Kafka 2.4, nothing
// else shows a reassignment, because the topic's znode has the new replicas from the start.
func (d *draft) requestedMoves() map[model.TopicPartition][]int32 {
	targets := map[model.TopicPartition][]int32{}
	z := d.get(znode.ReassignPartitionsPath)
	if z.Missing {
		return targets
	}

	moves, _ := znode.DecodeReassignPartitions(z.Path, z.Data) // the controller moves nothing for an invalid request
	for _, move := range moves {
		targets[move.TopicPartition] = move.Replicas
	}
	return targets
}

// checkNoQueuedMoves checks that no reassignment of a topic, or of everyTopic, is queued. It reports whether the
// check passed.
//
// Call it after a survey has found nothing to do. A queued reassignment doesn't show in the surveyed partitions, but
// is about to change them.
func (d *draft) checkNoQueuedMoves(topic string) bool {
	queued := queuedMovesOf(topic, d.requestedMoves(), d.lastSurvey.cluster.View())
	if len(queued) > 0 {
		d.refuseQueuedMoves(queued)
		return false
	}
	return true
}

// queuedMovesOf returns, in order, the partitions whose reassignment is queued: it has been requested, but v shows
// that the controller hasn't started it.
func queuedMovesOf(
	topic string, requested map[model.TopicPartition][]int32, v *model.View,
) (queued []model.TopicPartition) {
	for tp, target := range requested {
		if topic != everyTopic && tp.Topic != topic {
			continue
		}
		partition := v.Partition(tp)
		if partition == nil || partition.Assignment == nil {
			continue
		}

		hasStarted := leaders.IsMoving(partition) || slices.Equal(partition.Assignment.Replicas, target)
		if !hasStarted {
			queued = append(queued, tp)
		}
	}
	slices.SortFunc(queued, model.TopicPartition.Compare)
	return queued
}

// refuseQueuedMoves refuses a plan because of requested reassignments that the controller hasn't started.
func (d *draft) refuseQueuedMoves(queued []model.TopicPartition) {
	d.refuse("no other reassignment is waiting",
		"a reassignment of %s has been requested, but the controller has not started it yet. "+
			"Wait until it has, or see what is blocking it: kstate why controller",
		text.FirstOf(queued, maxListed, ", "))
}

func partitionsOfMoves(moves []znode.PartitionReassignment) []model.TopicPartition {
	partitions := make([]model.TopicPartition, len(moves))
	for i := range moves {
		partitions[i] = moves[i].TopicPartition
	}
	return partitions
}
