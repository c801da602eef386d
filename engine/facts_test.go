package engine_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/engine"
	"kstate/internal/zk/server"
	"kstate/model"
)

// This file tests facts that no case in testdata covers.

// hasStep tells whether a step since mark contains the text.
func (s *simulation) hasStep(text string, since int) bool {
	return slices.ContainsFunc(s.steps[since:], func(x model.Step) bool { return strings.Contains(x.String(), text) })
}

func (s *simulation) requestsSent(since int) int {
	n := 0
	for _, x := range s.steps[since:] {
		if _, ok := x.(*model.Send); ok {
			n++
		}
	}
	return n
}

// If ZooKeeper refuses to register the controller, the znodes can still show that
// an earlier attempt has succeeded.
func TestALostAnswerDoesNotLoseTheElection(t *testing.T) {
	s := newEmptySimulation(t, nil)
	for _, p := range model.PersistentPaths() {
		s.putZnode(p, nil)
	}
	s.setFault(&callFault{purpose: "controller_epoch", act: func(c *model.Call) *model.Result {
		r := s.world.Perform(c)
		for i := range r.Ops {
			r.Ops[i] = model.OpResult{Code: model.CodeConnectionLoss}
		}
		return &r
	}})
	s.startController()
	_, stat, _ := s.readZnode(model.ControllerEpochPath)
	if v := s.engine.View(); !s.engine.IsActive() || v.Epoch != 1 || v.EpochZkVersion != stat.Version {
		t.Fatalf("active %t, epoch %d, version %d; the znode has version %d", s.engine.IsActive(), v.Epoch, v.EpochZkVersion, stat.Version)
	}
}

// If a transition fails and leaves requests in a state machine's
// batch, all later transitions of that machine fail, even after the next failover
// (KAFKA-12315).
func TestLeftoversOutliveTheTerm(t *testing.T) {
	for _, fixed := range []bool{false, true} {
		s := newSimulation(t, func(c *engine.Config) { c.Fix.ClearBatches = fixed }, 1, 2, 3)
		createOrders(s)
		s.checker.Fault("a fence fails")
		s.setFault(&callFault{purpose: "update_state", act: func(c *model.Call) *model.Result {
			s.electRival()
			return nil
		}})
		s.killBroker(3) // it leads nothing, so only the replica machine has work, and its fenced write fails
		s.run()
		if s.engine.IsActive() {
			t.Fatal("still active behind another controller")
		}
		s.store.Expire(s.rivalSession)
		s.run()
		s.putTopic("later", []int32{1, 2})
		s.run()
		state := s.engine.View().ReplicaState(model.Replica{TopicPartition: partition0("later"), Broker: 1})
		if fixed != (state == model.OnlineReplica) {
			t.Errorf("fixed %t: the replica is in %q", fixed, state)
		}
		if !s.hasStep("KAFKA-12315", 0) && !fixed {
			t.Error("it is not said")
		}
	}
}

// If the controller finds old requests in its own batch, it resigns. Without a
// competitor it is elected again, with an empty batch. If there is another
// controller already, it does not clean up its memory.
func TestDisorderInTheOwnBatch(t *testing.T) {
	s := newSimulation(t, nil, 1, 2, 3)
	engine.LeaveUnsentRequest(s.engine)
	s.checker.Fault("something is left in the own batch")
	s.startBroker(4)
	s.run()
	if v := s.engine.View(); !s.engine.IsActive() || v.Epoch != 2 || v.Broker(4) == nil {
		t.Fatalf("active %t, epoch %d", s.engine.IsActive(), v.Epoch)
	}
	engine.LeaveUnsentRequest(s.engine)
	s.killBroker(4)
	s.electRival()
	s.run()
	if v := s.engine.View(); s.engine.IsActive() || v.Epoch != 2 || v.Broker(4) != nil {
		t.Fatalf("active %t, epoch %d: the term should be left as it is", s.engine.IsActive(), v.Epoch)
	}
	mark := len(s.steps)
	s.store.Expire(s.rivalSession)
	s.run()
	v := s.engine.View()
	if !s.engine.IsActive() || v.Epoch != 5 || !s.hasStep("already been started", mark) { // the usurper had 3, and the failover with 4 failed
		t.Fatalf("active %t, epoch %d", s.engine.IsActive(), v.Epoch)
	}
}

