package state

import (
	"testing"
	"time"

	"kstate/model"
)

// After a failover, a broker failure or a restart, the controller gets a few seconds to react before
// kstate judges it. Patience names the work that it is being given time for. These tests check when
// that time begins and ends (see DefaultTimeouts), on a testTree (see fixture_test.go).

func checkPatience(t *testing.T, when string, backlog *Backlog, want Patience) {
	t.Helper()
	if got := backlog.Patience(); got != want {
		t.Errorf("Patience %s: got %q, want %q", when, got, want)
	}
}

// tickAt sets the time of a cluster that kstate only observes.
func tickAt(s *Cluster, now int64) {
	const supervised = false
	s.Tick(now, DefaultTimeouts, supervised)
}

func TestPatience(t *testing.T) {
	failOverWithDeadLeader := func(tree *testTree) {
		tree.killLeader()
		tree.failOver()
	}
	restartLastInSyncBroker := func(tree *testTree) {
		tree.setLeaderAndISR("t", model.NoLeader, "3")
		tree.registerBroker(3)
	}

	tests := []struct {
		name  string
		setup treeChange
		age   time.Duration // of the writes that setup makes
		want  Patience
	}{
		{
			name:  "new controller with a dead leader",
			setup: failOverWithDeadLeader,
			age:   29 * time.Second,
			want:  ForTakeover,
		},
		{
			name:  "new controller's time is up",
			setup: failOverWithDeadLeader,
			age:   30 * time.Second,
			want:  NoPatience,
		},
		{
			name:  "new controller with nothing to do",
			setup: func(tree *testTree) { tree.failOver() },
			age:   time.Second,
			want:  NoPatience,
		},
		{
			name: "new controller with a dead follower",
			setup: func(tree *testTree) {
				tree.killBroker(3)
				tree.failOver()
			},
			age:  time.Second,
			want: ForTakeover,
		},
		{
			name: "new controller with a leaderless partition",
			setup: func(tree *testTree) {
				tree.setLeaderAndISR("t", model.NoLeader, "3")
				tree.failOver()
			},
			age:  20 * time.Second,
			want: ForTakeover,
		},
		{
			name: "leaderless partition is newer than the controller and the brokers",
			setup: func(tree *testTree) {
				tree.registerBroker(3)
				tree.failOver()
				tree.Znodes.Remove(model.TopicPartitionsPath("t"))
				tree.put(model.TopicPartitionsPath("t"), "")
				tree.setLeaderAndISR("t", model.NoLeader, "3")
			},
			age:  time.Second,
			want: NoPatience,
		},
		{
			name: "controller znode was edited",
			setup: func(tree *testTree) {
				failOverWithDeadLeader(tree)
				tree.Znodes.Edit(model.ControllerPath).Version = 2
			},
			age:  5 * time.Second,
			want: NoPatience,
		},
		{
			name: "kstate's own controller is paused",
			setup: func(tree *testTree) {
				failOverWithDeadLeader(tree)
				tree.Timing.Supervised = true
			},
			age:  time.Second,
			want: NoPatience,
		},
		{
			name: "source has no timestamps",
			setup: func(tree *testTree) {
				failOverWithDeadLeader(tree)
				tree.Timing = Timing{}
			},
			age:  time.Second,
			want: NoPatience,
		},
		{
			name:  "broker has returned",
			setup: restartLastInSyncBroker,
			age:   9 * time.Second,
			want:  ForReturn,
		},
		{
			name:  "returned broker was not elected in time",
			setup: restartLastInSyncBroker,
			age:   10 * time.Second,
			want:  NoPatience,
		},
		{
			name: "broker has returned without its log",
			setup: func(tree *testTree) {
				restartLastInSyncBroker(tree)
				tree.queryBrokers()
			},
			age:  time.Second,
			want: NoPatience,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			tree := newTestTree()
			tree.writeTime = ago(tt.age)
			tt.setup(tree)

			checkPatience(t, "after "+tt.age.String(), tree.cluster().Backlog(), tt.want)
		})
	}
}

// A deleted znode leaves no timestamp, so kstate waits for the next controller only if it saw the
// last one go.
func TestPatienceForVacancyRequiresSeeingControllerGo(t *testing.T) {
	controllerGone := model.Znode{Path: model.ControllerPath, Missing: true}

	watched := newTestTree().cluster()
	tickAt(watched, testNow)
	watched.Apply(controllerGone)
	tickAt(watched, testNow+10_000)
	checkPatience(t, "just after the controller has gone", watched.Backlog(), ForVacancy)

	tickAt(watched, testNow+13_000)
	checkPatience(t, "3s later", watched.Backlog(), NoPatience)

	openedLater := newTestTree().cluster()
	openedLater.Apply(controllerGone)
	tickAt(openedLater, testNow)
	checkPatience(t, "if the controller was gone from the start", openedLater.Backlog(), NoPatience)
}

func TestPatienceForBrokerFailureExpires(t *testing.T) {
	tests := []struct {
		name    string
		leader  int32         // of t-0
		downFor time.Duration // since kstate saw broker 3 go
		want    Patience
	}{
		{name: "follower has just gone", leader: 1, downFor: 2 * time.Second, want: ForFailure},
		{name: "follower stays down for a recheck", leader: 1, downFor: 3 * time.Second, want: NoPatience},
		{name: "leader has gone", leader: 3, downFor: 9 * time.Second, want: ForFailure},
		{name: "leader was not replaced in time", leader: 3, downFor: 10 * time.Second, want: NoPatience},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			tree := newTestTree()
			tree.setLeaderAndISR("t", tt.leader, "1,2,3")
			s := tree.cluster()
			tickAt(s, ago(time.Minute))

			s.Apply(model.Znode{Path: model.BrokerIDPath(3), Missing: true})
			tickAt(s, ago(tt.downFor))
			tickAt(s, testNow)

			checkPatience(t, "after "+tt.downFor.String(), s.Backlog(), tt.want)
		})
	}
}

func TestPatienceIgnoresEventsThatDoNotApply(t *testing.T) {
	// listBacklog makes the index only if there is a controller to do the work.
	withController := Backlog{index: map[TaskID]int{}}
	withoutController := Backlog{}
	justDeparted := map[int32]int64{3: testNow}

	tests := []struct {
		name    string
		backlog Backlog
		timing  Timing
	}{
		{"broker was down at the first read", withController, Timing{Departed: justDeparted, Watched: false}},
		{"no controller can handle the failure", withoutController, Timing{Departed: justDeparted, Watched: true}},
		{"vacancy has been filled", withController, Timing{Vacated: testNow, Watched: true}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			tt.timing.Timeouts = DefaultTimeouts
			tt.timing.Now = testNow

			backlog := tt.backlog.withStatuses(&tt.timing)

			checkPatience(t, "just after the event", &backlog, NoPatience)
		})
	}
}
