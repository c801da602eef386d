package admin

import (
	"slices"

	"kstate/internal/ops/order"
	"kstate/model"
)

// A Plan extends the model.Plan shown to the operator with the data that kstate needs to execute
// and follow it.
type Plan struct {
	model.Plan
	Topics []string          // the affected topics; nil means all
	Ask    model.Request     // a request to send to the controller instead of Writes, or nil
	Watch  []string          // subtrees that the Follower needs in addition to the default ones
	ACLs   map[string]string // maps each new znode to the znode whose ACL it copies

	// For any kind of change.
	newFollower  func() Follower     // nil if there is nothing to follow
	auditRequest []string            // like Request, but with every partition listed, for the audit log
	effects      effects             // the consequences that a recheck must predict again
	severities   map[string]severity // by the text of each warning

	// For plans that start a new controller term (see isFailover and dropsStep).
	onlyMovesController bool             // the plan does nothing but make the brokers elect a controller
	takeover            bool             // kstate's own controller starts a term
	engineID            int32            // the broker ID of kstate's own controller, in a takeover
	oldController       int32            // the broker ID of the controller that Administrator.TakeOver replaces
	pausedFrame         *model.Frame     // the frame with the step to drop; set only by PlanDrop
	withdrawal          model.Withdrawal // the requests to withdraw before that step is dropped
	mayRebalance        bool             // the new controller may rebalance leaders soon afterwards

	// For reassignments.
	moved     []model.TopicPartition        // the partitions to reassign
	copies    []model.PartitionReassignment // the replicas that the reassignments add
	repair    *Repair                       // nil unless kstate chose the new replicas
	byTool    bool                          // Kafka's tool carries out the repair
	shortfall string                        // describes the part of the repair that the plan leaves out

	// For elections and replica reorders, which run in batches.
	batches                *batches          // nil in other plans
	allElectionsFail       bool              // every election of the plan is expected to fail
	file                   *order.File       // where to save the replica order; nil if it isn't saved
	order                  *model.SavedOrder // the order to save in file
	hasWrittenEarlierSteps bool              // the plan is one step of a batch run that has written earlier steps
}

// Follower returns a new Follower for the change, or nil if there is nothing to follow.
func (p *Plan) Follower() Follower {
	if p.newFollower == nil {
		return nil
	}
	return p.newFollower()
}

// Check adds the result of a precondition check to a plan that has already been built. The what argument
// names the condition, and saw describes the evidence. If ok is false, the plan is rejected.
func (p *Plan) Check(what string, ok bool, saw string) {
	p.Checks = append(p.Checks, model.PlanCheck{What: what, OK: ok, Saw: saw})
	if !ok {
		p.clearActions()
	}
}

// pass is Check for a precondition that holds.
func (p *Plan) pass(what, evidence string) { p.Check(what, true, evidence) }

// refuseAndClear is Check for a precondition that doesn't hold.
func (p *Plan) refuseAndClear(what, reason string) { p.Check(what, false, reason) }

// clearActions leaves the plan with nothing to write, send or follow.
func (p *Plan) clearActions() {
	p.Writes = nil
	p.Ask = nil
	p.batches = nil
	p.Follow = ""
	p.Watch = nil
	p.newFollower = nil
}

// isFailover reports whether a new controller term is the point of the plan. A cancelled deletion
// moves the controller too, but only as a means (see startsControllerTerm).
func (p *Plan) isFailover() bool { return p.takeover || p.onlyMovesController }

// dropsStep reports whether the plan comes from PlanDrop. Such a plan counts as a takeover, in which
// kstate's own controller succeeds itself.
func (p *Plan) dropsStep() bool { return p.pausedFrame != nil }

// startsControllerTerm reports whether the plan starts a new controller term, for whatever purpose.
func (p *Plan) startsControllerTerm() bool {
	return p.takeover || hasOp(p, model.OpDelete, model.ControllerPath)
}

// hasOp reports whether the plan's transaction has an operation of the given kind on path.
func hasOp(p *Plan, kind model.OpKind, path string) bool {
	return slices.ContainsFunc(p.Writes, func(w model.PlannedWrite) bool { return w.Op.Kind == kind && w.Op.Path == path })
}

// opsOf returns the operations of the plan's transaction, including its version checks.
func opsOf(p *Plan) []model.Op {
	var ops []model.Op
	for i := range p.Writes {
		ops = append(ops, p.Writes[i].Op)
	}
	return ops
}
