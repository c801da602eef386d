package admin

import (
	"fmt"
	"math"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/znode"
	"kstate/zkwatch"
)

// This file checks whether a migration to KRaft may be rolled back, or cleaned up after. Each check states a
// precondition and what was found. A failed check refuses the plan.

// checkRollback checks the preconditions of the given steps.
func (d *draft) checkRollback(m Migration, steps rollbackSteps, opt RollbackOptions) {
	if steps.hasWork() && !opt.AcceptDataLoss {
		d.checkKRaftIsProvenAbsent(m)
	} else {
		d.checkKRaftIsAbsent(m)
	}
	d.checkTopicsHaveTheirIDs(m.TopicsWithoutID)
	if steps.forcesElection {
		d.checkCanRaiseEpoch(steps.highestEpoch)
	}
}

const kraftAbsentCheckName = "no KRaft controller and no broker in KRaft mode is in the way"

// checkKRaftIsAbsent refuses the plan if kstate has found an obstacle, such as a running KRaft controller.
func (d *draft) checkKRaftIsAbsent(m Migration) {
	switch {
	case m.Obstacle != "":
		d.refuse(kraftAbsentCheckName, "%s", m.Obstacle)
	case m.Unverified != "":
		d.pass(kraftAbsentCheckName, "none was found, but kstate has no controller address to query")
	default:
		d.pass(kraftAbsentCheckName, "none was found")
	}
}

// checkKRaftIsProvenAbsent also refuses the plan if kstate can't rule out a running KRaft controller, which would
// take over again. The operator may vouch for that instead, because the cluster can be without a controller
// until the rollback is written.
func (d *draft) checkKRaftIsProvenAbsent(m Migration) {
	if m.Obstacle == "" && m.Unverified != "" {
		d.refuse(kraftAbsentCheckName,
			"%s. If you are sure that all of them are stopped, pass --accept-data-loss", m.Unverified)
		return
	}
	d.checkKRaftIsAbsent(m)
}

func (d *draft) checkTopicsHaveTheirIDs(topicsWithoutID []string) {
	const precondition = "no topic would be emptied"
	if len(topicsWithoutID) > 0 {
		d.refuse(precondition, "%s", describeLostTopicIDs(topicsWithoutID))
	} else {
		d.pass(precondition, "each has its id")
	}
}

// describeLostTopicIDs explains why no controller may be elected while these topics lack their IDs.
func describeLostTopicIDs(topics []string) string {
	return fmt.Sprintf("these topics have lost their id: %s. The next controller would generate one, "+
		"and the brokers would refuse to serve the topic. Write the old id back first, "+
		"as topic_id in the znode below %s: kafka-topics.sh --describe shows it",
		text.FirstOf(topics, maxNamesShown, ", "), znode.TopicsPath)
}

// checkCanRaiseEpoch checks that kstate can write a controller epoch above the highest one.
func (d *draft) checkCanRaiseEpoch(highest int32) {
	// Check the permission now, because a failure later would leave the cluster without a controller.
	if _, isLive := d.planner.Znodes.(*zkwatch.Conn); isLive {
		grants := d.readACL(znode.ControllerEpochPath)
		if why := d.planner.Settings.explainDenial(grants, "write"); why != "" {
			d.refuse("kstate may write to ZooKeeper", "%s", why)
		}
	}

	const increments = 2 // kstate adds 1, and so does the next controller
	if highest > math.MaxInt32-increments {
		d.refuse("the controller's epoch can be raised",
			"the highest epoch is %d, and Kafka can't count further. Correct it in %s, %s, %s or the state of a partition",
			highest, znode.ControllerEpochPath, znode.ControllerPath, znode.MigrationPath)
	}
}

// checkControllerBelongsToBrokers refuses a cleanup unless a broker is the controller, or is free to become it.
func (d *draft) checkControllerBelongsToBrokers(controller model.Znode) {
	const precondition = "a broker is the controller"
	owner, err := znode.DecodeControllerRegistration(controller.Path, controller.Data)
	switch {
	case controller.Missing:
		d.pass(precondition, "there is no controller at the moment")
	case err != nil:
		d.refuse(precondition, "%s names no broker; omit --clean", controller.Path)
	case owner.IsKRaft():
		d.refuse(precondition, "%s belongs to KRaft controller %d; omit --clean", controller.Path, owner.Broker)
	default:
		d.pass(precondition, "it is broker %d", owner.Broker)
	}
}
