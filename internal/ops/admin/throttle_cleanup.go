package admin

import (
	"errors"
	"slices"

	"kstate/internal/config/throttle"
	"kstate/model"
)

// A throttle that outlives its reassignment slows every follower that later falls behind. A command that sees its
// reassignments end, or cancels them, therefore removes their replicas from the topics' lists of throttled replicas.
//
// The plan only announces this clean-up. Its writes are planned when the time comes, because the configs may change
// meanwhile. If it fails, that never undoes or blocks the reassignment or the cancellation.

// A ThrottleCleanUp says what has become of the throttle of an operation's reassignments.
type ThrottleCleanUp struct {
	Removed         string   // describes what kstate has removed; empty if nothing
	Err             error    // why it could not remove more
	ThrottledTopics []string // the topics that stay throttled, and will need the operator once their moves end
}

// ThrottleCleanUp returns what has become of the throttle. It is complete once Run has returned.
func (op *Operation) ThrottleCleanUp() ThrottleCleanUp { return op.cleanUp }

// planCleanUp announces that kstate will remove the throttle of the plan's partitions from the given topics.
func (d *draft) planCleanUp(topics []string) {
	d.plan.throttle.throttledTopics = topics
	d.plan.throttle.promisesRemoval = true
	d.plan.Outcome += " Afterwards, kstate will remove their throttle."
}

// planCleanUpIfThrottled announces the clean-up for a plan that sets no throttle, if its partitions already have
// one. It never fails or refuses the plan.
func (d *draft) planCleanUpIfThrottled() {
	p := d.plan
	if p.isReorderOnly() {
		return
	}
	topics := d.planner.throttledTopicsOf(p.reassignment.partitions)
	if len(topics) == 0 {
		return
	}

	// A plan that only waits for earlier reassignments runs without confirmation, so it removes nothing.
	if p.isUnderWay() {
		p.throttle.throttledTopics = topics
		return
	}
	d.planCleanUp(topics)
}

// throttledTopicsOf returns the topics whose config lists a replica of one of the partitions as throttled. It skips
// configs that can't be read.
func (p *Planner) throttledTopicsOf(partitions []model.TopicPartition) (topics []string) {
	configs := p.readConfigs(topicsOf(partitions), nil /* brokers */)

	// These are the topics that a removal would edit if no reassignment were running.
	for _, edit := range configs.RemovePartitions(partitions, throttle.Moves{}) {
		topics = append(topics, edit.Name)
	}
	return topics
}

// finishThrottle runs at the end of the operation. It removes the throttle if the reassignments have ended and the
// plan has announced that. In any case, it records in op.cleanUp which topics are still throttled.
func (op *Operation) finishThrottle(movesHaveEnded bool) {
	p := op.plan
	isInterrupted := op.admin.Ctx.Err() != nil
	switch {
	case !movesHaveEnded || isInterrupted:
		op.cleanUp.ThrottledTopics = p.throttle.throttledTopics
	case p.throttle.promisesRemoval:
		op.cleanUp = op.removeThrottle()
	default:
		// Read the configs again, because somebody may have set a throttle since the plan was made.
		op.cleanUp.ThrottledTopics = op.admin.Planner.throttledTopicsOf(p.reassignment.partitions)
	}
}

// removeThrottle removes the throttle of the operation's partitions, except for any that are being reassigned.
func (op *Operation) removeThrottle() ThrottleCleanUp {
	const maxAttempts = 3 // another command may be cleaning up at the same moment

	for attempt := 1; ; attempt++ {
		result, err := op.tryRemovingThrottle()
		if err == nil {
			return result
		}

		failure, isWriteError := errors.AsType[*WriteError](err)
		isConflict := isWriteError && failure.Code == model.CodeBadVersion
		if !isConflict || attempt == maxAttempts {
			return ThrottleCleanUp{Err: err, ThrottledTopics: op.plan.throttle.throttledTopics}
		}
	}
}

// tryRemovingThrottle plans the removal from the current configs, and writes it.
func (op *Operation) tryRemovingThrottle() (ThrottleCleanUp, error) {
	a := op.admin
	if err := syncZooKeeper(a.Ctx, a.Conn); err != nil { // the ZooKeeper server may lag behind its leader
		return ThrottleCleanUp{}, err
	}
	removal, stillThrottled, err := a.Planner.planRemovalAfter(op.plan)
	if err != nil {
		return ThrottleCleanUp{}, err
	}
	if _, err := a.writeThrottle(a.Ctx, removal); err != nil {
		return ThrottleCleanUp{}, err
	}
	return ThrottleCleanUp{Removed: nameRemovedThrottles(removal.throttle.edits), ThrottledTopics: stillThrottled}, nil
}

// planRemovalAfter plans to remove the throttle of an executed plan's partitions. It also returns the topics that
// will stay throttled. The operator isn't shown the new plan, so its refusal is returned as an error.
func (p *Planner) planRemovalAfter(executed *Plan) (removal *Plan, stillThrottled []string, err error) {
	d := p.newDraft("remove the throttle after: "+executed.What, "" /* confirmWord */)
	d.plan.Number = executed.Number // the removal is part of the same operation
	configs := d.readAllConfigs()
	running, cluster := d.surveyMoves()
	d.checkConfigsUsable(configs, topicConfigPaths(executed.throttle.throttledTopics))

	partitions := executed.reassignment.partitions
	edits := configs.RemovePartitions(partitions, running)
	edits = append(edits, d.rateRemovals(configs, edits)...)
	d.planEdits(cluster, configs, edits)
	if d.err != nil {
		return nil, nil, d.err
	}
	if why := d.plan.Refused(); why != "" {
		return nil, nil, errors.New(why)
	}

	// Some partitions may still be moving if the controller accepted only part of a cancellation or a request.
	stillThrottled = slices.Concat(
		topicsStillMoving(partitions, running), topicsWithLeftoverThrottle(configs, edits, running))
	slices.Sort(stillThrottled)
	return d.plan, stillThrottled, nil
}

// topicsStillMoving returns the topics in which one of the partitions is still being reassigned.
func topicsStillMoving(partitions []model.TopicPartition, running throttle.Moves) []string {
	hasEnded := func(tp model.TopicPartition) bool { return !running.Has(tp) }
	return topicsOf(slices.DeleteFunc(slices.Clone(partitions), hasEnded))
}

// topicsWithLeftoverThrottle returns the topics that list throttled replicas after the edits, although none of their
// partitions is being reassigned. It omits topics that throttle all replicas with "*", which may be on purpose.
func topicsWithLeftoverThrottle(configs *configZnodes, edits []throttle.Edit, running throttle.Moves) []string {
	isBeingReassigned := setOf(running.Topics())
	return slices.DeleteFunc(configs.ThrottledAfter(edits), func(topic string) bool {
		return isBeingReassigned[topic] || configs.Topics[topic].ListsAll()
	})
}
