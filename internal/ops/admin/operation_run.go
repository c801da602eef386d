package admin

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/leaders"
	"kstate/model/command"
)

// RunOptions configures Operation.Run.
type RunOptions struct {
	Show     func(*command.Plan) error                   // called with the plan before anything else happens
	DryRun   bool                                        // only show the plan
	AuditLog string                                      // the path to pass to OpenAudit
	Ask      func(word string) (typed string, err error) // prompts the operator to type word; nil skips confirmation
	Wrote    func()                                      // called once the change has been written or accepted
	Report   func(Progress)                              // called with each progress update

	// Timeout is how long to follow the change, or each step of a batch. 0 means don't follow it.
	Timeout time.Duration

	// AcceptDataLoss matters only if Ask is nil. It allows a plan that can lose data as a side effect, such
	// as a failover. A command whose purpose is the loss, such as a topic's deletion, doesn't need it.
	AcceptDataLoss bool
}

func (opt *RunOptions) needsConfirmation() bool { return opt.Ask != nil }

func (opt *RunOptions) waitsForOutcome() bool { return opt.Timeout != 0 }

// defaultReconnectTimeout is how long Run waits for ZooKeeper after a lost response, if
// RunOptions.Timeout is 0.
const defaultReconnectTimeout = time.Minute

// Run executes the operation. It shows the plan, asks for confirmation, rechecks the plan, writes
// it and follows the outcome. It returns the last progress, or nil if there is none.
//
// The error explains why the change was rejected, failed or didn't finish in time. It is an
// UnknownError if kstate can't predict how the change will end.
func (op *Operation) Run(opt RunOptions) (*Progress, error) {
	if err := opt.Show(op.Plan()); err != nil {
		return nil, err
	}
	if op.plan.Refused() != "" {
		return nil, op.plan.refusalError()
	}
	if opt.DryRun {
		return op.finishDryRun(&opt)
	}
	if op.plan.needsNoWrite() {
		return op.finishWithoutWriting(&opt)
	}

	// Don't ask the operator to confirm elections that will all fail. A script that has confirmed in
	// advance goes ahead, and gets the controller's responses.
	if opt.needsConfirmation() && op.plan.election.allFail {
		const why = "no leader can be elected now, so nothing was written"
		return &Progress{State: "refused", Result: PartlyDone, Text: why}, errors.New(why)
	}
	if err := op.approve(&opt); err != nil {
		return nil, err
	}

	// Unlike the dashboard, a command must not wait for ever after a lost response to any of its writes.
	op.admin.reconnectTimeout = cmp.Or(opt.Timeout, defaultReconnectTimeout)
	if op.plan.batches != nil {
		return op.newBatchRun(op.admin.Ctx, opt).run()
	}
	return op.sendAndFollow(&opt)
}

// refusalError returns Run's error for a plan that is refused.
func (p *Plan) refusalError() error {
	err := fmt.Errorf("cannot %s: %s", p.What, p.Refused())
	if p.needsBrokerResponses {
		return source.Unknown(source.Tag(ErrBrokersUnchecked, err))
	}
	return err
}

// finishDryRun is the rest of Run for a dry run. A shortfall matters more than unfinished earlier work.
func (op *Operation) finishDryRun(opt *RunOptions) (end *Progress, err error) {
	if op.plan.isUnderWay() {
		end, err = op.followEarlierWork(opt)
	}
	if shortfall := op.plan.anyShortfall(); shortfall != "" {
		return partlyDone(shortfall)
	}
	return end, err
}

// finishWithoutWriting is the rest of Run for a plan that has nothing to write.
func (op *Operation) finishWithoutWriting(opt *RunOptions) (end *Progress, err error) {
	// A script may go on to restore the replica order from its file, even if nothing has changed.
	if err := op.plan.saveOrder(); err != nil {
		return nil, err
	}

	if op.plan.isUnderWay() {
		end, err = op.followEarlierWork(opt)
	}
	op.finishThrottle(end.hasResult())
	if err != nil {
		return end, err
	}

	if shortfall := op.plan.anyShortfall(); shortfall != "" {
		return partlyDone(shortfall)
	}
	return end, nil
}

// anyShortfall describes the part of a repair or of a leader change that the plan leaves out. It returns "" if the
// plan reaches its whole goal.
func (p *Plan) anyShortfall() string {
	return cmp.Or(p.reassignment.shortfall, leaders.Shortfall(p.Leaders))
}

// partlyDone returns Run's results for a plan that leaves out part of its goal. The shortfall describes that part.
func partlyDone(shortfall string) (*Progress, error) {
	return &Progress{State: "partly", Result: PartlyDone, Text: shortfall}, errors.New(shortfall)
}

// sendAndFollow is the rest of Run for a plan without batches.
func (op *Operation) sendAndFollow(opt *RunOptions) (*Progress, error) {
	if _, err := op.send(op.admin.Ctx); err != nil {
		return nil, op.cleanUpFailedSend(err)
	}
	if op.plan.hasWritesOrRequest() || op.wroteThrottle {
		opt.Wrote()
	}

	end, err := op.awaitOutcome(opt)
	reassignmentsAreOver := end.hasResult() || op.plan.reassignment.onlyCancels
	op.finishThrottle(reassignmentsAreOver)
	if err != nil {
		return end, err
	}

	if shortfall := op.plan.reassignment.shortfall; shortfall != "" {
		return partlyDone(shortfall)
	}
	return end, nil
}

// cleanUpFailedSend deals with a throttle that was written before the change failed with err. It returns the
// error to report.
func (op *Operation) cleanUpFailedSend(err error) error {
	if !op.wroteThrottle {
		return err
	}

	// The throttle may be removed only if the reassignments have certainly not started.
	hasNotStarted := WrittenDespite(err) == state.No
	op.finishThrottle(hasNotStarted)
	if hasNotStarted {
		return afterWriteError{err} // err alone would suggest that nothing was written, but the throttle was
	}
	return err
}
