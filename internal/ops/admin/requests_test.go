package admin

import (
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/placement"
	"kstate/model"
)

// ofReleases is a planner whose three brokers have told their releases. Broker 1 is the controller.
func ofReleases(f *state.File, releases ...model.InterBrokerProtocol) *Planner {
	answers := state.BrokerAnswers{Brokers: map[int32]*state.BrokerAnswer{}}
	for i, release := range releases {
		answers.Brokers[int32(i+1)] = &state.BrokerAnswer{Epoch: 9, Contact: state.Answered, Oldest: release, Newest: release}
	}
	p := planner(f, Settings{})
	p.queried = state.ClusterOf(f.Snapshot().WithAnswers(answers))
	return p
}

func TestARequestThatTheControllerLacksIsRefused(t *testing.T) {
	const via, byZnode, old, current = "a broker", "--ask-brokers instead of --bootstrap-server", model.IBP_2_3_IV1, model.IBP_2_4_IV1
	offline := world("/brokers/topics/u", `{"partitions":{"0":[3,4]},"version":1}`,
		"/brokers/topics/u/partitions/0/state", `{"controller_epoch":7,"leader":-1,"version":1,"leader_epoch":1,"isr":[4]}`)
	moving := world("/brokers/topics/u", `{"partitions":{"0":[1,3]},"adding_replicas":{"0":[1]},"removing_replicas":{"0":[3]},"version":2}`)
	ask := func(move model.PartitionReassignment, cancel bool) planning {
		return func(p *Planner) (*Plan, error) {
			return p.AskReassignment(Targets([]model.PartitionReassignment{move}, cancel), via)
		}
	}
	lead := func(c model.MoveLeaders) planning {
		c.Scope.Subject = model.Subject{Kind: model.TopicSubject, Topic: "u"}
		return func(p *Planner) (*Plan, error) { return p.MoveLeaders(c, via, "") }
	}
	elect := func(s model.Strategy) planning {
		return func(p *Planner) (*Plan, error) { return p.Elect(s, "", nil, via) }
	}
	for name, c := range map[string]struct {
		tree     *state.File
		plan     planning
		otherWay string
	}{
		"a preferred election":    {world(), elect(model.PreferredStrategy), byZnode},
		"an unclean election":     {offline, elect(model.OfflineUncleanStrategy), model.UncleanSetting},
		"a named, unclean leader": {offline, lead(model.MoveLeaders{Goal: model.NamedLeader, Leader: 3, Unclean: true}), model.UncleanSetting},
		"a reorder":               {world(), ask(to("t", 0, 2, 1), false), byZnode},
		"a move":                  {world(), ask(to("t", 0, 2, 3), false), byZnode},
		"a cancellation":          {moving, ask(to("u", 0), true), "abandon all moves"},
		"a repair":                {world(), func(p *Planner) (*Plan, error) { return p.Repair(placement.Goal{Replace: []int32{1}}, via) }, byZnode},
	} {
		p, err := c.plan(ofReleases(c.tree, old, current, current))
		if err != nil || p.Refused() == "" || p.Ask != nil || len(p.Writes) > 0 {
			t.Fatalf("%s is not refused: %+v, %v", name, p, err)
		}
		if !strings.Contains(p.Refused(), c.otherWay) {
			t.Errorf("%s: %q does not name %s", name, p.Refused(), c.otherWay)
		}
		if p, err = c.plan(ofReleases(c.tree, current, current, current)); err != nil || p.Refused() != "" || p.Ask == nil {
			t.Errorf("%s, on 2.4: %+v, %v", name, p, err)
		}
	}
}
