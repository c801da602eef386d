package state

import (
	"testing"
	"time"

	"kstate/model"
)

func TestServedSinceReturnsTheOldestKnownTime(t *testing.T) {
	earlier := &Backlog{tasks: []Task{{readyAt: 30}, {readyAt: 10}, {readyAt: 20}, {readyAt: 0}}}

	got, _ := new(Backlog).servedSince(earlier)

	equal(t, "the time", got, 10)
}

func TestIdleCountsOnlyTheControllersOwnWork(t *testing.T) {
	backlog := Backlog{tasks: []Task{
		{Idle: time.Minute},
		{Idle: time.Hour, AwaitsBrokers: true},
		{Idle: time.Hour, obsolete: true},
	}}

	equal(t, "the idle time", backlog.Idle(), time.Minute)
}

func TestBacklogsAgreeOnlyWithTheSameConclusions(t *testing.T) {
	for name, c := range map[string]struct {
		other Backlog
		want  bool
	}{
		"only the times differ": {other: Backlog{lastWriteAt: backlogNow}, want: true},
		"an edit is confirmed":  {other: Backlog{confirmedEdit: RoleEdited}},
		"a takeover has begun":  {other: Backlog{patience: ForTakeover}},
		"there is a task":       {other: Backlog{tasks: []Task{{Status: InProgress}}}},
	} {
		equal(t, name, new(Backlog).Agrees(&c.other), c.want)
	}
}

func TestDeletionWaitsForTheBrokersThatKeepTheirLogs(t *testing.T) {
	s := staged(func(b *backlogTree) {
		b.beginDeletion("t")
		b.ask(2)
	})

	equal(t, "the brokers", s.DeletionWaitsFor("t"), []int32{2})
}

func TestDeletionWaitsForABrokerWithAFailedLogDirectory(t *testing.T) {
	s := staged(func(b *backlogTree) {
		b.mark("t")
		b.ask()
		b.answer(3).Dirs[0].Failed = true
	})

	equal(t, "the brokers", s.DeletionWaitsFor("t"), []int32{3})
}

func TestCreationIsAdvancedByTheTopicsFirstZnodes(t *testing.T) {
	s := staged(func(b *backlogTree) {
		b.assign("v", `"0":[1,2]`)
		b.at = ago(time.Minute)
		b.put(model.TopicPartitionsPath("v"), "")
	})

	equal(t, "the wait", s.Backlog().Task(TaskID{Kind: CreateTopic, Topic: "v"}).Waited, time.Minute)
}

func TestDeadLeaderOfSeveralTopicsIsOneTask(t *testing.T) {
	s := staged((*backlogTree).killLeader, func(b *backlogTree) { b.lead("u", 3, "3,1") })

	equal(t, "the number of tasks", len(s.Backlog().tasks), 1)
}

// A controller that remembers an earlier topic ignores the new one, so it must not be blamed for that.
func TestCreationOfARecreatedTopicMayBeIgnored(t *testing.T) {
	for name, c := range map[string]struct {
		then func(*backlogTree)
		want TaskStatus
	}{
		"nothing else is known":       {want: NotPending},
		"no broker has an old log":    {then: func(b *backlogTree) { b.ask() }, want: Stuck},
		"the controller has begun it": {then: func(b *backlogTree) { b.put(model.TopicPartitionsPath("t"), "") }, want: Stuck},
	} {
		s := staged((*backlogTree).recreate, c.then)
		s.NoteEnded(Incarnation{Topic: "t", Czxid: 1})

		backlog := s.listBacklog().withStatuses(&s.timing)

		equal(t, name, backlog.Status(TaskID{Kind: CreateTopic, Topic: "t"}), c.want)
	}
}

func TestCreationOfAnAddedPartitionIsNotAdvancedByOtherWrites(t *testing.T) {
	s := staged(func(b *backlogTree) {
		b.assign("t", `"0":[1,2,3],"1":[1,2]`)
		b.at = ago(10 * time.Minute)
		b.lead("t", 1, "1,2")
	})

	equal(t, "the wait", s.Backlog().Task(TaskID{Kind: CreateTopic, Topic: "t"}).Waited, time.Hour)
}
