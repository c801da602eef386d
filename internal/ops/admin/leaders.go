package admin

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/leaders"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
)

// Elect plans a preferred or unclean election for the given partitions of topic. If partitions is empty, it
// covers the whole topic. If topic is empty, it covers every partition that needs an election.
//
// The via argument names the brokers that will receive the request. If it is empty, the plan writes
// a znode instead, which works only for preferred elections.
//
// An unclean election takes the live replica that would lose least, as far as the brokers show that.
//
// Kafka: PreferredReplicaLeaderElectionCommand, LeaderElectionCommand.
func (p *Planner) Elect(s model.Strategy, topic string, partitions []int32, via string) (*Plan, error) {
	return p.electIn(s, electionScope{topic: topic, partitions: partitions, broker: model.NoBroker}, via)
}

// electIn is like Elect. The scope must not have a broker or a list.
func (p *Planner) electIn(s model.Strategy, scope electionScope, via string) (*Plan, error) {
	topic := scope.topic
	title := "elect preferred leaders for all partitions"
	switch {
	case s == model.OfflineUncleanStrategy && topic == "":
		title = "elect unclean leaders for all partitions without a leader"
	case s == model.OfflineUncleanStrategy:
		title = "elect unclean leaders for topic " + topic
	case len(scope.partitions) == 1:
		title = "elect the preferred leader for " + model.TP(topic, scope.partitions[0]).String()
	case topic != "":
		title = "elect preferred leaders for topic " + topic
	}

	d := p.newDraft(title, topic)
	d.elect(s, scope, via)
	return d.finish()
}

// ElectListed is like Elect but accepts partitions from any topics. The list must be sorted and non-empty.
func (p *Planner) ElectListed(s model.Strategy, list []model.TopicPartition, via string) (*Plan, error) {
	onlyTopic := ""
	if list[0].Topic == list[len(list)-1].Topic {
		onlyTopic = list[0].Topic
	}

	d := p.newDraft(fmt.Sprintf("elect %s leaders for %s", s, text.FirstOf(list, maxListed, ", ")), onlyTopic)
	d.elect(s, electionScope{listed: list, broker: model.NoBroker}, via)
	return d.finish()
}

// ElectOnBroker plans a preferred leader election for every partition that has a replica on broker id.
func (p *Planner) ElectOnBroker(id int32) (*Plan, error) {
	d := p.newDraft(fmt.Sprintf("elect preferred leaders for all partitions on broker %d", id), "")
	d.elect(model.PreferredStrategy, electionScope{broker: id}, viaZooKeeper)
	return d.finish()
}

// An electionScope selects the partitions for an election.
type electionScope struct {
	topic      string  // empty means all topics
	partitions []int32 // partitions of topic; empty means all
	broker     int32   // only partitions with a replica on this broker, unless model.NoBroker

	listed      []model.TopicPartition // a sorted list to use instead of topic and partitions
	onlyOffline bool                   // see model.Scope.OnlyOffline

	kafkasChoice bool // see command.RunElection
}

// namesPartitions reports whether the operator has named each partition.
func (s electionScope) namesPartitions() bool { return len(s.partitions) > 0 || len(s.listed) > 0 }

// has reports whether the scope includes a partition of one of its topics. It ignores s.broker.
func (s electionScope) has(tp model.TopicPartition) bool {
	if s.listed != nil {
		_, found := slices.BinarySearchFunc(s.listed, tp, model.TopicPartition.Compare)
		return found
	}
	return len(s.partitions) == 0 || slices.Contains(s.partitions, tp.Partition)
}

// elect plans, in batches, the elections that the partitions in scope need.
func (d *draft) elect(strategy model.Strategy, scope electionScope, via string) {
	if strategy == model.OfflineUncleanStrategy {
		d.plan.Risk = command.MayLoseData
		d.plan.namesLoss = true
	}
	d.referToKafkasTool(strategy, scope)
	cluster := d.surveyElection(scope)
	if d.refused() {
		return
	}
	if strategy == model.OfflineUncleanStrategy && !d.requireRequest(via, "an unclean election") {
		return
	}

	elections, counts := d.planElections(cluster, strategy, scope)
	d.plan.Leaders = elections
	d.plan.Instead = describeLosslessAlternative(cluster.View, elections)
	if d.refused() {
		return
	}
	if len(elections.Changes) == 0 {
		d.plan.Nothing = d.whyNoElection(strategy, counts)
		return
	}

	if leaders.Saves(elections) {
		d.addNote("kstate will put the replica that loses least first, where Kafka would elect another")
		const defaultOrderFile = ""
		d.planOrderFile(cluster.View, elections, defaultOrderFile)
	}

	d.planBatches(cluster, elections.Changes, via, func(later *draft) (*model.View, *command.LeaderPlan) {
		after := later.surveyElection(scope)
		remaining, _ := later.planElections(after, strategy, scope)
		return after.View, remaining
	})
}

// surveyElection checks that the topics and partitions in scope exist, and surveys them.
func (d *draft) surveyElection(scope electionScope) leaders.Cluster {
	if scope.listed == nil {
		return d.surveyTopicOrAll(scope.topic, scope.partitions)
	}

	partitionsByTopic := map[string][]int32{}
	for _, tp := range scope.listed {
		partitionsByTopic[tp.Topic] = append(partitionsByTopic[tp.Topic], tp.Partition)
	}
	topics := slices.Sorted(maps.Keys(partitionsByTopic))
	for _, topic := range topics {
		d.checkPartitions(topic, partitionsByTopic[topic])
	}
	return d.survey(topics, scope.has)
}

