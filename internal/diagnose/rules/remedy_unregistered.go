package rules

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
)

// A broker can look dead while its process still runs: it is cut off from ZooKeeper, it hangs, or it has joined
// another cluster. To the controller, and so in a simulation, its return is an ordinary start. This file turns
// that start into the steps that fit the broker's condition.

// reconnectingZombies returns a copy of p that restores the ZooKeeper connection of the brokers that run without
// one, instead of starting them. A restart would fail the writes that they still serve.
func (rp *remedyPlanner) reconnectingZombies(p Plan) Plan {
	if !slices.ContainsFunc(p.Brokers(finding.ActionStart), rp.isZombie) {
		return p
	}

	var steps []action
	for _, a := range p.actions {
		dead := slices.DeleteFunc(slices.Clone(a.brokers), rp.isZombie)
		zombies := model.Without(a.brokers, dead)
		if a.verb != finding.ActionStart || len(zombies) == 0 {
			steps = append(steps, a)
			continue
		}

		steps = append(steps, reconnect(zombies).withTextAppended("%s", a.addition).actions...)
		if len(dead) > 0 {
			steps = append(steps, start(dead...).withTextAppended("%s", a.addition).actions...)
		}
	}

	p.actions = steps
	return p.withCaveat("check zookeeper.connect, the network and the login; a broker registers again without a restart")
}

func reconnect(ids []int32) Plan {
	return repairNetwork("restore the connection from "+model.NameBrokers(ids)+" to ZooKeeper", ids...)
}

// stopUnreconnected returns the plan for a zombie whose connection can't be restored soon. Its clients then
// find the leaders that have replaced it.
func (rp *remedyPlanner) stopUnreconnected(f *finding.Finding) []Plan {
	if len(rp.view.Live()) == 0 || len(f.Partitions) == 0 {
		return nil
	}
	return []Plan{stop(*f.Broker).withCondition("if that will take a while").withLowerRank().
		withCaveat("for partitions that now have another leader, it will discard the acks=1 writes it has accepted since then")}
}

// endProcesses returns steps that end the processes that p can't start beside: those of hung brokers, and
// of zombies that it replaces with empty ones. The steps must run before p.
func (rp *remedyPlanner) endProcesses(p Plan) (steps Plan) {
	replaced := p.Brokers(finding.ActionStartEmpty)
	for _, id := range p.Brokers(finding.ActionStart, finding.ActionStartEmpty) {
		switch {
		case rp.isHung(id):
			steps = sequence(steps, kill(id).withTextAppended(" if its process is still running"))
		case rp.isZombie(id) && slices.Contains(replaced, id):
			steps = sequence(steps, stop(id))
		}
	}
	return steps
}

// checkNoneIsRunning returns a step to run before p if p starts brokers that may only have lost ZooKeeper.
func (rp *remedyPlanner) checkNoneIsRunning(p Plan) Plan {
	isUnknown := func(id int32) bool {
		return !rp.view.IsLiveOrShuttingDown(id) && rp.condition(id) == state.BrokerUnknown
	}
	isLostDisk := func(c finding.Condition) bool { return c.Fact == finding.FactDiskLost }

	assumesLostDisk := slices.ContainsFunc(p.facts, isLostDisk)
	if assumesLostDisk || !slices.ContainsFunc(p.Brokers(finding.ActionStart), isUnknown) {
		return Plan{}
	}

	return inspectionStep("check that the brokers are not still running without ZooKeeper").
		withCaveat("running brokers may be serving clients, so restore their connection to ZooKeeper and don't restart them")
}

// reclaimForeignBrokers returns steps that stop brokers that have joined another cluster and correct their
// zookeeper.connect. The steps cover only the brokers that p starts, and must run before p.
func (rp *remedyPlanner) reclaimForeignBrokers(p Plan) Plan {
	var steps Plan
	for _, id := range p.Brokers(finding.ActionStart, finding.ActionStartEmpty) {
		if rp.runsElsewhere(id) != "" {
			steps = sequence(steps, stop(id), manualStep("point broker %d's zookeeper.connect at this cluster", id)).
				withCaveat("it will keep exiting while any meta.properties in its log.dirs has the other cluster's id")
		}
	}
	return steps
}
