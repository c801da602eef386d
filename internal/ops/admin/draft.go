package admin

import (
	"errors"
	"fmt"

	"kstate/internal/cluster/source"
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

	// The results of earlier reads. Each is zero until it has been read.
	cachedBrokers  []model.Broker             // the live brokers
	cachedReleases *model.ReleaseRange        // the Kafka releases that the brokers may run
	cachedGrants   map[string][]zkwatch.Grant // znode ACLs, by path
	epochZnode     *model.Znode               // /controller_epoch, as read by checkController
	lastSurvey     surveyResult               // the last bulk read of topics and their partitions (see survey.go)

	readProgress *progress.Task // shows the progress of a bulk read; may be nil
	moves        moveSummary    // collected while a reassignment is planned
}

// finish returns the plan, or the error of the first failed read.
func (d *draft) finish() (*Plan, error) {
	if d.err != nil {
		return nil, d.err
	}

	// A plan with nothing to do may still follow work that was requested earlier (see UnderWay).
	p := d.plan
	isRefused := p.Refused() != ""
	hasNothingToDo := p.Nothing != ""
	hasWorkToFollow := p.followerFactory != nil
	if isRefused || (hasNothingToDo && !hasWorkToFollow) {
		p.clearActions()
	}

	writesZnodes := len(p.Writes) > 0
	sendsRequest := p.ControllerRequest != nil
	if writesZnodes || sendsRequest {
		d.warnOfUnhealthyBrokers()
	}
	if writesZnodes {
		d.requireSameEpoch()
		d.addNoteOnBypassedAuthorization()
	}
	return p, nil
}

// refused reports whether a check or a read has failed.
func (d *draft) refused() bool { return d.err != nil || d.plan.Refused() != "" }

// failure returns the failed read or check that prevents a step of a batchRun, or nil.
func (d *draft) failure() error {
	if d.err != nil {
		return source.Unknown(d.err)
	}
	if why := d.plan.Refused(); why != "" {
		return errors.New(why)
	}
	return nil
}

// check records whether a precondition holds. If it doesn't, the plan is refused. check reports whether
// it holds and no read has failed.
//
// The name states the precondition, such as "topic orders exists". The formatted message tells the operator
// what was found, such as "there is no topic orders".
func (d *draft) check(name string, ok bool, format string, args ...any) bool {
	if d.err != nil {
		return false
	}
	d.plan.Checks = append(d.plan.Checks, command.PlanCheck{What: name, OK: ok, Saw: fmt.Sprintf(format, args...)})
	return ok
}

// pass records a precondition that holds.
func (d *draft) pass(name, format string, args ...any) { d.check(name, true, format, args...) }

// refuse records a precondition that doesn't hold, which refuses the plan.
func (d *draft) refuse(name, format string, args ...any) { d.check(name, false, format, args...) }

// addNote tells the operator what the plan leaves out, couldn't check or leaves to them.
func (d *draft) addNote(format string, args ...any) {
	d.plan.Notes = append(d.plan.Notes, fmt.Sprintf(format, args...))
}

// addRoutineNote says how kstate will proceed. Such a note needs no attention, so a script's output can omit it.
func (d *draft) addRoutineNote(format string, args ...any) {
	d.plan.Routine = append(d.plan.Routine, fmt.Sprintf(format, args...))
}

// expect adds a line to the plan's expected results.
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

	const checkName = "the cluster is not controlled by KRaft"
	registration, err := znode.DecodeControllerRegistration(controller.Path, controller.Data)
	switch {
	case controller.Missing:
		d.pass(checkName, "it has no controller at the moment")
		d.warn("there is no controller at the moment, so nothing will happen until one is elected")
	case err != nil:
		d.refuse(checkName, "%v", err)
	case registration.IsKRaft():
		d.refuse(checkName, "KRaft controller %d (epoch %d) has taken over, "+
			"so a change in ZooKeeper would either be ignored or break the migration. Use Kafka's own tools",
			registration.Broker, registration.KRaftEpoch)
	default:
		d.pass(checkName, "broker %d is the controller", registration.Broker)
	}

	if !d.get(znode.MigrationPath).Missing {
		d.warn("a migration to KRaft has begun (%s exists)", znode.MigrationPath)
	}
}

// create plans a new znode. Its parents must exist or be planned.
func (d *draft) create(path string, data []byte) {
	acl := d.planACL(path)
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
	if parent == "/" || parent == "" {
		return
	}
	if alreadyPlanned := hasOp(d.plan, model.OpCreate, parent); alreadyPlanned {
		return
	}
	exists := !d.get(parent).Missing
	if exists || d.err != nil {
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
	if d.epochZnode == nil || d.epochZnode.Missing {
		return
	}
	if alreadyPlanned := hasOp(d.plan, model.OpCheck, znode.ControllerEpochPath); !alreadyPlanned {
		d.requireUnchanged(*d.epochZnode)
	}
}

const (
	// maxTransactionBytes is ZooKeeper's default jute.maxbuffer (1048575), less some room for framing.
	maxTransactionBytes = 1_000_000
	// opOverheadBytes is the allowance for each operation, in addition to its path and data.
	opOverheadBytes = 128
)

// adviceSplitChange is the usual advice for checkTransactionSize.
const adviceSplitChange = "split the change"

// checkTransactionSize refuses a transaction that is too large. The advice says how to make it smaller.
func (d *draft) checkTransactionSize(advice string) {
	if size := transactionBytes(d.plan); size > maxTransactionBytes {
		d.refuse("the change fits in one ZooKeeper transaction",
			"the change is %d bytes, but ZooKeeper accepts only 1048575 at once (jute.maxbuffer): %s", size, advice)
	}
}

// transactionBytes estimates the size of the plan's transaction.
func transactionBytes(p *Plan) (size int) {
	for i := range p.Writes {
		op := &p.Writes[i].Op
		size += len(op.Data) + len(op.Path) + opOverheadBytes
	}
	return size
}
