package shadow

import (
	"slices"
	"strings"
	"testing"

	"kstate/engine"
	"kstate/internal/zk/server"
	"kstate/model"
)

// plant writes a state znode as some controller may.
func (s *scene) plant(topic string, leader, epoch int32, isr ...int32) {
	s.t.Helper()
	s.set(model.TopicPartitionStatePath(model.TP(topic, 0)), model.EncodePartitionState(model.LeaderIsrAndControllerEpoch{
		LeaderAndIsr: model.LeaderAndIsr{Leader: leader, LeaderEpoch: epoch, ISR: isr}, ControllerEpoch: s.tr.epoch}))
}

// Another leader than the expected one is taken over, and the subject marked.
func TestAnotherLeaderIsAdopted(t *testing.T) {
	s := newScene(t, nil, 1, 2, 3)
	s.topic("t", []int32{2, 3, 1})
	s.attach()
	s.stopped = true
	s.kill(2)
	s.plant("t", 1, 1, 1, 3)
	s.pass(3_000)
	if d := s.updates.Divergences; len(d) != 1 || d[0].Subject != "t-0" || d[0].Text != "expected leader 3, ISR 3,1, leader epoch 1, but it wrote leader 1, ISR 1,3, leader epoch 1" {
		t.Fatalf("divergences %v", d)
	}
	if l := s.tr.run.engine.View().Leadership(model.TP("t", 0)); l.Leader != 1 {
		t.Errorf("the tracker has %v", l)
	}
	if !s.marks("t-0 OfflinePartition>OnlinePartition") {
		t.Error("a transition of a diverged partition is told as seen")
	}
	if st := s.tr.status(); !st.Following || len(st.Diverged) != 1 {
		t.Errorf("status %+v", st)
	}
}

// The topic of a deletion that waited is taken away by hand.
func TestATopicThatGoes(t *testing.T) {
	s := newScene(t, nil, 1, 2)
	s.topic("t", []int32{1, 2})
	s.attach()
	s.step("broker 2 dies", func() { s.kill(2) })
	s.step("the deletion is waiting", func() { s.create(model.DeleteTopicPath("t"), nil) })
	s.told, s.did = nil, nil
	s.stopped = true
	tp := model.TP("t", 0)
	for _, path := range []string{model.TopicPartitionStatePath(tp), model.TopicPartitionPath(tp), model.TopicPath("t") + "/partitions", model.TopicPath("t"), model.DeleteTopicPath("t")} {
		s.remove(path)
	}
	s.pass(3_000)
	if len(s.told) > 0 {
		t.Errorf("broker 2 still has its replica, and the controller has done nothing, but told: %v", s.told)
	}
	if s.tr.run.engine.View().KnowsTopic("t") {
		t.Error("the topic is remembered")
	}
}

func TestUncleanElectionSwitchedOn(t *testing.T) {
	s := newScene(t, nil, 1, 2, 3)
	s.topic("t", []int32{1, 2})
	s.attach()
	s.step("broker 2 dies", func() { s.kill(2) })
	s.step("broker 1 dies", func() { s.kill(1) })
	s.step("broker 2 returns", func() { s.start(2) })
	s.step("the topic allows unclean elections", func() {
		s.create(model.TopicConfigPath("t"), model.EncodeConfig(map[string]string{model.UncleanSetting: "true"}))
		s.world.Push(&model.UncleanEnabled{Topic: "t"}) // as the controller's broker learns of it
	})
}

// What is set for all brokers does not matter where the controller's broker has its own
// value.
func TestTheControllersOwnSettingWins(t *testing.T) {
	s := newScene(t, nil, 1, 2)
	s.attach()
	unclean := func() string { return s.tr.run.engine.Config().BrokerConfig[model.UncleanSetting] }
	put := func(path, value string) {
		s.create(path, model.EncodeConfig(map[string]string{model.UncleanSetting: value}))
		s.pass(5_000)
	}
	put(model.BrokerConfigPath(s.tr.run.engine.Config().ID), "false")
	put(model.BrokerDefaultConfigPath(), "true")
	if unclean() == "true" {
		t.Error("the value for all brokers wins")
	}
	s.remove(model.BrokerConfigPath(s.tr.run.engine.Config().ID))
	s.pass(5_000)
	if unclean() != "true" {
		t.Error("the value for all brokers is ignored")
	}
	s.remove(model.BrokerDefaultConfigPath())
	s.pass(5_000)
	if unclean() == "true" {
		t.Error("the value is still there after it was removed")
	}
}

