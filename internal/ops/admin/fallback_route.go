package admin

import (
	"fmt"
)

// Without --bootstrap-server, kstate makes its changes by writing znodes. But some changes need an admin
// request: an unclean election, and cancelling, replacing or adding to a running reassignment. Only planning
// shows whether a change is one of them, so such a change is planned twice:
//
//  1. The plan for ZooKeeper calls requireRequest, which refuses it and sets its changeNeedingRequest.
//  2. withFallbackRoute discards that plan, and makes one for the fallback client (see fallback_client.go).

// A routedPlanFunc plans a change for the given route.
type routedPlanFunc func(p *Planner, via changeRoute) (*Plan, error)

// requireRequest declares that a change, such as "an unclean election", needs an admin request, and reports
// whether the route can carry one. If it can't, the plan is refused.
func (d *draft) requireRequest(via changeRoute, changeName string) bool {
	if via != viaZooKeeper {
		return true
	}

	const precondition = "the change can be requested"
	d.refuse(precondition, "%s can't be requested through ZooKeeper", changeName)
	d.plan.changeNeedingRequest = changeName
	return false
}

// withFallbackRoute returns a PlanFunc that calls makePlan with the configured route, and again with the
// fallback client's if the first route can't carry the change.
func (a *Administrator) withFallbackRoute(makePlan routedPlanFunc) PlanFunc {
	return func(p *Planner) (*Plan, error) {
		plan, err := makePlan(p, a.via())
		if err != nil {
			return plan, err
		}
		if changeName := plan.changeNeedingRequest; changeName != "" {
			return a.planForFallback(p, makePlan, changeName)
		}
		return plan, nil
	}
}

// planForFallback plans a change as a request that the fallback client will send.
func (a *Administrator) planForFallback(p *Planner, makePlan routedPlanFunc, changeName string) (*Plan, error) {
	if a.Conn == nil { // a saved snapshot has no connection, and no brokers to connect to
		return makePlan(p, viaAnyBroker)
	}
	fallback, err := a.connectFallback()
	if err != nil {
		return nil, fmt.Errorf("%s %w", changeName, err) // "an unclean election needs a connection to the brokers"
	}

	plan, err := makePlan(p, fallback.Via)
	if err != nil {
		return nil, err
	}
	plan.usesFallbackClient = true
	routineNote := fmt.Sprintf("the request will go through the brokers that kstate is querying: %s", fallback.Via)
	plan.Routine = append(plan.Routine, routineNote)
	return plan, nil
}
