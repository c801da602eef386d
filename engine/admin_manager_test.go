package engine_test

import (
	"fmt"
	"slices"
	"testing"

	"kstate/engine"
	"kstate/model"
	"kstate/model/znode"
)

// These tests cover the requests that create, grow and delete topics. newCluster takes broker IDs, and
// returns a controller with an in-memory ZooKeeper (see cluster_test.go). c.call sends a request and
// returns its response. newTopic takes a name, a partition count and a replication factor.

// Versions of the DeleteTopics API.
const (
	deleteByNameVersion     = 5
	deleteByNameOrIDVersion = 6
)

// assignedTopic returns a topic with the given replicas for each partition. Kafka's protocol then wants -1 for
// both counts.
func assignedTopic(name string, assignment map[int32][]int32) model.NewTopic {
	return model.NewTopic{Topic: name, Partitions: -1, ReplicationFactor: -1, Assignment: assignment}
}

func TestCreateTopicsRespondsOnceLeadersAreElected(t *testing.T) {
	c := newCluster(t, 1, 2, 3)
	response := c.call(createRequest(newTopic("orders", 6, 2)))

	wantTopicErrors(t, response, model.ErrNone)
	created := response.(*model.CreateTopicsResponse).Topics[0]
	wantEqual(t, "partitions", created.Partitions, 6)
	wantEqual(t, "replication factor", created.ReplicationFactor, 2)
	wantEqual(t, "the ID is missing", created.ID.IsZero(), false)
	c.wantOnlinePartitions(6)
	wantEqual(t, "running timers", len(c.world.Alarms), 0)

	leads := map[int32]int{}
	for partition := range int32(6) {
		leader := c.engine.View().Leadership(model.TP("orders", partition)).Leader
		leads[leader]++
	}
	wantEqual(t, "partitions led by each broker", leads, map[int32]int{1: 2, 2: 2, 3: 2})
}

func TestCreateTopicsRejectsInvalidTopics(t *testing.T) {
	c := newCluster(t, 1, 2, 3)
	c.putTopic("here", []int32{1})
	c.putTopic("dot.ted", []int32{1})
	c.run()
	c.markForDeletion("marked") // a stray marker, which must not affect the requests for other topics

	configured := func(name, key, value string) model.NewTopic {
		topic := smallTopic(name)
		topic.Config = map[string]string{key: value}
		return topic
	}

	countAndAssignment := assignedTopic("both", map[int32][]int32{0: {1}})
	countAndAssignment.Partitions = 1
	nullConfig := model.NewTopic{Topic: "null", Partitions: 1, ReplicationFactor: 1, NullConfig: true}

	tests := []struct {
		name  string
		topic model.NewTopic
		want  model.KafkaError
	}{
		{"existing topic", smallTopic("here"), model.ErrTopicAlreadyExists},
		{"space in the name", smallTopic("bad name"), model.ErrInvalidTopicException},
		{"name collides with dot.ted", smallTopic("dot_ted"), model.ErrInvalidTopicException},
		{"no partitions", newTopic("zero", 0, 1), model.ErrInvalidPartitions},
		{"more replicas than brokers", newTopic("wide", 1, 4), model.ErrInvalidReplicationFactor},
		{"no replicas", newTopic("none", 1, 0), model.ErrInvalidReplicationFactor},
		{"both a count and an assignment", countAndAssignment, model.ErrInvalidRequest},
		{"duplicate replica", assignedTopic("dup", map[int32][]int32{0: {1, 1}}), model.ErrInvalidReplicaAssignment},
		{"uneven replicas", assignedTopic("uneven", map[int32][]int32{0: {1}, 1: {1, 2}}), model.ErrInvalidReplicaAssignment},
		{"missing partition", assignedTopic("gap", map[int32][]int32{0: {1}, 2: {1}}), model.ErrInvalidReplicaAssignment},
		{"unknown config", configured("conf", "no.such", "1"), model.ErrInvalidConfig},
		{"malformed config", configured("conf2", "retention.ms", "soon"), model.ErrInvalidConfig},
		{"tiered storage", configured("tiered", "remote.storage.enable", "true"), model.ErrInvalidConfig},
		{"null config value", nullConfig, model.ErrInvalidRequest},
	}
	for _, tt := range tests {
		response := c.call(createRequest(tt.topic)).(*model.CreateTopicsResponse)

		wantEqual(t, tt.name, response.Topics[0].Error, tt.want)
		if tt.want != model.ErrTopicAlreadyExists {
			c.wantNoZnode(znode.TopicPath(tt.topic.Topic))
		}
	}

	// A request must not name a topic twice.
	response := c.call(createRequest(smallTopic("twice"), smallTopic("twice")))
	wantTopicErrors(t, response, model.ErrInvalidRequest, model.ErrInvalidRequest)
}

func TestValidateOnlyWritesNothing(t *testing.T) {
	c := newCluster(t, 1)
	response := c.call(&model.CreateTopics{ValidateOnly: true, Topics: []model.NewTopic{smallTopic("a")}})
	wantTopicErrors(t, response, model.ErrNone)
	c.wantNoZnode(znode.TopicPath("a"))
	c.wantNoZnode(znode.TopicConfigPath("a"))
}

