package migrate

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/znode"
)

// This file chooses the steps of a rollback. It restarts the brokers in ZooKeeper mode, stops the KRaft
// controllers, resets the znodes, and then takes the migration flag off the brokers.

// rollBack returns the next steps of a rollback that is possible. There is at least one.
func (p planner) rollBack() Steps {
	inKRaftMode := p.brokerIDs(KRaftMode)
	switch {
	case p.has(CopySkipped):
		return p.afterSkippedCopy()

	case !p.kraftOwnsController() && len(inKRaftMode) > 0:
		return p.recallKRaftBrokers()

	// The way back must stay open while the nodes are restarted.
	case p.kraftOwnsController() && p.status.Controllers.has(Controller.lacksMigrationFlag):
		unflagged := p.status.Controllers.where(Controller.lacksMigrationFlag)
		steps := p.restoreFlags().adding(fmt.Sprintf("A failover to %s may finalize the migration", unflagged))
		return p.withRetreat(steps)

	case len(inKRaftMode) > 0 && !p.dualWriting:
		return p.afterTakeover() // a broker that is restarted would wait for a controller

	case len(inKRaftMode) > 0:
		return append(p.checkHiddenFlags(), firstOf(
			p.startDownControllers(), p.startDownBrokers(HybridMode), p.moveBroker(inKRaftMode[0], HybridMode))...)

	// The controllers should keep running until everything that the rollback needs is there.
	case p.dualWriting && len(p.brokers(Down)) > 0:
		return p.startDownBrokers(HybridMode)
	case p.LacksZooKeeperLogin:
		return inspect("the rollback works only with the brokers' ZooKeeper login, which kstate lacks: " +
			"pass --jaas or their certificate, and ask again")
	case p.dualWriting && len(p.status.UnsyncedBrokers) == 0:
		return p.afterFullISRs(p.resetZnodes())
	}
	return p.resetZnodes()
}

// afterFullISRs holds steps back while a broker that has just started catches up. If a replica has been behind
// for longer, it only puts a warning before them.
//
// A KRaft controller rewrites state znodes without raising the partition epoch, which in ZooKeeper mode is their
// version. So after a rollback, a leader's ISR changes can be rejected until it gets a new leader epoch.
// Kafka: KRaftMigrationZkWriter.handleTopicsSnapshot, KafkaController.tryProcessAlterPartition.
func (p planner) afterFullISRs(steps Steps) Steps {
	isCatchingUp := false
	count, example := p.countPartitions(func(_ string, partition *model.Partition) bool {
		if partition.Leadership == nil {
			return false
		}
		missing := model.Without(partition.Assignment.Replicas, partition.Leadership.ISR)
		isCatchingUp = isCatchingUp || slices.ContainsFunc(missing, p.Cluster.IsNewlyRegistered)
		return len(missing) > 0
	})

	const why = "after a rollback, a leader may be unable to extend an ISR until the partition's next election"
	short := fmt.Sprintf("%s, such as %s", text.Plural(count, "partition"), example)
	switch {
	case count == 0:
		return steps
	case isCatchingUp:
		return wait(fmt.Sprintf("wait for the full ISR of %s: %s", short, why))
	}
	return append(inspect("restore the full ISR of %s, if you can (see kstate audit): %s", short, why), steps...)
}

// checkHiddenFlags returns the step for controllers that don't reveal their migration flag, as happens
// if they reject kstate's certificate. It returns nil if there are none.
func (p planner) checkHiddenFlags() Steps {
	hidesFlag := func(c Controller) bool { return c.rejectsLogin() && c.Flag == nil && !c.Active }
	unchecked := p.status.Controllers.where(hidesFlag)
	if len(unchecked) == 0 {
		return nil
	}
	return inspect("make sure that the migration flag is set on %s, which kstate cannot see", unchecked)
}

// resetZnodes returns the steps that let a broker be the controller, and remove /migration.
func (p planner) resetZnodes() Steps {
	// A controller that runs would respond, or would at least have created /migration.
	wouldShow := len(p.status.Controllers) > 0 || p.mayBe(NotBegun)
	if wouldShow && !p.showsRunningController() {
		return p.runMigrateBack()
	}
	return append(p.stopControllers(), p.runMigrateBack()...)
}