// A tree on which no controller starts is not followed, and why is said; when it
// is repaired, following goes on.
func TestATreeOnWhichNoControllerStarts(t *testing.T) {
	s := newScene(t, nil, 1, 2)
	s.topic("t", []int32{1, 2})
	s.run()
	s.stopped = true
	s.create(model.BrokerIDsPath+"/nobody", nil)
	s.stopped = false
	if c := s.store.Watch(s, "/"); c != server.OK {
		t.Fatal(c)
	}
	s.store.Walk("/", func(path string, _ []byte, _ server.Stat) bool {
		s.paths = append(s.paths, path)
		return true
	})
	s.see()
	s.tr.feed([]Update{{Mark: Synced}}, s.now)
	s.pass(500)
	if st := s.tr.status(); st.Following || !strings.Contains(st.Why, "nobody") {
		t.Fatalf("status %+v", st)
	}
	if len(s.updates.Notices) != 1 || s.updates.Notices[0].Level != model.Warn {
		t.Errorf("notices %v", s.updates.Notices)
	}
	s.remove(model.BrokerIDsPath + "/nobody")
	s.pass(20_000)
	if st := s.tr.status(); !st.Following {
		t.Errorf("status %+v, notices %v", st, s.updates.Notices)
	}
}

// The marker is dropped so late that the deletion was expected already.
func TestALateRefusal(t *testing.T) {
	s := newScene(t, func(c *engine.Config) { c.DeleteTopicEnable = false }, 1, 2)
	s.topic("t", []int32{1, 2})
	s.attach()
	s.stopped = true
	s.create(model.DeleteTopicPath("t"), nil)
	s.pass(1_000)
	s.stopped = false
	s.pass(20_000)
	if len(s.told) > 0 || s.tr.run.engine.View().IsQueued("t") {
		t.Errorf("told %v, queued %v", s.told, s.tr.run.engine.View().IsQueued("t"))
	}
	if !slices.ContainsFunc(s.updates.Notices, func(n Notice) bool { return strings.Contains(n.Text, "delete.topic.enable") }) {
		t.Errorf("notices %v, divergences %v", s.updates.Notices, s.updates.Divergences)
	}
}

// A broker dies while replicas are being deleted on it: its answer is not
// assumed any more.
func TestABrokerDiesWhileItDeletes(t *testing.T) {
	s := newScene(t, nil, 1, 2)
	s.topic("t", []int32{1, 2})
	s.attach()
	s.mute[2] = true
	s.create(model.DeleteTopicPath("t"), nil)
	s.pass(1_000)
	s.kill(2)
	s.pass(2_000)
	if got := s.tr.status().Deleting["t"]; got[model.OfflineReplica] != 1 || got[model.ReplicaDeletionSuccessful] != 1 {
		t.Errorf("replicas by state: %v; told %v, did %v", got, set(s.told), set(s.did))
	}
	s.mute[2] = false
	s.start(2)
	s.pass(3_000)
	if did, told := set(s.did), set(s.told); !slices.Equal(did, told) {
		t.Errorf("the controller did %s, the tracker told %s", missing(did, told), missing(told, did))
	}
}

// Somebody removes a request at once, which looks as if the controller deleted no topics. The
// next deletion shows that it does, and is followed.
func TestARequestThatSomebodyRemoved(t *testing.T) {
	s := newScene(t, nil, 1, 2)
	s.topic("t", []int32{1, 2})
	s.topic("u", []int32{1, 2})
	s.attach()
	s.stopped = true
	s.create(model.DeleteTopicPath("t"), nil)
	s.see()
	s.remove(model.DeleteTopicPath("t"))
	s.see()
	s.stopped = false
	s.pass(15_000)
	if !s.tr.assumptions.deletionDisabled {
		t.Fatal("the request was not missed")
	}
	s.create(model.DeleteTopicPath("u"), nil)
	s.pass(20_000)
	s.step("the deletion after it", func() { s.create(model.DeleteTopicPath("t"), nil) })
}

// The tree does not show whether a deletion that waits has begun. So whatever the controller writes for
// that topic later is no surprise.
func TestADeletionFromBeforeIsNoSurprise(t *testing.T) {
	s := newScene(t, nil, 1, 2, 3)
	s.topic("t", []int32{1, 2, 3}, []int32{2, 3, 1})
	s.kill(2)
	s.kill(3)
	s.run()
	s.create(model.DeleteTopicPath("t"), nil)
	s.run()
	s.attach()
	s.start(2)
	s.pass(20_000)
	if st := s.tr.status(); len(st.Diverged) > 0 || !st.Following {
		t.Errorf("status %+v", st)
	}
}

