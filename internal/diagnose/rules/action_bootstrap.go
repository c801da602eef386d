package rules

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file chooses the broker that suggested commands connect to.

func (ab *actionBuilder) bootstrapOption() []string {
	return option("--bootstrap-server", ab.Bootstrap())
}

// A bootstrapServer is the broker that a suggested command connects to first.
type bootstrapServer struct {
	address   string // or a placeholder
	isSecured bool   // its listener has TLS or SASL
}

// viaBrokers returns a kstate command that sends its change to the controller instead of writing a znode.
func (ab *actionBuilder) viaBrokers(c commandLine) commandLine {
	c.broker = ab.bootstrap()
	return c
}

// flags returns the flags with which kstate sends a request through s, or none for the zero value. With
// --bootstrap-server, kstate logs in only as --command-config says. Without that file, the login that works is
// the broker's own, and --ask-brokers allows it for a change.
func (s bootstrapServer) flags(to Target) []string {
	if s.isSecured && to.CommandConfig == "" {
		return []string{"--ask-brokers"}
	}
	return option("--bootstrap-server", s.address)
}

// findBootstrap returns the broker to use in suggested commands, or a placeholder if none is
// suitable. It prefers a broker that has responded, and then a PLAINTEXT listener, which needs no login.
func (ab *actionBuilder) findBootstrap() bootstrapServer {
	// The kinds of addresses, from worst to best.
	const (
		noAddress = iota
		securedListener
		plaintextListener
		respondingAddress
	)
	best := bootstrapServer{address: placeholder}
	bestRank := noAddress
	consider := func(server bootstrapServer, rank int) {
		if rank > bestRank {
			best = server
			bestRank = rank
		}
	}

	for _, b := range ab.view.Brokers() {
		if ab.unfitToLead(b.ID) {
			continue
		}

		response := ab.answer(b.ID)
		if response != nil && response.Contact == state.Answered && response.Address != "" {
			isSecured := slices.ContainsFunc(b.Endpoints, func(e model.Endpoint) bool {
				return e.Listener == response.Listener && e.Protocol != "PLAINTEXT"
			})
			consider(bootstrapServer{response.Address, isSecured}, respondingAddress)
		}
		for _, endpoint := range b.Endpoints {
			if endpoint.Host == "" {
				continue
			}
			rank := securedListener
			if endpoint.Protocol == "PLAINTEXT" {
				rank = plaintextListener
			}
			consider(bootstrapServer{addressOf(endpoint), rank == securedListener}, rank)
		}
	}
	return best
}

// unfitToLead reports whether there is a known reason not to make the broker a leader.
func (ab *actionBuilder) unfitToLead(id int32) bool { return ab.mayLead(id).Objection() != "" }
