package shadow

import (
	"slices"
	"strings"
	"testing"

	"kstate/engine"
	"kstate/model"
)

// tour is the course of the recorded tour, with all that can happen on a cluster
// and no part of it visible but the tree.
func tour(s *scene) {
	s.step("topics are created", func() {
		s.topic("orders", []int32{1, 2, 3}, []int32{2, 3, 1}, []int32{3, 1, 2})
		s.pass(100)
		s.topic("clicks", []int32{1, 2}, []int32{2, 1})
		s.create(model.TopicConfigPath("unclean"), model.EncodeConfig(map[string]string{model.UncleanSetting: "true"}))
		s.topic("unclean", []int32{2, 3})
	})
	s.step("broker 2 dies", func() { s.kill(2) })
	s.step("orders is deleted", func() { s.create(model.DeleteTopicPath("orders"), nil) })
	s.step("broker 2 returns", func() {
		s.start(2)
		s.pass(200)
		s.propose("clicks", 0, 1, 2)
		s.propose("clicks", 1, 1, 2)
		s.propose("unclean", 0, 3, 2)
	})
	s.step("preferred election by the znode", func() {
		s.create(model.PreferredReplicaElectionPath, model.EncodePreferredReplicaElection([]model.TopicPartition{model.TP("clicks", 0), model.TP("clicks", 1), model.TP("unclean", 0)}))
	})
	s.step("reassignment by the znode", func() {
		s.create(model.ReassignPartitionsPath, model.EncodeReassignPartitions([]model.PartitionReassignment{{TopicPartition: model.TP("clicks", 0), Replicas: []int32{2, 3}}}))
		s.pass(300)
		s.propose("clicks", 0, 1, 2, 3)
	})
	if !s.marks("clicks-0@1 OfflineReplica>ReplicaDeletionStarted") {
		s.t.Error("a request to a broker counts as seen")
	}
	s.step("broker 3 dies", func() { s.kill(3) })
	s.step("broker 2 dies too", func() { s.kill(2) })
	s.step("broker 3 returns", func() { s.start(3) })
	s.step("broker 2 returns again", func() {
		s.start(2)
		s.pass(300)
		s.propose("clicks", 0, 2, 3)
		s.propose("clicks", 1, 1, 2)
		s.propose("unclean", 0, 3, 2)
	})
	s.step("broker 3 shuts down", func() {
		s.shutDown(3)
		s.pass(500)
		s.kill(3)
	})
}

func TestTheTourIsFollowed(t *testing.T) {
	s := newScene(t, nil, 1, 2, 3)
	s.attach()
	tour(s)
}

// The mirror may read a znode only when it has been written again: what was in
// between is never seen.
func TestTheTourIsFollowedBehindASlowMirror(t *testing.T) {
	s := newScene(t, nil, 1, 2, 3)
	s.attach()
	s.blind = true
	tour(s)
}

func TestRequestsOverTheWireAreFollowed(t *testing.T) {
	s := newScene(t, nil, 1, 2, 3)
	s.topic("t", []int32{1, 2}, []int32{2, 3})
	s.topic("u", []int32{2}, []int32{3, 1})
	s.attach()
	s.step("a partition is added", func() { s.grow("t", 3, 1) })
	s.step("broker 1 shuts down", func() { s.shutDown(1) })
	s.step("broker 1 is gone", func() { s.kill(1) })
	s.step("broker 1 is back", func() {
		s.start(1)
		s.pass(200)
		s.propose("t", 0, 2, 1)
		s.propose("u", 1, 3, 1)
		s.propose("t", 2, 3, 1)
	})
	s.step("preferred election", func() {
		s.ask(&model.ElectLeaders{Type: model.PreferredElection, Partitions: []model.TopicPartition{model.TP("t", 0)}})
	})
	s.step("reassignment", func() {
		s.ask(&model.AlterPartitionReassignments{Partitions: []model.ReassignmentTarget{{TopicPartition: model.TP("t", 1), Target: []int32{1, 3}}}})
		s.pass(200)
		s.propose("t", 1, 2, 3, 1)
	})
	s.step("reassignment is cancelled", func() {
		s.ask(&model.AlterPartitionReassignments{Partitions: []model.ReassignmentTarget{{TopicPartition: model.TP("t", 0), Target: []int32{1, 3}}}})
		s.pass(200)
		s.ask(&model.AlterPartitionReassignments{Partitions: []model.ReassignmentTarget{{TopicPartition: model.TP("t", 0), Cancel: true}}})
	})
	s.step("the only replica dies", func() { s.kill(2) })
	s.propose("u", 1, 3)
	s.step("broker 3 dies", func() { s.kill(3) })
	s.step("unclean election", func() {
		s.ask(&model.ElectLeaders{Type: model.UncleanElection, Partitions: []model.TopicPartition{model.TP("u", 1)}})
	})
}

