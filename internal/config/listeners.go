package config

import (
	"cmp"
	"strings"

	"kstate/internal/kafka/security"
)

// SecuredListener returns the name and protocol of a listener that requires TLS or SASL. It is used
// when a client has no security settings and must borrow the broker's. It looks up the listener
// named wanted, and sets ok to false if that listener is plaintext or unknown.
//
// If wanted is empty, it looks up the inter-broker listener instead. In that case, ok is also false
// if the broker has any plaintext listener.
func (b *Broker) SecuredListener(wanted string) (name string, p security.Protocol, ok bool) {
	protocols := b.listenerProtocols()
	name = strings.ToUpper(wanted)
	if wanted == "" {
		for _, protocol := range protocols {
			if protocol == security.Plaintext {
				return "", "", false
			}
		}
		name = b.Listener()
	}

	p, found := protocols[name]
	return name, p, found && p != security.Plaintext
}

// listenerProtocols returns the security protocol of each of the broker's listeners, by upper-case
// name. It ignores errors in the settings, and just omits the listeners that it can't interpret.
func (b *Broker) listenerProtocols() map[string]security.Protocol {
	upperValue := func(setting string) string {
		value, _ := b.Resolved(setting)
		return strings.ToUpper(value)
	}
	var parsed Controller
	_ = parseProtocolMap(&parsed, upperValue("listener.security.protocol.map"))

	// The list looks like "INTERNAL://host:9092,SSL://host:9093". A listener that the protocol map
	// doesn't mention is named after its protocol.
	listeners := cmp.Or(upperValue("advertised.listeners"), upperValue("listeners"))
	protocols := map[string]security.Protocol{}
	for listener := range strings.SplitSeq(listeners, ",") {
		name, _, _ := strings.Cut(strings.TrimSpace(listener), "://")
		protocolName := cmp.Or(parsed.SecurityProtocols[name], name)
		if protocol, err := security.ParseProtocol(protocolName); err == nil {
			protocols[name] = protocol
		}
	}
	return protocols
}
