package statetree

// These tests cover the text of rows. The cluster and the changes to it, such as failBroker1, are
// defined in fixture_test.go. In the expected text, "a → b" shows a change by the last step, and each
// "!" stands for one level of severity.

import (
	"slices"
	"strings"
	"testing"

	"kstate/model"
)

func TestSummary(t *testing.T) {
	addEmptyConfig := func(f *fixture) { f.znodes["/config"] = model.Znode{} }
	queueLongName := func(f *fixture) { f.QueueTopicDeletion("prod.eu-west-1.orders") }
	denyTopic := func(f *fixture) { f.SetTopicUnreadable("orders", "NOAUTH") }
	logLeader := func(f *fixture) { f.PutLeadership(orders0, &model.LeaderIsrAndControllerEpoch{}) }
	addBroker3 := func(f *fixture) { f.PutBroker(model.Broker{ID: 3}) }

	tests := []struct {
		name    string
		changes []change
		want    map[ID]string // the summaries of some rows
	}{
		{
			name: "healthy cluster",
			want: map[ID]string{
				Controller:                            "epoch 1",
				liveBrokers:                           "1,2",
				liveBrokers + "/1":                    "leads 2 of 4",
				toBeDeleted:                           "none",
				leadershipInfo:                        "0 leaderless",
				allTopics:                             "2 topics",
				ordersRow:                             "2 partitions",
				ordersRow + "/1":                      "leader 2, ISR 2,1",
				partitionStates + "/OfflinePartition": "0",
				config:                                "unknown",
				"/brokers":                            "2 children",
				"/brokers/topics/orders/partitions/0": "1 child",
				"/controller":                         "26 bytes",
				"/controller_epoch":                   "1",
			},
		},
		{
			name:    "unreadable znode",
			changes: []change{denyRead("/controller")},
			want:    map[ID]string{"/controller": "cannot be read"},
		},
		{
			name:    "config znode without children",
			changes: []change{addEmptyConfig},
			want:    map[ID]string{"/config": "partial"},
		},
		{
			name:    "failed broker",
			changes: []change{failBroker1},
			want: map[ID]string{
				partitionStates:       "1 Offline!!, 3 Online",
				leadershipInfo:        "1 leaderless!!",
				allTopics:             "1 partition offline!!",
				ordersRow:             "1 partition offline!!",
				allTopics + "/clicks": "2 replicas offline!",
				ordersRow + "/0":      "Offline!!, no leader",
				ordersRow + "/1":      "leader 2, 1 replica offline!",
			},
		},
		{
			name:    "stalled deletion",
			changes: []change{stallDeletion},
			want: map[ID]string{
				replicaStates:           "4 Offline!, 2 DeletionSuccessful, 2 Online",
				ordersRow:               "being deleted!",
				toBeDeleted + "/orders": "waiting for 2 replicas",
				ineligible + "/orders":  "a replica is offline!",
			},
		},
		{
			name:    "long topic name",
			changes: []change{queueLongName},
			want:    map[ID]string{toBeDeleted: "1 topic"},
		},
		{
			name:    "busy controller",
			changes: []change{makeBusy},
			want: map[ID]string{
				eventQueue:    "5",
				requestQueues: "3",
			},
		},

		// A summary shows what the last step changed.
		{
			name:    "broker fails",
			changes: []change{beginStep, failBroker1},
			want: map[ID]string{
				liveBrokers:                           "broker 1 removed!",
				partitionStates + "/OfflinePartition": "0 → 1!!",
				ordersRow + "/0":                      "Online → Offline!!, leader 1 → none!!",
			},
		},
		{
			name:    "broker joins",
			changes: []change{beginStep, addBroker3},
			want:    map[ID]string{liveBrokers: "broker 3 added!"},
		},
		{
			name:    "one broker fails and another joins",
			changes: []change{beginStep, failBroker1, addBroker3},
			want:    map[ID]string{liveBrokers: "broker 1 removed, broker 3 added!"},
		},
		{
			name:    "deletion stalls",
			changes: []change{beginStep, stallDeletion},
			want:    map[ID]string{ordersRow + "/0/2": "Online → Successful"},
		},
		{
			name:    "deletion is queued",
			changes: []change{beginStep, queueDeletion},
			want:    map[ID]string{toBeDeleted: "none → orders"},
		},
		{
			name:    "JSON znode changes",
			changes: []change{beginStep, setZnode("/controller", `{"version":1,"brokerid":2}`)},
			want:    map[ID]string{"/controller": "brokerid 1 → 2"},
		},
		{
			name:    "plain znode changes",
			changes: []change{beginStep, setZnode("/controller_epoch", "2")},
			want:    map[ID]string{"/controller_epoch": "data 1 → 2"},
		},

		// kstate is not the active controller, so it knows less.
		{
			name:    "observed controller",
			changes: []change{observeOnly},
			want: map[ID]string{
				eventQueue:                            "unknown",
				toBeDeleted:                           "none",
				Controller + "/shuttingDownBrokerIds": "unknown",
			},
		},
		{
			name:    "unreadable deletion markers",
			changes: []change{observeOnly, denyRead(model.DeleteTopicsPath)},
			want:    map[ID]string{toBeDeleted: "unknown"},
		},
		{
			name:    "observed deletion",
			changes: []change{observeOnly, queueDeletion},
			want: map[ID]string{
				partitionStates: "2 unknown, 2 Online",
				replicaStates + "/ReplicaDeletionStarted": "unknown",
			},
		},
		{
			name:    "unreadable topic",
			changes: []change{observeOnly, denyTopic},
			want: map[ID]string{
				partitionStates + "/OfflinePartition": "unknown",
				leadershipInfo:                        "partial",
			},
		},
		{
			name:    "logs with a leader",
			changes: []change{logsOnly, logLeader},
			want:    map[ID]string{leadershipInfo: "partial"},
		},
		{
			name:    "logs only",
			changes: []change{logsOnly},
			want: map[ID]string{
				liveBrokers:    "unknown",
				leadershipInfo: "1 unknown",
				ZooKeeper:      "unknown!",
			},
		},
		{
			name:    "standby",
			changes: []change{resign},
			want:    map[ID]string{Controller: "unknown!"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			for row, want := range tt.want {
				tree := newTree(tt.changes...)
				if got := formatPhrases(tree.Summary(row)...); got != want {
					t.Errorf("Summary(%s) = %q, want %q", row, got, want)
				}
			}
		})
	}
}

