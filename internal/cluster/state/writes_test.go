package state

import (
	"testing"

	"kstate/internal/config"
	"kstate/model"
	"kstate/model/znode"
)

// These tests check whether a partition is judged to accept writes with acks=all. They use t-0 in a
// testTree (see fixture_test.go), which is led by broker 1 and in sync on brokers 1 to 3.

var (
	writable        = Writable{Verdict: Yes}
	dependsOnMinISR = Writable{Verdict: Undecided, Missing: &MissingFacts{Facts: ServerProperties, Reason: NotGiven}}
)

func blockedBy(obstacle Obstacle) Writable { return Writable{Verdict: No, Obstacle: obstacle} }

func checkTakesWrites(t *testing.T, s *Cluster, want Writable) {
	t.Helper()
	checkEqual(t, "TakesWrites", s.MinISR().TakesWrites(s.View(), t0, s.View().Partition(t0)), want)
}

// From Kafka 3.7 on, min.insync.replicas is capped at the number of replicas.
func TestTakesWritesDependsOnMinISR(t *testing.T) {
	shrinkISRToTwo := func(tree *testTree) { tree.setLeaderAndISR("t", 1, "1,2") }
	useOneReplica := func(tree *testTree) {
		tree.assign("t", `"0":[1]`)
		tree.setLeaderAndISR("t", 1, "1")
	}

	tests := []struct {
		name    string
		setup   treeChange
		minISR  int                       // 0 if unknown
		release model.InterBrokerProtocol // NoIBP if unknown
		want    Writable
	}{
		{name: "full ISR, unknown minimum", want: writable},
		{name: "short ISR, unknown minimum", setup: shrinkISRToTwo, want: dependsOnMinISR},
		{name: "short ISR meets the minimum", setup: shrinkISRToTwo, minISR: 2, want: writable},
		{name: "short ISR misses the minimum", setup: shrinkISRToTwo, minISR: 3, want: blockedBy(TooFewInSync)},
		{name: "one replica, unknown release", setup: useOneReplica, want: dependsOnMinISR},
		{name: "one replica on 3.7", setup: useOneReplica, release: model.IBP_3_7_IV0, want: writable},
		{name: "excessive minimum on 3.6", minISR: 4, release: model.IBP_3_6_IV0, want: blockedBy(TooFewInSync)},
		{name: "excessive minimum on 3.7", minISR: 4, release: model.IBP_3_7_IV0, want: writable},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			configure := func(tree *testTree) {
				tree.Config.Inferred.Releases = model.ReleaseRange{Oldest: tt.release, Newest: tt.release}
				if tt.minISR != 0 {
					tree.setMinISR("t", tt.minISR)
				}
			}
			checkTakesWrites(t, clusterAfter(tt.setup, configure), tt.want)
		})
	}
}

func TestTakesWritesDependsOnLeaderAndFollowers(t *testing.T) {
	tests := []struct {
		name  string
		setup treeChange
		want  Writable
	}{
		{
			name:  "no leader",
			setup: func(tree *testTree) { tree.setLeaderAndISR("t", model.NoLeader, "1") },
			want:  blockedBy(Leaderless),
		},
		{
			name:  "dead follower is still in the ISR",
			setup: func(tree *testTree) { tree.killBroker(3) },
			want:  blockedBy(FollowerStalls),
		},
		{
			name:  "state is unreadable",
			setup: func(tree *testTree) { tree.denyRead(t0StatePath) },
			want:  Writable{Verdict: Undecided},
		},
		{
			name: "unregistered follower may be up in KRaft mode",
			setup: func(tree *testTree) {
				tree.migrateToKRaft()
				tree.killBroker(3)
			},
			want: writable,
		},
		{
			name: "unregistered leader may be up in KRaft mode",
			setup: func(tree *testTree) {
				tree.migrateToKRaft()
				tree.killBroker(1)
			},
			want: Writable{Verdict: Undecided},
		},
		{
			name: "leader reports a stall",
			setup: func(tree *testTree) {
				tree.queryBrokers()
				tree.reportStall(2)
			},
			want: blockedBy(FollowerStalls),
		},
		{
			name: "state has changed since the stall",
			setup: func(tree *testTree) {
				tree.queryBrokers()
				tree.reportStall(2)
				tree.setLeaderAndISR("t", 1, "1,2,3")
			},
			want: writable,
		},
		{
			name: "leader has restarted since the stall",
			setup: func(tree *testTree) {
				tree.queryBrokers()
				tree.reportStall(2)
				tree.registerBroker(1)
			},
			want: writable,
		},
		{
			name: "leader's error takes precedence over a stall",
			setup: func(tree *testTree) {
				tree.queryBrokers()
				tree.reportStall(2)
				tree.answer(1).Refusals = []Refusal{{Observed: tree.observeT0(), Code: model.ErrNotLeaderOrFollower}}
			},
			want: blockedBy(LeaderRefuses),
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			checkTakesWrites(t, clusterAfter(tt.setup), tt.want)
		})
	}
}