func (p planner) runMigrateBack() Steps {
	command := []string{"kstate", "migrate", "back"}
	onlyCleansUp := p.mustRemoveMigrationZnode() && !p.has(StateEpochAbove)
	if onlyCleansUp {
		command = append(command, "--clean")
	}

	what := "run " + strings.Join(command, " ")
	if !onlyCleansUp && !p.status.nodes.brokersQueried {
		what += " with --bootstrap-server"
	}
	return Steps{{Action: ResetZnodes, Command: command, Text: what}}
}

// afterSkippedCopy returns the steps for controllers that know no topics, and so delete them from ZooKeeper.
// Kafka: KRaftMigrationZkWriter.handleTopicsSnapshot.
func (p planner) afterSkippedCopy() Steps {
	stop := p.stopControllers().adding("Do it now, and never start them with this log")
	if p.topicsAreGone() {
		return append(stop, inspect("restore the topics in ZooKeeper from a backup. "+
			"Restart no broker until then: it may delete the logs of topics that ZooKeeper lacks")...)
	}

	unusable := slices.Concat(p.brokerIDs(KRaftMode, Down), p.brokersShutDownByNewLog())
	slices.Sort(unusable)
	return append(stop.adding(finishFirst), p.rollBackWithoutControllers(unusable)...)
}

// brokersShutDownByNewLog returns the brokers that still respond, but are shutting down because the leader's log
// contradicts their copy. That takes them five minutes, for lack of a controller that knows them.
func (p planner) brokersShutDownByNewLog() []int32 {
	leader := p.Quorum.Leader
	if leader == nil || leader.Epoch < p.migration.KRaftMetadataEpoch {
		return nil // brokers ignore a leader of a lower epoch
	}
	return model.Without(p.brokerIDs(HybridMode), leader.Brokers)
}

// rollBackWithoutControllers returns the steps of a rollback for which no KRaft controller may be started.
// The given brokers come back first, because the next controller might elect uncleanly without them.
func (p planner) rollBackWithoutControllers(brokers []int32) Steps {
	if len(brokers) == 0 {
		return p.runMigrateBack()
	}
	const cost = "Without a controller, no check can allow that, and writes fail until the last step is done"
	return slices.Concat(killBrokers(brokers).adding(cost), startBrokers(brokers, HybridMode), p.runMigrateBack())
}

// afterRollback returns the next steps while some brokers still have the migration flag.
func (p planner) afterRollback() Steps {
	next := p.brokerIDs(HybridMode)[:1]
	restart := append(p.awaitNewController(), p.restartBrokers(next, ZooKeeperMode, "")...)
	return firstOf(p.startDownBrokers(ZooKeeperMode), p.afterFullISRs(restart))
}

// controllerReachTime is how long the controller after a rollback may need to reach every broker.
const controllerReachTime = time.Minute

const whyAwaitNewController = "a broker that has not heard from the new controller yet takes five minutes to stop"

// awaitNewController returns the step for the first minute after a possible rollback, or else nil. Until
// then, a broker may still ask the KRaft controllers for permission to stop. Kafka: KafkaServer.controlledShutdown.
func (p planner) awaitNewController() Steps {
	noneRestarted := len(p.brokers(ZooKeeperMode)) == 0
	age, known := p.Cluster.Age(p.modifiedAt(znode.ControllerPath))
	if !noneRestarted || !known || age >= controllerReachTime {
		return nil
	}

	seconds := int((controllerReachTime - age).Seconds()) + 1
	what := fmt.Sprintf("wait %d s before you restart a broker: %s", seconds, whyAwaitNewController)
	return Steps{{Action: Wait, Seconds: seconds, Text: what}}
}

// notesForRollback returns what `kstate migrate back` says about the steps that follow it.
func notesForRollback() []string {
	return []string{
		"afterwards, the brokers must lose the migration flag and the KRaft controller settings: " +
			"kstate migrate status names each step",
		"wait a minute before the first restart: " + whyAwaitNewController,
	}
}
