package statetree

// These tests cover the text of rows. In the expected text, "a → b" shows a change by the last step,
// and each "!" stands for one level of severity.
//
// The cluster (see fixture_test.go) has brokers 1 and 2, and the topics clicks and orders with two
// partitions each. Every partition is on both brokers, and broker 1 leads partition 0 of each topic.
// Each case applies edits to it, and those after beginStep make up the last step:
//
//	failBroker1    orders-0 goes offline, and broker 2 leads the other three partitions
//	queueDeletion  orders is queued for deletion
//	stallDeletion  both of the above, and only broker 2 has deleted its replicas of orders
//	makeBusy       5 events are queued, and 3 requests wait for broker 2
//	observeOnly    kstate isn't the controller, and sees only ZooKeeper
//	logsOnly       kstate has only logs, which mention nothing but the assignment of orders-0

import (
	"testing"

	"kstate/model"
	"kstate/model/znode"
)

func TestSummary(t *testing.T) {
	addConfigWithoutStat := func(f *fixture) { f.znodes["/config"] = model.Znode{} }
	queueLongName := func(f *fixture) { f.QueueTopicDeletion("prod.eu-west-1.orders") }
	denyTopic := func(f *fixture) { f.SetTopicUnreadable("orders", "NOAUTH") }
	logLeader := func(f *fixture) { f.PutLeadership(orders0, &model.LeaderIsrAndControllerEpoch{}) }
	addBroker3 := func(f *fixture) { f.PutBroker(model.Broker{ID: 3}) }

	tests := []struct {
		name  string
		edits []edit
		want  map[ID]string // the summaries of some rows
	}{
		{
			name: "healthy cluster",
			want: map[ID]string{
				Controller:                            "epoch 1",
				liveBrokers:                           "1,2",
				brokerRow(1):                          "leads 2 of 4", // of the partitions that it hosts
				toBeDeleted:                           "none",
				leadershipInfo:                        "0 leaderless",
				allTopics:                             "2 topics",
				ordersRow:                             "2 partitions",
				partitionRow("orders", 1):             "leader 2, ISR 2,1",
				offlinePartitions:                     "0",
				config:                                "unknown",
				"/brokers":                            "2 children",
				"/brokers/topics/orders/partitions/0": "1 child",
				"/controller":                         "26 bytes", // {"version":1,"brokerid":1}
				"/controller_epoch":                   "1",
			},
		},
		{
			name:  "unreadable znode",
			edits: []edit{denyRead("/controller")},
			want:  map[ID]string{"/controller": "cannot be read"},
		},
		{
			name:  "znode whose data and stat are unknown",
			edits: []edit{addConfigWithoutStat},
			want:  map[ID]string{"/config": "partial"},
		},
		{
			name:  "failed broker",
			edits: []edit{failBroker1},
			want: map[ID]string{
				partitionStates:           "1 Offline!!, 3 Online",
				leadershipInfo:            "1 leaderless!!",
				allTopics:                 "1 partition offline!!",
				ordersRow:                 "1 partition offline!!",
				topicRow("clicks"):        "2 replicas offline!",
				partitionRow("orders", 0): "Offline!!, no leader",
				partitionRow("orders", 1): "leader 2, 1 replica offline!",
			},
		},
		{
			name:  "stalled deletion",
			edits: []edit{stallDeletion},
			want: map[ID]string{
				replicaStates:           "4 Offline!, 2 DeletionSuccessful, 2 Online",
				ordersRow:               "being deleted!",
				toBeDeleted + "/orders": "waiting for 2 replicas",
				ineligible + "/orders":  "a replica is offline!",
			},
		},
		{
			name:  "long topic name is counted instead of shown",
			edits: []edit{queueLongName},
			want:  map[ID]string{toBeDeleted: "1 topic"},
		},
		{
			name:  "busy controller",
			edits: []edit{makeBusy},
			want: map[ID]string{
				eventQueue:    "5",
				requestQueues: "3",
			},
		},

		// A summary shows what the last step changed.
		{
			name:  "broker fails",
			edits: []edit{beginStep, failBroker1},
			want: map[ID]string{
				liveBrokers:               "broker 1 removed!",
				offlinePartitions:         "0 → 1!!",
				partitionRow("orders", 0): "Online → Offline!!, leader 1 → none!!",
			},
		},
		{
			name:  "broker joins",
			edits: []edit{beginStep, addBroker3},
			want:  map[ID]string{liveBrokers: "broker 3 added!"},
		},
		{
			name:  "one broker fails and another joins",
			edits: []edit{beginStep, failBroker1, addBroker3},
			want:  map[ID]string{liveBrokers: "broker 1 removed, broker 3 added!"},
		},
		{
			name:  "deletion stalls",
			edits: []edit{beginStep, stallDeletion},
			want:  map[ID]string{orders0ReplicaOn(2): "Online → Successful"},
		},
		{
			name:  "deletion is queued",
			edits: []edit{beginStep, queueDeletion},
			want:  map[ID]string{toBeDeleted: "none → orders"},
		},
		{
			name:  "JSON znode changes",
			edits: []edit{beginStep, setZnode("/controller", `{"version":1,"brokerid":2}`)},
			want:  map[ID]string{"/controller": "brokerid 1 → 2"},
		},
		{
			name:  "plain znode changes",
			edits: []edit{beginStep, setZnode("/controller_epoch", "2")},
			want:  map[ID]string{"/controller_epoch": "data 1 → 2"},
		},

		// kstate is not the active controller, so it knows less.
		{
			name:  "observed controller",
			edits: []edit{observeOnly},
			want: map[ID]string{
				eventQueue:                            "unknown",
				toBeDeleted:                           "none",
				Controller + "/shuttingDownBrokerIds": "unknown",
			},
		},
		{
			name:  "unreadable deletion markers",
			edits: []edit{observeOnly, denyRead(znode.DeleteTopicsPath)},
			want:  map[ID]string{toBeDeleted: "unknown"},
		},
		{
			name:  "observed deletion",
			edits: []edit{observeOnly, queueDeletion},
			want: map[ID]string{
				partitionStates: "2 unknown, 2 Online", // orders, and clicks
				replicaStates + "/ReplicaDeletionStarted": "unknown",
			},
		},
		{
			name:  "unreadable topic",
			edits: []edit{observeOnly, denyTopic},
			want: map[ID]string{
				offlinePartitions: "unknown",
				leadershipInfo:    "partial",
			},
		},
		{
			name:  "logs with a leader",
			edits: []edit{logsOnly, logLeader},
			want:  map[ID]string{leadershipInfo: "partial"},
		},
		{
			name:  "logs only",
			edits: []edit{logsOnly},
			want: map[ID]string{
				liveBrokers:    "unknown",
				leadershipInfo: "1 unknown", // the leader of orders-0
				ZooKeeper:      "unknown!",
			},
		},
		{
			name:  "standby",
			edits: []edit{resign},
			want:  map[ID]string{Controller: "unknown!"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			for row, want := range tt.want {
				tree := newTree(tt.edits...)
				if got := formatPhrases(tree.Summary(row)...); got != want {
					t.Errorf("Summary(%s) = %q, want %q", row, got, want)
				}
			}
		})
	}
}

func TestFullName(t *testing.T) {
	tests := map[ID]string{
		ZooKeeper:                 "ZooKeeper",
		"/brokers/ids":            "/brokers/ids",
		brokerRow(1):              "broker 1",
		toBeDeleted + "/orders":   "orders in topicsToBeDeleted",
		entryOf(eventQueue, 0):    "entry 1",
		partitionRow("orders", 0): "orders-0",
		orders0ReplicaOn(1):       "orders-0 on broker 1",
	}
	for id, want := range tests {
		if got := id.FullName(); got != want {
			t.Errorf("FullName of %s = %q, want %q", id, got, want)
		}
	}
}