// If another session has registered the same broker id, the event fails, and the
// process does not try to become the controller.
func TestARefusedRegistrationEndsTheEvent(t *testing.T) {
	s := newSimulation(t, func(c *engine.Config) { c.Registration = brokerRegistration(1000, localEndpoint(1000), "", nil) }, 1)
	s.world.Expire()
	s.run()
	s.startBroker(1000) // in another session
	s.world.Renew()
	s.run()
	if s.engine.IsActive() || s.exists(model.ControllerPath) {
		t.Fatal("it took the role")
	}
	if len(s.eventErrors) == 0 {
		t.Fatal("no event failed")
	}
}

// If somebody raises the controller epoch by hand, the controller does not resign,
// but all its writes fail.
func TestAnEpochRaisedByHandMakesAZombie(t *testing.T) {
	s := newSimulation(t, nil, 1, 2, 3)
	s.apply(server.Set(model.ControllerEpochPath, []byte("7"), server.AnyVersion))
	s.checker.Fault("the epoch was raised by hand")
	for _, topic := range []string{"orders", "payments"} {
		s.putTopic(topic, []int32{1, 2})
		s.run()
		if s.exists(model.TopicPartitionStatePath(partition0(topic))) || !s.engine.IsActive() {
			t.Fatalf("%s: state written, or the role lost", topic)
		}
	}
	if len(s.eventErrors) < 2 {
		t.Fatalf("failed: %v", s.eventErrors)
	}
}

// If a broker does not support a finalized feature, the controller opens a channel
// to it, but never counts it as live. So the broker is new again at each change, and its
// channel stays open when it is gone.
func TestAnIncompatibleBrokerIsNewForEver(t *testing.T) {
	s := newEmptySimulation(t, func(c *engine.Config) { c.Features = map[string]model.VersionRange{"f": {Min: 1, Max: 3}} })
	for _, p := range model.PersistentPaths() {
		s.putZnode(p, nil)
	}
	s.putZnode(model.FeaturePath, model.EncodeFeatures(model.FinalizedFeatures{Version: 2, Status: model.FeaturesEnabled, Features: map[string]int16{"f": 2}}))
	s.startController()
	for range 2 {
		mark := len(s.steps)
		s.bounceBroker(1) // it has no features
		s.run()
		if s.engine.View().Broker(1) != nil || !s.hasStep("newly added brokers: [1]", mark) {
			t.Fatal("the broker is known, or not new")
		}
	}
	s.killBroker(1)
	s.run()
	if !s.world.Links[1] {
		t.Fatal("the channel was dropped")
	}
}

// If a broker changes its endpoints, all brokers hear of it, and its channel
// stays as it is. If it changes only its rack, nobody notices.
func TestARackAloneIsIgnored(t *testing.T) {
	s := newSimulation(t, nil, 1, 2)
	mark := len(s.steps)
	s.apply(server.Set(model.BrokerIDPath(1), brokerRegistration(1, localEndpoint(1), "r1", nil), server.AnyVersion))
	s.run()
	if s.requestsSent(mark) > 0 || s.engine.View().Broker(1).Rack != "" {
		t.Fatal("the rack was noticed")
	}
	s.apply(server.Set(model.BrokerIDPath(1), brokerRegistration(1, localEndpoint(100), "r1", nil), server.AnyVersion))
	s.run()
	if s.requestsSent(mark) != 2 || s.hasStep("link", mark) {
		t.Fatalf("%d requests", s.requestsSent(mark))
	}
	if b := s.engine.View().Broker(1); b.Rack != "r1" || b.Endpoints[0].Port != 9192 {
		t.Fatalf("%+v", b)
	}
}

// If a topic is deleted during a reassignment, it stays marked as being reassigned.
// When a topic of the same name is created, the controller completes a reassignment that
// does not exist.
func TestADeletedReassignmentHauntsTheNextTopic(t *testing.T) {
	s := newSimulation(t, nil, 1, 2, 3, 4)
	createOrders(s)
	s.send(reassignRequest(orders0, []int32{4, 1}))
	s.run()
	s.markForDeletion("orders")
	s.run()
	if s.exists(model.TopicPath("orders")) || !s.engine.View().IsBeingReassigned(orders0) {
		t.Fatal("not deleted, or the mark is gone")
	}
	createOrders(s)
	epoch := s.engine.View().Leadership(orders0).LeaderEpoch
	s.proposeISR(orders0, []int32{1, 2})
	s.run()
	if v := s.engine.View(); v.IsBeingReassigned(orders0) || v.Leadership(orders0).LeaderEpoch != epoch+1 {
		t.Fatalf("marked %t, leader epoch %d after %d", v.IsBeingReassigned(orders0), v.Leadership(orders0).LeaderEpoch, epoch)
	}
}

