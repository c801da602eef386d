package migrate

import (
	"slices"
	"strings"

	"kstate/internal/config"
)

const protocolMapSetting = "listener.security.protocol.map"

// securityProtocols are also the listeners in Kafka's default map.
var (
	securedProtocols  = []string{"SSL", "SASL_PLAINTEXT", "SASL_SSL"}
	securityProtocols = append([]string{"PLAINTEXT"}, securedProtocols...)
)

// checkProtocolMap finds listeners without a security protocol, with which a node does not start.
// Kafka: KafkaConfig.validateValues, KafkaRaftManager.buildNetworkClient.
func (c *checker) checkProtocolMap(p *Process) {
	controllers := p.listenerNames("controller.listener.names")
	if p.isZooKeeperBroker() && len(controllers) > 0 { // it uses only the first, and falls back on its name
		controllers = without(controllers[:1], securityProtocols)
	}
	needed := slices.Concat(controllers, p.listenerNames(config.ListenerName), p.listenerNames("listeners"))
	slices.Sort(needed)
	mapped := p.mappedListeners()
	missing := without(slices.Compact(needed), mapped)
	switch {
	case len(missing) == 0:
	case slices.ContainsFunc(slices.Concat(missing, mapped), placeholder.MatchString):
		c.addNotChecked("the security protocols of the listeners in " + p.Name + ": they have a placeholder")
	default:
		f := c.addInvalidSetting(p, protocolMapSetting, "%s has no entry for %s", protocolMapSetting, strings.Join(missing, ", "))
		f.Then = "It doesn't start."
		f.First = "List every listener in " + protocolMapSetting + " as NAME:PROTOCOL, including those that this node only connects to."
	}
}

// mappedListeners lists the listeners that have a security protocol. Without a map, only a KRaft node with no
// secured listener takes the controllers' listeners for plaintext. Kafka: KafkaConfig.effectiveListenerSecurityProtocolMap.
func (p *Process) mappedListeners() []string {
	if _, set := p.Settings[protocolMapSetting]; set {
		return p.listenerNames(protocolMapSetting)
	}
	controllers := p.listenerNames("controller.listener.names")
	isSecured := func(name string) bool { return slices.Contains(securedProtocols, name) }
	if p.isZooKeeperBroker() || slices.ContainsFunc(slices.Concat(controllers, p.listenerNames("listeners")), isSecured) {
		return securityProtocols
	}
	return slices.Concat(securityProtocols, controllers)
}

// listenerNames reads a list whose entries are NAME, NAME:PROTOCOL or NAME://ADDRESS.
func (p *Process) listenerNames(setting string) (names []string) {
	for _, entry := range splitList(p.Settings[setting]) {
		name, _, _ := strings.Cut(entry, ":")
		names = append(names, strings.ToUpper(strings.TrimSpace(name)))
	}
	return names
}

// protocolOf is the security protocol that the map of a file gives a listener; empty if it gives none that is valid.
func (p *Process) protocolOf(listener string) string {
	for _, entry := range splitList(p.Settings[protocolMapSetting]) {
		name, protocol, _ := strings.Cut(strings.ToUpper(entry), ":")
		if protocol = strings.TrimSpace(protocol); strings.TrimSpace(name) == listener && slices.Contains(securityProtocols, protocol) {
			return protocol
		}
	}
	return ""
}

// effectiveProtocol is protocolOf with Kafka's defaults. It is empty if it is not known.
func (p *Process) effectiveProtocol(listener string) string {
	switch {
	case p.has(protocolMapSetting):
		return p.protocolOf(listener)
	case slices.Contains(securityProtocols, listener):
		return listener
	case slices.Contains(p.mappedListeners(), listener):
		return "PLAINTEXT"
	}
	return ""
}

// checkProtocolsKept compares the listeners in a broker's file with those that it has before: while it runs, or in a file
// for ZooKeeper mode. That of another broker will do, because a listener is the same on all.
func (c *checker) checkProtocolsKept(p *Process, today []*Process) {
	if !p.FromFile || p.isController() {
		return
	}
	for _, listener := range p.listenerNames(listenersSetting) {
		before, where := c.protocolBefore(p, listener, today)
		if after := p.effectiveProtocol(listener); before != "" && after != "" && before != after {
			c.add("listener-protocol-changed", p.Name).because(listener + " is " + after + " there, and " + before + " in " + where).Setting = protocolMapSetting
		}
	}
}

// protocolBefore falls back on the broker's registration. It returns "" if nothing shows the listener.
func (c *checker) protocolBefore(p *Process, listener string, today []*Process) (protocol, where string) {
	for _, b := range today {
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

// precedes reports whether a broker has these settings at an earlier step of a migration than the others.
func (p *Process) precedes(other *Process) bool {
	return !p.FromFile || other.isKRaft() || (other.hasFlag() && !p.hasFlag())
}

// checkSameProtocols checks that the files agree with a controller's on the listeners over which they talk to it, and it
// to them.
func (c *checker) checkSameProtocols(list []Process) {
	first := slices.IndexFunc(list, func(p Process) bool { return p.isController() })
	if first < 0 {
		return
	}
	controller := &list[first]
	for i := range list {
		p := &list[i]
		if !p.FromFile { // it reports the default map as if it were set
			continue
		}
		used := p.listenerNames("controller.listener.names")
		used = used[:min(1, len(used))] // a node connects to the first only
		if p.isZooKeeperBroker() {
			used = append(used, p.listenerNames(config.ListenerName)...)
		}
		for _, listener := range used {
			own, expected := p.protocolOf(listener), controller.protocolOf(listener)
			if own != "" && expected != "" && own != expected {
				f := c.add("migration-settings-wrong", p.Name).because(listener + " is " + own + " there, and " + expected + " in " + controller.Name)
				f.Setting = protocolMapSetting
				f.Then = "The two cannot connect to each other."
				f.First = "Give " + listener + " the same protocol in " + protocolMapSetting + " of both."
			}
		}
	}
}
