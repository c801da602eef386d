package statetree

import (
	"strings"
	"testing"

	"kstate/model"
)

func TestSummary(t *testing.T) {
	longName := func(w *world) { w.QueueTopicDeletion("prod.eu-west-1.orders") }
	hiddenTopic := func(w *world) { w.SetTopicUnreadable("orders", "NOAUTH") }
	loggedLeader := func(w *world) { w.PutLeadership(orders0, &model.LeaderIsrAndControllerEpoch{}) }
	newBroker := func(w *world) { w.PutBroker(model.Broker{ID: 3}) }
	for _, c := range []struct {
		changes []change
		row     ID
		want    string
	}{
		{nil, Controller, "epoch 1"},
		{nil, liveBrokers, "1,2"},
		{nil, liveBrokers + "/1", "leads 2 of 4"},
		{nil, toBeDeleted, "none"},
		{nil, leadershipInfo, "0 leaderless"},
		{nil, allTopics, "2 topics"},
		{nil, orders, "2 partitions"},
		{nil, orders + "/1", "leader 2, ISR 2,1"},
		{nil, partitionStates + "/OfflinePartition", "0"},
		{nil, config, "unknown"},
		{nil, "/brokers", "2 children"},
		{nil, "/brokers/topics/orders/partitions/0", "1 child"},
		{nil, "/controller", "26 bytes"},
		{nil, "/controller_epoch", "1"},
		{[]change{forbid("/controller")}, "/controller", "cannot be read"},
		{[]change{func(w *world) { w.znodes["/config"] = model.Znode{} }}, "/config", "partial"},

		{[]change{outage}, partitionStates, "1 Offline!!, 3 Online"},
		{[]change{outage}, leadershipInfo, "1 leaderless!!"},
		{[]change{outage}, allTopics, "1 partition offline!!"},
		{[]change{outage}, orders, "1 partition offline!!"},
		{[]change{outage}, allTopics + "/clicks", "2 replicas offline!"},
		{[]change{outage}, orders + "/0", "Offline!!, no leader"},
		{[]change{outage}, orders + "/1", "leader 2, 1 replica offline!"},
		{[]change{stuck}, replicaStates, "4 Offline!, 2 DeletionSuccessful, 2 Online"},
		{[]change{stuck}, orders, "being deleted!"},
		{[]change{stuck}, toBeDeleted + "/orders", "waiting for 2 replicas"},
		{[]change{stuck}, ineligible + "/orders", "a replica is offline!"},
		{[]change{longName}, toBeDeleted, "1 topic"},
		{[]change{busy}, eventQueue, "5"},
		{[]change{busy}, requestQueues, "3"},

		{[]change{step, outage}, liveBrokers, "broker 1 removed!"},
		{[]change{step, newBroker}, liveBrokers, "broker 3 added!"},
		{[]change{step, outage, newBroker}, liveBrokers, "broker 1 removed, broker 3 added!"},
		{[]change{step, outage}, partitionStates + "/OfflinePartition", "0 → 1!!"},
		{[]change{step, outage}, orders + "/0", "Online → Offline!!, leader 1 → none!!"},
		{[]change{step, stuck}, orders + "/0/2", "Online → Successful"},
		{[]change{step, queued}, toBeDeleted, "none → orders"},
		{[]change{step, put("/controller", `{"version":1,"brokerid":2}`)}, "/controller", "brokerid 1 → 2"},
		{[]change{step, put("/controller_epoch", "2")}, "/controller_epoch", "data 1 → 2"},

		{[]change{observed}, eventQueue, "unknown"},
		{[]change{observed}, toBeDeleted, "none"},
		{[]change{observed}, Controller + "/shuttingDownBrokerIds", "unknown"},
		{[]change{observed, forbid(model.DeleteTopicsPath)}, toBeDeleted, "unknown"},
		{[]change{observed, queued}, partitionStates, "2 unknown, 2 Online"},
		{[]change{observed, queued}, replicaStates + "/ReplicaDeletionStarted", "unknown"},
		{[]change{observed, hiddenTopic}, partitionStates + "/OfflinePartition", "unknown"},
		{[]change{observed, hiddenTopic}, leadershipInfo, "partial"},
		{[]change{ofLogs, loggedLeader}, leadershipInfo, "partial"},
		{[]change{ofLogs}, liveBrokers, "unknown"},
		{[]change{ofLogs}, leadershipInfo, "1 unknown"},
		{[]change{ofLogs}, ZooKeeper, "unknown!"},
		{[]change{onStandby}, Controller, "unknown!"},
	} {
		if got := textOfPhrases(newWorld().after(c.changes...).tree().Summary(c.row)...); got != c.want {
			t.Errorf("%s has %q, want %q", c.row, got, c.want)
		}
	}
}

