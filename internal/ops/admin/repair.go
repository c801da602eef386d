package admin

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/placement"
	"kstate/model"
)

// A Repair is a reassignment whose target brokers were chosen by kstate. It either replaces the
// brokers in placement.Goal.Replace or, if that is nil, raises a topic's replication factor.
type Repair struct {
	placement.Result
	Cluster *state.Cluster // the cluster state that the plan was based on
}

// Repair prepares a reassignment that replaces brokers or adds replicas. If a.Brokers or a.Engine
// is set, the operation sends a request to the controller instead of writing a znode.
func (a *Administrator) Repair(goal placement.Goal) (*Operation, error) {
	return a.prepareReassignment(func(p *Planner) (*Plan, error) { return p.Repair(goal, a.via()) })
}

// Repair returns the reassignment that kstate chose, or nil if the operation isn't a repair or has
// nothing to reassign.
func (c *Operation) Repair() *Repair { return c.plan.reassignment.repair }

// Repair plans a reassignment that achieves goal, skipping any partitions that can't be reassigned right now.
func (p *Planner) Repair(goal placement.Goal, via string) (*Plan, error) {
	d := p.newDraft(repairTitle(goal), goal.Topic)
	if goal.Topic != "" {
		d.readExistingTopic(goal.Topic)
	}
	if d.refused() {
		return d.finish()
	}

	repair := d.chooseMoves(goal)
	if d.err != nil {
		return d.finish()
	}
	skipped := repair.reasonsLeftOut(goal)
	if topics := d.unparsableTopics(); len(topics) > 0 && goal.Topic == "" {
		skipped = append(skipped,
			model.FirstOf(topics, maxListed, ", ")+" can't be reassigned because the topic's znode cannot be read. See: kstate audit")
	}
	if len(repair.Moves) == 0 {
		d.planRepairWithoutMoves(repair, goal, skipped)
		return d.finish()
	}

	plan, err := d.planRepair(repair, skipped, via)
	if err != nil {
		return nil, err
	}
	v := repair.Cluster.View()
	if text := describeUnknownBrokers(v, goal.Replace); text != "" {
		plan.warn("%s", text)
	}
	plan.warnOfRefilling(v, goal)
	return plan, nil
}

func repairTitle(goal placement.Goal) string {
	switch {
	case goal.Replace == nil:
		return fmt.Sprintf("raise the replication factor of %s to %d", goal.Topic, goal.Factor)
	case goal.Topic != "":
		return fmt.Sprintf("replace %s in topic %s", state.NameBrokers(goal.Replace), goal.Topic)
	}
	return "replace " + state.NameBrokers(goal.Replace)
}

// chooseMoves surveys the cluster and chooses the new replicas.
func (d *draft) chooseMoves(goal placement.Goal) *Repair {
	// Read all topics, because all of them count towards a broker's load.
	inScope := func(tp model.TopicPartition) bool { return goal.Topic == "" || tp.Topic == goal.Topic }
	v := d.survey(nil, inScope).View

	queried := d.planner.queried
	isUnfit := func(id int32) bool { return queried != nil && queried.MayLead(id).Objection() != "" }
	repair := &Repair{Result: placement.Plan(v, goal, isUnfit), Cluster: d.lastSurvey.cluster}

	// Before Kafka 2.4, a topic's znode has the target of a running reassignment in another order.
	requested := d.requestedMoves()
	for i, move := range repair.Running {
		if target := requested[move.TopicPartition]; target != nil {
			repair.Running[i].Replicas = target
		}
	}
	return repair
}

