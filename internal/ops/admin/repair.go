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

// A Repair is a reassignment whose target brokers were chosen by kstate.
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
func (c *Operation) Repair() *Repair { return c.plan.repair }

// Repair plans a reassignment that achieves goal, skipping any partitions that can't be reassigned right now.
func (p *Planner) Repair(goal placement.Goal, via string) (*Plan, error) {
	d := p.newDraft(repairTitle(goal), goal.Topic)
	if goal.Topic != "" {
		d.readExistingTopic(goal.Topic)
	}
	if d.refused() {
		return d.finish()
	}
	// The load of a broker counts all topics.
	v := d.survey(nil, func(tp model.TopicPartition) bool { return goal.Topic == "" || tp.Topic == goal.Topic }).View
	unfit := func(id int32) bool { return p.queried != nil && p.queried.MayLead(id).Objection() != "" }
	repair := &Repair{placement.Plan(v, goal, unfit), d.surveyed}
	left := repair.reasonsLeftOut(goal)
	if unknown := d.unparsableTopics(); unknown != nil && goal.Topic == "" {
		left = append(left, model.FirstOf(unknown, maxListed, ", ")+" can't be reassigned because the topic's znode cannot be read. See: kstate audit")
	}
	unknown := slices.DeleteFunc(slices.Clone(goal.Replace), func(id int32) bool { return v.IsLive(id) || v.Hosts(id) > 0 })
	requested := d.requestedMoves()
	for i, move := range repair.Running {
		if target := requested[move.TopicPartition]; target != nil { // before Kafka 2.4, the topic's znode has another order
			repair.Running[i].Replicas = target
		}
	}
	switch {
	case d.err != nil:
	case len(repair.Moves) > 0:
		plan, err := d.planRepair(repair, left, via)
		if err == nil && len(unknown) > 0 {
			plan.warn("%s", noSuchBrokers(unknown, v))
		}
		if err == nil {
			plan.warnOfRefilling(v, goal)
		}
		return plan, err
	case !d.checkNoneQueued(goal.Topic):
	case len(repair.Running) > 0:
		d.awaitMoves(repair.Running)
		d.plan.leaveUndone(left)
	case left != nil:
		d.check("the partitions can be reassigned", false, "%s", strings.Join(left, "; "))
	case goal.Replace == nil:
		d.plan.Nothing = "every partition already has at least " + model.Plural(goal.Factor, "replica")
	case len(unknown) > 0:
		d.plan.Nothing = noSuchBrokers(unknown, v)
	case goal.Topic != "":
		d.plan.Nothing = "topic " + goal.Topic + " has no replicas left to move off " + state.NameBrokers(goal.Replace)
	default:
		d.plan.Nothing = "there are no replicas left to move off " + state.NameBrokers(goal.Replace)
	}
	return d.finish()
}

// warnOfRefilling warns if a repair copies replicas to a broker that the running reassignments are emptying. That is
// probably a replacement, which this would undo.
func (p *Plan) warnOfRefilling(v *model.View, goal placement.Goal) {
	removing := map[int32]int{}
	for _, move := range Moves(v) {
		for _, id := range move.Removing {
			removing[id]++
		}
	}
	var refilled []int32
	for _, id := range slices.Sorted(maps.Keys(removing)) {
		getsCopy := slices.ContainsFunc(p.copies, func(c model.PartitionReassignment) bool { return slices.Contains(c.Replicas, id) })
		if getsCopy && removing[id] == v.Hosts(id) {
			refilled = append(refilled, id)
		}
	}
	if refilled == nil {
		return
	}
	advice := ""
	if goal.Replace != nil {
		advice = ". To avoid that, pass --replace-broker " + model.JoinIDs(slices.Concat(goal.Replace, refilled))
	}
	p.warn("running reassignments are moving every replica off %s, but this will put new ones there%s", state.NameBrokers(refilled), advice)
}

