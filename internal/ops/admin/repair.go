package admin

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/placement"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// A Repair is a reassignment whose target brokers were chosen by kstate. It either replaces the
// brokers in placement.Goal.Replace or, if that is nil, raises a topic's replication factor.
type Repair struct {
	placement.Result
	Cluster *state.Cluster // the cluster state that the plan was based on

	NeedsTool bool // only Kafka's tools can run it with a throttle; set by RepairForLater
}

// Repair prepares a reassignment that replaces brokers or adds replicas.
func (a *Administrator) Repair(goal placement.Goal) (*Operation, error) {
	return a.prepareReassignment(withThrottle(func(p *Planner, via string) (*Plan, error) {
		return p.Repair(goal, via)
	}))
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
		const why = " can't be reassigned because the topic's znode cannot be read. See: kstate audit"
		skipped = append(skipped, text.FirstOf(topics, maxListed, ", ")+why)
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
	if problem := describeUnknownBrokers(v, goal.Replace); problem != "" {
		plan.warn("%s", problem)
	}
	plan.warnOfRefilling(v, goal)
	return plan, nil
}

// chooseMoves surveys the cluster and chooses the new replicas.
func (d *draft) chooseMoves(goal placement.Goal) *Repair {
	// Read all topics, because all of them count towards a broker's load.
	inScope := func(tp model.TopicPartition) bool { return goal.Topic == "" || tp.Topic == goal.Topic }
	v := d.survey(nil, inScope).View

	queried := d.planner.queried
	isUnfit := func(id int32) bool { return queried != nil && queried.MayLead(id).Objection() != "" }
	repair := &Repair{Result: placement.Plan(queried, v, goal, isUnfit), Cluster: d.lastSurvey.cluster}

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
func (d *draft) planRepair(repair *Repair, skipped []string, via string) (*Plan, error) {
	if via == viaTool && !repair.ToolAsksBrokers() {
		via = viaZooKeeper
	}
	plan, err := d.planner.reassignVia(repair.Moves, via)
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
	plan.Expect = slices.Insert(plan.Expect, 0, command.Expectation{Text: copySummary(plan.reassignment.copies)})
	if len(repair.Running) > 0 && plan.newFollower != nil {
		plan.Outcome += fmt.Sprintf(" It will also wait for %s.",
			text.Plural(len(repair.Running), "running reassignment"))
		plan.Notes = append(plan.Notes, stillMoving(repair.Running))
		plan.followMoves(plan.Follow, allMoves)
	}

	plan.checkMovesStillApply(repair)
	return plan, nil
}

// checkMovesStillApply refuses the plan unless the partitions still have the replicas that the moves
// were chosen for. The plan has read the topics again since that choice.
func (p *Plan) checkMovesStillApply(repair *Repair) {
	for _, move := range repair.Moves {
		tp := move.TopicPartition
		surveyed := repair.Cluster.View().Assignment(tp).Replicas
		if p.Refused() == "" && !slices.Equal(surveyed, p.effects.partitions[tp].from) {
			p.refuseAndClear("the cluster has not changed since the plan", tp.String()+" has changed: try again")
		}
	}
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
		d.plan.Nothing = "every partition already has at least " + text.Plural(goal.Factor, "replica")
	case unknownBrokers != "":
		d.plan.Nothing = unknownBrokers
	case goal.Topic != "":
		d.plan.Nothing = "topic " + goal.Topic + " has no replicas left to move off " + model.NameBrokers(goal.Replace)
	default:
		d.plan.Nothing = "there are no replicas left to move off " + model.NameBrokers(goal.Replace)
	}
}

// setShortfall records why a plan skips some partitions, if it does.
func (p *Plan) setShortfall(reasons []string) {
	for _, reason := range reasons {
		p.warn("skipped: %s", reason)
		if p.reassignment.shortfall == "" {
			p.reassignment.shortfall = "skipped: " + reason
		} else {
			p.reassignment.shortfall += "; " + reason
		}
	}
}

// unparsableTopics returns the topics of the last survey whose znode is invalid. They may have
// replicas on any broker.
func (d *draft) unparsableTopics() (topics []string) {
	for _, name := range slices.Sorted(maps.Keys(d.lastSurvey.topicZnodes)) {
		if _, unparsable := d.lastSurvey.cluster.ZnodeError(znode.TopicPath(name)); unparsable {
			topics = append(topics, name)
		}
	}
	return topics
}
