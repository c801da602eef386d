package shadow

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/engine"
	"kstate/internal/zk/server"
	"kstate/model"
)

// newOldScene has the znodes of a release before 2.4, with the topics a on brokers 1,2 and b on 2,1. Its controller
// is stopped: the test writes what such a release would.
func newOldScene(t *testing.T) *scene {
	s := newScene(t, func(c *engine.Config) { c.IBP = model.IBP_2_2_IV1 }, 1, 2, 3)
	s.create(model.TopicPath("a"), oldTopic("1,2"))
	s.create(model.TopicPath("b"), oldTopic("2,1"))
	s.run()
	s.stopped = true
	s.remove(model.FeaturePath)
	s.set(model.ControllerPath, []byte(oldController))
	for _, b := range s.real.View().Brokers() {
		s.set(model.BrokerIDPath(b.ID), model.EncodeBroker(&b, 4, -1, 1))
	}
	s.attach()
	return s
}

const oldController = `{"version":1,"brokerid":3,"timestamp":"1"}`

func oldTopic(replicas string) []byte {
	return []byte(`{"version":1,"partitions":{"0":[` + replicas + `]}}`)
}

// electByHand makes broker 3 the controller, in two writes as before Kafka 2.1.
func (s *scene) electByHand() {
	s.remove(model.ControllerPath)
	s.see()
	session, _ := s.store.CreateSession(time.Hour)
	s.store.Apply(session, server.Create(model.ControllerPath, []byte(oldController), server.Ephemeral))
	s.set(model.ControllerEpochPath, model.EncodeControllerEpoch(s.tr.epoch+1))
	s.pass(200)
}

// said reports whether a record or a notice contains some words.
func (s *scene) said(words string) bool {
	text := fmt.Sprint(s.updates.Notices)
	for _, r := range s.updates.Records {
		text += fmt.Sprintf("%#v\n", r.Step)
	}
	return strings.Contains(text, words)
}

// wantPartitionMoves checks all transitions of partitions that were reported, and that the tracker is well.
func (s *scene) wantPartitionMoves(want ...string) {
	s.t.Helper()
	got := slices.DeleteFunc(slices.Clone(s.told), func(text string) bool { return strings.Contains(text, "@") })
	if !slices.Equal(got, want) {
		s.t.Errorf("told %q, want %q", got, want)
	}
	if st := s.tr.status(); !st.Following || len(st.Diverged) > 0 || s.said("NOAUTH") || s.said("cannot follow") {
		s.t.Errorf("status %+v, news %v", st, s.updates)
	}
}

func (s *scene) wantNoEventLost() {
	s.t.Helper()
	if s.said("which it did not write") {
		s.t.Errorf("an event was given up: %v", s.updates.Records)
	}
}

func TestOldTakeoverWritesNothing(t *testing.T) {
	s := newOldScene(t)
	s.create(model.IsrChangeNotificationPath+"/isr_change_0000000001", model.EncodeIsrChange(nil))
	s.electByHand()
	s.pass(20_000)
	s.wantPartitionMoves()
	s.wantNoEventLost()
	if !s.marks("a-0@1 OnlineReplica>OnlineReplica") || s.said("write_feature") || s.said("delete_notifications") {
		t.Errorf("records %v", s.updates.Records)
	}
}

func TestOldTakeoverOnlyElects(t *testing.T) {
	for _, upgrading := range []bool{false, true} {
		t.Run(fmt.Sprint("upgrading=", upgrading), func(t *testing.T) {
			s := newOldScene(t)
			if upgrading {
				s.set(model.TopicPath("b"), []byte(`{"version":2,"partitions":{"0":[2,1]},"adding_replicas":{},"removing_replicas":{}}`))
			}
			s.kill(1)
			s.electByHand()
			s.plant("a", 2, 1, 2)
			s.pass(optionalWriteGraceMillis + 100)
			s.wantPartitionMoves("a-0 OfflinePartition>OnlinePartition")
			s.plant("b", 2, 0, 2) // its leader drops the dead follower
			s.pass(20_000)
			s.wantPartitionMoves("a-0 OfflinePartition>OnlinePartition")
			s.wantNoEventLost()
			if slices.Contains(s.told, "a-0@1 ReplicaDeletionIneligible>OfflineReplica") {
				t.Errorf("told %v", s.told)
			}
		})
	}
}

// The znodes of Kafka 2.3 look like those of 2.2.
func TestOldTakeoverMayTakeReplicasOffline(t *testing.T) {
	s := newOldScene(t)
	s.kill(1)
	s.electByHand()
	s.pass(3_000)
	s.plant("a", model.NoLeader, 1, 2)
	s.plant("b", 2, 1, 2)
	s.see()
	s.plant("a", 2, 2, 2)
	s.pass(20_000)
	s.wantPartitionMoves("a-0 OfflinePartition>OnlinePartition")
	if s.marks("b-0@1 ReplicaDeletionIneligible>OfflineReplica") {
		t.Error("a transition that was written is marked as inferred")
	}
}

// Until there is a topic, the znodes of Kafka 2.7 look like those of 2.8.
func TestOldTopicGetsNoID(t *testing.T) {
	s := newScene(t, func(c *engine.Config) { c.IBP = model.IBP_2_7_IV2 }, 1, 2)
	s.attach()
	s.step("the first topic", func() { s.create(model.TopicPath("a"), oldTopic("1,2")) })
	s.wantNoEventLost()
}

func (s *scene) requestMove(replicas ...int32) {
	move := model.PartitionReassignment{TopicPartition: model.TP("a", 0), Replicas: replicas}
	s.create(model.ReassignPartitionsPath, model.EncodeReassignPartitions([]model.PartitionReassignment{move}))
	s.see()
}

func TestOldMoveToTheSameReplicasIsIgnored(t *testing.T) {
	s := newOldScene(t)
	s.requestMove(1, 2)
	s.remove(model.ReassignPartitionsPath)
	s.pass(20_000)
	s.wantPartitionMoves()
	s.wantNoEventLost()
}

func TestOldMoveThatOnlyRemovesWritesTheTopicOnce(t *testing.T) {
	s := newOldScene(t)
	s.requestMove(2)
	s.plant("a", 2, 1, 1, 2)
	s.see()
	s.plant("a", 2, 2, 2)
	s.set(model.TopicPath("a"), oldTopic("2"))
	s.remove(model.ReassignPartitionsPath)
	s.pass(20_000)
	s.wantPartitionMoves("a-0 OnlinePartition>OnlinePartition")
	s.wantNoEventLost()
}

func TestOldControllerThatHangsMovesNothing(t *testing.T) {
	s := newOldScene(t)
	s.requestMove(2, 3)
	s.pass(30_000)
	if len(s.told) > 0 {
		t.Errorf("told %v", s.told)
	}
}
