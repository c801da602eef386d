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

// Some changes need an admin request, even if the operator has not passed --bootstrap-server. Nobody should
// have to look up a broker's address during an outage, so kstate sends these requests with a fallback client,
// which connects to the brokers that it queries for planning anyway.

// fallbackTimeout is how long the controller may take to respond to the fallback client.
const fallbackTimeout = time.Minute

// These errors say why the fallback client can't be used. The name of the change goes in front, as in "an
// unclean election needs a connection to the brokers", and the user interface adds how to allow it.
var (
	ErrBrokersNotQueried = errors.New("needs a connection to the brokers")
	ErrLoginOnlyReads    = errors.New("is a write, and kstate uses the broker's own login only to read")
)

// connectFallback returns the fallback client, which the first successful call creates. The caller puts the
// name of the change in front of the error.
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