// The controller notices only when the znode is created, not when it changes.
func TestAnOverwrittenReassignmentIsNotNoticed(t *testing.T) {
	s := newSimulation(t, nil, 1, 2, 3, 4)
	createOrders(s)
	write := func(target ...int32) {
		s.putZnode(model.ReassignPartitionsPath, model.EncodeReassignPartitions([]model.PartitionReassignment{{TopicPartition: orders0, Replicas: target}}))
		s.run()
	}
	write(4, 1)
	write(3, 1)
	if a := s.engine.View().Assignment(orders0); !slices.Equal(a.Adding, []int32{4}) {
		t.Fatalf("assignment %+v", a)
	}
	s.failOver()
	if a := s.engine.View().Assignment(orders0); slices.Contains(a.Replicas, 4) {
		t.Fatalf("assignment %+v after a failover", a)
	}
}

// If a partition without a state znode is reassigned, it gets the new assignment,
// but the request fails. The added replica has no state (an exception to INV25).
func TestAReassignmentWithoutALeaderIsHalfDone(t *testing.T) {
	s := newSimulation(t, nil, 1, 2)
	s.putTopic("orders", []int32{9})
	s.run()
	id := s.send(reassignRequest(orders0, []int32{1}))
	s.run()
	a := s.responses[id].(*model.AlterPartitionReassignmentsResponse)
	v := s.engine.View()
	if a.Partitions[0].Error != model.ErrUnknownServerError || !slices.Equal(v.Assignment(orders0).Replicas, []int32{1, 9}) || !v.IsBeingReassigned(orders0) {
		t.Fatalf("%+v, assignment %+v", a, v.Assignment(orders0))
	}
	if st := v.ReplicaState(model.Replica{TopicPartition: orders0, Broker: 1}); st != model.NoReplicaState {
		t.Fatalf("the added replica is in %s", st)
	}
	s.markForDeletion("orders") // the deletion fails on the replica without a state
	s.run()
	if len(s.eventErrors) == 0 || !s.exists(model.DeleteTopicPath("orders")) {
		t.Fatalf("failed: %v", s.eventErrors)
	}
}

// If such a reassignment is canceled after the added replica became the leader,
// that replica has no state, so nothing stops it. It continues to lead a partition that
// is not assigned to it. After a restart of its broker, the partition is offline in
// memory, since no assigned replica is in the ISR. But a new controller checks only
// whether the leader is up.
func TestAReassignmentTakenBackLeavesAForeignLeader(t *testing.T) {
	s := newSimulation(t, nil, 1, 2)
	s.putTopic("orders", []int32{9})
	s.run()
	s.send(reassignRequest(orders0, []int32{1}))
	s.run()
	s.bounceBroker(2) // partitions without a leader are tried again: replica 1 is elected
	s.run()
	s.send(cancelReassignmentRequest(orders0))
	s.run()
	is := func(want model.PartitionState, when string) {
		t.Helper()
		v := s.engine.View()
		p := v.Partition(orders0)
		if l := p.Leadership; p.State != want || l == nil || l.Leader != 1 || !slices.Equal(p.Assignment.Replicas, []int32{9}) || p.Reassigning {
			t.Fatalf("%s: %s %+v, leadership %+v", when, p.State, *p.Assignment, l)
		}
	}
	is(model.OnlinePartition, "taken back")
	s.killBroker(1)
	s.run()
	s.startBroker(1)
	s.run()
	is(model.OfflinePartition, "the leader was away")
	s.failOver()
	is(model.OnlinePartition, "a new controller")
}

