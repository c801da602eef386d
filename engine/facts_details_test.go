package engine_test

import (
	"slices"
	"strings"
	"testing"

	"kstate/engine"
	"kstate/internal/zk/server"
	"kstate/model"
)

// These tests check details that other tests don't: the order of steps, the limits of
// conditions, and what remains after a failure.

// stepIndex is the index of the first step since mark that contains the text, or -1.
func (s *simulation) stepIndex(text string, since int) int {
	return slices.IndexFunc(s.steps[since:], func(x model.Step) bool { return strings.Contains(x.String(), text) })
}

// wantStepsInOrder fails unless there were steps with these texts, in this order.
func (s *simulation) wantStepsInOrder(t *testing.T, since int, texts ...string) {
	t.Helper()
	last := -1
	for _, text := range texts {
		at := s.stepIndex(text, since)
		if at <= last {
			t.Errorf("%q is at %d, what comes before it at %d", text, at, last)
		}
		last = at
	}
}

// countEvents counts the events with this name since mark.
func (s *simulation) countEvents(name string, since int) int {
	n := 0
	for _, x := range s.steps[since:] {
		if b, ok := x.(*model.Begin); ok && strings.HasPrefix(b.Event.Event.String(), name) {
			n++
		}
	}
	return n
}

// refusals lists why transitions of a partition have failed since mark.
func (s *simulation) refusals(tp model.TopicPartition, since int) (why []string) {
	for _, x := range s.steps[since:] {
		if r, ok := x.(*model.RefusePartition); ok && r.TopicPartition == tp {
			why = append(why, r.Reason)
		}
	}
	return why
}

// If the controller lacks the permission CLUSTER_ACTION, brokers answer
// CLUSTER_AUTHORIZATION_FAILED, also for each partition of a StopReplica. The controller
// logs that and does not resign. A deletion stops with that error.
func TestBrokersThatDoNotLetTheControllerAct(t *testing.T) {
	s := newSimulation(t, nil, 1, 2)
	s.requestError = model.ErrClusterAuthorizationFailed
	mark := len(s.steps)
	s.putTopic("orders", []int32{1, 2})
	s.run()
	for _, text := range []string{"received error CLUSTER_AUTHORIZATION_FAILED in LeaderAndIsr response from broker 1", "received error CLUSTER_AUTHORIZATION_FAILED in UpdateMetadata response from broker 2"} {
		if !s.hasStep(text, mark) {
			t.Errorf("it is not said: %s", text)
		}
	}
	s.markForDeletion("orders")
	s.run()
	v := s.engine.View()
	if !s.engine.IsActive() || v.IneligibleReason("orders") != model.ReplicaDeletionFailed || !s.exists(model.TopicPath("orders")) {
		t.Fatalf("active %t, ineligible for %q", s.engine.IsActive(), v.IneligibleReason("orders"))
	}
	s.requestError = model.ErrNone
	s.bounceBroker(1)
	s.run()
	if s.exists(model.TopicPath("orders")) {
		t.Error("the topic is still there after the brokers give way")
	}
}

// If a LeaderAndIsr answer has an error for the whole request, the controller
// ignores its partitions. Here they have failed log directories.
func TestATopLevelErrorHidesThePartitions(t *testing.T) {
	s := newSimulation(t, nil, 1, 2)
	s.requestError = model.ErrStaleControllerEpoch
	s.offlineDirs[model.Replica{TopicPartition: orders0, Broker: 1}] = true
	s.putTopic("orders", []int32{1, 2})
	s.run()
	if v := s.engine.View(); v.OnOfflineDir(1, orders0) || v.Leadership(orders0).Leader != 1 {
		t.Error("a partition of a refused request was looked at")
	}
}

