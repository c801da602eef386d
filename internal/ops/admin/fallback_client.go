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
	"kstate/model/command"
)

// An unclean election can't be requested through a znode, and nobody should have to restart kstate
// with --bootstrap-server during an outage. Without that flag, the dashboard sends the request with
// a fallback client, which connects to the brokers that kstate is querying anyway. All other changes
// still go through ZooKeeper.

// fallbackTimeout is how long the controller may take to respond to the fallback client.
const fallbackTimeout = time.Minute

var errBrokersNotQueried = errors.New("an unclean election needs a connection to the brokers; close this and press a to query them")

var errLoginOnlyReads = errors.New("an unclean election is a write, and kstate uses the broker's own login only to read. " +
	"To allow it, close this and press a twice")

// prepareLeadersCommand prepares the dashboard's change of leaders. If the new leader is out of sync, the
// change needs an unclean election, and so it may need the fallback client.
func (a *Administrator) prepareLeadersCommand(c command.MoveLeaders) (*Operation, error) {
	const defaultOrderFile = ""
	op, err := a.MoveLeaders(c, defaultOrderFile)
	if err != nil {
		return nil, err
	}

	isUnclean := op.plan.Leaders != nil && op.plan.Leaders.LosesRecords()
	if !isUnclean || !a.lacksRoute() {
		return op, nil
	}
	return a.prepareViaFallback(func(p *Planner, via string) (*Plan, error) { return p.MoveLeaders(c, via, defaultOrderFile) })
}

// prepareViaFallback is like prepareRequest, but for a request that the fallback client will send.
func (a *Administrator) prepareViaFallback(makePlan func(p *Planner, via string) (*Plan, error)) (*Operation, error) {
	c, err := a.connectFallback()
	if err != nil {
		return nil, err
	}

	a.awaitLastBatch()
	return a.prepareRequestVia(c, func(p *Planner) (*Plan, error) {
		plan, err := makePlan(p, c.Via)
		if err == nil {
			plan.Notes = append(plan.Notes, "the request will go through the brokers that kstate is querying: "+c.Via)
		}
		return plan, err
	})
}

// connectFallback returns the fallback client. The first successful call creates it for the brokers
// that respond at that time.
func (a *Administrator) connectFallback() (*client.Client, error) {
	if !a.canQueryBrokers() {
		return nil, errBrokersNotQueried
	}
	if a.ProbeOnlyReads != nil && a.ProbeOnlyReads() {
		return nil, errLoginOnlyReads
	}
	if c := a.dashboard.fallback.Load(); c != nil {
		return c, nil
	}

	if err := a.queryBrokers(); err != nil {
		return nil, err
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
		return nil, fmt.Errorf("an unclean election needs a connection to the brokers, but %s", why)
	}

	c, err := client.New(addresses, a.Probe.Channel)
	if err != nil {
		return nil, err
	}
	c.Timeout = fallbackTimeout
	a.dashboard.fallback.Store(c)
	return c, nil
}

// lacksRoute reports whether kstate was given no way to send requests to the controller.
func (a *Administrator) lacksRoute() bool { return a.Brokers == nil && a.Engine == nil }

// requestClient returns the client that sends requests to the controller, or nil if there is none.
func (a *Administrator) requestClient() *client.Client {
	if a.Brokers != nil {
		return a.Brokers
	}
	return a.dashboard.fallback.Load()
}
