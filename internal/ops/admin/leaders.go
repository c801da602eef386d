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
	what := "elect preferred leaders for all partitions"
	switch {
	case s == model.OfflineUncleanStrategy && topic == "":
		what = "elect unclean leaders for all partitions without a leader"
	case s == model.OfflineUncleanStrategy:
		what = "elect unclean leaders for topic " + topic
	case len(partitions) == 1:
		what = "elect the preferred leader for " + model.TP(topic, partitions[0]).String()
	case topic != "":
		what = "elect preferred leaders for topic " + topic
	}
	return p.newDraft(what, topic).elect(s, electionScope{topic: topic, partitions: partitions, broker: model.NoBroker}, via)
}

// ElectListed is like Elect but accepts partitions from any topics. The list must be sorted and non-empty.
func (p *Planner) ElectListed(s model.Strategy, list []model.TopicPartition, via string) (*Plan, error) {
	what, topic := fmt.Sprintf("elect %s leaders for %s", s, model.FirstOf(list, maxListed, ", ")), ""
	if list[0].Topic == list[len(list)-1].Topic {
		topic = list[0].Topic
	}
	return p.newDraft(what, topic).elect(s, electionScope{listed: list, broker: model.NoBroker}, via)
}

// ElectOnBroker plans a preferred leader election for every partition that has a replica on broker id.
func (p *Planner) ElectOnBroker(id int32) (*Plan, error) {
	d := p.newDraft(fmt.Sprintf("elect preferred leaders for all partitions on broker %d", id), "")
	return d.elect(model.PreferredStrategy, electionScope{broker: id}, "")
}

// An electionScope selects the partitions for an election.
type electionScope struct {
	topic      string  // empty means all topics
	partitions []int32 // partitions of topic; empty means all
	broker     int32   // only partitions with a replica on this broker, unless model.NoBroker

	listed      []model.TopicPartition // a sorted list to use instead of topic and partitions
	onlyOffline bool                   // see model.Scope.OnlyOffline
}

// named tells that the operator has named each partition.
func (s electionScope) named() bool { return len(s.partitions)+len(s.listed) > 0 }

func (s electionScope) has(tp model.TopicPartition) bool {
	if s.listed != nil {
		_, ok := slices.BinarySearchFunc(s.listed, tp, model.TopicPartition.Compare)
		return ok
	}
	return len(s.partitions) == 0 || slices.Contains(s.partitions, tp.Partition)
}

// surveyScope checks that a topic and its partitions exist, and reads them. Without a topic, it reads all.
func (d *draft) surveyScope(topic string, partitions []int32) leaders.Cluster {
	if topic == "" {
		return d.survey(nil, nil)
	}
	d.checkPartitions(topic, partitions)
	return d.survey([]string{topic}, electionScope{partitions: partitions}.has)
}

// surveyElection is surveyScope for any scope.
func (d *draft) surveyElection(scope electionScope) leaders.Cluster {
	if scope.listed == nil {
		return d.surveyScope(scope.topic, scope.partitions)
	}
	partitions := map[string][]int32{}
	for _, tp := range scope.listed {
		partitions[tp.Topic] = append(partitions[tp.Topic], tp.Partition)
	}
	topics := slices.Sorted(maps.Keys(partitions))
	for _, topic := range topics {
		d.checkPartitions(topic, partitions[topic])
	}
	return d.survey(topics, scope.has)
}

func (d *draft) checkPartitions(topic string, partitions []int32) {
	if _, a, ok := d.readExistingTopic(topic); ok && d.checkNotBeingDeleted(topic) {
		for _, n := range partitions {
			if _, ok := a.Assignment(n); !ok {
				d.check("the partitions exist", false, "there is no partition %s", model.TP(topic, n))
			}
		}
	}
}

func (d *draft) elect(s model.Strategy, scope electionScope, via string) (*Plan, error) {
	if s == model.OfflineUncleanStrategy {
		d.plan.Risk = model.MayLoseData
	}
	d.referToKafkasTool(s, scope)
	c := d.surveyElection(scope)
	if d.refused() {
		return d.finish()
	}
	plan, total := d.planElections(c.View, s, scope)
	switch {
	case d.refused():
	case len(plan.Changes) > 0:
		d.planBatches(c, plan.Changes, via, func(d *draft) (*model.View, *model.LeaderPlan) {
			now := d.surveyElection(scope).View
			left, _ := d.planElections(now, s, scope)
			return now, left
		})
	case s == model.PreferredStrategy:
		d.plan.Nothing = fmt.Sprintf("%s is already led by its preferred replica (%d checked)", d.checkedPartitions(), total)
	default:
		d.plan.Nothing = fmt.Sprintf("an unclean election is not needed: %s has a live leader (%d)", d.checkedPartitions(), total)
	}
	d.plan.Leaders, d.plan.Instead = plan, wayWithoutLoss(c.View, plan)
	return d.finish()
}