func TestCreateTopicsWithZeroTimeoutTimesOutButCreates(t *testing.T) {
	c := newCluster(t, 1)
	response := c.call(&model.CreateTopics{Topics: []model.NewTopic{smallTopic("a")}})
	wantTopicErrors(t, response, model.ErrRequestTimedOut)

	if !c.engine.View().KnowsTopic("a") {
		t.Fatal("the controller doesn't know the topic, want it created despite the timeout")
	}
}

// A topic whose only broker is down gets no leader, so the request waits until its timer fires.
func TestCreateTopicsTimesOutWithoutLeaders(t *testing.T) {
	c := newCluster(t, 1)
	topic := assignedTopic("a", map[int32][]int32{0: {7}}) // there is no broker 7

	id := c.send(&model.CreateTopics{Mutation: model.Mutation{TimeoutMillis: 500}, Topics: []model.NewTopic{topic}})
	c.run()
	wantEqual(t, "response before the timeout", c.response(id), nil)
	wantEqual(t, "running timers", len(c.world.Alarms), 1)

	for name := range c.world.Alarms {
		c.world.Push(&model.AlarmRang{Name: name})
	}
	c.run()
	wantTopicErrors(t, c.response(id), model.ErrRequestTimedOut)
}

// The response doesn't wait for a dead broker to delete its replicas, so the marker is still there.
func TestDeleteTopicsRespondsOnceMetadataIsGone(t *testing.T) {
	c := newCluster(t, 1, 2)
	created := c.call(createRequest(newTopic("a", 2, 2), newTopic("b", 1, 2)))
	idOfB := created.(*model.CreateTopicsResponse).Topics[1].ID
	c.killBroker(2)
	c.run()

	topics := []model.TopicOrID{{Topic: "a"}, {ID: idOfB}, {Topic: "none"}, {ID: model.Uuid{9}}}
	response := c.call(&model.DeleteTopics{Version: deleteByNameOrIDVersion, Mutation: oneSecond, Topics: topics})

	wantTopicErrors(t, response, model.ErrNone, model.ErrNone, model.ErrUnknownTopicOrPartition, model.ErrUnknownTopicID)
	c.wantZnode(znode.DeleteTopicPath("a"))
}

func TestCreateTopicAcceptsDecompressionLimitOnceBrokersReportIt(t *testing.T) {
	c := newBrokerlessCluster(t, 1)
	topic := smallTopic("orders")
	topic.Config = map[string]string{model.DecompressionLimitSetting: "1000"}

	// Journals have this text.
	refusal := c.call(createRequest(topic)).(*model.CreateTopicsResponse).Topics[0]
	wantEqual(t, "error", refusal.Error, model.ErrInvalidConfig)
	wantEqual(t, "message", refusal.Message, "unknown topic config name: max.decompressed.message.bytes")

	settings := c.engine.Config().Settings()
	settings.TopicDefaults = map[string]string{model.DecompressionLimitSetting: "2147483639"}
	c.world.Push(&model.SettingsLearned{Broker: 1, Settings: settings})
	c.run()

	wantTopicErrors(t, c.call(createRequest(topic)), model.ErrNone)
}

func TestFailoverForgetsTopicsThatAnotherControllerDeleted(t *testing.T) {
	c := newCluster(t, 1)
	c.call(createRequest(smallTopic("gone"), newTopic("smaller", 2, 1)))

	// While the engine has no session, both topics are deleted, and one comes back with fewer partitions.
	c.expireControllerSession()
	c.run()
	c.deleteTree(znode.TopicPath("gone"))
	c.deleteTree(znode.TopicPath("smaller"))
	c.putZnode(znode.TopicPath("smaller"), []byte(`{"version":1,"partitions":{"0":[1]}}`))
	c.renewControllerSession()
	c.run()

	// Neither request is misled by what the engine knew in its previous session.
	response := c.call(createRequest(smallTopic("gone")))
	wantTopicErrors(t, response, model.ErrNone)

	smaller := []model.TopicOrID{{Topic: "smaller"}}
	response = c.call(&model.DeleteTopics{Version: deleteByNameVersion, Mutation: oneSecond, Topics: smaller})
	wantTopicErrors(t, response, model.ErrNone)
}

