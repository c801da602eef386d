package migrate

import (
	"slices"
	"strings"

	"kstate/internal/config"
)

const protocolMapSetting = "listener.security.protocol.map"

// The security protocols. Kafka's default map has a listener of the same name for each.
var (
	securedProtocols  = []string{"SSL", "SASL_PLAINTEXT", "SASL_SSL"}
	securityProtocols = append([]string{"PLAINTEXT"}, securedProtocols...)
)

// checkProtocolMap reports listeners that have no security protocol, which keeps a node from starting.
// Kafka: KafkaConfig.validateValues, KafkaRaftManager.buildNetworkClient.
func (c *checker) checkProtocolMap(p *Process) {
	// A broker in ZooKeeper mode uses only the first controller listener, and needs no entry for it
	// if it is named after a protocol.
	controllerListeners := p.listenerNames(controllerListenersSetting)
	if p.isZooKeeperBroker() && len(controllerListeners) > 0 {
		controllerListeners = without(controllerListeners[:1], securityProtocols)
	}

	needed := slices.Concat(controllerListeners, p.listenerNames(config.ListenerName), p.listenerNames(listenersSetting))
	slices.Sort(needed)
	mapped := p.mappedListeners()
	missing := without(slices.Compact(needed), mapped)
	if len(missing) == 0 {
		return
	}
	if slices.ContainsFunc(slices.Concat(missing, mapped), placeholder.MatchString) {
		c.addNotChecked("the security protocols of the listeners in " + p.Name + ": they have a placeholder")
		return
	}

	f := c.addInvalidSetting(p, protocolMapSetting, "%s has no entry for %s", protocolMapSetting, strings.Join(missing, ", "))
	f.Effect = "It doesn't start."
	f.Fix = "List every listener in " + protocolMapSetting + " as NAME:PROTOCOL, including those that this node only connects to."
}

// mappedListeners returns the names of the listeners that have a security protocol.
// Kafka: KafkaConfig.effectiveListenerSecurityProtocolMap.
func (p *Process) mappedListeners() []string {
	if _, set := p.Settings[protocolMapSetting]; set {
		return p.listenerNames(protocolMapSetting)
	}

	// The default map applies. A KRaft node adds the controller listeners to it as plaintext, but
	// only if none of its listeners is secured.
	controllerListeners := p.listenerNames(controllerListenersSetting)
	allListeners := slices.Concat(controllerListeners, p.listenerNames(listenersSetting))
	isSecured := func(name string) bool { return slices.Contains(securedProtocols, name) }
	if p.isZooKeeperBroker() || slices.ContainsFunc(allListeners, isSecured) {
		return securityProtocols
	}
	return slices.Concat(securityProtocols, controllerListeners)
}

// listenerNames returns the upper-case names in a setting whose entries have the form NAME,
// NAME:PROTOCOL or NAME://ADDRESS.
func (p *Process) listenerNames(setting string) (names []string) {
	for _, entry := range splitList(p.Settings[setting]) {
		name, _, _ := strings.Cut(entry, ":")
		names = append(names, strings.ToUpper(strings.TrimSpace(name)))
	}
	return names
}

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
	case slices.Contains(p.mappedListeners(), listener):
		return "PLAINTEXT"
	}
	return ""
}

// checkProtocolsKept checks that a broker's file gives each listener the security protocol that it
// has had so far.
func (c *checker) checkProtocolsKept(p *Process, current []*Process) {
	if !p.FromFile || p.isController() {
		return
	}

	for _, listener := range p.listenerNames(listenersSetting) {
		before, source := c.protocolBefore(p, listener, current)
		after := p.effectiveProtocol(listener)
		if before != "" && after != "" && before != after {
			why := listener + " is " + after + " there, and " + before + " in " + source
			c.add("listener-protocol-changed", p.Name).because(why).about(protocolMapSetting)
		}
	}
}

// protocolBefore returns the protocol that a listener has before the file p is put to use, and the
// name of the source that shows it. The protocol is "" if it is unknown.
func (c *checker) protocolBefore(p *Process, listener string, current []*Process) (protocol, source string) {
	// Any broker will do, because a listener has the same protocol on all of them.
	for _, b := range current {
		if b != p && b.precedes(p) && slices.Contains(b.listenerNames(listenersSetting), listener) {
			return b.effectiveProtocol(listener), b.Name
		}
	}

	if registered := c.view.Broker(p.id()); registered != nil {
		for _, e := range registered.Endpoints {
			if e.Listener == listener {
				return e.Protocol, "its registration in ZooKeeper"
			}
		}
	}
	return "", ""
}

// precedes reports whether the settings of p, a current broker, belong to an earlier step of the
// migration than the file other. Those of a running broker precede every file.
func (p *Process) precedes(other *Process) bool {
	return !p.FromFile || other.isKRaft() || (other.hasMigrationFlag() && !p.hasMigrationFlag())
}

// checkSameSecurityProtocols checks that each file agrees with the first controller's on the protocols of
// the listeners over which the two connect to each other.
func (c *checker) checkSameSecurityProtocols(all []Process) {
	controller := firstController(all)
	if controller == nil {
		return
	}

	for i := range all {
		p := &all[i]
		if !p.FromFile {
			continue // a running broker reports the default map as if it were set
		}

		used := p.listenerNames(controllerListenersSetting)
		used = used[:min(1, len(used))] // a node connects only to the first
		if p.isZooKeeperBroker() {
			used = append(used, p.listenerNames(config.ListenerName)...)
		}

		for _, listener := range used {
			own := p.explicitProtocol(listener)
			expected := controller.explicitProtocol(listener)
			if own != "" && expected != "" && own != expected {
				why := listener + " is " + own + " there, and " + expected + " in " + controller.Name
				f := c.add("migration-settings-wrong", p.Name).because(why).about(protocolMapSetting)
				f.Effect = "The two cannot connect to each other."
				f.Fix = "Give " + listener + " the same protocol in " + protocolMapSetting + " of both."
			}
		}
	}
}
