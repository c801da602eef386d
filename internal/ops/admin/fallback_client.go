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

// Without --bootstrap-server, kstate makes its changes by writing znodes. But some changes need an admin
// request: an unclean election, and cancelling, replacing or adding to a running reassignment. Nobody should
// have to look up a broker's address during an outage, so kstate sends these requests with a fallback client,
// which connects to the brokers that it queries for planning anyway.
//
// An argument named via is the route of a change: viaZooKeeper, or else the recipient of its request.

// fallbackTimeout is how long the controller may take to respond to the fallback client.
const fallbackTimeout = time.Minute

// viaAnyBroker is the route of a request that is planned from a saved snapshot, and so is never sent.
const viaAnyBroker = "the brokers"

// These errors say why the fallback client can't be used. The name of the change goes in front, as in "an
// unclean election needs a connection to the brokers", and the user interface adds how to allow it.
var (
	ErrBrokersNotQueried = errors.New("needs a connection to the brokers")
	ErrLoginOnlyReads    = errors.New("is a write, and kstate uses the broker's own login only to read")
)

// A routedPlanFunc plans a change for the given route. If that change needs an admin request, it must
// call requireRequest.
type routedPlanFunc func(p *Planner, via string) (*Plan, error)

// withFallbackRoute returns a PlanFunc that calls makePlan with the configured route. If that is ZooKeeper, and
// the change turns out to need an admin request, it plans again for the fallback client.
func (a *Administrator) withFallbackRoute(makePlan routedPlanFunc) PlanFunc {
	return func(p *Planner) (*Plan, error) {
		plan, err := makePlan(p, a.via())
		if err != nil || plan.changeNeedingRequest == "" {
			return plan, err
		}
		changeName := plan.changeNeedingRequest

		if isSavedSnapshot := a.Conn == nil; isSavedSnapshot {
			return makePlan(p, viaAnyBroker)
		}
		fallback, err := a.connectFallback()
		if err != nil {
			return nil, fmt.Errorf("%s %w", changeName, err)
		}

		plan, err = makePlan(p, fallback.Via)
		if err != nil {
			return nil, err
		}
		plan.usesFallback = true
		note := fmt.Sprintf("the request will go through the brokers that kstate is querying: %s", fallback.Via)
		plan.Routine = append(plan.Routine, note)
		return plan, nil
	}
}

// requireRequest declares that a change, such as "an unclean election", needs an admin request, and reports
// whether the route can carry one. If it can't, the plan is refused, and Administrator.withFallbackRoute tries again.
func (d *draft) requireRequest(via, changeName string) bool {
	if via != viaZooKeeper {
		return true
	}

	const precondition = "the change can be requested"
	d.refuse(precondition, "%s can't be requested through ZooKeeper", changeName)
	d.plan.changeNeedingRequest = changeName
	return false
}

// connectFallback returns the fallback client, which the first successful call creates.
func (a *Administrator) connectFallback() (*client.Client, error) {
	if !a.canQueryBrokers() {
		return nil, ErrBrokersNotQueried
	}
	// For its queries, kstate may have borrowed a broker's credentials without being asked to.
	if a.BorrowsBrokerLogin != nil && a.BorrowsBrokerLogin() {
		return nil, ErrLoginOnlyReads
	}
	if c := a.fallback.Load(); c != nil {
		return c, nil
	}

	addresses := a.respondingBrokerAddresses()
	if len(addresses) == 0 {
		why := cmp.Or(a.Planner.queryFailure.Why, "none has responded")
		return nil, fmt.Errorf("needs a connection to the brokers, but %s", why)
	}

	c, err := client.New(addresses, a.Probe.Channel) // with the same security settings as the queries
	if err != nil {
		return nil, err
	}
	c.Timeout = fallbackTimeout
	a.fallback.Store(c)
	return c, nil
}

// respondingBrokerAddresses returns the addresses of the brokers that have responded to the current
// plan's queries, in the order of their IDs.
func (a *Administrator) respondingBrokerAddresses() (addresses []string) {
	responses := a.Planner.brokerResponses().Brokers
	for _, id := range slices.Sorted(maps.Keys(responses)) {
		if b := responses[id]; b.Contact == state.Answered {
			addresses = append(addresses, b.Address)
		}
	}
	return addresses
}

// requestClient returns the client for admin requests: the one for --bootstrap-server, or else the
// fallback client. It returns nil if there is neither.
func (a *Administrator) requestClient() *client.Client {
	if a.Brokers != nil {
		return a.Brokers
	}
	return a.fallback.Load()
}
