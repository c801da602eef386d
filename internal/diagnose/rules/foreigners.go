package rules

import (
	"fmt"

	"kstate/model"
)

// This file is about brokers that are missing here because they have joined another cluster.

// runsElsewhere is empty unless a broker without a registration has answered for another cluster.
func (c *knownCluster) runsElsewhere(id int32) string {
	for _, x := range c.answers().Symptoms.Foreigners {
		if x.Broker == id && !c.view.IsLiveOrShuttingDown(id) {
			return fmt.Sprintf("broker %d runs at %s, but in another cluster (%s): its zookeeper.connect has other servers or another chroot",
				id, x.Address, x.ClusterID)
		}
	}
	return ""
}

func (c *knownCluster) runsUnregistered(id int32) bool {
	return c.isZombie(id) || c.runsElsewhere(id) != ""
}

// recallForeigners is what a plan needs first if it starts such brokers.
func (adv *adviser) recallForeigners(p Plan) (first Plan) {
	for _, id := range p.Brokers(model.ActionStart, model.ActionStartEmpty) {
		if adv.runsElsewhere(id) != "" {
			first = then(first, stop(id), byHand("give broker %d the zookeeper.connect of this cluster", id)).
				noting("it exits while a meta.properties in its log.dirs has the id of the other cluster")
		}
	}
	return first
}