func TestReordersAreNoDivergence(t *testing.T) {
	reorderAndFollow(t, 1)
	reorderAndFollow(t, 3)
}

func reorderAndFollow(t *testing.T, partitions int32) {
	s := newScene(t, nil, 1, 2)
	s.topic("t", []int32{1, 2}, []int32{1, 2}, []int32{1, 2})
	s.attach()
	s.blind = true
	var list []model.PartitionReassignment
	for n := range partitions {
		list = append(list, model.PartitionReassignment{TopicPartition: model.TP("t", n), Replicas: []int32{2, 1}})
	}
	s.create(model.ReassignPartitionsPath, model.EncodeReassignPartitions(list))
	s.pass(resumeAfterReorderMillis / 2)
	if st := s.tr.status(); st.Following || st.Why != "it is reordering replicas" {
		t.Errorf("%+v", st)
	}
	s.pass(2 * resumeAfterReorderMillis)
	if st := s.tr.status(); !st.Following || len(st.Diverged) > 0 {
		t.Errorf("%+v", st)
	}
	s.step("broker 1 dies", func() { s.kill(1) })
}

func TestADeletionIsInferred(t *testing.T) {
	s := newScene(t, nil, 1, 2, 3)
	s.topic("t", []int32{1, 2}, []int32{2, 3})
	s.attach()
	s.step("it is deleted", func() { s.create(model.DeleteTopicPath("t"), nil) })
	for text, want := range map[string]bool{
		"t-0 OnlinePartition>OfflinePartition":                   true,
		"t-0@1 OnlineReplica>OfflineReplica":                     false,
		"t-0@1 OfflineReplica>ReplicaDeletionStarted":            true,
		"t-0@1 ReplicaDeletionStarted>ReplicaDeletionSuccessful": true,
		"t-1@3 ReplicaDeletionSuccessful>NonExistentReplica":     true,
	} {
		if s.marks(text) != want {
			t.Errorf("%s: inferred %v, want %v", text, !want, want)
		}
	}
}

// A broker that does not answer is taken to have answered, but not for ever.
func TestAnAssumedAnswerIsTakenBack(t *testing.T) {
	s := newScene(t, nil, 1, 2)
	s.topic("t", []int32{1, 2})
	s.attach()
	s.mute[2] = true
	s.create(model.DeleteTopicPath("t"), nil)
	s.pass(10_000)
	if len(s.updates.Notices) > 0 || s.marked["t-0@2 ReplicaDeletionStarted>ReplicaDeletionSuccessful"] {
		t.Errorf("too soon: %v, told %v", s.updates.Notices, s.told)
	}
	s.pass(10_000)
	if len(s.updates.Divergences) > 0 || len(s.updates.Notices) != 1 || !strings.Contains(s.updates.Notices[0].Text, "deletion of t,") {
		t.Errorf("not taken back: %v, %v", s.updates.Notices, s.updates.Divergences)
	}
	s.pass(10_000)
	if counts := s.tr.status().Deleting["t"]; counts[model.ReplicaDeletionStarted] != 2 {
		t.Errorf("replicas by state: %v", counts)
	}
	s.did, s.told = nil, nil
	s.mute[2] = false
	v := s.real.View()
	s.world.Push(&model.Responded{Broker: 2, Request: &model.StopReplicaRequest{Callback: true, Entries: []model.StopReplicaEntry{{TopicPartition: model.TP("t", 0), Delete: true}}},
		Response: model.ControlResponse{Partitions: []model.PartitionError{{TopicPartition: model.TP("t", 0)}}}})
	_ = v
	s.pass(2_000)
	for _, b := range []string{"1", "2"} {
		s.marks("t-0@" + b + " ReplicaDeletionStarted>ReplicaDeletionSuccessful")
		s.marks("t-0@" + b + " ReplicaDeletionSuccessful>NonExistentReplica")
	}
}

