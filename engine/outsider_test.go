package engine_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/engine"
	"kstate/internal/diagnose/whatif/world"
	"kstate/internal/zk/server"
	"kstate/model"
)

// An outsider is a controller that isn't a broker. It lists itself among the live brokers, under engineID, so
// that they can find it. These tests cover what follows from that for topics and for the protocol.
// newOutsider (see cluster_test.go) takes a change to the config, a set-up function and the brokers' IDs.

// Brokers that create topics by themselves choose among all listed brokers, so they can
// choose the controller. It must move such replicas away.
func TestOutsiderHoldsNoReplicas(t *testing.T) {
	c := newOutsider(t, nil, nil, 1, 2, 3)
	c.putTopic("t", []int32{engineID, 1}, []int32{2, engineID, 3}, []int32{1, 2}, []int32{engineID}, []int32{3, 1, 2, engineID})
	c.run()

	stored := c.storedTopic("t")
	want := [][]int32{{3, 1}, {2, 1, 3}, {1, 2}, {2}, {3, 1, 2}}
	wantEqual(t, "stored replicas", replicasOf(stored), want)
	wantEqual(t, "the topic has lost its ID", stored.ID.IsZero(), false)

	c.wantOnlinePartitions(5)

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
	grown.Partitions = append(grown.Partitions, model.PartitionAssignment{
		Partition:         5,
		ReplicaAssignment: model.ReplicaAssignment{Replicas: []int32{engineID, 2}},
	})
	c.store.Apply(0, server.Set(model.TopicPath("t"), model.EncodeTopic(grown), server.AnyVersion))
	c.run()
	added := replicasOf(c.storedTopic("t"))[5]
	wantEqual(t, "replicas of the added partition", len(added), 2)
	wantEqual(t, "the added partition is on the outsider", slices.Contains(added, engineID), false)
	c.wantOnlinePartitions(6)

	// Topics that the controller itself creates are never on it.
	c.sendAndRun(7, createRequest(newTopic("own", 6, 3)))
	for _, r := range replicasOf(c.storedTopic("own")) {
		if slices.Contains(r, engineID) {
			t.Errorf("the outsider placed a partition on %v, want only brokers", r)
		}
	}
}

// Somebody else changes the topic znode after the controller has read it.
func TestOutsiderRereadsTopicAfterConcurrentWrite(t *testing.T) {
	c := newOutsider(t, nil, nil, 1, 2)
	raced := false
	c.world.Fault = func(call *model.Call) *model.Result {
		if call.Purpose == "leave_out_controller" && !raced {
			raced = true
			a := c.storedTopic("t")
			a.Partitions[0].Replicas = []int32{engineID, 1}
			c.store.Apply(0, server.Set(model.TopicPath("t"), model.EncodeTopic(a), server.AnyVersion))
		}
		return nil
	}
	c.putTopic("t", []int32{engineID})
	c.run()
	wantEqual(t, "the outsider tried to rewrite the topic", raced, true)
	wantEqual(t, "stored replicas", replicasOf(c.storedTopic("t"))[0], []int32{2, 1})
}

// If no protocol is configured, the controller asks the first brokers. Until they have
// answered, it sends them no requests.
func TestOutsiderLearnsProtocolFromBrokers(t *testing.T) {
	c := newOutsider(t, func(cfg *engine.Config) {
		cfg.IBP = model.NoIBP
		cfg.RegisterForOldBrokers = true
	}, nil)
	c.wantActive()
	c.wantNoZnode(model.FeaturePath)

	c.startBroker(1)
	c.startBroker(2)
	c.putTopic("t", []int32{1, 2})
	c.run()
	if probes := c.stepTexts("ask brokers"); !strings.HasSuffix(probes, "ask brokers [1,2] what they speak\n") {
		t.Errorf("got the probes %q, want the last one to go to brokers 1 and 2", probes)
	}
	c.wantRequestsSent(0)

	c.world.Push(&model.ProtocolLearned{IBP: model.IBP_2_4_IV1})
	c.run()
	c.wantOnlinePartitions(1)

	for _, s := range c.world.Sent {
		if q, ok := s.Request.(*model.LeaderAndIsrRequest); ok && q.Version != 4 {
			t.Errorf("got LeaderAndIsr version %d, want 4", q.Version)
		}
	}

	// Such old brokers look for the controller among the registered brokers.
	data, stat, code := c.store.Get(model.BrokerIDPath(engineID))
	reg, err := model.DecodeBroker(model.BrokerIDPath(engineID), data)
	if code != server.OK || err != nil {
		t.Fatalf("reading the registration: code %v, error %v", code, err)
	}
	wantEqual(t, "owner of the registration", stat.EphemeralOwner, c.world.Session)
	wantEqual(t, "registration version", reg.Version, 4)
	wantEqual(t, "registered port", reg.Endpoints[0].Port, 9999)

	wantEqual(t, "live brokers", c.engine.View().LiveOrShuttingDown(), []int32{1, 2})

	c.world.Push(&model.ProtocolLearned{IBP: model.IBP_3_9_IV0}) // too late: the protocol does not change any more
	c.run()
	wantEqual(t, "IBP", c.engine.Config().IBP, model.IBP_2_4_IV1)

	// The controller registers again in a new session.
	c.world.Expire()
	c.run()
	c.world.Renew()
	c.run()
	_, stat, _ = c.store.Get(model.BrokerIDPath(engineID))
	wantEqual(t, "owner of the new registration", stat.EphemeralOwner, c.world.Session)
	c.wantActive()
}