// planRepair plans a repair's moves like any other reassignment. The result is a new plan with the
// draft's title. The skipped argument explains the partitions that the repair leaves out.
func (d *draft) planRepair(repair *Repair, skipped []string, via string) (plan *Plan, err error) {
	if via == viaZooKeeper || (via == viaTool && !repair.ToolAsksBrokers()) {
		plan, err = d.planner.Reassign(repair.Moves)
	} else {
		const cancel = false
		plan, err = d.planner.AskReassignment(Targets(repair.Moves, cancel), via)
	}
	if err != nil {
		return nil, err
	}
	plan.What = d.plan.What
	plan.setShortfall(skipped)

	// The same moves may have been requested already, without the controller having started them.
	allMoves := slices.Concat(repair.Moves, repair.Running)
	if UnderWay(&plan.Plan) {
		plan.followMoves(plan.Follow, allMoves)
		return plan, nil
	}

	plan.reassignment.repair = repair
	plan.Expect = slices.Insert(plan.Expect, 0, copySummary(plan.reassignment.copies))
	if len(repair.Running) > 0 && plan.newFollower != nil {
		plan.Outcome += fmt.Sprintf(" It will also wait for %s.", model.Plural(len(repair.Running), "running reassignment"))
		plan.Notes = append(plan.Notes, stillMoving(repair.Running))
		plan.followMoves(plan.Follow, allMoves)
	}

	// The new plan has reread the topics. They must still have the replicas that the moves were chosen for.
	for _, move := range repair.Moves {
		tp := move.TopicPartition
		surveyed := repair.Cluster.View().Assignment(tp).Replicas
		if plan.Refused() == "" && !slices.Equal(surveyed, plan.effects.partitions[tp].from) {
			plan.refuseAndClear("the cluster has not changed since the plan", tp.String()+" has changed: try again")
		}
	}
	return plan, nil
}

// planRepairWithoutMoves completes the plan of a repair that has nothing to start. The plan waits for
// running moves, is refused, or says why there is nothing to do.
func (d *draft) planRepairWithoutMoves(repair *Repair, goal placement.Goal, skipped []string) {
	if !d.checkNoQueuedMoves(goal.Topic) {
		return
	}

	unknownBrokers := describeUnknownBrokers(repair.Cluster.View(), goal.Replace)
	switch {
	case len(repair.Running) > 0:
		d.awaitMoves(repair.Running)
		d.plan.setShortfall(skipped)
	case len(skipped) > 0:
		d.refuse("the partitions can be reassigned", "%s", strings.Join(skipped, "; "))
	case goal.Replace == nil:
		d.plan.Nothing = "every partition already has at least " + model.Plural(goal.Factor, "replica")
	case unknownBrokers != "":
		d.plan.Nothing = unknownBrokers
	case goal.Topic != "":
		d.plan.Nothing = "topic " + goal.Topic + " has no replicas left to move off " + state.NameBrokers(goal.Replace)
	default:
		d.plan.Nothing = "there are no replicas left to move off " + state.NameBrokers(goal.Replace)
	}
}

// setShortfall records why a repair skips some partitions, if it does.
func (p *Plan) setShortfall(reasons []string) {
	for _, reason := range reasons {
		p.warn("skipped: %s", reason)
	}
	if len(reasons) > 0 {
		p.reassignment.shortfall = "skipped: " + strings.Join(reasons, "; ")
	}
}

// warnOfRefilling warns if a repair copies replicas to a broker that the running reassignments are
// emptying. They are probably replacing that broker, which the repair would undo.
func (p *Plan) warnOfRefilling(v *model.View, goal placement.Goal) {
	removalsByBroker := map[int32]int{}
	for _, move := range Moves(v) {
		for _, id := range move.Removing {
			removalsByBroker[id]++
		}
	}

	var refilled []int32
	for _, id := range slices.Sorted(maps.Keys(removalsByBroker)) {
		isBeingEmptied := removalsByBroker[id] == v.Hosts(id)
		getsCopy := slices.ContainsFunc(p.reassignment.copies, func(c model.PartitionReassignment) bool { return slices.Contains(c.Replicas, id) })
		if isBeingEmptied && getsCopy {
			refilled = append(refilled, id)
		}
	}
	if len(refilled) == 0 {
		return
	}

	advice := ""
	if goal.Replace != nil {
		advice = ". To avoid that, pass --replace-broker " + model.JoinIDs(slices.Concat(goal.Replace, refilled))
	}
	p.warn("running reassignments are moving every replica off %s, but this will put new ones there%s",
		state.NameBrokers(refilled), advice)
}

// describeUnknownBrokers returns a message about those of the brokers that are neither live nor have
// any replicas, or "" if there are none.
func describeUnknownBrokers(v *model.View, ids []int32) string {
	var unknown []int32
	for _, id := range ids {
		if !v.IsLive(id) && v.Hosts(id) == 0 {
			unknown = append(unknown, id)
		}
	}
	if len(unknown) == 0 {
		return ""
	}
	return fmt.Sprintf("found no registration or replicas for %s. Either it has already been replaced, or the id is wrong (registered: %s)",
		state.NameBrokers(unknown), model.IDsOrNone(v.Live()))
}

