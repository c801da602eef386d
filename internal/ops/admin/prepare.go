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

// A change is planned twice. Prepare makes the plan that the operator sees and confirms. Just before anything
// is written, the recheck makes it again from current data, and gives up if the outcome differs.

// A PlanFunc plans a change. The recheck calls it again, so each call must read everything that the plan
// depends on.
type PlanFunc func(*Planner) (*Plan, error)

// Prepare plans a change from current data and tests it on a simulated copy of the cluster. It must
// not be called while another plan is being built or written.
func (a *Administrator) Prepare(planFunc PlanFunc) (*Operation, error) {
	return makeFirstPlan(&Operation{admin: a, planFunc: planFunc})
}

// PrepareForTopic is like Prepare, but queries the brokers about only one topic, unless their responses suggest
// a problem. It can miss that a broker is cut off from the controller if only another topic shows that, so it
// must not be used for a change that deletes logs or moves leaders.
func (a *Administrator) PrepareForTopic(topic string, planFunc PlanFunc) (*Operation, error) {
	extent := source.Extent{Topics: func(name string) bool { return name == topic }}
	return makeFirstPlan(&Operation{admin: a, planFunc: planFunc, queryExtent: extent})
}

// PrepareSharing is like Prepare, but reuses the brokers' responses in round if they are recent. Otherwise it
// queries the brokers and updates round. The recheck always queries them again.
func (a *Administrator) PrepareSharing(round *SharedRound, planFunc PlanFunc) (*Operation, error) {
	return makeFirstPlan(&Operation{admin: a, planFunc: planFunc, sharedRound: round})
}

// makeFirstPlan seeds op's random choices, plans the change, and returns op with its plan.
func makeFirstPlan(op *Operation) (*Operation, error) {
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
	err = cmp.Or(c.admin.Ctx.Err(), err) // an interruption takes precedence
	if err != nil {
		return fmt.Errorf("nothing was written because the plan could not be checked again: %w", err)
	}

	confirmed := c.plan
	expected := withoutEndedMoves(confirmed, fresh)
	if difference := whatChanged(expected, fresh); difference != "" {
		return fmt.Errorf("nothing was written because the cluster has changed since the plan: %s. Try again to see the new plan",
			difference)
	}

	// Keep what the operator has seen: the plan's number, and the file that saves the old replica order.
	// A default file name contains the time, so the new plan may have chosen another.
	fresh.Number = confirmed.Number
	fresh.OrderFile = confirmed.OrderFile
	fresh.election.orderFile = confirmed.election.orderFile

	// Remove a replication throttle afterwards only if the operator has confirmed that too.
	fresh.throttle.cleansUp = fresh.throttle.cleansUp && confirmed.throttle.cleansUp

	c.plan = fresh
	return nil
}

// hasFirstPlan reports whether c has been planned before, as it has during the recheck.
func (c *Operation) hasFirstPlan() bool { return c.plan != nil }

// makePlan builds and tests a plan from current data. It doesn't change c.plan.
func (c *Operation) makePlan() (*Plan, error) {
	plan, err := c.tryPlan()
	if errors.Is(err, probe.ErrNeedsAllTopics) {
		c.queryExtent = source.ControllerZnodes // includes all topics
		return c.tryPlan()
	}
	return plan, err
}

// tryPlan is one attempt of makePlan.
func (c *Operation) tryPlan() (*Plan, error) {
	if err := c.resetPlanner(); err != nil {
		return nil, err
	}

	plan, err := c.planFunc(c.admin.Planner)
	if err == nil {
		err = c.admin.checkAndSimulate(plan)
	}
	if err == nil {
		plan.sortWarnings()
		return plan, nil
	}

	// The simulated copy is read after the plan was made, so a conflict in it means that a znode has
	// changed in between.
	if e, ok := errors.AsType[*whatif.WriteError](err); ok && e.Conflict() {
		plan.refuseAndClear("the cluster has not changed since the plan", e.Path+" changed during planning; try again")
		return plan, nil
	}
	if _, ok := errors.AsType[*ReadError](err); ok {
		return plan, source.Unknown(err) // the cluster's state could not be determined
	}
	return plan, err
}

// checkAndSimulate runs the checks that all kinds of plan share, and then the preflight, which tests the
// plan on a simulated copy of the cluster. Each of them may add warnings to the plan or refuse it.
func (a *Administrator) checkAndSimulate(plan *Plan) error {
	if err := a.checkEngineUrgentWork(plan); err != nil {
		return err
	}

	hasNothingToDo := plan.Nothing != ""
	if plan.Refused() != "" || hasNothingToDo {
		return nil
	}

	if err := a.checkLastCopies(plan); err != nil {
		return err
	}
	return a.preflight(plan)
}

// resetPlanner gives the Planner this operation's random choices and up-to-date inputs.
func (c *Operation) resetPlanner() error {
	a := c.admin
	a.Planner.random = mathrand.NewChaCha8(c.seed)
	a.Planner.confirmed = nil
	if c.hasFirstPlan() {
		a.Planner.confirmed = c.plan.Leaders
	}
	if a.Engine != nil {
		a.Planner.Settings.Broker = a.Engine.Settings()
	}

	if err := c.loadBrokerResponses(); err != nil {
		return err
	}
	return syncZooKeeper(a.Ctx, a.Conn)
}

// syncZooKeeper makes the next reads current, even if conn's ZooKeeper server lags behind. For a saved
// cluster, conn is nil and there is nothing to do.
func syncZooKeeper(ctx context.Context, conn *zkwatch.Conn) error {
	if conn == nil {
		return nil
	}
	if err := conn.Sync(ctx); err != nil {
		return source.Unknown(err)
	}
	return nil
}

// The stages of making a plan, in order. The progress indicator shows the last one that has been reached.
const (
	planStarted    = iota
	planMade       // the plan is ready to be simulated
	clusterRead    // the znodes for the simulated copy have been read
	writeTried     // a new controller has been tested on the plan's writes alone
	changeTried    // the copy's controller has carried out the plan
	successorTried // a new controller has been tested on the final state
	planChecked    // the results have been added to the plan
)

// CountStages starts a progress indicator that shows which stage of planning is running. The caller
// must end the returned task to stop it.
func (a *Administrator) CountStages() *progress.Task {
	a.planningProgress = progress.Begin(a.Ctx, "planning and testing on a copy", progress.Stages)
	a.reportStage(planStarted)
	return a.planningProgress
}

func (a *Administrator) reportStage(stage int) { a.planningProgress.Set(stage, planChecked) }