func TestChildren(t *testing.T) {
	deletedWhileReassigned := func(w *world) {
		w.SetReassigning(orders0, true)
		w.RemoveTopic("orders")
	}
	for _, c := range []struct {
		changes []change
		row     ID
		want    string
	}{
		{nil, Root, "Controller epoch 1; ZooKeeper 3 children"},
		{nil, orders + "/0", "broker 1 OnlineReplica; broker 2 OnlineReplica"},
		{[]change{outage}, partitionStates + "/OfflinePartition", "orders-0 no leader"},
		{[]change{outage}, leadershipInfo, "no leader 1!!; leader 2 3"},
		{[]change{outage}, leadershipInfo + "/none", "orders-0 Offline!!"},
		{[]change{stuck}, toBeDeleted + "/orders", "0 on broker 1 OfflineReplica!; 1 on broker 1 OfflineReplica!"},
		{[]change{stuck}, replicaStates + "/OfflineReplica",
			"clicks-0 on broker 1; clicks-1 on broker 1; orders-0 on broker 1 to delete!; orders-1 on broker 1 to delete!"},
		{[]change{observed, outage, queued}, toBeDeleted + "/orders", "0 on broker 1 broker down!; 1 on broker 1 broker down!"},
		{[]change{deletedWhileReassigned}, Controller + "/partitionsBeingReassigned", "orders-0"},
		{[]change{busy}, eventQueue, "BrokerChange; TopicChange"},
		{[]change{busy}, requestBatch, "LeaderAndIsr to 2 orders-0; UpdateMetadata orders-0"},
		{[]change{busy}, requestQueues, "to broker 1 0; to broker 2 3, first StopReplica"},
		{[]change{busy}, config, "delete.topic.enable true"},
		{[]change{busy}, watches, "children of /brokers/ids BrokerChange; /brokers/ids/<id> x 2 BrokerModifications"},
		{[]change{busy, observed}, eventQueue, ""},
		{[]change{onStandby}, Controller, ""},
	} {
		tree := newWorld().after(c.changes...).tree()
		var rows []string
		for id := range tree.Children(c.row) {
			rows = append(rows, strings.TrimSpace(tree.Name(id)+" "+textOfPhrases(tree.Summary(id)...)))
		}
		if got := strings.Join(rows, "; "); got != c.want || tree.Len(c.row) != len(rows) {
			t.Errorf("%s counts %d, and lists %q; want %q", c.row, tree.Len(c.row), got, c.want)
		}
	}
}

func TestFullName(t *testing.T) {
	for id, want := range map[ID]string{
		ZooKeeper:               "ZooKeeper",
		"/brokers/ids":          "/brokers/ids",
		liveBrokers + "/1":      "broker 1",
		toBeDeleted + "/orders": "orders in topicsToBeDeleted",
		eventQueue + "/0":       "entry 1",
		orders + "/0":           "orders-0",
		orders + "/0/1":         "orders-0 on broker 1",
	} {
		if got := id.FullName(); got != want {
			t.Errorf("%s is called %q, want %q", id, got, want)
		}
	}
}
