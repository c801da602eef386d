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

// followEarlierWork waits for the work of a plan that is UnderWay, and returns its last progress, or nil if
// the options say not to wait. It writes nothing, so the audit log gets no record.
func (c *Operation) followEarlierWork(opt *RunOptions) (*Progress, error) {
	if !opt.waitsForOutcome() {
		opt.Report(Progress{State: "running", Text: notFollowedText})
		return nil, nil
	}
	if opt.DryRun {
		// A dry run doesn't wait either, so its error says that the outcome is unknown.
		stillRunning := c.plan.Nothing
		err := fmt.Errorf("not finished: %s", stillRunning)
		return &Progress{State: "running", Text: stillRunning}, source.Unknown(err)
	}

	c.follower = c.plan.Follower()
	return c.follow(opt, "requested earlier")
}

// followUntilMoved tells the operator what kstate will follow if the plan writes no request znode of its own.
const followUntilMoved = "each partition until it has been reassigned"

// followRunningMoves turns the plan into one that is UnderWay, and waits for the running reassignments.
func (d *draft) followRunningMoves(running []znode.PartitionReassignment) {
	d.plan.Nothing = describeRunningMoves(running)
	d.plan.followMoves(followUntilMoved, running)
}

// describeRunningMoves returns a sentence such as "the reassignment of 2 partitions is still running: a-0, a-1".
func describeRunningMoves(running []znode.PartitionReassignment) string {
	return fmt.Sprintf("the reassignment of %s is still running: %s",
		text.Plural(len(running), "partition"), text.FirstOf(partitionsOfMoves(running), maxListed, ", "))
}

// alreadyRunning detects a repeated reassignment. If each of the wanted moves is either running or
// complete, it returns the running ones. It returns nil if any move has yet to be requested, or if
// none is running.
//
// assignments holds the topics' znodes, and requested holds the result of requestedMoves, or nil.
func alreadyRunning(
	wanted []znode.PartitionReassignment,
	assignments map[string]znode.TopicAssignment,
	requested map[model.TopicPartition][]int32,
) (running []znode.PartitionReassignment) {
	for _, move := range wanted {
		assignment := assignments[move.Topic]
		current, exists := assignment.Assignment(move.Partition)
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

// checkNoQueuedMoves checks that no reassignment is queued, which means requested but not yet started
// by the controller. It reports whether the check passed. An empty topic stands for all topics.
//
// Call it before concluding from d.lastSurvey, the partitions as last read, that there is nothing to
// do. A queued reassignment doesn't show there, but is about to change them.
func (d *draft) checkNoQueuedMoves(topic string) bool {
	var queued []model.TopicPartition
	for tp, target := range d.requestedMoves() {
		if topic != "" && tp.Topic != topic {
			continue
		}
		partition := d.lastSurvey.cluster.View().Partition(tp)
		if partition == nil || partition.Assignment == nil {
			continue
		}

		hasStarted := leaders.IsMoving(partition) || slices.Equal(partition.Assignment.Replicas, target)
		if !hasStarted {
			queued = append(queued, tp)
		}
	}
	if len(queued) == 0 {
		return true
	}

	slices.SortFunc(queued, model.TopicPartition.Compare)
	d.refuseQueuedMoves(queued)
	return false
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
