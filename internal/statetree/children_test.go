package statetree

// These tests cover the children that a row lists. In a summary, each "!" stands for one level of severity.
//
// The cluster (see fixture_test.go) has brokers 1 and 2, and the topics clicks and orders with two
// partitions each. Every partition is on both brokers, and broker 1 leads partition 0 of each topic.
// Each case applies edits to it, such as failBroker1.

import (
	"slices"
	"testing"
)

func TestChildren(t *testing.T) {
	removeWhileReassigning := func(f *fixture) {
		f.SetReassigning(orders0, true)
		f.RemoveTopic("orders")
	}

	type child struct{ name, summary string }
	tests := []struct {
		name  string
		edits []edit
		want  map[ID][]child // the children of some rows
	}{
		{
			name: "healthy cluster",
			want: map[ID][]child{
				Root:                      {{"Controller", "epoch 1"}, {"ZooKeeper", "3 children"}},
				partitionRow("orders", 0): {{"broker 1", "OnlineReplica"}, {"broker 2", "OnlineReplica"}},
			},
		},
		{
			name:  "failed broker",
			edits: []edit{failBroker1}, // orders-0 goes offline, and broker 2 leads the rest
			want: map[ID][]child{
				offlinePartitions:        {{"orders-0", "no leader"}},
				leadershipInfo:           {{"no leader", "1!!"}, {"leader 2", "3"}}, // numbers of partitions
				leadershipInfo + "/none": {{"orders-0", "Offline!!"}},
			},
		},
		{
			name:  "stalled deletion",
			edits: []edit{stallDeletion}, // the deletion of orders waits for broker 1, which has failed
			want: map[ID][]child{
				toBeDeleted + "/orders": {
					{"0 on broker 1", "OfflineReplica!"},
					{"1 on broker 1", "OfflineReplica!"},
				},
				replicaStates + "/OfflineReplica": {
					{"clicks-0 on broker 1", ""},
					{"clicks-1 on broker 1", ""},
					{"orders-0 on broker 1", "to delete!"},
					{"orders-1 on broker 1", "to delete!"},
				},
			},
		},
		{
			name:  "observed deletion with a failed broker",
			edits: []edit{observeOnly, failBroker1, queueDeletion},
			want: map[ID][]child{
				toBeDeleted + "/orders": {{"0 on broker 1", "broker down!"}, {"1 on broker 1", "broker down!"}},
			},
		},
		{
			name:  "topic removed during a reassignment",
			edits: []edit{removeWhileReassigning},
			want:  map[ID][]child{Controller + "/partitionsBeingReassigned": {{"orders-0", ""}}},
		},
		{
			name:  "busy controller",
			edits: []edit{makeBusy}, // adds the events, requests, config and watches below
			want: map[ID][]child{
				eventQueue:    {{"BrokerChange", ""}, {"TopicChange", ""}},
				requestBatch:  {{"LeaderAndIsr to 2", "orders-0"}, {"UpdateMetadata", "orders-0"}},
				requestQueues: {{"to broker 1", "0"}, {"to broker 2", "3, first StopReplica"}}, // queue lengths
				config:        {{"delete.topic.enable", "true"}},
				watches: {
					{"children of /brokers/ids", "BrokerChange"},
					{"/brokers/ids/<id> x 2", "BrokerModifications"},
				},
			},
		},
		{
			name:  "observer can't see the event queue",
			edits: []edit{makeBusy, observeOnly},
			want:  map[ID][]child{eventQueue: nil},
		},
		{
			name:  "standby",
			edits: []edit{resign},
			want:  map[ID][]child{Controller: nil},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			for row, want := range tt.want {
				tree := newTree(tt.edits...)
				var got []child
				for id := range tree.Children(row) {
					got = append(got, child{tree.Name(id), formatPhrases(tree.Summary(id)...)})
				}

				if !slices.Equal(got, want) {
					t.Errorf("children of %q: got %q, want %q", row, got, want)
				}
				if got := tree.Len(row); got != len(want) {
					t.Errorf("Len(%q) = %d, want %d", row, got, len(want))
				}
			}
		})
	}
}
