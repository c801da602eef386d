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

// These tests cover the requests that create, grow and delete topics. They use a cluster (see cluster_test.go).
// newTopic takes a name, a partition count and a replication factor. sendAndRun and response take a request ID.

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
	for p := range int32(6) {
		leads[c.engine.View().Leadership(model.TP("orders", p)).Leader]++
	}
	wantEqual(t, "partitions led by each broker", leads, map[int32]int{1: 2, 2: 2, 3: 2})
}

func TestCreateTopicsRefusals(t *testing.T) {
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

	tests := []struct {
		topic model.NewTopic
		want  model.KafkaError
	}{
		{smallTopic("here"), model.ErrTopicAlreadyExists},
		{smallTopic("bad name"), model.ErrInvalidTopicException},
		{smallTopic("dot_ted"), model.ErrInvalidTopicException},
		{newTopic("zero", 0, 1), model.ErrInvalidPartitions},
		{newTopic("wide", 1, 4), model.ErrInvalidReplicationFactor},
		{newTopic("none", 1, 0), model.ErrInvalidReplicationFactor},
		{
			model.NewTopic{Topic: "both", Partitions: 1, ReplicationFactor: -1, Assignment: map[int32][]int32{0: {1}}},
			model.ErrInvalidRequest,
		},
		{assigned("dup", map[int32][]int32{0: {1, 1}}), model.ErrInvalidReplicaAssignment},
		{assigned("uneven", map[int32][]int32{0: {1}, 1: {1, 2}}), model.ErrInvalidReplicaAssignment},
		{assigned("gap", map[int32][]int32{0: {1}, 2: {1}}), model.ErrInvalidReplicaAssignment},
		{configured("conf", "no.such", "1"), model.ErrInvalidConfig},
		{configured("conf2", "retention.ms", "soon"), model.ErrInvalidConfig},
		{configured("tiered", "remote.storage.enable", "true"), model.ErrInvalidConfig},
		{model.NewTopic{Topic: "null", Partitions: 1, ReplicationFactor: 1, NullConfig: true}, model.ErrInvalidRequest},
	}

	for _, tt := range tests {
		response := c.call(createRequest(tt.topic)).(*model.CreateTopicsResponse)
		wantEqual(t, "error for topic "+tt.topic.Topic, response.Topics[0].Error, tt.want)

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
		t.Fatal("the topic is not there")
	}
}