// A controller that does something else is believed.
func TestADivergenceIsAdopted(t *testing.T) {
	s := newScene(t, func(c *engine.Config) { c.BrokerConfig = map[string]string{model.UncleanSetting: "true"} }, 1, 2)
	s.topic("t", []int32{1, 2})
	s.attach()
	s.step("broker 2 dies", func() { s.kill(2) })
	s.did, s.told, s.updates = nil, nil, Output{}
	// The tracker's engine does not know that unclean election is on.
	s.kill(1)
	s.pass(300)
	s.start(2)
	s.pass(20_000)
	if p := s.tr.run.engine.View().Partition(model.TP("t", 0)); p.State != model.OnlinePartition || p.Leadership.Leader != 2 {
		t.Errorf("the tracker has %v, %v; divergences %v", p.State, p.Leadership, s.updates.Divergences)
	}
}

// Somebody writes a state znode that no controller would write.
func TestAPlantedDivergence(t *testing.T) {
	s := newScene(t, nil, 1, 2, 3)
	s.topic("t", []int32{1, 2, 3})
	s.attach()
	path := model.TopicPartitionStatePath(model.TP("t", 0))
	s.set(path, model.EncodePartitionState(model.LeaderIsrAndControllerEpoch{LeaderAndIsr: model.LeaderAndIsr{Leader: 3, LeaderEpoch: 7, ISR: []int32{1, 2, 3}}, ControllerEpoch: 1}))
	s.pass(12_000)
	if len(s.updates.Divergences) == 0 || s.updates.Divergences[0].Subject != "t-0" {
		t.Errorf("divergences %v", s.updates.Divergences)
	}
	if l := s.tr.run.engine.View().Leadership(model.TP("t", 0)); l.Leader != 3 || l.LeaderEpoch != 7 {
		t.Errorf("the tracker has %v", l)
	}
	if st := s.tr.status(); !st.Following || len(st.Diverged) != 1 {
		t.Errorf("status %+v", st)
	}
}

// A controller that does nothing is waited for, then its event is given up and
// not told; when it wakes, it is followed again.
func TestASilentControllerIsWaitedFor(t *testing.T) {
	for name, suspect := range map[string]bool{"suspected": true, "not suspected": false} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t, nil, 1, 2)
			s.topic("t", []int32{1, 2})
			s.attach()
			s.stopped = true
			s.kill(1)
			s.pass(4_000)
			s.tr.unresponsive = suspect
			s.pass(21_000)
			if len(s.told) > 0 {
				t.Errorf("told although nothing happened: %v", s.told)
			}
			s.stopped, s.tr.unresponsive = false, false
			s.pass(8_000)
			if l := s.tr.run.engine.View(); l.PartitionState(model.TP("t", 0)) != model.OnlinePartition || l.Leadership(model.TP("t", 0)).Leader != 2 {
				t.Errorf("after it woke: %v", l.Leadership(model.TP("t", 0)))
			}
			if suspect {
				s.marks("t-0 OfflinePartition>OnlinePartition")
				s.marks("t-0@1 OnlineReplica>OfflineReplica")
			}
		})
	}
}

// A new controller's takeover is told, and the old one's term is over.
func TestANewTermIsFollowed(t *testing.T) {
	s := newScene(t, nil, 1, 2, 3)
	s.topic("t", []int32{2, 3}, []int32{3, 1})
	s.attach()
	old := s.tr.epoch
	s.step("another term", func() {
		s.world.Expire()
		s.kill(3)
		s.run()
		s.pass(500)
		s.world.Renew()
	})
	if s.tr.epoch != old+1 {
		t.Errorf("follows term %d after %d", s.tr.epoch, old)
	}
}

