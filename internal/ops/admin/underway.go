package admin

import (
	"errors"
	"fmt"
	"slices"

	"kstate/internal/cluster/source"
	"kstate/internal/diagnose/leaders"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// If a command is repeated while its work is still running, it has nothing to write, but it hasn't
// reached its goal either. Its plan says so in Nothing and keeps its follower, so that the command
// waits for the earlier work.

// UnderWay reports whether p has nothing to write and only waits for work that was requested earlier.
func UnderWay(p *command.Plan) bool { return p.Nothing != "" && p.Follow != "" }

// awaitEarlier follows a plan that is UnderWay. It writes nothing, so the audit log gets no record.
func (c *Operation) awaitEarlier(opt *RunOptions) (*Progress, error) {
	if !opt.waitsForOutcome() {
		opt.Report(Progress{State: "running", Text: notFollowedText})
		return nil, nil
	}
	if opt.DryRun {
		err := errors.New("not finished: " + c.plan.Nothing)
		return &Progress{State: "running", Text: c.plan.Nothing}, source.Unknown(err)
	}

	c.follower = c.plan.Follower()
	return c.follow(opt, "requested earlier")
}

// followUntilMoved is the Plan.Follow of a reassignment that has no request znode of its own to watch.
const followUntilMoved = "each partition until it has been reassigned"

// awaitMoves makes the plan only wait for reassignments that are already running.
func (d *draft) awaitMoves(running []znode.PartitionReassignment) {
	d.plan.Nothing = stillMoving(running)
	d.plan.followMoves(followUntilMoved, running)
}

func stillMoving(running []znode.PartitionReassignment) string {
	return fmt.Sprintf("the reassignment of %s is still running: %s",
		text.Plural(len(running), "partition"), text.FirstOf(partitionsOfMoves(running), maxListed, ", "))
}

// alreadyRunning returns the moves in list that are running, provided that all the others are
// complete. Otherwise it returns nil. A move also counts as running if its target is in requested.
func alreadyRunning(
	list []znode.PartitionReassignment, assignments map[string]znode.TopicAssignment,
	requested map[model.TopicPartition][]int32,
) (running []znode.PartitionReassignment) {
	for _, move := range list {
		assignment := assignments[move.Topic]
		current, exists := assignment.Assignment(move.Partition)
		target, isRequested := requested[move.TopicPartition]
		if !isRequested {
			target = current.Target()
		}

		if !exists || !slices.Equal(target, move.Replicas) {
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

// checkNoQueuedMoves protects a plan whose last survey shows that its goal has been reached. If a
// reassignment that the controller hasn't started is about to change that, it refuses the plan and
// reports false. It looks at one topic, or at all topics if topic is empty.
func (d *draft) checkNoQueuedMoves(topic string) bool {
	var queued []model.TopicPartition
	for tp, target := range d.requestedMoves() {
		inScope := topic == "" || tp.Topic == topic
		partition := d.lastSurvey.cluster.View().Partition(tp)
		if !inScope || partition == nil || partition.Assignment == nil {
			continue
		}
		if !leaders.IsMoving(partition) && !slices.Equal(partition.Assignment.Replicas, target) {
			queued = append(queued, tp)
		}
	}
	if len(queued) == 0 {
		return true
	}

	slices.SortFunc(queued, model.TopicPartition.Compare)
	d.refuseQueued(queued)
	return false
}

// refuseQueued refuses a plan because of requested reassignments that the controller hasn't started.
func (d *draft) refuseQueued(queued []model.TopicPartition) {
	const reason = "a reassignment of %s has been requested, but the controller has not started it yet. " +
		"Wait until it has, or see what is blocking it: kstate why controller"
	d.refuse("no other reassignment is waiting", reason, text.FirstOf(queued, maxListed, ", "))
}

func partitionsOfMoves(moves []znode.PartitionReassignment) []model.TopicPartition {
	partitions := make([]model.TopicPartition, len(moves))
	for i := range moves {
		partitions[i] = moves[i].TopicPartition
	}
	return partitions
}
