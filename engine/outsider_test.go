package engine_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/engine"
	"kstate/internal/diagnose/whatif/world"
	"kstate/internal/zk/server"
	"kstate/model"
)

// Brokers that create topics by themselves choose among all listed brokers, so they can
// choose the controller. It must move such replicas away.
func TestAControllerThatIsNoBrokerHoldsNoReplica(t *testing.T) {
	c := newOutsider(t, nil, nil, 1, 2, 3)
	c.putTopic("t", []int32{1000, 1}, []int32{2, 1000, 3}, []int32{1, 2}, []int32{1000}, []int32{3, 1, 2, 1000})
	c.run()
	a := c.storedTopic("t")
	want := [][]int32{{3, 1}, {2, 1, 3}, {1, 2}, {2}, {3, 1, 2}}
	if got := replicasOf(a); !slices.EqualFunc(got, want, slices.Equal) || a.ID.IsZero() {
		t.Errorf("replicas %v of %v, want %v", got, a.ID, want)
	}
	if n := c.engine.View().PartitionCounts[model.OnlinePartition]; n != 5 {
		t.Errorf("%d partitions are online\n%s", n, c.stepTexts("log"))
	}
	if text := c.stepTexts("move replica"); strings.Contains(text, "1000") {
		t.Errorf("a replica on the controller moved:\n%s", text)
	}
	for _, s := range c.steps {
		if call, ok := s.(*model.Call); ok && call.Purpose == "leave_out_controller" && !call.Fenced {
			t.Error("the topic is rewritten without a fence")
		}
		if _, ok := s.(*model.MovePartition); ok {
			break
		}
	}

	// The same must happen with added partitions.
	grown := c.storedTopic("t")
	grown.Partitions = append(grown.Partitions, model.PartitionAssignment{Partition: 5, ReplicaAssignment: model.ReplicaAssignment{Replicas: []int32{1000, 2}}})
	c.store.Apply(0, server.Set(model.TopicPath("t"), model.EncodeTopic(grown), server.AnyVersion))
	c.run()
	if got := replicasOf(c.storedTopic("t"))[5]; slices.Contains(got, 1000) || len(got) != 2 || c.engine.View().PartitionCounts[model.OnlinePartition] != 6 {
		t.Errorf("the added partition is on %v", got)
	}

	// Topics that the controller itself creates are never on it.
	c.sendAndRun(7, createRequest(newTopic("own", 6, 3)))
	for _, r := range replicasOf(c.storedTopic("own")) {
		if slices.Contains(r, 1000) {
			t.Errorf("own assignment %v", r)
		}
	}
}

// Somebody else changes the topic znode after the controller has read it.
func TestLeavingOutMeetsAnotherWriter(t *testing.T) {
	c := newOutsider(t, nil, nil, 1, 2)
	raced := false
	c.world.Fault = func(call *model.Call) *model.Result {
		if call.Purpose == "leave_out_controller" && !raced {
			raced = true
			a := c.storedTopic("t")
			a.Partitions[0].Replicas = []int32{1000, 1}
			c.store.Apply(0, server.Set(model.TopicPath("t"), model.EncodeTopic(a), server.AnyVersion))
		}
		return nil
	}
	c.putTopic("t", []int32{1000})
	c.run()
	if got := replicasOf(c.storedTopic("t"))[0]; !raced || !slices.Equal(got, []int32{2, 1}) {
		t.Errorf("replicas %v", got)
	}
}

