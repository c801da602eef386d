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

// This file builds the plans that start, stop and repair brokers.

// Values of finding.Change.Do that act on a simulated broker.
const (
	brokerUp        = "broker_up"
	brokerDown      = "broker_down"
	diskLost        = "lose_disk"
	logsRemoved     = "remove_logs"
	replicasCatchUp = "catch_up"
)

// changesOnBrokers returns simulated changes that perform the given steps on each broker in ids. All the
// steps for one broker come before those for the next.
func changesOnBrokers(ids []int32, steps ...string) (list []finding.Change) {
	for _, id := range ids {
		for _, step := range steps {
			list = append(list, finding.Change{Do: step, Broker: id})
		}
	}
	return list
}

// start returns a plan that starts the given brokers without any precautions. To start them safely,
// use remedyPlanner.bringBack, which chooses the order and adds preconditions.
func start(ids ...int32) Plan {
	a := action{
		kind:    StartBroker,
		verb:    finding.ActionStart,
		words:   "start " + model.NameBrokers(ids),
		brokers: ids,
		changes: changesOnBrokers(ids, brokerUp),
	}
	for _, id := range ids {
		a.dashboardCommands = append(a.dashboardCommands, command.StartBroker{Broker: id})
	}
	return planOf(a)
}

// startEmpty returns a plan that starts the given brokers with empty disks. To the controller, this
// looks like a normal start. If one of the brokers was a partition's last in-sync replica, it will
// therefore become the leader with an empty log.
func startEmpty(ids ...int32) Plan {
	words := singularOrPlural(ids,
		fmt.Sprintf("start an empty broker with id %d", ids[0]),
		"start "+model.NameBrokers(ids)+" with empty disks")
	plan := planOf(action{
		kind:    StartEmptyBroker,
		verb:    finding.ActionStartEmpty,
		words:   words,
		brokers: ids,
		changes: append(changesOnBrokers(ids, diskLost), changesOnBrokers(ids, brokerUp)...),
	})

	hasGeneratedID := slices.Max(ids) > lastStaticID
	if hasGeneratedID {
		return plan.withCaveat("a generated id is kept in meta.properties. If that file is missing, set broker.id to that id and " +
			"set broker.id.generation.enable=false")
	}
	return plan
}

// restart returns a plan that restarts the given brokers one at a time.
func (ab *actionBuilder) restart(ids ...int32) Plan {
	a := action{
		kind:    RestartBroker,
		verb:    finding.ActionRestart,
		words:   "restart " + brokersInTurn(ids),
		brokers: ids,
		changes: changesOnBrokers(ids, brokerDown, brokerUp),
	}
	for _, id := range ids {
		a.dashboardCommands = append(a.dashboardCommands, command.RestartBroker{Broker: id})
	}

	// Restarting the controller's broker also causes a controller failover.
	controller := ab.controllerStatus().ID
	if slices.Contains(ids, controller) {
		a.changes = append(a.changes, moveController().Changes()...)
	}
	return planOf(a)
}

// manualStartStep returns a plan for a manual step that starts or restarts the given brokers. The
// format string and args describe the step. If ids is nil, the operator chooses the brokers.
func manualStartStep(ids []int32, format string, args ...any) Plan {
	return planOf(action{
		verb:         finding.ActionOther,
		words:        fmt.Sprintf(format, args...),
		brokers:      ids,
		startsByHand: true,
	})
}

func stop(id int32) Plan {
	return planOf(action{verb: finding.ActionStop, words: fmt.Sprintf("stop broker %d", id), brokers: []int32{id}})
}

// kill returns a plan that ends the brokers' processes without letting them run on.
func kill(ids ...int32) Plan {
	return planOf(action{verb: finding.ActionStop, words: "kill -9 " + model.NameBrokers(ids), brokers: ids})
}

