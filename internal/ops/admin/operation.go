package admin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/leaders"
	"kstate/model/command"
	"kstate/model/finding"
)

// An Operation is a planned change to a cluster. CLI commands execute it with Run. The dashboard uses the
// observe.Operation methods instead: Plan, then Write once the operator has confirmed, then Poll.
//
// The cluster may change while the operator reads the plan, so the plan is made again just before it is written.
// This recheck stops the operation unless the new plan has the same effects.
//
// A plan with batches of elections is handed to a batchRun. Any other plan is sent as a request to the controller
// if callController is set, and written to ZooKeeper if not.
type Operation struct {
	admin *Administrator

	// The plan, and what the recheck needs to make it again.
	plan      *Plan
	plannedAt time.Time
	planFunc  PlanFunc
	seed      [32]byte // seeds the plan's random choices, so that the recheck repeats them

	// How the brokers are queried for each plan.
	queryExtent source.Extent // the topics to query them about; all, by default
	sharedRound *SharedRound  // lets the plans of one command share their queries; may be nil

	// For a change that is sent to the controller.
	callController func(context.Context) (string, error) // sends it, and summarizes the response
	rejection      func() *Progress                      // if set, says what was rejected, or returns nil

	// Set once the change is under way.
	follower    Follower                    // reports the change's progress; nil if there is nothing to follow
	background  *backgroundRun              // the batch run started by Write, if any
	abandonment atomic.Pointer[Abandonment] // set if the operator stops the change partway

	// For a change with a replication throttle.
	wroteThrottle bool            // some of the plan's throttle may have been written
	cleanUp       ThrottleCleanUp // what has become of the throttle afterwards

	// If the operator steps through a topic's deletion in the dashboard, the znode that requests it is only
	// simulated at first. markerIsUnwritten is set until Poll has seen the real one.
	markerIsUnwritten bool
}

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

	// AcceptDataLoss lets a plan go ahead without Ask, even if it can lose data that the operator
	// hasn't asked to lose.
	AcceptDataLoss bool
}

func (opt *RunOptions) waitsForOutcome() bool { return opt.Timeout != 0 }

// maxUncheckedAge is how old a plan that needs no confirmation may be and still skip the recheck. A
// second plan would be no more current.
const maxUncheckedAge = 250 * time.Millisecond

// defaultReconnectTimeout is how long Run waits for ZooKeeper after a lost response, if
// RunOptions.Timeout is 0.
const defaultReconnectTimeout = time.Minute

// Run executes the operation. It shows the plan, asks for confirmation, rechecks the plan, writes
// it and follows the outcome. It returns the last progress, or nil if there is none.
//
// The error explains why the change was rejected, failed or didn't finish in time. It is an
// UnknownError if kstate can't predict how the change will end.
func (c *Operation) Run(opt RunOptions) (end *Progress, err error) {
	if err := opt.Show(c.Plan()); err != nil {
		return nil, err
	}
	if why := c.plan.Refused(); why != "" {
		return nil, fmt.Errorf("cannot %s: %s", c.plan.What, why)
	}
	if hasNothingToWrite := c.plan.Nothing != ""; hasNothingToWrite || opt.DryRun {
		return c.runWithoutWriting(&opt)
	}

	// Don't ask the operator to confirm elections that will all fail. A script that has confirmed in
	// advance goes ahead, and gets the controller's responses.
	needsConfirmation := opt.Ask != nil
	if needsConfirmation && c.plan.election.allFail {
		const why = "no leader can be elected now, so nothing was written"
		return &Progress{State: "refused", Result: Partly, Text: why}, errors.New(why)
	}

	if needsConfirmation {
		err = c.approveByOperator(&opt)
	} else {
		err = c.approveUnattended(&opt)
	}
	if err != nil {
		return nil, err
	}

	c.admin.reconnectTimeout = cmp.Or(opt.Timeout, defaultReconnectTimeout)
	if c.plan.batches != nil {
		return c.newRun(c.admin.Ctx, opt).run()
	}
	end, err = c.sendAndFollow(&opt)
	if shortfall := c.plan.reassignment.shortfall; err == nil && shortfall != "" {
		return partlyDone(shortfall)
	}
	return end, err
}

// approveByOperator opens the audit log, has the operator type the plan's confirmation word, and rechecks the plan.
func (c *Operation) approveByOperator(opt *RunOptions) error {
	if err := c.openAuditIfNeeded(opt.AuditLog); err != nil {
		return err
	}

	plan := c.Plan()
	typed, err := opt.Ask(plan.Asks())
	if err != nil {
		return err
	}
	if !plan.Accepts(strings.TrimSpace(typed)) {
		return fmt.Errorf("you did not type %s, so nothing was written", plan.Asks())
	}
	return c.recheck()
}