// wayWithoutLoss names the brokers whose return makes the unclean elections of a plan needless. It is empty if there is
// no such election, or if one of them has no in-sync replica on a broker that is down.
func wayWithoutLoss(v *model.View, plan *model.LeaderPlan) string {
	var ids []int32
	up := v.LiveOrShuttingDown()
	for _, c := range plan.Changes {
		if !c.Unclean {
			continue
		}
		switch down := model.Without(v.Partition(c.TopicPartition).ISR(), up); {
		case len(model.Without(down, ids)) < len(down): // one of them is named already
		case len(down) == 0:
			return ""
		default:
			ids = append(ids, down[0])
		}
	}
	slices.Sort(ids)
	switch len(ids) {
	case 0:
		return ""
	case 1:
		return fmt.Sprintf("To avoid data loss, start broker %d instead, if it still has its data.", ids[0])
	}
	return fmt.Sprintf("To avoid data loss, start brokers %s instead, if they still have their data.", model.JoinIDs(ids))
}

// planElections lists the partitions that need the election, and notes for each what will
// happen. total is how many could have one.
func (d *draft) planElections(v *model.View, s model.Strategy, scope electionScope) (plan *model.LeaderPlan, total int) {
	plan = &model.LeaderPlan{What: d.plan.What}
	var all []model.TopicPartition
	for t := range v.Topics() {
		if v.IsQueued(t.Name) {
			d.addNote("skipping %s because it is being deleted", t.Name)
			continue
		}
		for n, p := range t.Partitions() {
			if tp := model.TP(t.Name, n); scope.has(tp) && (scope.broker == model.NoBroker || slices.Contains(p.Assignment.Replicas, scope.broker)) {
				all = append(all, tp)
			}
		}
	}
	needed, stateless := state.ToElect(v, s, all)
	if s == model.PreferredStrategy && !scope.named() {
		needed = d.withoutMoves(v, needed)
	}
	if len(needed) > 0 {
		d.addNoteOnNewLeaders()
	}
	needed, plan.Skips = d.withoutUnfitLeaders(needed)
	var failing []model.TopicPartition
	for i := range needed {
		r := &needed[i]
		if r.Error != model.ErrNone {
			failing = append(failing, r.TopicPartition)
		}
		change := leaders.OfElection(v, s, r)
		change.Loss = d.knownLoss(r)
		plan.Changes = append(plan.Changes, change)
	}
	slices.SortStableFunc(needed, func(a, b model.PreviewResult) int { return model.InternalLast(a.Topic, b.Topic) })
	for i := range needed {
		r := &needed[i]
		d.expect("%s: %s", r.TopicPartition, d.describeElection(r))
	}
	var summary model.ElectionPreview
	summary.Summarize(v, needed)
	d.plan.Outcome = summary.Tally.String()
	wholeTopics := !scope.named() || len(all) == v.PartitionCount() // otherwise v lacks the leaders of the other partitions
	if warning := leaders.LessEven(v, summary.Leaders); warning != "" && s == model.PreferredStrategy && wholeTopics {
		if scope.topic != "" || scope.named() {
			warning += ", not counting other topics"
		}
		d.warn("%s. To even it out instead, run kstate elect balance", warning)
	}
	if len(failing) > 0 {
		d.warn("no new leader can be elected right now for %s: %s", model.Plural(len(failing), "partition"), rules.Examples(failing))
		d.plan.electsNobody = len(failing) == len(needed)
	}
	if len(stateless) > 0 {
		d.skipStateless(stateless, scope.named() || len(stateless) == len(all))
	}
	return plan, len(all) - d.skipped
}

// withoutMoves leaves out partitions that are being moved: their first replica may be one that is still copying.
func (d *draft) withoutMoves(v *model.View, needed []model.PreviewResult) []model.PreviewResult {
	moving := model.LeaderSkip{Why: leaders.BeingMoved}
	needed = slices.DeleteFunc(needed, func(r model.PreviewResult) bool {
		moves := leaders.IsMoving(v.Partition(r.TopicPartition))
		if moves {
			moving.Partitions = append(moving.Partitions, r.TopicPartition)
		}
		return moves
	})
	if d.skipped += len(moving.Partitions); len(moving.Partitions) > 0 {
		d.addNote("%s", &moving)
	}
	return needed
}

// skipStateless says why partitions get no election. If the operator meant just these, the plan is refused.
func (d *draft) skipStateless(stateless []model.TopicPartition, meant bool) {
	why := fmt.Sprintf("Kafka cannot run an election for a partition that never had a leader, or whose state or replicas are missing: %s. See: kstate why %s",
		model.FirstOf(stateless, maxListed, ", "), model.PartitionAsSubject(stateless[0]).Arguments())
	if meant {
		d.check("the partitions have a state", false, "%s", why)
		return
	}
	d.addNote("%s skipped. %s", model.Plural(len(stateless), "partition"), why)
	d.skipped += len(stateless)
}

// checkedPartitions names the partitions that were looked at, for a plan that has nothing to do.
func (d *draft) checkedPartitions() string {
	if d.skipped > 0 {
		return "every eligible partition"
	}
	return "every partition"
}

// describeElection is what an election that is needed comes to.
func (d *draft) describeElection(r *model.PreviewResult) string {
	from, to := "leader "+model.LeaderName(r.OldLeader), r.Verdict.Leader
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

// maxExpectLines is how many lines of what will happen are kept.
const maxExpectLines = 1000

func (d *draft) expect(format string, args ...any) {
	if len(d.plan.Expect) < maxExpectLines {
		d.plan.Expect = append(d.plan.Expect, fmt.Sprintf(format, args...))
	} else if len(d.plan.Expect) == maxExpectLines {
		d.plan.Expect = append(d.plan.Expect, model.ExpectRest+"more")
	}
}