// If a partition without a state znode and without a live replica is being
// reassigned, every new controller fails on it, until somebody repairs the topic's znode.
func TestAReassignmentWithoutALeaderStopsEveryController(t *testing.T) {
	s := newSimulation(t, nil, 1)
	s.putTopic("orders", []int32{9})
	s.run()
	s.send(reassignRequest(orders0, []int32{1}))
	s.run()
	s.world.Expire()
	s.run()
	s.killBroker(1)
	s.world.Renew()
	if s.runAtMost(2000) || !s.hasStep("no controller can start", 0) {
		t.Fatal("a new controller comes to rest, or does not say what stops it")
	}
	s.putTopic("orders", []int32{9}) // without the reassignment
	s.run()
	if !s.engine.IsActive() {
		t.Fatal("no controller after the znode was repaired")
	}
}

// If a client asks for an election of a partition that has never had a leader, it
// gets no answer. If the request is in the znode, the znode stays. Then every new
// controller fails on that znode, until somebody deletes it.
func TestAPartitionThatNeverHadALeaderBreaksElections(t *testing.T) {
	s := newSimulation(t, nil, 1, 2)
	s.putTopic("orders", []int32{9})
	s.run()
	id := s.send(&model.ElectLeaders{Type: model.PreferredElection, Partitions: []model.TopicPartition{orders0}})
	s.run()
	if s.responseCounts[id] > 0 || len(s.eventErrors) != 1 {
		t.Fatalf("answered, or failed: %v", s.eventErrors)
	}
	s.putZnode(model.PreferredReplicaElectionPath, model.EncodePreferredReplicaElection([]model.TopicPartition{orders0}))
	s.run()
	if !s.exists(model.PreferredReplicaElectionPath) {
		t.Fatal("the znode is gone")
	}
	s.world.Expire()
	s.run()
	s.world.Renew()
	if s.runAtMost(2000) || !s.hasStep("no controller can start", 0) {
		t.Fatal("a new controller comes to rest, or does not say what stops it")
	}
	s.deleteZnode(model.PreferredReplicaElectionPath)
	s.run()
	if !s.engine.IsActive() {
		t.Fatal("no controller after the znode is gone")
	}
}

// Invalid updates are refused, and valid ones are written together.
func TestFeatureUpdates(t *testing.T) {
	s := newEmptySimulation(t, func(c *engine.Config) {
		c.Features = map[string]model.VersionRange{"f": {Min: 1, Max: 5}, "g": {Min: 1, Max: 5}}
	})
	for _, p := range model.PersistentPaths() {
		s.putZnode(p, nil)
	}
	s.putZnode(model.FeaturePath, model.EncodeFeatures(model.FinalizedFeatures{Version: 2, Status: model.FeaturesEnabled, Features: map[string]int16{"f": 2}}))
	session, _ := s.store.CreateSession(time.Hour)
	s.store.Apply(session, server.Create(model.BrokerIDPath(1), brokerRegistration(1, localEndpoint(1), "", map[string]model.VersionRange{"f": {Min: 1, Max: 3}}), server.Ephemeral))
	s.startController()
	refused := []model.FeatureUpdate{
		{Feature: "", MaxLevel: 1, Type: model.Upgrade},
		{Feature: "f", MaxLevel: 3, Type: model.UpgradeUnknown},
		{Feature: "g", MaxLevel: 0, Type: model.SafeDowngrade}, // not finalized
		{Feature: "f", MaxLevel: 0, Type: model.Upgrade},
		{Feature: "f", MaxLevel: 2, Type: model.Upgrade},         // the same
		{Feature: "f", MaxLevel: 1, Type: model.Upgrade},         // lower
		{Feature: "f", MaxLevel: 3, Type: model.SafeDowngrade},   // higher
		{Feature: "h", MaxLevel: 1, Type: model.Upgrade},         // the controller does not support it
		{Feature: "f", MaxLevel: 9, Type: model.Upgrade},         // out of range
		{Feature: "f", MaxLevel: 4, Type: model.Upgrade},         // broker 1 does not support the level
		{Feature: "g", MaxLevel: 1, Type: model.Upgrade},         // broker 1 does not support it
		{Feature: "f", MaxLevel: 1, Type: model.UnsafeDowngrade}, // not safe
		{Feature: "f", MaxLevel: 3, Type: model.UnsafeDowngrade}, // higher
		{Feature: "f", MaxLevel: 0, Type: model.UpgradeUnknown},  // no deletion
	}
	id := s.send(&model.UpdateFeatures{Updates: append(slices.Clone(refused), model.FeatureUpdate{Feature: "f", MaxLevel: 3, Type: model.Upgrade})})
	s.run()
	a := s.responses[id].(*model.UpdateFeaturesResponse)
	for i, u := range refused {
		if a.Features[i].Error != model.ErrInvalidRequest || a.Features[i].Message == "" {
			t.Errorf("%+v: %+v", u, a.Features[i])
		}
		if u.MaxLevel < 1 && u.Type == model.Upgrade && !strings.Contains(a.Features[i].Message, "less than 1 without a downgrade") {
			t.Errorf("%+v: %s", u, a.Features[i].Message)
		}
	}
	if last := a.Features[len(refused)]; last.Error != model.ErrNone {
		t.Errorf("the valid one: %+v", last)
	}
	level := func() int16 {
		data, _, _ := s.readZnode(model.FeaturePath)
		f, err := model.DecodeFeatures(model.FeaturePath, data)
		if err != nil {
			t.Fatal(err)
		}
		return f.Features["f"]
	}
	if level() != 3 {
		t.Fatalf("level %d", level())
	}
	s.setFault(&callFault{purpose: "write_feature", act: func(c *model.Call) *model.Result {
		return &model.Result{Ops: []model.OpResult{{Code: model.CodeNoAuth}}}
	}})
	id = s.send(&model.UpdateFeatures{Updates: []model.FeatureUpdate{{Feature: "f", MaxLevel: 0, Type: model.SafeDowngrade}}})
	s.run()
	if a := s.responses[id].(*model.UpdateFeaturesResponse); a.Features[0].Error != model.ErrFeatureUpdateFailed || level() != 3 {
		t.Fatalf("%+v, level %d", a, level())
	}
}

