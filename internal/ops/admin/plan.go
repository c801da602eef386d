package admin

import (
	"slices"

	"kstate/internal/ops/order"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// A Plan extends the command.Plan shown to the operator with the data that kstate needs to execute
// the change and to track its progress. A plan acts in one of three ways:
//   - it writes one ZooKeeper transaction (Writes)
//   - it sends one request to the controller (ControllerRequest)
//   - it runs a series of such writes or requests (batches)
//
// A plan that starts a new term of kstate's own controller uses none of them, because that controller
// makes the writes itself.
type Plan struct {
	// The operator sees the Checks, the Writes and ThrottleWrites, and in Follow what kstate will wait for.
	command.Plan

	Topics []string // the affected topics; nil means all

	// How the change is made.
	ControllerRequest  model.Request     // sent instead of Writes; may be nil
	auditRequest       []string          // command.Plan.Request with every partition listed, for the audit log
	usesFallbackClient bool              // the request goes to brokers that kstate found itself; see fallback_client.go
	ACLSources         map[string]string // maps each new znode to the znode whose ACL it copies
	batches            *batches          // nil unless the plan has elections or replica reorders
	isPartlyWritten    bool              // part of the change, such as a batch or a throttle, has already been written

	// How its progress is tracked.
	followerFactory func() Follower // nil if there is nothing to track
	WatchedSubtrees []string        // subtrees that the Follower needs in addition to the default ones

	// What it will do to the cluster.
	effects         effects // the predicted consequences, which must still hold right before the write
	lossIsRequested bool    // the command itself asks to lose data, as a deletion does; see checkLossIsNamed

	// changeNeedingRequest is set if the plan was refused only because no znode can express the change. It is
	// a phrase such as "an unclean election".
	changeNeedingRequest string
	// needsBrokerResponses is set if the plan was refused only because no broker could be queried.
	needsBrokerResponses bool

	// Details that only some kinds of change need.
	failover     failoverDetails
	reassignment reassignmentDetails
	election     electionDetails
	throttle     throttleDetails
}

// reassignmentDetails describes the reassignments of a plan.
type reassignmentDetails struct {
	partitions        []model.TopicPartition        // the partitions to reassign
	copies            []znode.PartitionReassignment // only the replicas that the reassignments add
	repair            *Repair                       // nil unless kstate chose the new replicas
	onlyCancels       bool                          // the plan cancels reassignments, and starts none
	cancelsAllRunning bool                          // it cancels whichever are running, not a given list
	shortfall         string                        // describes the part of the repair that the plan leaves out
}

// electionDetails describes the elections and replica reorders of a plan.
type electionDetails struct {
	allFail bool // every election is expected to fail

	// The replica order before the change is saved, so that the operator can restore it.
	orderFile     *order.File // nil if it isn't saved
	previousOrder *command.SavedOrder
}

// NewFollower returns a new Follower for the change, or nil if there is nothing to follow.
func (p *Plan) NewFollower() Follower {
	if p.followerFactory == nil {
		return nil
	}
	return p.followerFactory()
}

// addPassedCheck records that a precondition of a finished plan holds. The operator sees what was checked, and
// the evidence.
func (p *Plan) addPassedCheck(what, evidence string) {
	p.Checks = append(p.Checks, command.PlanCheck{What: what, OK: true, Saw: evidence})
}

// refuseAndClear refuses a finished plan because a precondition does not hold. It also removes the
// plan's actions, so that it can't be executed by mistake.
func (p *Plan) refuseAndClear(what, reason string) {
	p.Checks = append(p.Checks, command.PlanCheck{What: what, OK: false, Saw: reason})
	p.clearActions()
}

// clearActions leaves the plan with nothing to write, send or follow. The rest stays, to show what was planned.
func (p *Plan) clearActions() {
	p.Writes = nil
	p.ControllerRequest = nil
	p.batches = nil

	p.ThrottleWrites = nil
	p.throttle.steps = nil
	p.throttle.promisesRemoval = false

	p.Follow = ""
	p.WatchedSubtrees = nil
	p.followerFactory = nil
}

// needsNoWrite reports whether planning has found nothing to change. The field Nothing then says why.
func (p *Plan) needsNoWrite() bool { return p.Nothing != "" }

// hasWritesOrRequest reports whether a plan without batches writes or sends anything besides a throttle.
func (p *Plan) hasWritesOrRequest() bool { return len(p.Writes) > 0 || p.ControllerRequest != nil }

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
