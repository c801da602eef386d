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
	return a.newOperation(planFunc, queryOptions{})
}

// PrepareForTopic is like Prepare, but queries the brokers about only one topic, unless their responses suggest
// a problem. It can miss that a broker is cut off from the controller if only another topic shows that, so it
// must not be used for a change that deletes logs or moves leaders.
func (a *Administrator) PrepareForTopic(topic string, planFunc PlanFunc) (*Operation, error) {
	extent := source.Extent{Topics: func(name string) bool { return name == topic }}
	return a.newOperation(planFunc, queryOptions{extent: extent})
}

// PrepareWithSharedQueries is like Prepare, but reuses the brokers' responses in round if they are recent. Otherwise it
// queries the brokers and updates round. The recheck always queries them again.
func (a *Administrator) PrepareWithSharedQueries(round *SharedQueryRound, planFunc PlanFunc) (*Operation, error) {
	return a.newOperation(planFunc, queryOptions{shared: round})
}

// newOperation returns an operation with its first plan.
func (a *Administrator) newOperation(planFunc PlanFunc, queries queryOptions) (*Operation, error) {
	op := &Operation{admin: a, planFunc: planFunc, queries: queries}
	_, _ = rand.Read(op.seed[:]) // never fails

	plan, err := op.planAndTest()
	if err != nil {
		return nil, err
	}
	op.plan = plan
	op.plannedAt = time.Now()
	return op, nil
}

// recheck plans and tests the change again. If the outcome is still the confirmed one, the new plan
// replaces the old one, because its transaction has the current znode versions.
func (op *Operation) recheck() error {
	fresh, err := op.planAndTest()
	err = cmp.Or(op.admin.Ctx.Err(), err) // an interruption takes precedence
	if err != nil {
		return fmt.Errorf("nothing was written because the plan could not be checked again: %w", err)
	}

	if fresh.needsBrokerResponses {
		return fresh.refusalError()
	}

	confirmed := op.plan
	expected := skipEndedMoves(confirmed, fresh)
	if difference := whatChanged(expected, fresh); difference != "" {
		return fmt.Errorf("nothing was written because the cluster has changed since the plan: %s. Try again to see the new plan",
			difference)
	}

	fresh.keepConfirmedDetails(confirmed)
	op.plan = fresh
	return nil
}

// keepConfirmedDetails gives a rechecked plan the details that the operator has seen in the confirmed one.
func (p *Plan) keepConfirmedDetails(confirmed *Plan) {
	p.Number = confirmed.Number

	// The default name of the file for the old replica order contains the time, so p may have chosen another.
	p.OrderFile = confirmed.OrderFile                   // the path that the operator sees
	p.election.orderFile = confirmed.election.orderFile // the file that kstate writes

	// Remove a replication throttle afterwards only if the operator has confirmed that too.
	p.throttle.promisesRemoval = p.throttle.promisesRemoval && confirmed.throttle.promisesRemoval
}

// hasFirstPlan reports whether op has been planned before, as it has during the recheck.
func (op *Operation) hasFirstPlan() bool { return op.plan != nil }

// planAndTest returns a tested plan from current data, and doesn't change op.plan. If the brokers' responses about
// one topic aren't enough, it starts over, and op queries them about all topics from then on.
func (op *Operation) planAndTest() (*Plan, error) {
	plan, err := op.planAndTestOnce()
	if errors.Is(err, probe.ErrNeedsAllTopics) {
		allTopics := source.ControllerZnodes
		op.queries.extent = allTopics
		return op.planAndTestOnce()
	}
	return plan, err
}

func (op *Operation) planAndTestOnce() (*Plan, error) {
	if err := op.loadPlannerInputs(); err != nil {
		return nil, err
	}
	plan, err := op.planFunc(op.admin.Planner)
	if err != nil {
		return nil, wrapUnknownReadError(err)
	}

	// The simulated copy is read after the plan was made, so a conflict in it means that a znode has
	// changed in between.
	err = op.admin.checkAndSimulate(plan)
	if e, ok := errors.AsType[*whatif.WriteError](err); ok && e.Conflict() {
		plan.refuseAndClear("the cluster has not changed since the plan", e.Path+" changed during planning; try again")
		return plan, nil
	}
	if err != nil {
		return nil, wrapUnknownReadError(err)
	}

	plan.sortWarnings()
	return plan, nil
}

// wrapUnknownReadError wraps err in a source.UnknownError if a znode couldn't be read, which leaves the cluster's
// state unknown. It returns any other error unchanged.
func wrapUnknownReadError(err error) error {
	if _, ok := errors.AsType[*ReadError](err); ok {
		return source.Unknown(err)
	}
	return err
}

// checkAndSimulate runs the checks that all kinds of plan share, and then the preflight, which tests the
// plan on a simulated copy of the cluster. Each of them may add warnings to the plan or refuse it.
func (a *Administrator) checkAndSimulate(plan *Plan) error {
	if err := a.checkEngineUrgentWork(plan); err != nil {
		return err
	}

	if plan.Refused() != "" || plan.needsNoWrite() {
		return nil
	}

	if err := a.checkLastCopies(plan); err != nil {
		return err
	}
	return a.preflight(plan)
}

// loadPlannerInputs gives the Planner, which all operations share, op's random choices and up-to-date inputs.
func (op *Operation) loadPlannerInputs() error {
	a := op.admin
	a.Planner.random = mathrand.NewChaCha8(op.seed)
	a.Planner.confirmedLeaders = nil
	if op.hasFirstPlan() {
		a.Planner.confirmedLeaders = op.plan.Leaders
	}
	if a.Engine != nil {
		a.Planner.Settings.Broker = a.Engine.Settings()
	}

	if err := op.loadBrokerResponses(); err != nil {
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
