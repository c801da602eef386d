package migrate

import (
	"fmt"
	"slices"
	"strings"

	"kstate/model"
)

// This file compares controller.quorum.voters, whose entries are ID@HOST:PORT, between the nodes.

// checkSameVoters checks that the nodes agree on the IDs of the voters. It compares them with the
// first controller that lists any or, failing that, with the first broker.
func (c *checker) checkSameVoters(all []Process) {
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

	nodes := slices.Concat(controllers, brokers)
	for _, p := range nodes {
		if first := nodes[0]; !slices.Equal(p.voters(), first.voters()) {
			why := fmt.Sprintf("the ids in controller.quorum.voters are %s, but %s in %s",
				model.JoinIDs(p.voters()), model.JoinIDs(first.voters()), first.Name)
			c.add("migration-settings-wrong", p.Name).because(why)
		}
	}
}

// checkVoterPorts reports nodes that look for a controller at a port on which it doesn't listen.
// Hosts aren't compared, because they may have several names.
func (c *checker) checkVoterPorts(all []Process) {
	for i := range all {
		if all[i].isController() {
			c.checkPortsOfController(&all[i], all)
		}
	}
}

func (c *checker) checkPortsOfController(controller *Process, all []Process) {
	endpoints := splitList(controller.Settings[listenersSetting] + "," + controller.Settings[advertisedSetting])
	if len(endpoints) == 0 || slices.ContainsFunc(endpoints, placeholder.MatchString) {
		return
	}
	var ports []string
	for _, endpoint := range endpoints {
		ports = append(ports, portOf(endpoint))
	}

	idPrefix := fmt.Sprintf("%d@", controller.id())
	for i := range all {
		p := &all[i]
		for _, voter := range splitList(p.Settings[votersSetting]) {
			hasWrongPort := strings.HasPrefix(voter, idPrefix) && !slices.Contains(ports, portOf(voter))
			if hasWrongPort && !c.hasFindingFor(p, votersSetting) {
				why := fmt.Sprintf("%s, and %s has %s", voter, controller.Name, endpoints[0])
				c.add("voter-port-differs", p.Name).because(why).about(votersSetting)
			}
		}
	}
}

func portOf(address string) string { return address[strings.LastIndex(address, ":")+1:] }