// moveController returns a plan that forces a controller election by deleting /controller.
func moveController() Plan {
	return planOf(action{
		kind:              MoveController,
		verb:              finding.ActionRun,
		words:             "move the controller to another broker",
		command:           kstate("controller move"),
		dashboardCommands: []command.Command{command.MoveController{}},
		changes:           []finding.Change{{Do: znodeDeleted, Path: znode.ControllerPath}},
	})
}

// awaitSync returns a plan that waits for the given brokers to catch up. Simulating it shows what
// happens once they are in sync, but doesn't prove that they will get there.
func awaitSync(kind finding.RemedyKind, ids ...int32) Plan {
	return planOf(action{
		kind:    kind,
		verb:    finding.ActionWait,
		words:   "wait for " + model.NameBrokers(ids) + " to catch up",
		brokers: ids,
		changes: changesOnBrokers(ids, replicasCatchUp),
	})
}

// waitFor is like awaitSync, but its plan is not simulated.
func waitFor(ids ...int32) Plan { return awaitSync(AwaitReplica, ids...).withoutSimulation() }

// repairNetwork returns a plan to repair the connections between the given brokers, or all of a
// broker's connections if only one is given.
func repairNetwork(words string, ids ...int32) Plan {
	ids = slices.DeleteFunc(model.Distinct(ids), func(id int32) bool { return id < 0 })
	return planOf(action{verb: finding.ActionRepairNetwork, words: words, brokers: ids})
}

// repairDir returns a plan to fix a broker's failed log directory. Its description begins with how.
// The plan can't be simulated, because a simulated broker can't lose just one directory.
func repairDir(id int32, how string) Plan {
	return planOf(action{
		verb:              finding.ActionRepairDir,
		words:             fmt.Sprintf("%s broker %d's failed log directory", how, id),
		brokers:           []int32{id},
		dashboardCommands: []command.Command{command.RepairLogDirs{Broker: id}},
	})
}

// dropDir returns a plan that takes a broker's failed log directory out of use. Like the plan from
// repairDir, it can't be simulated.
func dropDir(id int32) Plan {
	return planOf(action{
		verb:    finding.ActionDropDir,
		words:   fmt.Sprintf("remove the failed directory from broker %d's log.dirs", id),
		brokers: []int32{id},
	})
}

// folderNames lists the directory names of the given partitions of a topic, abbreviating a long consecutive
// run as a range. It avoids wildcards, which could also match another topic's directories.
func folderNames(list []model.TopicPartition) string {
	first, last := list[0], list[len(list)-1]
	consecutive := int(last.Partition-first.Partition) == len(list)-1
	if len(list) > FewLines && consecutive {
		return first.String() + " to " + last.String()
	}
	return text.FirstOf(list, len(list), ", ")
}

// removeLogs returns a plan that removes the logs of the given partitions, which must belong to one
// topic, from each broker that hosts the topic.
func (ab *actionBuilder) removeLogs(list []model.TopicPartition) Plan {
	topic := list[0].Topic
	hosts := ab.topicHosts(topic)
	a := action{
		kind: RemoveLogs,
		verb: finding.ActionOther,
		words: fmt.Sprintf("on %s, stop the broker, remove %s from its log.dirs and start it again",
			brokersInTurn(hosts), folderNames(list)),
		brokers: hosts,
	}

	for _, id := range hosts {
		if ab.view.IsLiveOrShuttingDown(id) {
			a.changes = append(a.changes, finding.Change{Do: brokerDown, Broker: id})
		}
		a.changes = append(a.changes,
			finding.Change{Do: logsRemoved, Broker: id, Path: znode.TopicPath(topic)},
			finding.Change{Do: brokerUp, Broker: id})
	}
	return planOf(a)
}

// brokersInTurn names the brokers, followed by "one at a time" if there are several.
func brokersInTurn(ids []int32) string {
	return model.NameBrokers(ids) + singularOrPlural(ids, "", " one at a time")
}

// singularOrPlural chooses the singular or the plural wording according to the length of list.
func singularOrPlural[T any](list []T, one, several string) string {
	if len(list) == 1 {
		return one
	}
	return several
}
