package placement

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// newCluster returns a cluster whose live brokers are numbered from 0. Broker n is in rack n%racks.
// Topic t has a partition for each list of replicas, led by the lowest broker ID in that list.
func newCluster(liveBrokers, racks int, assignment [][]int32) *state.Cluster {
	const (
		registrationFormat = `{"version":4,"jmx_port":-1,"endpoints":["PLAINTEXT://h%d:1"],` +
			`"listener_security_protocol_map":{"PLAINTEXT":"PLAINTEXT"},"rack":"r%d"}`
		stateFormat = `{"version":1,"controller_epoch":0,"leader_epoch":0,"leader":%d,"isr":[%[1]d]}`
	)
	cluster := state.NewCluster(state.Config{})
	for id := range liveBrokers {
		cluster.Apply(model.Znode{
			Path: model.BrokerIDPath(int32(id)),
			Data: fmt.Appendf(nil, registrationFormat, id, id%racks),
			Stat: model.Stat{Czxid: 1, EphemeralOwner: 1},
		})
	}

	var topic model.TopicAssignment
	for n, replicas := range assignment {
		topic.Partitions = append(topic.Partitions, model.PartitionAssignment{
			Partition:         int32(n),
			ReplicaAssignment: model.ReplicaAssignment{Replicas: replicas},
		})
	}
	cluster.Apply(model.Znode{Path: model.TopicPath("t"), Data: model.EncodeTopic(topic)})

	for n, replicas := range assignment {
		path := model.TopicPartitionStatePath(model.TP("t", int32(n)))
		cluster.Apply(model.Znode{Path: path, Data: fmt.Appendf(nil, stateFormat, slices.Min(replicas))})
	}
	return cluster
}

// Brokers 0 and 2 are in one rack, and 1 and 3 in another. Broker 3 is unfit, and 8 and 9 are down.
func TestPlanForOnePartition(t *testing.T) {
	replace9 := Goal{Replace: []int32{9}}
	tests := []struct {
		name         string
		goal         Goal
		replicas     []int32
		deleting     bool
		wantReplicas []int32 // nil for no reassignment
		wantObstacle Obstacle
	}{
		{name: "replace a live broker", goal: Goal{Replace: []int32{0}}, replicas: []int32{0, 1}, wantReplicas: []int32{2, 1}},
		{name: "add two replicas", goal: Goal{Factor: 3}, replicas: []int32{2}, wantReplicas: []int32{2, 1, 0}},
		{name: "enough replicas already", goal: Goal{Factor: 1}, replicas: []int32{0, 1}},
		{name: "goal is for another topic", goal: Goal{Topic: "u", Factor: 3}, replicas: []int32{0}},

		{name: "no leader", goal: replace9, replicas: []int32{9}, wantObstacle: NoLeader},
		{name: "another replica is down", goal: replace9, replicas: []int32{0, 8, 9}, wantObstacle: ReplicaDown},
		{name: "being deleted", goal: replace9, replicas: []int32{0, 9}, deleting: true, wantObstacle: Deleting},
		{name: "only an unfit broker is left", goal: replace9, replicas: []int32{9, 0, 1, 2}, wantObstacle: TooFewBrokers},

		{
			name:         "fewer replicas are allowed",
			goal:         Goal{Replace: []int32{8, 9}, AllowFewer: true},
			replicas:     []int32{9, 0, 8, 1},
			wantReplicas: []int32{2, 0, 1},
		},
		{
			name:         "no replica would remain",
			goal:         Goal{Replace: []int32{0, 1, 2}, AllowFewer: true},
			replicas:     []int32{0},
			wantObstacle: TooFewBrokers,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			cluster := newCluster(4, 2, [][]int32{tt.replicas})
			if tt.deleting {
				cluster.Apply(model.Znode{Path: model.DeleteTopicPath("t")})
			}
			isUnfit := func(id int32) bool { return id == 3 }

			result := Plan(cluster.View(), tt.goal, isUnfit)

			var gotReplicas []int32
			if len(result.Moves) > 0 {
				gotReplicas = result.Moves[0].Replicas
			}
			if !slices.Equal(gotReplicas, tt.wantReplicas) {
				t.Errorf("got new replicas %v, want %v", gotReplicas, tt.wantReplicas)
			}

			var wantObstacles []Obstacle
			if tt.wantObstacle != noObstacle {
				wantObstacles = []Obstacle{tt.wantObstacle}
			}
			if got := slices.Collect(maps.Keys(result.LeftOut)); !slices.Equal(got, wantObstacles) {
				t.Errorf("got obstacles %v, want %v", got, wantObstacles)
			}
		})
	}
}

// A dead broker is replaced in random clusters. Each of its replicas must be replaced in the same
// position, and no other broker may be a better choice: first by rack, then by load.
func TestReplacementsAreSpreadAcrossRacksAndBrokers(t *testing.T) {
	noneUnfit := func(int32) bool { return false }
	for seed := range uint64(200) {
		r := rand.New(rand.NewPCG(seed, 0))
		liveBrokers := 3 + r.IntN(6)
		racks := 1 + r.IntN(4)
		dead := int32(liveBrokers) // the next ID after the live ones
		assignment := randomAssignment(r, liveBrokers+1)
		view := newCluster(liveBrokers, racks, assignment).View()

		moves := Plan(view, Goal{Replace: []int32{dead}}, noneUnfit).Moves

		if got, want := len(moves), view.Hosts(dead); got != want {
			t.Fatalf("seed %d: got %d reassignments, want %d, one for each dead replica", seed, got, want)
		}

		replacementIn := func(move model.PartitionReassignment) int32 {
			return move.Replicas[slices.Index(assignment[move.Partition], dead)]
		}
		finalLoad := map[int32]int{}
		for _, id := range view.Live() {
			finalLoad[id] = view.Hosts(id)
		}
		for _, move := range moves {
			finalLoad[replacementIn(move)]++
		}

		for _, move := range moves {
			before := assignment[move.Partition]
			kept := model.Without(before, []int32{dead})
			chosen := replacementIn(move)
			if !view.IsLive(chosen) || !slices.Equal(model.Without(move.Replicas, []int32{chosen}), kept) {
				t.Fatalf("seed %d: %v becomes %v, want only broker %d replaced by a live one",
					seed, before, move.Replicas, dead)
			}

			// A cost is compared by its first element, and then by its second.
			chosenCost := []int{countInSameRack(kept, chosen, racks), finalLoad[chosen]}
			for _, other := range model.Without(view.Live(), move.Replicas) {
				otherCost := []int{countInSameRack(kept, other, racks), finalLoad[other] + 1}
				if slices.Compare(otherCost, chosenCost) < 0 {
					t.Fatalf("seed %d: %v becomes %v, but broker %d would be better", seed, before, move.Replicas, other)
				}
			}
		}
	}
}

// randomAssignment returns the replicas of 60 partitions, two or three each.
func randomAssignment(r *rand.Rand, brokers int) [][]int32 {
	assignment := make([][]int32, 60)
	for n := range assignment {
		shuffled := r.Perm(brokers)
		for _, id := range shuffled[:2+r.IntN(2)] {
			assignment[n] = append(assignment[n], int32(id))
		}
	}
	return assignment
}

// countInSameRack returns how many of the replicas are in the given broker's rack.
func countInSameRack(replicas []int32, broker int32, racks int) int {
	count := 0
	for _, id := range replicas {
		if int(id)%racks == int(broker)%racks {
			count++
		}
	}
	return count
}
