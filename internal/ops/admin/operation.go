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
	"kstate/internal/kafka/client"
	"kstate/internal/util/progress"
	"kstate/model"
	"kstate/zkwatch"
)

// An Operation is a planned change to a cluster. CLI commands execute it with Run. The dashboard uses the
// observe.Operation methods instead: Plan, then Write once the operator has confirmed, then Poll.
type Operation struct {
	admin      *Administrator
	plan       *Plan
	planFunc   PlanFunc
	plannedAt  time.Time
	seed       [32]byte                              // seeds the plan's random choices, so that the recheck repeats them
	request    func(context.Context) (string, error) // if set, sends a request to the controller instead of writing znodes
	rejection  func() *Progress                      // if set, returns the request's failure, or nil if it was accepted
	follower   Follower
	background *backgroundRun // the batch run started by Write, if any

	abandonment atomic.Pointer[Abandonment] // set by Administrator.Abandon
}

// RunOptions configures Operation.Run.
type RunOptions struct {
	Show     func(*model.Plan) error                     // called with the plan before anything else happens
	DryRun   bool                                        // only show the plan
	AuditLog string                                      // the path to pass to OpenAudit
	Ask      func(word string) (typed string, err error) // prompts the operator to type Plan.Asks; nil skips confirmation
	Wrote    func()                                      // called once the change has been written or accepted
	Timeout  time.Duration                               // how long to follow the change, or each batch step; 0 means don't follow
	Tell     func(Progress)                              // called with each progress update
}

// notFollowed is the last word on a change with a Timeout of 0.
const notFollowed = "not followed (--timeout 0), so the outcome is unknown"

// stillFresh is the age up to which a plan that needs no confirmation is as current as a second one would be.
const stillFresh = 250 * time.Millisecond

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
	switch {
	case p.Refused() != "":
		return nil, fmt.Errorf("cannot %s: %s", p.What, p.Refused())
	case opt.DryRun || p.Nothing != "":
		if !opt.DryRun {
			if err := c.plan.saveFile(); err != nil {
				return nil, err
			}
		}
		if UnderWay(p) {
			end, err = c.awaitEarlier(&opt)
		}
		if left := cmp.Or(c.plan.shortfall, leaders.Shortfall(p.Leaders)); left != "" && (err == nil || opt.DryRun) {
			return partlyDone(left)
		}
		return end, err
	case opt.Ask != nil && c.plan.electsNobody: // a script that has confirmed already gets the controller's answers
		const why = "no leader can be elected now, so nothing was written"
		return &Progress{State: "refused", Result: Partly, Text: why}, errors.New(why)
	}
	if c.admin.Audit == nil {
		if c.admin.Audit, err = OpenAudit(opt.AuditLog); err != nil {
			return nil, err
		}
	}
	if opt.Ask != nil {
		typed, err := opt.Ask(p.Asks())
		if err != nil {
			return nil, err
		}
		if !p.Accepts(strings.TrimSpace(typed)) {
			return nil, fmt.Errorf("you did not type %s, so nothing was written", p.Asks())
		}
	}
	if opt.Ask != nil || time.Since(c.plannedAt) > stillFresh {
		if err := c.recheck(); err != nil {
			return nil, err
		}
	}
	c.admin.reconnectTimeout = cmp.Or(opt.Timeout, batchTimeout)
	if c.plan.batches != nil {
		return c.newRun(c.admin.Ctx, opt).run()
	}
	end, err = c.sendAndFollow(&opt)
	if err == nil && c.plan.shortfall != "" {
		return partlyDone(c.plan.shortfall)
	}
	return end, err
}

func partlyDone(left string) (*Progress, error) {
	return &Progress{State: "partly", Result: Partly, Text: left}, errors.New(left)
}

func (c *Operation) sendAndFollow(opt *RunOptions) (*Progress, error) {
	if _, err := c.send(c.admin.Ctx); err != nil {
		return nil, err
	}
	opt.Wrote()
	if c.rejection != nil {
		if end := c.rejection(); end != nil {
			return end, errors.New(end.Text)
		}
	}
	if opt.Timeout == 0 || c.follower == nil {
		if opt.Timeout == 0 {
			opt.Tell(Progress{State: "requested", Text: notFollowed})
		}
		return nil, nil
	}
	end, err := c.follow(opt, "written")
	if end != nil {
		if failed := c.admin.Audit.End(c.Plan(), c.admin.Conn.State().SessionID, end.State+": "+end.Text); failed != nil {
			err = errors.Join(err, failed)
		}
	}
	return end, err
}

