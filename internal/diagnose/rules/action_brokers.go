package rules

import (
	"fmt"
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file builds the plans that start, stop and wait for brokers. An action's changes are what kstate
// applies to a simulated cluster to test the plan, and its dashboardCommands let the dashboard carry it out.

// Values of finding.Change.Do that act on a simulated broker.
const (
	brokerUp        = "broker_up"
	brokerDown      = "broker_down"
	diskLost        = "lose_disk"
	logsRemoved     = "remove_logs"
	replicasCatchUp = "catch_up"
)

// changesOnBrokers returns simulated changes that apply the given events, such as brokerDown and brokerUp, to one
// broker after another.
func changesOnBrokers(ids []int32, events ...string) []finding.Change {
	var changes []finding.Change
	for _, id := range ids {
		for _, event := range events {
			changes = append(changes, finding.Change{Do: event, Broker: id})
		}
	}
	return changes
}

// start returns a plan that starts the given brokers without any precautions. To start them safely,
// use remedyPlanner.startSafely, which chooses the order and adds preconditions.
func start(ids ...int32) Plan {
	var starts []command.Command
	for _, id := range ids {
		starts = append(starts, command.StartBroker{Broker: id})
	}
	return planOf(action{
		kind:              StartBroker,
		verb:              finding.ActionStart,
		description:       "start " + model.NameBrokers(ids),
		brokers:           ids,
		dashboardCommands: starts,
		changes:           changesOnBrokers(ids, brokerUp),
	})
}

// startEmpty returns a plan that starts the given brokers with empty disks. To the controller, this
// looks like a normal start. If one of the brokers was a partition's last in-sync replica, it will
// therefore become the leader with an empty log.
func startEmpty(ids ...int32) Plan {
	description := fmt.Sprintf("start %s with empty disks", model.NameBrokers(ids))
	if len(ids) == 1 {
		description = fmt.Sprintf("start an empty broker with id %d", ids[0])
	}
	plan := planOf(action{
		kind:        StartEmptyBroker,
		verb:        finding.ActionStartEmpty,
		description: description,
		brokers:     ids,
		changes:     append(changesOnBrokers(ids, diskLost), changesOnBrokers(ids, brokerUp)...),
	})

	hasGeneratedID := slices.Max(ids) > lastStaticID // the default of reserved.broker.max.id
	if hasGeneratedID {
		return plan.withCaveat("a generated id is kept in meta.properties. " +
			"If that file is missing, set broker.id to that id and set broker.id.generation.enable=false")
	}
	return plan
}

// restart returns a plan that restarts the given brokers one at a time.
func (ab *actionBuilder) restart(ids ...int32) Plan {
	var restarts []command.Command
	for _, id := range ids {
		restarts = append(restarts, command.RestartBroker{Broker: id})
	}

	// Restarting the controller's broker also causes a controller failover.
	changes := changesOnBrokers(ids, brokerDown, brokerUp)
	if slices.Contains(ids, ab.controllerStatus().ID) {
		changes = append(changes, moveController().Changes()...)
	}

	return planOf(action{
		kind:              RestartBroker,
		verb:              finding.ActionRestart,
		description:       text.Pluralf(len(ids), "restart %s", "restart %s one at a time", model.NameBrokers(ids)),
		brokers:           ids,
		dashboardCommands: restarts,
		changes:           changes,
	})
}

// manualStartStep returns a plan for a manual step that starts or restarts the given brokers. The
// format string and args describe the step. If ids is nil, the operator chooses the brokers.
func manualStartStep(ids []int32, format string, args ...any) Plan {
	return planOf(action{
		verb:         finding.ActionOther,
		description:  fmt.Sprintf(format, args...),
		brokers:      ids,
		startsByHand: true,
	})
}

// stop returns a plan that shuts a broker down. It is not simulated.
func stop(id int32) Plan {
	return planOf(action{
		verb:        finding.ActionStop,
		description: fmt.Sprintf("stop broker %d", id),
		brokers:     []int32{id},
	})
}

// kill returns a plan that ends the brokers' processes at once, without a controlled shutdown.
func kill(ids ...int32) Plan {
	return planOf(action{verb: finding.ActionStop, description: "kill -9 " + model.NameBrokers(ids), brokers: ids})
}

// moveController returns a plan that forces a controller election by deleting /controller.
func moveController() Plan {
	return planOf(action{
		kind:              MoveController,
		verb:              finding.ActionRun,
		description:       "move the controller to another broker",
		command:           kstate("controller move"),
		dashboardCommands: []command.Command{command.MoveController{}},
		changes:           []finding.Change{{Do: znodeDeleted, Path: znode.ControllerPath}},
	})
}

// awaitSync returns a plan of the given kind that waits for the brokers to catch up. Simulating it shows what
// happens once they are in sync, but doesn't prove that they will get there.
func awaitSync(kind finding.RemedyKind, ids ...int32) Plan {
	return planOf(action{
		kind:        kind,
		verb:        finding.ActionWait,
		description: fmt.Sprintf("wait for %s to catch up", model.NameBrokers(ids)),
		brokers:     ids,
		changes:     changesOnBrokers(ids, replicasCatchUp),
	})
}

// awaitSyncUnsimulated is like awaitSync, but its plan is not simulated.
func awaitSyncUnsimulated(ids ...int32) Plan {
	return awaitSync(AwaitReplica, ids...).withoutSimulation()
}

// repairNetwork returns a plan to repair the connections between the given brokers, or all of a
// broker's connections if only one is given. It ignores negative IDs, such as that of an absent controller.
func repairNetwork(description string, ids ...int32) Plan {
	brokers := slices.DeleteFunc(model.Distinct(ids), func(id int32) bool { return id < 0 })
	return planOf(action{verb: finding.ActionRepairNetwork, description: description, brokers: brokers})
}