// A controller with delete.topic.enable=false drops the marker.
func TestADroppedMarker(t *testing.T) {
	s := newScene(t, func(c *engine.Config) { c.DeleteTopicEnable = false }, 1, 2)
	s.topic("t", []int32{1, 2})
	s.attach()
	for range 2 {
		s.create(model.DeleteTopicPath("t"), nil)
		s.pass(15_000)
	}
	if len(s.told) > 0 || len(s.updates.Divergences) > 0 || s.tr.run.engine.View().IsQueued("t") {
		t.Errorf("told %v, diverged %v", s.told, s.updates.Divergences)
	}
}

// Changes that were missed begin a new picture.
func TestALostConnectionBeginsAnew(t *testing.T) {
	s := newScene(t, nil, 1, 2)
	s.topic("t", []int32{1, 2})
	s.attach()
	s.tr.feed([]Update{{Mark: Lost}}, s.now)
	s.advance()
	if st := s.tr.status(); st.Following {
		t.Error("follows although changes are missed")
	}
	s.kill(2)
	s.run()
	s.tr.feed([]Update{{Mark: Synced}}, s.now)
	s.pass(1_000)
	if st := s.tr.status(); !st.Following || s.tr.run.engine.View().IsLive(2) {
		t.Errorf("status %+v", st)
	}
	if len(s.told) > 0 {
		t.Errorf("told of what was missed: %v", s.told)
	}
	s.step("broker 2 returns", func() { s.start(2) })
}

// A topic without partitions is being deleted when the shadow starts, and is created again.
func TestATopicIsCreatedAgain(t *testing.T) {
	s := newScene(t, nil, 1, 2, 3)
	s.topic("t", []int32{1, 2}, []int32{2, 3})
	s.create(model.TopicPath("e"), []byte(`{"version":2,"partitions":{}}`))
	s.run()
	s.stopped = true
	s.create(model.DeleteTopicPath("e"), nil)
	s.attach()
	s.stopped = false
	s.pass(5000)
	s.step("a topic of that name is created again", func() { s.topic("e", []int32{1, 2}) })
	s.step("broker 1 dies", func() { s.kill(1) })
}

func TestATakeoverOfALargeClusterLeavesOutWhatStaysOnline(t *testing.T) {
	s := newScene(t, nil, 1, 2, 3)
	s.topic("a", []int32{1, 2})
	s.topic("t", []int32{2, 3}, []int32{3, 1})
	s.attach()
	s.tr.maxListedReplicas = 1
	s.world.Expire()
	s.kill(3)
	s.run()
	s.pass(500)
	s.late = true // so the view is ahead of the engine that starts
	s.world.Renew()
	s.run()
	s.grow("a", 2, 1)
	s.run()
	s.late = false
	s.pass(2_000)
	want := slices.DeleteFunc(set(s.did), func(move string) bool { return strings.HasSuffix(move, "OnlineReplica>OnlineReplica") })
	if told := set(s.told); !slices.Equal(told, want) || len(want) == 0 || len(s.updates.Divergences) > 0 {
		t.Errorf("it told %v, want %v; divergences %v", told, want, s.updates.Divergences)
	}
	if !slices.ContainsFunc(s.updates.Notices, func(n Notice) bool { return strings.Contains(n.Text, "leave out the replicas that stay online") }) {
		t.Errorf("notices: %v", s.updates.Notices)
	}
	if a := model.TP("a", 0); s.tr.run.engine.View().Leadership(a).String() != s.real.View().Leadership(a).String() {
		t.Errorf("it remembers %s", s.tr.run.engine.View().Leadership(a))
	}
}

func TestAnElectionOfManyPartitionsIsOneEvent(t *testing.T) {
	s := newScene(t, nil, 1, 2)
	s.topic("t", []int32{1, 2}, []int32{1, 2}, []int32{1, 2})
	s.attach()
	s.step("broker 1 dies", func() { s.kill(1) })
	request := &model.ElectLeaders{Type: model.PreferredElection}
	s.step("broker 1 is back", func() {
		s.start(1)
		s.pass(200)
		for n := range int32(3) {
			s.propose("t", n, 2, 1)
			request.Partitions = append(request.Partitions, model.TP("t", n))
		}
	})
	s.step("preferred election", func() { s.ask(request) })
	events := 0
	for _, r := range s.updates.Records {
		if _, begins := r.Step.(*model.Begin); begins {
			events++
		}
	}
	if events != 1 {
		t.Errorf("the election was reported as %d events", events)
	}
}
