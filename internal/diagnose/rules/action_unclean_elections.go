package rules

import (
	"encoding/json"
	"fmt"
	"slices"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
)

// This file builds the plans that run unclean elections. From Kafka 2.4 on, an election can be
// requested for single partitions (requestUnclean). Before that, it takes a topic config and a controller
// move (allowUncleanOnce).

// wideElectionCaveat applies to a command that selects a whole topic or cluster instead of naming the partitions.
const wideElectionCaveat = "the election will also cover partitions that go offline before you run it, so check its plan"

// electUnclean returns a plan that runs unclean elections for the given offline partitions, which
// must be sorted. Set noOthersOffline if no other partitions will be offline when the plan runs.
// The command can then select a whole topic or the whole cluster instead of naming many partitions.
func (ab *actionBuilder) electUnclean(partitions []model.TopicPartition, noOthersOffline bool) Plan {
	risk := ab.markRecordsAtRisk(partitions)
	warnings := sequence(risk, ab.suggestComparingLogs(risk.mayLoseRecords)).withCaveat(ab.shorterLogCaveat(partitions))

	if ab.mayPredate24() {
		topics := topicsOf(partitions)
		return sequence(warnings, ab.putBestFirst(topics), ab.allowUncleanOnce(topics))
	}

	byTopic := groupByTopic(partitions)
	tooManyTopics := len(byTopic) > maxSeparateCommands
	if tooManyTopics && noOthersOffline {
		return sequence(warnings, ab.requestUnclean(partitions, []string{"--all"})).withCaveat(wideElectionCaveat)
	}

	// Use one command for each topic. Many commands are shown as one step, and simulated as one batch.
	var steps []Plan
	for _, ofTopic := range byTopic {
		steps = append(steps, ab.requestUncleanInTopic(ofTopic, noOthersOffline))
	}
	elections := series(steps, "run an unclean election for %s", NamePartitions(partitions)).
		withBatchedChanges(uncleanRequest(partitions...))
	return sequence(warnings, elections)
}

// requestUncleanInTopic calls requestUnclean for partitions of one topic. The command names each of them, unless
// there are too many and the topic's name selects the same ones.
func (ab *actionBuilder) requestUncleanInTopic(partitions []model.TopicPartition, noOthersOffline bool) Plan {
	topic := ab.view.Topic(partitions[0].Topic)
	if len(partitions) > maxSeparateCommands {
		coversAllOffline := noOthersOffline || len(partitions) == topic.PartitionCounts[model.OfflinePartition]
		if coversAllOffline {
			return ab.requestUnclean(partitions, option("--topic", topic.Name)).withCaveat(wideElectionCaveat)
		}
	}
	return ab.requestUnclean(partitions, partitionOptions(partitions...))
}

// requestUnclean returns a plan that requests an unclean election for the given partitions, in which Kafka chooses
// the leaders. The scopeFlags select those partitions on the command line.
func (ab *actionBuilder) requestUnclean(partitions []model.TopicPartition, scopeFlags []string) Plan {
	names := NamePartitions(partitions)
	description := fmt.Sprintf("run an unclean election for %s", names)
	if len(partitions) == 1 && ab.hasOnlineCleanCandidate(partitions[0]) {
		// Kafka picks an in-sync replica if one is online, so the election is unclean in name only.
		description = fmt.Sprintf("elect a leader for %s only", partitions[0])
	}

	shellCommand, dashboardCommands := ab.uncleanElectionCommands(partitions, scopeFlags)
	plan := planOf(action{
		kind:              ElectUnclean,
		verb:              finding.ActionRun,
		description:       description,
		qualifier:         names, // a command with --all doesn't show which partitions may lose records
		command:           shellCommand,
		dashboardCommands: dashboardCommands,
		changes:           []finding.Change{uncleanRequest(partitions...)},
	})

	if !ab.releases().Has(model.IBP_2_4_IV0) {
		return plan.withCaveat("before Kafka 2.4, enable unclean election for the topic and move the controller instead")
	}
	return plan
}

// uncleanElectionCommands returns the commands for requestUnclean. The dashboard gets one only for a single partition.
func (ab *actionBuilder) uncleanElectionCommands(
	partitions []model.TopicPartition, scopeFlags []string,
) (commandLine, []command.Command) {
	elect := ab.asAdminRequest(kstate("elect run --strategy unclean", scopeFlags))
	if len(partitions) != 1 {
		return elect, nil
	}

	// Without --leader, "kstate elect run" would elect the replica with the best log. If Kafka would choose
	// another one, the command must name Kafka's choice to match the simulation.
	tp := partitions[0]
	if better, found := ab.findBetterReplica(tp); found {
		kafkasChoice := better.insteadOf
		return ab.uncleanLeaderCommand(tp, kafkasChoice), dashboardUncleanLeader(tp, kafkasChoice)
	}
	return elect, dashboardElection(model.OfflineUncleanStrategy, model.PartitionAsSubject(tp))
}

