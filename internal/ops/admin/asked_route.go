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

// askedTimeout is how long the controller may take for a request through those brokers.
const askedTimeout = time.Minute

// errNobodyAsked is the refusal of an unclean election on the dashboard.
var errNobodyAsked = errors.New("an unclean election needs a connection to the brokers; close this and press a to query them")

// lacksRoute tells that kstate was given no way to send a request to the controller.
func (a *Administrator) lacksRoute() bool { return a.Brokers == nil && a.Engine == nil }

// requester is the client that carries out the request of a plan.
func (a *Administrator) requester() *client.Client { return cmp.Or(a.Brokers, a.asked.Load()) }

// throughAsked is requested for a plan that goes through the brokers that are being asked.
func (a *Administrator) throughAsked(plan func(p *Planner, via string) (*Plan, error)) (*Operation, error) {
	c, err := a.connectAsked()
	if err != nil {
		return nil, err
	}
	a.awaitLastBatch()
	return a.requestedOf(c, func(p *Planner) (*Plan, error) {
		made, err := plan(p, c.Via)
		if err == nil {
			made.Notes = append(made.Notes, "the request will go through the brokers that kstate is querying: "+c.Via)
		}
		return made, err
	})
}

// connectAsked makes a client for the brokers that answer, once.
func (a *Administrator) connectAsked() (*client.Client, error) {
	if !a.probes() {
		return nil, errNobodyAsked
	}
	if c := a.asked.Load(); c != nil {
		return c, nil
	}
	if err := a.askBrokers(); err != nil {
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
	c.Timeout = askedTimeout
	a.asked.Store(c)
	return c, nil
}

// planLeaders plans a change of leaders for the dashboard. Naming a leader that is out of sync takes an unclean election.
func (a *Administrator) planLeaders(c model.MoveLeaders) (*Operation, error) {
	op, err := a.MoveLeaders(c, "")
	if err != nil || !a.lacksRoute() || op.plan.Leaders == nil || !op.plan.Leaders.LosesRecords() {
		return op, err
	}
	return a.throughAsked(func(p *Planner, via string) (*Plan, error) { return p.MoveLeaders(c, via, "") })
}
