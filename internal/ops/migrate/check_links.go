package migrate

import (
	"cmp"
	"strings"
)

// This file checks that the nodes can connect to each other, as far as their config files show it.
// For each link it follows the steps of a real connection, and stops at the first that fails:
//
//  1. the TLS handshake (check_link_tls.go);
//  2. the SASL login (check_link_sasl.go);
//  3. the authorization of the resulting user (check_link_user.go and check_link_acls.go).

// A link is a new network connection that a migration requires. It leads either from any node to a
// KRaft controller, or from a KRaft controller to a ZooKeeper-mode broker.
type link struct {
	client   *Process // the config file of the node that connects
	server   *Process // the config file of the node that listens
	listener string   // the name of the server's listener
	protocol string   // the listener's security protocol, such as SASL_SSL
}

// checkLinks checks the links between all pairs of nodes. A controller is also paired with itself,
// because its file stands for those of the other controllers.
func (c *checker) checkLinks(all []Process) {
	for i := range all {
		for j := range all {
			if l, ok := linkBetween(&all[i], &all[j]); ok {
				c.checkLink(l)
			}
		}
	}
}

// linkBetween returns the link from client to server. It returns false if a migration requires
// none, or if kstate doesn't have the files of both nodes.
func linkBetween(client, server *Process) (link, bool) {
	controllerListeners := client.listenerNames(controllerListenersSetting)
	if !client.FromFile || !server.FromFile || len(controllerListeners) == 0 {
		return link{}, false
	}

	var listener string
	switch {
	case server.isController():
		if client.isController() && len(server.voters()) == 1 {
			return link{}, false // a single controller has no peer to connect to
		}
		listener = controllerListeners[0]
	case server.isZooKeeperBroker() && client.isController() && client.hasMigrationFlag():
		listener = server.interBrokerListener()
	default:
		return link{}, false
	}
	return link{client: client, server: server, listener: listener, protocol: server.effectiveProtocol(listener)}, true
}

// checkLink reports the first step at which a link fails.
func (c *checker) checkLink(l link) {
	if l.protocol == "" || l.protocol != l.client.effectiveProtocol(l.listener) {
		return // checkProtocolMap and checkSameSecurityProtocols look for these mistakes
	}
	if l.protocol != plaintextProtocol {
		c.needsNodeCredentials = true // the report says that kstate can't verify them
	}
	if l.client.mayBeIncomplete || l.server.mayBeIncomplete {
		return // a container image or a template may add whatever seems to be missing
	}

	if strings.HasSuffix(l.protocol, "SSL") && !c.checkHandshake(l) {
		return
	}
	if strings.HasPrefix(l.protocol, "SASL") && !c.checkSASLLogin(l) {
		return
	}
	if isKafkaAuthorizer(l.server.authorizer()) { // a custom authorizer may decide in any way
		c.checkLinkAuthorization(l)
	}
}

// A linkFault is a mistake in the config file of a link's client or server that makes the link fail.
type linkFault struct {
	file    *Process // the file with the mistake
	setting string   // the setting that is wrong or missing
	why     string   // a clause such as "it has no key store for CONTROLLER", where "it" is the file
	fix     string   // a sentence that tells the operator what to change
}

const kindBrokenLink = "nodes-cannot-talk"

// addLinkFault reports a fault of l, unless it has been reported already. Several links may reveal
// the same mistake.
func (c *checker) addLinkFault(l link, fault linkFault) {
	failsAt := l.failureStage()
	if c.isLinkFaultReported(fault, failsAt) {
		return
	}

	f := c.add(kindBrokenLink, fault.file.Name).because(fault.why).about(fault.setting).atStage(failsAt)
	f.Fix = fault.fix
	if !l.server.isController() { // the default effect describes a controller that rejects a node
		f.Effect = "The new controller will take over, but the brokers will never hear from it. " +
			"Once one of them stops, its partitions will reject acks=all writes."
	}
}

// isLinkFaultReported reports whether an earlier error covers the fault. Any error about the same
// setting in the same file does, except that of a link that fails at another stage of the migration.
func (c *checker) isLinkFaultReported(fault linkFault, failsAt stage) bool {
	for _, f := range c.findings {
		if f.Severity != Error || f.Subject != fault.file.Name || f.Setting != fault.setting {
			continue
		}
		if f.Kind != kindBrokenLink || f.stage == failsAt {
			return true
		}
	}
	return false
}

// failureStage returns the stage of the migration at which a failure of l takes effect. The KRaft
// controllers can't take over until they reach each other and the ZooKeeper-mode brokers reach
// them. A failure of the other links shows only when the brokers are restarted.
func (l link) failureStage() stage {
	if l.server.isController() && !l.client.isKRaftBroker() {
		return beforeTakeover
	}
	return brokerRestarts
}

// listenerOverride returns the value of listener.name.LISTENER.NAME in p, or "" if it isn't set.
func (l link) listenerOverride(p *Process, name string) string {
	value, _ := p.value(listenerPrefix(l.listener) + name)
	return value
}

// effectiveSetting returns p's override of a setting for l's listener, or else its general value.
// Kafka: AbstractConfig.valuesWithPrefixOverride.
func (l link) effectiveSetting(p *Process, name string) string {
	value, _ := p.value(name)
	return cmp.Or(l.listenerOverride(p, name), value)
}
