package rules

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"

	"kstate/model"
)

func electionOf(s model.Strategy, subject model.Subject) []model.Command {
	return []model.Command{model.RunElection{Strategy: s, Scope: model.Scope{Subject: subject}}}
}

// electPreferred writes the znode, as its command does. That fails while an earlier request is there.
func (pl *planner) electPreferred(tp model.TopicPartition) Plan {
	request := model.EncodePreferredReplicaElection([]model.TopicPartition{tp})
	return planOf(action{kind: ElectPreferred, verb: model.ActionRun, words: "elect the preferred leader for " + tp.String(),
		command: kstate("elect run --strategy preferred", partitionOptions(tp)),
		screen:  electionOf(model.PreferredStrategy, model.PartitionAsSubject(tp)),
		changes: []model.Change{writing(znodeCreated, model.PreferredReplicaElectionPath, request)}}).noting(pl.unaskedLeaders())
}

func (pl *planner) electAllPreferred() Plan {
	return planOf(action{kind: ElectPreferred, verb: model.ActionRun, words: "elect the preferred leaders",
		command: kstate("elect run --strategy preferred --all"),
		screen:  electionOf(model.PreferredStrategy, model.Subject{}),
		changes: []model.Change{{Do: "elect_all_preferred"}}}).noting(pl.unaskedLeaders())
}

func balanceTopic(topic string) Plan {
	return planOf(action{kind: BalanceLeaders, verb: model.ActionRun, words: "reorder the replicas of " + topic + " (no data is copied)",
		command: kstate("elect balance", option("--topic", topic))})
}

func (pl *planner) balanceLeaders() Plan {
	return planOf(action{kind: BalanceLeaders, verb: model.ActionRun, words: "balance the leaders (no data is copied)",
		command: kstate("elect balance"),
		screen:  []model.Command{model.MoveLeaders{Goal: model.BalanceLeaders}},
		changes: []model.Change{{Do: "balance"}}}).noting(pl.unaskedLeaders())
}

// unaskedLeaders is the caveat of an election that takes partitions from leaders that work.
func (pl *planner) unaskedLeaders() string {
	if pl.answers().Asked() {
		return ""
	}
	return "this assumes the controller can reach the new leaders"
}

func uncleanRequest(list ...model.TopicPartition) model.Change {
	names, _ := json.Marshal(partitionNames(list))
	return model.Change{Do: "elect", Strategy: model.OfflineUncleanStrategy.String(), Partitions: names}
}

// requestUnclean asks for an unclean election of the partitions that scope selects.
func (pl *planner) requestUnclean(list []model.TopicPartition, scope []string) Plan {
	a := action{kind: ElectUnclean, verb: model.ActionRun, words: "run an unclean election for " + NamePartitions(list),
		command: kstate("elect run --strategy unclean", scope, pl.bootstrapOption()), changes: []model.Change{uncleanRequest(list...)}}
	a.addition = NamePartitions(list) // a scope such as --all does not say whose records are lost
	if len(list) == 1 {
		a.screen = electionOf(model.OfflineUncleanStrategy, model.PartitionAsSubject(list[0]))
	}
	if len(list) == 1 && pl.inSyncIsUp(list[0]) { // such a request takes a replica in sync if there is one
		a.words = fmt.Sprintf("elect a leader for %s only", list[0])
	}
	if !pl.release().Has(model.IBP_2_4_IV0) {
		return planOf(a).noting("before Kafka 2.4, enable unclean election for the topic and move the controller instead")
	}
	return planOf(a)
}