// Real brokers write to ZooKeeper, too. The controller watches everything that
// they write, with the old and the new way to change ISRs. It never overwrites a state
// that it has not read.
func TestWhatBrokersWriteIsWatchedAndNotWrittenOver(t *testing.T) {
	for _, ibp := range []model.InterBrokerProtocol{model.IBP_2_6_IV0, model.IBP_3_9_IV0} {
		s := newEmptySimulation(t, func(c *engine.Config) { c.IBP = ibp })
		for _, p := range model.PersistentPaths() {
			s.putZnode(p, nil)
		}
		for b := range int32(3) {
			s.startBroker(b + 1)
		}
		s.putTopic("orders", []int32{1, 2})
		s.startController()
		armed := map[string]bool{}
		for _, c := range s.calls {
			for i := range c.Ops {
				if op := &c.Ops[i]; op.Watch {
					armed[op.Kind.String()+" "+op.Path] = true
				}
			}
		}
		for _, want := range []string{"exists " + model.ControllerPath, "children " + model.BrokerIDsPath, "exists " + model.BrokerIDPath(1), "children " + model.TopicsPath,
			"get " + model.TopicPath("orders"), "children " + model.DeleteTopicsPath, "children " + model.LogDirEventNotificationPath, "children " + model.IsrChangeNotificationPath,
			"exists " + model.PreferredReplicaElectionPath, "exists " + model.ReassignPartitionsPath} {
			if !armed[want] {
				t.Errorf("%v: no watch by %s", ibp, want)
			}
		}
		// The leader writes between the controller's read and its write.
		tp := orders0
		s.setFault(&callFault{purpose: "update_state", act: func(*model.Call) *model.Result {
			data, stat, _ := s.readZnode(model.TopicPartitionStatePath(tp))
			l, _, err := model.DecodePartitionState("", data)
			if err != nil {
				t.Fatal(err)
			}
			l.ISR = []int32{1}
			s.apply(server.Set(model.TopicPartitionStatePath(tp), model.EncodePartitionState(l), stat.Version))
			return nil
		}})
		s.send(reassignRequest(tp, []int32{1, 3}))
		s.run()
		if l := s.engine.View().Leadership(tp); !slices.Equal(l.ISR, []int32{1}) || l.LeaderEpoch != 1 { // the leader epoch is raised only once
			t.Errorf("%v: the leader's ISR is lost: %+v", ibp, l)
		}
		watched := false
		for _, c := range s.calls {
			for i := range c.Ops {
				op := &c.Ops[i]
				state := model.ParsePath(op.Path).Kind == model.PartitionStateZnode
				watched = watched || state && op.Watch
				if state && op.Kind == model.OpSet && op.Version < 0 {
					t.Errorf("%v: %s is set whatever its version", ibp, op.Path)
				}
			}
		}
		if watched == ibp.AlterPartition() {
			t.Errorf("%v: the state of a moving partition is watched: %t", ibp, watched)
		}
	}
}

// A broker always gets the block after the last one, even if somebody else was
// faster. If the znode has no data, this is the first block; empty data is an error. The
// write is not fenced. If the znode is missing, the request is refused, while Kafka's
// event thread would try forever.
func TestProducerIDsBesideOthers(t *testing.T) {
	s := newSimulation(t, nil, 1)
	ask := func() *model.AllocateProducerIDsResponse {
		id := s.send(&model.AllocateProducerIDs{BrokerID: 1, BrokerEpoch: s.brokerEpoch(1)})
		s.run()
		return s.responses[id].(*model.AllocateProducerIDsResponse)
	}
	s.setFault(&callFault{purpose: "set_producer_id_block", act: func(*model.Call) *model.Result { // somebody else takes the block
		s.apply(server.Set(model.ProducerIDBlockPath, model.EncodeProducerIDBlock(model.ProducerIDBlock{Broker: 9, Size: model.ProducerIDBlockSize}), server.AnyVersion))
		return nil
	}})
	if a := ask(); a.Error != model.ErrNone || a.Start != 1000 || a.Len != 1000 {
		t.Errorf("beside another: %+v", a)
	}
	s.apply(server.Set(model.ControllerEpochPath, []byte("7"), server.AnyVersion))
	s.checker.Fault("the epoch was raised by hand")
	if a := ask(); a.Error != model.ErrNone || a.Start != 2000 {
		t.Errorf("behind a raised epoch: %+v", a)
	}
	s.apply(server.Set(model.ProducerIDBlockPath, []byte{}, server.AnyVersion))
	if a := ask(); a.Error != model.ErrUnknownServerError {
		t.Errorf("of empty data: %+v", a)
	}
	s.deleteZnode(model.ProducerIDBlockPath)
	if a := ask(); a.Error != model.ErrUnknownServerError {
		t.Errorf("without the znode: %+v", a)
	}
}

// If a topic znode changes or omits partitions that the controller knows, it
// ignores that.
func TestOnlyNewPartitionsOfATopicZnodeCount(t *testing.T) {
	s := newSimulation(t, nil, 1, 2, 3)
	s.putTopic("orders", []int32{1, 2}, []int32{2, 1})
	s.run()
	mark := len(s.steps)
	s.putZnode(model.TopicPath("orders"), model.EncodeTopic(topicAssignment("orders", []int32{3, 1})))
	s.run()
	v := s.engine.View()
	if a := v.Assignment(orders0); !slices.Equal(a.Replicas, []int32{1, 2}) || v.Partition(model.TP("orders", 1)) == nil || s.requestsSent(mark) > 0 {
		t.Errorf("%+v, %d requests", a, s.requestsSent(mark))
	}
}

