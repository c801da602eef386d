package migrate

import (
	"cmp"
	"slices"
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
	client   *Process
	server   *Process
	listener string // the name of the server's listener
}

// checkLinks checks the links between all pairs of files. A controller's file is also paired with
// itself, because it stands for the other controllers.
func (c *checker) checkLinks(all []Process) {
	for i := range all {
		for k := range all {
			if l, ok := linkBetween(&all[i], &all[k]); ok {
				c.checkLink(l)
			}
		}
	}
}

// linkBetween returns the link from one file's node to another's, if a migration requires one.
func linkBetween(client, server *Process) (link, bool) {
	controllerListeners := client.listenerNames(controllerListenersSetting)
	if !client.FromFile || !server.FromFile || len(controllerListeners) == 0 {
		return link{}, false
	}

	hasNoOtherVoter := client.isController() && len(server.voters()) == 1
	switch {
	case server.isController() && !hasNoOtherVoter:
		return link{client: client, server: server, listener: controllerListeners[0]}, true
	case server.isZooKeeperBroker() && client.isController() && client.hasMigrationFlag():
		return link{client: client, server: server, listener: server.interBrokerListener()}, true
	}
	return link{}, false
}

// checkLink reports the first step at which a link fails.
func (c *checker) checkLink(l link) {
	protocol := l.server.effectiveProtocol(l.listener)
	if protocol == "" || protocol != l.client.effectiveProtocol(l.listener) {
		return // checkProtocolMap and checkSameSecurityProtocols look for these mistakes
	}
	if protocol != "PLAINTEXT" {
		c.needsNodeCredentials = true
	}
	if l.client.mayBeIncomplete || l.server.mayBeIncomplete {
		return // a container image or a template may add whatever seems to be missing
	}

	if strings.HasSuffix(protocol, "SSL") && !c.checkHandshake(l, protocol) {
		return
	}
	if strings.HasPrefix(protocol, "SASL") && (!c.checkMechanism(l) || !c.checkLogin(l)) {
		return
	}
	if isKafkaAuthorizer(l.server.authorizer()) {
		c.checkUser(l, protocol)
	}
}

// A linkFault is a mistake in the file of one of a link's ends, which makes the link fail.
type linkFault struct {
	file    *Process // the link's client or server
	setting string   // the setting that is wrong or missing
	why     string
	fix     string
}

const kindBrokenLink = "nodes-cannot-talk"

// brokerUnreachableEffect replaces the finding's usual effect if the link's server is a broker.
const brokerUnreachableEffect = "The new controller will take over, but the brokers will never hear from it. " +
	"Once one of them stops, its partitions will reject acks=all writes."

// addLinkFault reports a fault of l, unless that has been done already. Several links may reveal
// the same mistake.
func (c *checker) addLinkFault(l link, fault linkFault) {
	if c.isReported(fault, l.stage()) {
		return
	}

	f := c.add(kindBrokenLink, fault.file.Name).because(fault.why).about(fault.setting).atStage(l.stage())
	f.Fix = fault.fix
	if !l.server.isController() {
		f.Effect = brokerUnreachableEffect
	}
}

// isReported reports whether there is an error about the fault's setting. An error about a link
// that fails at another stage of the migration doesn't count.
func (c *checker) isReported(fault linkFault, at stage) bool {
	return slices.ContainsFunc(c.findings, func(f Finding) bool {
		sameSetting := f.Subject == fault.file.Name && f.Setting == fault.setting
		linkAtOtherStage := f.Kind == kindBrokenLink && f.stage != at
		return sameSetting && f.Severity == Error && !linkAtOtherStage
	})
}

// stage returns the stage at which a failure of l takes effect.
func (l link) stage() stage {
	if !l.server.isController() || l.client.isKRaftBroker() {
		return brokerRestarts
	}
	return beforeTakeover
}

// listenerOverride returns the value that p gives a setting for l's listener alone, or "".
func (l link) listenerOverride(p *Process, name string) string {
	value, _ := p.value(listenerPrefix(l.listener) + name)
	return value
}

// effectiveSetting returns the value that applies to l's listener in p.
// Kafka: AbstractConfig.valuesWithPrefixOverride.
func (l link) effectiveSetting(p *Process, name string) string {
	value, _ := p.value(name)
	return cmp.Or(l.listenerOverride(p, name), value)
}
