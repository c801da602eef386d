package migrate

import (
	"slices"
	"strings"

	"kstate/internal/config"
)

// This file looks up the security protocols of a node's listeners. They come from the node's
// listener.security.protocol.map or, without that setting, from Kafka's default map.

const protocolMapSetting = "listener.security.protocol.map"

const (
	plaintextProtocol     = "PLAINTEXT"
	sslProtocol           = "SSL"
	saslPlaintextProtocol = "SASL_PLAINTEXT"
	saslSSLProtocol       = "SASL_SSL"
)

// securityProtocols lists all protocols. Kafka's default map has a listener of the same name for each.
var securityProtocols = []string{plaintextProtocol, sslProtocol, saslPlaintextProtocol, saslSSLProtocol}

// explicitInterBrokerListener returns the name in p's inter.broker.listener.name, or nil if it isn't set.
func (p *Process) explicitInterBrokerListener() []string { return p.listenerNames(config.ListenerName) }

// explicitProtocol returns the security protocol that p's own map gives a listener, or "" if it has no
// valid entry for it.
func (p *Process) explicitProtocol(listener string) string {
	for _, entry := range splitList(p.Settings[protocolMapSetting]) {
		name, protocol, _ := strings.Cut(strings.ToUpper(entry), ":")
		protocol = strings.TrimSpace(protocol)
		if strings.TrimSpace(name) == listener && slices.Contains(securityProtocols, protocol) {
			return protocol
		}
	}
	return ""
}

// effectiveProtocol is like explicitProtocol, but applies Kafka's defaults if p has no map.
func (p *Process) effectiveProtocol(listener string) string {
	switch {
	case p.has(protocolMapSetting):
		return p.explicitProtocol(listener)
	case slices.Contains(securityProtocols, listener):
		return listener
	case slices.Contains(p.mappedListeners(), listener): // a controller listener in the default map
		return plaintextProtocol
	}
	return ""
}

// mappedListeners returns the names of the listeners that have a security protocol.
// Kafka: KafkaConfig.effectiveListenerSecurityProtocolMap.
func (p *Process) mappedListeners() []string {
	if _, set := p.Settings[protocolMapSetting]; set { // even a blank map replaces the default one
		return p.listenerNames(protocolMapSetting)
	}

	// A KRaft node adds the controller listeners to the default map as plaintext, but only if none of
	// its listeners is secured.
	controllerListeners := p.listenerNames(controllerListenersSetting)
	allListeners := slices.Concat(controllerListeners, p.listenerNames(listenersSetting))
	if p.isZooKeeperBroker() || slices.ContainsFunc(allListeners, isNamedAfterSecuredProtocol) {
		return securityProtocols
	}
	return slices.Concat(securityProtocols, controllerListeners)
}

func isNamedAfterSecuredProtocol(listener string) bool {
	return listener != plaintextProtocol && slices.Contains(securityProtocols, listener)
}
