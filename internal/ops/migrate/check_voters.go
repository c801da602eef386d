package migrate

import (
	"fmt"
	"slices"
	"strings"

	"kstate/model"
)

// This file checks controller.quorum.voters, whose entries are ID@HOST:PORT, across the settings of
// all brokers and controllers.

// checkSameVoters checks that the nodes agree on the IDs of the voters. It compares them with the
// first controller that lists any or, failing that, with the first broker.
func (c *checker) checkSameVoters(all []Process) {
	nodes := nodesWithVoters(all)
	if len(nodes) == 0 {
		return
	}

	reference := nodes[0]
	for _, p := range nodes[1:] {
		if !slices.Equal(p.voters(), reference.voters()) {
			why := fmt.Sprintf("the ids in controller.quorum.voters are %s, but %s in %s",
				model.JoinIDs(p.voters()), model.JoinIDs(reference.voters()), reference.Name)
			c.add("migration-settings-wrong", p.Name).because(why)
		}
	}
}

// nodesWithVoters returns the nodes that list any voters, controllers first.
func nodesWithVoters(all []Process) []*Process {
	var controllers, brokers []*Process
	for i := range all {
		p := &all[i]
		if len(p.voters()) == 0 {
			continue
		}
		if p.isController() {
			controllers = append(controllers, p)
		} else {
			brokers = append(brokers, p)
		}
	}
	return slices.Concat(controllers, brokers)
}

// checkVoterPorts reports nodes that look for a controller at a port on which it doesn't listen.
// Hosts aren't compared, because they may have several names.
func (c *checker) checkVoterPorts(all []Process) {
	for i := range all {
		if p := &all[i]; p.isController() {
			c.checkPortsOfController(p, all)
		}
	}
}

// checkPortsOfController reports the nodes that have a wrong port for one controller:
//
//	Broker 1 looks for a controller at another port: 3000@kraft:9094, and kraft.properties has CONTROLLER://:9093
func (c *checker) checkPortsOfController(controller *Process, all []Process) {
	listeners := slices.Concat(
		splitList(controller.Settings[listenersSetting]),
		splitList(controller.Settings[advertisedSetting]),
	)
	hasPlaceholder := slices.ContainsFunc(listeners, placeholder.MatchString) // such as ${PORT}
	if len(listeners) == 0 || hasPlaceholder {
		return // the controller's ports are unknown
	}

	var ports []string
	for _, listener := range listeners {
		ports = append(ports, portOf(listener))
	}
	idPrefix := fmt.Sprintf("%d@", controller.id())

	for i := range all {
		p := &all[i]
		for _, voter := range splitList(p.Settings[votersSetting]) {
			hasWrongPort := strings.HasPrefix(voter, idPrefix) && !slices.Contains(ports, portOf(voter))
			if hasWrongPort && !c.hasFindingFor(p, votersSetting) { // one finding per node is enough
				why := fmt.Sprintf("%s, and %s has %s", voter, controller.Name, listeners[0])
				c.add("voter-port-differs", p.Name).because(why).about(votersSetting)
			}
		}
	}
}

// portOf returns what follows the last colon of a listener or a voter.
func portOf(address string) string { return address[strings.LastIndex(address, ":")+1:] }
