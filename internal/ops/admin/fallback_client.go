package admin

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/kafka/client"
)

// No znode can request an unclean election, or cancel, replace or add to a running reassignment, and nobody should have
// to look up a broker's address during an outage. Without --bootstrap-server, kstate sends these requests with a
// fallback client, which connects to the brokers that it is querying anyway. All other changes still go through
// ZooKeeper.

// fallbackTimeout is how long the controller may take to respond to the fallback client.
const fallbackTimeout = time.Minute

// viaAnyBroker is the route of a request in the plan for a saved cluster, which is never sent.
const viaAnyBroker = "the brokers"

// The reasons why kstate can't send a request without being told to. Each follows the name of the change, and
// the caller adds how to allow it.
var (
	ErrBrokersNotQueried = errors.New("needs a connection to the brokers")
	ErrLoginOnlyReads    = errors.New("is a write, and kstate uses the broker's own login only to read")
)

// A routedPlanFunc is a PlanFunc for a change that can take several routes.
type routedPlanFunc func(p *Planner, via string) (*Plan, error)

// routed returns a PlanFunc that takes the route which kstate was given. If that is ZooKeeper, and the plan turns
// out to need a request, it plans again for the fallback client.
func (a *Administrator) routed(makePlan routedPlanFunc) PlanFunc {
	return func(p *Planner) (*Plan, error) {
		plan, err := makePlan(p, a.via())
		if err != nil || plan.needsRequest == "" {
			return plan, err
		}
		if a.Conn == nil {
			return makePlan(p, viaAnyBroker)
		}

		c, err := a.connectFallback()
		if err != nil {
			return nil, fmt.Errorf("%s %w", plan.needsRequest, err)
		}
		plan, err = makePlan(p, c.Via)
		if err != nil {
			return nil, err
		}
		plan.usesFallback = true
		plan.Routine = append(plan.Routine, "the request will go through the brokers that kstate is querying: "+c.Via)
		return plan, nil
	}
}

// requireRequest reports whether the route can carry the request that a change takes, such as "an unclean
// election". If it can't, the plan is refused, and Administrator.routed looks for another route.
func (d *draft) requireRequest(via, change string) bool {
	if via != viaZooKeeper {
		return true
	}

	d.plan.needsRequest = change
	d.refuse("the change can be requested", "%s can't be requested through ZooKeeper", change)
	return false
}

// connectFallback returns the fallback client. The first successful call creates it for the brokers that have
// responded to the current plan's queries.
func (a *Administrator) connectFallback() (*client.Client, error) {
	if !a.canQueryBrokers() {
		return nil, ErrBrokersNotQueried
	}
	if a.ProbeOnlyReads != nil && a.ProbeOnlyReads() {
		return nil, ErrLoginOnlyReads
	}
	if c := a.fallback.Load(); c != nil {
		return c, nil
	}

	responses := a.Planner.brokerResponses().Brokers
	var addresses []string
	for _, id := range slices.Sorted(maps.Keys(responses)) {
		if b := responses[id]; b.Contact == state.Answered {
			addresses = append(addresses, b.Address)
		}
	}
	if len(addresses) == 0 {
		why := cmp.Or(a.Planner.queryFailure.Why, "none has responded")
		return nil, fmt.Errorf("needs a connection to the brokers, but %s", why)
	}

	c, err := client.New(addresses, a.Probe.Channel)
	if err != nil {
		return nil, err
	}
	c.Timeout = fallbackTimeout
	a.fallback.Store(c)
	return c, nil
}

// requestClient returns the client that sends requests to the controller, or nil if there is none.
func (a *Administrator) requestClient() *client.Client {
	if a.Brokers != nil {
		return a.Brokers
	}
	return a.fallback.Load()
}