// Writes that were due when the controller went are not waited for, and nobody is blamed for them.
func TestAControllerGoesInTheMiddleOfItsWork(t *testing.T) {
	s := newScene(t, nil, 1, 2)
	s.topic("a", []int32{1, 2})
	s.topic("b", []int32{1, 2})
	s.attach()
	s.stopped = true
	s.grow("a", 2, 1)
	s.pass(500)
	s.grow("b", 2, 1)
	s.create(model.TopicPartitionPath(model.TP("b", 1)), nil)
	s.world.Expire()
	s.pass(1_500)
	if st := s.tr.status(); st.Following || len(s.updates.Divergences) > 0 {
		t.Errorf("status %+v, divergences %v", st, s.updates.Divergences)
	}
}

func (s *scene) growAndDeleteDuringATakeover(topic string) {
	s.world.Expire()
	s.pass(500)
	s.stopsAt = func() bool { return s.exists(model.ControllerPath) }
	s.world.Renew()
	s.pass(500)
	s.grow(topic, 2, 1)
	s.pass(200)
	s.create(model.DeleteTopicPath(topic), nil)
	s.pass(200)
	s.stopsAt = nil
}

// A new controller reads the cluster some time after its election. If a topic has grown and is to be
// deleted by then, it never creates the new partitions.
func TestATopicGrowsAndIsDeletedDuringATakeover(t *testing.T) {
	for name, blind := range map[string]bool{"each step is read": false, "only the end is read": true} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t, nil, 1, 2, 3)
			s.topic("t", []int32{1, 2})
			s.topic("u", []int32{3, 2})
			s.attach()
			s.growAndDeleteDuringATakeover("t")
			s.blind = blind
			s.pass(2_000)
			if s.exists(model.TopicPath("t")) {
				t.Fatal("the topic is still there")
			}
			if s.tr.changes.head() != nil {
				t.Errorf("the tracker is behind: %v", s.tr)
			}
			if s.pass(20_000); len(s.updates.Divergences) > 0 {
				t.Errorf("divergences %v", s.updates.Divergences)
			}
			s.step("broker 3 dies", func() { s.kill(3) })
		})
	}
}

// The same, but the deletion waits for a broker, so the topic stays.
func TestATopicGrowsAndItsDeletionWaits(t *testing.T) {
	s := newScene(t, nil, 1, 2, 3)
	s.topic("t", []int32{1, 3})
	s.topic("u", []int32{1, 2})
	s.attach()
	s.step("broker 3 dies", func() { s.kill(3) })
	s.growAndDeleteDuringATakeover("t")
	s.pass(20_000)
	if st := s.tr.status(); len(s.updates.Divergences) > 0 || !st.Following || !s.tr.run.engine.View().IsQueued("t") {
		t.Errorf("status %+v, divergences %v", st, s.updates.Divergences)
	}
	s.step("broker 2 dies", func() { s.kill(2) })
}

// However often the engine has failed to start, a repair is followed at once, and the controller is not
// expected to resign with the engine.
func TestARepairIsFollowedAtOnce(t *testing.T) {
	s := newScene(t, nil, 1, 2)
	s.topic("t", []int32{1, 2})
	s.topic("u", []int32{1, 2})
	s.attach()
	s.stopped = true
	whole, _, _ := s.store.Get(model.TopicPath("t"))
	s.set(model.TopicPath("t"), []byte(`{"version":3,"topic_id":"x!","partitions":{"0":[1,2]}}`))
	s.pass(1_000)
	s.tr.stopEngine()
	s.updates, s.tr.restarts.backoff = Output{}, maxRestartMillis
	s.tr.startEngine(reportTakeover)
	s.pass(1_000)
	if st := s.tr.status(); st.Following || !strings.Contains(st.Why, "topic_id") {
		t.Errorf("status %+v", st)
	}
	s.set(model.TopicPath("t"), whole)
	s.pass(10_000)
	if st := s.tr.status(); !st.Following || len(s.updates.Divergences) > 0 {
		t.Errorf("status %+v, divergences %v", st, s.updates.Divergences)
	}
}

// The cause of a long pause may have gone while the tree was read anew.
func TestANewPictureEndsTheWait(t *testing.T) {
	s := newScene(t, nil, 1, 2)
	s.topic("t", []int32{1, 2})
	s.attach()
	s.tr.restarts.backoff = maxRestartMillis
	s.tr.stopFailedEngine()
	s.tr.feed([]Update{{Mark: Lost}, {Mark: Synced}}, s.now)
	if st := s.tr.status(); st.Why != whyCatchingUp {
		t.Errorf("status %+v", st)
	}
	s.pass(2_000)
	if st := s.tr.status(); !st.Following {
		t.Errorf("status %+v", st)
	}
}