// electUnclean gives leaders to these offline partitions, which are sorted. last tells that no others are offline
// by then, so that a command need not name very many.
func (pl *planner) electUnclean(list []model.TopicPartition, last bool) Plan {
	const widens = "the election will also cover partitions that go offline before you run it, so check its plan"
	groups := groupByTopic(list)
	plan := pl.givingUp(list)
	plan = then(plan, pl.compareLogs(plan.loses)).noting(pl.passedOverInMove(list))
	if pl.mayPredate24() {
		return then(plan, pl.putBestFirst(topicsOf(list)), pl.allowUncleanOnce(topicsOf(list)))
	}
	if len(groups) > maxCommands && last {
		return then(plan, pl.requestUnclean(list, []string{"--all"})).noting(widens)
	}
	var steps []Plan
	for _, same := range groups {
		topic := pl.view.Topic(same[0].Topic)
		if len(same) > maxCommands && (last || len(same) == topic.PartitionCounts[model.OfflinePartition]) {
			steps = append(steps, pl.requestUnclean(same, option("--topic", topic.Name)).noting(widens))
		} else {
			steps = append(steps, pl.requestUnclean(same, partitionOptions(same...)))
		}
	}
	return then(plan, series(steps, "run an unclean election for %s", NamePartitions(list)).triedAtOnce(uncleanRequest(list...)))
}

// compareLogs is empty unless the brokers' answers could lead to a better election.
func (pl *planner) compareLogs(list []model.TopicPartition) Plan {
	if pl.answers().Asked() || !slices.ContainsFunc(list, func(tp model.TopicPartition) bool { return pl.unaskedLogs(tp) != "" }) {
		return Plan{}
	}
	return planOf(action{verb: model.ActionLook, preparatory: true,
		words: "if you can, rerun with --ask-brokers and follow the steps shown to elect the replica with the longest log"})
}

// givingUp is the price of an unclean election. The only replica of a partition has all that there is.
func (pl *planner) givingUp(list []model.TopicPartition) (plan Plan) {
	for _, tp := range list {
		p := pl.view.Partition(tp)
		if !pl.inSyncIsUp(tp) && len(model.Distinct(slices.Concat(p.Assignment.Replicas, p.ISR()))) > 1 {
			plan.loses = append(plan.loses, tp)
			plan.caveat = cmp.Or(plan.caveat, pl.unaskedLogs(tp))
		}
	}
	return plan
}

// allowUncleanOnce works on every release. The request for an unclean election came with Kafka 2.4, and
// a controller older than 2.1 does not notice the setting by itself.
// Kafka 2.1: KafkaController.TopicUncleanLeaderElectionEnable.
func (pl *planner) allowUncleanOnce(topics []string) Plan {
	topics = slices.DeleteFunc(topics, pl.unclean)
	undo := pl.configureAll(AllowUnclean, topics, model.UncleanSetting, "false")
	for i := range undo.actions {
		for j := range undo.actions[i].changes {
			undo.actions[i].changes[j].Do = znodeSet // the znode exists by then
		}
	}
	return then(pl.configureAll(AllowUnclean, topics, model.UncleanSetting, "true"), moveController().adding(" and wait until it has elected leaders"), undo)
}

// unaskedLogs is the caveat of an unclean election that has several candidates.
func (pl *planner) unaskedLogs(tp model.TopicPartition) string {
	live := pl.onlineReplicas(tp)
	unknown := func(id int32) bool {
		_, known := pl.answers().LogEnd(id, tp)
		return !known
	}
	if len(live) < 2 || !slices.ContainsFunc(live, unknown) {
		return ""
	}
	return "kstate can't tell which of " + brokers(live) + " has the most records"
}

// bestOrder is the order of replicas in which an unclean election chooses the longest log, or the newest if they have
// diverged. Kafka takes the first replica that is up, whatever it has. order is nil if no better one is known, and
// merit is what its first replica has. Kafka: PartitionLeaderElectionAlgorithms.offlinePartitionLeaderElection.
func (pl *planner) bestOrder(tp model.TopicPartition) (order []int32, merit string) {
	if !pl.answers().Asked() || pl.view.PartitionState(tp) != model.OfflinePartition {
		return nil, ""
	}
	v := pl.elected(tp, model.OfflineUncleanStrategy)
	if v == nil || !v.Unclean {
		return nil, ""
	}
	longest, known := pl.znodes.LongestLog(tp, v.Leader)
	best := longest.Best()
	if !known || best == v.Leader || pl.objection(tp, best) != "" {
		return nil, ""
	}
	merit = "the most records"
	if longest.Diverged != nil {
		merit = fmt.Sprintf("the newest records (broker %d's log is longer but has diverged)", longest.Broker)
	}
	return append([]int32{best}, model.Without(pl.view.Assignment(tp).Replicas, []int32{best})...), merit
}

