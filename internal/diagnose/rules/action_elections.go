package rules

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"

	"kstate/model"
)

// This file builds the plans that elect leaders.
//
// Most of the code is about unclean elections. Kafka elects the first live replica, whatever its log
// contains. So if the brokers have reported their log ends, the plans move the best replica to the
// front first. The steps depend on the release:
//   - From Kafka 2.4 on, an election can be requested for single partitions (electLongestLog, requestUnclean).
//   - Before that, it takes znode edits, a topic config and controller moves (putBestFirst, allowUncleanOnce).

// dashboardElection returns the dashboard command that runs an election for the subject's partitions.
func dashboardElection(s model.Strategy, subject model.Subject) []model.Command {
	return []model.Command{model.RunElection{Strategy: s, Scope: model.Scope{Subject: subject}}}
}

// electPreferred returns a plan that runs a preferred leader election for tp. Like the real command, the
// simulated change creates the election znode, so it fails while an earlier request is pending.
func (pl *planner) electPreferred(tp model.TopicPartition) Plan {
	request := model.EncodePreferredReplicaElection([]model.TopicPartition{tp})
	return planOf(action{
		kind:              ElectPreferred,
		verb:              model.ActionRun,
		words:             "elect the preferred leader for " + tp.String(),
		command:           kstate("elect run --strategy preferred", partitionOptions(tp)),
		dashboardCommands: dashboardElection(model.PreferredStrategy, model.PartitionAsSubject(tp)),
		changes:           []model.Change{writeChange(znodeCreated, model.PreferredReplicaElectionPath, request)},
	}).withCaveat(pl.reachabilityCaveat())
}

func (pl *planner) electAllPreferred() Plan {
	return planOf(action{
		kind:              ElectPreferred,
		verb:              model.ActionRun,
		words:             "elect the preferred leaders",
		command:           kstate("elect run --strategy preferred --all"),
		dashboardCommands: dashboardElection(model.PreferredStrategy, model.Subject{}),
		changes:           []model.Change{{Do: "elect_all_preferred"}},
	}).withCaveat(pl.reachabilityCaveat())
}

func balanceTopic(topic string) Plan {
	return planOf(action{
		kind:    BalanceLeaders,
		verb:    model.ActionRun,
		words:   "reorder the replicas of " + topic + " (no data is copied)",
		command: kstate("elect balance", option("--topic", topic)),
	})
}

func (pl *planner) balanceLeaders() Plan {
	return planOf(action{
		kind:              BalanceLeaders,
		verb:              model.ActionRun,
		words:             "balance the leaders (no data is copied)",
		command:           kstate("elect balance"),
		dashboardCommands: []model.Command{model.MoveLeaders{Goal: model.BalanceLeaders}},
		changes:           []model.Change{{Do: "balance"}},
	}).withCaveat(pl.reachabilityCaveat())
}

// reachabilityCaveat returns a caveat for an election that replaces working leaders. The caveat warns
// that the new leaders are only assumed to be reachable. If the brokers have been queried,
// reachabilityCaveat returns "".
func (pl *planner) reachabilityCaveat() string {
	if pl.answers().Asked() {
		return ""
	}
	return "this assumes the controller can reach the new leaders"
}

// uncleanRequest returns a simulated request for an unclean election of the given partitions.
func uncleanRequest(list ...model.TopicPartition) model.Change {
	names, _ := json.Marshal(partitionNames(list))
	return model.Change{Do: "elect", Strategy: model.OfflineUncleanStrategy.String(), Partitions: names}
}

