package app

import (
	"context"
	"fmt"
	"slices"

	"kstate/engine"
	"kstate/internal/ops/admin"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
)

// This file handles the changes of kstate's role: the takeover when control mode starts, and the
// beginning and end of each term as the controller.

// maxExpected is how many lines of a takeover's expected effects are printed.
const maxExpected = 40

// A term is a context that is cancelled when kstate stops being the controller.
type term struct {
	context.Context
	end context.CancelFunc
}

// announce tells the operator what kstate will do as the controller. With --take-over, it also starts
// the takeover.
func (c *Control) announce() error {
	lines, warnings, refusal := ownEngine{c}.Terms()
	for _, warning := range warnings {
		lines = append(lines, "WARNING: "+warning)
	}
	for _, line := range lines {
		c.Session().Input(&model.Remarked{Text: text.Printable(line), Background: true}) // for the journal and the log
	}

	switch {
	case refusal != nil && c.opt.TakeOver:
		for _, warning := range c.settings.survey.Load().warnings(c.conns.Self()) {
			c.opt.Say("WARNING: " + warning)
		}
		return fmt.Errorf("cannot take over: %w", refusal)
	case c.opt.TakeOver:
		return c.takeOver() // its plan shows the lines
	case refusal != nil:
		c.Session().Notify(model.Warn, text.Printable("WARNING: kstate cannot take over: "+refusal.Error()))
	}

	for _, line := range lines {
		c.opt.Say(line)
	}
	if c.headless {
		c.opt.Say("on standby: without --take-over, kstate never becomes the controller")
	}
	return nil
}

// takeOver plans the takeover, shows the plan and carries it out. It is a change like any other,
// except that the operator has already agreed to it with --take-over. Like --yes, that doesn't
// accept a loss.
func (c *Control) takeOver() error {
	controller, err := c.reader().controllerID()
	if err != nil {
		return err
	}

	// A cluster without a controller must not wait for brokers that don't respond to the plan's queries.
	if controller == engine.NoController {
		c.admin.Probe = nil
		defer func() { c.admin.Probe = c.opt.Probe }()
	}

	op, err := c.admin.TakeOver()
	if err != nil {
		return fmt.Errorf("cannot tell what the takeover would do: %w", err)
	}
	_, err = op.Run(admin.RunOptions{
		Show:   c.showTakeover,
		Wrote:  func() {},
		Report: func(admin.Progress) {},

		AcceptDataLoss: c.opt.AcceptDataLoss,
	})
	return err
}

// showTakeover prints a shortened form of the takeover's plan.
func (c *Control) showTakeover(p *command.Plan) error {
	short := *p
	if len(p.Expect) > maxExpected {
		more := command.Expectation{Kind: command.OmittedExpectation, Text: "and more: kstate failover lists them all"}
		short.Expect = append(slices.Clone(p.Expect[:maxExpected]), more)
	}

	// A summary names the cluster and the warnings before its lists, which begin at the first
	// heading. Print the lists first, so that they don't scroll the rest away.
	lines := short.Summary()
	isHeading := func(l command.PlanText) bool { return l.Kind == command.PlanHeading }
	if listsStart := slices.IndexFunc(lines, isHeading); listsStart >= 0 {
		lines = slices.Concat(lines[listsStart:], lines[:listsStart])
	}
	for _, line := range lines {
		c.opt.Say(line.Text)
	}

	// The dashboard is about to cover those lines, so it repeats the important ones.
	if !c.headless {
		c.Session().Notify(model.Info, fmt.Sprintf("%s %s", p.Outcome, p.Risk))
		for _, warning := range p.Warnings {
			c.Session().Notify(model.Warn, text.Printable("WARNING: "+warning.Text))
		}
	}
	return nil
}

// updateTerm begins or ends a term, depending on whether the controller is active after an event. So
// the audit log also gets the terms that begin without a plan, in the later elections of --take-over.
func (c *Control) updateTerm(active bool, epoch int32) {
	current := c.term.Load()
	switch {
	case active && current == nil:
		c.beginTerm(epoch)
	case !active && current != nil:
		c.loseTerm(current)
	}
}

func (c *Control) beginTerm(epoch int32) {
	ctx, end := context.WithCancel(context.Background())
	c.term.Store(&term{Context: ctx, end: end})
	c.hadTerm.Store(true)
	sendLatest(c.settings.wake, struct{}{}) // a broker may have started since the claim

	go func() {
		if err := c.watchFitness(ctx, c.conns.Channels, c.freshSurvey); err != nil {
			c.end(fmt.Errorf("resigned as the controller: %w", err))
		}
	}()
	c.auditRole("become the controller", fmt.Sprintf("done: kstate is the controller, with id %d and epoch %d", c.id, epoch))
}

func (c *Control) loseTerm(t *term) {
	t.end()
	c.term.Store(nil)
	c.auditRole("lose the controller's role", errNotController.Error())
	go c.notifyOfLeftovers()
}

// rolePlan returns the plan that stands for a change of kstate's role in the audit log.
func (c *Control) rolePlan(what string) *command.Plan {
	return &command.Plan{What: what, Source: c.admin.Planner.ClusterName, ClusterID: c.clusterID}
}

// auditRole records a change of kstate's role in the audit log. It doesn't wait for the file,
// because it runs on the controller's goroutine.
func (c *Control) auditRole(what, outcome string) {
	_ = c.admin.Audit.InBackground(c.reportFailure).RecordEnd(c.rolePlan(what), c.conns.Conn.State().SessionID, outcome)
}
