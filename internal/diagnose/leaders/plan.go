package leaders

import (
	"fmt"
	"iter"
	"maps"
	"slices"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/model"
)

// A Cluster holds the cluster state that a plan is based on.
type Cluster struct {
	View    *model.View
	Release model.Release
	Asked   *state.Cluster // has the brokers' answers; may be nil
	// Confirmed is an earlier plan for the same command, or nil. A drain keeps its leaders as long as they can be
	// elected, although changes elsewhere may have made others a little more even.
	Confirmed *model.LeaderPlan
}

// Of returns the Cluster for s, which was read from ZooKeeper.
func Of(s *state.Cluster) Cluster { return Cluster{View: s.View(), Release: s.Release(), Asked: s} }

// OfEngine returns a Cluster for use when kstate itself is the controller. That controller behaves
// like the latest Kafka release, regardless of the brokers' version.
func OfEngine(v *model.View) Cluster {
	return Cluster{View: v, Release: model.Release{}.Since(model.LatestIBP)}
}

// Plan computes the reorders and elections that carry out command. A restore command must have its Order set.
func Plan(c Cluster, command model.MoveLeaders) *model.LeaderPlan {
	p := &planner{Cluster: c, plan: &model.LeaderPlan{Command: command}, skips: map[string]int{}}
	p.recordUnfitBrokers()
	switch command.Goal {
	case model.BalanceLeaders:
		p.balance()
	case model.DrainLeaders:
		p.drain()
	case model.RestoreLeaders:
		p.restore()
	case model.NamedLeader:
		p.makeLeader()
	default:
		p.refuse("it does not say where the leaders should go")
	}
	if plan := p.plan; plan.Refused != "" {
		return &model.LeaderPlan{Command: plan.Command, What: plan.What, Refused: plan.Refused}
	}
	slices.SortFunc(p.plan.Changes, func(a, b model.LeaderChange) int { return a.Compare(b.TopicPartition) })
	p.countLeaders()
	if len(p.plan.Changes) > 0 {
		p.plan.Outcome = summary(p.plan.Changes)
	}
	return p.plan
}

// A planner holds a plan while it is being built.
type planner struct {
	Cluster
	plan  *model.LeaderPlan
	scope []model.TopicPartition
	skips map[string]int // indexes of plan.Skips, by their reason
}

func (p *planner) recordUnfitBrokers() {
	if p.Asked == nil || !p.Asked.BrokerAnswers().Asked() {
		return
	}
	p.plan.Command.Unfit, p.plan.Command.UnfitReplicas = map[int32]string{}, p.Asked.UnfitReplicas()
	for _, id := range p.View.LiveOrShuttingDown() {
		if why := p.Asked.MayLead(id).Objection(); why != "" {
			p.plan.Command.Unfit[id] = why
		}
	}
}

func (p *planner) refuse(format string, args ...any) {
	if p.plan.Refused == "" {
		p.plan.Refused = fmt.Sprintf(format, args...)
	}
}

// selectScope sets p.scope to the partitions that the command selects and returns a phrase describing
// them, such as "topic orders".
func (p *planner) selectScope() string {
	s, numbers := p.plan.Command.Scope.Subject, p.plan.Command.Partitions
	if p.scope = engine.PartitionsOf(p.View, s); len(numbers) > 0 {
		p.scope = nil
		for _, n := range slices.Compact(slices.Sorted(slices.Values(numbers))) {
			p.scope = append(p.scope, model.TP(s.Topic, n))
		}
	}
	if s.Topic != "" && !p.View.KnowsTopic(s.Topic) {
		p.refuse("there is no topic %s", s.Topic)
	}
	for _, tp := range p.scope {
		if part := p.View.Partition(tp); part == nil || part.Assignment == nil {
			p.refuse("there is no partition %s", tp)
		}
	}
	if p.plan.Refused != "" {
		p.scope = nil
	}
	switch {
	case s.Kind == model.BrokerSubject:
		return fmt.Sprintf("all partitions on broker %d", s.Broker)
	case s.Topic == "":
		return "all partitions"
	case len(numbers) == 1:
		return model.TP(s.Topic, numbers[0]).String()
	case len(numbers) > 1:
		return fmt.Sprintf("%s of topic %s", model.Plural(len(numbers), "partition"), s.Topic)
	case s.Kind == model.TopicSubject:
		return "topic " + s.Topic
	}
	return model.TP(s.Topic, s.Partition).String()
}

func (p *planner) partitions() iter.Seq2[model.TopicPartition, *model.Partition] {
	return func(yield func(model.TopicPartition, *model.Partition) bool) {
		for _, tp := range p.scope {
			if !yield(tp, p.View.Partition(tp)) {
				return
			}
		}
	}
}

// skip records why tp is left out of the plan. The boolean argument says whether this keeps the
// plan from reaching its goal.
func (p *planner) skip(tp model.TopicPartition, why string, unmet bool) {
	key := fmt.Sprint(unmet, why)
	i, known := p.skips[key]
	if !known {
		i, p.skips[key] = len(p.plan.Skips), len(p.plan.Skips)
		p.plan.Skips = append(p.plan.Skips, model.LeaderSkip{Why: why, Unmet: unmet})
	}
	p.plan.Skips[i].Partitions = append(p.plan.Skips[i].Partitions, tp)
}

// addChange extends the plan to give tp the specified replica order and leader, unless tp already has
// both. A new leader must be the first replica in the new order.
func (p *planner) addChange(tp model.TopicPartition, part *model.Partition, order []int32, leader int32) {
	c := model.LeaderChange{TopicPartition: tp, From: part.Assignment.Replicas, To: order, OldLeader: part.Leader(), Leader: leader}
	if c.Leader != c.OldLeader {
		c.Election = model.PreferredStrategy
	}
	if c.Election != 0 || c.Reorders() {
		p.plan.Changes = append(p.plan.Changes, c)
	}
}

// withFirst returns replicas with id moved to the front. It doesn't modify its argument.
func withFirst(replicas []int32, id int32) []int32 {
	if replicas[0] == id {
		return replicas
	}
	return append([]int32{id}, model.Without(replicas, []int32{id})...)
}

func (p *planner) countLeaders() {
	before := map[int32]int{}
	for _, id := range p.View.LiveOrShuttingDown() {
		before[id] = 0
	}
	for _, part := range p.partitions() {
		before[part.Leader()]++
	}
	after := maps.Clone(before)
	for i := range p.plan.Changes {
		after[p.plan.Changes[i].OldLeader]--
		after[p.plan.Changes[i].Leader]++
	}
	delete(before, model.NoLeader)
	for _, id := range slices.Sorted(maps.Keys(before)) {
		p.plan.Brokers = append(p.plan.Brokers, model.BrokerLeaders{Broker: id, Before: before[id], After: after[id]})
	}
}

func summary(changes []model.LeaderChange) string {
	elected, reordered, unclean := 0, 0, 0
	for i := range changes {
		c := &changes[i]
		if c.Election != 0 {
			elected++
		}
		if c.Reorders() {
			reordered++
		}
		if c.Unclean {
			unclean++
		}
	}
	text := fmt.Sprintf("%s, %s", model.Plural(elected, "new leader"), model.Plural(reordered, "reordered partition"))
	if unclean > 0 {
		return fmt.Sprintf("%s. Records will be LOST in %s.", text, model.Plural(unclean, "partition"))
	}
	return text + ". No data will be copied."
}

// noElection is the LeaderChange.Election of a change that only reorders replicas.
const noElection model.Strategy = 0