func TestCreatePartitions(t *testing.T) {
	c := newCluster(t, 1, 2, 3)
	c.call(createRequest(newTopic("a", 1, 2)))

	// The requests run in order. Only the last two change the topic.
	tests := []struct {
		name        string
		topic       string
		count       int32 // the new total
		newReplicas [][]int32
		want        model.KafkaError
	}{
		{"unknown topic", "none", 2, nil, model.ErrUnknownTopicOrPartition},
		{"same count", "a", 1, nil, model.ErrInvalidPartitions},
		{"lower count", "a", 0, nil, model.ErrInvalidPartitions},
		{"unknown broker", "a", 2, [][]int32{{1, 9}}, model.ErrInvalidReplicaAssignment},
		{"too many assignments", "a", 2, [][]int32{{1, 2}, {2, 3}}, model.ErrInvalidReplicaAssignment},
		{"too few replicas", "a", 2, [][]int32{{1}}, model.ErrInvalidReplicaAssignment},
		{"duplicate replica", "a", 2, [][]int32{{1, 1}}, model.ErrInvalidReplicaAssignment},
		{"valid assignment", "a", 2, [][]int32{{3, 1}}, model.ErrNone},
		{"automatic placement", "a", 4, nil, model.ErrNone},
	}

	for _, tt := range tests {
		request := model.GrownTopic{Topic: tt.topic, Count: tt.count, Assignment: tt.newReplicas}
		response := c.call(&model.CreatePartitions{Mutation: oneSecond, Topics: []model.GrownTopic{request}})
		wantEqual(t, tt.name, response.(*model.CreatePartitionsResponse).Topics[0].Error, tt.want)
	}

	c.wantReplicas(model.TP("a", 1), []int32{3, 1})
	c.wantOnlinePartitions(4)
}

func TestInactiveEngineRespondsNotController(t *testing.T) {
	c := newCluster(t, 1)
	c.deleteZnode(znode.ControllerPath)
	c.putZnode(znode.ControllerPath, engine.ControllerZnode(1)) // broker 1 takes over
	c.run()

	response := c.call(&model.CreateTopics{Topics: []model.NewTopic{smallTopic("a")}})
	wantTopicErrors(t, response, model.ErrNotController)

	response = c.call(&model.DeleteTopics{Version: deleteByNameOrIDVersion, Topics: []model.TopicOrID{{Topic: "a"}}})
	wantTopicErrors(t, response, model.ErrNotController)

	response = c.call(&model.CreatePartitions{Topics: []model.GrownTopic{{Topic: "a", Count: 2}}})
	wantTopicErrors(t, response, model.ErrNotController)
}

// Once a client has used up its quota, a strict request is rejected and any other is only throttled.
func TestMutationQuota(t *testing.T) {
	c := newCluster(t, 1)
	strict := model.Mutation{From: "u", Rate: 1, Strict: true, TimeoutMillis: 1000}
	permissive := strict
	permissive.Strict = false
	create := func(mutation model.Mutation, topic model.NewTopic) *model.CreateTopicsResponse {
		return c.call(&model.CreateTopics{Mutation: mutation, Topics: []model.NewTopic{topic}}).(*model.CreateTopicsResponse)
	}

	// A burst of 20 partitions succeeds, and uses up the quota.
	wantTopicErrors(t, create(strict, newTopic("t1", 20, 1)), model.ErrNone)

	response := create(strict, newTopic("t2", 1, 1))
	wantTopicErrors(t, response, model.ErrThrottlingQuotaExceeded)
	wantEqual(t, "the strict request is throttled", response.ThrottleMillis > 0, true)

	response = create(permissive, newTopic("t3", 1, 1))
	wantTopicErrors(t, response, model.ErrNone)
	wantEqual(t, "the permissive request is throttled", response.ThrottleMillis > 0, true)
}

// Requests for topics are handled even while the controller's event loop is paused.
func TestTopicRequestsDoNotWaitForTheEventThread(t *testing.T) {
	c := newCluster(t, 1)

	// Queue an event, but don't take its first step.
	c.putZnode(znode.IsrChangeNotificationPath+"/isr_change_0000000000", nil)
	c.deliverInputs()
	pausedAt := c.engine.At()
	if pausedAt == nil {
		t.Fatal("the notification queued no event")
	}

	response := c.callWithoutEventLoop(&model.CreateTopics{Topics: []model.NewTopic{smallTopic("a")}})

	wantEqual(t, "next step of the paused event", c.engine.At(), pausedAt)
	wantEqual(t, "the request got a response", response != nil, true)
	c.wantZnode(znode.TopicPath("a"))
}

// Each partition's replicas are spread over all racks, and the preferred leaders over all brokers.
func TestPlacementByRack(t *testing.T) {
	c := newCluster(t)
	rackOf := map[int32]string{1: "a", 2: "a", 3: "b", 4: "b", 5: "c", 6: "c"}
	for id, rack := range rackOf {
		c.startBrokerAs(model.Broker{ID: id, Endpoints: []model.Endpoint{localEndpoint(id)}, Rack: rack})
	}
	c.run()

	c.call(createRequest(newTopic("a", 12, 3)))

	view := c.engine.View()
	preferredCounts := map[int32]int{}
	for partition := range int32(12) {
		replicas := view.Assignment(model.TP("a", partition)).Replicas
		var racks []string
		for _, id := range replicas {
			racks = append(racks, view.Broker(id).Rack)
		}
		slices.Sort(racks)
		wantEqual(t, fmt.Sprintf("racks of partition %d on %v", partition, replicas), racks, []string{"a", "b", "c"})
		preferredCounts[replicas[0]]++
	}
	wantEqual(t, "partitions that prefer each broker", preferredCounts, map[int32]int{1: 2, 2: 2, 3: 2, 4: 2, 5: 2, 6: 2})
}
