package admin

import (
	"context"
	"fmt"
	"slices"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/leaders"
	"kstate/internal/diagnose/whatif"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
)

// Kafka lets an operator request only preferred and unclean elections. kstate's own controller (the Engine)
// can also run an election with any other strategy on demand. This file plans and follows such an election.

// electInEngine prepares an election that a.Engine, which must not be nil, will run.
func (a *Administrator) electInEngine(strategy model.Strategy, scope electionScope) (*Operation, error) {
	op, err := a.Prepare(func(p *Planner) (*Plan, error) { return p.planEngineElection(strategy, scope) })
	if err != nil {
		return nil, err
	}

	op.callController = func(ctx context.Context) (outcome string, err error) {
		request := op.plan.ControllerRequest
		_, err = a.Engine.Ask(ctx, request)
		return "the controller ran the election", err
	}
	return op, nil
}

// planEngineElection plans the election as a single request, without batches.
func (p *Planner) planEngineElection(strategy model.Strategy, scope electionScope) (*Plan, error) {
	d := p.newDraft(fmt.Sprintf("elect leaders using the %s strategy", strategy), scope.topic)
	cluster := d.surveyElection(scope) // reads the partitions in scope
	if d.refused() {
		return d.finish()
	}

	changes := d.engineElectionChanges(cluster, strategy, scope)
	if len(changes) == 0 {
		d.plan.Nothing = "no partitions are eligible for this election"
		return d.finish()
	}

	partitions := partitionsOfChanges(changes)
	title := fmt.Sprintf("%s election for %s", strategy, text.Plural(len(partitions), "partition"))
	request := &model.OperatorElects{Strategy: strategy, Partitions: partitions}
	d.addRequest(title, viaEngine, whatif.Names(partitions), request)
	d.plan.Topics = topicsOf(partitions)

	d.plan.Follow = "the leaders" // what kstate will watch afterwards
	d.plan.followerFactory = func() Follower { return &engineElectionFollower{changes: changes} }
	return d.finish()
}

// engineElectionChanges returns the leader changes that the strategy will make to the partitions in scope.
func (d *draft) engineElectionChanges(
	cluster leaders.Cluster, strategy model.Strategy, scope electionScope,
) []command.LeaderChange {
	// Accept the leaders that Kafka's algorithm picks. To get others, kstate would have to reorder the
	// replicas first, which a single request can't do.
	scope.acceptsKafkasLeader = true

	forecast := d.forecastElections(cluster, strategy, scope)
	d.addElectionForecast(cluster.View, forecast)

	changes := forecast.leaderPlan.Changes
	if !scope.onlyOffline {
		return changes
	}
	return slices.DeleteFunc(changes, func(c command.LeaderChange) bool {
		return cluster.View.PartitionState(c.TopicPartition) != model.OfflinePartition
	})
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

// Poll implements Follower. If the election has failed for some partitions, the text reads
// "1 of 2 partitions with the planned leader; not orders-1".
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
		return Progress{State: stateDone, Result: Done, Text: summary}
	}

	if f.missedSince.IsZero() {
		f.missedSince = now
	}
	if now.Sub(f.missedSince) < engineElectionTimeout {
		return Progress{State: stateRunning, Text: summary}
	}
	names := text.FirstOf(missed, maxListed, ", ")
	return Progress{State: statePartly, Result: PartlyDone, Text: fmt.Sprintf("%s; not %s", summary, names)}
}
