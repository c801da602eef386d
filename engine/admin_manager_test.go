package engine_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"kstate/engine"
	"kstate/internal/zk/server"
	"kstate/model"
)

// These tests cover the requests that create, grow and delete topics. newCluster takes broker IDs, and
// returns a controller with an in-memory ZooKeeper (see cluster_test.go). c.call sends a request and
// returns its response. c.sendAndRun and c.response do the same in two parts, with a request ID.
// newTopic takes a name, a partition count and a replication factor.

func TestCreateTopicsRespondsOnceLeadersAreElected(t *testing.T) {
	c := newCluster(t, 1, 2, 3)
	c.sendAndRun(1, createRequest(newTopic("orders", 6, 2)))

	wantTopicErrors(t, c.response(1), model.ErrNone)
	created := c.response(1).(*model.CreateTopicsResponse).Topics[0]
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
	c.putZnode(model.DeleteTopicPath("marked"), nil) // dropped by the controller: the topic is unknown

	assigned := func(name string, assignment map[int32][]int32) model.NewTopic {
		return model.NewTopic{Topic: name, Partitions: -1, ReplicationFactor: -1, Assignment: assignment}
	}

	configured := func(name, key, value string) model.NewTopic {
		topic := smallTopic(name)
		topic.Config = map[string]string{key: value}
		return topic
	}

	countAndAssignment := assigned("both", map[int32][]int32{0: {1}})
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
		{"duplicate replica", assigned("dup", map[int32][]int32{0: {1, 1}}), model.ErrInvalidReplicaAssignment},
		{"uneven replicas", assigned("uneven", map[int32][]int32{0: {1}, 1: {1, 2}}), model.ErrInvalidReplicaAssignment},
		{"missing partition", assigned("gap", map[int32][]int32{0: {1}, 2: {1}}), model.ErrInvalidReplicaAssignment},
		{"unknown config", configured("conf", "no.such", "1"), model.ErrInvalidConfig},
		{"malformed config", configured("conf2", "retention.ms", "soon"), model.ErrInvalidConfig},
		{"tiered storage", configured("tiered", "remote.storage.enable", "true"), model.ErrInvalidConfig},
		{"null config value", nullConfig, model.ErrInvalidRequest},
	}
	for _, tt := range tests {
		response := c.call(createRequest(tt.topic)).(*model.CreateTopicsResponse)

		wantEqual(t, tt.name, response.Topics[0].Error, tt.want)
		if tt.want != model.ErrTopicAlreadyExists {
			c.wantNoZnode(model.TopicPath(tt.topic.Topic))
		}
	}

	// A request must not name a topic twice.
	response := c.call(createRequest(smallTopic("twice"), smallTopic("twice")))
	wantTopicErrors(t, response, model.ErrInvalidRequest, model.ErrInvalidRequest)
}

func TestValidateOnlyWritesNothing(t *testing.T) {
	c := newCluster(t, 1)
	c.sendAndRun(1, &model.CreateTopics{ValidateOnly: true, Topics: []model.NewTopic{smallTopic("a")}})
	wantTopicErrors(t, c.response(1), model.ErrNone)
	c.wantNoZnode(model.TopicPath("a"))
	c.wantNoZnode(model.TopicConfigPath("a"))
}

func TestCreateTopicsWithZeroTimeoutTimesOutButCreates(t *testing.T) {
	c := newCluster(t, 1)
	c.sendAndRun(1, &model.CreateTopics{Topics: []model.NewTopic{smallTopic("a")}})
	wantTopicErrors(t, c.response(1), model.ErrRequestTimedOut)

	if !c.engine.View().KnowsTopic("a") {
		t.Fatal("the controller doesn't know the topic, want it created despite the timeout")
	}
}

// A topic whose only broker is down gets no leader, so the request waits until its timer fires.
func TestCreateTopicsTimesOutWithoutLeaders(t *testing.T) {
	c := newCluster(t, 1)
	topic := model.NewTopic{Topic: "a", Partitions: -1, ReplicationFactor: -1, Assignment: map[int32][]int32{0: {7}}}

	c.sendAndRun(1, &model.CreateTopics{Mutation: model.Mutation{TimeoutMillis: 500}, Topics: []model.NewTopic{topic}})
	wantEqual(t, "response before the timeout", c.response(1), nil)
	wantEqual(t, "running timers", len(c.world.Alarms), 1)

	for name := range c.world.Alarms {
		c.world.Push(&model.AlarmRang{Name: name})
	}
	c.run()
	wantTopicErrors(t, c.response(1), model.ErrRequestTimedOut)
}