// follow reports the progress until the change has ended or the time is over. begun says how it has started.
func (c *Operation) follow(opt *RunOptions, begun string) (*Progress, error) {
	w, err := Watch(c.admin.Conn, c.plan)
	if err != nil {
		return nil, source.Unknown(err)
	}
	defer w.Close()
	ctx, cancel := context.WithTimeout(c.admin.Ctx, opt.Timeout)
	defer cancel()
	defer progress.Begin(ctx, "waiting for the outcome", progress.Nothing).End()
	end, err := w.Follow(c.follower, ctx.Done(), opt.Tell)
	if err != nil {
		return nil, source.Unknown(err)
	}
	if end.Result == Open && c.admin.isDisconnected() {
		return &Progress{State: end.State, Text: errDisconnected.Error()}, source.Unknown(fmt.Errorf("%s, but %w", begun, errDisconnected))
	}
	text := end.State + ": " + end.Text
	switch {
	case end.Result == Done:
	case end.Result != Open:
		err = errors.New(text)
	case c.admin.Ctx.Err() != nil:
		err = fmt.Errorf("%s, but kstate was stopped before it finished: %s", begun, text)
	default:
		err = fmt.Errorf("%s, but not finished within %v: %s", begun, opt.Timeout, text)
	}
	if end.Result == Open && !end.Blocked {
		err = source.Unknown(err)
	}
	return &end, err
}

// errDisconnected replaces the last progress of a change, which is out of date.
var errDisconnected = errors.New("the ZooKeeper connection was lost, so the outcome is unknown")

func (a *Administrator) isDisconnected() bool { return a.Conn.State().Phase != zkwatch.Connected }

// Plan returns the plan for the operator to confirm.
func (c *Operation) Plan() *model.Plan { return &c.plan.Plan }

// StatusCommand returns a command line, without connection flags, that shows the change's current status.
func (c *Operation) StatusCommand() string {
	p := c.plan
	switch {
	case len(p.Topics) == 0:
		return "kstate why controller"
	case len(p.Topics) > 1, p.batches != nil && len(p.batches.list) > 1: // Topics may lack those of later batches
		return "kstate topics describe"
	case slices.Contains(p.effects.erased, p.Topics[0]):
		return "kstate why topic " + model.QuoteTopic(p.Topics[0])
	}
	return "kstate topics describe --topic " + model.QuoteTopic(regexp.QuoteMeta(p.Topics[0]))
}

// Write rechecks a confirmed plan and then executes it. It returns a message for the operator.
func (c *Operation) Write() (string, error) {
	if err := c.recheck(); err != nil {
		return "", err
	}
	if c.plan.batches != nil {
		return c.startBatches()
	}
	text, err := c.send(c.admin.Ctx)
	if err == nil && c.follower != nil {
		c.admin.unfinished.Store(c, nil)
	}
	return text, err
}

// send records the plan, and writes its znodes or sends its request. ctx ends the wait for a lost response.
func (c *Operation) send(ctx context.Context) (string, error) {
	c.follower = c.plan.Follower()
	if c.request == nil {
		c.admin.writing.RLock()
		defer c.admin.writing.RUnlock()
		err := c.execute(ctx)
		if e, ok := errors.AsType[*WriteError](err); ok && (e.Unknown || e.Code == model.CodeNoAuth) {
			err = source.Unknown(err)
		}
		return "written", err
	}
	session := c.admin.Conn.State().SessionID
	intent := c.plan.Plan
	intent.Request = c.plan.auditRequest
	if err := c.admin.Audit.Intent(&intent, session); err != nil {
		return "", fmt.Errorf("nothing was sent because it could not be recorded first: %w", err)
	}
	text, err := c.request(c.admin.Ctx)
	outcome := text
	if err != nil {
		outcome = err.Error()
	}
	if failed := c.admin.Audit.Outcome(c.Plan(), session, outcome); failed != nil {
		return text, errors.Join(err, fmt.Errorf("the request was sent, but its outcome could not be recorded: %w", failed))
	}
	if refusal, refused := errors.AsType[*client.Refusal](err); err != nil && (!refused || refusal.Unauthorized()) {
		err = source.Unknown(err)
	}
	return text, err
}

// Poll reports the change's progress according to the znodes in s.
func (c *Operation) Poll(s *state.Cluster, now time.Time) (state string, l model.PlanLine, done bool) {
	if c.background != nil {
		return c.background.poll(now)
	}
	if c.follower == nil {
		return "done", model.PlanLine{At: now.UnixMilli(), Text: "the controller has responded"}, true
	}
	o := c.abandonment.Load().progress()
	if o == nil {
		o = new(c.follower.Poll(s, now))
		if o.Result == Open && c.plan.Erases && c.admin.Held.Load() { // the follower would blame the brokers for the time that passes
			o = &Progress{State: "held", Text: "the controller is paused or in slow motion"}
		}
		if o.Blocked && c.plan.Erases { // the findings of a dashboard know more than the znodes
			o.Text = "the deletion queue shows what is blocking it"
		}
	}
	l = model.PlanLine{At: now.UnixMilli(), Level: model.Info, Text: o.State + ": " + o.Text}
	switch o.Result {
	case Partly, Refused:
		l.Level = model.Warn
	}
	if o.Result != Open {
		c.admin.unfinished.Delete(c)
		if err := c.admin.Audit.End(c.Plan(), c.admin.Conn.State().SessionID, l.Text); err != nil {
			l.Level, l.Text = model.Error, l.Text+"; "+err.Error()
		}
	}
	return o.State, l, o.Result != Open
}
