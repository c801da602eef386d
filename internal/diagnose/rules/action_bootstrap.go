package rules

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file chooses the broker that suggested commands connect to.

// A bootstrapServer is the broker that a suggested command connects to first.
type bootstrapServer struct {
	address   string // host:port, or "..." if no broker is suitable
	isSecured bool   // its listener has TLS or SASL
}

// findBootstrap returns the best broker for suggested commands. It prefers an address that has responded to
// kstate's queries, and then a PLAINTEXT listener, which needs no login. The field actionBuilder.bootstrap
// caches the result.
func (ab *actionBuilder) findBootstrap() bootstrapServer {
	var responding, plaintext, secured []bootstrapServer
	for _, broker := range ab.view.Brokers() {
		// A broker that can't be trusted with a partition may not serve a request either.
		if ab.unfitToLead(broker.ID) {
			continue
		}

		if server, ok := ab.respondingServer(broker); ok {
			responding = append(responding, server)
		}
		for _, endpoint := range broker.Endpoints {
			if endpoint.Host == "" {
				continue
			}
			if endpoint.Protocol == "PLAINTEXT" {
				plaintext = append(plaintext, bootstrapServer{address: formatEndpoint(endpoint)})
			} else {
				secured = append(secured, bootstrapServer{address: formatEndpoint(endpoint), isSecured: true})
			}
		}
	}

	bestFirst := slices.Concat(responding, plaintext, secured)
	if len(bestFirst) == 0 {
		return bootstrapServer{address: unknownLocation}
	}
	return bestFirst[0]
}

// unfitToLead reports whether there is a known reason not to make the broker a leader, for example that it is
// shutting down.
func (ab *actionBuilder) unfitToLead(id int32) bool { return ab.fitnessToLead(id).Objection() != "" }

// respondingServer returns the address at which the broker responded to kstate's queries, if it did.
func (ab *actionBuilder) respondingServer(broker model.Broker) (server bootstrapServer, ok bool) {
	response := ab.answerOf(broker.ID)
	if response == nil || response.Contact != state.Answered || response.Address == "" {
		return bootstrapServer{}, false
	}

	isSecured := slices.ContainsFunc(broker.Endpoints, func(e model.Endpoint) bool {
		return e.Listener == response.Listener && e.Protocol != "PLAINTEXT"
	})
	return bootstrapServer{address: response.Address, isSecured: isSecured}, true
}

// bootstrapOption returns --bootstrap-server and the address of the chosen broker.
func (ab *actionBuilder) bootstrapOption() []string {
	return option("--bootstrap-server", ab.bootstrap().address)
}

// asAdminRequest returns a copy of the kstate command c that sends an admin request through the chosen broker,
// instead of writing a znode.
func (ab *actionBuilder) asAdminRequest(c commandLine) commandLine {
	c.bootstrap = ab.bootstrap()
	return c
}

// flags returns the flags that make a kstate command send its request through s. It returns nil for the
// zero bootstrapServer.
func (s bootstrapServer) flags(target Target) []string {
	// A secured listener needs credentials. With --bootstrap-server, kstate takes them only from
	// --command-config. With --ask-brokers, it can use the broker's own.
	if s.isSecured && target.CommandConfig == "" {
		return []string{"--ask-brokers"}
	}
	return option("--bootstrap-server", s.address)
}
