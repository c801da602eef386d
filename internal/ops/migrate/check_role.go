package migrate

import (
	"slices"
	"strings"

	"kstate/internal/config"
	"kstate/model"
)

// This file checks that the ID and the listeners in a node's config file suit the node's role.
// Kafka checks the same at startup, and exits if they don't.

// checkNodeID checks broker.id and node.id. Kafka: KafkaConfig.validateValues.
func (c *checker) checkNodeID(p *Process) {
	brokerID, hasBrokerID := p.intValue("broker.id")
	nodeID, hasNodeID := p.intValue("node.id")
	if !hasBrokerID && !hasNodeID {
		return
	}
	if hasBrokerID && hasNodeID && brokerID != nodeID {
		c.addInvalidSetting(p, "node.id", "node.id is %d, and broker.id is %d", nodeID, brokerID)
		return
	}

	setting := "broker.id"
	id := brokerID
	if !hasBrokerID {
		setting = "node.id"
		id = nodeID
	}
	generation, _ := p.value("broker.id.generation.enable")
	generatesIDs := p.isZooKeeperBroker() && !strings.EqualFold(generation, "false")
	voters := p.voters()
	isVoter := slices.Contains(voters, int32(id))

	switch {
	case id < 0 && p.usesQuorum():
		f := c.addInvalidSetting(p, setting, "%s is %d, and a migration needs a fixed id", setting, id)
		f.Fix = "Set " + setting + " to the id that the node has now, or is to have."
	case generatesIDs && id > reservedMaxID(p):
		f := c.addInvalidSetting(p, setting, "%s is above reserved.broker.max.id", setting)
		f.fixBySetting("broker.id.generation.enable", "false")
	case p.isController() && len(voters) > 0 && !isVoter:
		c.addInvalidSetting(p, setting, "its %s is %d, and %s lists only %s", setting, id, votersSetting, model.JoinIDs(voters))
	case p.isKRaftBroker() && isVoter:
		c.addInvalidSetting(p, setting, "its %s is %d, which %s lists as a controller", setting, id, votersSetting)
	}
}

// checkListeners checks the settings that name a node's listeners, unless one of them has a
// placeholder. Kafka: KafkaConfig.validateValues.
func (c *checker) checkListeners(p *Process) {
	for _, name := range []string{listenersSetting, advertisedSetting, controllerListenersSetting, config.ListenerName} {
		if placeholder.MatchString(p.Settings[name]) {
			return
		}
	}

	if p.has(config.ListenerName) && p.has(config.ListenerProtocol) {
		c.addInvalidSetting(p, config.ListenerProtocol, "it has both %s and %s", config.ListenerName, config.ListenerProtocol)
	}
	if p.isKRaft() && p.has(controlPlaneSetting) {
		f := c.addInvalidSetting(p, controlPlaneSetting, "KRaft has no %s", controlPlaneSetting)
		f.Fix = "Remove that line."
	}

	// Kafka compares these names as they are written, while it converts the others to upper case.
	controllerListeners := splitList(p.Settings[controllerListenersSetting])
	if p.isController() {
		c.checkListenersOfController(p, controllerListeners)
	} else {
		c.checkListenersOfBroker(p, controllerListeners)
	}
}

func (c *checker) checkListenersOfController(p *Process, controllerListeners []string) {
	listeners := p.listenerNames(listenersSetting)
	if len(listeners) == 0 || len(controllerListeners) == 0 {
		return // checkRequiredSettings reports that
	}

	undefined := without(controllerListeners, listeners)
	brokerListeners := without(listeners, controllerListeners)
	switch {
	case len(undefined) > 0:
		c.addInvalidSetting(p, controllerListenersSetting, "%s has %s, and listeners has %s",
			controllerListenersSetting, strings.Join(controllerListeners, ", "), strings.Join(listeners, ", "))
	case !p.hasBrokerRole() && len(brokerListeners) > 0:
		c.addInvalidSetting(p, listenersSetting, "listeners has %s, and a controller may only have those in %s",
			strings.Join(brokerListeners, ", "), controllerListenersSetting)
	}
}

func (c *checker) checkListenersOfBroker(p *Process, controllerListeners []string) {
	listeners := p.listenerNames(listenersSetting)
	if len(listeners) == 0 {
		if p.mayBeIncomplete {
			return // an image or a template may add them
		}
		listeners = []string{"PLAINTEXT"} // Kafka's default
	}

	brokerListeners := without(listeners, controllerListeners)
	advertised := brokerListeners
	if p.has(advertisedSetting) {
		advertised = without(p.listenerNames(advertisedSetting), controllerListeners)
	}
	undefined := without(advertised, listeners)
	interBroker := p.interBrokerListener()
	interBrokerIsKnown := !p.mayBeIncomplete || p.has(config.ListenerName)

	switch {
	case p.isKRaftBroker() && len(brokerListeners) < len(listeners):
		c.addInvalidSetting(p, listenersSetting, "listeners has one of %s, to which a broker only connects", controllerListenersSetting)
	case len(undefined) > 0:
		c.addInvalidSetting(p, advertisedSetting, "%s has %s, which listeners lacks", advertisedSetting, strings.Join(undefined, ", "))
	case strings.Contains(p.Settings[advertisedSetting], "//0.0.0.0:"):
		c.addInvalidSetting(p, advertisedSetting, "%s has 0.0.0.0, at which nobody can reach it", advertisedSetting)
	case interBrokerIsKnown && !slices.Contains(advertised, interBroker):
		c.addInvalidSetting(p, config.ListenerName, "the inter-broker listener is %s, and the broker has only %s",
			interBroker, strings.Join(advertised, ", "))
	}
}
