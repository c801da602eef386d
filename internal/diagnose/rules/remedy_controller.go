package rules

import (
	"slices"

	"kstate/model"
)

// unblock returns plans that repair or remove the znode at f.Path, which prevents a controller from starting.
func (adv *adviser) unblock(f *model.Finding) (plans []Plan) {
	ref := model.ParsePath(f.Path)
	switch ref.Kind {
	case model.PreferredReplicaElectionZnode, model.ReassignPartitionsZnode:
		return adv.withdrawRequest(f)
	case model.BrokerZnode:
		return []Plan{correctRegistration(ref.Broker)}
	case model.TopicZnode, model.PartitionStateZnode:
		plans = adv.unblockTopic(ref.Topic)
	}
	if ref.Kind != model.PartitionStateZnode {
		return plans
	}
	tp := ref.TopicPartition()
	if len(adv.facts.StartupBlockers) > 1 { // the controller must stay until all are repaired
		return append(plans, adv.removeState(tp))
	}
	return append(plans, adv.writeStateBack(tp), adv.thenReread(adv.removeState(tp)))
}

// withdrawRequest returns a plan that deletes the election or reassignment request at f.Path. An
// active controller must be moved afterwards, or it will miss all later requests. A controller
// renews its watch on a deleted request znode only if it performed the deletion.
// Kafka: PreferredReplicaElectionHandler, PartitionReassignmentHandler.
func (adv *adviser) withdrawRequest(f *model.Finding) []Plan {
	plan := adv.remove(f.Path)
	if adv.status().Status != model.ControllerActive {
		return []Plan{plan}
	}
	whole := then(plan, moveController().adding(", or it will miss the next request"))
	if adv.beforeNextController(whole).actions != nil {
		return []Plan{plan.noting("the controller will miss further requests there until you move it, but fix the other findings first")}
	}
	return []Plan{whole}
}

// correctBlockers is a Proposer for znodes that prevent a controller from starting. As a last
// resort, it proposes correcting each znode by hand. It skips znodes for which adviser.unblock
// already returns a manual plan.
func correctBlockers(adv *adviser, same []*model.Finding) (out []Proposal) {
	for _, f := range same {
		byHand := slices.ContainsFunc(adv.unblock(f), func(p Plan) bool { return !p.Triable() })
		if f.Path != "" && !byHand {
			out = append(out, Proposal{Plan: adv.write("correct "+f.Path, f.Path, nil), For: f, LastResort: true})
		}
	}
	return out
}

func (adv *adviser) unblockTopic(name string) (plans []Plan) {
	if adv.unreadableTopic(name) != "" {
		plans = append(plans, adv.repairTopic(name))
	}
	if t := adv.view.Topic(name); t != nil && t.Reassigning > 0 {
		plans = append(plans, adv.withoutAnyMove(name))
	}
	if adv.view.IsQueued(name) && adv.deleteEnabled() {
		rest := slices.DeleteFunc([]string{model.TopicPath(name), model.TopicConfigPath(name), model.DeleteTopicPath(name)},
			func(path string) bool { return !adv.lookup(path).Exists })
		control := action{verb: model.ActionOther, words: "make kstate the controller, " +
			"since it can skip this topic", command: kstate("control --fix half-deleted-topics")}
		plans = append(plans, adv.remove(rest...), planOf(control))
	}
	return plans
}

// MayMoveController reports whether the controller can be moved without any precautions, conditions
// or harmful side effects.
func (adv *adviser) MayMoveController() bool {
	plain := moveController()
	guarded := adv.WithPrecautions(plain)
	return len(guarded.actions) == len(plain.actions) && guarded.harm == model.Harmless && guarded.condition == ""
}

// startController is a Proposer for a cluster without a controller. It proposes starting or
// restarting a broker, because every broker tries to become the controller at startup.
func (adv *adviser) startController([]*model.Finding) []Proposal {
	out := slices.Clone(adv.starts())
	for _, restart := range adv.restartAny("which will then become the controller") {
		out = append(out, Proposal{Plan: restart, LastResort: true})
	}
	if out == nil {
		return []Proposal{{Plan: adv.startFirstBroker()}}
	}
	return out
}

// startFirstBroker returns a plan that starts any broker. If ZooKeeper is empty, it may have lost
// its data or be the wrong ensemble, so the plan also covers those cases. A broker with existing
// data would then exit with a cluster ID mismatch before it could become the controller.
// Kafka: KafkaServer.startup.
func (adv *adviser) startFirstBroker() Plan {
	plan := startByHand(nil, "start a broker")
	if !adv.isEmpty() || adv.lookup(model.ControllerEpochPath).Exists {
		return plan
	}
	restore := byHand("correct zookeeper.connect or restore ZooKeeper's data")
	z, _ := adv.znodes.Znode(model.ClusterIDPath)
	if id, err := model.DecodeClusterID(z.Path, z.Data); err == nil {
		restore = then(look("compare cluster.id in their meta.properties with %s; they will exit if it differs", id), restore).
			noting("a broker has connected before, but none became the controller, so this ZooKeeper may have lost its data or be the wrong one")
	} else {
		restore = restore.adding(" before any broker restarts").noting("this ZooKeeper may have lost its data or be the wrong one")
	}
	restore = restore.noting("do not delete meta.properties, or the brokers will start without their topics")
	return firstCase(restore.when("if the brokers have data"), plan.when("if the cluster is new"))
}

func continueMigration(adv *adviser, _ *model.Finding) Plan {
	switch stage, _ := adv.migrationState(); stage {
	case emptyMigrationZnode:
		return adv.remove(model.MigrationPath).adding(" before you begin a migration to KRaft").noting("kstate migrate check lists any other blockers")
	case awaitingBrokers:
		return startByHand(adv.view.Live(), "restart each broker with zookeeper.metadata.migration.enable=true and the address of the KRaft controllers")
	}
	return seeMigration()
}
