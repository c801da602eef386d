package migrate

import (
	"fmt"
	"slices"
	"strings"

	"kstate/internal/config"
	"kstate/model"
)

// This file checks that the ID and the listeners in a node's config file suit the node's role.
// Kafka checks the same at startup, and exits if they don't. Each message follows the file's name:
//
//	server.properties has settings that don't fit a migration: line 2: node.id is 1, and broker.id is 2

// checkNodeID checks broker.id and node.id, either of which gives a node its ID.
// Kafka: KafkaConfig.validateValues.
func (c *checker) checkNodeID(p *Process) {
	brokerID, hasBrokerID := p.intValue("broker.id")
	nodeID, hasNodeID := p.intValue("node.id")
	switch {
	case hasBrokerID && hasNodeID && brokerID != nodeID:
		c.addInvalidSetting(p, "node.id", "node.id is %d, and broker.id is %d", nodeID, brokerID)
	case hasBrokerID:
		c.checkIDSuitsRole(p, "broker.id", brokerID)
	case hasNodeID:
		c.checkIDSuitsRole(p, "node.id", nodeID)
	}
}

// checkIDSuitsRole checks the ID that p has in idSetting, which is broker.id or node.id.
func (c *checker) checkIDSuitsRole(p *Process, idSetting string, id int) {
	voters := p.voters()
	isVoter := slices.Contains(voters, int32(id))

	switch {
	case id < 0 && p.usesQuorum():
		f := c.addInvalidSetting(p, idSetting, "%s is %d, and a migration needs a fixed id", idSetting, id)
		f.Fix = fmt.Sprintf("Set %s to the id that the node has now, or is to have.", idSetting)

	case p.reservesGeneratedIDs() && id > reservedMaxID(p):
		f := c.addInvalidSetting(p, idSetting, "%s is above reserved.broker.max.id", idSetting)
		f.fixBySetting("broker.id.generation.enable", "false")

	case p.isController() && len(voters) > 0 && !isVoter:
		c.addInvalidSetting(p, idSetting,
			"its %s is %d, and controller.quorum.voters lists only %s", idSetting, id, model.JoinIDs(voters))

	case p.isKRaftBroker() && isVoter:
		c.addInvalidSetting(p, idSetting,
			"its %s is %d, which controller.quorum.voters lists as a controller", idSetting, id)
	}
}

// reservesGeneratedIDs reports whether p keeps the IDs above reserved.broker.max.id for brokers whose
// IDs are generated. That is the default in ZooKeeper mode.
func (p *Process) reservesGeneratedIDs() bool {
	enabled, _ := p.value("broker.id.generation.enable")
	return p.isZooKeeperBroker() && !strings.EqualFold(enabled, "false")
}

// checkListeners checks the settings that name a node's listeners. Kafka: KafkaConfig.validateValues.
func (c *checker) checkListeners(p *Process) {
	settings := []string{listenersSetting, advertisedSetting, controllerListenersSetting, config.ListenerName}
	for _, name := range settings {
		if placeholder.MatchString(p.Settings[name]) {
			return // a value such as ${LISTENERS} is filled in later
		}
	}

	if p.has(config.ListenerName) && p.has(config.ListenerProtocol) {
		c.addInvalidSetting(p, config.ListenerProtocol,
			"it has both inter.broker.listener.name and security.inter.broker.protocol")
	}
	if p.isKRaft() && p.has(controlPlaneSetting) {
		f := c.addInvalidSetting(p, controlPlaneSetting, "KRaft has no control.plane.listener.name")
		f.Fix = "Remove that line."
	}

	// Kafka converts the other listener names to upper case, but compares these as they are written.
	controllerListeners := splitList(p.Settings[controllerListenersSetting])
	if p.isController() {
		c.checkListenersOfController(p, controllerListeners)
	} else {
		c.checkListenersOfBroker(p, controllerListeners)
	}
}

// checkListenersOfController checks that a controller listens on all of its controller listeners,
// and on no others unless it is also a broker.
func (c *checker) checkListenersOfController(p *Process, controllerListeners []string) {
	listeners := p.listenerNames(listenersSetting)
	if len(listeners) == 0 || len(controllerListeners) == 0 {
		return // checkRequiredSettings reports that
	}

	notListenedOn := without(controllerListeners, listeners)
	brokerListeners := without(listeners, controllerListeners)
	switch {
	case len(notListenedOn) > 0:
		c.addInvalidSetting(p, controllerListenersSetting, "controller.listener.names has %s, and listeners has %s",
			strings.Join(controllerListeners, ", "), strings.Join(listeners, ", "))

	case len(brokerListeners) > 0 && !p.hasBrokerRole():
		c.addInvalidSetting(p, listenersSetting,
			"listeners has %s, and a controller may only have those in controller.listener.names",
			strings.Join(brokerListeners, ", "))
	}
}

// checkListenersOfBroker checks that a broker's listeners, its advertised listeners and its
// inter-broker listener fit together.
func (c *checker) checkListenersOfBroker(p *Process, controllerListeners []string) {
	listeners := p.listenerNames(listenersSetting)
	if len(listeners) == 0 {
		if p.mayBeIncomplete {
			return // a container image or a template may add them
		}
		listeners = []string{"PLAINTEXT"} // Kafka's default
	}
	brokerListeners := without(listeners, controllerListeners)
	hasControllerListener := len(brokerListeners) < len(listeners)

	advertised := brokerListeners // Kafka's default
	if p.has(advertisedSetting) {
		advertised = without(p.listenerNames(advertisedSetting), controllerListeners)
	}
	notListenedOn := without(advertised, listeners)

	interBroker := p.interBrokerListener()
	interBrokerIsKnown := p.has(config.ListenerName) || !p.mayBeIncomplete

	switch {
	case p.isKRaftBroker() && hasControllerListener:
		c.addInvalidSetting(p, listenersSetting,
			"listeners has one of controller.listener.names, to which a broker only connects")

	case len(notListenedOn) > 0:
		c.addInvalidSetting(p, advertisedSetting,
			"advertised.listeners has %s, which listeners lacks", strings.Join(notListenedOn, ", "))

	case strings.Contains(p.Settings[advertisedSetting], "//0.0.0.0:"):
		c.addInvalidSetting(p, advertisedSetting, "advertised.listeners has 0.0.0.0, at which nobody can reach it")

	case interBrokerIsKnown && !slices.Contains(advertised, interBroker):
		c.addInvalidSetting(p, config.ListenerName,
			"the inter-broker listener is %s, and the broker has only %s", interBroker, strings.Join(advertised, ", "))
	}
}