// If one topic has an invalid setting, the elections of all partitions in the
// same call fail. The partitions keep their states.
func TestAnUnparsableTopicSettingBlocksElections(t *testing.T) {
	s := newSimulation(t, nil, 1, 2, 3)
	createTopicsWithDeadISR(s)
	s.setTopicConfig("orders", "retention.ms", "soon")
	s.setTopicConfig("payments", "unclean.leader.election.enable", "true")
	s.world.Push(&model.UncleanEnabled{})
	s.run()
	for _, topic := range []string{"orders", "payments"} {
		if st := s.engine.View().PartitionState(partition0(topic)); st != model.OfflinePartition {
			t.Fatalf("%s is in %s", topic, st)
		}
	}
	s.setTopicConfig("orders", "retention.ms", "1000")
	s.world.Push(&model.UncleanEnabled{})
	s.run()
	if st := s.engine.View().PartitionState(partition0("payments")); st != model.OnlinePartition {
		t.Fatalf("payments is in %s", st)
	}
	s.checkInvariants("in the end")
}

// If a new broker does not have the controller's listener, the event fails.
// If a known broker loses that listener, the controller can't send
// requests that name it as a leader. What was written to ZooKeeper stays there.
func TestALeaderWithoutTheListener(t *testing.T) {
	s := newSimulation(t, nil, 1, 2, 3)
	foreign := model.Endpoint{Listener: "OTHER", Protocol: "PLAINTEXT", Host: "127.0.0.1", Port: 1}
	session, _ := s.store.CreateSession(time.Hour)
	s.store.Apply(session, server.Create(model.BrokerIDPath(4), brokerRegistration(4, foreign, "", nil), server.Ephemeral))
	s.run()
	if len(s.eventErrors) != 1 || s.engine.View().Broker(4) != nil {
		t.Fatalf("failed: %v", s.eventErrors)
	}
	s.store.Expire(session)
	s.run()
	s.checker.Fault("a flush fails")
	s.apply(server.Set(model.BrokerIDPath(2), brokerRegistration(2, foreign, "", nil), server.AnyVersion))
	s.run()
	mark := len(s.steps)
	s.putTopic("a", []int32{1})
	s.putTopic("b", []int32{2})
	s.run()
	if !s.exists(model.TopicPartitionStatePath(partition0("b"))) || s.requestsSent(mark) != 1 {
		t.Fatalf("nothing written, or %d requests", s.requestsSent(mark))
	}
	open := s.engine.OpenRequests(10)
	if open == nil || open.Total != 4 { // the batch still has the requests to broker 1, although they were sent, and the metadata for both
		t.Fatalf("left: %+v", open)
	}
}
