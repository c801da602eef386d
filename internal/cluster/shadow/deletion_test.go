package shadow

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"kstate/internal/testkit/rounds"
	"kstate/internal/zk/server"
	"kstate/model"
)

// slowMirror reports a deletion in the order of events, and any other change when it has come to read the znode.
type slowMirror struct {
	s       *scene
	unread  []string
	updates []Update
}

// newSlowMirror replaces the scene's mirror with one that reads at random between the controller's steps.
func newSlowMirror(s *scene, r *rand.Rand) *slowMirror {
	s.late = true
	m := &slowMirror{s: s}
	s.store.Watch(m, "/")
	slowness := 1 << r.IntN(9)
	s.stopsAt = func() bool {
		if len(m.unread) > 0 && r.IntN(slowness) == 0 {
			m.read(r.IntN(len(m.unread)))
		}
		return false
	}
	return m
}

func (m *slowMirror) Notify(e server.Event) {
	m.unread = slices.DeleteFunc(m.unread, func(path string) bool { return path == e.Path })
	if e.Type == model.NodeDeleted {
		m.updates = append(m.updates, Update{Znode: model.Znode{Path: e.Path, Missing: true}})
	} else {
		m.unread = append(m.unread, e.Path)
	}
}

func (m *slowMirror) read(i int) {
	path := m.unread[i]
	m.unread = slices.Delete(m.unread, i, i+1)
	data, stat, _ := m.s.store.Get(path)
	m.updates = append(m.updates, Update{Znode: model.Znode{Path: path, Data: data, Stat: stat.Stat}})
}

func (m *slowMirror) readAll() {
	for len(m.unread) > 0 {
		m.read(0)
	}
}

// deliver feeds all updates to the tracker, with random pauses.
func (m *slowMirror) deliver(r *rand.Rand) {
	m.readAll()
	pauses := []int64{20, 140, 500, 6_000, 20_000}
	rarity := 1 + r.IntN(12)
	for _, u := range m.updates {
		m.s.tr.feed([]Update{u}, m.s.now)
		if r.IntN(rarity) == 0 {
			m.s.pass(pauses[r.IntN(len(pauses))])
		}
	}
	m.s.pass(20_000)
}

func TestAWatchedDeletionHasAllItsStepsHoweverLateItIsSeen(t *testing.T) {
	for seed := range uint64(rounds.Of(100, 2000)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			r := rand.New(rand.NewPCG(seed, 0))
			s := newScene(t, nil, 1, 2, 3)
			assignment := [][]int32{{1, 2, 3}, {2, 3}, {3}}[:1+r.IntN(3)]
			s.topic("t", assignment...)
			s.attach()
			m := newSlowMirror(s, r)
			blocked := r.IntN(3) == 0
			if blocked {
				s.kill(3)
				s.run()
			}
			s.create(model.DeleteTopicPath("t"), nil)
			s.run()
			if blocked && r.IntN(2) == 0 {
				s.remove(model.ControllerPath)
				s.run()
			}
			if blocked {
				s.start(3)
				s.run()
			}
			if r.IntN(4) == 0 {
				s.topic("t", []int32{1})
				s.run()
			}
			m.deliver(r)
			checkDeletionSteps(t, s.updates.Records, assignment)
		})
	}
}

func checkDeletionSteps(t *testing.T, records []model.Record, assignment [][]int32) {
	way := []model.ReplicaState{model.OfflineReplica, model.ReplicaDeletionStarted, model.ReplicaDeletionSuccessful, model.NonExistentReplica}
	passed := map[model.Replica]int{}
	removed := map[model.TopicPartition]bool{}
	for _, r := range records {
		switch move := r.Step.(type) {
		case *model.MoveReplica:
			if !model.ReplicaGraph.Allows(move.From, move.To) {
				t.Errorf("no such edge: %s", move)
			}
			if passed[move.Replica] == len(way) && move.To == model.NonExistentReplica {
				t.Errorf("repeated: %s", move)
			}
			if passed[move.Replica] == 0 && move.From == model.OfflineReplica { // since before the deletion
				passed[move.Replica]++
			}
			if n := passed[move.Replica]; n < len(way) && way[n] == move.To {
				passed[move.Replica]++
			}
		case *model.MovePartition:
			if !model.PartitionGraph.Allows(move.From, move.To) {
				t.Errorf("no such edge: %s", move)
			}
			removed[move.TopicPartition] = removed[move.TopicPartition] || move.To == model.NonExistentPartition
		}
	}
	for n, replicas := range assignment {
		tp := model.TP("t", int32(n))
		if !removed[tp] {
			t.Errorf("%s never becomes NonExistent", tp)
		}
		for _, b := range replicas {
			if steps := passed[model.Replica{TopicPartition: tp, Broker: b}]; steps < len(way) {
				t.Errorf("%s@%d never reaches %s", tp, b, way[steps])
			}
		}
	}
	if t.Failed() {
		for _, r := range records {
			t.Log(r.At, r.Step)
		}
	}
}

func TestZnodesThatGoWithoutARequestDeleteNoReplica(t *testing.T) {
	s := newScene(t, nil, 1, 2)
	s.topic("t", []int32{1, 2})
	s.attach()
	for path := model.TopicPartitionStatePath(model.TP("t", 0)); path != model.TopicsPath; path = model.ParentPath(path) {
		s.remove(path)
	}
	s.pass(10_000)
	if len(s.told) > 0 {
		t.Errorf("told: %v", s.told)
	}
}

func TestABlockedDeletionIsFollowedRightAfterAReordering(t *testing.T) {
	s := newScene(t, nil, 1, 2, 3)
	s.topic("t", []int32{1, 2}, []int32{2, 3})
	s.attach()
	s.step("broker 3 dies", func() { s.kill(3) })
	s.create(model.ReassignPartitionsPath, []byte(`{"version":1,"partitions":[{"topic":"t","partition":0,"replicas":[2,1]}]}`))
	s.pass(800)
	s.create(model.DeleteTopicPath("t"), nil)
	s.pass(2_000)
	s.marks("t-0@1 OfflineReplica>ReplicaDeletionStarted")
}
