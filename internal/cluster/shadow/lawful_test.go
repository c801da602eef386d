package shadow

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"kstate/engine"
	"kstate/internal/testkit/rounds"
	"kstate/model"
)

func (s *scene) failDir(broker int32, partitions ...model.TopicPartition) {
	for _, tp := range partitions {
		s.failed[model.Replica{TopicPartition: tp, Broker: broker}] = true
	}
	s.asks++
	s.create(model.LogDirEventPath(fmt.Sprintf("%010d", s.asks)), model.EncodeLogDirEvent(broker))
}

func (s *scene) move(tp model.TopicPartition, target ...int32) {
	s.ask(&model.AlterPartitionReassignments{Partitions: []model.ReassignmentTarget{{TopicPartition: tp, Target: target, Cancel: len(target) == 0}}})
}

func TestAFailedDirectoryIsFollowed(t *testing.T) {
	for _, blind := range []bool{false, true} {
		s := newScene(t, nil, 1, 2)
		s.topic("t", []int32{1, 2}, []int32{2, 1}, []int32{1}, []int32{1, 2})
		s.attach()
		s.blind = blind
		s.failDir(1, model.TP("t", 0), model.TP("t", 1), model.TP("t", 2))
		s.pass(10_000)
		if v := s.tr.run.engine.View(); v.OnOfflineDirs(1) != 3 || !v.IsLive(1) || len(s.updates.Divergences) > 0 || !slices.Contains(s.told, "t-1@1 OnlineReplica>OfflineReplica") {
			t.Errorf("blind %v: told %v, divergences %v", blind, s.told, s.updates.Divergences)
		}
	}
}

func TestAMoveToTheSameReplicasIsFollowed(t *testing.T) {
	s := newScene(t, nil, 1, 2)
	s.topic("t", []int32{1, 2})
	s.attach()
	first := s.tr.run.engine
	s.move(model.TP("t", 0), 1, 2)
	s.pass(10_000)
	if s.tr.run.engine != first || first.View().Leadership(model.TP("t", 0)).LeaderEpoch != 1 || len(s.updates.Divergences) > 0 {
		t.Errorf("records %v, divergences %v", s.updates.Records, s.updates.Divergences)
	}
}

// anything lets one random thing happen to a cluster of four brokers.
func (s *scene) anything(r *rand.Rand) {
	v := s.real.View()
	broker, tp := 1+r.Int32N(4), model.TP([]string{"a", "b"}[r.IntN(2)], r.Int32N(2))
	some := []int32{1, 2, 3, 4}
	r.Shuffle(len(some), func(i, j int) { some[i], some[j] = some[j], some[i] })
	switch l, n := v.Leadership(tp), r.IntN(12); {
	case !s.exists(model.TopicPath(tp.Topic)):
		s.topic(tp.Topic, some[:3], some[2:])
	case !s.exists(model.BrokerIDPath(broker)):
		s.start(broker)
	case n == 0:
		s.kill(broker)
	case n == 1 && v.IsLive(broker):
		s.shutDown(broker)
	case n == 2:
		s.failDir(broker, tp)
	case n == 3:
		s.move(tp, some[:r.IntN(4)]...)
	case n == 4:
		s.move(tp, v.Assignment(tp).Replicas...)
	case n == 5:
		s.ask(&model.ElectLeaders{Type: model.PreferredElection, Partitions: []model.TopicPartition{tp}})
	case n == 6:
		s.ask(&model.ElectLeaders{Type: model.UncleanElection, Partitions: []model.TopicPartition{tp}})
	case n == 7:
		s.create(model.DeleteTopicPath(tp.Topic), nil)
	case n == 8 && s.exists(model.ControllerPath):
		s.remove(model.ControllerPath)
	case l != nil && v.IsLive(l.Leader):
		isr := slices.DeleteFunc(slices.Clone(v.Assignment(tp).Replicas), func(id int32) bool { return id == l.Leader || !v.IsReplicaOnline(id, tp, false) })
		s.propose(tp.Topic, tp.Partition, append(isr, l.Leader)...)
	}
}

func TestKafkasControllerNeverDiverges(t *testing.T) {
	for seed := range rounds.Of(50, 2000) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			r := rand.New(rand.NewPCG(uint64(seed), 0))
			s := newScene(t, func(c *engine.Config) { c.BrokerConfig = engine.WithUnclean(c.BrokerConfig, fmt.Sprint(seed%3 == 0)) }, 1, 2, 3, 4)
			s.attach()
			for range 25 {
				s.blind, s.late, s.stopped = r.IntN(2) == 0, r.IntN(8) == 0, r.IntN(8) == 0
				s.anything(r)
				s.pass([]int64{20, 600, 7_000}[r.IntN(3)])
			}
			s.late, s.stopped = false, false
			s.pass(30_000)
			if len(s.updates.Divergences) > 0 {
				t.Error(s.updates.Divergences)
			}
		})
	}
}
