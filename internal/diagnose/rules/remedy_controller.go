package rules

import (
	"slices"

	"kstate/model/finding"
	"kstate/model/znode"
)

// This file has the remedies for a cluster that has no controller. Those for a znode that keeps a
// controller from starting are in remedy_startup_blockers.go.

// startController is a Proposer for a cluster without a controller. It proposes starting or
// restarting a broker, because every broker tries to become the controller at startup.
func (rp *remedyPlanner) startController([]*finding.Finding) []Proposal {
	// Prefer starting a broker that is down. The list is cached, so it must not be changed in place.
	proposals := slices.Clone(rp.startProposals())

	// "restart broker 1, which will then become the controller"
	for _, restart := range rp.restartAnyBroker("which will then become the controller") {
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
	startAny := manualStartStep(nil, "start a broker") // nil, because no broker's ID is known

	// The first controller creates /controller_epoch.
	looksUnused := rp.hasNoBrokersOrTopics() && !rp.lookupZnode(znode.ControllerEpochPath).Exists
	if !looksUnused {
		return startAny
	}

	restore := rp.restoreEmptyZooKeeper().
		withCaveat("do not delete meta.properties, or the brokers will start without their topics")
	return firstThatApplies(
		restore.withCondition("if the brokers have data"),
		startAny.withCondition("if the cluster is new"),
	)
}

// restoreEmptyZooKeeper returns the plan for brokers that have data, although ZooKeeper has no
// brokers and no topics.
func (rp *remedyPlanner) restoreEmptyZooKeeper() Plan {
	// The first broker that connects writes the cluster ID. Without a valid one, assume that none has.
	node, _ := rp.znodes.Znode(znode.ClusterIDPath)
	clusterID, err := znode.DecodeClusterID(node.Path, node.Data)
	if err != nil {
		return manualStep("correct zookeeper.connect or restore ZooKeeper's data before any broker restarts").
			withCaveat("this ZooKeeper may have lost its data or be the wrong one")
	}

	compare := inspectionStep("compare cluster.id in their meta.properties with %s; they will exit if it differs",
		clusterID)
	restore := manualStep("correct zookeeper.connect or restore ZooKeeper's data")
	return sequence(compare, restore).
		withCaveat("a broker has connected before, but none became the controller, " +
			"so this ZooKeeper may have lost its data or be the wrong one")
}
