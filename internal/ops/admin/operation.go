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
	"kstate/internal/util/progress"
	"kstate/model/command"
	"kstate/model/finding"
	"kstate/zkwatch"
)

// An Operation is a planned change to a cluster. CLI commands execute it with Run. The dashboard uses the
// observe.Operation methods instead: Plan, then Write once the operator has confirmed, then Poll.
//
// A plan with batches is handed to a batchRun. Any other plan is sent as a request to the controller
// if callController is set, and written to ZooKeeper if not.
type Operation struct {
	admin *Administrator

	// The plan, and what the recheck needs to make it again.
	plan      *Plan
	plannedAt time.Time
	planFunc  PlanFunc
	seed      [32]byte // seeds the plan's random choices, so that the recheck repeats them

	// How the plans get the brokers' responses. See queries.go.
	queryExtent source.Extent // the topics to query them about; all, by default
	sharedRound *SharedRound  // may be nil

	// For a change that is sent to the controller.
	callController func(context.Context) (string, error) // sends it, and summarizes the response
	rejection      func() *Progress                      // if set, describes what the controller rejected, or returns nil

	// Set once the change is under way.
	follower    Follower
	background  *backgroundRun              // the batch run started by Write, if any
	abandonment atomic.Pointer[Abandonment] // set by Administrator.Abandon

	wroteThrottle bool // some of the plan's throttle may have been written
	cleanUp       CleanUp

	// isUnwritten is set for a stepped deletion until Poll has seen a real marker in place of the stand-in.
	isUnwritten bool
}

// RunOptions configures Operation.Run.
type RunOptions struct {
	Show     func(*command.Plan) error                   // called with the plan before anything else happens
	DryRun   bool                                        // only show the plan
	AuditLog string                                      // the path to pass to OpenAudit
	Ask      func(word string) (typed string, err error) // prompts the operator to type Plan.Asks; nil skips confirmation
	Wrote    func()                                      // called once the change has been written or accepted
	Timeout  time.Duration                               // how long to follow the change, or each batch step; 0 means don't follow
	Report   func(Progress)                              // called with each progress update

	// AcceptDataLoss lets a plan go ahead without Ask, even if it can lose data that its request
	// doesn't name.
	AcceptDataLoss bool
}

// waitsForOutcome reports whether to wait for the outcome of the change.
func (opt *RunOptions) waitsForOutcome() bool { return opt.Timeout != 0 }

