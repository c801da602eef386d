package admin

import (
	"context"
	"fmt"
	"slices"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/whatif"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
)

// electInEngine prepares an election with a strategy for which Kafka has neither a request nor a
// znode. Only kstate's own controller can run it, so a.Engine must be set.
func (a *Administrator) electInEngine(strategy model.Strategy, scope electionScope) (*Operation, error) {
	op, err := a.Prepare(func(p *Planner) (*Plan, error) { return p.electInEngine(strategy, scope) })
	if err != nil {
		return nil, err
	}

	op.callController = func(ctx context.Context) (string, error) {
		_, err := a.Engine.Ask(ctx, op.plan.Ask)
		return "the controller ran the election", err
	}
	return op, nil
}

// electInEngine plans such an election as a single request, without batches.
func (p *Planner) electInEngine(strategy model.Strategy, scope electionScope) (*Plan, error) {
	d := p.newDraft(fmt.Sprintf("elect leaders using the %s strategy", strategy), scope.topic)
	cluster := d.surveyElection(scope)
	v := cluster.View
	if d.refused() {
		return d.finish()
	}

	scope.kafkasChoice = true // a single request can't reorder replicas
	elections, _ := d.planElections(cluster, strategy, scope)
	changes := elections.Changes
	if scope.onlyOffline {
		changes = slices.DeleteFunc(changes, func(c command.LeaderChange) bool {
			return v.PartitionState(c.TopicPartition) != model.OfflinePartition
		})
	}
	if len(changes) == 0 {
		d.plan.Nothing = "no partitions are eligible for this election"
		return d.finish()
	}

	partitions := partitionsOfChanges(changes)
	title := fmt.Sprintf("%s election for %s", strategy, text.Plural(len(partitions), "partition"))
	d.addRequest(title, viaEngine, whatif.Names(partitions), &model.OperatorElects{Strategy: strategy, Partitions: partitions})
	d.plan.Topics = topicsOf(partitions)
	d.plan.Follow = "the leaders"
	d.plan.newFollower = func() Follower { return &engineElectionFollower{changes: changes} }
	return d.finish()
}

// engineElectionTimeout is how long the planned leaders may take to become visible. The election has
// no request znode whose removal would show that it is over.
const engineElectionTimeout = 3 * time.Second

// An engineElectionFollower checks whether an election run by kstate's own controller produced the
// planned leaders.
type engineElectionFollower struct {
	changes     []command.LeaderChange
	missedSince time.Time // when a partition was first seen without its planned leader
}

func (f *engineElectionFollower) Poll(s *state.Cluster, now time.Time) Progress {
	var missed []model.TopicPartition
	for _, c := range f.changes {
		l := s.View().Leadership(c.TopicPartition)
		if l == nil || l.Leader != c.Leader || l.Leader == model.NoLeader {
			missed = append(missed, c.TopicPartition)
		}
	}

	summary := fmt.Sprintf("%d of %s with the planned leader",
		len(f.changes)-len(missed), text.Plural(len(f.changes), "partition"))
	if len(missed) == 0 {
		return Progress{State: "done", Result: Done, Text: summary}
	}

	if f.missedSince.IsZero() {
		f.missedSince = now
	}
	if now.Sub(f.missedSince) < engineElectionTimeout {
		return Progress{State: "running", Text: summary}
	}
	return Progress{State: "partly", Result: Partly, Text: summary + "; not " + text.FirstOf(missed, maxListed, ", ")}
}
