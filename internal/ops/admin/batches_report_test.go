package admin

import (
	"reflect"
	"testing"

	"kstate/internal/diagnose/leaders"
	"kstate/model"
	"kstate/model/command"
)

// These tests check what kstate reports for each partition after an election. In testCluster (see
// cluster_test.go), broker 2 leads both t-0 (replicas 1,2) and t-1 (replicas 2,3).

// outcomeOfElection returns what kstate reports for an election of tp, given the controller's response and
// the state of the cluster afterwards.
func outcomeOfElection(
	tp model.TopicPartition, strategy model.Strategy, response model.KafkaError, after *model.View,
) ElectionOutcome {
	run := &batchRun{
		rollout:           leaders.NewRollout("", nil), // an empty one, which hasn't dropped any partition
		electionResponses: map[model.TopicPartition]model.ElectionResult{tp: {Error: response}},
	}
	unchanged := after.Assignment(tp).Replicas // an election doesn't reorder them
	election := &command.LeaderChange{TopicPartition: tp, From: unchanged, To: unchanged, Election: strategy}
	return run.outcomeOf(after, election)
}

// Kafka's controller can elect a leader and still respond with REQUEST_TIMED_OUT, if its own metadata
// cache is late. So an election has succeeded if, and only if, ZooKeeper shows the new leader.
func TestStateZnodeDecidesElectionOutcome(t *testing.T) {
	view := clusterOf(testCluster(brokerDown(1))).View()
	tests := []struct {
		name      string
		partition model.TopicPartition
		response  model.KafkaError
		want      ElectionOutcome
	}{
		{
			name:      "not elected, no error in the response",
			partition: model.TP("t", 0),
			response:  model.ErrNone,
			want: ElectionOutcome{
				Leader: 2,
				ISR:    []int32{1, 2},
				Error:  "PREFERRED_LEADER_NOT_AVAILABLE",
				Why:    "broker 1 is down",
			},
		},
		{
			name:      "not elected, timed out",
			partition: model.TP("t", 0),
			response:  model.ErrRequestTimedOut,
			want: ElectionOutcome{
				Leader: 2,
				ISR:    []int32{1, 2},
				Error:  "REQUEST_TIMED_OUT",
				Why:    "broker 1 is down",
			},
		},
		{
			name:      "elected",
			partition: model.TP("t", 1),
			response:  model.ErrNone,
			want:      ElectionOutcome{Leader: 2, ISR: []int32{2, 3}},
		},
		{
			name:      "elected, but timed out",
			partition: model.TP("t", 1),
			response:  model.ErrRequestTimedOut,
			want: ElectionOutcome{
				Leader: 2,
				ISR:    []int32{2, 3},
				Why:    "according to the state znode; the controller did not respond in time",
			},
		},
		{
			name:      "topic deleted",
			partition: model.TP("x", 0),
			response:  model.ErrNone,
			want: ElectionOutcome{
				Leader: model.NoLeader,
				ISR:    []int32{},
				Error:  "UNKNOWN_TOPIC_OR_PARTITION",
				Why:    "deleted",
			},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got := outcomeOfElection(tt.partition, model.PreferredStrategy, tt.response, view)

			tt.want.TopicPartition = tt.partition
			if !reflect.DeepEqual(got, tt.want) {
				t.Errorf("got %#v, want %#v", got, tt.want)
			}
		})
	}
}

// Kafka reports a failed unclean election with another error than a failed preferred election.
func TestFailedUncleanElectionHasNoEligibleLeaders(t *testing.T) {
	view := clusterOf(testCluster(brokerDown(1), brokerDown(2))).View()

	got := outcomeOfElection(model.TP("t", 0), model.OfflineUncleanStrategy, model.ErrNone, view)

	if want := "ELIGIBLE_LEADERS_NOT_AVAILABLE"; got.Error != want {
		t.Errorf("got error %q, want %q", got.Error, want)
	}
}