func TestChildren(t *testing.T) {
	removeWhileReassigning := func(f *fixture) {
		f.SetReassigning(orders0, true)
		f.RemoveTopic("orders")
	}

	tests := []struct {
		name    string
		changes []change
		want    map[ID][]string // for some rows, each child's name and summary
	}{
		{
			name: "healthy cluster",
			want: map[ID][]string{
				Root:             {"Controller epoch 1", "ZooKeeper 3 children"},
				ordersRow + "/0": {"broker 1 OnlineReplica", "broker 2 OnlineReplica"},
			},
		},
		{
			name:    "failed broker",
			changes: []change{failBroker1},
			want: map[ID][]string{
				partitionStates + "/OfflinePartition": {"orders-0 no leader"},
				leadershipInfo:                        {"no leader 1!!", "leader 2 3"},
				leadershipInfo + "/none":              {"orders-0 Offline!!"},
			},
		},
		{
			name:    "stalled deletion",
			changes: []change{stallDeletion},
			want: map[ID][]string{
				toBeDeleted + "/orders": {
					"0 on broker 1 OfflineReplica!",
					"1 on broker 1 OfflineReplica!",
				},
				replicaStates + "/OfflineReplica": {
					"clicks-0 on broker 1",
					"clicks-1 on broker 1",
					"orders-0 on broker 1 to delete!",
					"orders-1 on broker 1 to delete!",
				},
			},
		},
		{
			name:    "observed deletion with a failed broker",
			changes: []change{observeOnly, failBroker1, queueDeletion},
			want: map[ID][]string{
				toBeDeleted + "/orders": {"0 on broker 1 broker down!", "1 on broker 1 broker down!"},
			},
		},
		{
			name:    "topic removed during a reassignment",
			changes: []change{removeWhileReassigning},
			want:    map[ID][]string{Controller + "/partitionsBeingReassigned": {"orders-0"}},
		},
		{
			name:    "busy controller",
			changes: []change{makeBusy},
			want: map[ID][]string{
				eventQueue:    {"BrokerChange", "TopicChange"},
				requestBatch:  {"LeaderAndIsr to 2 orders-0", "UpdateMetadata orders-0"},
				requestQueues: {"to broker 1 0", "to broker 2 3, first StopReplica"},
				config:        {"delete.topic.enable true"},
				watches: {
					"children of /brokers/ids BrokerChange",
					"/brokers/ids/<id> x 2 BrokerModifications",
				},
			},
		},
		{
			name:    "observed controller",
			changes: []change{makeBusy, observeOnly},
			want:    map[ID][]string{eventQueue: nil},
		},
		{
			name:    "standby",
			changes: []change{resign},
			want:    map[ID][]string{Controller: nil},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			for row, want := range tt.want {
				tree := newTree(tt.changes...)
				var got []string
				for child := range tree.Children(row) {
					got = append(got, strings.TrimSpace(tree.Name(child)+" "+formatPhrases(tree.Summary(child)...)))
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

func TestFullName(t *testing.T) {
	tests := map[ID]string{
		ZooKeeper:               "ZooKeeper",
		"/brokers/ids":          "/brokers/ids",
		liveBrokers + "/1":      "broker 1",
		toBeDeleted + "/orders": "orders in topicsToBeDeleted",
		eventQueue + "/0":       "entry 1",
		ordersRow + "/0":        "orders-0",
		ordersRow + "/0/1":      "orders-0 on broker 1",
	}
	for id, want := range tests {
		if got := id.FullName(); got != want {
			t.Errorf("FullName of %s = %q, want %q", id, got, want)
		}
	}
}
