package rules

import (
	"encoding/json"
	"fmt"
	"slices"

	"kstate/model"
	"kstate/model/finding"
)

// This file builds the plans that run unclean elections. From Kafka 2.4 on, an election can be
// requested for single partitions (requestUnclean). Before that, it takes a topic config and a controller
// move (allowUncleanOnce).

// electUnclean returns a plan that runs unclean elections for the given offline partitions, which
// must be sorted. Set noOthersOffline if no other partitions will be offline when the plan runs.
// The command can then select a whole topic or the whole cluster instead of naming many partitions.
func (ab *actionBuilder) electUnclean(list []model.TopicPartition, noOthersOffline bool) Plan {
	const wideScopeCaveat = "the election will also cover partitions that go offline before you run it, so check its plan"

	warnings := ab.markRecordsAtRisk(list)
	warnings = sequence(warnings, ab.suggestComparingLogs(warnings.loses))
	warnings = warnings.withCaveat(ab.shorterLogCaveat(list))

	if ab.mayPredate24() {
		return sequence(warnings, ab.putBestFirst(topicsOf(list)), ab.allowUncleanOnce(topicsOf(list)))
	}

	byTopic := groupByTopic(list)
	if len(byTopic) > maxCommands && noOthersOffline {
		return sequence(warnings, ab.requestUnclean(list, []string{"--all"})).withCaveat(wideScopeCaveat)
	}

	// Use one command for each topic.
	var steps []Plan
	for _, partitions := range byTopic {
		topic := ab.view.Topic(partitions[0].Topic)
		selectsTopic := len(partitions) > maxCommands &&
			(noOthersOffline || len(partitions) == topic.PartitionCounts[model.OfflinePartition])
		if selectsTopic {
			steps = append(steps, ab.requestUnclean(partitions, option("--topic", topic.Name)).withCaveat(wideScopeCaveat))
		} else {
			steps = append(steps, ab.requestUnclean(partitions, partitionOptions(partitions...)))
		}
	}
	elections := series(steps, "run an unclean election for %s", NamePartitions(list))
	return sequence(warnings, elections.withBatchedChanges(uncleanRequest(list...)))
}

// requestUnclean returns a plan that requests an unclean election for the given partitions. The
// scope argument holds the command-line flags that select those partitions.
func (ab *actionBuilder) requestUnclean(list []model.TopicPartition, scope []string) Plan {
	a := action{
		kind:    ElectUnclean,
		verb:    finding.ActionRun,
		words:   "run an unclean election for " + NamePartitions(list),
		command: ab.viaBrokers(kstate("elect run --strategy unclean", scope)),
		changes: []finding.Change{uncleanRequest(list...)},

		// With a scope such as --all, the command alone doesn't show which partitions may lose records.
		addition: NamePartitions(list),
	}

	if len(list) == 1 {
		tp := list[0]
		a.dashboardCommands = dashboardElection(model.OfflineUncleanStrategy, model.PartitionAsSubject(tp))

		// The plain command would elect the better replica, but this plan is about Kafka's choice.
		if order, _ := ab.bestOrder(tp); order != nil {
			byName := ab.electUncleanByName(tp, ab.elected(tp, model.OfflineUncleanStrategy).Leader)
			a.command = byName.command
			a.dashboardCommands = byName.dashboardCommands
		}

		// Kafka picks an in-sync replica if there is one, so the election is then unclean in name only.
		if ab.inSyncIsUp(tp) {
			a.words = fmt.Sprintf("elect a leader for %s only", tp)
		}
	}

	if !ab.releases().Has(model.IBP_2_4_IV0) {
		return planOf(a).withCaveat("before Kafka 2.4, enable unclean election for the topic and move the controller instead")
	}
	return planOf(a)
}

// uncleanRequest returns a simulated request for an unclean election of the given partitions.
func uncleanRequest(list ...model.TopicPartition) finding.Change {
	names, _ := json.Marshal(partitionNames(list))
	return finding.Change{Do: "elect", Strategy: model.OfflineUncleanStrategy.String(), Partitions: names}
}

// allowUncleanOnce returns a plan that enables unclean election for the given topics, moves the
// controller and disables the setting again. Unlike an unclean election request, which needs Kafka
// 2.4, this works on every release. The controller has to move because before 2.1 it doesn't react
// to the config change. Kafka 2.1: KafkaController.TopicUncleanLeaderElectionEnable.
func (ab *actionBuilder) allowUncleanOnce(topics []string) Plan {
	// Leave alone the topics that already allow unclean election.
	topics = slices.DeleteFunc(topics, ab.allowsUnclean)
	enable := ab.configureAll(AllowUnclean, topics, model.UncleanSetting, "true")
	disable := ab.configureAll(AllowUnclean, topics, model.UncleanSetting, "false")

	// A config znode that is missing now will exist once enable has run, so disable must not create it.
	for i := range disable.actions {
		for j := range disable.actions[i].changes {
			disable.actions[i].changes[j].Do = znodeSet
		}
	}
	return sequence(enable, moveController().withTextAppended(" and wait until it has elected leaders"), disable)
}

// markRecordsAtRisk returns a plan with no actions that marks the given partitions as at risk of
// data loss from an unclean election. It skips any partition that has only one replica or has an
// in-sync replica online.
func (ab *actionBuilder) markRecordsAtRisk(list []model.TopicPartition) (plan Plan) {
	for _, tp := range list {
		if ab.inSyncIsUp(tp) {
			continue
		}
		p := ab.view.Partition(tp)
		replicas := model.Distinct(slices.Concat(p.Assignment.Replicas, p.ISR()))
		if len(replicas) > 1 {
			plan.loses = append(plan.loses, tp)
			if plan.caveats == nil {
				plan = plan.withCaveat(ab.unknownLogsCaveat(tp))
			}
		}
	}
	return plan
}

// suggestComparingLogs returns a step that suggests querying the brokers to find the longest log
// before an unclean election. It returns an empty plan if the brokers have already been
// queried, or if querying them wouldn't help to choose a leader.
func (ab *actionBuilder) suggestComparingLogs(list []model.TopicPartition) Plan {
	hasUnknownLogs := func(tp model.TopicPartition) bool { return ab.unknownLogsCaveat(tp) != "" }
	if ab.answers().Informative() || !slices.ContainsFunc(list, hasUnknownLogs) {
		return Plan{}
	}
	return planOf(action{
		verb:        finding.ActionLook,
		words:       "if you can, rerun with --ask-brokers and follow the steps shown to elect the replica with the longest log",
		preparatory: true,
	})
}

// unknownLogsCaveat returns a caveat for an unclean election of tp if several replicas are online and
// kstate can't tell which has the most records. Otherwise it returns "".
func (ab *actionBuilder) unknownLogsCaveat(tp model.TopicPartition) string {
	live := ab.onlineReplicas(tp)
	unknown := func(id int32) bool {
		_, known := ab.answers().LogEnd(id, tp)
		return !known
	}
	if len(live) < 2 || !slices.ContainsFunc(live, unknown) {
		return ""
	}
	return "kstate can't tell which of " + model.NameBrokers(live) + " has the most records"
}
