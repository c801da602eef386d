package admin

import (
	"fmt"
	"slices"

	"kstate/internal/ops/order"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// A Plan extends the command.Plan shown to the operator with the data that kstate needs to execute
// and follow it. It acts in one of three ways: by the transaction in Writes, by the request in Ask,
// or by a series of these in batches. A takeover and a dropped step use none of them, because the
// engine acts by itself.
type Plan struct {
	command.Plan
	Topics []string          // the affected topics; nil means all
	Ask    model.Request     // a request to send to the controller instead of Writes, or nil
	Watch  []string          // subtrees that the Follower needs in addition to the default ones
	ACLs   map[string]string // maps each new znode to the znode whose ACL it copies

	batches      *batches        // nil unless the plan has elections or replica reorders
	newFollower  func() Follower // nil if there is nothing to follow
	auditRequest []string        // like Request, but with every partition listed, for the audit log
	effects      effects         // the predicted consequences, which must still hold right before the write
	namesLoss    bool            // the request itself asks for a loss; see checkLossIsNamed

	isLaterStep  bool   // earlier steps of the same change have been written, such as a batch or a throttle
	needsRequest string // names a change that was refused only because no znode can request it
	usesFallback bool   // the fallback client will send the request

	// Details that only some kinds of change need.
	failover     failoverDetails
	reassignment reassignmentDetails
	election     electionDetails
	throttle     throttleDetails
}

// reassignmentDetails describes the reassignments of a plan.
type reassignmentDetails struct {
	partitions        []model.TopicPartition        // the partitions to reassign
	copies            []znode.PartitionReassignment // the replicas that the reassignments add
	repair            *Repair                       // nil unless kstate chose the new replicas
	onlyCancels       bool                          // the plan cancels reassignments, and starts none
	cancelsAllRunning bool                          // the operator has named no partitions; see CancelReassignments
	shortfall         string                        // describes the part of the repair that the plan leaves out
}

// electionDetails describes the elections and replica reorders of a plan.
type electionDetails struct {
	allFail bool // every election is expected to fail

	// The replica order before the change is saved, so that the operator can restore it.
	orderFile     *order.File // nil if it isn't saved
	previousOrder *command.SavedOrder
}

// Follower returns a new Follower for the change, or nil if there is nothing to follow.
func (p *Plan) Follower() Follower {
	if p.newFollower == nil {
		return nil
	}
	return p.newFollower()
}

// pass records that a precondition of a finished plan holds.
func (p *Plan) pass(what, evidence string) {
	p.Checks = append(p.Checks, command.PlanCheck{What: what, OK: true, Saw: evidence})
}

// refuseAndClear records that a precondition of a finished plan doesn't hold. It also removes the
// plan's actions, so that a refused plan can't be executed by mistake.
func (p *Plan) refuseAndClear(what, reason string) {
	p.Checks = append(p.Checks, command.PlanCheck{What: what, OK: false, Saw: reason})
	p.clearActions()
}

// clearActions leaves the plan with nothing to write, send or follow.
func (p *Plan) clearActions() {
	p.Writes = nil
	p.ThrottleWrites = nil
	p.throttle.steps = nil
	p.throttle.cleansUp = false
	p.Ask = nil
	p.batches = nil
	p.Follow = ""
	p.Watch = nil
	p.newFollower = nil
}

// hasMainAction reports whether a plan without batches writes or sends anything besides a throttle.
func (p *Plan) hasMainAction() bool { return len(p.Writes) > 0 || p.Ask != nil }

// maxExpectLines limits the length of Plan.Expect.
const maxExpectLines = 1000

// expect adds a line to the plan's expected results.
func (p *Plan) expect(format string, args ...any) {
	p.addExpectation(command.Expectation{Text: fmt.Sprintf(format, args...)})
}

// expectFor adds the expected result for one partition.
func (p *Plan) expectFor(tp model.TopicPartition, format string, args ...any) {
	p.addExpectation(command.ExpectationFor(tp, fmt.Sprintf(format, args...)))
}

// addExpectation adds e unless the list is full. Past the limit, a last line says that there are more.
func (p *Plan) addExpectation(e command.Expectation) {
	if len(p.Expect) < maxExpectLines {
		p.Expect = append(p.Expect, e)
	} else if len(p.Expect) == maxExpectLines {
		p.Expect = append(p.Expect, command.Expectation{Kind: command.OmittedExpectation, Text: "and more"})
	}
}

// hasOp reports whether the plan's transaction has an operation of the given kind on path.
func hasOp(p *Plan, kind model.OpKind, path string) bool {
	return slices.ContainsFunc(p.Writes, func(w command.PlannedWrite) bool {
		return w.Op.Kind == kind && w.Op.Path == path
	})
}

// opsOf returns the operations of the plan's transaction, including its version checks.
func opsOf(p *Plan) []model.Op {
	var ops []model.Op
	for i := range p.Writes {
		ops = append(ops, p.Writes[i].Op)
	}
	return ops
}
