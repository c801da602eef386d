package config

import (
	"cmp"
	"maps"
	"slices"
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
	text := func(setting string) string {
		value, _ := b.Resolved(setting) // a listener that can't be read is not found
		return strings.ToUpper(value)
	}
	var mapped Controller
	_ = protocolMapSetting(&mapped, text("listener.security.protocol.map")) // likewise
	protocols := map[string]security.Protocol{}
	for listener := range strings.SplitSeq(cmp.Or(text("advertised.listeners"), text("listeners")), ",") {
		name, _, _ := strings.Cut(strings.TrimSpace(listener), "://")
		if p, err := security.ParseProtocol(cmp.Or(mapped.SecurityProtocols[name], name)); err == nil {
			protocols[name] = p
		}
	}
	if wanted == "" && slices.Contains(slices.Collect(maps.Values(protocols)), security.Plaintext) {
		return "", "", false
	}
	name = cmp.Or(strings.ToUpper(wanted), b.Listener())
	p, ok = protocols[name]
	return name, p, ok && p != security.Plaintext
}