// requestUnclean returns a plan that requests an unclean election for the given partitions. The
// scope argument holds the command-line flags that select those partitions.
func (pl *planner) requestUnclean(list []model.TopicPartition, scope []string) Plan {
	a := action{
		kind:    ElectUnclean,
		verb:    model.ActionRun,
		words:   "run an unclean election for " + NamePartitions(list),
		command: kstate("elect run --strategy unclean", scope, pl.bootstrapOption()),
		changes: []model.Change{uncleanRequest(list...)},

		// With a scope such as --all, the command alone doesn't show which partitions may lose records.
		addition: NamePartitions(list),
	}

	if len(list) == 1 {
		tp := list[0]
		a.dashboardCommands = dashboardElection(model.OfflineUncleanStrategy, model.PartitionAsSubject(tp))

		// Kafka picks an in-sync replica if there is one, so the election is then unclean in name only.
		if pl.inSyncIsUp(tp) {
			a.words = fmt.Sprintf("elect a leader for %s only", tp)
		}
	}

	if !pl.release().Has(model.IBP_2_4_IV0) {
		return planOf(a).withCaveat("before Kafka 2.4, enable unclean election for the topic and move the controller instead")
	}
	return planOf(a)
}

// electUnclean returns a plan that runs unclean elections for the given offline partitions, which
// must be sorted. Set noOthersOffline if no other partitions will be offline when the plan runs.
// The command can then select a whole topic or the whole cluster instead of naming many partitions.
func (pl *planner) electUnclean(list []model.TopicPartition, noOthersOffline bool) Plan {
	const wideScopeCaveat = "the election will also cover partitions that go offline before you run it, so check its plan"

	warnings := pl.markRecordsAtRisk(list)
	warnings = then(warnings, pl.suggestComparingLogs(warnings.loses)).withCaveat(pl.shorterLogCaveat(list))
	if pl.mayPredate24() {
		return then(warnings, pl.putBestFirst(topicsOf(list)), pl.allowUncleanOnce(topicsOf(list)))
	}

	byTopic := groupByTopic(list)
	if len(byTopic) > maxCommands && noOthersOffline {
		return then(warnings, pl.requestUnclean(list, []string{"--all"})).withCaveat(wideScopeCaveat)
	}

	// Use one command for each topic.
	var steps []Plan
	for _, partitions := range byTopic {
		topic := pl.view.Topic(partitions[0].Topic)
		selectsTopic := len(partitions) > maxCommands &&
			(noOthersOffline || len(partitions) == topic.PartitionCounts[model.OfflinePartition])
		if selectsTopic {
			steps = append(steps, pl.requestUnclean(partitions, option("--topic", topic.Name)).withCaveat(wideScopeCaveat))
		} else {
			steps = append(steps, pl.requestUnclean(partitions, partitionOptions(partitions...)))
		}
	}
	elections := series(steps, "run an unclean election for %s", NamePartitions(list))
	return then(warnings, elections.withBatchedChanges(uncleanRequest(list...)))
}

// suggestComparingLogs returns a step that suggests querying the brokers to find the longest log before an
// unclean election. It returns an empty plan if the brokers have already been queried, or if
// querying them wouldn't help to choose a leader.
func (pl *planner) suggestComparingLogs(list []model.TopicPartition) Plan {
	hasUnknownLogs := func(tp model.TopicPartition) bool { return pl.unknownLogsCaveat(tp) != "" }
	if pl.answers().Asked() || !slices.ContainsFunc(list, hasUnknownLogs) {
		return Plan{}
	}
	return planOf(action{
		verb:        model.ActionLook,
		words:       "if you can, rerun with --ask-brokers and follow the steps shown to elect the replica with the longest log",
		preparatory: true,
	})
}

// markRecordsAtRisk returns a plan with no actions that marks the given partitions as at risk of data loss
// from an unclean election. It skips any partition that has only one replica or has an in-sync
// replica online.
func (pl *planner) markRecordsAtRisk(list []model.TopicPartition) (plan Plan) {
	for _, tp := range list {
		if pl.inSyncIsUp(tp) {
			continue
		}
		p := pl.view.Partition(tp)
		replicas := model.Distinct(slices.Concat(p.Assignment.Replicas, p.ISR()))
		if len(replicas) > 1 {
			plan.loses = append(plan.loses, tp)
			plan.caveat = cmp.Or(plan.caveat, pl.unknownLogsCaveat(tp))
		}
	}
	return plan
}