// If there are brokers already, the controller waits for their answers before it tries to
// get elected. Otherwise it would act as if they were down, and take their partitions
// offline.
func TestOutsiderDoesNotTakeOverWithoutProtocol(t *testing.T) {
	c := newOutsider(t, func(cfg *engine.Config) { cfg.IBP = model.NoIBP }, nil, 1, 2)
	c.wantInactive()
	wantEqual(t, "probes", c.stepTexts("ask brokers"), "ask brokers [1,2] what they speak\n")

	c.world.Push(&model.ProtocolLearned{IBP: model.IBP_2_8_IV1})
	c.run()
	c.wantActive()
	wantEqual(t, "the new controller sent requests", len(c.world.Sent) > 0, true)
}

func TestOutsiderResignsIfBrokerTakesItsID(t *testing.T) {
	c := newOutsider(t, nil, nil, 1)
	c.startBroker(engineID)
	c.run()
	c.wantInactive()

	c.wantNoZnode(model.ControllerPath)

	wantContains(t, "Disqualified()", fmt.Sprint(c.engine.Disqualified()), "a broker with id 1000 has registered")
}

// An outsider replaces a running controller only with Config.TakeOver, and never a KRaft controller.
func TestOutsiderTakeOver(t *testing.T) {
	withIncumbent := func(data []byte) func(*cluster) {
		return func(c *cluster) {
			c.putZnode(model.ControllerEpochPath, []byte("7"))
			s, _ := c.store.CreateSession(time.Hour)
			c.store.Apply(s, server.Create(model.ControllerPath, data, server.Ephemeral))
		}
	}

	broker := withIncumbent(engine.ControllerZnode(1))
	waits := newOutsider(t, nil, broker, 1)
	waits.wantInactive()
	wantEqual(t, "active controller", waits.engine.ActiveController(), 1)

	takes := newOutsider(t, func(cfg *engine.Config) { cfg.TakeOver = true }, broker, 1)
	takes.wantActive()
	takes.wantEpoch(8)

	data, st, _ := takes.store.Get(model.ControllerPath)
	id, _, err := model.DecodeController(model.ControllerPath, data)
	wantEqual(t, "error from decoding /controller", err, nil)
	wantEqual(t, "ID in /controller", id, engineID)
	wantEqual(t, "owner of /controller", st.EphemeralOwner, takes.world.Session)

	kraft := newOutsider(t, func(cfg *engine.Config) { cfg.TakeOver = true }, withIncumbent(model.EncodeController(2, 3000, 1, 5)), 1)
	kraft.wantInactive()
}

// When a client hears that its topic was created, most brokers must know the topic.
func TestTopicRequestsWaitForBrokers(t *testing.T) {
	c := newOutsider(t, nil, nil, 1, 2, 3)

	// The brokers hold back their responses to metadata about partitions.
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

	acknowledgeOldest := func() {
		c.world.Push(&model.Responded{Broker: held[0].Broker, Request: held[0].Request})
		held = held[1:]
		c.run()
	}
	c.sendAndRun(1, createRequest(newTopic("t", 1, 3)))
	wantEqual(t, "responded before any acknowledgement", answered(1), false)
	wantEqual(t, "held metadata requests", len(held), 3)

	acknowledgeOldest()
	wantEqual(t, "responded after one acknowledgement", answered(1), false)

	acknowledgeOldest()
	wantEqual(t, "responded after two acknowledgements", answered(1), true)

	acknowledgeOldest()

	// The controller does not wait for a broker that has gone.
	c.sendAndRun(2, &model.DeleteTopics{Mutation: oneSecond, Version: 6, Topics: []model.TopicOrID{{Topic: "t"}}})
	wantEqual(t, "responded before the brokers died", answered(2), false)
	wantEqual(t, "all brokers got the new metadata", len(held) >= 3, true)

	c.killBroker(1)
	c.killBroker(2)
	c.run()
	wantEqual(t, "responded after the brokers died", answered(2), true)

	// The time is up. The topics exist, and the answer says so.
	c.startBroker(1)
	c.startBroker(2)
	c.run()
	held = nil
	c.sendAndRun(3, createRequest(newTopic("u", 1, 1)))
	c.world.Push(&model.AlarmRang{Name: "request-3"})
	c.run()
	wantTopicErrors(t, c.response(3), model.ErrNone)
}