// The response doesn't wait for a dead broker to delete its replicas, so the marker is still there.
func TestDeleteTopicsRespondsOnceMetadataIsGone(t *testing.T) {
	c := newCluster(t, 1, 2)
	c.sendAndRun(1, createRequest(newTopic("a", 2, 2), newTopic("b", 1, 2)))
	idOfB := c.response(1).(*model.CreateTopicsResponse).Topics[1].ID
	c.killBroker(2)
	c.run()

	topics := []model.TopicOrID{{Topic: "a"}, {ID: idOfB}, {Topic: "none"}, {ID: model.Uuid{9}}}
	c.sendAndRun(2, &model.DeleteTopics{Version: 6, Mutation: oneSecond, Topics: topics})

	wantTopicErrors(t, c.response(2), model.ErrNone, model.ErrNone, model.ErrUnknownTopicOrPartition, model.ErrUnknownTopicID)
	c.wantZnode(model.DeleteTopicPath("a"))
}

func TestFailoverForgetsTopicsThatAnotherControllerDeleted(t *testing.T) {
	c := newCluster(t, 1)
	c.sendAndRun(1, createRequest(smallTopic("gone"), newTopic("smaller", 2, 1)))

	// While the engine has no session, both topics are deleted, and one comes back with fewer partitions.
	c.world.Expire()
	c.run()
	var paths []string
	c.store.Walk(model.TopicsPath, func(path string, _ []byte, _ server.Stat) bool {
		paths = append(paths, path)
		return true
	})
	for _, path := range slices.Backward(paths[1:]) { // children first, and not /brokers/topics itself
		c.store.Apply(0, server.Delete(path, server.AnyVersion))
	}
	c.putZnode(model.TopicPath("smaller"), []byte(`{"version":1,"partitions":{"0":[1]}}`))
	c.world.Renew()
	c.run()

	// Neither request is misled by what the engine knew in its previous session.
	c.sendAndRun(2, createRequest(smallTopic("gone")))
	wantTopicErrors(t, c.response(2), model.ErrNone)

	c.sendAndRun(3, &model.DeleteTopics{Version: 5, Mutation: oneSecond, Topics: []model.TopicOrID{{Topic: "smaller"}}})
	wantTopicErrors(t, c.response(3), model.ErrNone)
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
	c.store.Apply(0, server.Delete(model.ControllerPath, server.AnyVersion))
	c.store.Apply(0, server.Create(model.ControllerPath, engine.ControllerZnode(1), server.Persistent))
	c.run()

	response := c.call(&model.CreateTopics{Topics: []model.NewTopic{smallTopic("a")}})
	wantTopicErrors(t, response, model.ErrNotController)

	response = c.call(&model.DeleteTopics{Version: 6, Topics: []model.TopicOrID{{Topic: "a"}}})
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
	c.store.Apply(0, server.Create(model.IsrChangeNotificationPath+"/isr_change_0000000000", nil, server.Persistent))
	for input, ok := c.world.Next(); ok; input, ok = c.world.Next() {
		c.engine.Accept(input)
	}
	pausedAt := c.engine.At()
	if pausedAt == nil {
		t.Fatal("the notification queued no event")
	}

	// Take only the request's steps. The engine calls such a request an "aside".
	request := &model.CreateTopics{Topics: []model.NewTopic{smallTopic("a")}}
	c.engine.Accept(model.TimedInput{At: c.world.Now, Of: &model.Asked{ID: 1, From: "client", Request: request}})
	for len(c.engine.Asides()) > 0 {
		aside := c.engine.Asides()[0]
		c.engine.SettleAside(aside.ID, c.world.Perform(aside.Step))
	}

	wantEqual(t, "next step of the paused event", c.engine.At(), pausedAt)
	wantEqual(t, "the request got a response", c.response(1) != nil, true)
	c.wantZnode(model.TopicPath("a"))
}

// Each partition's replicas are spread over all racks, and the preferred leaders over all brokers.
func TestPlacementByRack(t *testing.T) {
	c := newCluster(t)
	rackOf := map[int32]string{1: "a", 2: "a", 3: "b", 4: "b", 5: "c", 6: "c"}
	for id, rack := range rackOf {
		broker := model.Broker{ID: id, Endpoints: []model.Endpoint{localEndpoint(id)}, Rack: rack}
		session, _ := c.store.CreateSession(time.Hour)
		c.store.Multi(session, []server.Op{
			server.Create(model.BrokerIDPath(id), nil, server.Ephemeral),
			server.Set(model.BrokerIDPath(id), engine.BrokerZnode(broker), 0),
		})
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
