package admin

import (
	"errors"
	"fmt"
	"slices"

	"kstate/internal/cluster/source"
	"kstate/internal/diagnose/leaders"
	"kstate/model"
)

// A command that is repeated while its work runs has nothing to write, but has not reached its goal. Its plan says
// that in Nothing, and keeps its follower.

// UnderWay reports whether p has nothing to write and only waits for work that was requested earlier.
func UnderWay(p *model.Plan) bool { return p.Nothing != "" && p.Follow != "" }

// awaitEarlier follows such a plan. Nothing is written, so the audit log gets no record.
func (c *Operation) awaitEarlier(opt *RunOptions) (*Progress, error) {
	switch {
	case opt.Timeout == 0:
		opt.Tell(Progress{State: "running", Text: notFollowed})
		return nil, nil
	case opt.DryRun:
		return &Progress{State: "running", Text: c.plan.Nothing}, source.Unknown(errors.New("not finished: " + c.plan.Nothing))
	}
	c.follower = c.plan.Follower()
	return c.follow(opt, "requested earlier")
}

// awaitMoves makes a plan of moves that are all running already.
func (d *draft) awaitMoves(running []model.PartitionReassignment) {
	d.plan.Nothing = stillMoving(running)
	d.plan.followMoves(untilMoved, running)
}

const untilMoved = "each partition until it has been reassigned"

func stillMoving(running []model.PartitionReassignment) string {
	return fmt.Sprintf("the reassignment of %s is still running: %s", model.Plural(len(running), "partition"), model.FirstOf(partitionsMoved(running), maxListed, ", "))
}

func partitionsMoved(moves []model.PartitionReassignment) []model.TopicPartition {
	list := make([]model.TopicPartition, len(moves))
	for i := range moves {
		list[i] = moves[i].TopicPartition
	}
	return list
}

// requestedMoves are the targets in /admin/reassign_partitions. Before Kafka 2.4, nothing else shows a move: the
// topic's znode has the new replicas from the start.
func (d *draft) requestedMoves() map[model.TopicPartition][]int32 {
	targets := map[model.TopicPartition][]int32{}
	if z := d.get(model.ReassignPartitionsPath); !z.Missing {
		list, _ := model.DecodeReassignPartitions(z.Path, z.Data) // the controller moves nothing for an invalid request
		for _, e := range list {
			targets[e.TopicPartition] = e.Replicas
		}
	}
	return targets
}

// checkNoneQueued is for a plan that has found its goal reached in the last survey, of a topic or of all if that is
// empty. It refuses the plan if a reassignment that the controller has not begun is about to change what it has seen.
func (d *draft) checkNoneQueued(topic string) bool {
	var queued []model.TopicPartition
	for tp, target := range d.requestedMoves() {
		part := d.surveyed.View().Partition(tp)
		if part == nil || part.Assignment == nil || topic != "" && tp.Topic != topic {
			continue
		}
		if !leaders.IsMoving(part) && !slices.Equal(part.Assignment.Replicas, target) {
			queued = append(queued, tp)
		}
	}
	if queued == nil {
		return true
	}
	slices.SortFunc(queued, model.TopicPartition.Compare)
	d.refuseQueued(queued)
	return false
}

// refuseQueued refuses a plan because of reassignments that are requested, and that the controller has not begun.
func (d *draft) refuseQueued(queued []model.TopicPartition) {
	d.refuse("no other reassignment is waiting",
		"a reassignment of %s has been requested, but the controller has not started it yet. Wait until it has, or see what is blocking "+
			"it: kstate why controller",
		model.FirstOf(queued, maxListed, ", "))
}

// alreadyRunning returns the moves of a list that are running, if all the others are complete.
func alreadyRunning(list []model.PartitionReassignment, assignments map[string]model.TopicAssignment, requested map[model.TopicPartition][]int32) (running []model.PartitionReassignment) {
	for _, e := range list {
		a := assignments[e.Topic]
		now, there := a.Assignment(e.Partition)
		target, moving := requested[e.TopicPartition]
		if !moving {
			target, moving = now.Target(), now.IsBeingReassigned()
		}
		if !there || !slices.Equal(target, e.Replicas) {
			return nil
		}
		if moving {
			running = append(running, e)
		}
	}
	return running
}
