package admin

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	mathrand "math/rand/v2"
	"time"

	"kstate/internal/cluster/probe"
	"kstate/internal/cluster/source"
	"kstate/internal/diagnose/whatif"
	"kstate/internal/util/progress"
	"kstate/zkwatch"
)

// A PlanFunc plans a change. It is called again after confirmation, so each call must read
// everything that the plan depends on.
type PlanFunc func(*Planner) (*Plan, error)

// Prepare plans a change from current data and tests it on a simulated copy of the cluster. It must
// not be called while another plan is being built or written.
func (a *Administrator) Prepare(planFunc PlanFunc) (*Operation, error) {
	return withFirstPlan(&Operation{admin: a, planFunc: planFunc})
}

// PrepareForTopic is like Prepare, but queries the brokers only about one topic, as long as all looks well.
// That misses a broker which only another topic shows to be cut off from the controller, so it must not be
// used for a change that deletes logs or moves leaders.
func (a *Administrator) PrepareForTopic(topic string, planFunc PlanFunc) (*Operation, error) {
	extent := source.Extent{Topics: func(name string) bool { return name == topic }}
	return withFirstPlan(&Operation{admin: a, planFunc: planFunc, queryExtent: extent})
}

// PrepareSharing is like Prepare, but uses the responses in round if they are recent, and otherwise renews them.
// A recheck always queries the brokers again.
func (a *Administrator) PrepareSharing(round *SharedRound, planFunc PlanFunc) (*Operation, error) {
	return withFirstPlan(&Operation{admin: a, planFunc: planFunc, sharedRound: round})
}

// withFirstPlan plans op and returns it.
func withFirstPlan(op *Operation) (*Operation, error) {
	_, _ = rand.Read(op.seed[:]) // never fails

	plan, err := op.makePlan()
	if err != nil {
		return nil, err
	}
	op.plan = plan
	op.plannedAt = time.Now()
	return op, nil
}

// recheck plans and tests the change again. If the outcome is still the confirmed one, the new plan
// replaces the old one, because its transaction has the current znode versions.
func (c *Operation) recheck() error {
	fresh, err := c.makePlan()
	err = cmp.Or(c.admin.Ctx.Err(), err)
	if err != nil {
		return fmt.Errorf("nothing was written because the plan could not be checked again: %w", err)
	}
	if changed := whatChanged(excuseEndedMoves(c.plan, fresh), fresh); changed != "" {
		return fmt.Errorf("nothing was written because the cluster has changed since the plan: %s. Try again to see the new plan",
			changed)
	}

	// Keep the number and the file that the operator has seen. A default file name contains the
	// time, so the new plan may have chosen another.
	fresh.Number = c.plan.Number
	fresh.throttle.cleansUp = fresh.throttle.cleansUp && c.plan.throttle.cleansUp // only if it was confirmed
	fresh.OrderFile = c.plan.OrderFile
	fresh.election.orderFile = c.plan.election.orderFile
	c.plan = fresh
	return nil
}

// makePlan builds and tests a plan from current data. It doesn't change c.plan.
func (c *Operation) makePlan() (*Plan, error) {
	plan, err := c.tryPlan()
	if errors.Is(err, probe.ErrNeedsAllTopics) {
		c.queryExtent = source.ControllerZnodes
		return c.tryPlan()
	}
	return plan, err
}

// tryPlan is one attempt of makePlan.
func (c *Operation) tryPlan() (*Plan, error) {
	if err := c.resetPlanner(); err != nil {
		return nil, err
	}

	a := c.admin
	plan, err := c.planFunc(a.Planner)
	if err == nil {
		err = a.checkEngine(plan)
	}
	if err == nil && plan.Refused() == "" && plan.Nothing == "" {
		err = a.checkLastCopies(plan)
		if err == nil {
			err = a.preflight(plan)
		}
	}
	if err == nil {
		plan.rankWarnings()
		return plan, nil
	}

	// The preflight reads its copy after the plan was made, so a conflict means that a znode has
	// changed in between.
	if e, ok := errors.AsType[*whatif.WriteError](err); ok && e.Conflict() {
		plan.refuseAndClear("the cluster has not changed since the plan", e.Path+" changed during planning; try again")
		return plan, nil
	}
	if _, ok := errors.AsType[*ReadError](err); ok {
		err = source.Unknown(err)
	}
	return plan, err
}

// resetPlanner gives the Planner this operation's random choices and up-to-date inputs.
func (c *Operation) resetPlanner() error {
	a := c.admin
	a.Planner.random = mathrand.NewChaCha8(c.seed)
	a.Planner.confirmed = nil
	if isRecheck := c.plan != nil; isRecheck {
		a.Planner.confirmed = c.plan.Leaders
	}
	if a.Engine != nil {
		a.Planner.Settings.Broker = a.Engine.Settings()
	}

	if err := c.queryBrokers(); err != nil {
		return err
	}
	return catchUp(a.Ctx, a.Conn)
}

// catchUp makes the next reads current, even if conn's ZooKeeper server lags behind. For a saved
// cluster, conn is nil and there is nothing to do.
func catchUp(ctx context.Context, conn *zkwatch.Conn) error {
	if conn == nil {
		return nil
	}
	if err := conn.Sync(ctx); err != nil {
		return source.Unknown(err)
	}
	return nil
}

// The stages of making a plan, for the progress indicator. Each is named for the work that ends it.
const (
	planStarted = iota
	planMade
	clusterRead
	writeTried
	changeTried
	successorTried
	planChecked
)

// CountStages starts a progress indicator that shows which stage of planning is running. The caller
// must end the returned task to stop it.
func (a *Administrator) CountStages() *progress.Task {
	a.stages = progress.Begin(a.Ctx, "planning and testing on a copy", progress.Stages)
	a.reportStage(planStarted)
	return a.stages
}

func (a *Administrator) reportStage(stage int) { a.stages.Set(stage, planChecked) }