// approveUnattended is like approveByOperator for a plan that nobody confirms.
func (c *Operation) approveUnattended(opt *RunOptions) error {
	if err := c.CheckUnattended(opt.AcceptDataLoss); err != nil {
		return err
	}
	if err := c.openAuditIfNeeded(opt.AuditLog); err != nil {
		return err
	}

	if time.Since(c.plannedAt) > maxUncheckedAge {
		if err := c.recheck(); err != nil {
			return err
		}
	}
	return c.checkBrokersWereQueried() // again, because the recheck may have failed to reach them
}

func (c *Operation) openAuditIfNeeded(path string) (err error) {
	if c.admin.Audit == nil {
		c.admin.Audit, err = OpenAudit(path)
	}
	return err
}

// CheckUnattended returns the reason why Run would not carry out the plan without a confirmation, or nil.
func (c *Operation) CheckUnattended(acceptDataLoss bool) error {
	if err := c.checkBrokersWereQueried(); err != nil {
		return err
	}
	if acceptDataLoss {
		return nil
	}

	// Checking this plan is enough, although others are made later. The recheck fails if the risk has
	// changed, and a batch skips an unclean election that is not in this plan.
	return c.plan.checkLossIsNamed()
}

// runWithoutWriting is the rest of Run for a dry run, or for a plan that has nothing to write.
func (c *Operation) runWithoutWriting(opt *RunOptions) (end *Progress, err error) {
	if !opt.DryRun {
		// A script may go on to restore the replica order from its file, even if nothing has changed.
		if err := c.plan.saveOrder(); err != nil {
			return nil, err
		}
	}
	if UnderWay(c.Plan()) { // an earlier command has requested the same work, which is still running
		end, err = c.followEarlierWork(opt)
	}
	if !opt.DryRun {
		c.cleanUpThrottle(end.hasEnded())
	}

	// In a dry run, err only says that the earlier work wasn't awaited, so a shortfall matters more.
	shortfall := cmp.Or(c.plan.reassignment.shortfall, leaders.Shortfall(c.plan.Leaders))
	if shortfall != "" && (err == nil || opt.DryRun) {
		return partlyDone(shortfall)
	}
	return end, err
}

// partlyDone returns Run's results for a plan that leaves out part of its goal. The shortfall describes that part.
func partlyDone(shortfall string) (*Progress, error) {
	return &Progress{State: "partly", Result: Partly, Text: shortfall}, errors.New(shortfall)
}

// sendAndFollow is the rest of Run for a plan without batches.
func (c *Operation) sendAndFollow(opt *RunOptions) (*Progress, error) {
	if _, err := c.send(c.admin.Ctx); err != nil {
		return nil, c.cleanUpFailedSend(err)
	}
	if c.plan.hasWritesOrRequest() || c.wroteThrottle {
		opt.Wrote()
	}

	end, err := c.awaitOutcome(opt)
	reassignmentsAreOver := end.hasEnded() || c.plan.reassignment.onlyCancels
	c.cleanUpThrottle(reassignmentsAreOver)
	return end, err
}

// cleanUpFailedSend deals with a throttle that was written before the change failed with err. It returns the
// error to report.
func (c *Operation) cleanUpFailedSend(err error) error {
	if !c.wroteThrottle {
		return err
	}

	// The throttle may be removed only if the reassignments have certainly not started.
	hasNotStarted := WrittenDespite(err) == state.No
	c.cleanUpThrottle(hasNotStarted)
	if hasNotStarted {
		return afterWriteError{err} // err alone would suggest that nothing was written, but the throttle was
	}
	return err
}

// StatusCommand returns a command line, without connection flags, that shows the change's current status.
func (c *Operation) StatusCommand() string {
	p := c.plan

	// With several batches, p.Topics may list only the topics that were simulated.
	hasLaterBatches := p.batches != nil && len(p.batches.list) > 1

	switch {
	case len(p.Topics) == 0:
		return "kstate why controller"
	case len(p.Topics) > 1 || hasLaterBatches:
		return "kstate topics describe"
	case slices.Contains(p.effects.erasedTopics, p.Topics[0]): // the topic is being deleted
		return "kstate why topic " + finding.QuoteTopic(p.Topics[0])
	}
	// The --topic flag takes a regular expression.
	return "kstate topics describe --topic " + finding.QuoteTopic(regexp.QuoteMeta(p.Topics[0]))
}
