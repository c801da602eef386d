package placement

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// clusterOf has brokers 0 to up-1, and a topic whose partitions are led by their lowest id.
func clusterOf(up, racks int, assignment [][]int32) *state.Cluster {
	s := state.NewCluster(state.Config{})
	for id := range up {
		const registration = `{"version":4,"jmx_port":-1,"endpoints":["PLAINTEXT://h%d:1"],"listener_security_protocol_map":{"PLAINTEXT":"PLAINTEXT"},"rack":"r%d"}`
		s.Apply(model.Znode{Path: model.BrokerIDPath(int32(id)), Data: fmt.Appendf(nil, registration, id, id%racks),
			Stat: model.Stat{Czxid: 1, EphemeralOwner: 1}})
	}
	var topic model.TopicAssignment
	for n, replicas := range assignment {
		topic.Partitions = append(topic.Partitions,
			model.PartitionAssignment{Partition: int32(n), ReplicaAssignment: model.ReplicaAssignment{Replicas: replicas}})
	}
	s.Apply(model.Znode{Path: model.TopicPath("t"), Data: model.EncodeTopic(topic)})
	for n, replicas := range assignment {
		const leadership = `{"version":1,"controller_epoch":0,"leader_epoch":0,"leader":%d,"isr":[%[1]d]}`
		path := model.TopicPartitionStatePath(model.TP("t", int32(n)))
		s.Apply(model.Znode{Path: path, Data: fmt.Appendf(nil, leadership, slices.Min(replicas))})
	}
	return s
}

func noneUnfit(int32) bool { return false }

// No other broker would be better for any new replica: by its rack, or else by its load.
func TestABrokerIsReplacedAcrossRacksAndEvenly(t *testing.T) {
	for seed := range uint64(200) {
		r := rand.New(rand.NewPCG(seed, 0))
		up, racks := 3+r.IntN(6), 1+r.IntN(4)
		gone := int32(up)
		assignment := make([][]int32, 60)
		for n := range assignment {
			for _, id := range r.Perm(up + 1)[:2+r.IntN(2)] {
				assignment[n] = append(assignment[n], int32(id))
			}
		}
		v := clusterOf(up, racks, assignment).View()
		moves := Plan(v, Goal{Replace: []int32{gone}}, noneUnfit).Moves
		if len(moves) != v.Hosts(gone) {
			t.Fatalf("seed %d: %d moves for %d replicas", seed, len(moves), v.Hosts(gone))
		}
		added := map[int32]int{}
		for _, move := range moves {
			added[move.Replicas[slices.Index(assignment[move.Partition], gone)]]++
		}
		for _, move := range moves {
			old := assignment[move.Partition]
			chosen := move.Replicas[slices.Index(old, gone)]
			kept := model.Without(old, []int32{gone})
			if !v.IsLive(chosen) || !slices.Equal(model.Without(move.Replicas, []int32{chosen}), kept) {
				t.Fatalf("seed %d: %v becomes %v", seed, old, move.Replicas)
			}
			cost := func(id int32, more int) []int {
				inRack := slices.DeleteFunc(slices.Clone(kept), func(k int32) bool { return int(k-id)%racks != 0 })
				return []int{len(inRack), v.Hosts(id) + added[id] + more}
			}
			for _, other := range model.Without(v.Live(), move.Replicas) {
				if slices.Compare(cost(other, 1), cost(chosen, 0)) < 0 {
					t.Fatalf("seed %d: %v becomes %v, but %d is better", seed, old, move.Replicas, other)
				}
			}
		}
	}
}

func TestWhatBecomesOfAPartition(t *testing.T) {
	replace := Goal{Replace: []int32{9}}
	for name, c := range map[string]struct {
		goal     Goal
		from, to []int32
		obstacle Obstacle
	}{
		"no leader":         {replace, []int32{9}, nil, NoLeader},
		"another is down":   {replace, []int32{0, 8, 9}, nil, ReplicaDown},
		"being deleted":     {replace, []int32{0, 9}, nil, Deleting},
		"no fit broker":     {replace, []int32{9, 0, 1, 2}, nil, TooFewBrokers},
		"fewer allowed":     {Goal{Replace: []int32{8, 9}, AllowFewer: true}, []int32{9, 0, 8, 1}, []int32{2, 0, 1}, noObstacle},
		"none would remain": {Goal{Replace: []int32{0, 1, 2}, AllowFewer: true}, []int32{0}, nil, TooFewBrokers},
		"a live broker":     {Goal{Replace: []int32{0}}, []int32{0, 1}, []int32{2, 1}, noObstacle},
		"two more":          {Goal{Factor: 3}, []int32{2}, []int32{2, 1, 0}, noObstacle},
		"enough already":    {Goal{Factor: 1}, []int32{0, 1}, nil, noObstacle},
		"another topic":     {Goal{Topic: "u", Factor: 3}, []int32{0}, nil, noObstacle},
	} {
		s := clusterOf(4, 2, [][]int32{c.from})
		if c.obstacle == Deleting {
			s.Apply(model.Znode{Path: model.DeleteTopicPath("t")})
		}
		result := Plan(s.View(), c.goal, func(id int32) bool { return id == 3 })
		var to []int32
		for _, move := range result.Moves {
			to = move.Replicas
		}
		obstacle := noObstacle
		for found := range result.LeftOut {
			obstacle = found
		}
		if !slices.Equal(to, c.to) || obstacle != c.obstacle {
			t.Errorf("%s: %+v", name, result)
		}
	}
}
