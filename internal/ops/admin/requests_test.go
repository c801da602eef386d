package admin

import (
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/placement"
	"kstate/model"
	"kstate/model/command"
)

// newPlannerWithControllerOn returns a planner that has queried the brokers' releases. The controller,
// broker 1, runs the given release, and brokers 2 and 3 run Kafka 2.4.
func newPlannerWithControllerOn(tree *state.File, release model.InterBrokerProtocol) *Planner {
	brokerOn := func(release model.InterBrokerProtocol) *state.BrokerAnswer {
		return &state.BrokerAnswer{Epoch: testCzxid, Contact: state.Answered, Oldest: release, Newest: release}
	}
	answers := state.BrokerAnswers{Brokers: map[int32]*state.BrokerAnswer{
		1: brokerOn(release),
		2: brokerOn(model.IBP_2_4_IV1),
		3: brokerOn(model.IBP_2_4_IV1),
	}}

	planner := newPlanner(tree)
	planner.queriedCluster = state.ClusterOf(tree.Snapshot().WithAnswers(answers))
	return planner
}

// kstate's admin requests need a controller on Kafka 2.4. With an older one, each change to testCluster
// (see cluster_test.go) must be refused, with advice on another way to make it.
func TestRequestIsRefusedIfControllerPredatesKafka24(t *testing.T) {
	const useZnode = "leave out --bootstrap-server"
	u0Offline := testCluster(znodes{
		"/brokers/topics/u": `{"partitions":{"0":[3,4]},"version":1}`,
		stateOfU0:           `{"controller_epoch":7,"leader":-1,"version":1,"leader_epoch":1,"isr":[4]}`,
	})
	tests := []struct {
		name       string
		tree       *state.File
		change     PlanFunc
		wantAdvice string
	}{
		{
			name:       "preferred election",
			tree:       testCluster(),
			change:     planElectionRequest(model.PreferredStrategy),
			wantAdvice: useZnode,
		},
		{
			name:       "unclean election",
			tree:       u0Offline,
			change:     planElectionRequest(model.OfflineUncleanStrategy),
			wantAdvice: model.UncleanSetting,
		},
		{
			name:       "unclean election of a named leader",
			tree:       u0Offline,
			change:     planLeaderMove("u", command.MoveLeaders{Goal: command.NamedLeader, Leader: 3, Unclean: true}, byRequest),
			wantAdvice: model.UncleanSetting,
		},
		{
			name:       "reorder",
			tree:       testCluster(),
			change:     planReassignmentRequest(moveTo("t-0", 2, 1)),
			wantAdvice: useZnode,
		},
		{
			name:       "reassignment",
			tree:       testCluster(),
			change:     planReassignmentRequest(moveTo("t-0", 2, 3)),
			wantAdvice: useZnode,
		},
		{
			name:       "cancellation",
			tree:       testCluster(u0MovingFrom3To1),
			change:     planCancelReassignment("u-0"),
			wantAdvice: "abandon all moves",
		},
		{
			name:       "repair",
			tree:       testCluster(),
			change:     func(p *Planner) (*Plan, error) { return p.Repair(placement.Goal{Replace: []int32{1}}, byRequest) },
			wantAdvice: useZnode,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			on23 := mustPlan(t, newPlannerWithControllerOn(tt.tree, model.IBP_2_3_IV1), tt.change)
			checkContains(t, "refusal on Kafka 2.3", on23.Refused(), tt.wantAdvice)
			if on23.ControllerRequest != nil || len(on23.Writes) > 0 {
				t.Errorf("on Kafka 2.3: got the request %v and the writes %q, want neither", on23.ControllerRequest, writesOf(on23))
			}

			on24 := mustPlanAccepted(t, newPlannerWithControllerOn(tt.tree, model.IBP_2_4_IV1), tt.change)
			if on24.ControllerRequest == nil {
				t.Error("on Kafka 2.4: got no request, want one")
			}
		})
	}
}