// If no protocol is configured, the controller asks the first brokers. Until they have
// answered, it sends them no requests.
func TestTheProtocolIsWhatBrokersSpeak(t *testing.T) {
	c := newOutsider(t, func(cfg *engine.Config) { cfg.IBP, cfg.RegisterForOldBrokers = model.NoIBP, true }, nil)
	if _, code := c.store.Exists(model.FeaturePath); code != server.NoNode || !c.engine.IsActive() {
		t.Fatalf("active %v, %s: %v", c.engine.IsActive(), model.FeaturePath, code)
	}
	c.startBroker(1)
	c.startBroker(2)
	c.putTopic("t", []int32{1, 2})
	c.run()
	if text := c.stepTexts("ask brokers"); !strings.HasSuffix(text, "ask brokers [1,2] what they speak\n") || len(c.world.Sent) > 0 {
		t.Fatalf("%s; sent %v", text, c.world.Sent)
	}
	c.world.Push(&model.ProtocolLearned{IBP: model.IBP_2_4_IV1})
	c.run()
	if v := c.engine.View(); v.PartitionCounts[model.OnlinePartition] != 1 {
		t.Fatalf("counts %v", v.PartitionCounts)
	}
	for _, s := range c.world.Sent {
		if q, ok := s.Request.(*model.LeaderAndIsrRequest); ok && q.Version != 4 {
			t.Errorf("LeaderAndIsr of version %d", q.Version)
		}
	}
	// Such old brokers look for the controller among the registered brokers.
	data, st, code := c.store.Get(model.BrokerIDPath(1000))
	reg, err := model.DecodeBroker(model.BrokerIDPath(1000), data)
	if code != server.OK || err != nil || st.EphemeralOwner != c.world.Session || reg.Version != 4 || reg.Endpoints[0].Port != 9999 {
		t.Fatalf("registration %v %v %+v", code, err, reg)
	}
	if ids := c.engine.View().LiveOrShuttingDown(); !slices.Equal(ids, []int32{1, 2}) {
		t.Errorf("live brokers %v", ids)
	}
	c.world.Push(&model.ProtocolLearned{IBP: model.IBP_3_9_IV0}) // too late: the protocol does not change any more
	c.run()
	if got := c.engine.Config().IBP; got != model.IBP_2_4_IV1 {
		t.Errorf("the protocol became %v", got)
	}
	// The controller registers again in a new session.
	c.world.Expire()
	c.run()
	c.world.Renew()
	c.run()
	if _, st, code := c.store.Get(model.BrokerIDPath(1000)); code != server.OK || st.EphemeralOwner != c.world.Session || !c.engine.IsActive() {
		t.Errorf("after the new session: %v, owner %d, active %v", code, st.EphemeralOwner, c.engine.IsActive())
	}
}

// If there are brokers already, the controller waits for their answers before it tries to
// get elected. Otherwise it would act as if they were down, and take their partitions
// offline.
func TestItDoesNotTakeOverWithoutTheProtocol(t *testing.T) {
	c := newOutsider(t, func(cfg *engine.Config) { cfg.IBP = model.NoIBP }, nil, 1, 2)
	if c.engine.IsActive() || c.stepTexts("ask brokers") != "ask brokers [1,2] what they speak\n" {
		t.Fatalf("active %v\n%s", c.engine.IsActive(), c.stepTexts(""))
	}
	c.world.Push(&model.ProtocolLearned{IBP: model.IBP_2_8_IV1})
	c.run()
	if !c.engine.IsActive() || len(c.world.Sent) == 0 {
		t.Fatalf("active %v, sent %v", c.engine.IsActive(), c.world.Sent)
	}
}

func TestABrokerTakesTheControllersID(t *testing.T) {
	c := newOutsider(t, nil, nil, 1)
	c.startBroker(1000)
	c.run()
	if c.engine.IsActive() || c.engine.Disqualified() == nil {
		t.Fatalf("active %v, disqualified %v", c.engine.IsActive(), c.engine.Disqualified())
	}
	if _, code := c.store.Exists(model.ControllerPath); code != server.NoNode {
		t.Errorf("/controller: %v", code)
	}
	if err := c.engine.Disqualified().Error(); !strings.Contains(err, "a broker with id 1000 has registered") {
		t.Error(err)
	}
}

