package app

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"kstate/engine"
	"kstate/internal/ops/admin"
	"kstate/model"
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

// announce tells the operator what kstate will do as the controller. It also starts the takeover if
// the cluster has no controller or the operator has passed --take-over.
func (c *Control) announce() error {
	lines, warnings, refusal := ownEngine{c}.Terms()
	for _, warning := range warnings {
		lines = append(lines, "WARNING: "+warning)
	}
	for _, line := range lines {
		c.Session().Remark(model.Printable(line)) // for the journal and the log
	}

	controller, err := c.reader().controllerID()
	if err != nil {
		return err
	}
	vacant := controller == engine.NoController

	switch {
	case refusal != nil && c.opt.TakeOver:
		for _, warning := range c.settings.survey.Load().warnings(c.conns.Self()) {
			c.opt.Say("WARNING: " + warning)
		}
		return fmt.Errorf("cannot take over: %w", refusal)
	case refusal != nil:
		c.Session().Notify(model.Warn, model.Printable("WARNING: kstate cannot take over: "+refusal.Error()))
	case vacant:
		err := c.takeOverVacantRole()
		if err == nil {
			return nil // the takeover's plan has already shown the lines
		}
		if errors.Is(err, admin.ErrLossNotAccepted) {
			return err
		}
		c.opt.Say(fmt.Sprintf("WARNING: %v. kstate will try anyway, because the cluster has no controller", err))
	case c.opt.TakeOver:
		return c.takeOver()
	}

	for _, line := range lines {
		c.opt.Say(line)
	}
	return nil
}

// takeOverVacantRole is like takeOver, but doesn't query the brokers for the plan. A cluster without
// a controller must not wait for brokers that don't respond.
func (c *Control) takeOverVacantRole() error {
	c.admin.Probe = nil
	defer func() { c.admin.Probe = c.opt.Probe }()
	return c.takeOver()
}

// takeOver plans the takeover, shows the plan and carries it out. It is a change like any other,
// except that the operator has already agreed to it by starting kstate. Like --yes, that doesn't
// accept a loss.
func (c *Control) takeOver() error {
	op, err := c.admin.TakeOver()
	if err != nil {
		return fmt.Errorf("cannot tell what the takeover would do: %w", err)
	}

	// Without --take-over, kstate only runs for a vacant role, and any winner would do the same.
	joinsElection := !c.opt.TakeOver
	_, err = op.Run(admin.RunOptions{
		Show:   c.showTakeover,
		Wrote:  func() {},
		Report: func(admin.Progress) {},

		AcceptDataLoss: c.opt.AcceptDataLoss || joinsElection,
	})
	return err
}

// showTakeover prints a shortened form of the takeover's plan.
func (c *Control) showTakeover(p *model.Plan) error {
	short := *p
	if len(p.Expect) > maxExpected {
		short.Expect = append(slices.Clone(p.Expect[:maxExpected]), "and more: kstate failover lists them all")
	}

	// A summary names the cluster and the warnings before its lists, which begin at the first
	// heading. Print the lists first, so that they don't scroll the rest away.
	lines := short.Summary()
	isHeading := func(l model.PlanText) bool { return l.Kind == model.PlanHeading }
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
			c.Session().Notify(model.Warn, model.Printable("WARNING: "+warning))
		}
	}
	return nil
}

// updateTerm begins or ends a term, depending on whether the controller is active after an event. So
// the audit log also gets the terms that begin without a plan, because /controller became vacant.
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
func (c *Control) rolePlan(what string) *model.Plan {
	return &model.Plan{What: what, Source: c.admin.Planner.Name, ClusterID: c.clusterID}
}

// auditRole records a change of kstate's role in the audit log. It doesn't wait for the file,
// because it runs on the controller's goroutine.
func (c *Control) auditRole(what, outcome string) {
	_ = c.admin.Audit.InBackground(c.reportFailure).End(c.rolePlan(what), c.conns.Conn.State().SessionID, outcome)
}
