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
func (rp *remedyPlanner) unblock(f *finding.Finding) []Plan {
	ref := znode.ParsePath(f.Path)
	switch ref.Kind {
	case znode.PreferredReplicaElectionKind, znode.ReassignPartitionsKind:
		return rp.withdrawRequest(f)
	case znode.BrokerKind:
		return []Plan{correctRegistration(ref.Broker)}
	case znode.TopicKind:
		return rp.unblockTopic(ref.Topic)
	case znode.PartitionStateKind:
		return append(rp.unblockTopic(ref.Topic), rp.unblockPartitionState(ref.TopicPartition())...)
	}
	return nil
}

// unblockPartitionState returns plans that rewrite or remove tp's state znode, which is a startup blocker.
func (rp *remedyPlanner) unblockPartitionState(tp model.TopicPartition) []Plan {
	// The controller must not be moved until all the blockers are repaired.
	if len(rp.facts.StartupBlockers) > 1 {
		return []Plan{rp.removeState(tp)}
	}
	return []Plan{rp.writeStateBack(tp), rp.thenMoveController(rp.removeState(tp))}
}

// withdrawRequest returns a plan that deletes the election or reassignment request at f.Path. An
// active controller must be moved afterwards, or it will miss all later requests. A controller
// renews its watch on a deleted request znode only if it performed the deletion.
// Kafka: PreferredReplicaElectionHandler, PartitionReassignmentHandler.
func (rp *remedyPlanner) withdrawRequest(f *finding.Finding) []Plan {
	remove := rp.remove(f.Path)
	if rp.controllerStatus().Status != model.ControllerActive {
		return []Plan{remove}
	}

	removeAndMove := sequence(remove, moveController().withTextAppended(", or it will miss the next request"))
	needsOtherRepair := rp.repairBeforeFailover(removeAndMove).actions != nil
	if needsOtherRepair {
		return []Plan{remove.withCaveat("the controller will miss further requests there until you move it, " +
			"but fix the other findings first")}
	}
	return []Plan{removeAndMove}
}

// correctBlockers is a Proposer for znodes that prevent a controller from starting. As a last
// resort, it proposes correcting each znode by hand. It skips znodes for which remedyPlanner.unblock
// already returns a manual plan.
func correctBlockers(rp *remedyPlanner, findings []*finding.Finding) (proposals []Proposal) {
	for _, f := range findings {
		hasManualPlan := slices.ContainsFunc(rp.unblock(f), func(p Plan) bool { return !p.CanSimulate() })
		if f.Path != "" && !hasManualPlan {
			correct := rp.write("correct "+f.Path, f.Path, nil)
			proposals = append(proposals, Proposal{Plan: correct, For: f, LastResort: true})
		}
	}
	return proposals
}

// unblockTopic returns the plans for a topic whose znodes prevent a controller from starting.
func (rp *remedyPlanner) unblockTopic(name string) (plans []Plan) {
	if rp.unreadableTopic(name) != "" {
		plans = append(plans, rp.repairTopic(name))
	}
	if t := rp.view.Topic(name); t != nil && t.Reassigning > 0 {
		plans = append(plans, rp.eraseAllMoves(name))
	}

	// If the topic is being deleted anyway, remove what remains of it or let kstate take over.
	if rp.view.IsQueued(name) && rp.deleteEnabled() {
		paths := []string{znode.TopicPath(name), znode.TopicConfigPath(name), znode.DeleteTopicPath(name)}
		remaining := slices.DeleteFunc(paths, func(path string) bool { return !rp.lookup(path).Exists })
		takeControl := planOf(action{
			verb:    finding.ActionOther,
			words:   "make kstate the controller, since it can skip this topic",
			command: kstate("control --take-over --fix half-deleted-topics"),
		})
		plans = append(plans, rp.remove(remaining...), takeControl)
	}
	return plans
}

// MayMoveController reports whether the controller can be moved without any precautions, conditions
// or harmful side effects.
func (rp *remedyPlanner) MayMoveController() bool {
	plain := moveController()
	guarded := rp.WithPrecautions(plain)
	return len(guarded.actions) == len(plain.actions) && guarded.harm == finding.Harmless && guarded.condition == ""
}

// startController is a Proposer for a cluster without a controller. It proposes starting or
// restarting a broker, because every broker tries to become the controller at startup.
func (rp *remedyPlanner) startController([]*finding.Finding) []Proposal {
	proposals := slices.Clone(rp.startProposals())
	for _, restart := range rp.restartAny("which will then become the controller") {
		proposals = append(proposals, Proposal{Plan: restart, LastResort: true})
	}
	if proposals == nil {
		return []Proposal{{Plan: rp.startFirstBroker()}}
	}
	return proposals
}

// startFirstBroker returns a plan that starts any broker. If ZooKeeper is empty, it may have lost
// its data or be the wrong ensemble, so the plan also covers those cases. A broker with existing
// data would then exit with a cluster ID mismatch before it could become the controller.
// Kafka: KafkaServer.startup.
func (rp *remedyPlanner) startFirstBroker() Plan {
	startAny := manualStartStep(nil, "start a broker")
	if !rp.isEmpty() || rp.lookup(znode.ControllerEpochPath).Exists {
		return startAny
	}

	// The first broker that connects writes the cluster ID, so an ID shows that one has been here.
	restore := manualStep("correct zookeeper.connect or restore ZooKeeper's data")
	node, _ := rp.znodes.Znode(znode.ClusterIDPath)
	if clusterID, err := znode.DecodeClusterID(node.Path, node.Data); err == nil {
		compare := inspectionStep("compare cluster.id in their meta.properties with %s; they will exit if it differs", clusterID)
		restore = sequence(compare, restore).
			withCaveat("a broker has connected before, but none became the controller, " +
				"so this ZooKeeper may have lost its data or be the wrong one")
	} else {
		restore = restore.withTextAppended(" before any broker restarts").
			withCaveat("this ZooKeeper may have lost its data or be the wrong one")
	}
	restore = restore.withCaveat("do not delete meta.properties, or the brokers will start without their topics")

	return firstThatApplies(restore.withCondition("if the brokers have data"), startAny.withCondition("if the cluster is new"))
}

// continueMigration returns the next step of a migration to KRaft.
func continueMigration(rp *remedyPlanner, _ *finding.Finding) Plan {
	stage, _ := rp.migrationState()
	switch stage {
	case emptyMigrationZnode:
		return rp.remove(znode.MigrationPath).
			withTextAppended(" before you begin a migration to KRaft").
			withCaveat("kstate migrate check lists any other blockers")
	case awaitingBrokers:
		return manualStartStep(rp.view.Live(),
			"restart each broker with zookeeper.metadata.migration.enable=true and the address of the KRaft controllers")
	}
	return seeMigration()
}
