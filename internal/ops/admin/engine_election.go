package admin

import (
	"context"
	"fmt"
	"slices"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
)

// electInEngine plans an election by a strategy for which Kafka has neither a request nor a znode.
func (a *Administrator) electInEngine(s model.Strategy, scope electionScope) (*Operation, error) {
	op, err := a.Prepare(func(p *Planner) (*Plan, error) { return p.electInEngine(s, scope) })
	if err != nil {
		return nil, err
	}
	op.request = func(ctx context.Context) (string, error) {
		_, err := a.Engine.Ask(ctx, op.plan.Ask)
		return "the controller ran the election", err
	}
	return op, nil
}

func (p *Planner) electInEngine(s model.Strategy, scope electionScope) (*Plan, error) {
	d := p.newDraft(fmt.Sprintf("elect leaders using the %s strategy", s), scope.topic)
	c := d.surveyElection(scope)
	if d.refused() {
		return d.finish()
	}
	planned, _ := d.planElections(c.View, s, scope)
	changes := slices.DeleteFunc(planned.Changes, func(x model.LeaderChange) bool {
		return scope.onlyOffline && c.View.PartitionState(x.TopicPartition) != model.OfflinePartition
	})
	if len(changes) == 0 {
		d.plan.Nothing = "no partitions are eligible for this election"
		return d.finish()
	}
	list := partitionsOf(changes)
	d.plan.Topics = topicsOf(list)
	d.addRequest(fmt.Sprintf("%s election for %s", s, model.Plural(len(list), "partition")), viaEngine, whatif.Names(list), &model.OperatorElects{Strategy: s, Partitions: list})
	d.plan.Follow = "the leaders"
	d.plan.follower = func() Follower { return &engineElectionFollower{changes: changes} }
	return d.finish()
}

// A engineElectionFollower is a Follower that checks whether an election run by kstate's own controller
// produced the planned leaders.
type engineElectionFollower struct {
	changes []model.LeaderChange
	requestTracker
}

func (f *engineElectionFollower) Poll(s *state.Cluster, now time.Time) Progress {
	var missed []model.TopicPartition
	for _, c := range f.changes {
		if l := s.View().Leadership(c.TopicPartition); l == nil || l.Leader != c.Leader || l.Leader == model.NoLeader {
			missed = append(missed, c.TopicPartition)
		}
	}
	text := fmt.Sprintf("%d of %s with the planned leader", len(f.changes)-len(missed), model.Plural(len(f.changes), "partition"))
	switch {
	case missed == nil:
		return Progress{State: "done", Result: Done, Text: text}
	case f.over(false, now):
		return Progress{State: "partly", Result: Partly, Text: text + "; not " + model.FirstOf(missed, maxListed, ", ")}
	}
	return Progress{State: "running", Text: text}
}
