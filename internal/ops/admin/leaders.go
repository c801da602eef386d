package admin

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/leaders"
	"kstate/internal/diagnose/rules"
	"kstate/model"
)

// Elect plans a preferred or unclean election for the given partitions of topic. If partitions is empty, it
// covers the whole topic. If topic is empty, it covers every partition that needs an election.
//
// The via argument names the brokers that will receive the request. If it is empty, the plan writes
// a znode instead, which works only for preferred elections.
//
// Kafka: PreferredReplicaLeaderElectionCommand, LeaderElectionCommand.
func (p *Planner) Elect(s model.Strategy, topic string, partitions []int32, via string) (*Plan, error) {
	title := "elect preferred leaders for all partitions"
	switch {
	case s == model.OfflineUncleanStrategy && topic == "":
		title = "elect unclean leaders for all partitions without a leader"
	case s == model.OfflineUncleanStrategy:
		title = "elect unclean leaders for topic " + topic
	case len(partitions) == 1:
		title = "elect the preferred leader for " + model.TP(topic, partitions[0]).String()
	case topic != "":
		title = "elect preferred leaders for topic " + topic
	}

	d := p.newDraft(title, topic)
	d.elect(s, electionScope{topic: topic, partitions: partitions, broker: model.NoBroker}, via)
	return d.finish()
}

// ElectListed is like Elect but accepts partitions from any topics. The list must be sorted and non-empty.
func (p *Planner) ElectListed(s model.Strategy, list []model.TopicPartition, via string) (*Plan, error) {
	onlyTopic := ""
	if list[0].Topic == list[len(list)-1].Topic {
		onlyTopic = list[0].Topic
	}

	d := p.newDraft(fmt.Sprintf("elect %s leaders for %s", s, model.FirstOf(list, maxListed, ", ")), onlyTopic)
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
		d.plan.Risk = model.MayLoseData
	}
	d.referToKafkasTool(strategy, scope)
	cluster := d.surveyElection(scope)
	if d.refused() {
		return
	}

	elections, eligible := d.planElections(cluster.View, strategy, scope)
	d.plan.Leaders = elections
	d.plan.Instead = describeLosslessAlternative(cluster.View, elections)
	if d.refused() {
		return
	}
	if len(elections.Changes) == 0 {
		d.plan.Nothing = d.whyNoElection(strategy, eligible)
		return
	}

	d.planBatches(cluster, elections.Changes, via, func(later *draft) (*model.View, *model.LeaderPlan) {
		v := later.surveyElection(scope).View
		remaining, _ := later.planElections(v, strategy, scope)
		return v, remaining
	})
}

// whyNoElection says that none of the eligible partitions needs an election.
func (d *draft) whyNoElection(strategy model.Strategy, eligible int) string {
	subject := "every partition"
	if d.skipped > 0 {
		subject = "every eligible partition"
	}
	if strategy == model.PreferredStrategy {
		return fmt.Sprintf("%s is already led by its preferred replica (%d checked)", subject, eligible)
	}
	return fmt.Sprintf("an unclean election is not needed: %s has a live leader (%d)", subject, eligible)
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

// surveyTopicOrAll is like surveyElection for partitions of one topic, or for the whole cluster if topic is empty.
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

// planElections returns the elections that the partitions in scope need, and describes them in the
// draft. It also returns how many of the partitions were eligible for an election.
func (d *draft) planElections(v *model.View, strategy model.Strategy, scope electionScope) (plan *model.LeaderPlan, eligible int) {
	plan = &model.LeaderPlan{What: d.plan.What}
	isPreferred := strategy == model.PreferredStrategy

	inScope := d.partitionsInScope(v, scope)
	elections, stateless := state.ToElect(v, strategy, inScope)
	if isPreferred && !scope.namesPartitions() {
		elections = d.withoutMovingPartitions(v, elections)
	}
	if len(elections) > 0 {
		d.addNoteOnNewLeaders()
	}
	elections, plan.Skips = d.withoutUnfitLeaders(elections)

	for i := range elections {
		change := leaders.OfElection(v, strategy, &elections[i])
		change.Loss = d.knownLoss(&elections[i])
		plan.Changes = append(plan.Changes, change)
	}
	leaderCounts := d.expectElections(v, elections)

	// The effect on the balance is known only if v has the leaders of all the partitions of its topics.
	coversWholeTopics := !scope.namesPartitions() || len(inScope) == v.PartitionCount()
	if isPreferred && coversWholeTopics {
		d.warnOfWorseBalance(v, leaderCounts, scope)
	}
	d.warnOfFailingElections(elections)

	// Partitions without a state are skipped. If the operator has named them, or if there are no
	// others, the plan is refused instead.
	if len(stateless) > 0 {
		why := explainStateless(stateless)
		if scope.namesPartitions() || len(stateless) == len(inScope) {
			d.refuse("the partitions have a state", "%s", why)
		} else {
			d.addNote("%s skipped. %s", model.Plural(len(stateless), "partition"), why)
			d.skipped += len(stateless)
		}
	}
	return plan, len(inScope) - d.skipped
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
			if scope.has(tp) && (scope.broker == model.NoBroker || slices.Contains(p.Assignment.Replicas, scope.broker)) {
				inScope = append(inScope, tp)
			}
		}
	}
	return inScope
}

