package leaders

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/command"
)

// noElection is the LeaderChange.Election of a change that only reorders replicas.
const noElection model.Strategy = 0

// A Cluster holds the cluster state that a plan is based on.
type Cluster struct {
	View     *model.View
	Releases model.ReleaseRange

	// Asked is the same cluster with the brokers' responses to kstate's queries. It may be nil.
	Asked *state.Cluster

	// Confirmed is an earlier plan for the same command, or nil. A drain sticks to that plan's leaders
	// as long as they can be elected, even if other leaders would now be slightly more balanced.
	Confirmed *command.LeaderPlan
}

// Of returns the Cluster for s, which was read from ZooKeeper.
func Of(s *state.Cluster) Cluster { return Cluster{View: s.View(), Releases: s.Releases(), Asked: s} }

// OfEngine returns a Cluster for use when kstate itself is the controller. That controller behaves
// like the latest Kafka release, regardless of the brokers' version.
func OfEngine(v *model.View) Cluster {
	return Cluster{View: v, Releases: model.ReleaseRange{}.Since(model.LatestIBP)}
}

// Plan computes the reorders and elections that carry out command. A restore command must have its Order set.
func Plan(c Cluster, cmd command.MoveLeaders) *command.LeaderPlan {
	plan := &command.LeaderPlan{Command: cmd}
	p := &planner{Cluster: c, plan: plan, skipIndexes: map[skipReason]int{}}
	p.recordUnfitBrokers()

	// Each goal adds its changes, and sets the Outcome that applies if there are none.
	switch cmd.Goal {
	case command.BalanceLeaders:
		p.balance()
	case command.DrainLeaders:
		p.drain()
	case command.RestoreLeaders:
		p.restore()
	case command.NamedLeader:
		p.makeLeader()
	case command.LongestLogs:
		p.longestLogs()
	default:
		p.refuse("it does not say where the leaders should go")
	}
	if plan.Refused != "" {
		return &command.LeaderPlan{Command: plan.Command, What: plan.What, Refused: plan.Refused}
	}

	slices.SortFunc(plan.Changes, func(a, b command.LeaderChange) int { return a.Compare(b.TopicPartition) })
	plan.Brokers = p.leaderCounts()
	if len(plan.Changes) > 0 {
		plan.Outcome = summarizeChanges(plan.Changes)
	}
	return plan
}

// A planner holds a plan while it is being built.
type planner struct {
	Cluster
	plan        *command.LeaderPlan
	scope       []model.TopicPartition // the partitions that the command selects
	skipIndexes map[skipReason]int     // where each reason is in plan.Skips
}

// A skipReason identifies one entry of LeaderPlan.Skips.
type skipReason struct {
	why   string
	unmet bool
}

// recordUnfitBrokers stores in the command which brokers and replicas shouldn't lead, according to
// the brokers' responses. It does nothing if the brokers weren't queried. See whyUnfit.
func (p *planner) recordUnfitBrokers() {
	if p.Asked == nil || !p.Asked.BrokerAnswers().Asked() {
		return
	}

	cmd := &p.plan.Command
	cmd.UnfitReplicas = p.Asked.UnfitReplicas()
	cmd.Unfit = map[int32]string{}
	for _, id := range p.View.LiveOrShuttingDown() {
		if why := p.Asked.MayLead(id).Objection(); why != "" {
			cmd.Unfit[id] = why
		}
	}
}

// refuse rejects the whole plan. Only the first reason is kept.
func (p *planner) refuse(format string, args ...any) {
	if p.plan.Refused == "" {
		p.plan.Refused = fmt.Sprintf(format, args...)
	}
}

func (p *planner) warn(format string, args ...any) {
	p.plan.Warnings = append(p.plan.Warnings, fmt.Sprintf(format, args...))
}

// skip records why tp is left out of the plan, where that doesn't keep the plan from reaching its goal.
func (p *planner) skip(tp model.TopicPartition, why string) {
	p.addSkip(tp, skipReason{why: why})
}

// skipUnmet records why the plan can't reach its goal for tp.
func (p *planner) skipUnmet(tp model.TopicPartition, why string) {
	p.addSkip(tp, skipReason{why: why, unmet: true})
}

func (p *planner) addSkip(tp model.TopicPartition, reason skipReason) {
	i, known := p.skipIndexes[reason]
	if !known {
		i = len(p.plan.Skips)
		p.skipIndexes[reason] = i
		p.plan.Skips = append(p.plan.Skips, command.LeaderSkip{Why: reason.why, Unmet: reason.unmet})
	}
	p.plan.Skips[i].Partitions = append(p.plan.Skips[i].Partitions, tp)
}

// addChange extends the plan to give tp the specified replica order and leader, unless tp already
// has both. A new leader must be the first replica in the new order.
func (p *planner) addChange(tp model.TopicPartition, part *model.Partition, order []int32, leader int32) {
	change := command.LeaderChange{
		TopicPartition: tp,
		From:           part.Assignment.Replicas,
		To:             order,
		OldLeader:      part.Leader(),
		Leader:         leader,
	}
	if change.Leader != change.OldLeader {
		change.Election = model.PreferredStrategy
	}
	if change.Election != noElection || change.Reorders() {
		p.plan.Changes = append(p.plan.Changes, change)
	}
}

// withFirst returns replicas with id moved to the front. It doesn't modify its argument.
func withFirst(replicas []int32, id int32) []int32 {
	if replicas[0] == id {
		return replicas
	}
	return append([]int32{id}, model.Without(replicas, []int32{id})...)
}