// If partitions are added to a topic that waits for its deletion, the controller
// removes them again. Partitions that have a znode stay, with the replicas from the
// controller's memory.
func TestARestoredAssignmentIsThatOfMemory(t *testing.T) {
	s := newSimulation(t, nil, 1, 2)
	s.putTopic("orders", []int32{1, 2}, []int32{2, 1})
	s.run()
	s.killBroker(2)
	s.run()
	s.markForDeletion("orders") // it waits for broker 2
	s.run()
	s.deleteZnode(model.TopicPartitionPath(model.TP("orders", 1)))
	s.putZnode(model.TopicPath("orders"), model.EncodeTopic(topicAssignment("orders", []int32{2, 1}, []int32{2, 1}, []int32{1, 2})))
	s.run()
	data, _, _ := s.readZnode(model.TopicPath("orders"))
	a, _, err := model.DecodeTopic(model.TopicPath("orders"), data)
	if err != nil || len(a.Partitions) != 1 || !slices.Equal(a.Partitions[0].Replicas, []int32{1, 2}) {
		t.Errorf("%+v, %v", a, err)
	}
}

// A reassignment is completed after the answer to AlterPartition, even if the
// proposed ISR is the one that the controller already knows.
func TestAReassignmentIsCompletedAfterTheAnswer(t *testing.T) {
	s := newSimulation(t, nil, 1, 2, 3)
	s.putTopic("orders", []int32{1, 2})
	s.run()
	tp := orders0
	s.send(reassignRequest(tp, []int32{1, 3}))
	s.run()
	mark := len(s.steps)
	s.proposeISR(tp, []int32{1, 2, 3})
	s.run()
	s.wantStepsInOrder(t, mark, "reply", "move replica orders-0@3 NewReplica -> OnlineReplica")

	s.putTopic("payments", []int32{1, 2})
	s.run()
	tp = partition0("payments")
	s.send(reassignRequest(tp, []int32{1, 3}))
	s.run()
	reads := 0
	strike := func(*model.Call) *model.Result { // the read that checks whether it is complete fails
		reads++
		return &model.Result{Code: model.CodeNoAuth}
	}
	s.checker.Fault("a read fails")
	s.setFault(&callFault{purpose: "update_state", act: func(*model.Call) *model.Result {
		s.setFault(&callFault{purpose: "get_state", act: func(*model.Call) *model.Result { // the read of the new record succeeds
			s.setFault(&callFault{purpose: "get_state", act: strike})
			return nil
		}})
		return nil
	}})
	s.proposeISR(tp, []int32{1, 2, 3})
	s.run()
	if v := s.engine.View(); reads != 1 || !v.IsBeingReassigned(tp) || len(v.Leadership(tp).ISR) != 3 {
		t.Fatalf("%d reads failed, reassigning %t, %+v", reads, v.IsBeingReassigned(tp), v.Leadership(tp))
	}
	s.proposeISR(tp, []int32{1, 2, 3}) // nothing to change
	s.run()
	if s.engine.View().IsBeingReassigned(tp) {
		t.Error("an ISR that is known already completes nothing")
	}
}

// The controller takes all steps of its resignation before it deletes /controller.
func TestTheRoleIsUndoneBeforeItIsGivenUp(t *testing.T) {
	s := newSimulation(t, nil, 1)
	engine.LeaveUnsentRequest(s.engine)
	s.checker.Fault("something is left in the own batch")
	mark := len(s.steps)
	s.startBroker(2)
	s.run()
	s.wantStepsInOrder(t, mark, "forcing the controller to resign", "log controller INFO resigned", "delete "+model.ControllerPath)
}

// The error names the kind of request that was left in a batch. LeaderAndIsr comes
// first.
func TestLeftoversAreNamed(t *testing.T) {
	s := newSimulation(t, nil, 1, 2)
	s.checker.Fault("a flush fails")
	s.apply(server.Set(model.BrokerIDPath(2), brokerRegistration(2, model.Endpoint{Listener: "OTHER", Protocol: "PLAINTEXT", Host: "127.0.0.1", Port: 1}, "", nil), server.AnyVersion))
	s.run()
	s.putTopic("a", []int32{2})
	s.run()
	mark := len(s.steps)
	s.putTopic("b", []int32{1})
	s.run()
	if !s.hasStep("LeaderAndIsr changes for brokers [2] might be lost", mark) {
		t.Error("what is left is not named")
	}
}

