package rules

import (
	"fmt"

	"kstate/model/finding"
)

// A broker can look dead while its process still runs: it is a zombie that has lost its
// registration, or it has joined another cluster. This file stops such a broker before a plan starts it.

// stopZombies returns steps that stop brokers that are running but unregistered, and restore their
// access to ZooKeeper. The steps cover only the brokers that p starts, and must run before p. A
// simulation wouldn't show the need for them, because it treats unregistered brokers as down.
func (adv *adviser) stopZombies(p Plan) Plan {
	var steps Plan
	for _, id := range p.Brokers(finding.ActionStart, finding.ActionStartEmpty) {
		if !adv.isZombie(id) {
			continue
		}
		find := findCause(id, "its ZooKeeper connection or login, or long GC pauses", serverLog)
		repair := repairNetwork(fmt.Sprintf("make sure that broker %d can reach ZooKeeper", id), id)
		steps = then(steps, stop(id), find, repair).
			withCaveat("for partitions that now have another leader, it will discard the acks=1 writes it has accepted since then")
	}
	return steps
}

// reclaimForeignBrokers returns steps that stop brokers that have joined another cluster and correct their
// zookeeper.connect. The steps cover only the brokers that p starts, and must run before p.
func (adv *adviser) reclaimForeignBrokers(p Plan) Plan {
	var steps Plan
	for _, id := range p.Brokers(finding.ActionStart, finding.ActionStartEmpty) {
		if adv.runsElsewhere(id) != "" {
			steps = then(steps, stop(id), byHand("point broker %d's zookeeper.connect at this cluster", id)).
				withCaveat("it will keep exiting while any meta.properties in its log.dirs has the other cluster's id")
		}
	}
	return steps
}
