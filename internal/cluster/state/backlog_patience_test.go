package state

import (
	"testing"
	"time"

	"kstate/model"
	"kstate/model/znode"
)

// After a failover, a broker failure or a restart, the controller gets a few seconds to react before
// kstate judges it. Patience names the work that it is being given time for. These tests check when
// that time begins and ends, on a testTree (see fixture_test.go). The values are:
//
//   - ForVacancy: to elect a controller, after the last one has gone.
//   - ForTakeover: for a new controller to deal with the cluster as it found it.
//   - ForFailure: to handle a broker that has gone.
//   - ForReturn: to elect a broker that has come back.
//   - NoPatience: kstate judges the cluster as it is.

// How long kstate is patient.
const (
	takeoverLimit = 30 * time.Second // for a new controller to take over
	electionLimit = 10 * time.Second // to replace a dead leader, or to elect a broker that has returned
	recheckLimit  = 3 * time.Second  // after the controller or a follower has gone
)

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
	recreatePartitionZnodes := func(tree *testTree) {
		tree.Znodes.Remove(znode.TopicPartitionsPath("t"))
		tree.put(znode.TopicPartitionsPath("t"), "")
	}
	editControllerZnodeTwice := func(tree *testTree) { tree.Znodes.Edit(znode.ControllerPath).Version = 2 }
	reportNoLogs := func(tree *testTree) { tree.queryBrokers() } // the responses list none by default

	tests := []struct {
		name  string
		setup treeChange
		age   time.Duration // of the writes that setup makes
		want  Patience
	}{
		{
			name:  "new controller with a dead leader",
			setup: failOverWithDeadLeader,
			age:   takeoverLimit - time.Second,
			want:  ForTakeover,
		},
		{
			name:  "new controller's time is up",
			setup: failOverWithDeadLeader,
			age:   takeoverLimit,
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
			age:  2 * electionLimit,
			want: ForTakeover,
		},
		{
			// Neither the takeover nor a restart can explain why it has no leader.
			name: "leaderless partition is newer than the controller and the brokers",
			setup: func(tree *testTree) {
				tree.registerBroker(3)
				tree.failOver()
				recreatePartitionZnodes(tree)
				tree.setLeaderAndISR("t", model.NoLeader, "3")
			},
			age:  time.Second,
			want: NoPatience,
		},
		{
			name: "controller znode was edited",
			setup: func(tree *testTree) {
				failOverWithDeadLeader(tree)
				editControllerZnodeTwice(tree)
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
			age:   electionLimit - time.Second,
			want:  ForReturn,
		},
		{
			name:  "returned broker was not elected in time",
			setup: restartLastInSyncBroker,
			age:   electionLimit,
			want:  NoPatience,
		},
		{
			name: "broker has returned without its log",
			setup: func(tree *testTree) {
				restartLastInSyncBroker(tree)
				reportNoLogs(tree)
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
	controllerGone := model.Znode{Path: znode.ControllerPath, Missing: true}

	t.Run("controller goes while kstate is watching", func(t *testing.T) {
		s := newTestTree().cluster()
		tickAt(s, testNow)

		seenGoneAt := testNow + (10 * time.Second).Milliseconds()
		s.Apply(controllerGone)
		tickAt(s, seenGoneAt)
		checkPatience(t, "just after the controller has gone", s.Backlog(), ForVacancy)

		tickAt(s, seenGoneAt+recheckLimit.Milliseconds())
		checkPatience(t, "at the limit", s.Backlog(), NoPatience)
	})
	t.Run("controller was gone from the start", func(t *testing.T) {
		s := newTestTree().cluster()
		s.Apply(controllerGone)
		tickAt(s, testNow)

		checkPatience(t, "at the first read", s.Backlog(), NoPatience)
	})
}

func TestPatienceForBrokerFailureExpires(t *testing.T) {
	tests := []struct {
		name    string
		leader  int32         // of t-0
		downFor time.Duration // since kstate saw broker 3 go
		want    Patience
	}{
		{name: "follower has just gone", leader: 1, downFor: recheckLimit - time.Second, want: ForFailure},
		{name: "follower stays down for a recheck", leader: 1, downFor: recheckLimit, want: NoPatience},
		{name: "leader has gone", leader: 3, downFor: electionLimit - time.Second, want: ForFailure},
		{name: "leader was not replaced in time", leader: 3, downFor: electionLimit, want: NoPatience},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			tree := newTestTree()
			tree.setLeaderAndISR("t", tt.leader, "1,2,3")
			s := tree.cluster()
			tickAt(s, ago(time.Minute)) // kstate begins to watch

			// The first tick after the change dates the broker's departure.
			s.Apply(model.Znode{Path: znode.BrokerIDPath(3), Missing: true})
			tickAt(s, ago(tt.downFor))
			tickAt(s, testNow)

			checkPatience(t, "after "+tt.downFor.String(), s.Backlog(), tt.want)
		})
	}
}

func TestPatienceIgnoresEventsThatDoNotApply(t *testing.T) {
	withController := newTestTree().cluster().listBacklog() // a healthy cluster, without tasks
	withoutController := Backlog{}
	broker3JustDied := map[int32]int64{3: testNow}

	tests := []struct {
		name    string
		backlog Backlog
		timing  Timing
	}{
		{
			name:    "broker was down at the first read",
			backlog: withController,
			timing:  Timing{Departed: broker3JustDied, Watched: false},
		},
		{
			name:    "no controller can handle the failure",
			backlog: withoutController,
			timing:  Timing{Departed: broker3JustDied, Watched: true},
		},
		{
			name:    "controller has just gone, but there is a new one",
			backlog: withController,
			timing:  Timing{Vacated: testNow, Watched: true},
		},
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

func TestProgressExtendsPatience(t *testing.T) {
	tests := []struct {
		name      string
		elected   time.Duration // how long ago
		returned  time.Duration // the only in-sync replica of t-0
		lastWrite time.Duration
		want      Patience
	}{
		{"takeover keeps writing", 2 * time.Minute, time.Hour, electionLimit - time.Second, ForTakeover},
		{"takeover has stopped writing", 2 * time.Minute, time.Hour, electionLimit, NoPatience},
		{"takeover is overdue", DefaultTimeouts.OverdueAfter, time.Hour, time.Second, NoPatience},
		{"election keeps writing", time.Hour, time.Minute, electionLimit - time.Second, ForReturn},
		{"election has stopped writing", time.Hour, time.Minute, electionLimit, NoPatience},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			election := Task{TaskID: TaskID{Kind: ElectLeader, Topic: "t"}, readyAt: ago(tt.returned), inherited: true}
			given := circumstances{electedAt: ago(tt.elected), lastWriteAt: ago(tt.lastWrite)}
			backlog := given.backlogWith(election)
			backlog.index = map[TaskID]int{election.TaskID: 0}

			backlog = backlog.withStatuses(given.timing())

			checkPatience(t, "after the last write", &backlog, tt.want)
		})
	}
}
