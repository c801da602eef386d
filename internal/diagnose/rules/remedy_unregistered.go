package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
)

// A broker that isn't registered looks dead, but its process may still be running:
//   - A zombie has lost its connection to ZooKeeper, but still responds to clients.
//   - A hung broker accepts connections, but doesn't respond.
//   - A foreign broker has joined another cluster.
//
// To the controller, and so in a simulation, the return of such a broker is an ordinary start. This
// file adapts the plans that start a broker to its real condition.

// withZombiesReconnected returns a copy of p that restores the ZooKeeper connection of zombies instead of
// starting them. A restart would fail the writes that they still serve.
func (rp *remedyPlanner) withZombiesReconnected(p Plan) Plan {
	if !slices.ContainsFunc(p.Brokers(finding.ActionStart), rp.isZombie) {
		return p
	}

	var steps []action
	for _, step := range p.actions {
		if step.verb == finding.ActionStart && slices.ContainsFunc(step.brokers, rp.isZombie) {
			steps = append(steps, rp.reconnectOrStart(step).actions...)
		} else {
			steps = append(steps, step)
		}
	}
	p.actions = steps
	return p.withCaveat("check zookeeper.connect, the network and the login; a broker registers again without a restart")
}

// reconnectOrStart splits a step that starts brokers in two: one reconnects the zombies among them,
// and one starts the others, if there are any.
func (rp *remedyPlanner) reconnectOrStart(step action) Plan {
	dead := slices.DeleteFunc(slices.Clone(step.brokers), rp.isZombie)
	zombies := model.Without(step.brokers, dead)
	suffix := step.qualifier // such as " and wait until it is up"

	description := fmt.Sprintf("restore the connection from %s to ZooKeeper", model.NameBrokers(zombies))
	reconnect := repairNetwork(description, zombies...).withTextAppended("%s", suffix)
	if len(dead) == 0 {
		return reconnect
	}
	return sequence(reconnect, start(dead...).withTextAppended("%s", suffix))
}

// stopZombie returns a plan that stops f's zombie, so that its clients find the leaders that have
// replaced it. It is shown after the plan that restores the connection, to which its condition refers.
func (rp *remedyPlanner) stopZombie(f *finding.Finding) []Plan {
	if len(rp.view.Live()) == 0 || len(f.Partitions) == 0 {
		return nil // there is no broker to take over, or nothing to take over
	}

	plan := stop(*f.Broker).
		withCondition("if that will take a while").
		withLowerRank().
		withCaveat("for partitions that now have another leader, it will discard the acks=1 writes it has accepted since then")
	return []Plan{plan}
}

// endOldProcesses returns the steps to run before p if p starts a broker whose old process is in the way.
// That is the case for a hung broker, and for a zombie that p replaces with an empty broker.
func (rp *remedyPlanner) endOldProcesses(p Plan) Plan {
	startedEmpty := p.Brokers(finding.ActionStartEmpty)

	var steps Plan
	for _, id := range p.Brokers(finding.ActionStart, finding.ActionStartEmpty) {
		switch {
		case rp.isHung(id):
			steps = sequence(steps, kill(id).withTextAppended(" if its process is still running"))
		case rp.isZombie(id) && slices.Contains(startedEmpty, id):
			steps = sequence(steps, stop(id))
		}
	}
	return steps
}

// checkNoneIsRunning returns the step to run before p if p starts brokers that may be zombies.
// Otherwise it returns an empty plan.
func (rp *remedyPlanner) checkNoneIsRunning(p Plan) Plan {
	// A plan that applies only if a disk is lost already presumes that its broker is dead.
	isLostDisk := func(c finding.Condition) bool { return c.Fact == finding.FactDiskLost }
	if slices.ContainsFunc(p.conditionFacts, isLostDisk) {
		return Plan{}
	}

	mayBeZombie := func(id int32) bool {
		return !rp.view.IsLiveOrShuttingDown(id) && rp.brokerCondition(id) == state.BrokerUnknown
	}
	if !slices.ContainsFunc(p.Brokers(finding.ActionStart), mayBeZombie) {
		return Plan{}
	}

	return inspectionStep("check that the brokers are not still running without ZooKeeper").
		withCaveat("running brokers may be serving clients, so restore their connection to ZooKeeper and don't restart them")
}

// reclaimForeignBrokers returns the steps to run before p if p starts foreign brokers. They stop each
// one and correct its zookeeper.connect.
func (rp *remedyPlanner) reclaimForeignBrokers(p Plan) Plan {
	var steps Plan
	for _, id := range p.Brokers(finding.ActionStart, finding.ActionStartEmpty) {
		if isForeign := rp.describeForeign(id) != ""; isForeign {
			reconfigure := manualStep("point broker %d's zookeeper.connect at this cluster", id).
				withCaveat("it will keep exiting while any meta.properties in its log.dirs has the other cluster's id")
			steps = sequence(steps, stop(id), reconfigure)
		}
	}
	return steps
}
