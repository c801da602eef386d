package rules

import "kstate/internal/cluster/state"

// This file chooses the broker that suggested commands connect to.

func (pl *planner) bootstrapOption() []string { return option("--bootstrap-server", pl.bootstrap()) }

// findBootstrap returns the broker address to use in suggested commands, or a placeholder if none is
// suitable. It prefers a broker that has responded, and then a PLAINTEXT listener, which needs no login.
func (pl *planner) findBootstrap() string {
	// The kinds of addresses, from worst to best.
	const (
		noAddress = iota
		securedListener
		plaintextListener
		respondingAddress
	)
	best, bestRank := placeholder, noAddress
	consider := func(address string, rank int) {
		if rank > bestRank {
			best = address
			bestRank = rank
		}
	}

	for _, b := range pl.view.Brokers() {
		if pl.unfitToLead(b.ID) {
			continue
		}

		response := pl.answer(b.ID)
		if response != nil && response.Contact == state.Answered && response.Address != "" {
			consider(response.Address, respondingAddress)
		}
		for _, endpoint := range b.Endpoints {
			if endpoint.Host == "" {
				continue
			}
			rank := securedListener
			if endpoint.Protocol == "PLAINTEXT" {
				rank = plaintextListener
			}
			consider(addressOf(endpoint), rank)
		}
	}
	return best
}

// unfitToLead reports whether there is a known reason not to make the broker a leader.
func (pl *planner) unfitToLead(id int32) bool { return pl.mayLead(id).Objection() != "" }
