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

func TestCreateTopicsAnswersWhenLeadersAreThere(t *testing.T) {
	c := newCluster(t, 1, 2, 3)
	c.sendAndRun(1, createRequest(newTopic("orders", 6, 2)))
	a, ok := c.response(1).(*model.CreateTopicsResponse)
	if !ok || a.Topics[0].Error != model.ErrNone || a.Topics[0].Partitions != 6 || a.Topics[0].ReplicationFactor != 2 || a.Topics[0].ID.IsZero() {
		t.Fatalf("answer %+v", c.response(1))
	}
	if n := c.engine.View().PartitionCounts[model.OnlinePartition]; n != 6 {
		t.Fatalf("%d partitions online", n)
	}
	if len(c.world.Alarms) != 0 {
		t.Fatalf("alarms left: %v", c.world.Alarms)
	}
	leads := map[int32]int{}
	for p := range int32(6) {
		leads[c.engine.View().Leadership(model.TP("orders", p)).Leader]++
	}
	if leads[1] != 2 || leads[2] != 2 || leads[3] != 2 {
		t.Fatalf("leaders are not spread: %v", leads)
	}
}

func TestCreateTopicsRefusals(t *testing.T) {
	c := newCluster(t, 1, 2, 3)
	c.putTopic("here", []int32{1})
	c.putTopic("dot.ted", []int32{1})
	c.run()
	c.putZnode(model.DeleteTopicPath("marked"), nil) // dropped by the controller: the topic is unknown
	cases := []struct {
		topic model.NewTopic
		want  model.KafkaError
	}{
		{smallTopic("here"), model.ErrTopicAlreadyExists},
		{smallTopic("bad name"), model.ErrInvalidTopicException},
		{smallTopic("dot_ted"), model.ErrInvalidTopicException},
		{newTopic("zero", 0, 1), model.ErrInvalidPartitions},
		{newTopic("wide", 1, 4), model.ErrInvalidReplicationFactor},
		{newTopic("none", 1, 0), model.ErrInvalidReplicationFactor},
		{model.NewTopic{Topic: "both", Partitions: 1, ReplicationFactor: -1, Assignment: map[int32][]int32{0: {1}}}, model.ErrInvalidRequest},
		{model.NewTopic{Topic: "dup", Partitions: -1, ReplicationFactor: -1, Assignment: map[int32][]int32{0: {1, 1}}}, model.ErrInvalidReplicaAssignment},
		{model.NewTopic{Topic: "uneven", Partitions: -1, ReplicationFactor: -1, Assignment: map[int32][]int32{0: {1}, 1: {1, 2}}}, model.ErrInvalidReplicaAssignment},
		{model.NewTopic{Topic: "gap", Partitions: -1, ReplicationFactor: -1, Assignment: map[int32][]int32{0: {1}, 2: {1}}}, model.ErrInvalidReplicaAssignment},
		{model.NewTopic{Topic: "conf", Partitions: 1, ReplicationFactor: 1, Config: map[string]string{"no.such": "1"}}, model.ErrInvalidConfig},
		{model.NewTopic{Topic: "conf2", Partitions: 1, ReplicationFactor: 1, Config: map[string]string{"retention.ms": "soon"}}, model.ErrInvalidConfig},
		{model.NewTopic{Topic: "tiered", Partitions: 1, ReplicationFactor: 1, Config: map[string]string{"remote.storage.enable": "true"}}, model.ErrInvalidConfig},
		{model.NewTopic{Topic: "null", Partitions: 1, ReplicationFactor: 1, NullConfig: true}, model.ErrInvalidRequest},
	}
	for i, x := range cases {
		id := uint64(100 + i)
		c.sendAndRun(id, createRequest(x.topic))
		if got := c.response(id).(*model.CreateTopicsResponse).Topics[0]; got.Error != x.want {
			t.Errorf("%s: %v %q, want %v", x.topic.Topic, got.Error, got.Message, x.want)
		}
		if _, code := c.store.Exists(model.TopicPath(x.topic.Topic)); x.topic.Topic != "here" && code == server.OK {
			t.Errorf("%s was created", x.topic.Topic)
		}
	}
	c.sendAndRun(1, createRequest(smallTopic("twice"), smallTopic("twice")))
	for _, r := range c.response(1).(*model.CreateTopicsResponse).Topics {
		if r.Error != model.ErrInvalidRequest {
			t.Errorf("a topic named twice: %v", r.Error)
		}
	}
}

