package rules

import (
	"fmt"
	"strings"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file builds the plans that repair a broker's log directories or remove logs from them.

// repairDir returns a plan to fix a broker's failed log directory. The imperative, such as "repair", begins the
// description. The plan can't be simulated, because a simulated broker can't lose just one directory.
func repairDir(id int32, imperative string) Plan {
	return planOf(action{
		verb:              finding.ActionRepairDir,
		description:       fmt.Sprintf("%s broker %d's failed log directory", imperative, id),
		brokers:           []int32{id},
		dashboardCommands: []command.Command{command.RepairLogDirs{Broker: id}},
	})
}

// dropDir returns a plan that takes a broker's failed log directory out of use. Like the plan from
// repairDir, it can't be simulated.
func dropDir(id int32) Plan {
	return planOf(action{
		verb:        finding.ActionDropDir,
		description: fmt.Sprintf("remove the failed directory from broker %d's log.dirs", id),
		brokers:     []int32{id},
	})
}

// removeLogs returns a plan that removes the logs of the given partitions, which must belong to one
// topic, from each broker that hosts the topic.
func (ab *actionBuilder) removeLogs(partitions []model.TopicPartition) Plan {
	topic := partitions[0].Topic
	hosts := ab.topicHosts(topic)

	var simulated []finding.Change
	for _, id := range hosts {
		if ab.view.IsLiveOrShuttingDown(id) {
			simulated = append(simulated, finding.Change{Do: brokerDown, Broker: id})
		}
		simulated = append(simulated,
			finding.Change{Do: logsRemoved, Broker: id, Path: znode.TopicPath(topic)},
			finding.Change{Do: brokerUp, Broker: id})
	}

	description := text.Pluralf(len(hosts),
		"on %s, stop the broker, remove %s from its log.dirs and start it again",
		"on %s one at a time, stop the broker, remove %s from its log.dirs and start it again",
		model.NameBrokers(hosts), partitionDirNames(partitions))
	return planOf(action{
		kind:        RemoveLogs,
		verb:        finding.ActionOther,
		description: description,
		brokers:     hosts,
		changes:     simulated,
	})
}

// partitionDirNames lists the directories of the given partitions of a topic, as in "orders-0, orders-4", or
// "orders-0 to orders-9" for a long run. It avoids wildcards, which could also match another topic's directories.
func partitionDirNames(partitions []model.TopicPartition) string {
	first := partitions[0]
	last := partitions[len(partitions)-1]

	areMany := len(partitions) > ShortListLen
	areConsecutive := int(last.Partition-first.Partition) == len(partitions)-1
	if areMany && areConsecutive {
		return fmt.Sprintf("%s to %s", first, last)
	}
	return strings.Join(partitionNames(partitions), ", ")
}