// unparsableTopics returns the topics of the last survey whose znode is invalid. They may have
// replicas on any broker.
func (d *draft) unparsableTopics() (topics []string) {
	for _, name := range slices.Sorted(maps.Keys(d.lastSurvey.topicZnodes)) {
		if _, unparsable := d.lastSurvey.cluster.ZnodeError(model.TopicPath(name)); unparsable {
			topics = append(topics, name)
		}
	}
	return topics
}

// copySummary says how many new replicas each broker gets.
func copySummary(copies []model.PartitionReassignment) string {
	var added replicaTally
	for _, move := range copies {
		added.add(move.Replicas)
	}
	if added.total == 0 {
		return "no data will be copied"
	}

	var shares []string
	for _, id := range slices.Sorted(maps.Keys(added.byBroker)) {
		shares = append(shares, fmt.Sprintf("%s to broker %d", model.Plural(added.byBroker[id], "replica"), id))
	}
	return fmt.Sprintf("this will copy data for %s (%s)", model.Plural(len(copies), "partition"), strings.Join(shares, ", "))
}

// reasonsLeftOut explains why partitions can't be reassigned, with one message for each group of
// partitions that need the same advice.
func (r *Repair) reasonsLeftOut(goal placement.Goal) (reasons []string) {
	for _, obstacle := range slices.Sorted(maps.Keys(r.LeftOut)) {
		// An election helps a partition without a leader only if one of its replicas is up.
		var electable, others []model.TopicPartition
		for _, tp := range r.LeftOut[obstacle] {
			if obstacle == placement.NoLeader && r.hasReplicaUp(tp) {
				electable = append(electable, tp)
			} else {
				others = append(others, tp)
			}
		}

		for _, group := range [][]model.TopicPartition{electable, others} {
			if len(group) > 0 {
				why := r.explain(obstacle, group[0], goal)
				reasons = append(reasons, model.FirstOf(group, maxListed, ", ")+" can't be reassigned because "+why)
			}
		}
	}
	return reasons
}

func (r *Repair) hasReplicaUp(tp model.TopicPartition) bool {
	v := r.Cluster.View()
	return slices.ContainsFunc(v.Assignment(tp).Replicas, v.IsLive)
}

// explain describes an obstacle and what to do about it, using one of its partitions as the example.
func (r *Repair) explain(obstacle placement.Obstacle, example model.TopicPartition, goal placement.Goal) string {
	live := r.Cluster.View().Live()
	see := "See: kstate why " + model.PartitionAsSubject(example).Arguments()
	if down := model.Without(goal.Replace, live); len(down) > 0 {
		see = fmt.Sprintf("See: kstate why broker %d", down[0])
	}

	switch obstacle {
	case placement.Deleting:
		return "the topic is being deleted. " + see
	case placement.NoLeader:
		if !r.hasReplicaUp(example) {
			return "there is no live replica to copy from, so an election won't help. " + see
		}
		return "there is no leader to copy from. Elect one first. " + see
	case placement.ReplicaDown:
		return "the reassignment would wait for another replica, which is offline. " + see
	}

	// The remaining obstacle is a lack of brokers.
	if goal.Replace == nil || goal.AllowFewer {
		remaining := model.IDsOrNone(model.Without(live, goal.Replace))
		return fmt.Sprintf("too few brokers can take a replica (up: %s). Add a broker", remaining)
	}
	return "too few brokers would remain. Add a broker, or pass --allow-fewer-replicas"
}

// WithoutDeadBrokers returns reassignments that remove the dead brokers from the repair's
// partitions without replacing them. This lowers the replication factor, so kstate never recommends
// it. It is used only for the deprecated FILE.first output of --out.
func (r *Repair) WithoutDeadBrokers() (moves []model.PartitionReassignment) {
	v := r.Cluster.View()
	for _, move := range r.Moves {
		p := v.Partition(move.TopicPartition)
		dead := model.Without(p.Assignment.Replicas, v.Live())
		if len(dead) == 0 {
			continue
		}

		catchingUp := model.Without(p.Assignment.Adding, p.ISR())
		move.Replicas = model.Without(p.Assignment.Replicas, slices.Concat(dead, catchingUp))
		moves = append(moves, move)
	}
	return moves
}