// allowUncleanOnce returns a plan that enables unclean election for the given topics, moves the
// controller and disables the setting again. Unlike an unclean election request, which needs Kafka
// 2.4, this works on every release. The controller has to move because before 2.1 it doesn't react
// to the config change. Kafka 2.1: KafkaController.TopicUncleanLeaderElectionEnable.
func (pl *planner) allowUncleanOnce(topics []string) Plan {
	// Leave alone the topics that already allow unclean election.
	topics = slices.DeleteFunc(topics, pl.allowsUnclean)
	enable := pl.configureAll(AllowUnclean, topics, model.UncleanSetting, "true")
	disable := pl.configureAll(AllowUnclean, topics, model.UncleanSetting, "false")

	// A config znode that is missing now will exist once enable has run, so disable must not create it.
	for i := range disable.actions {
		for j := range disable.actions[i].changes {
			disable.actions[i].changes[j].Do = znodeSet
		}
	}
	return then(enable, moveController().withTextAppended(" and wait until it has elected leaders"), disable)
}

// unknownLogsCaveat returns a caveat for an unclean election of tp if several replicas are online and
// kstate can't tell which has the most records. Otherwise it returns "".
func (pl *planner) unknownLogsCaveat(tp model.TopicPartition) string {
	live := pl.onlineReplicas(tp)
	unknown := func(id int32) bool {
		_, known := pl.answers().LogEnd(id, tp)
		return !known
	}
	if len(live) < 2 || !slices.ContainsFunc(live, unknown) {
		return ""
	}
	return "kstate can't tell which of " + nameBrokers(live) + " has the most records"
}

// bestOrder returns a replica order that makes an unclean election choose tp's best replica. The
// best replica has the longest log, or the newest log if the replicas have diverged. The order
// matters because Kafka elects the first live replica regardless of its contents.
//
// The second result describes the best replica's advantage, such as "the most records". The order
// is nil if no improvement is known.
// Kafka: PartitionLeaderElectionAlgorithms.offlinePartitionLeaderElection.
func (pl *planner) bestOrder(tp model.TopicPartition) (order []int32, advantage string) {
	if !pl.answers().Asked() || pl.view.PartitionState(tp) != model.OfflinePartition {
		return nil, ""
	}

	// Find the replica that Kafka would elect with the current order.
	election := pl.elected(tp, model.OfflineUncleanStrategy)
	if election == nil || !election.Unclean {
		return nil, ""
	}

	longest, known := pl.znodes.LongestLog(tp, election.Leader)
	best := longest.Best()
	if !known || best == election.Leader || pl.objection(tp, best) != "" {
		return nil, ""
	}

	advantage = "the most records"
	if longest.Diverged != nil {
		advantage = fmt.Sprintf("the newest records (broker %d's log is longer but has diverged)", longest.Broker)
	}
	others := model.Without(pl.view.Assignment(tp).Replicas, []int32{best})
	return append([]int32{best}, others...), advantage
}

// putBestFirst returns a plan that moves each offline partition's best replica to the front of its
// assignment. The plan edits the topic znodes directly, because a reassignment can't reorder offline
// partitions before Kafka 2.4. It then moves the controller so that the new order takes effect.
//
// The plan must run before the one from allowUncleanOnce. On Kafka 2.1 and later, enabling unclean
// election immediately elects leaders for all of a topic's offline partitions.
func (pl *planner) putBestFirst(topics []string) Plan {
	var edits []Plan
	for _, topic := range topics {
		orders := map[int32][]int32{} // by partition
		example := ""
		for n := range pl.view.Topic(topic).Partitions() {
			tp := model.TP(topic, n)
			order, advantage := pl.bestOrder(tp)
			if order != nil && !pl.isMoving(tp) {
				orders[n] = order
				example = cmp.Or(example, fmt.Sprintf("in partition %d, broker %d has %s", n, order[0], advantage))
			}
		}
		if len(orders) == 0 {
			continue
		}

		words := fmt.Sprintf("reorder the replicas for %s in %s, or Kafka will elect a shorter log (%s)",
			model.Plural(len(orders), "partition"), topic, example)
		reorder := func(n int32, a *model.ReplicaAssignment) {
			if orders[n] != nil {
				a.Replicas = orders[n]
			}
		}
		edits = append(edits, pl.rewrite(words, topic, reorder))
	}

	if edits == nil {
		return Plan{}
	}
	return then(
		series(edits, "reorder the replicas for %d topics, or Kafka will elect shorter logs", len(edits)),
		moveController().withTextAppended(" so that it reads the new order"))
}

