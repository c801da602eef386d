package rules

import (
	"fmt"
	"slices"

	"kstate/model"
)

// finishMove is how a reassignment comes to its end, apart from starting brokers; and last, how to get rid of it.
func (c *Checker) finishMove(tp model.TopicPartition, p *model.Partition) (plans []Plan) {
	switch m := c.moveOf(tp, p); m.stage {
	case toNobody:
		return []Plan{c.withoutMove(tp)}
	case targetsOffline:
		plans = c.replaceMove(tp, p)
	case copying:
		plans = c.letCopy(tp, p, m.lagging)
	}
	switch {
	case c.view.IsQueued(tp.Topic):
		return plans
	case c.predates24():
		return append(plans, c.abandonMoves())
	}
	return append(plans, c.cancelMove(tp))
}

// letCopy waits for a move, unless something is known to hold it up.
func (c *Checker) letCopy(tp model.TopicPartition, p *model.Partition, lagging []int32) (plans []Plan) {
	waiting := awaitSync(AwaitMove, slices.Sorted(slices.Values(lagging))...)
	if c.view.IsQueued(tp.Topic) { // no replica of such a topic catches up on a copy
		waiting = waiting.withoutTrial()
	}
	if limits := c.limits(tp, p.Leader(), lagging...); len(limits) > 0 {
		if c.mayEndThrottled(tp, lagging) {
			return []Plan{waiting, c.removeLimits(limits, lagging...)}
		}
		return []Plan{c.removeLimits(limits, lagging...), waiting.withoutTrial()}
	}
	for _, id := range lagging {
		_, cure := c.hindrance(tp, p, id)
		plans = append(plans, cure...)
	}
	switch {
	case plans != nil:
		return plans
	case c.Progress(tp, lagging) != nil && !c.comesCloser(tp, lagging...):
		return []Plan{waiting.withoutTrial()}
	}
	return []Plan{waiting}
}

// isStarved tells that the brokers show a move which its throttle keeps from ever ending.
func (c *Checker) isStarved(tp model.TopicPartition, p *model.Partition, lagging []int32) bool {
	return c.Progress(tp, lagging) != nil && len(c.limits(tp, p.Leader(), lagging...)) > 0 && !c.mayEndThrottled(tp, lagging)
}

// mayEndThrottled tells that nothing speaks against the throttle of a move: the copying comes closer to its end, or
// on a live cluster the move is young or the brokers were not asked how it goes.
func (c *Checker) mayEndThrottled(tp model.TopicPartition, lagging []int32) bool {
	progress := c.Progress(tp, lagging)
	switch {
	case progress != nil && (progress.SecondsLeft != nil || progress.BytesCopied == progress.BytesTotal):
		return true
	case c.facts.Written == nil:
		return false
	}
	age, known := c.znodes.Age(c.facts.Written(model.TopicPath(tp.Topic)))
	return known && (age < c.znodes.Timing().StuckAfter || progress == nil)
}

// replaceMove takes replicas that the partition has now for the targets that are offline, those in sync
// first, and other brokers as far as min.insync.replicas needs them.
// There is no plan if that comes to the same as to cancel the move, and before Kafka 2.4.
func (c *Checker) replaceMove(tp model.TopicPartition, p *model.Partition) []Plan {
	target := c.usableTarget(tp, p)
	if c.predates24() || c.view.IsQueued(tp.Topic) || len(model.Without(target, p.Assignment.Origin())) == 0 {
		return nil
	}
	minISR, _ := c.minISR.Setting(tp.Topic, p.Leader())
	if needed := min(minISR, len(p.Assignment.Target())); len(target) < needed {
		target = c.filledUp(target, needed)
	}
	return []Plan{c.retarget(fmt.Sprintf("replace the reassignment of %s by one to %s", tp, brokers(target)), tp, target)}
}

func (c *Checker) retarget(words string, tp model.TopicPartition, target []int32) Plan {
	plan := c.reassign(ReplaceMove, words, tp, target).asRetreat()
	if wanted := len(c.view.Assignment(tp).Target()); len(target) < wanted {
		plan = plan.costing(model.HarmsWrites, fmt.Sprintf("%s then has only %d of the %d replicas that it should have", tp, len(target), wanted))
	}
	if minISR, _ := c.minISR.Setting(tp.Topic, c.view.Partition(tp).Leader()); len(target) < minISR {
		plan = plan.costing(model.HarmsWrites, "before Kafka 3.7, producers with acks=all are refused until you add replicas")
	}
	return plan
}

func (c *Checker) usableTarget(tp model.TopicPartition, p *model.Partition) []int32 {
	target := slices.DeleteFunc(model.Distinct(slices.Concat(p.Assignment.Target(), p.ISR(), p.Assignment.Replicas)), func(id int32) bool {
		return !c.view.IsReplicaOnline(id, tp, false) || c.unfit(id)
	})
	return target[:min(len(target), len(p.Assignment.Target()))]
}