// If a watched parent znode is deleted, that is no event for its children.
func TestADeletedParentIsNoEvent(t *testing.T) {
	s := newSimulation(t, nil, 1)
	mark := len(s.steps)
	s.apply(server.Delete(model.DeleteTopicsPath, server.AnyVersion))
	s.run()
	if n := s.countEvents("TopicDeletion", mark); n != 0 {
		t.Errorf("%d events", n)
	}
}

// Of all changes to a broker's znode, only new data leads to this event.
func TestOnlyChangedDataModifiesABroker(t *testing.T) {
	s := newSimulation(t, nil, 1)
	mark := len(s.steps)
	for _, kind := range []model.WatchKind{model.NodeCreated, model.NodeDeleted} {
		s.world.Push(&model.WatchFired{Path: model.BrokerIDPath(1), Kind: kind})
		s.run()
	}
	if n := s.countEvents("BrokerModifications", mark); n != 0 {
		t.Errorf("%d events", n)
	}
	s.world.Push(&model.WatchFired{Path: model.BrokerIDPath(1), Kind: model.NodeDataChanged})
	s.run()
	if n := s.countEvents("BrokerModifications", mark); n != 1 {
		t.Errorf("%d events of changed data", n)
	}
}

// UpdateMetadata has the ids of topics.
func TestMetadataCarriesTopicIDs(t *testing.T) {
	s := newSimulation(t, nil, 1)
	s.putTopic("orders", []int32{1})
	s.run()
	id, told := s.engine.View().Topic("orders").ID, 0
	for _, x := range s.world.Sent {
		if r, ok := x.Request.(*model.UpdateMetadataRequest); ok {
			for _, e := range r.Entries {
				if told++; e.TopicID != id || id.IsZero() {
					t.Errorf("entry of topic %v, its id is %v", e.TopicID, id)
				}
			}
		}
	}
	if told == 0 {
		t.Error("no metadata was sent")
	}
}

// If a state was written with a newer controller epoch, the controller
// does not change it, even if the epoch is only one higher. That holds for new leader
// epochs, for changes of the ISR and for elections. The controller does not resign
// because of it.
func TestAStateOfANewerControllerIsLeftAlone(t *testing.T) {
	tp := orders0
	for name, happen := range map[string]func(*simulation){
		"epoch": func(s *simulation) {
			s.send(reassignRequest(tp, []int32{1, 2, 3}))
		},
		"isr":      func(s *simulation) { s.killBroker(2) },
		"election": func(s *simulation) { s.killBroker(1) },
	} {
		s := newSimulation(t, nil, 1, 2, 3)
		s.putTopic("orders", []int32{1, 2})
		s.run()
		data, stat, _ := s.readZnode(model.TopicPartitionStatePath(tp))
		l, _, err := model.DecodePartitionState("", data)
		if err != nil {
			t.Fatal(err)
		}
		l.ControllerEpoch++
		s.apply(server.Set(model.TopicPartitionStatePath(tp), model.EncodePartitionState(l), stat.Version))
		s.checker.Fault("a newer controller wrote")
		happen(s)
		s.run()
		if _, now, _ := s.readZnode(model.TopicPartitionStatePath(tp)); now.Version != stat.Version+1 || !s.engine.IsActive() {
			t.Errorf("%s: the znode's version is %d after %d, active %t", name, now.Version, stat.Version+1, s.engine.IsActive())
		}
	}
}

// If a topic's config can't be read, the controller logs that. Then it also logs
// that it found no leader, since the strategy does not get the record.
func TestAConfigThatCannotBeReadIsSaidTwice(t *testing.T) {
	s := newSimulation(t, nil, 1, 2, 3)
	createTopicsWithDeadISR(s)
	s.checker.Fault("a read fails")
	mark := len(s.steps)
	s.setFault(&callFault{purpose: "get_config", act: func(c *model.Call) *model.Result {
		r := s.world.Perform(c)
		for i := range r.Ops {
			r.Ops[i] = model.OpResult{Code: model.CodeNoAuth}
		}
		return &r
	}})
	s.world.Push(&model.UncleanEnabled{})
	s.run()
	why := s.refusals(orders0, mark)
	if len(why) != 2 || !strings.Contains(why[0], "NOAUTH") || !strings.Contains(why[1], "the leadership record is not available") {
		t.Errorf("%q", why)
	}
}

