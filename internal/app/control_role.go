package app

import (
	"context"
	"fmt"
	"slices"

	"kstate/engine"
	"kstate/internal/ops/admin"
	"kstate/model"
)

// maxExpected is how many lines of what a takeover changes are printed.
const maxExpected = 40

// A term is a context that is cancelled when kstate stops being the controller.
type term struct {
	context.Context
	end context.CancelFunc
}

// announce says what kstate will do as the controller. If it takes over at once, that is a change like any other,
// except that the operator has agreed by starting kstate.
func (c *Control) announce() error {
	notes, warnings, refusal := ownEngine{c}.Terms()
	for _, warning := range warnings {
		notes = append(notes, "WARNING: "+warning)
	}
	for _, line := range notes { // for the journal and the log
		c.Session().Remark(model.Printable(line))
	}
	holder, err := (&znodeReader{c.admin.Conn}).controllerID()
	if err != nil {
		return err
	}
	vacant := holder == engine.NoController
	switch {
	case refusal != nil && c.opt.TakeOver:
		for _, warning := range c.settings.survey.Load().warnings(c.conns.Self()) {
			c.opt.Say("WARNING: " + warning)
		}
		return fmt.Errorf("cannot take over: %w", refusal)
	case refusal != nil:
		c.Session().Notify(model.Warn, model.Printable("WARNING: kstate cannot take over: "+refusal.Error()))
	case vacant || c.opt.TakeOver:
		err := c.takeOver(vacant)
		if err == nil || !vacant {
			return err
		}
		c.opt.Say(fmt.Sprintf("WARNING: %v. kstate will try anyway, because the cluster has no controller", err))
	}
	for _, line := range notes {
		c.opt.Say(line)
	}
	return nil
}

func (c *Control) takeOver(vacant bool) error {
	if vacant { // a cluster without a controller must not wait for brokers that do not answer
		c.admin.Probe = nil
		defer func() { c.admin.Probe = c.opt.Probe }()
	}
	op, err := c.admin.TakeOver()
	if err != nil {
		return fmt.Errorf("cannot tell what the takeover would do: %w", err)
	}
	_, err = op.Run(admin.RunOptions{Show: c.showTakeover, Wrote: func() {}, Tell: func(admin.Progress) {}})
	return err
}

func (c *Control) showTakeover(p *model.Plan) error {
	short := *p
	if more := len(p.Expect) - maxExpected; more > 0 {
		short.Expect = append(p.Expect[:maxExpected:maxExpected], "and more: kstate failover lists them all")
	}
	lines := short.Summary()
	if lists := slices.IndexFunc(lines, func(l model.PlanText) bool { return l.Kind == model.PlanHeading }); lists >= 0 {
		lines = slices.Concat(lines[lists:], lines[:lists]) // the cluster and the warnings must not scroll away
	}
	for _, line := range lines {
		c.opt.Say(line.Text)
	}
	if !c.headless { // the dashboard is about to cover these lines
		c.Session().Notify(model.Info, fmt.Sprintf("%s %s", p.Outcome, p.Risk))
		for _, warning := range p.Warnings {
			c.Session().Notify(model.Warn, model.Printable("WARNING: "+warning))
		}
	}
	return nil
}

// updateTerm records each term in the audit log, also one that begins because /controller became vacant.
func (c *Control) updateTerm(active bool, epoch int32) {
	switch t := c.term.Load(); {
	case active && t == nil:
		ctx, end := context.WithCancel(context.Background())
		c.term.Store(&term{ctx, end})
		c.hadTerm.Store(true)
		go func() {
			if why := c.watchFitness(ctx, c.conns.Channels, c.freshSurvey); why != nil {
				c.end(fmt.Errorf("resigned as the controller: %w", why))
			}
		}()
		c.auditRole("become the controller", fmt.Sprintf("done: kstate is the controller, with id %d and epoch %d", c.id, epoch))
	case !active && t != nil:
		t.end()
		c.term.Store(nil)
		c.auditRole("lose the controller's role", errNotController.Error())
		go c.notifyOfLeftovers()
	}
}

// rolePlan names a change of kstate's role in the audit log.
func (c *Control) rolePlan(what string) *model.Plan {
	return &model.Plan{What: what, Source: c.admin.Planner.Name, ClusterID: c.clusterID}
}

// auditRole does not wait for the file, because the controller calls it.
func (c *Control) auditRole(what, outcome string) {
	_ = c.admin.Audit.InBackground(c.reportFailure).End(c.rolePlan(what), c.conns.Conn.State().SessionID, outcome)
}
