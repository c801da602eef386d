package migrate

import (
	"fmt"
	"slices"
	"strings"

	"kstate/internal/config"
)

// This file checks listener.security.protocol.map, which gives each listener its security protocol.
// A node's map must cover the listeners that it uses, agree with the controller's map, and keep
// the protocols that the listeners have today. A Process holds the settings of one node, which come
// from its config file or from the running broker.

const protocolMapSetting = "listener.security.protocol.map"

// The security protocols. Kafka's default map has a listener of the same name for each.
var (
	securedProtocols  = []string{"SSL", "SASL_PLAINTEXT", "SASL_SSL"}
	securityProtocols = append([]string{"PLAINTEXT"}, securedProtocols...)
)

// checkProtocolMap reports listeners that have no security protocol, which keeps a node from starting.
// Kafka: KafkaConfig.validateValues, KafkaRaftManager.buildNetworkClient.
func (c *checker) checkProtocolMap(p *Process) {
	mapped := p.mappedListeners()
	missing := without(p.listenersNeedingProtocol(), mapped)
	if len(missing) == 0 {
		return
	}
	if slices.ContainsFunc(slices.Concat(missing, mapped), placeholder.MatchString) {
		c.addNotChecked(fmt.Sprintf("the security protocols of the listeners in %s: they have a placeholder", p.Name))
		return
	}

	f := c.addInvalidSetting(p, protocolMapSetting,
		"listener.security.protocol.map has no entry for %s", strings.Join(missing, ", "))
	f.Effect = "It doesn't start."
	f.Fix = "List every listener in listener.security.protocol.map as NAME:PROTOCOL, including those that this node only connects to."
}

// listenersNeedingProtocol returns the sorted names of the listeners that p's map must cover.
func (p *Process) listenersNeedingProtocol() []string {
	// A broker in ZooKeeper mode uses only the first controller listener, and needs no entry for it
	// if it is named after a protocol.
	controllerListeners := p.listenerNames(controllerListenersSetting)
	if p.isZooKeeperBroker() && len(controllerListeners) > 0 {
		controllerListeners = without(controllerListeners[:1], securityProtocols)
	}

	interBroker := p.listenerNames(config.ListenerName)
	names := slices.Concat(controllerListeners, interBroker, p.listenerNames(listenersSetting))
	slices.Sort(names)
	return slices.Compact(names)
}

// checkSameSecurityProtocols checks that each file agrees with the first controller's file on the
// protocols of the listeners over which the two nodes connect.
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
		for _, listener := range p.listenersSharedWithController() {
			c.compareProtocolWithController(p, controller, listener)
		}
	}
}

// listenersSharedWithController returns the listeners over which p and a controller connect.
func (p *Process) listenersSharedWithController() (shared []string) {
	if names := p.listenerNames(controllerListenersSetting); len(names) > 0 {
		shared = append(shared, names[0]) // a node connects only to the first
	}
	if p.isZooKeeperBroker() { // the controller connects to its inter-broker listener
		shared = append(shared, p.listenerNames(config.ListenerName)...)
	}
	return shared
}

func (c *checker) compareProtocolWithController(p, controller *Process, listener string) {
	got := p.explicitProtocol(listener)
	want := controller.explicitProtocol(listener)
	if got == "" || want == "" || got == want {
		return
	}

	why := fmt.Sprintf("%s is %s there, and %s in %s", listener, got, want, controller.Name)
	f := c.add("migration-settings-wrong", p.Name).because(why).about(protocolMapSetting)
	f.Effect = "The two cannot connect to each other."
	f.Fix = fmt.Sprintf("Give %s the same protocol in listener.security.protocol.map of both.", listener)
}

// checkProtocolsUnchanged checks that a broker's file doesn't change the security protocol of any
// listener. The current brokers are those whose settings are in effect today.
func (c *checker) checkProtocolsUnchanged(p *Process, currentBrokers []*Process) {
	if !p.FromFile || p.isController() {
		return
	}

	for _, listener := range p.listenerNames(listenersSetting) {
		before, source := c.protocolBefore(p, listener, currentBrokers)
		after := p.effectiveProtocol(listener)
		if before != "" && after != "" && before != after {
			why := fmt.Sprintf("%s is %s there, and %s in %s", listener, after, before, source)
			c.add("listener-protocol-changed", p.Name).because(why).about(protocolMapSetting)
		}
	}
}

// protocolBefore returns the protocol that a listener has before its broker restarts with file, or
// "" if that is unknown. The source tells the user where kstate found the protocol.
func (c *checker) protocolBefore(file *Process, listener string, currentBrokers []*Process) (protocol, source string) {
	// Any broker will do, because a listener has the same protocol on all of them.
	for _, broker := range currentBrokers {
		hasListener := slices.Contains(broker.listenerNames(listenersSetting), listener)
		if hasListener && broker != file && broker.isInEffectBefore(file) {
			return broker.effectiveProtocol(listener), broker.Name
		}
	}

	if registration := c.view.Broker(file.id()); registration != nil {
		for _, endpoint := range registration.Endpoints {
			if endpoint.Listener == listener {
				return endpoint.Protocol, "its registration in ZooKeeper"
			}
		}
	}
	return "", ""
}

// isInEffectBefore reports whether the settings of p, a current broker, belong to an earlier step of
// the migration than file. A broker first gets the migration flag, and then switches to KRaft mode.
func (p *Process) isInEffectBefore(file *Process) bool {
	isRunning := !p.FromFile
	fileAddsFlag := file.hasMigrationFlag() && !p.hasMigrationFlag()
	return isRunning || fileAddsFlag || file.isKRaft()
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
