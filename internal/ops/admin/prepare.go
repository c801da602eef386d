package admin

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	mathrand "math/rand/v2"
	"time"

	"kstate/internal/cluster/source"
	"kstate/internal/diagnose/whatif"
	"kstate/zkwatch"
)

// A PlanFunc plans a change. It is called again after confirmation, so each call must read
// everything that the plan depends on.
type PlanFunc func(*Planner) (*Plan, error)

// Prepare plans a change from current data and tests it on a simulated copy of the cluster. It must
// not be called while another plan is being built or written.
func (a *Administrator) Prepare(plan PlanFunc) (*Operation, error) {
	c := &Operation{admin: a, planFunc: plan}
	_, _ = rand.Read(c.seed[:]) // never fails
	p, err := c.makePlan()
	if err != nil {
		return nil, err
	}
	c.plan, c.plannedAt = p, time.Now()
	return c, nil
}

func (c *Operation) makePlan() (*Plan, error) {
	a := c.admin
	a.Planner.random, a.Planner.confirmed = mathrand.NewChaCha8(c.seed), nil
	if c.plan != nil {
		a.Planner.confirmed = c.plan.Leaders
	}
	if a.Engine != nil {
		a.Planner.Settings.Broker = a.Engine.Settings()
	}
	if err := a.queryBrokers(); err != nil {
		return nil, err
	}
	if err := catchUp(a.Ctx, a.Conn); err != nil {
		return nil, err
	}
	p, err := c.planFunc(a.Planner)
	if err == nil {
		err = a.checkEngine(p)
	}
	if err == nil && p.Refused() == "" && p.Nothing == "" {
		err = a.preflight(p)
	}
	if e, ok := errors.AsType[*whatif.WriteError](err); ok && e.Conflict() { // the copy is read after the plan was made
		p.Check("the cluster has not changed since the plan", false, e.Path+" changed during planning; try again")
		return p, nil
	}
	if _, ok := errors.AsType[*ReadError](err); ok {
		err = source.Unknown(err)
	}
	if err == nil {
		p.rankWarnings()
	}
	return p, err
}

// catchUp makes the next reads current. conn is nil for a saved cluster.
func catchUp(ctx context.Context, conn *zkwatch.Conn) error {
	if conn == nil {
		return nil
	}
	if err := conn.Sync(ctx); err != nil {
		return source.Unknown(err)
	}
	return nil
}

// recheck plans and tests the change again. If the outcome is still the confirmed one, the new plan takes the
// place of the old, because its transaction holds the current versions.
func (c *Operation) recheck() error {
	now, err := c.makePlan()
	if err = cmp.Or(c.admin.Ctx.Err(), err); err != nil {
		return fmt.Errorf("nothing was written because the plan could not be checked again: %w", err)
	}
	if changed := whatChanged(c.plan, now); changed != "" {
		return fmt.Errorf("nothing was written because the cluster has changed since the plan: %s. Try again to see the new plan", changed)
	}
	now.Number = c.plan.Number
	now.OrderFile, now.file = c.plan.OrderFile, c.plan.file // the default name has the time in it
	c.plan = now
	return nil
}
