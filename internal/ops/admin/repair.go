package admin

import (
	"fmt"
	"slices"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/placement"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
)

// A repair is a reassignment for which kstate chooses the new replicas. It is planned in two steps. Package placement
// first chooses a move, which is a new replica list, for each partition that needs one. The moves are then checked and
// planned like any that the operator supplies.

// A Repair holds the moves that kstate chose. They either replace the brokers in placement.Goal.Replace or, if that
// is nil, raise a topic's replication factor.
type Repair struct {
	placement.Result
	Cluster *state.Cluster // the cluster state that the moves were chosen for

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
// The via argument says how it reaches the controller: as a znode (viaZooKeeper) or as a request.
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
	skipReasons := repair.explainSkipped(goal, d.lastSurvey.unparsableTopics())
	if len(repair.Moves) == 0 {
		d.planRepairWithoutMoves(repair, goal, skipReasons)
		return d.finish()
	}

	plan, err := d.planRepair(repair, skipReasons, via)
	if err != nil {
		return nil, err
	}
	v := repair.Cluster.View()
	if problem := describeUnknownBrokers(v, goal.Replace); problem != "" {
		plan.warn("%s", problem)
	}
	plan.warnOfUndoneReplacement(v, goal)
	return plan, nil
}

// chooseMoves reads the cluster and chooses the new replicas.
func (d *draft) chooseMoves(goal placement.Goal) *Repair {
	// Read all topics, because all of them count towards a broker's load.
	inScope := func(tp model.TopicPartition) bool { return goal.Topic == "" || tp.Topic == goal.Topic }
	v := d.survey(nil, inScope).View

	// Avoid the brokers whose responses to kstate's queries, if it made any, show that they can't lead.
	queried := d.planner.queried
	cannotLead := func(id int32) bool { return queried != nil && queried.MayLead(id).Objection() != "" }
	result := placement.Plan(queried, v, goal, cannotLead)

	// Take the target of a running reassignment from /admin/reassign_partitions if it is there. Before Kafka 2.4,
	// the topic's znode lists the replicas in a different order.
	requested := d.requestedMoves()
	for i, move := range result.Running {
		if target := requested[move.TopicPartition]; target != nil {
			result.Running[i].Replicas = target
		}
	}
	return &Repair{Result: result, Cluster: d.lastSurvey.cluster}
}

// planRepair plans a repair's moves like any other reassignment. It returns a new plan, which takes only its title
// from the draft.
func (d *draft) planRepair(repair *Repair, skipReasons []string, via string) (*Plan, error) {
	if via == viaTool && !repair.ToolUsesBootstrapServer() {
		via = viaZooKeeper // kafka-reassign-partitions.sh will write the znode
	}
	plan, err := d.planner.reassignVia(repair.Moves, via)
	if err != nil {
		return nil, err
	}

	plan.What = d.plan.What
	plan.reportSkipped(skipReasons)
	plan.attachRepair(repair)
	return plan, nil
}

// attachRepair turns the plan for repair.Moves into that of the whole repair, which also waits for repair.Running.
func (p *Plan) attachRepair(repair *Repair) {
	allMoves := slices.Concat(repair.Moves, repair.Running)
	if UnderWay(&p.Plan) {
		// The same moves were requested earlier, and the controller has yet to start them. The plan only waits.
		p.followMoves(allMoves)
		return
	}

	p.reassignment.repair = repair
	p.Expect = slices.Insert(p.Expect, 0, command.Expectation{Text: copySummary(p.reassignment.copies)})

	waitsForMoves := p.newFollower != nil
	if waitsForMoves && len(repair.Running) > 0 {
		p.Outcome += fmt.Sprintf(" It will also wait for %s.", text.Plural(len(repair.Running), "running reassignment"))
		p.Notes = append(p.Notes, describeRunningMoves(repair.Running))
		p.followMoves(allMoves)
	}

	if p.Refused() == "" {
		p.checkMovesStillApply(repair)
	}
}

// checkMovesStillApply refuses the plan unless the partitions still have the replicas that the moves
// were chosen for. The plan has read the topics again since that choice.
func (p *Plan) checkMovesStillApply(repair *Repair) {
	const checkName = "the cluster has not changed since the plan"
	for _, move := range repair.Moves {
		tp := move.TopicPartition
		whenChosen := repair.Cluster.View().Assignment(tp).Replicas
		whenPlanned := p.effects.partitions[tp].from
		if !slices.Equal(whenChosen, whenPlanned) {
			p.refuseAndClear(checkName, fmt.Sprintf("%s has changed: try again", tp))
			return
		}
	}
}

// planRepairWithoutMoves completes the plan of a repair that has nothing to start. The plan waits for
// running moves, is refused, or says why there is nothing to do.
func (d *draft) planRepairWithoutMoves(repair *Repair, goal placement.Goal, skipReasons []string) {
	if !d.checkNoQueuedMoves(goal.Topic) {
		return
	}

	switch {
	case len(repair.Running) > 0:
		d.followRunningMoves(repair.Running)
		d.plan.reportSkipped(skipReasons)
	case len(skipReasons) > 0:
		const checkName = "the partitions can be reassigned"
		d.refuse(checkName, "%s", strings.Join(skipReasons, "; "))
	default:
		d.plan.Nothing = whyNothingToRepair(repair.Cluster.View(), goal)
	}
}
