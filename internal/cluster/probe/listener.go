package probe

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// chooseListener returns the name of the listener on which to query the brokers. It uses the name
// that the user gave, or else the listener of the bootstrap servers, or else guesses by the security
// protocol. bootstrapped is true if the name was found by querying a bootstrap server.
func (r *round) chooseListener(ctx context.Context) (name string, bootstrapped bool, err error) {
	if r.Listener != "" {
		name, err = r.namedListener()
		return name, false, err
	}
	if r.guessesListener() {
		name, err = r.listenerOfProtocol(noListener)
		return name, false, err
	}

	// A bootstrap address that appears in a registration needs no query.
	if name := r.listenerAt(r.Bootstrap); name != "" {
		return name, false, nil
	}
	name, err = r.listenerOfBootstrap(ctx)
	return name, err == nil, err
}

// guessesListener reports whether the user gave neither a listener name nor a bootstrap server.
func (p *Prober) guessesListener() bool { return p.Listener == "" && len(p.Bootstrap) == 0 }

// suggestListeners adds advice about other listeners to the brokers' errors after a round in which
// none responded. A guessed listener may be closed to clients, as REPLICATION is on Amazon MSK.
func (r *round) suggestListeners() {
	if !r.guessesListener() || len(r.listeners()) < 2 {
		return
	}

	const advice = ". kstate tried the brokers' listener %s; %s. --listener-name chooses another"
	for _, b := range r.brokers {
		if b.Contact == state.Unreachable || b.Contact == state.Rejected {
			b.Err += fmt.Sprintf(advice, b.Listener, r.describeListeners())
		}
	}
}

// listeners returns one endpoint for each listener name, in the order in which the broker
// registrations list them. If no broker is registered, it uses the last registrations that kstate saw.
func (r *round) listeners() (all []model.Endpoint) {
	registrations := r.view.Brokers()
	if len(registrations) == 0 && r.snap != nil {
		registrations = r.snap.LastSeen
	}

	for _, b := range registrations {
		for _, e := range b.Endpoints {
			seen := slices.ContainsFunc(all, func(other model.Endpoint) bool { return other.Listener == e.Listener })
			if !seen {
				all = append(all, e)
			}
		}
	}
	return all
}

// describeListeners returns a clause for error messages, such as "they have CLIENT (SSL)".
func (r *round) describeListeners() string {
	var names []string
	for _, e := range r.listeners() {
		name := e.Listener
		if e.Protocol != name {
			name += " (" + e.Protocol + ")"
		}
		names = append(names, name)
	}
	if names == nil {
		return "their registrations show none"
	}
	return "they have " + strings.Join(names, ", ")
}

// namedListener returns r.Listener as the brokers spell it. It fails if there is no such listener, or
// if its security protocol differs from r.Channel's.
func (r *round) namedListener() (string, error) {
	for _, e := range r.listeners() {
		if !strings.EqualFold(e.Listener, r.Listener) {
			continue
		}
		if e.Protocol != string(r.Channel.Protocol) {
			return "", fmt.Errorf("listener %s uses %s, and kstate %s", e.Listener, e.Protocol, r.Channel.Protocol)
		}
		return e.Listener, nil
	}
	return "", fmt.Errorf("the brokers have no listener %s; %s", r.Listener, r.describeListeners())
}

// noListener is the argument with which listenerOfProtocol excludes no listener.
const noListener = ""

// listenerOfProtocol returns a listener other than except that uses the same security protocol as
// r.Channel. It prefers a client listener to the inter-broker listener.
func (r *round) listenerOfProtocol(except string) (string, error) {
	interBroker := r.cluster.Config().Settings.Listener()
	name := ""
	for _, e := range r.listeners() {
		usable := e.Protocol == string(r.Channel.Protocol) && e.Listener != except
		if usable && (name == "" || name == interBroker) {
			name = e.Listener
		}
	}
	if name != "" {
		return name, nil
	}

	if r.NoChannel != nil {
		return "", r.NoChannel
	}
	return "", fmt.Errorf("the brokers have no listener with %s; %s", r.Channel.Protocol, r.describeListeners())
}

// listenerAt returns the listener on which a registered broker advertises one of the addresses, or
// "" if there is none.
func (r *round) listenerAt(addresses []string) string {
	for _, b := range r.view.Brokers() {
		for _, e := range b.Endpoints {
			if slices.Contains(addresses, addressOf(e.Host, e.Port)) {
				return e.Listener
			}
		}
	}
	return ""
}