// putBestFirst prepares allowUncleanOnce, which elects all offline partitions of its topics. Before Kafka 2.4, a
// reassignment cannot reorder those, so it edits the znodes. The controller must have read them before the setting
// changes, because from Kafka 2.1 on it then elects at once.
func (pl *planner) putBestFirst(topics []string) Plan {
	var edits []Plan
	for _, topic := range topics {
		orders := map[int32][]int32{}
		example := ""
		for n := range pl.view.Topic(topic).Partitions() {
			if order, merit := pl.bestOrder(model.TP(topic, n)); order != nil && !pl.isMoving(model.TP(topic, n)) {
				orders[n] = order
				example = cmp.Or(example, fmt.Sprintf("in partition %d, broker %d has %s", n, order[0], merit))
			}
		}
		if len(orders) == 0 {
			continue
		}
		words := fmt.Sprintf("reorder the replicas for %s in %s, "+
			"or Kafka will elect a shorter log (%s)", model.Plural(len(orders), "partition"), topic, example)
		edits = append(edits, pl.rewrite(words, topic, func(n int32, a *model.ReplicaAssignment) {
			if orders[n] != nil {
				a.Replicas = orders[n]
			}
		}))
	}
	if edits == nil {
		return Plan{}
	}
	return then(series(edits, "reorder the replicas for %d topics, "+
		"or Kafka will elect shorter logs", len(edits)), moveController().adding(" so that it reads the new order"))
}

// passedOverInMove is the caveat for partitions whose best replica cannot be put first, because a reassignment
// decides their order. It returns "" if there are none.
func (pl *planner) passedOverInMove(list []model.TopicPartition) string {
	list = slices.DeleteFunc(slices.Clone(list), func(tp model.TopicPartition) bool {
		if !pl.isMoving(tp) {
			return true
		}
		order, _ := pl.bestOrder(tp)
		return order == nil
	})
	if len(list) == 0 {
		return ""
	}
	return "this will elect a shorter log for " + NamePartitions(list) + " because a reassignment controls the replica order. To keep more " +
		"records, make sure the brokers with the shorter logs are down during the election (see kstate elect preview --strategy unclean " +
		"--ask-brokers)"
}

// electLongestLog elects the first replica of bestOrder by requests. order is nil if that is needless or not possible.
func (pl *planner) electLongestLog(tp model.TopicPartition) (plan Plan, order []int32) {
	order, merit := pl.bestOrder(tp)
	if order == nil || pl.view.Assignment(tp).IsBeingReassigned() || pl.mayPredate24() {
		return plan, nil
	}
	best := order[0]
	plan = pl.givingUp([]model.TopicPartition{tp})
	plan.actions = []action{{kind: InOrder(ReorderReplicas, ElectUnclean), verb: model.ActionRun,
		words:   fmt.Sprintf("make broker %d the leader of %s with an unclean election, because it has %s", best, tp, merit),
		command: kstate("elect run", option("--leader", fmt.Sprint(best)), partitionOptions(tp), pl.bootstrapOption()),
		screen:  []model.Command{model.MoveLeaders{Goal: model.NamedLeader, Scope: model.Scope{Subject: model.PartitionAsSubject(tp)}, Leader: best, Unclean: true}},
		changes: []model.Change{reassignRequest(tp, order), uncleanRequest(tp)}}}
	return plan, order
}

// electBest is electUnclean, but begins with the partitions whose longest log Kafka would pass over.
func (pl *planner) electBest(list []model.TopicPartition, last bool) Plan {
	var steps []Plan
	var reordered, rest []model.TopicPartition
	orders := map[string][]int32{}
	for _, tp := range list {
		longest, order := pl.electLongestLog(tp)
		if order == nil {
			rest = append(rest, tp)
			continue
		}
		steps = append(steps, longest)
		reordered = append(reordered, tp)
		orders[tp.String()] = order
	}
	plan := series(steps, "run an unclean election that picks the replica with the most records for %s", NamePartitions(reordered)).
		triedAtOnce(reassignRequests(orders), uncleanRequest(reordered...))
	if rest == nil {
		return plan
	}
	return then(plan, pl.electUnclean(rest, last))
}
