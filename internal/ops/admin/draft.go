package admin

import (
	"fmt"

	"kstate/internal/util/progress"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
	"kstate/zkwatch"
)

// A draft is a plan under construction. Its methods read znodes, record checks and add writes to
// the plan, and finish returns the result. A draft writes nothing to the cluster.
//
// Errors are sticky, so that callers needn't handle one after each read. Once a read has failed,
// znodes appear to be missing, checks aren't recorded, and finish returns the error.
type draft struct {
	planner *Planner
	plan    *Plan
	err     error // the first read that failed

	// Results of earlier reads. Each is zero until it has been read.
	cachedBrokers  []model.Broker      // see brokers
	cachedReleases *model.ReleaseRange // the Kafka release, for survey
	epochZnode     *model.Znode        // /controller_epoch, as read by checkController
	cachedGrants   map[string][]zkwatch.Grant
	lastSurvey     surveyResult

	reading *progress.Task // shows the progress of a survey's reads; may be nil
	moves   moveSummary    // collected while a reassignment is planned
}

// finish returns the plan, or the error of the first failed read.
func (d *draft) finish() (*Plan, error) {
	if d.err != nil {
		return nil, d.err
	}

	// A plan with nothing to write keeps its follower if it waits for earlier work (see UnderWay).
	p := d.plan
	isIdle := p.Nothing != "" && p.newFollower == nil
	if p.Refused() != "" || isIdle {
		p.clearActions()
	}

	if len(p.Writes) > 0 || p.Ask != nil {
		d.warnOfBrokers()
	}
	if len(p.Writes) > 0 {
		d.requireSameEpoch()
		d.addNoteOnBypassedGuards()
	}
	return p, nil
}

// refused reports whether a check or a read has failed.
func (d *draft) refused() bool { return d.err != nil || d.plan.Refused() != "" }

// check records whether the precondition named what holds, with a message for the operator. If it
// doesn't hold, the plan is refused. check reports whether it holds and no read has failed.
func (d *draft) check(what string, ok bool, format string, args ...any) bool {
	if d.err != nil {
		return false
	}
	d.plan.Checks = append(d.plan.Checks, command.PlanCheck{What: what, OK: ok, Saw: fmt.Sprintf(format, args...)})
	return ok
}

// pass records a precondition that holds.
func (d *draft) pass(what, evidence string, args ...any) { d.check(what, true, evidence, args...) }

// refuse records a precondition that doesn't hold, which refuses the plan.
func (d *draft) refuse(what, reason string, args ...any) { d.check(what, false, reason, args...) }

func (d *draft) addNote(format string, args ...any) {
	d.plan.Notes = append(d.plan.Notes, fmt.Sprintf(format, args...))
}

// addRoutineNote adds a note that a script's output can do without.
func (d *draft) addRoutineNote(format string, args ...any) {
	d.plan.Routine = append(d.plan.Routine, fmt.Sprintf(format, args...))
}

func (d *draft) expect(format string, args ...any) { d.plan.expect(format, args...) }

// checkController refuses the plan if the cluster belongs to a KRaft controller. It also reads the
// controller epoch for requireSameEpoch.
func (d *draft) checkController() {
	// The epoch must be read first, or it could belong to a later controller than the one checked.
	znodes := d.getAll(znode.ControllerEpochPath, znode.ControllerPath)
	d.epochZnode = &znodes[0]
	controller := znodes[1]
	if d.err != nil {
		return
	}

	const what = "the cluster is not controlled by KRaft"
	registration, err := znode.DecodeControllerRegistration(controller.Path, controller.Data)
	switch {
	case controller.Missing:
		d.pass(what, "it has no controller at the moment")
		d.warn("there is no controller at the moment, so nothing will happen until one is elected")
	case err != nil:
		d.refuse(what, "%v", err)
	case registration.IsKRaft():
		d.refuse(what, refuseKRaftController, registration.Broker, registration.KRaftEpoch)
	default:
		d.pass(what, "broker %d is the controller", registration.Broker)
	}

	if !d.get(znode.MigrationPath).Missing {
		d.warn("a migration to KRaft has begun (%s exists)", znode.MigrationPath)
	}
}

// create plans a new znode. Its parents must exist or be planned.
func (d *draft) create(path string, data []byte) {
	acl := d.aclFor(path)
	d.plan.Writes = append(d.plan.Writes, command.PlannedWrite{
		Op:     model.Op{Kind: model.OpCreate, Path: path, Data: data},
		Before: model.Znode{Path: path, Missing: true},
		ACL:    acl,
	})
}

// createParents plans to create the missing ancestors of a path. Normally none is missing, because
// brokers create them when they start.
func (d *draft) createParents(path string) {
	parent := znode.ParentPath(path)
	if parent == "/" || parent == "" || hasOp(d.plan, model.OpCreate, parent) {
		return
	}
	if exists := !d.get(parent).Missing; exists || d.err != nil {
		return
	}

	d.createParents(parent)
	d.create(parent, nil)
}

// set plans new data for a znode, provided that it still has the version that was read.
func (d *draft) set(before model.Znode, data []byte) {
	op := model.Op{Kind: model.OpSet, Path: before.Path, Version: before.Stat.Version, Data: data}
	d.plan.Writes = append(d.plan.Writes, command.PlannedWrite{Op: op, Before: before})
}

// delete plans to delete a znode, provided that it still has the version that was read.
func (d *draft) delete(z model.Znode) {
	op := model.Op{Kind: model.OpDelete, Path: z.Path, Version: z.Stat.Version}
	d.plan.Writes = append(d.plan.Writes, command.PlannedWrite{Op: op, Before: z})
}

// requireUnchanged makes the whole transaction fail unless z still has the version that was read.
func (d *draft) requireUnchanged(z model.Znode) {
	op := model.Op{Kind: model.OpCheck, Path: z.Path, Version: z.Stat.Version}
	d.plan.Writes = append(d.plan.Writes, command.PlannedWrite{Op: op, Before: z})
}

// requireSameEpoch makes the transaction fail if another controller has taken over since
// checkController ran. That matters most if it is a KRaft controller.
func (d *draft) requireSameEpoch() {
	hasEpoch := d.epochZnode != nil && !d.epochZnode.Missing
	if hasEpoch && !hasOp(d.plan, model.OpCheck, znode.ControllerEpochPath) {
		d.requireUnchanged(*d.epochZnode)
	}
}

const (
	// maxTransactionBytes is what a ZooKeeper server accepts by default, less some room for framing.
	maxTransactionBytes = 1_000_000
	// opOverheadBytes is the allowance for each operation, in addition to its path and data.
	opOverheadBytes = 128
)

// splitTheChange is the usual advice for checkSize.
const splitTheChange = "split the change"

// checkSize refuses a transaction that is too large. The advice says how to make it smaller.
func (d *draft) checkSize(advice string) {
	if size := transactionBytes(d.plan); size > maxTransactionBytes {
		d.refuse("the change fits in one ZooKeeper transaction", refuseTooLarge, size, advice)
	}
}

func transactionBytes(p *Plan) (size int) {
	for i := range p.Writes {
		op := &p.Writes[i].Op
		size += len(op.Data) + len(op.Path) + opOverheadBytes
	}
	return size
}

// The longer messages of a draft's own checks.
const (
	refuseKRaftController = "KRaft controller %d (epoch %d) has taken over, " +
		"so a change in ZooKeeper would either be ignored or break the migration. Use Kafka's own tools"
	refuseTooLarge = "the change is %d bytes, but ZooKeeper accepts only 1048575 at once (jute.maxbuffer): %s"
)
