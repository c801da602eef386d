package state

import (
	"testing"
	"time"

	"kstate/model"
)

// takeOver elects broker 2 as the controller.
func (b *backlogTree) takeOver() {
	b.put(model.ControllerEpochPath, "2")
	b.write(model.ControllerPath, string(model.EncodeController(2, 2, 1, -1)), 1)
}

// createPartitions gives the topic t the znode that dates its partitions.
func (b *backlogTree) createPartitions() {
	b.Znodes.Remove(model.TopicPartitionsPath("t"))
	b.put(model.TopicPartitionsPath("t"), "")
}

func TestPatience(t *testing.T) {
	withDeadLeader := func(b *backlogTree) {
		b.killLeader()
		b.takeOver()
	}
	withReturnedBroker := func(b *backlogTree) {
		b.lead("t", model.NoLeader, "3")
		b.register(3, "a")
	}

	for name, c := range map[string]struct {
		stage func(*backlogTree)
		age   time.Duration // of the writes that stage makes
		want  Patience
	}{
		"a new controller with a dead leader": {stage: withDeadLeader, age: 29 * time.Second, want: ForTakeover},
		"its time is up":                      {stage: withDeadLeader, age: 30 * time.Second, want: NoPatience},
		"a new controller with nothing to do": {stage: (*backlogTree).takeOver, age: time.Second, want: NoPatience},
		"a new controller with a dead follower": {want: ForTakeover, age: time.Second, stage: func(b *backlogTree) {
			b.Znodes.Remove(model.BrokerIDPath(3))
			b.takeOver()
		}},
		"a new controller with a leaderless partition": {want: ForTakeover, age: 20 * time.Second, stage: func(b *backlogTree) {
			b.lead("t", model.NoLeader, "3")
			b.takeOver()
		}},
		"the partition is newer than the controller and the brokers": {want: NoPatience, age: time.Second, stage: func(b *backlogTree) {
			b.register(3, "a")
			b.takeOver()
			b.createPartitions()
			b.lead("t", model.NoLeader, "3")
		}},
		"/controller has been edited": {want: NoPatience, age: 5 * time.Second, stage: func(b *backlogTree) {
			withDeadLeader(b)
			b.Znodes.Edit(model.ControllerPath).Version = 2
		}},
		"kstate's own controller is paused": {want: NoPatience, age: time.Second, stage: func(b *backlogTree) {
			withDeadLeader(b)
			b.Timing.Supervised = true
		}},
		"the source has no times": {want: NoPatience, age: time.Second, stage: func(b *backlogTree) {
			withDeadLeader(b)
			b.Timing = Timing{}
		}},

		"a broker has returned":        {stage: withReturnedBroker, age: 9 * time.Second, want: ForReturn},
		"it has not been elected soon": {stage: withReturnedBroker, age: 10 * time.Second, want: NoPatience},
		"it has returned without its log": {want: NoPatience, age: time.Second, stage: func(b *backlogTree) {
			withReturnedBroker(b)
			b.ask()
		}},
	} {
		tree := newBacklogTree()
		tree.at = ago(c.age)
		c.stage(tree)

		if got := ClusterOf(tree.Snapshot).Backlog().Patience(); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestPatienceWithAVacancyNeedsAWitness(t *testing.T) {
	gone := model.Znode{Path: model.ControllerPath, Missing: true}
	patienceAt := func(s *Cluster, seconds int64) Patience {
		s.Tick(backlogNow+seconds*1000, DefaultTimeouts, false)
		return s.Backlog().Patience()
	}

	watched := ClusterOf(newBacklogTree().Snapshot)
	patienceAt(watched, 0)
	watched.Apply(gone)
	if got := patienceAt(watched, 10); got != ForVacancy {
		t.Errorf("just after the controller has gone: got %q, want %q", got, ForVacancy)
	}
	if got := patienceAt(watched, 13); got != NoPatience {
		t.Errorf("3 s later: got %q, want no patience", got)
	}

	openedLater := ClusterOf(newBacklogTree().Snapshot)
	openedLater.Apply(gone)
	if got := patienceAt(openedLater, 0); got != NoPatience {
		t.Errorf("if the controller was gone from the start: got %q, want no patience", got)
	}
}

func TestPatienceWithABrokerFailureEndsWhenItIsNeglected(t *testing.T) {
	for name, c := range map[string]struct {
		leader int32         // of t; broker 3 goes down
		after  time.Duration // since kstate saw it go
		want   Patience
	}{
		"a follower has just gone":           {leader: 1, after: 2 * time.Second, want: ForFailure},
		"a recheck has confirmed that":       {leader: 1, after: 3 * time.Second, want: NoPatience},
		"a leader has gone":                  {leader: 3, after: 9 * time.Second, want: ForFailure},
		"the controller has not replaced it": {leader: 3, after: 10 * time.Second, want: NoPatience},
	} {
		s := staged(func(b *backlogTree) { b.lead("t", c.leader, "1,2,3") })
		s.Tick(ago(time.Minute), DefaultTimeouts, false)

		s.Apply(model.Znode{Path: model.BrokerIDPath(3), Missing: true})
		s.Tick(ago(c.after), DefaultTimeouts, false)
		s.Tick(backlogNow, DefaultTimeouts, false)

		if got := s.Backlog().Patience(); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestPatienceIsNotGivenForAnEventThatDoesNotApply(t *testing.T) {
	justDeparted := map[int32]int64{3: backlogNow}
	for name, c := range map[string]struct {
		backlog Backlog
		timing  Timing
	}{
		"a broker was down at the first read": {backlog: Backlog{index: map[TaskID]int{}}, timing: Timing{Departed: justDeparted}},
		"no controller can handle a failure":  {timing: Timing{Departed: justDeparted, Watched: true}},
		"the vacancy has been filled":         {backlog: Backlog{index: map[TaskID]int{}}, timing: Timing{Vacated: backlogNow, Watched: true}},
	} {
		c.timing.Timeouts = DefaultTimeouts
		c.timing.Now = backlogNow

		if got := new(c.backlog.withStatuses(&c.timing)).Patience(); got != NoPatience {
			t.Errorf("%s: got %q, want no patience", name, got)
		}
	}
}