// After a failover, the controller continues the elections of preferred leaders,
// except for topics that are queued for deletion.
func TestPendingElectionsLeaveOutWhatIsDeleted(t *testing.T) {
	s := newSimulation(t, nil, 1, 2, 3)
	s.putTopic("orders", []int32{1, 2})
	s.putTopic("payments", []int32{1, 2})
	s.run()
	s.bounceBroker(1)
	s.run()
	catchUpAllReplicas(s)
	s.world.Expire()
	s.run()
	s.killBroker(3)
	s.putZnode(model.PreferredReplicaElectionPath, model.EncodePreferredReplicaElection([]model.TopicPartition{orders0, partition0("payments")}))
	s.markForDeletion("payments")
	mark := len(s.steps)
	s.world.Renew()
	s.run()
	if !s.hasStep("resuming preferred replica election for 1 partitions", mark) || s.engine.View().Leadership(orders0).Leader != 1 {
		t.Errorf("leader %d", s.engine.View().Leadership(orders0).Leader)
	}
}

// When a broker dies that has no replicas, or only replicas of
// topics that are being deleted, the others hear of it by an extra UpdateMetadata. If
// there was an election, they know already, and there is no extra one.
func TestADeathIsToldOnce(t *testing.T) {
	s := newSimulation(t, nil, 1, 2, 3)
	s.putTopic("orders", []int32{1})
	s.run()
	mark := len(s.steps)
	s.killBroker(3) // it has no replica
	s.run()
	if n := s.requestsSent(mark); n != 2 {
		t.Errorf("%d requests", n)
	}
	s = newSimulation(t, nil, 1, 2, 3)
	s.putTopic("orders", []int32{1, 2})
	s.run()
	s.killBroker(2)
	s.run()
	s.killBroker(1)
	s.run()
	s.startBroker(2)
	s.run()
	s.setTopicConfig("orders", "unclean.leader.election.enable", "true")
	mark = len(s.steps)
	s.killBroker(3) // this leads to a new attempt, which sees the setting
	s.run()
	if n := s.requestsSent(mark); n != 2 || s.engine.View().Leadership(orders0).Leader != 2 {
		t.Errorf("with an election: %d requests", n)
	}
}

// Even if a check of the preferred leaders fails, it sets the timer for the next
// one.
func TestAFailedCheckOfTheBalancerSetsTheNext(t *testing.T) {
	s := newSimulation(t, func(c *engine.Config) { c.AutoRebalance = true }, 1, 2)
	s.putTopic("orders", []int32{1, 2})
	s.run()
	s.bounceBroker(1) // 2 leads now, and 1 is out of the ISR
	s.run()
	catchUpAllReplicas(s)
	s.checker.Fault("a fence fails")
	s.setFault(&callFault{purpose: "update_state", act: func(c *model.Call) *model.Result {
		return &model.Result{Ops: []model.OpResult{{Check: model.CodeBadVersion, Code: model.CodeRuntimeInconsistency}}}
	}})
	mark := len(s.steps)
	s.world.Push(&model.AlarmRang{Name: "auto-leader-rebalance"})
	s.run()
	if next := s.world.Alarms["auto-leader-rebalance"]; len(s.eventErrors) != 1 || next == 0 || s.stepIndex("set timer", mark) < 0 {
		t.Errorf("failed %v, the next alarm at %d", s.eventErrors, next)
	}
}

// If a topic is queued for deletion and a state znode is missing, the
// controller ignores that without a message. The replica keeps its state.
func TestAMissingStateOfADoomedTopicIsPassedOver(t *testing.T) {
	for _, doomed := range []bool{false, true} {
		s := newSimulation(t, nil, 1, 2)
		s.putTopic("orders", []int32{1, 2})
		s.run()
		s.checker.Fault("a state znode is gone")
		s.deleteZnode(model.TopicPartitionStatePath(orders0))
		mark := len(s.steps)
		if doomed {
			s.markForDeletion("orders")
		} else {
			s.killBroker(2)
		}
		s.run()
		said := s.hasStep("the leader and isr path in ZooKeeper is empty", mark)
		if st := s.engine.View().ReplicaState(model.Replica{TopicPartition: orders0, Broker: 2}); said == doomed || st != model.OnlineReplica {
			t.Errorf("doomed %t: said %t, the replica is in %s", doomed, said, st)
		}
	}
}