// newTreeWithBrokerMinISRs returns a testTree in which broker 1 reports a min.insync.replicas of 1,
// broker 2 reports 3, and broker 3 reports none.
func newTreeWithBrokerMinISRs() *testTree {
	tree := newTestTree()
	tree.queryBrokers()
	tree.answer(1).Settings = map[string]string{config.MinISR: "1"}
	tree.answer(2).Settings = map[string]string{config.MinISR: "3"}
	return tree
}

func TestTakesWritesWithUsesMinISROfRemainingLeader(t *testing.T) {
	s := newTreeWithBrokerMinISRs().cluster()

	got := s.MinISR().TakesWritesWith(s.View(), t0, []int32{2, 1})
	checkEqual(t, "obstacle if broker 1 stays the leader", got.Obstacle, NoObstacle)

	got = s.MinISR().TakesWritesWith(s.View(), t0, []int32{2, 3})
	checkEqual(t, "obstacle if broker 2 takes over", got.Obstacle, TooFewInSync)
}

// Stopping a stalled follower ends the stall, and leaves the question whether the rest of the ISR is enough.
func TestTakesWritesWithIgnoresReportsAboutCurrentISR(t *testing.T) {
	setups := map[string]treeChange{
		"state was never rewritten": nil,
		"state was rewritten":       func(tree *testTree) { tree.setLeaderAndISR("t", 1, "1,2,3") },
	}
	stallBroker3 := func(tree *testTree) {
		tree.queryBrokers()
		tree.reportLog("t", 1, 2, 3)
		tree.reportStall(3)
	}
	for name, setup := range setups {
		t.Run(name, func(t *testing.T) {
			s := clusterAfter(setup, stallBroker3)

			got := s.MinISR().TakesWritesWith(s.View(), t0, []int32{1, 2})

			checkEqual(t, "TakesWritesWith", got, dependsOnMinISR)
		})
	}
}

func TestMinISRPrefersTopicConfig(t *testing.T) {
	tree := newTreeWithBrokerMinISRs()
	tree.setMinISR("u", 2)
	tree.assign("v", `"0":[1]`)
	tree.setMinISR("v", 4)
	tree.denyRead(znode.TopicConfigPath("hidden"))
	s := tree.cluster()

	tests := []struct {
		topic     string
		leader    int32
		want      int
		wantKnown bool
	}{
		{topic: "u", leader: 2, want: 2, wantKnown: true},
		{topic: "v", leader: 2, want: 4, wantKnown: true},
		{topic: "t", leader: 2, want: 3, wantKnown: true},
		{topic: "hidden", leader: 2, want: 1, wantKnown: false},
		{topic: "t", leader: 1, want: 1, wantKnown: true},
		{topic: "t", leader: 3, want: 1, wantKnown: false},
	}

	// All cases share one MinISR, which must not carry a result over from one to the next.
	minISR := s.MinISR()
	for _, tt := range tests {
		if got, known := minISR.Setting(tt.topic, tt.leader); got != tt.want || known != tt.wantKnown {
			t.Errorf("Setting(%q, %d): got %d, %t; want %d, %t", tt.topic, tt.leader, got, known, tt.want, tt.wantKnown)
		}
	}

	checkEqual(t, "MinISRs", s.MinISRs(), &model.MinISR{
		Topics:  map[string]int{"u": 2, "v": 4},
		Brokers: map[int32]int{1: 1, 2: 3, 3: 0},
		Capped:  true,
	})
}