// uncleanLeaderCommand returns the command that makes the given out-of-sync replica the leader of tp.
func (ab *actionBuilder) uncleanLeaderCommand(tp model.TopicPartition, leader int32) commandLine {
	leaderFlag := option("--leader", fmt.Sprint(leader))
	return ab.asAdminRequest(kstate("elect run --strategy unclean", leaderFlag, partitionOptions(tp)))
}

// dashboardUncleanLeader returns the dashboard's equivalent of uncleanLeaderCommand.
func dashboardUncleanLeader(tp model.TopicPartition, leader int32) []command.Command {
	return []command.Command{command.MoveLeaders{
		Goal:    command.NamedLeader,
		Scope:   model.Scope{Subject: model.PartitionAsSubject(tp)},
		Leader:  leader,
		Unclean: true,
	}}
}

// uncleanRequest returns a simulated request for an unclean election of the given partitions.
func uncleanRequest(partitions ...model.TopicPartition) finding.Change {
	names, _ := json.Marshal(partitionNames(partitions)) // can't fail for strings
	return finding.Change{Do: "elect", Strategy: model.OfflineUncleanStrategy.String(), Partitions: names}
}

// allowUncleanOnce returns a plan that enables unclean election for the given topics, moves the
// controller and disables the setting again. Unlike an unclean election request, which needs Kafka
// 2.4, this works on every release. The controller has to move because before 2.1 it doesn't react
// to the config change. Kafka 2.1: KafkaController.TopicUncleanLeaderElectionEnable.
func (ab *actionBuilder) allowUncleanOnce(topics []string) Plan {
	toChange := slices.DeleteFunc(slices.Clone(topics), ab.allowsUnclean)
	enable := ab.configureAll(AllowUnclean, toChange, model.UncleanSetting, "true")
	failover := moveController().withTextAppended(" and wait until it has elected leaders")
	disable := ab.configureAll(AllowUnclean, toChange, model.UncleanSetting, "false")

	// For a topic without a config znode, both enable and disable simulate creating one. The second
	// creation would fail, so make it an update.
	for i := range disable.actions {
		changes := disable.actions[i].changes
		for j := range changes {
			changes[j].Do = znodeSet
		}
	}
	return sequence(enable, failover, disable)
}

// markRecordsAtRisk returns a plan without actions that lists the partitions in which an unclean election may
// lose records. These have several replicas, and no in-sync replica online.
func (ab *actionBuilder) markRecordsAtRisk(partitions []model.TopicPartition) Plan {
	var atRisk []model.TopicPartition
	var firstCaveat string
	for _, tp := range partitions {
		if ab.hasOnlineCleanCandidate(tp) {
			continue
		}
		p := ab.view.Partition(tp)
		replicas := model.Distinct(slices.Concat(p.Assignment.Replicas, p.ISR()))
		if len(replicas) < 2 {
			continue
		}

		atRisk = append(atRisk, tp)
		if firstCaveat == "" {
			firstCaveat = ab.unknownLogsCaveat(tp)
		}
	}
	return Plan{mayLoseRecords: atRisk}.withCaveat(firstCaveat)
}

// suggestComparingLogs returns a step that suggests querying the brokers to find the longest log
// before an unclean election. It returns an empty plan if the brokers have already responded to
// queries, or if querying them wouldn't help to choose a leader.
func (ab *actionBuilder) suggestComparingLogs(partitions []model.TopicPartition) Plan {
	brokersResponded := ab.answers().Informative()
	hasUnknownLogs := func(tp model.TopicPartition) bool { return ab.unknownLogsCaveat(tp) != "" }
	if brokersResponded || !slices.ContainsFunc(partitions, hasUnknownLogs) {
		return Plan{}
	}
	return planOf(action{
		verb:        finding.ActionLook,
		description: "if you can, rerun with --ask-brokers and follow the steps shown to elect the replica with the longest log",
		preparatory: true,
	})
}

// unknownLogsCaveat returns a caveat for an unclean election of tp if several replicas are online and
// kstate can't tell which has the most records. Otherwise it returns "".
func (ab *actionBuilder) unknownLogsCaveat(tp model.TopicPartition) string {
	online := ab.onlineReplicas(tp)
	hasUnknownLogEnd := func(id int32) bool {
		_, known := ab.answers().LogEnd(id, tp)
		return !known
	}
	if len(online) < 2 || !slices.ContainsFunc(online, hasUnknownLogEnd) {
		return ""
	}
	return fmt.Sprintf("kstate can't tell which of %s has the most records", model.NameBrokers(online))
}