// surveyTopicOrAll is like surveyElection for partitions of one topic, or for the whole cluster if
// topic is empty.
func (d *draft) surveyTopicOrAll(topic string, partitions []int32) leaders.Cluster {
	if topic == "" {
		return d.surveyAll()
	}
	d.checkPartitions(topic, partitions)
	return d.survey([]string{topic}, electionScope{partitions: partitions}.has)
}

// checkPartitions checks that a topic exists, isn't being deleted and has the given partitions.
func (d *draft) checkPartitions(topic string, partitions []int32) {
	_, assignment, ok := d.readExistingTopic(topic)
	if !ok || !d.checkNotBeingDeleted(topic) {
		return
	}
	for _, n := range partitions {
		if _, exists := assignment.Assignment(n); !exists {
			d.refuse("the partitions exist", "there is no partition %s", model.TP(topic, n))
		}
	}
}

// partitionCounts divides the partitions in an election's scope into two groups.
type partitionCounts struct {
	eligible int // they get an election if they need one
	skipped  int // they are being reassigned or have no state
}

// planElections returns the elections that the partitions in scope need, and describes them in the draft.
func (d *draft) planElections(
	cluster leaders.Cluster, strategy model.Strategy, scope electionScope,
) (plan *command.LeaderPlan, counts partitionCounts) {
	v := cluster.View
	plan = &command.LeaderPlan{What: d.plan.What}
	isPreferred := strategy == model.PreferredStrategy

	inScope := d.partitionsInScope(v, scope)
	elections, stateless := state.ToElect(v, strategy, inScope)
	if isPreferred && !scope.namesPartitions() {
		notMoving := d.withoutMovingPartitions(v, elections)
		counts.skipped += len(elections) - len(notMoving)
		elections = notMoving
	}
	if len(elections) > 0 {
		d.addNoteOnNewLeaders()
	}

	var better map[model.TopicPartition]int32
	if !scope.kafkasChoice {
		better = cluster.BetterLeaders(elections)
	}
	elections = d.chooseLeaders(plan, cluster, strategy, elections, better)
	leaderCounts := d.expectElections(v, elections)

	// The effect on the balance is known only if v has the leaders of all the partitions of its topics.
	coversWholeTopics := !scope.namesPartitions() || len(inScope) == v.PartitionCount()
	if isPreferred && coversWholeTopics {
		d.warnOfWorseBalance(v, leaderCounts, scope)
	}
	if failing := d.warnOfFailingElections(elections); failing > 0 {
		d.plan.election.allFail = failing == len(elections)
	}

	// Partitions without a state are skipped. If the operator has named them, or if there are no
	// others, the plan is refused instead.
	if len(stateless) > 0 {
		why := explainStateless(stateless)
		if scope.namesPartitions() || len(stateless) == len(inScope) {
			d.refuse("the partitions have a state", "%s", why)
		} else {
			d.addNote("%s skipped. %s", text.Plural(len(stateless), "partition"), why)
			counts.skipped += len(stateless)
		}
	}
	counts.eligible = len(inScope) - counts.skipped
	return plan, counts
}

// chooseLeaders adds each election to plan, as a change or as a skip. It skips those whose winner must not lead, or
// would discard a better log. If that leaves none, it refuses the plan. It returns the others, with their new leaders.
func (d *draft) chooseLeaders(
	plan *command.LeaderPlan, cluster leaders.Cluster, strategy model.Strategy,
	elections []model.PreviewResult, better map[model.TopicPartition]int32,
) (kept []model.PreviewResult) {
	skippedByReason := map[string][]model.TopicPartition{}
	for _, e := range elections {
		change, why := cluster.ChangeFor(strategy, &e, better)
		if e.Error == model.ErrNone {
			e.Verdict.Leader = change.Leader
			why = cmp.Or(why, d.leaderObjection(e.TopicPartition, change.Leader))
		}
		if why != "" {
			skippedByReason[why] = append(skippedByReason[why], e.TopicPartition)
			continue
		}

		kept = append(kept, e)
		plan.Changes = append(plan.Changes, change)
	}

	for _, why := range slices.Sorted(maps.Keys(skippedByReason)) {
		skip := command.LeaderSkip{Why: why, Partitions: skippedByReason[why], Unmet: true}
		plan.Skips = append(plan.Skips, skip)
		if len(kept) == 0 {
			d.refuse(fitLeadersCheck, "%s", &skip)
		} else {
			d.warn("%s", &skip)
		}
	}
	return kept
}

// partitionsInScope returns the partitions of v that scope selects. It skips the topics that are
// being deleted, and adds a note for each.
func (d *draft) partitionsInScope(v *model.View, scope electionScope) (inScope []model.TopicPartition) {
	for t := range v.Topics() {
		if v.IsQueued(t.Name) {
			d.addNote("skipping %s because it is being deleted", t.Name)
			continue
		}
		for n, p := range t.Partitions() {
			tp := model.TP(t.Name, n)
			if !scope.has(tp) {
				continue
			}
			if scope.broker == model.NoBroker || slices.Contains(p.Assignment.Replicas, scope.broker) {
				inScope = append(inScope, tp)
			}
		}
	}
	return inScope
}

// withoutMovingPartitions skips the partitions that are being reassigned, because their first replica
// may be a new one that is still catching up.
func (d *draft) withoutMovingPartitions(v *model.View, elections []model.PreviewResult) (kept []model.PreviewResult) {
	var moving []model.TopicPartition
	for _, e := range elections {
		if leaders.IsMoving(v.Partition(e.TopicPartition)) {
			moving = append(moving, e.TopicPartition)
		} else {
			kept = append(kept, e)
		}
	}

	if len(moving) > 0 {
		d.addNote("%s", &command.LeaderSkip{Why: leaders.BeingMoved, Partitions: moving})
	}
	return kept
}