// abandonMoves is all that Kafka before 2.4 allows.
func (c *Checker) abandonMoves() Plan {
	return then(c.remove(model.ReassignPartitionsPath), moveController()).asRetreat().
		noting("Kafka before 2.4 cannot cancel a reassignment: this abandons all of them, and their partitions keep both their old and their new replicas")
}

// withoutMove makes a new controller forget that the partition is being reassigned.
func (c *Checker) withoutMove(tp model.TopicPartition) Plan {
	if c.view.Topic(tp.Topic).Reassigning == 1 {
		return c.withoutAnyMove(tp.Topic)
	}
	return c.withoutMoves(tp.Topic, fmt.Sprintf(" of partition %d", tp.Partition), func(n int32) bool { return n == tp.Partition })
}

func (c *Checker) withoutAnyMove(topic string) Plan {
	return c.withoutMoves(topic, "", func(int32) bool { return true })
}

func (c *Checker) withoutMoves(topic, which string, chosen func(partition int32) bool) Plan {
	return c.rewrite("remove adding_replicas and removing_replicas"+which+" from "+model.TopicPath(topic), topic, func(n int32, a *model.ReplicaAssignment) {
		if chosen(n) {
			a.Adding, a.Removing = nil, nil
		}
	})
}

// onlyTargetOf lists the moves to a broker that is down, if nothing else shows that it has ever run.
func (c *Checker) onlyTargetOf(id int32) (moves []model.TopicPartition) {
	if c.view.Hosts(id) > c.view.ReassigningCount() {
		return nil
	}
	for tp, p := range neededPartitions(c.view) {
		if p.Reassigning && slices.Contains(p.Assignment.Adding, id) && !slices.Contains(p.ISR(), id) {
			moves = append(moves, tp)
		}
	}
	if len(moves) < c.view.Hosts(id) {
		return nil
	}
	return moves
}

// ifNeverRan is the way out of a reassignment that names some of these brokers by mistake; nil if all have run.
func (c *Checker) ifNeverRan(ids []int32) *Plan {
	var doubtful []int32
	var moves []model.TopicPartition
	for _, id := range ids {
		if own := c.onlyTargetOf(id); own != nil {
			doubtful, moves = append(doubtful, id), append(moves, own...)
		}
	}
	if moves == nil {
		return nil
	}
	slices.SortFunc(moves, model.TopicPartition.Compare)
	moves = slices.Compact(moves)
	var plan Plan
	if c.predates24() {
		plan = c.abandonMoves()
	}
	if len(moves) > FewLines {
		plan, moves = then(plan, byHand("reassign %s to brokers that exist (kstate reassign)", NamePartitions(moves))), nil
	}
	for _, tp := range moves {
		p := c.view.Partition(tp)
		target := c.filledUp(c.usableTarget(tp, p), len(p.Assignment.Target()))
		plan = then(plan, c.retarget(fmt.Sprintf("reassign %s to brokers that exist, such as %s", tp, model.JoinIDs(target)), tp, target))
	}
	return new(plan.when(fmt.Sprintf("if there %s no %s to start", is(len(doubtful)), brokers(doubtful))))
}

// unblockDeletion has the ways to finish a deletion other than starting its brokers as they were.
func (c *Checker) unblockDeletion(f *model.Finding) (plans []Plan) {
	name := f.Topic
	t := c.view.Topic(name)
	switch {
	case !c.deleteEnabled():
		return []Plan{c.enableDeletion(f)}
	case model.IsInternalTopic(name) || t == nil: // the deletion of Kafka's own is nobody's goal
		return nil
	}
	if down := slices.DeleteFunc(c.downOf(c.hosts(name)), c.illegible); len(down) > 0 {
		if !slices.ContainsFunc(c.entangled(down), c.holdsLastCopy) { // otherwise bringBack has this case
			plans = append(plans, ifDisks(c.replaceDisks(down, down), nil, down))
		}
		plans = append(plans, c.editOut(down, name).when(fmt.Sprintf("if %s %s gone for good", brokers(down), is(len(down)))))
	}
	var copiers []int32
	for n, p := range t.Partitions() {
		if m := c.moveOf(model.TP(name, n), p); p.Reassigning && m.stage == copying {
			copiers = append(copiers, model.Without(m.lagging, copiers)...)
		}
	}
	if copiers != nil {
		plans = append(plans, waitFor(copiers...))
	}
	switch {
	case t.Reassigning == 0:
		return plans
	case c.predates24():
		return append(plans, c.abandonMoves())
	}
	return append(plans, then(c.withoutAnyMove(name), moveController()))
}

func (c *Checker) enableDeletion(*model.Finding) Plan {
	if c.flaggedOff() {
		return then(c.raiseFlag(), byHand("delete the topic again"))
	}
	controller := slices.DeleteFunc([]int32{c.status().ID}, func(id int32) bool { return !c.view.IsLive(id) })
	return startByHand(controller, "set delete.topic.enable=true in server.properties of the controller, restart it, and delete the topic again")
}
