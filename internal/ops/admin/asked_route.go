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
	"kstate/model"
)

// No znode asks for an unclean election. Without --bootstrap-server, the dashboard requests one through the brokers
// that it is asking anyway, because nobody should have to restart kstate during an outage. All other changes keep
// going through ZooKeeper.

// fallbackTimeout is how long the controller may take for a request through those brokers.
const fallbackTimeout = time.Minute

// errBrokersNotQueried is the refusal of an unclean election on the dashboard.
var errBrokersNotQueried = errors.New("an unclean election needs a connection to the brokers; close this and press a to query them")

// lacksRoute tells that kstate was given no way to send a request to the controller.
func (a *Administrator) lacksRoute() bool { return a.Brokers == nil && a.Engine == nil }

// requestClient is the client that carries out the request of a plan.
func (a *Administrator) requestClient() *client.Client { return cmp.Or(a.Brokers, a.fallback.Load()) }

// prepareViaFallback is requested for a plan that goes through the brokers that are being asked.
func (a *Administrator) prepareViaFallback(plan func(p *Planner, via string) (*Plan, error)) (*Operation, error) {
	c, err := a.connectFallback()
	if err != nil {
		return nil, err
	}
	a.awaitLastBatch()
	return a.prepareRequestVia(c, func(p *Planner) (*Plan, error) {
		made, err := plan(p, c.Via)
		if err == nil {
			made.Notes = append(made.Notes, "the request will go through the brokers that kstate is querying: "+c.Via)
		}
		return made, err
	})
}

// connectFallback makes a client for the brokers that answer, once.
func (a *Administrator) connectFallback() (*client.Client, error) {
	if !a.canQueryBrokers() {
		return nil, errBrokersNotQueried
	}
	if c := a.fallback.Load(); c != nil {
		return c, nil
	}
	if err := a.queryBrokers(); err != nil {
		return nil, err
	}
	answers := a.Planner.brokerResponses().Brokers
	var addresses []string
	for _, id := range slices.Sorted(maps.Keys(answers)) {
		if b := answers[id]; b.Contact == state.Answered {
			addresses = append(addresses, b.Address)
		}
	}
	if addresses == nil {
		return nil, fmt.Errorf("an unclean election needs a connection to the brokers, but %s", cmp.Or(a.Planner.queryFailure, "none has responded"))
	}
	c, err := client.New(addresses, a.Probe.Channel)
	if err != nil {
		return nil, err
	}
	c.Timeout = fallbackTimeout
	a.fallback.Store(c)
	return c, nil
}

// planLeaders plans a change of leaders for the dashboard. Naming a leader that is out of sync takes an unclean election.
func (a *Administrator) planLeaders(c model.MoveLeaders) (*Operation, error) {
	op, err := a.MoveLeaders(c, "")
	if err != nil || !a.lacksRoute() || op.plan.Leaders == nil || !op.plan.Leaders.LosesRecords() {
		return op, err
	}
	return a.prepareViaFallback(func(p *Planner, via string) (*Plan, error) { return p.MoveLeaders(c, via, "") })
}
