package placement

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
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
			Path: znode.BrokerIDPath(int32(id)),
			Data: fmt.Appendf(nil, registrationFormat, id, id%racks),
			Stat: model.Stat{Czxid: 1, EphemeralOwner: 1},
		})
	}

	var topic znode.TopicAssignment
	for n, replicas := range assignment {
		topic.Partitions = append(topic.Partitions, znode.PartitionAssignment{
			Partition:         int32(n),
			ReplicaAssignment: model.ReplicaAssignment{Replicas: replicas},
		})
	}
	cluster.Apply(model.Znode{Path: znode.TopicPath("t"), Data: znode.EncodeTopic(topic)})

	for n, replicas := range assignment {
		path := znode.TopicPartitionStatePath(model.TP("t", int32(n)))
		cluster.Apply(model.Znode{Path: path, Data: fmt.Appendf(nil, stateFormat, slices.Min(replicas))})
	}
	return cluster
}

// Brokers 0 and 2 are in one rack, and 1 and 3 in another. Broker 3 is up, but unfit to take new
// replicas. Brokers 8 and 9 are down.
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
			const liveBrokers, racks = 4, 2
			cluster := newCluster(liveBrokers, racks, [][]int32{tt.replicas})
			if tt.deleting {
				cluster.Apply(model.Znode{Path: znode.DeleteTopicPath("t")})
			}
			isUnfit := func(id int32) bool { return id == 3 }

			result := Plan(nil, cluster.View(), tt.goal, isUnfit)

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
		cluster := newRandomCluster(seed)

		moves := Plan(nil, cluster.view, Goal{Replace: []int32{cluster.dead}}, noneUnfit).Moves

		if got, want := len(moves), cluster.view.Hosts(cluster.dead); got != want {
			t.Fatalf("seed %d: got %d reassignments, want %d, one for each dead replica", seed, got, want)
		}
		load := cluster.loadAfter(moves)
		for _, move := range moves {
			cluster.checkOnlyDeadBrokerIsReplaced(t, move)
			cluster.checkNoBetterBroker(t, move, load)
		}
	}
}

// A randomCluster has 3 to 8 live brokers in 1 to 4 racks, and one dead broker.
type randomCluster struct {
	seed       uint64
	racks      int
	dead       int32
	assignment [][]int32 // the replicas of each partition
	view       *model.View
}

func newRandomCluster(seed uint64) randomCluster {
	r := rand.New(rand.NewPCG(seed, 0))
	liveBrokers := 3 + r.IntN(6)
	racks := 1 + r.IntN(4)
	assignment := randomAssignment(r, liveBrokers+1)
	return randomCluster{
		seed:       seed,
		racks:      racks,
		dead:       int32(liveBrokers), // the next ID after the live ones
		assignment: assignment,
		view:       newCluster(liveBrokers, racks, assignment).View(),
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

// replacementIn returns the broker that a move puts in the dead broker's position.
func (c randomCluster) replacementIn(move znode.PartitionReassignment) int32 {
	position := slices.Index(c.assignment[move.Partition], c.dead)
	return move.Replicas[position]
}

// loadAfter returns the number of replicas on each live broker once the moves are done.
func (c randomCluster) loadAfter(moves []znode.PartitionReassignment) map[int32]int {
	load := map[int32]int{}
	for _, id := range c.view.Live() {
		load[id] = c.view.Hosts(id)
	}
	for _, move := range moves {
		load[c.replacementIn(move)]++
	}
	return load
}

func (c randomCluster) checkOnlyDeadBrokerIsReplaced(t *testing.T, move znode.PartitionReassignment) {
	t.Helper()
	before := c.assignment[move.Partition]
	chosen := c.replacementIn(move)
	if !c.view.IsLive(chosen) {
		t.Fatalf("seed %d: %v becomes %v, but broker %d is not live", c.seed, before, move.Replicas, chosen)
	}

	kept := model.Without(move.Replicas, []int32{chosen})
	if want := model.Without(before, []int32{c.dead}); !slices.Equal(kept, want) {
		t.Fatalf("seed %d: %v becomes %v, want it to keep %v", c.seed, before, move.Replicas, want)
	}
}

func (c randomCluster) checkNoBetterBroker(t *testing.T, move znode.PartitionReassignment, load map[int32]int) {
	t.Helper()
	before := c.assignment[move.Partition]
	kept := model.Without(before, []int32{c.dead})
	chosen := c.replacementIn(move)
	chosenCost := cost{sameRack: c.countInRackOf(chosen, kept), load: load[chosen]}

	for _, other := range model.Without(c.view.Live(), move.Replicas) {
		loadIfChosen := load[other] + 1
		otherCost := cost{sameRack: c.countInRackOf(other, kept), load: loadIfChosen}
		if otherCost.isLowerThan(chosenCost) {
			t.Fatalf("seed %d: %v becomes %v, but broker %d would be better", c.seed, before, move.Replicas, other)
		}
	}
}

// A cost rates a broker as the place for a partition's new replica.
type cost struct {
	sameRack int // how many of the partition's other replicas are in the broker's rack
	load     int // the broker's replicas, including the new one
}

func (c cost) isLowerThan(other cost) bool {
	if c.sameRack != other.sameRack {
		return c.sameRack < other.sameRack
	}
	return c.load < other.load
}

// countInRackOf returns how many of the replicas are in the given broker's rack.
func (c randomCluster) countInRackOf(broker int32, replicas []int32) int {
	count := 0
	for _, id := range replicas {
		if int(id)%c.racks == int(broker)%c.racks {
			count++
		}
	}
	return count
}