// A controlled shutdown ignores partitions with only one replica. It
// does not try to elect a leader for them, and does not report them.
func TestASingleReplicaIsNoPartOfAShutdown(t *testing.T) {
	s := newSimulation(t, nil, 1, 2)
	s.putTopic("orders", []int32{1})
	s.run()
	mark := len(s.steps)
	id := s.send(&model.ControlledShutdown{BrokerID: 1, BrokerEpoch: s.brokerEpoch(1)})
	s.run()
	a := s.responses[id].(*model.ControlledShutdownResponse)
	if a.Error != model.ErrNone || len(a.Remaining) > 0 || s.stepIndex("elect", mark) >= 0 || s.requestsSent(mark) > 0 {
		t.Errorf("%+v, %d requests", a, s.requestsSent(mark))
	}
}

// All partitions that prefer a broker count, even those without a leader. Here 1 of
// 2 has another leader.
func TestTheBalancerCountsWhatHasNoLeader(t *testing.T) {
	for percentage, moves := range map[int]bool{60: false, 40: true} {
		s := newSimulation(t, func(c *engine.Config) { c.ImbalancePercentage = percentage }, 1, 2)
		s.putTopic("orders", []int32{1, 2})
		s.run()
		s.bounceBroker(1) // 2 leads now, and 1 is out of the ISR
		s.run()
		catchUpAllReplicas(s)
		s.setFault(&callFault{purpose: "create_state", act: func(c *model.Call) *model.Result {
			r := model.Result{}
			for range c.Ops {
				r.Ops = append(r.Ops, model.OpResult{Code: model.CodeNoAuth})
			}
			return &r
		}})
		s.checker.Fault("a state cannot be created")
		s.putTopic("never", []int32{1})
		s.run()
		if s.engine.View().Leadership(partition0("never")) != nil {
			t.Fatal("it has a leader")
		}
		s.world.Push(&model.AlarmRang{Name: "auto-leader-rebalance"})
		s.run()
		if got := s.engine.View().Leadership(orders0).Leader == 1; got != moves {
			t.Errorf("at %d%%: moved %t", percentage, got)
		}
	}
}

// The controller retries failed deletions before it starts new ones.
func TestRetriesComeBeforeStarts(t *testing.T) {
	s := newSimulation(t, nil, 1, 3)
	s.putTopic("a", []int32{3})
	s.putTopic("b", []int32{1})
	s.run()
	s.killBroker(3)
	s.run()
	s.markForDeletion("a")
	s.run()
	mark := len(s.steps)
	s.markForDeletion("b")
	s.run()
	s.wantStepsInOrder(t, mark, "move replica a-0@3 ReplicaDeletionIneligible -> OfflineReplica", "move partition b-0 OnlinePartition -> OfflinePartition", "move replica b-0@1 OnlineReplica -> OfflineReplica")
}

// The topic's znodes are deleted first, then its config, and the marker last.
func TestTheMarkerGoesLast(t *testing.T) {
	s := newSimulation(t, nil, 1)
	s.putTopic("orders", []int32{1})
	s.setTopicConfig("orders", "retention.ms", "1000")
	s.run()
	mark := len(s.steps)
	s.markForDeletion("orders")
	s.run()
	s.wantStepsInOrder(t, mark, "delete "+model.TopicPartitionStatePath(orders0), "delete "+model.TopicConfigPath("orders"), "delete "+model.DeleteTopicPath("orders"))
}

// It is no error if somebody else creates a parent znode in the meantime. A client
// that does not want to wait gets a timeout.
func TestAParentMadeInBetweenIsFine(t *testing.T) {
	s := newSimulation(t, nil, 1)
	parent := model.ParentPath(model.TopicConfigPath("orders"))
	s.deleteZnode(parent)
	made := false
	var again func(c *model.Call) *model.Result
	again = func(c *model.Call) *model.Result {
		if made = c.Ops[0].Path == parent; made {
			s.putZnode(parent, nil)
		} else {
			s.setFault(&callFault{purpose: "create_config", act: again})
		}
		return nil
	}
	s.setFault(&callFault{purpose: "create_config", act: again})
	id := s.send(&model.CreateTopics{Topics: []model.NewTopic{{Topic: "orders", Partitions: 1, ReplicationFactor: 1}}})
	s.run()
	if a, ok := s.responses[id].(*model.CreateTopicsResponse); !made || !ok || a.Topics[0].Error != model.ErrRequestTimedOut || !s.exists(model.TopicConfigPath("orders")) {
		t.Errorf("made %t, %+v", made, s.responses[id])
	}
}
