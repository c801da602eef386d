package rules

import (
	"encoding/json"
	"fmt"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
)

// This file builds the plans that run unclean elections. From Kafka 2.4 on, an admin request does that for single
// partitions (electUncleanByRequest). Before that, it takes a topic config (electUncleanByConfig).

// wideElectionCaveat applies to a command that selects a whole topic or cluster instead of naming the partitions.
const wideElectionCaveat = "the election will also cover partitions that go offline before you run it, so check its plan"

// electUnclean returns a plan that runs unclean elections for the given offline partitions, which
// must be sorted. Set noOthersOffline if no other partitions will be offline when the plan runs.
// The command can then select a whole topic or the whole cluster instead of naming many partitions.
func (ab *actionBuilder) electUnclean(partitions []model.TopicPartition, noOthersOffline bool) Plan {
	warnings := ab.uncleanElectionWarnings(partitions)
	if ab.mustAvoidKafka24Features() {
		return sequence(warnings, ab.electUncleanByConfig(topicsOf(partitions)))
	}

	byTopic := groupByTopic(partitions)
	if len(byTopic) > maxSeparateCommands && noOthersOffline {
		wholeCluster := ab.electUncleanByRequest(partitions, []string{"--all"}).withCaveat(wideElectionCaveat)
		return sequence(warnings, wholeCluster)
	}

	// Use one command for each topic.
	var steps []Plan
	for _, ofTopic := range byTopic {
		topic := ab.view.Topic(ofTopic[0].Topic)
		tooManyToName := len(ofTopic) > maxSeparateCommands
		coversAllOffline := noOthersOffline || len(ofTopic) == topic.PartitionCounts[model.OfflinePartition]
		if tooManyToName && coversAllOffline {
			wholeTopic := ab.electUncleanByRequest(ofTopic, option("--topic", topic.Name))
			steps = append(steps, wholeTopic.withCaveat(wideElectionCaveat))
		} else {
			steps = append(steps, ab.electUncleanByRequest(ofTopic, partitionOptions(ofTopic...)))
		}
	}

	// If there are many commands, show them as one step and simulate them as one batch.
	elections := series(steps, "run an unclean election for %s", NamePartitions(partitions))
	return sequence(warnings, elections.withBatchedChanges(simulatedUncleanElection(partitions...)))
}

// electUncleanByRequest returns a plan that requests an unclean election for the given partitions, in which Kafka
// chooses the leaders. The scopeFlags select those partitions on the command line.
func (ab *actionBuilder) electUncleanByRequest(partitions []model.TopicPartition, scopeFlags []string) Plan {
	names := NamePartitions(partitions)
	description := fmt.Sprintf("run an unclean election for %s", names)
	if len(partitions) == 1 && ab.hasOnlineCleanCandidate(partitions[0]) {
		// Kafka picks an in-sync replica if one is online, so the election is unclean in name only.
		description = fmt.Sprintf("elect a leader for %s only", partitions[0])
	}

	shellCommand, dashboardCommands := ab.commandsToElectKafkasChoice(partitions, scopeFlags)
	plan := planOf(action{
		kind:              ElectUnclean,
		verb:              finding.ActionRun,
		description:       description,
		qualifier:         names, // a command with --all doesn't show which partitions may lose records
		command:           shellCommand,
		dashboardCommands: dashboardCommands,
		changes:           []finding.Change{simulatedUncleanElection(partitions...)},
	})

	// The request is also proposed if kstate knows too little about the brokers' release to be sure that it works.
	if ab.releases().Has(model.IBP_2_4_IV0) {
		return plan
	}
	return plan.withCaveat("before Kafka 2.4, enable unclean election for the topic and move the controller instead")
}

// commandsToElectKafkasChoice returns the commands for an unclean election in which Kafka chooses the leaders. The
// dashboard gets one only for a single partition.
func (ab *actionBuilder) commandsToElectKafkasChoice(
	partitions []model.TopicPartition, scopeFlags []string,
) (commandLine, []command.Command) {
	elect := ab.asAdminRequest(kstate("elect run --strategy unclean", scopeFlags))
	if len(partitions) != 1 {
		return elect, nil
	}

	// Without --leader, "kstate elect run" would elect the replica with the best log. If Kafka would choose
	// another one, the command must name Kafka's choice to match the simulation.
	tp := partitions[0]
	if reordering, needed := ab.neededReordering(tp); needed {
		return ab.commandsToElectReplica(tp, reordering.kafkasChoice)
	}
	return elect, dashboardElection(model.OfflineUncleanStrategy, model.PartitionAsSubject(tp))
}

// commandsToElectReplica returns the commands that make the given out-of-sync replica the leader of tp.
func (ab *actionBuilder) commandsToElectReplica(
	tp model.TopicPartition, leader int32,
) (commandLine, []command.Command) {
	inShell := kstate("elect run --strategy unclean", option("--leader", fmt.Sprint(leader)), partitionOptions(tp))
	inDashboard := command.MoveLeaders{
		Goal:    command.NamedLeader,
		Scope:   model.Scope{Subject: model.PartitionAsSubject(tp)},
		Leader:  leader,
		Unclean: true,
	}
	return ab.asAdminRequest(inShell), []command.Command{inDashboard}
}

// simulatedUncleanElection returns the change that simulates an unclean election of the given partitions.
func simulatedUncleanElection(partitions ...model.TopicPartition) finding.Change {
	names, _ := json.Marshal(partitionNames(partitions)) // can't fail for strings
	return finding.Change{Do: "elect", Strategy: model.OfflineUncleanStrategy.String(), Partitions: names}
}