// notFollowedText is the final message for a change whose outcome kstate doesn't wait for.
const notFollowedText = "not followed (--timeout 0), so the outcome is unknown"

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
	p := c.Plan()
	if err := opt.Show(p); err != nil {
		return nil, err
	}
	if p.Refused() != "" {
		return nil, fmt.Errorf("cannot %s: %s", p.What, p.Refused())
	}
	if opt.DryRun || p.Nothing != "" {
		return c.runWithoutWriting(&opt)
	}

	// Don't ask the operator to confirm elections that will all fail. A script that has confirmed in
	// advance goes ahead, and gets the controller's responses.
	needsConfirmation := opt.Ask != nil
	if needsConfirmation && c.plan.election.allFail {
		const why = "no leader can be elected now, so nothing was written"
		return &Progress{State: "refused", Result: Partly, Text: why}, errors.New(why)
	}

	if !needsConfirmation {
		if err := c.CheckUnattended(opt.AcceptDataLoss); err != nil {
			return nil, err
		}
	}

	if c.admin.Audit == nil {
		if c.admin.Audit, err = OpenAudit(opt.AuditLog); err != nil {
			return nil, err
		}
	}
	if needsConfirmation {
		if err := confirm(p, opt.Ask); err != nil {
			return nil, err
		}
	}
	if needsConfirmation || time.Since(c.plannedAt) > maxUncheckedAge {
		if err := c.recheck(); err != nil {
			return nil, err
		}
	}
	if !needsConfirmation { // the recheck may have lost the way to the brokers
		if err := c.checkBrokersWereQueried(); err != nil {
			return nil, err
		}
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

// CheckUnattended returns the reason why Run would not carry out the plan without a confirmation, or nil.
func (c *Operation) CheckUnattended(acceptDataLoss bool) error {
	if err := c.checkBrokersWereQueried(); err != nil {
		return err
	}
	if acceptDataLoss {
		return nil
	}

	// This also covers what is planned later. The recheck stops at a change of the risk, and a batch
	// skips an unclean election that is not in this plan.
	return c.plan.checkLossIsNamed()
}

// confirm prompts the operator, and returns an error unless the plan's confirmation word is typed.
func confirm(p *command.Plan, prompt func(word string) (string, error)) error {
	typed, err := prompt(p.Asks())
	if err != nil {
		return err
	}
	if !p.Accepts(strings.TrimSpace(typed)) {
		return fmt.Errorf("you did not type %s, so nothing was written", p.Asks())
	}
	return nil
}

// runWithoutWriting is the rest of Run for a dry run, or for a plan that has nothing to write.
func (c *Operation) runWithoutWriting(opt *RunOptions) (end *Progress, err error) {
	if !opt.DryRun {
		if err := c.plan.saveOrder(); err != nil {
			return nil, err
		}
	}
	if UnderWay(c.Plan()) {
		end, err = c.awaitEarlier(opt)
	}
	if !opt.DryRun {
		c.settleThrottle(end.hasEnded())
	}

	// A shortfall is the part of the goal that the plan leaves out. In a dry run, err only says that
	// earlier work wasn't awaited, so the shortfall matters more.
	shortfall := cmp.Or(c.plan.reassignment.shortfall, leaders.Shortfall(c.plan.Leaders))
	if shortfall != "" && (err == nil || opt.DryRun) {
		return partlyDone(shortfall)
	}
	return end, err
}

// partlyDone returns Run's results for a plan that leaves out part of its goal.
func partlyDone(shortfall string) (*Progress, error) {
	return &Progress{State: "partly", Result: Partly, Text: shortfall}, errors.New(shortfall)
}

// sendAndFollow is the rest of Run for a plan without batches.
func (c *Operation) sendAndFollow(opt *RunOptions) (*Progress, error) {
	if _, err := c.send(c.admin.Ctx); err != nil {
		if !c.wroteThrottle {
			return nil, err
		}

		hasNotStarted := WrittenDespite(err) == state.No
		c.settleThrottle(hasNotStarted)
		if hasNotStarted {
			err = afterWriteError{err}
		}
		return nil, err
	}
	if c.plan.hasMainAction() || c.wroteThrottle {
		opt.Wrote()
	}

	end, err := c.awaitOutcome(opt)
	c.settleThrottle(end.hasEnded() || c.plan.reassignment.onlyCancels)
	return end, err
}

// awaitOutcome follows a change that has been written or sent, and records its end.
func (c *Operation) awaitOutcome(opt *RunOptions) (*Progress, error) {
	if end := c.rejected(); end != nil {
		return end, errors.New(end.Text)
	}

	if c.follower == nil && c.wroteThrottle {
		return nil, nil
	}
	if !opt.waitsForOutcome() {
		opt.Report(Progress{State: "requested", Text: notFollowedText})
		return nil, nil
	}
	if c.follower == nil {
		return nil, nil
	}
	end, err := c.follow(opt, "written")
	if end != nil {
		if auditErr := c.admin.recordEnd(c.Plan(), end.summary()); auditErr != nil {
			err = errors.Join(err, auditErr)
		}
	}
	return end, err
}

// rejected returns the final progress of a request of which the controller has rejected a part, or else nil.
func (c *Operation) rejected() *Progress {
	if c.rejection == nil {
		return nil
	}
	return c.rejection()
}

// follow reports progress until the change ends or the timeout expires. Its errors begin with
// howStarted, as in "written, but not finished within 1m0s".
func (c *Operation) follow(opt *RunOptions, howStarted string) (*Progress, error) {
	watcher, err := Watch(c.admin.Conn, c.plan)
	if err != nil {
		return nil, source.Unknown(err)
	}
	defer watcher.Close()

	ctx, cancel := context.WithTimeout(c.admin.Ctx, opt.Timeout)
	defer cancel()
	defer progress.Begin(ctx, "waiting for the outcome", progress.Nothing).End()
	end, err := watcher.Follow(c.follower, ctx.Done(), opt.Report)
	switch {
	case err != nil:
		return nil, source.Unknown(err)
	case end.Result == Done:
		return &end, nil
	case end.Result != Open:
		return &end, errors.New(end.summary())
	}

	// The change is still open. Without a connection, its last progress is out of date.
	if c.admin.Conn.State().Phase != zkwatch.Connected {
		err = fmt.Errorf("%s, but %w", howStarted, errDisconnected)
		return &Progress{State: end.State, Text: errDisconnected.Error()}, source.Unknown(err)
	}
	if c.admin.Ctx.Err() != nil {
		err = fmt.Errorf("%s, but kstate was stopped before it finished: %s", howStarted, end.summary())
	} else {
		err = fmt.Errorf("%s, but not finished within %v: %s", howStarted, opt.Timeout, end.summary())
	}
	if end.Blocked {
		return &end, err // the outcome is known: the change waits for the operator
	}
	return &end, source.Unknown(err)
}

var errDisconnected = errors.New("the ZooKeeper connection was lost, so the outcome is unknown")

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
	case slices.Contains(p.effects.erased, p.Topics[0]):
		return "kstate why topic " + finding.QuoteTopic(p.Topics[0])
	}
	return "kstate topics describe --topic " + finding.QuoteTopic(regexp.QuoteMeta(p.Topics[0]))
}
