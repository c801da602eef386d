package rules

import (
	"fmt"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/model"
)

// This file has the remedies for brokers that are running but unhealthy.

// reclaimForeignBrokers returns steps that stop brokers that have joined another cluster and correct their
// zookeeper.connect. The steps cover only the brokers that p starts, and must run before p.
func (adv *adviser) reclaimForeignBrokers(p Plan) Plan {
	var steps Plan
	for _, id := range p.Brokers(model.ActionStart, model.ActionStartEmpty) {
		if adv.runsElsewhere(id) != "" {
			steps = then(steps, stop(id), byHand("point broker %d's zookeeper.connect at this cluster", id)).
				withCaveat("it will keep exiting while any meta.properties in its log.dirs has the other cluster's id")
		}
	}
	return steps
}

// addressCause returns the cause to report for a broker that advertises a local-only address.
func (adv *adviser) addressCause(a localAddress) model.Cause {
	return model.Cause{
		What:      string(AddressNotRoutable),
		Subject:   a.String(),
		Holds:     true,
		BlockedBy: []string{downBrokerRoot(a.broker)},
		Evidence:  []model.Evidence{adv.registrationEvidence(a.broker, adv.view.Broker(a.broker))},
		Resumes:   adv.hints(correctAddress(a.broker)),
	}
}

// refreshStaleMetadata returns the plans for a broker whose metadata is stale because it is missing the
// controller's updates.
func (adv *adviser) refreshStaleMetadata(f *model.Finding) (plans []Plan) {
	id := *f.Broker
	switch {
	case adv.protocolTooNewFor(adv.controllerStatus().ID, id):
		return adv.matchProtocols(id)

	case adv.missedReturnRoot(id) != "":
		// The controller missed the broker's restart.
		return []Plan{moveController().withoutTrial()}

	case adv.brokersIfAllIgnoreController() != nil && !adv.mayBeBusy(id):
		// No broker hears the controller. Simulated brokers remember no controller epoch, so they
		// can't reproduce that.
		for _, p := range adv.makeControllerHeard() {
			plans = append(plans, p.withoutTrial())
		}
		return plans

	case adv.epochIsTooLow() || adv.epochWasReset():
		// A low epoch may affect only some brokers, because a restarted broker accepts any epoch.
		find := adv.findCauseAtController(id, "a controller epoch that is too low, or else "+connectionFaults)
		plans = append(plans, then(find, adv.raiseEpoch()).withoutTrial())
	}
	return append(plans, adv.reconnectStaleBroker(id)...)
}

// reconnectStaleBroker returns the plans for a broker that the controller may be unable to reach.
func (adv *adviser) reconnectStaleBroker(id int32) []Plan {
	controller := adv.controllerStatus().ID
	words := fmt.Sprintf("fix the cause so that the controller (broker %d) can reach broker %d, "+
		"which will then catch up on its own", controller, id)
	repair := repairNetwork(words, controller, id)
	find := adv.findCauseAtController(id, connectionFaults)
	caveat := fmt.Sprintf("until then, don't elect broker %d as a leader", id)

	if adv.mayBeBusy(id) {
		pause := wait(fmt.Sprintf("wait 30 seconds, because broker %d may only be busy", id))
		return []Plan{then(pause, find.withTextAppended(" if it is still behind"), repair).withCaveat(caveat)}
	}

	plans := []Plan{then(find, repair).withCaveat(caveat)}
	if adv.knowsNoPartition(id) {
		missedRestart := fmt.Sprintf("if the controller's log shows no attempt to reach broker %d "+
			"since that broker last started", id)
		return append(plans, moveController().when(missedRestart).withCaveat(newConnectionsCaveat).withoutTrial())
	}
	if adv.othersCanTakeOver(id) {
		handOver := stop(id).withTextAppended(" if that will take a while, so that other replicas can take over")
		plans = append(plans, handOver.asRetreat())
	}
	return plans
}

// newConnectionsCaveat warns against moving a controller whose connections fail. Open connections
// outlive an expired certificate or a revoked login. A new controller needs new ones, so a move can
// cut off the brokers that still hear the current one.
const newConnectionsCaveat = "if it shows failed connections, don't move the controller: a new one may reach no broker at all"

