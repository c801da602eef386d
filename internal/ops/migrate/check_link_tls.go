package migrate

import (
	"cmp"
	"fmt"
	"slices"
)

// This file checks the TLS handshake of a link, which is a connection between two nodes that a
// migration requires (see check_links.go). It looks only at the settings, not at the certificates.

// checkHandshake checks that each end that must show a certificate has a key store. It returns false
// if the handshake would fail.
func (c *checker) checkHandshake(l link) (ok bool) {
	// A broker is already serving its listener, perhaps with a key store that is set in ZooKeeper.
	if l.server.isController() && !l.hasKeyStore(l.server) {
		c.addLinkFault(l, l.noKeyStoreFault(l.server))
		return false
	}
	if l.clientAuth() == "required" && !l.hasKeyStore(l.client) {
		c.addLinkFault(l, l.noKeyStoreFault(l.client))
		return false
	}
	return true
}

// noClientAuth is the default of ssl.client.auth: the server asks for no certificate.
const noClientAuth = "none"

// clientAuth returns the server's ssl.client.auth. With SASL, only the listener's override counts.
// Kafka: ChannelBuilders.create.
func (l link) clientAuth() string {
	if l.protocol == sslProtocol {
		return cmp.Or(l.effectiveSetting(l.server, clientAuthSetting), noClientAuth)
	}
	return cmp.Or(l.listenerOverride(l.server, clientAuthSetting), noClientAuth)
}

// keyStoreSettings are the alternative ways to give a node a certificate.
var keyStoreSettings = []string{"ssl.keystore.location", "ssl.keystore.key", "ssl.engine.factory.class"}

// hasKeyStore reports whether one of l's ends has a certificate for l's listener.
func (l link) hasKeyStore(end *Process) bool {
	return slices.ContainsFunc(keyStoreSettings, func(name string) bool { return l.effectiveSetting(end, name) != "" })
}

// noKeyStoreFault describes an end of l that has no certificate to show.
func (l link) noKeyStoreFault(end *Process) linkFault {
	return linkFault{
		file:    end,
		setting: "ssl.keystore.location",
		why:     fmt.Sprintf("it has no key store for %s, where it must show a certificate", l.listener),
		fix: "Set ssl.keystore.location and its passwords, for all listeners or with the prefix " +
			listenerPrefix(l.listener),
	}
}
