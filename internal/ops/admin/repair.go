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

	// NeedsTool reports that the operator has to start a saved repair with kafka-reassign-partitions.sh, because
	// kstate could not start or throttle it. Only RepairForLater sets it.
	NeedsTool bool
}

// Repair prepares a reassignment that replaces brokers or adds replicas.
func (a *Administrator) Repair(goal placement.Goal) (*Operation, error) {
	return a.prepareReassignment(withThrottle(func(p *Planner, via changeRoute) (*Plan, error) {
		return p.Repair(goal, via)
	}))
}

// Repair returns the reassignment that kstate chose, or nil if the operation isn't a repair or has
// nothing to reassign.
func (op *Operation) Repair() *Repair { return op.plan.reassignment.repair }

// Repair plans a reassignment that achieves goal, skipping any partitions that can't be reassigned right now.
func (p *Planner) Repair(goal placement.Goal, via changeRoute) (*Plan, error) {
	// This draft chooses the moves. It becomes the plan only if there is none to start.
	d := p.newDraft(repairTitle(goal), goal.Topic)
	d.checkScopeExists(goal.Topic)
	if d.refused() {
		return d.finish()
	}

	repair, skipReasons, err := d.chooseMoves(goal)
	if err != nil {
		return nil, err
	}
	if len(repair.Moves) == 0 {
		d.planNoMoves(repair, goal, skipReasons)
		return d.finish()
	}

	plan, err := d.planChosenMoves(repair, skipReasons, via)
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

// chooseMoves reads the cluster and chooses the new replicas. It also explains why it skips partitions, if it does.
func (d *draft) chooseMoves(goal placement.Goal) (repair *Repair, skipReasons []string, err error) {
	// Read all topics, because all of them count towards a broker's load.
	inScope := func(tp model.TopicPartition) bool { return goal.Topic == everyTopic || tp.Topic == goal.Topic }
	survey := d.surveyEveryTopic(inScope)
	result := placement.Plan(d.planner.queriedCluster, survey.cluster.View(), goal, d.planner.isKnownUnableToLead)

	// Take the target of a running reassignment from /admin/reassign_partitions if it is there. Before Kafka 2.4,
	// the topic's znode lists the replicas in a different order.
	requested := d.requestedMoves()
	for i, move := range result.Running {
		if target := requested[move.TopicPartition]; target != nil {
			result.Running[i].Replicas = target
		}
	}
	if d.err != nil {
		return nil, nil, d.err
	}

	repair = &Repair{Result: result, Cluster: survey.cluster}
	return repair, repair.explainSkipped(goal, survey.unparsableTopics()), nil
}

// isKnownUnableToLead reports whether kstate has queried the brokers, and found a reason why this one must not lead.
func (p *Planner) isKnownUnableToLead(broker int32) bool {
	return p.queriedCluster != nil && p.queriedCluster.MayLead(broker).Objection() != ""
}

// planChosenMoves plans a repair's moves like any other reassignment. It returns that new plan under the draft's title.
func (d *draft) planChosenMoves(repair *Repair, skipReasons []string, via changeRoute) (*Plan, error) {
	if via == viaTool && !repair.ToolUsesBootstrapServer() {
		via = viaZooKeeper // kafka-reassign-partitions.sh will write the znode
	}
	plan, err := d.planner.reassignVia(repair.Moves, via)
	if err != nil {
		return nil, err
	}
	plan.What = d.plan.What
	plan.reportSkipped(skipReasons)

	if plan.isUnderWay() {
		// The same moves were requested earlier, and the controller has yet to start them. The plan only waits.
		plan.followMoves(slices.Concat(repair.Moves, repair.Running))
		return plan, nil
	}

	plan.reassignment.repair = repair
	plan.Expect = slices.Insert(plan.Expect, 0, command.Expectation{Text: copySummary(plan.reassignment.copies)})
	plan.alsoWaitForRunningMoves(repair)
	plan.checkMovesStillApply(repair)
	return plan, nil
}

// alsoWaitForRunningMoves makes a plan that waits for repair.Moves wait for repair.Running too.
func (p *Plan) alsoWaitForRunningMoves(repair *Repair) {
	waitsForMoves := p.followerFactory != nil
	if !waitsForMoves || len(repair.Running) == 0 {
		return
	}

	p.Outcome += fmt.Sprintf(" It will also wait for %s.", text.Plural(len(repair.Running), "running reassignment"))
	p.Notes = append(p.Notes, describeRunningMoves(repair.Running))
	p.followMoves(slices.Concat(repair.Moves, repair.Running))
}

// checkMovesStillApply refuses the plan unless the partitions still have the replicas that the moves
// were chosen for. The plan has read the topics again since that choice.
func (p *Plan) checkMovesStillApply(repair *Repair) {
	if p.Refused() != "" {
		return
	}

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

// planNoMoves completes the plan of a repair that has nothing to start. The plan waits for
// running moves, is refused, or says why there is nothing to do.
func (d *draft) planNoMoves(repair *Repair, goal placement.Goal, skipReasons []string) {
	if !d.checkNoQueuedMoves(goal.Topic) {
		return
	}

	switch {
	case len(repair.Running) > 0:
		d.planWaitForMoves(repair.Running)
		d.plan.reportSkipped(skipReasons)
	case len(skipReasons) > 0:
		const checkName = "the partitions can be reassigned"
		d.refuse(checkName, "%s", strings.Join(skipReasons, "; "))
	default:
		d.plan.Nothing = whyNothingToRepair(repair.Cluster.View(), goal)
	}
}
