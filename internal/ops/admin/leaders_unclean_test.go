package admin

import (
	"fmt"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// In these tests, t-0 is offline because broker 3, its last in-sync replica, is down. Kafka would elect broker 1.

// offlineT0 returns that cluster. The topic has the given JSON fields for a reassignment.
func offlineT0(reassignment string) *state.File {
	return testCluster(brokerDown(3), znodes{
		znode.TopicPath("t"): `{"version":2,"partitions":{"0":[3,1,2],"1":[2,3]}` + reassignment + `}`,
		znode.TopicPath("u"): absent,
		stateOfU0:            absent,
		stateOfT0:            partitionState(model.NoLeader, "3"),
		stateOfT1:            partitionState(2, "2"),
	})
}

// logEndsOfT0 returns an edit for withBrokerAnswers that says where the logs of brokers 1 and 2 end.
func logEndsOfT0(onBroker1, onBroker2 int64) func(*state.BrokerAnswers) {
	return func(answers *state.BrokerAnswers) {
		answers.Brokers[1].Logs["t"][0].End = onBroker1
		answers.Brokers[2].Logs["t"][0].End = onBroker2
	}
}

func TestUncleanElectionTakesLongestLog(t *testing.T) {
	const (
		notMoving = ""
		dropping3 = `,"removing_replicas":{"0":[3]}`
		adding2   = `,"adding_replicas":{"0":[2]}`
	)
	unclean := planElectionRequest(model.OfflineUncleanStrategy)
	named := func(id int32) PlanFunc {
		cmd := command.MoveLeaders{Goal: command.NamedLeader, Leader: id, Unclean: true, Partitions: []int32{0}}
		return planLeaderMove("t", cmd, byRequest)
	}
	longestLogs := planLeaderMove("t", command.MoveLeaders{Goal: command.LongestLogs, Unclean: true}, byRequest)
	kafkasChoice := func(p *Planner) (*Plan, error) {
		scope := electionScopeOf(command.RunElection{KafkasChoice: true})
		return p.electInScope(model.OfflineUncleanStrategy, scope, byRequest)
	}

	tests := []struct {
		name         string
		reassignment string
		endOnBroker2 int64 // broker 1's log ends at 100
		change       PlanFunc
		want         string // the leader and the replicas
		wantSaved    bool
		wantRefusal  string
	}{
		{name: "another log is longer", endOnBroker2: 400, change: unclean, want: "2 [2 3 1]", wantSaved: true},
		{name: "on the dashboard", endOnBroker2: 400, change: longestLogs, want: "2 [2 3 1]", wantSaved: true},
		{name: "the logs are equal", endOnBroker2: 100, change: unclean, want: "1 [3 1 2]"},
		{name: "a log end is unknown", endOnBroker2: state.Unknown, change: unclean, want: "1 [3 1 2]"},
		{name: "Kafka's choice is requested", endOnBroker2: 400, change: kafkasChoice, want: "1 [3 1 2]"},
		{name: "the shorter log is named", endOnBroker2: 400, change: named(1), want: "1 [1 3 2]", wantSaved: true},
		{
			name:         "a reassignment does no harm",
			reassignment: dropping3,
			endOnBroker2: 50,
			change:       unclean,
			want:         "1 [3 1 2]",
		},
		{
			name:         "a reassignment prevents the reorder",
			reassignment: dropping3,
			endOnBroker2: 400,
			change:       unclean,
			wantRefusal:  "kstate reassign --cancel --topic t --partition 0",
		},
		{
			name:         "cancelling would delete the longest log",
			reassignment: adding2,
			endOnBroker2: 400,
			change:       unclean,
			wantRefusal:  "kstate elect run --strategy unclean --leader 1 --topic t --partition 0",
		},
		{
			name:         "Kafka's choice is named during a reassignment",
			reassignment: adding2,
			endOnBroker2: 400,
			change:       named(1),
			want:         "1 [3 1 2]",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			snap := withBrokerAnswers(offlineT0(tt.reassignment), logEndsOfT0(100, tt.endOnBroker2))

			plan := mustPrepare(t, snap, tt.change)

			checkRefused(t, plan.Refused(), tt.wantRefusal != "")
			if plan.Refused() != "" {
				checkContains(t, "refusal", plan.Refused(), tt.wantRefusal)
				return
			}
			change := plan.Leaders.Changes[0]
			if got := fmt.Sprint(change.Leader, change.To); got != tt.want {
				t.Errorf("got the leader and replicas %s, want %s", got, tt.want)
			}
			if saved := plan.OrderFile != ""; saved != tt.wantSaved {
				t.Errorf("the order is saved: %t, want %t", saved, tt.wantSaved)
			}
		})
	}
}