// withoutMovingPartitions skips the partitions that are being reassigned, because their first replica may be a
// new one that is still catching up.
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
		d.skipped += len(moving)
		d.addNote("%s", &model.LeaderSkip{Why: leaders.BeingMoved, Partitions: moving})
	}
	return kept
}

func explainStateless(partitions []model.TopicPartition) string {
	return fmt.Sprintf("Kafka cannot run an election for a partition that never had a leader, or whose state or replicas are missing: %s. See: kstate why %s",
		model.FirstOf(partitions, maxListed, ", "), model.PartitionAsSubject(partitions[0]).Arguments())
}

// expectElections adds the elections to the expected results, those of Kafka's internal topics
// last, and sums them up in the plan's Outcome. It returns their effect on each broker's leader count.
func (d *draft) expectElections(v *model.View, elections []model.PreviewResult) []model.LeaderCount {
	sorted := slices.Clone(elections)
	slices.SortStableFunc(sorted, func(a, b model.PreviewResult) int { return model.InternalLast(a.Topic, b.Topic) })
	for i := range sorted {
		d.expect("%s: %s", sorted[i].TopicPartition, d.electionResultText(&sorted[i]))
	}

	var preview model.ElectionPreview
	preview.Summarize(v, sorted)
	d.plan.Outcome = preview.Tally.String()
	return preview.Leaders
}

// electionResultText describes the predicted result of one election, as in "leader 2 -> 1".
func (d *draft) electionResultText(r *model.PreviewResult) string {
	from := "leader " + model.LeaderName(r.OldLeader)
	to := r.Verdict.Leader
	switch {
	case r.Error != model.ErrNone:
		return from + " (unchanged because " + r.Why + ")"
	case r.Verdict.Unclean:
		return fmt.Sprintf("%s -> %d, UNCLEAN: %s", from, to, cmp.Or(d.knownLoss(r), "any records it is missing will be lost"))
	case r.Verdict.Strategy == model.OfflineUncleanStrategy && d.planner.queried == nil:
		return fmt.Sprintf("%s -> %d, which is in sync, unless its log directory has failed", from, to)
	case r.Verdict.Strategy == model.OfflineUncleanStrategy:
		return fmt.Sprintf("%s -> %d, which is in sync", from, to)
	}
	return fmt.Sprintf("%s -> %d", from, to)
}

// warnOfWorseBalance warns if the elections will leave the leaders less evenly spread over the brokers.
func (d *draft) warnOfWorseBalance(v *model.View, counts []model.LeaderCount, scope electionScope) {
	warning := leaders.LessEven(v, counts)
	if warning == "" {
		return
	}
	if scope.topic != "" || scope.namesPartitions() {
		warning += ", not counting other topics"
	}
	d.warn("%s. To even it out instead, run kstate elect balance", warning)
}

// warnOfFailingElections warns of the elections that are predicted to fail. If all of them are, it
// also sets electionDetails.allFail.
func (d *draft) warnOfFailingElections(elections []model.PreviewResult) {
	var failing []model.TopicPartition
	for _, e := range elections {
		if e.Error != model.ErrNone {
			failing = append(failing, e.TopicPartition)
		}
	}
	if len(failing) > 0 {
		d.warn("no new leader can be elected right now for %s: %s", model.Plural(len(failing), "partition"), rules.Examples(failing))
		d.plan.election.allFail = len(failing) == len(elections)
	}
}

// describeLosslessAlternative returns a sentence that names brokers whose return would make the plan's unclean
// elections unnecessary. It returns "" if there is no unclean election, or if one of them has no
// in-sync replica on a broker that is down.
func describeLosslessAlternative(v *model.View, plan *model.LeaderPlan) string {
	up := v.LiveOrShuttingDown()
	var toStart []int32
	for _, c := range plan.Changes {
		if !c.Unclean {
			continue
		}
		downInSync := model.Without(v.Partition(c.TopicPartition).ISR(), up)
		if len(downInSync) == 0 {
			return ""
		}

		// One in-sync replica is enough, so name another broker only if none of them is named yet.
		isCovered := slices.ContainsFunc(downInSync, func(id int32) bool { return slices.Contains(toStart, id) })
		if !isCovered {
			toStart = append(toStart, downInSync[0])
		}
	}
	slices.Sort(toStart)

	switch len(toStart) {
	case 0:
		return ""
	case 1:
		return fmt.Sprintf("To avoid data loss, start broker %d instead, if it still has its data.", toStart[0])
	}
	return fmt.Sprintf("To avoid data loss, start brokers %s instead, if they still have their data.", model.JoinIDs(toStart))
}