func TestValidateOnlyWritesNothing(t *testing.T) {
	c := newCluster(t, 1)
	c.sendAndRun(1, &model.CreateTopics{ValidateOnly: true, Topics: []model.NewTopic{smallTopic("a")}})
	if r := c.response(1).(*model.CreateTopicsResponse).Topics[0]; r.Error != model.ErrNone {
		t.Fatal(r.Error)
	}
	if _, code := c.store.Exists(model.TopicPath("a")); code != server.NoNode {
		t.Fatal("the topic was created")
	}
	if _, code := c.store.Exists(model.TopicConfigPath("a")); code != server.NoNode {
		t.Fatal("the config was created")
	}
}

func TestWithoutTimeACreationIsAnsweredAsTimedOut(t *testing.T) {
	c := newCluster(t, 1)
	c.sendAndRun(1, &model.CreateTopics{Topics: []model.NewTopic{smallTopic("a")}})
	if r := c.response(1).(*model.CreateTopicsResponse).Topics[0]; r.Error != model.ErrRequestTimedOut {
		t.Fatal(r.Error)
	}
	if !c.engine.View().KnowsTopic("a") {
		t.Fatal("the topic is not there")
	}
}

// If no broker of a topic is up, it gets no leader. The client then gets a timeout when
// the time is up.
func TestACreationWithoutLeadersTimesOut(t *testing.T) {
	c := newCluster(t, 1)
	c.sendAndRun(1, &model.CreateTopics{Mutation: model.Mutation{TimeoutMillis: 500},
		Topics: []model.NewTopic{{Topic: "a", Partitions: -1, ReplicationFactor: -1, Assignment: map[int32][]int32{0: {7}}}}})
	if c.response(1) != nil {
		t.Fatalf("answered early: %+v", c.response(1))
	}
	if len(c.world.Alarms) != 1 {
		t.Fatalf("alarms %v", c.world.Alarms)
	}
	for name := range c.world.Alarms {
		c.world.Push(&model.AlarmRang{Name: name})
	}
	c.run()
	if r := c.response(1).(*model.CreateTopicsResponse).Topics[0]; r.Error != model.ErrRequestTimedOut {
		t.Fatal(r.Error)
	}
}

func TestDeleteTopicsAnswersWhenTheMetadataIsGone(t *testing.T) {
	c := newCluster(t, 1, 2)
	c.sendAndRun(1, createRequest(newTopic("a", 2, 2), newTopic("b", 1, 2)))
	id := c.response(1).(*model.CreateTopicsResponse).Topics[1].ID
	c.killBroker(2)
	c.run()
	c.sendAndRun(2, &model.DeleteTopics{Version: 6, Mutation: oneSecond,
		Topics: []model.TopicOrID{{Topic: "a"}, {ID: id}, {Topic: "none"}, {ID: model.Uuid{9}}}})
	a, ok := c.response(2).(*model.DeleteTopicsResponse)
	if !ok {
		t.Fatal("no answer although the metadata is gone")
	}
	want := []model.KafkaError{model.ErrNone, model.ErrNone, model.ErrUnknownTopicOrPartition, model.ErrUnknownTopicID}
	for i, r := range a.Topics {
		if r.Error != want[i] {
			t.Errorf("%+v, want %v", r, want[i])
		}
	}
	if _, code := c.store.Exists(model.DeleteTopicPath("a")); code != server.OK {
		t.Error("the deletion is complete although a broker is down")
	}
}

func TestFailoverForgetsTopicsThatAnotherControllerDeleted(t *testing.T) {
	c := newCluster(t, 1)
	waits := oneSecond
	c.sendAndRun(1, createRequest(smallTopic("gone"), newTopic("smaller", 2, 1)))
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
	if code := c.response(2).(*model.CreateTopicsResponse).Topics[0].Error; code != model.ErrNone {
		t.Errorf("creating the deleted topic fails with %s", code)
	}
	c.sendAndRun(3, &model.DeleteTopics{Version: 5, Mutation: waits, Topics: []model.TopicOrID{{Topic: "smaller"}}})
	if r, ok := c.response(3).(*model.DeleteTopicsResponse); !ok || r.Topics[0].Error != model.ErrNone {
		t.Errorf("deleting the topic that came back gets %+v", r)
	}
}