// shorterLogCaveat returns a caveat that an unclean election won't choose the best replica for some
// of the given partitions. This happens when a partition is being reassigned, which prevents
// reordering its replicas. The result is "" if no partition is affected.
func (pl *planner) shorterLogCaveat(list []model.TopicPartition) string {
	var affected []model.TopicPartition
	for _, tp := range list {
		if !pl.isMoving(tp) {
			continue
		}
		if order, _ := pl.bestOrder(tp); order != nil {
			affected = append(affected, tp)
		}
	}

	if len(affected) == 0 {
		return ""
	}
	return "this will elect a shorter log for " + NamePartitions(affected) +
		" because a reassignment controls the replica order. " +
		"To keep more records, make sure the brokers with the shorter logs are down during the election " +
		"(see kstate elect preview --strategy unclean --ask-brokers)"
}

// electLongestLog returns a plan that reorders tp's replicas according to bestOrder and then
// requests an unclean election. It also returns the new order, which is nil if reordering is
// unnecessary or impossible.
func (pl *planner) electLongestLog(tp model.TopicPartition) (plan Plan, order []int32) {
	order, advantage := pl.bestOrder(tp)
	if order == nil || pl.view.Assignment(tp).IsBeingReassigned() || pl.mayPredate24() {
		return Plan{}, nil
	}

	best := order[0]
	words := fmt.Sprintf("make broker %d the leader of %s with an unclean election, because it has %s",
		best, tp, advantage)
	moveLeader := model.MoveLeaders{
		Goal:    model.NamedLeader,
		Scope:   model.Scope{Subject: model.PartitionAsSubject(tp)},
		Leader:  best,
		Unclean: true,
	}
	plan = pl.markRecordsAtRisk([]model.TopicPartition{tp})
	plan.actions = []action{{
		kind:              InOrder(ReorderReplicas, ElectUnclean),
		verb:              model.ActionRun,
		words:             words,
		command:           kstate("elect run", option("--leader", fmt.Sprint(best)), partitionOptions(tp), pl.bootstrapOption()),
		dashboardCommands: []model.Command{moveLeader},
		changes:           []model.Change{reassignRequest(tp, order), uncleanRequest(tp)},
	}}
	return plan, order
}

// electBest is like electUnclean, but first uses electLongestLog for the partitions where Kafka
// would otherwise elect a worse replica.
func (pl *planner) electBest(list []model.TopicPartition, noOthersOffline bool) Plan {
	var steps []Plan
	var reordered, rest []model.TopicPartition
	orders := map[string][]int32{} // by partition name
	for _, tp := range list {
		step, order := pl.electLongestLog(tp)
		if order == nil {
			rest = append(rest, tp)
			continue
		}
		steps = append(steps, step)
		reordered = append(reordered, tp)
		orders[tp.String()] = order
	}

	plan := series(steps, "run an unclean election that picks the replica with the most records for %s",
		NamePartitions(reordered))
	plan = plan.withBatchedChanges(reassignRequests(orders), uncleanRequest(reordered...))
	if rest == nil {
		return plan
	}
	return then(plan, pl.electUnclean(rest, noOthersOffline))
}