// noSuchBrokers describes ids that are mistyped, or whose brokers have been replaced and stopped already.
func noSuchBrokers(ids []int32, v *model.View) string {
	return fmt.Sprintf("found no registration or replicas for %s. Either it has already been replaced, or the id is wrong "+
		"(registered: %s)",
		state.NameBrokers(ids), model.IDsOrNone(v.Live()))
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

// unparsableTopics are those of the last survey that may have replicas on any broker.
func (d *draft) unparsableTopics() (topics []string) {
	for _, name := range slices.Sorted(maps.Keys(d.topicZnodes)) {
		if _, unparsable := d.surveyed.ZnodeError(model.TopicPath(name)); unparsable {
			topics = append(topics, name)
		}
	}
	return topics
}

// planRepair plans the moves like any other reassignment.
func (d *draft) planRepair(repair *Repair, left []string, via string) (plan *Plan, err error) {
	if via == "" || via == viaTool && !repair.ToolAsksBrokers() {
		plan, err = d.planner.Reassign(repair.Moves)
	} else {
		plan, err = d.planner.AskReassignment(Targets(repair.Moves, false), via)
	}
	if err != nil {
		return nil, err
	}
	plan.What = d.plan.What
	plan.leaveUndone(left)
	if UnderWay(&plan.Plan) { // the controller has not taken up the request yet
		plan.followMoves(plan.Follow, slices.Concat(repair.Moves, repair.Running))
		return plan, nil
	}
	plan.repair = repair
	plan.Expect = slices.Insert(plan.Expect, 0, copySummary(plan.copies))
	if len(repair.Running) > 0 && plan.follower != nil {
		plan.Outcome += fmt.Sprintf(" It will also wait for %s.", model.Plural(len(repair.Running), "running reassignment"))
		plan.Notes = append(plan.Notes, stillMoving(repair.Running))
		plan.followMoves(plan.Follow, slices.Concat(repair.Moves, repair.Running))
	}
	for _, move := range repair.Moves {
		surveyed := repair.Cluster.View().Assignment(move.TopicPartition).Replicas
		if plan.Refused() == "" && !slices.Equal(surveyed, plan.effects.partitions[move.TopicPartition].from) {
			plan.Check("the cluster has not changed since the plan", false, move.TopicPartition.String()+" has changed: try again")
		}
	}
	return plan, nil
}

// leaveUndone says why a repair leaves out some partitions.
func (p *Plan) leaveUndone(reasons []string) {
	for _, reason := range reasons {
		p.warn("skipped: %s", reason)
	}
	if reasons != nil {
		p.shortfall = "skipped: " + strings.Join(reasons, "; ")
	}
}

func copySummary(copies []model.PartitionReassignment) string {
	added := map[int32]int{}
	for _, move := range copies {
		for _, id := range move.Replicas {
			added[id]++
		}
	}
	if len(added) == 0 {
		return "no data will be copied"
	}
	var shares []string
	for _, id := range slices.Sorted(maps.Keys(added)) {
		shares = append(shares, fmt.Sprintf("%s to broker %d", model.Plural(added[id], "replica"), id))
	}
	return fmt.Sprintf("this will copy data for %s (%s)", model.Plural(len(copies), "partition"), strings.Join(shares, ", "))
}

func (r *Repair) reasonsLeftOut(goal placement.Goal) (reasons []string) {
	for _, obstacle := range slices.Sorted(maps.Keys(r.LeftOut)) {
		var electable, others []model.TopicPartition
		for _, tp := range r.LeftOut[obstacle] {
			if obstacle == placement.NoLeader && r.hasReplicaUp(tp) {
				electable = append(electable, tp)
			} else {
				others = append(others, tp)
			}
		}
		for _, list := range [][]model.TopicPartition{electable, others} {
			if list != nil {
				reasons = append(reasons, model.FirstOf(list, maxListed, ", ")+" can't be reassigned because "+r.explain(obstacle, list[0], goal))
			}
		}
	}
	return reasons
}

func (r *Repair) hasReplicaUp(tp model.TopicPartition) bool {
	v := r.Cluster.View()
	return slices.ContainsFunc(v.Assignment(tp).Replicas, v.IsLive)
}

func (r *Repair) explain(obstacle placement.Obstacle, first model.TopicPartition, goal placement.Goal) string {
	live := r.Cluster.View().Live()
	see := "See: kstate why " + model.PartitionAsSubject(first).Arguments()
	if down := model.Without(goal.Replace, live); len(down) > 0 {
		see = fmt.Sprintf("See: kstate why broker %d", down[0])
	}
	switch obstacle {
	case placement.Deleting:
		return "the topic is being deleted. " + see
	case placement.NoLeader:
		if !r.hasReplicaUp(first) {
			return "there is no live replica to copy from, so an election won't help. " + see
		}
		return "there is no leader to copy from. Elect one first. " + see
	case placement.ReplicaDown:
		return "the reassignment would wait for another replica, which is offline. " + see
	}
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
		if len(dead) > 0 {
			copying := model.Without(p.Assignment.Adding, p.ISR())
			move.Replicas = model.Without(p.Assignment.Replicas, slices.Concat(dead, copying))
			moves = append(moves, move)
		}
	}
	return moves
}
