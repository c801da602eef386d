package rules

import (
	"slices"

	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file has the remedies for a cluster that has no controller, or in which a new one would fail
// to start. A new controller reads the brokers, topics and pending requests from ZooKeeper, so one
// bad znode can stop it. Such a znode is called a startup blocker.

// unblock returns plans that repair or remove the znode at f.Path, which prevents a controller from starting.
func (adv *adviser) unblock(f *finding.Finding) []Plan {
	ref := znode.ParsePath(f.Path)
	switch ref.Kind {
	case znode.PreferredReplicaElectionKind, znode.ReassignPartitionsKind:
		return adv.withdrawRequest(f)
	case znode.BrokerKind:
		return []Plan{correctRegistration(ref.Broker)}
	case znode.TopicKind:
		return adv.unblockTopic(ref.Topic)
	case znode.PartitionStateKind:
		return append(adv.unblockTopic(ref.Topic), adv.unblockPartitionState(ref.TopicPartition())...)
	}
	return nil
}

// unblockPartitionState returns plans that rewrite or remove tp's state znode, which is a startup blocker.
func (adv *adviser) unblockPartitionState(tp model.TopicPartition) []Plan {
	// The controller must not be moved until all the blockers are repaired.
	if len(adv.facts.StartupBlockers) > 1 {
		return []Plan{adv.removeState(tp)}
	}
	return []Plan{adv.writeStateBack(tp), adv.thenMoveController(adv.removeState(tp))}
}

// withdrawRequest returns a plan that deletes the election or reassignment request at f.Path. An
// active controller must be moved afterwards, or it will miss all later requests. A controller
// renews its watch on a deleted request znode only if it performed the deletion.
// Kafka: PreferredReplicaElectionHandler, PartitionReassignmentHandler.
func (adv *adviser) withdrawRequest(f *finding.Finding) []Plan {
	remove := adv.remove(f.Path)
	if adv.controllerStatus().Status != model.ControllerActive {
		return []Plan{remove}
	}

	removeAndMove := then(remove, moveController().withTextAppended(", or it will miss the next request"))
	needsOtherRepair := adv.repairBeforeFailover(removeAndMove).actions != nil
	if needsOtherRepair {
		return []Plan{remove.withCaveat("the controller will miss further requests there until you move it, " +
			"but fix the other findings first")}
	}
	return []Plan{removeAndMove}
}

// correctBlockers is a Proposer for znodes that prevent a controller from starting. As a last
// resort, it proposes correcting each znode by hand. It skips znodes for which adviser.unblock
// already returns a manual plan.
func correctBlockers(adv *adviser, findings []*finding.Finding) (proposals []Proposal) {
	for _, f := range findings {
		hasManualPlan := slices.ContainsFunc(adv.unblock(f), func(p Plan) bool { return !p.Triable() })
		if f.Path != "" && !hasManualPlan {
			correct := adv.write("correct "+f.Path, f.Path, nil)
			proposals = append(proposals, Proposal{Plan: correct, For: f, LastResort: true})
		}
	}
	return proposals
}

// unblockTopic returns the plans for a topic whose znodes prevent a controller from starting.
func (adv *adviser) unblockTopic(name string) (plans []Plan) {
	if adv.unreadableTopic(name) != "" {
		plans = append(plans, adv.repairTopic(name))
	}
	if t := adv.view.Topic(name); t != nil && t.Reassigning > 0 {
		plans = append(plans, adv.eraseAllMoves(name))
	}

	// If the topic is being deleted anyway, remove what remains of it or let kstate take over.
	if adv.view.IsQueued(name) && adv.deleteEnabled() {
		paths := []string{znode.TopicPath(name), znode.TopicConfigPath(name), znode.DeleteTopicPath(name)}
		remaining := slices.DeleteFunc(paths, func(path string) bool { return !adv.lookup(path).Exists })
		takeControl := planOf(action{
			verb:    finding.ActionOther,
			words:   "make kstate the controller, since it can skip this topic",
			command: kstate("control --take-over --fix half-deleted-topics"),
		})
		plans = append(plans, adv.remove(remaining...), takeControl)
	}
	return plans
}

// MayMoveController reports whether the controller can be moved without any precautions, conditions
// or harmful side effects.
func (adv *adviser) MayMoveController() bool {
	plain := moveController()
	guarded := adv.WithPrecautions(plain)
	return len(guarded.actions) == len(plain.actions) && guarded.harm == finding.Harmless && guarded.condition == ""
}

// startController is a Proposer for a cluster without a controller. It proposes starting or
// restarting a broker, because every broker tries to become the controller at startup.
func (adv *adviser) startController([]*finding.Finding) []Proposal {
	proposals := slices.Clone(adv.startProposals())
	for _, restart := range adv.restartAny("which will then become the controller") {
		proposals = append(proposals, Proposal{Plan: restart, LastResort: true})
	}
	if proposals == nil {
		return []Proposal{{Plan: adv.startFirstBroker()}}
	}
	return proposals
}

// startFirstBroker returns a plan that starts any broker. If ZooKeeper is empty, it may have lost
// its data or be the wrong ensemble, so the plan also covers those cases. A broker with existing
// data would then exit with a cluster ID mismatch before it could become the controller.
// Kafka: KafkaServer.startup.
func (adv *adviser) startFirstBroker() Plan {
	startAny := startByHand(nil, "start a broker")
	if !adv.isEmpty() || adv.lookup(znode.ControllerEpochPath).Exists {
		return startAny
	}

	// The first broker that connects writes the cluster ID, so an ID shows that one has been here.
	restore := byHand("correct zookeeper.connect or restore ZooKeeper's data")
	node, _ := adv.znodes.Znode(znode.ClusterIDPath)
	if clusterID, err := znode.DecodeClusterID(node.Path, node.Data); err == nil {
		compare := look("compare cluster.id in their meta.properties with %s; they will exit if it differs", clusterID)
		restore = then(compare, restore).
			withCaveat("a broker has connected before, but none became the controller, " +
				"so this ZooKeeper may have lost its data or be the wrong one")
	} else {
		restore = restore.withTextAppended(" before any broker restarts").
			withCaveat("this ZooKeeper may have lost its data or be the wrong one")
	}
	restore = restore.withCaveat("do not delete meta.properties, or the brokers will start without their topics")

	return firstCase(restore.when("if the brokers have data"), startAny.when("if the cluster is new"))
}

// continueMigration returns the next step of a migration to KRaft.
func continueMigration(adv *adviser, _ *finding.Finding) Plan {
	stage, _ := adv.migrationState()
	switch stage {
	case emptyMigrationZnode:
		return adv.remove(znode.MigrationPath).
			withTextAppended(" before you begin a migration to KRaft").
			withCaveat("kstate migrate check lists any other blockers")
	case awaitingBrokers:
		return startByHand(adv.view.Live(),
			"restart each broker with zookeeper.metadata.migration.enable=true and the address of the KRaft controllers")
	}
	return seeMigration()
}