// If no broker of a topic is up, it gets no leader. The client then gets a timeout when
// the time is up.
func TestCreateTopicsTimesOutWithoutLeaders(t *testing.T) {
	c := newCluster(t, 1)
	c.sendAndRun(1, &model.CreateTopics{Mutation: model.Mutation{TimeoutMillis: 500},
		Topics: []model.NewTopic{{Topic: "a", Partitions: -1, ReplicationFactor: -1, Assignment: map[int32][]int32{0: {7}}}}})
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
	id := c.response(1).(*model.CreateTopicsResponse).Topics[1].ID
	c.killBroker(2)
	c.run()
	c.sendAndRun(2, &model.DeleteTopics{Version: 6, Mutation: oneSecond,
		Topics: []model.TopicOrID{{Topic: "a"}, {ID: id}, {Topic: "none"}, {ID: model.Uuid{9}}}})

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
	for _, path := range slices.Backward(paths[1:]) {
		c.store.Apply(0, server.Delete(path, server.AnyVersion))
	}
	c.putZnode(model.TopicPath("smaller"), []byte(`{"version":1,"partitions":{"0":[1]}}`))
	c.world.Renew()
	c.run()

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
		topic       string
		count       int32
		newReplicas [][]int32
		want        model.KafkaError
	}{
		{"none", 2, nil, model.ErrUnknownTopicOrPartition},
		{"a", 1, nil, model.ErrInvalidPartitions},
		{"a", 0, nil, model.ErrInvalidPartitions},
		{"a", 2, [][]int32{{1, 9}}, model.ErrInvalidReplicaAssignment},
		{"a", 2, [][]int32{{1, 2}, {2, 3}}, model.ErrInvalidReplicaAssignment},
		{"a", 2, [][]int32{{1}}, model.ErrInvalidReplicaAssignment},
		{"a", 2, [][]int32{{1, 1}}, model.ErrInvalidReplicaAssignment},
		{"a", 2, [][]int32{{3, 1}}, model.ErrNone},
		{"a", 4, nil, model.ErrNone},
	}

	for _, tt := range tests {
		request := model.GrownTopic{Topic: tt.topic, Count: tt.count, Assignment: tt.newReplicas}
		response := c.call(&model.CreatePartitions{Mutation: oneSecond, Topics: []model.GrownTopic{request}})
		wantEqual(t, fmt.Sprintf("error for %+v", request), response.(*model.CreatePartitionsResponse).Topics[0].Error, tt.want)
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

// When a client has used up its quota, strict requests are refused and others are only
// slowed down.
func TestMutationQuota(t *testing.T) {
	const strict, permissive = true, false
	c := newCluster(t, 1)
	create := func(id uint64, partitions int32, strict bool) (model.KafkaError, int32) {
		m := model.Mutation{From: "u", Rate: 1, Strict: strict, TimeoutMillis: 1000}
		c.sendAndRun(id, &model.CreateTopics{
			Mutation: m,
			Topics:   []model.NewTopic{newTopic(fmt.Sprintf("t%d", id), partitions, 1)},
		})
		a := c.response(id).(*model.CreateTopicsResponse)
		return a.Topics[0].Error, a.ThrottleMillis
	}

	code, _ := create(1, 20, strict)
	wantEqual(t, "error of the burst that uses up the quota", code, model.ErrNone)

	code, throttleMillis := create(2, 1, strict)
	wantEqual(t, "error of a strict request", code, model.ErrThrottlingQuotaExceeded)
	wantEqual(t, "the strict request is throttled", throttleMillis > 0, true)

	code, throttleMillis = create(3, 1, permissive)
	wantEqual(t, "error of a permissive request", code, model.ErrNone)
	wantEqual(t, "the permissive request is throttled", throttleMillis > 0, true)
}

// Requests for topics go on while the controller is held in the middle of an event.
func TestTopicRequestsDoNotWaitForTheEventThread(t *testing.T) {
	c := newCluster(t, 1)
	c.store.Apply(0, server.Create(model.IsrChangeNotificationPath+"/isr_change_0000000000", nil, server.Persistent))
	for { // take the input, and hold at the event's first step
		in, ok := c.world.Next()
		if !ok {
			break
		}
		c.engine.Accept(in)
	}

	held := c.engine.At()
	if held == nil {
		t.Fatal("no event")
	}

	c.engine.Accept(model.TimedInput{At: c.world.Now, Of: &model.Asked{ID: 1, From: "client",
		Request: &model.CreateTopics{Topics: []model.NewTopic{smallTopic("a")}}}})
	for asides := c.engine.Asides(); len(asides) > 0; asides = c.engine.Asides() {
		c.engine.SettleAside(asides[0].ID, c.world.Perform(asides[0].Step))
	}
	wantEqual(t, "next step of the paused event", c.engine.At(), held)

	wantEqual(t, "the request got a response", c.response(1) != nil, true)

	c.wantZnode(model.TopicPath("a"))
}

// With racks, the replicas of a partition are on as many racks as possible.
func TestPlacementByRack(t *testing.T) {
	c := newCluster(t)
	for b, rack := range map[int32]string{1: "a", 2: "a", 3: "b", 4: "b", 5: "c", 6: "c"} {
		s, _ := c.store.CreateSession(time.Hour)
		data := engine.BrokerZnode(model.Broker{
			ID:        b,
			Rack:      rack,
			Endpoints: []model.Endpoint{{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "h", Port: b}},
		})
		c.store.Multi(s, []server.Op{
			server.Create(model.BrokerIDPath(b), nil, server.Ephemeral),
			server.Set(model.BrokerIDPath(b), data, 0),
		})
	}
	c.run()
	c.sendAndRun(1, createRequest(newTopic("a", 12, 3)))
	v := c.engine.View()
	leads := map[int32]int{}
	for p := range int32(12) {
		racks := map[string]bool{}
		a := v.Assignment(model.TP("a", p))
		for _, b := range a.Replicas {
			racks[v.Broker(b).Rack] = true
		}
		if len(a.Replicas) != 3 || len(racks) != 3 {
			t.Errorf("partition %d on %v lies on %d racks", p, a.Replicas, len(racks))
		}
		leads[a.Replicas[0]]++
	}

	for b := int32(1); b <= 6; b++ {
		if leads[b] != 2 {
			t.Errorf("broker %d is preferred by %d partitions", b, leads[b])
		}
	}
}