// reachListener returns plans for a registered broker whose listener is unreachable. They usually
// start by checking the process, because a crashed broker stays registered until its ZooKeeper
// session expires.
func (adv *adviser) reachListener(f *model.Finding) []Plan {
	id := *f.Broker
	switch {
	case adv.wasSeenToStop(id):
		check := byHand("check broker %d's process at %s; if it is dead, the controller will elect new leaders when its ZooKeeper session expires", id, f.Address)
		return []Plan{then(check, readLogs("check its server.log to see why it stopped", serverLog))}

	case adv.hungOrFirewalled(id):
		check := look("run ss -ltn on broker %d's host; if Recv-Q has reached Send-Q for the port in %s, "+
			"the listen backlog is full and the broker is hung", id, f.Address)
		ifHung := readLogs("if it is hung, find the cause in its server.log "+
			"(a long GC pause, a stalled disk, or running out of heap or file descriptors)", serverLog)
		otherwise := fmt.Sprintf("otherwise, or if its host does not respond, repair the network path to broker %d", id)
		return []Plan{then(check, ifHung, repairNetwork(otherwise, id))}

	case adv.answer(id).Contact == state.Rejected:
		causes := "the certificate, authentication or connection limits on listener " + f.Listener
		fix := byHand("fix the cause (other brokers accept the same client configuration)")
		return []Plan{then(findCause(id, causes, serverLog), fix)}
	}

	check := fmt.Sprintf("check broker %d's process; if it has died, its server.log may say why", id)
	ifRunning := fmt.Sprintf("if it is running, restore network access to broker %d "+
		"or correct %s in its advertised.listeners", id, f.Listener)
	return []Plan{
		then(readLogs(check, serverLog), repairNetwork(ifRunning, id)),
		wait(fmt.Sprintf("if broker %d has just died, wait for its ZooKeeper session to expire; the controller will then elect new leaders", id)),
	}
}

// finishShutdown returns the plans for a broker that is in a controlled shutdown: wait for it, or
// restart it forcibly.
func (adv *adviser) finishShutdown(f *model.Finding) []Plan {
	id := *f.Broker
	await := planOf(action{
		verb:         model.ActionWait,
		words:        fmt.Sprintf("wait until broker %d has stopped, then start it again", id),
		startsByHand: true,
	})
	if blocking := adv.cannotHandOver(id); blocking != nil {
		await = await.withCaveat("it will stop after controlled.shutdown.max.retries; " +
			"unless a follower has caught up by then, this will take " + NamePartitions(blocking) + " offline")
	}

	checkProgress := readLogs(fmt.Sprintf("check its progress in broker %d's server.log", id), serverLog)
	force := adv.restart(id).withTextAppended(" forcibly if the log shows no progress; it will then have to recover its logs")
	plans := []Plan{await, then(checkProgress, force).withoutTrial()}

	// A failed log directory can look the same as a shutdown.
	if adv.znodes.ShuttingDown(id) == state.Undecided {
		find := findCause(id, "a failed log directory or another fatal error", serverLog)
		plans = append(plans, then(find, byHand("fix the cause first")).when("if it wasn't stopped on purpose"))
	}
	return plans
}

// stabilizeReplicas returns the plan for a broker whose replicas keep dropping out of their ISRs. If
// other followers have the same problem with the same leader, the plan examines that leader.
func (adv *adviser) stabilizeReplicas(f *model.Finding) Plan {
	const caution = "do not elect these replicas until they stay in sync"

	leader, otherFollowers := adv.droppedBy(*f.Broker, adv.flappingReplicas())
	switch {
	case len(otherFollowers) > 0:
		return then(examineLeader(leader), byHand("fix the cause; "+caution))
	case leader != model.NoLeader:
		return byHand("check broker %d's disks and network, and the load on the leader, broker %d; "+caution,
			*f.Broker, leader)
	}
	return byHand("check its disks and network, and the load on its leaders; " + caution)
}

// anyFlapping reports whether any broker or replica is flapping, in which case a cluster-wide election
// might make it a leader.
func (adv *adviser) anyFlapping() bool {
	flaps := adv.znodes.Flaps()
	return len(flaps.Registrations)+len(flaps.ISRExits) > 0
}

// awaitStart proposes waiting for an unresponsive broker if it has only just started, because a
// broker registers before it begins handling requests. Kafka: KafkaServer.startup.
func (adv *adviser) awaitStart(f *model.Finding) []Plan {
	if !adv.isStarting(*f.Broker) {
		return nil
	}
	return []Plan{waitForStart(*f.Broker)}
}

func waitForStart(id int32) Plan {
	return wait(fmt.Sprintf("wait a minute; broker %d has only just registered and may still be starting", id))
}

// matchProtocols returns the plans for a broker whose Kafka release is too old for the inter-broker
// protocol of others: upgrade it, or lower their protocol.
func (adv *adviser) matchProtocols(old int32) []Plan {
	newer := adv.tooNewFor(old)
	upgrade := startByHand([]int32{old},
		"upgrade broker %d to the same release as %s and restart it", old, nameBrokers(newer))
	downgrade := startByHand(newer, "restart %s with the same %s as broker %d", brokersInTurn(newer), config.Protocol, old).
		asRetreat().
		withCaveat("Kafka doesn't support this once the newer protocol has changed stored data, such as topic ids")
	return []Plan{upgrade, downgrade}
}

// stopZombies returns steps that stop brokers that are running but unregistered, and restore their
// access to ZooKeeper. The steps cover only the brokers that p starts, and must run before p. A
// simulation wouldn't show the need for them, because it treats unregistered brokers as down.
func (adv *adviser) stopZombies(p Plan) Plan {
	var steps Plan
	for _, id := range p.Brokers(model.ActionStart, model.ActionStartEmpty) {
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