func TestTakingOver(t *testing.T) {
	hold := func(data []byte) func(*cluster) {
		return func(c *cluster) {
			c.putZnode(model.ControllerEpochPath, []byte("7"))
			s, _ := c.store.CreateSession(time.Hour)
			c.store.Apply(s, server.Create(model.ControllerPath, data, server.Ephemeral))
		}
	}
	broker := hold(engine.ControllerZnode(1))
	waits := newOutsider(t, nil, broker, 1)
	if waits.engine.IsActive() || waits.engine.ActiveController() != 1 {
		t.Errorf("without being asked to it took over: %d", waits.engine.ActiveController())
	}
	takes := newOutsider(t, func(cfg *engine.Config) { cfg.TakeOver = true }, broker, 1)
	if !takes.engine.IsActive() || takes.engine.Epoch() != 8 {
		t.Errorf("active %v in epoch %d\n%s", takes.engine.IsActive(), takes.engine.Epoch(), takes.stepTexts("log"))
	}
	data, st, _ := takes.store.Get(model.ControllerPath)
	if id, _, err := model.DecodeController(model.ControllerPath, data); id != 1000 || err != nil || st.EphemeralOwner != takes.world.Session {
		t.Errorf("%s is %s", model.ControllerPath, data)
	}
	kraft := newOutsider(t, func(cfg *engine.Config) { cfg.TakeOver = true }, hold(model.EncodeController(2, 3000, 1, 5)), 1)
	if kraft.engine.IsActive() {
		t.Error("a KRaft controller lost the role")
	}
}

// When a client hears that its topic was created, most brokers must know the topic.
func TestTopicRequestsWaitForBrokers(t *testing.T) {
	c := newOutsider(t, nil, nil, 1, 2, 3)
	var held []world.Sent
	c.world.Respond = func(b int32, r model.ControlRequest) (model.ControlResponse, bool) {
		if q, ok := r.(*model.UpdateMetadataRequest); ok && len(q.Entries) > 0 {
			held = append(held, world.Sent{Broker: b, Request: r})
			return model.ControlResponse{}, false
		}
		return world.Obey(b, r)
	}
	answered := func(id uint64) bool {
		return slices.ContainsFunc(c.world.Replies, func(r *model.Reply) bool { return r.RequestID == id })
	}
	taken := func(n int) {
		for range n {
			c.world.Push(&model.Responded{Broker: held[0].Broker, Request: held[0].Request})
			held = held[1:]
		}
		c.run()
	}
	c.sendAndRun(1, createRequest(newTopic("t", 1, 3)))
	if answered(1) || len(held) != 3 {
		t.Fatalf("answered %v, told %v", answered(1), held)
	}
	taken(1)
	if answered(1) {
		t.Fatal("answered when one of three brokers knew")
	}
	taken(1)
	if !answered(1) {
		t.Fatal("not answered when two of three brokers knew")
	}
	taken(1)

	// The controller does not wait for a broker that has gone.
	c.sendAndRun(2, &model.DeleteTopics{Mutation: oneSecond, Version: 6, Topics: []model.TopicOrID{{Topic: "t"}}})
	if answered(2) || len(held) < 3 {
		t.Fatalf("answered %v, told %v", answered(2), held)
	}
	c.killBroker(1)
	c.killBroker(2)
	c.run()
	if !answered(2) {
		t.Error("it waits for brokers that are gone")
	}

	// The time is up. The topics exist, and the answer says so.
	c.startBroker(1)
	c.startBroker(2)
	c.run()
	held = nil
	c.sendAndRun(3, createRequest(newTopic("u", 1, 1)))
	c.world.Push(&model.AlarmRang{Name: "request-3"})
	c.run()
	for _, r := range c.world.Replies {
		if a, ok := r.Response.(*model.CreateTopicsResponse); ok && r.RequestID == 3 && a.Topics[0].Error != model.ErrNone {
			t.Errorf("answered %+v", a)
		}
	}
	if !answered(3) {
		t.Error("no answer after the time")
	}
}
