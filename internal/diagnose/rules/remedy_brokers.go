package rules

import (
	"fmt"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/model"
)

// recallForeigners is what a plan needs first if it starts brokers that have joined another cluster.
func (adv *adviser) recallForeigners(p Plan) (first Plan) {
	for _, id := range p.Brokers(model.ActionStart, model.ActionStartEmpty) {
		if adv.runsElsewhere(id) != "" {
			first = then(first, stop(id), byHand("give broker %d the zookeeper.connect of this cluster", id)).
				noting("it exits while a meta.properties in its log.dirs has the id of the other cluster")
		}
	}
	return first
}

func (adv *adviser) addressCause(a localAddress) model.Cause {
	return model.Cause{What: string(AddressNotRoutable), Subject: a.String(), Holds: true, BlockedBy: []string{because(a.broker)},
		Evidence: []model.Evidence{adv.registration(a.broker, adv.view.Broker(a.broker))},
		Resumes:  adv.hints(correctAddress(a.broker))}
}

func (adv *adviser) updateStale(f *model.Finding) (plans []Plan) {
	controller, id := adv.status().ID, *f.Broker
	switch {
	case adv.outruns(controller, id):
		return adv.matchProtocols(id)
	case adv.ignoredByAll() != nil:
		for _, p := range adv.makeControllerHeard() {
			plans = append(plans, p.withoutTrial()) // a copy's brokers remember no epoch
		}
		return plans
	case adv.epochIsTooLow() || adv.epochWasReset(): // brokers that have restarted since accept any epoch
		plans = append(plans, then(adv.findCauseAtController(id, "a controller epoch that is too low, or else "+connectionFaults), adv.raiseEpoch()).withoutTrial())
	}
	repair := repairNetwork(fmt.Sprintf("remove that cause, so that the controller (broker %d) reaches broker %d, which then catches up by itself", controller, id), controller, id)
	if adv.mayBeBusy(id) {
		pause := wait(fmt.Sprintf("wait half a minute, because broker %d may only be busy", id))
		find := adv.findCauseAtController(id, connectionFaults).adding(" if it is still behind")
		return append(plans, then(pause, find, repair).noting("until then, run no election towards it"))
	}
	return append(plans,
		then(adv.findCauseAtController(id, connectionFaults), repair).noting("until then, run no election towards it"),
		stop(id).adding(" if that takes long, so that other replicas lead").asRetreat())
}

// reachListener begins with the process: a broker that has crashed stays registered until its session ends.
func (adv *adviser) reachListener(f *model.Finding) []Plan {
	id := *f.Broker
	switch {
	case adv.stopped(id):
		check := byHand("check the process of broker %d at %s; if it is dead, the controller elects other leaders when its ZooKeeper session ends", id, f.Address)
		return []Plan{then(check, readLogs("see in its server.log why it has stopped", serverLog))}
	case adv.hungOrFirewalled(id):
		check := look("on the host of broker %d, run ss -ltn: if Recv-Q has reached Send-Q for the port of %s, its listen backlog is full, and it is hung", id, f.Address)
		hung := readLogs("if it is hung, find the cause in its server.log (a long garbage collection, a hanging disk, or a lack of heap or file descriptors)", serverLog)
		return []Plan{then(check, hung, repairNetwork(fmt.Sprintf("if not, or if its host does not answer, repair the network path to broker %d", id), id))}
	case adv.answer(id).Contact == state.Rejected:
		causes := "the certificate, the authentication or the connection limits of listener " + f.Listener
		return []Plan{then(findCause(id, causes, serverLog), byHand("remove that cause: other brokers accept the same client configuration"))}
	}
	check := readLogs(fmt.Sprintf("check the process of broker %d: it may have died, and its server.log may say why", id), serverLog)
	repair := repairNetwork(fmt.Sprintf("if it runs, open the network path to broker %d, or correct %s in its advertised.listeners", id, f.Listener), id)
	return []Plan{
		then(check, repair),
		wait(fmt.Sprintf("if broker %d has just died, wait until its ZooKeeper session ends; the controller then elects other leaders", id)),
	}
}

func (adv *adviser) finishShutdown(f *model.Finding) []Plan {
	id := *f.Broker
	waiting := planOf(action{verb: model.ActionWait, words: fmt.Sprintf("wait until broker %d has stopped, and start it again", id), startsByHand: true})
	if kept := adv.cannotHandOver(id); kept != nil {
		waiting = waiting.noting("it stops after controlled.shutdown.max.retries; unless a follower has caught up by then, that takes " +
			NamePartitions(kept) + " offline")
	}
	progress := readLogs(fmt.Sprintf("see in the server.log of broker %d how far it has come", id), serverLog)
	force := adv.restart(id).adding(" by force if that shows no progress; it then has to recover its logs")
	plans := []Plan{waiting, then(progress, force).withoutTrial()}
	if adv.znodes.ShuttingDown(id) == state.Undecided {
		find := findCause(id, "a failed log directory, or another fatal error", serverLog)
		plans = append(plans, then(find, byHand("remove that cause first")).when("if nobody has stopped it"))
	}
	return plans
}

func (adv *adviser) steadyReplicas(f *model.Finding) Plan {
	const caution = "do not elect these replicas until they stay in sync"
	switch leader, others := adv.droppedBy(*f.Broker, adv.flappingReplicas()); {
	case len(others) > 0:
		return then(examineLeader(leader), byHand("remove that cause; "+caution))
	case leader != model.NoLeader:
		return byHand("check the disks of broker %d, its network, and the load of the leader, broker %d; "+caution, *f.Broker, leader)
	}
	return byHand("check its disks, its network and the load of its leaders; " + caution)
}

// anyFlaps tells that a change of all leaders might elect what flaps.
func (adv *adviser) anyFlaps() bool {
	flaps := adv.znodes.Flaps()
	return len(flaps.Registrations)+len(flaps.ISRExits) > 0
}

// awaitStart is for a broker that does not answer. It registers before it handles requests.
// Kafka: KafkaServer.startup.
func (adv *adviser) awaitStart(f *model.Finding) []Plan {
	if !adv.isStarting(*f.Broker) {
		return nil
	}
	return []Plan{waitForStart(*f.Broker)}
}

func waitForStart(id int32) Plan {
	return wait(fmt.Sprintf("wait a minute: broker %d has only just registered, and may still be starting", id))
}

func (adv *adviser) matchProtocols(old int32) []Plan {
	newer := adv.tooNewFor(old)
	return []Plan{
		startByHand([]int32{old}, "upgrade broker %d to the release of %s, and restart it", old, brokers(newer)),
		startByHand(newer, "restart %s with the %s of broker %d", inTurn(newer), config.Protocol, old).asRetreat().
			noting("Kafka does not support that once the newer protocol has changed what is stored, as with topic ids"),
	}
}

// stopZombies is what a plan needs first if it starts brokers that are running. To a copy they are down already.
func (adv *adviser) stopZombies(p Plan) (first Plan) {
	for _, id := range p.Brokers(model.ActionStart, model.ActionStartEmpty) {
		if adv.isZombie(id) {
			find := findCause(id, "the network to ZooKeeper, its login there, or long garbage collections", serverLog)
			first = then(first, stop(id), find, repairNetwork(fmt.Sprintf("make sure that broker %d can reach ZooKeeper", id), id)).
				noting("where another broker leads by now, it drops what it has accepted with acks=1 since")
		}
	}
	return first
}