func TestCreatePartitions(t *testing.T) {
	c := newCluster(t, 1, 2, 3)
	c.sendAndRun(1, createRequest(newTopic("a", 1, 2)))
	grow := func(id uint64, topic string, count int32, lists ...[]int32) model.KafkaError {
		c.sendAndRun(id, &model.CreatePartitions{Mutation: oneSecond, Topics: []model.GrownTopic{{Topic: topic, Count: count, Assignment: lists}}})
		return c.response(id).(*model.CreatePartitionsResponse).Topics[0].Error
	}
	for i, x := range []struct {
		topic string
		count int32
		lists [][]int32
		want  model.KafkaError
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
	} {
		if got := grow(uint64(10+i), x.topic, x.count, x.lists...); got != x.want {
			t.Errorf("%s to %d %v: %v, want %v", x.topic, x.count, x.lists, got, x.want)
		}
	}
	if a := c.engine.View().Assignment(model.TP("a", 1)); !slices.Equal(a.Replicas, []int32{3, 1}) {
		t.Errorf("assignment %v", a)
	}
	if n := c.engine.View().PartitionCounts[model.OnlinePartition]; n != 4 {
		t.Errorf("%d partitions online", n)
	}
}

func TestAnIdleControllerAnswersNotController(t *testing.T) {
	c := newCluster(t, 1)
	c.store.Apply(0, server.Delete(model.ControllerPath, server.AnyVersion))
	c.store.Apply(0, server.Create(model.ControllerPath, engine.ControllerZnode(1), 0))
	c.run()
	c.sendAndRun(1, &model.CreateTopics{Topics: []model.NewTopic{smallTopic("a")}})
	c.sendAndRun(2, &model.DeleteTopics{Version: 6, Topics: []model.TopicOrID{{Topic: "a"}}})
	c.sendAndRun(3, &model.CreatePartitions{Topics: []model.GrownTopic{{Topic: "a", Count: 2}}})
	got := []model.KafkaError{c.response(1).(*model.CreateTopicsResponse).Topics[0].Error,
		c.response(2).(*model.DeleteTopicsResponse).Topics[0].Error, c.response(3).(*model.CreatePartitionsResponse).Topics[0].Error}
	for i, e := range got {
		if e != model.ErrNotController {
			t.Errorf("request %d: %v", i+1, e)
		}
	}
}

// When a client has used up its quota, strict requests are refused and others are only
// slowed down.
func TestMutationQuota(t *testing.T) {
	c := newCluster(t, 1)
	create := func(id uint64, partitions int32, strict bool) (model.KafkaError, int32) {
		m := model.Mutation{From: "u", Rate: 1, Strict: strict, TimeoutMillis: 1000}
		c.sendAndRun(id, &model.CreateTopics{Mutation: m, Topics: []model.NewTopic{newTopic(fmt.Sprintf("t%d", id), partitions, 1)}})
		a := c.response(id).(*model.CreateTopicsResponse)
		return a.Topics[0].Error, a.ThrottleMillis
	}
	if e, _ := create(1, 20, true); e != model.ErrNone {
		t.Fatalf("the first request: %v", e)
	}
	if e, wait := create(2, 1, true); e != model.ErrThrottlingQuotaExceeded || wait <= 0 {
		t.Fatalf("a strict request beyond the quota: %v, wait %d", e, wait)
	}
	if e, wait := create(3, 1, false); e != model.ErrNone || wait <= 0 {
		t.Fatalf("a permissive request beyond the quota: %v, wait %d", e, wait)
	}
}

// Requests for topics go on while the controller is held in the middle of an event.
func TestTopicRequestsDoNotWaitForTheEventThread(t *testing.T) {
	c := newCluster(t, 1)
	c.store.Apply(0, server.Create(model.IsrChangeNotificationPath+"/isr_change_0000000000", nil, 0))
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
	if c.engine.At() != held {
		t.Fatal("the event moved")
	}
	if c.response(1) == nil {
		t.Fatal("no answer")
	}
	if _, code := c.store.Exists(model.TopicPath("a")); code != server.OK {
		t.Fatal("no topic znode")
	}
}

// With racks, the replicas of a partition are on as many racks as possible.
func TestPlacementByRack(t *testing.T) {
	c := newCluster(t)
	for b, rack := range map[int32]string{1: "a", 2: "a", 3: "b", 4: "b", 5: "c", 6: "c"} {
		s, _ := c.store.CreateSession(time.Hour)
		data := engine.BrokerZnode(model.Broker{ID: b, Rack: rack, Endpoints: []model.Endpoint{{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "h", Port: b}}})
		c.store.Multi(s, []server.Op{server.Create(model.BrokerIDPath(b), nil, server.Ephemeral), server.Set(model.BrokerIDPath(b), data, 0)})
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
