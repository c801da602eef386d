package migrate

import (
	"fmt"
	"slices"
	"strings"
)

// This file checks listener.security.protocol.map, which gives each listener its security protocol.
// A node's map must cover the listeners that it uses, agree with the controller's map, and keep
// the protocols that the listeners have today. A Process holds the settings of one node, which come
// from its config file or from the running broker.
//
// c.add takes a finding's kind, which supplies default texts (see kinds.go), and its subject.

// checkProtocolMap reports listeners that have no security protocol, which keeps a node from starting.
// Kafka: KafkaConfig.validateValues, KafkaRaftManager.buildNetworkClient.
func (c *checker) checkProtocolMap(file *Process) {
	mapped := file.mappedListeners()
	missing := without(file.listenersNeedingProtocol(), mapped)
	if len(missing) == 0 {
		return
	}
	if slices.ContainsFunc(slices.Concat(missing, mapped), placeholder.MatchString) {
		c.addNotChecked(
			fmt.Sprintf("the security protocols of the listeners in %s: they have a placeholder", file.Name))
		return
	}

	names := strings.Join(missing, ", ")
	c.addInvalidSetting(file, protocolMapSetting, "listener.security.protocol.map has no entry for %s", names).
		withEffect("It doesn't start.").
		withFix("List every listener in listener.security.protocol.map as NAME:PROTOCOL, including those that this node only connects to.")
}

// listenersNeedingProtocol returns the sorted names of the listeners that p's map must cover.
func (p *Process) listenersNeedingProtocol() []string {
	// A broker in ZooKeeper mode uses only the first controller listener, and needs no entry for it
	// if it is named after a protocol.
	controllerListeners := p.listenerNames(controllerListenersSetting)
	if p.isZooKeeperBroker() && len(controllerListeners) > 0 {
		controllerListeners = without(controllerListeners[:1], securityProtocols)
	}

	names := slices.Concat(controllerListeners, p.explicitInterBrokerListener(), p.listenerNames(listenersSetting))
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
		file := &all[i]
		if !file.FromFile {
			continue // a running broker reports the default map as if it were set
		}
		for _, listener := range file.listenersSharedWithController() {
			c.compareProtocolWithController(file, controller, listener)
		}
	}
}

// listenersSharedWithController returns the listeners over which p and a controller connect.
func (p *Process) listenersSharedWithController() (shared []string) {
	if names := p.listenerNames(controllerListenersSetting); len(names) > 0 {
		shared = append(shared, names[0]) // a node connects only to the first
	}
	if p.isZooKeeperBroker() { // the controller connects to its inter-broker listener
		shared = append(shared, p.explicitInterBrokerListener()...)
	}
	return shared
}

func (c *checker) compareProtocolWithController(file, controller *Process, listener string) {
	got := file.explicitProtocol(listener)
	want := controller.explicitProtocol(listener)
	if got == "" || want == "" || got == want {
		return
	}

	c.add("migration-settings-wrong", file.Name).
		about(protocolMapSetting).
		because(fmt.Sprintf("%s is %s there, and %s in %s", listener, got, want, controller.Name)).
		withEffect("The two cannot connect to each other.").
		withFix(fmt.Sprintf("Give %s the same protocol in listener.security.protocol.map of both.", listener))
}

// checkProtocolsUnchanged checks that a broker's file doesn't change the security protocol of any
// listener. The current brokers are those whose settings are in effect today.
func (c *checker) checkProtocolsUnchanged(file *Process, currentBrokers []*Process) {
	if !file.FromFile || file.isController() {
		return
	}

	for _, listener := range file.listenerNames(listenersSetting) {
		oldProtocol, foundIn := c.replacedProtocol(file, listener, currentBrokers)
		newProtocol := file.effectiveProtocol(listener)
		if oldProtocol != "" && newProtocol != "" && oldProtocol != newProtocol {
			c.add("listener-protocol-changed", file.Name).
				about(protocolMapSetting).
				because(fmt.Sprintf("%s is %s there, and %s in %s", listener, newProtocol, oldProtocol, foundIn))
		}
	}
}

// replacedProtocol returns the protocol that a listener has until its broker restarts with file, or ""
// if that is unknown. foundIn tells the user where kstate found it.
func (c *checker) replacedProtocol(
	file *Process, listener string, currentBrokers []*Process,
) (protocol, foundIn string) {
	// Any broker will do, because a listener has the same protocol on all of them.
	for _, broker := range currentBrokers {
		hasListener := slices.Contains(broker.listenerNames(listenersSetting), listener)
		if hasListener && fileSupersedes(file, broker) {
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

// fileSupersedes reports whether a file is for a later step of the migration than the settings of a
// current broker. A broker first gets the migration flag, and then switches to KRaft mode.
func fileSupersedes(file, broker *Process) bool {
	if file == broker {
		return false
	}
	brokerIsRunning := !broker.FromFile
	fileAddsFlag := file.hasMigrationFlag() && !broker.hasMigrationFlag()
	return brokerIsRunning || fileAddsFlag || file.isKRaft()
}
