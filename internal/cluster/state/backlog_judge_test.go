package state

import (
	"fmt"
	"testing"
	"time"

	"kstate/model"
)

func TestJudge(t *testing.T) {
	const old, veryOld, lately = 2 * time.Minute, 19 * time.Minute, 30 * time.Second
	deletion := func(age time.Duration) Task {
		return Task{TaskID: TaskID{Kind: DeleteTopic, Topic: "t"}, readyAt: ago(age)}
	}
	with := func(task Task, change func(*Task)) Task {
		change(&task)
		return task
	}
	begun := func(age time.Duration, undeleted ...int32) Task {
		return with(deletion(age), func(x *Task) {
			x.advancedAt = x.readyAt
			x.AwaitsBrokers = true
			x.Undeleted = undeleted
		})
	}
	partly := func(x *Task) { x.partlyDeleted = true }
	obsolete := func(x *Task) { x.obsolete = true }
	momentary := func(x *Task) { x.momentary = true }
	recreated := func(x *Task) { x.mayBeRecreated = true }
	deadLeader := Task{TaskID: TaskID{Kind: ReplaceBroker, Broker: 3}}

	type scene func(b *Backlog, t *Timing)
	busy := func(b *Backlog, _ *Timing) { b.lastWriteAt = ago(lately) }
	firstLook := func(_ *Backlog, t *Timing) { t.Watched = false }
	beside := func(other Task) scene {
		return func(b *Backlog, _ *Timing) {
			other.Topic = "other"
			b.tasks = append(b.tasks, other)
			b.lastWriteAt = max(b.lastWriteAt, other.advancedAt)
		}
	}
	served := func(ready time.Duration) scene {
		return func(_ *Backlog, t *Timing) {
			t.Advanced = ago(lately)
			t.Served = []Served{{At: ago(lately), Ready: ago(ready)}}
		}
	}
	advancing := func(x *Task) { x.advancedAt = ago(lately) }

	for name, c := range map[string]struct {
		task  Task
		scene scene
		want  TaskStatus
		doubt bool
	}{
		"young":                     {task: deletion(time.Minute), want: InProgress},
		"old":                       {task: deletion(old), want: Stuck},
		"old, at the first look":    {task: deletion(old), scene: firstLook, want: AgeUnknown},
		"old, the controller wrote": {task: deletion(old), scene: busy, want: InProgress},
		"old, a request went":       {task: deletion(old), scene: served(time.Minute), want: InProgress},
		"old, a new controller":     {task: deletion(old), scene: func(b *Backlog, _ *Timing) { b.electedAt = ago(time.Minute) }, want: InProgress},
		"old, a long takeover": {task: deletion(veryOld), want: InProgress, scene: func(b *Backlog, _ *Timing) {
			b.electedAt = ago(old)
			b.takeoverAllowance = time.Minute
		}},
		"supervised":    {task: deletion(old), scene: func(_ *Backlog, t *Timing) { t.Supervised = true }, want: NotPending},
		"without times": {task: deletion(old), scene: func(_ *Backlog, t *Timing) { *t = Timing{} }, want: AgeUnknown},
		"in the future": {task: deletion(-time.Hour), want: AgeUnknown},
		"in the future, the controller works": {task: deletion(-time.Hour), want: InProgress,
			scene: func(_ *Backlog, t *Timing) { t.Advanced = t.Now }},
		"in the future, the controller worked": {task: deletion(-time.Hour), scene: served(old), want: AgeUnknown},
		"old, the last write is in the future": {task: deletion(old), want: AgeUnknown,
			scene: func(b *Backlog, _ *Timing) { b.lastWriteAt = ago(-time.Hour) }},
		"young, other work is stuck": {task: deletion(time.Minute), scene: beside(deletion(old)), want: InProgress},

		"very old, the controller wrote":       {task: deletion(veryOld), scene: busy, want: Overdue},
		"very old, newer work ends":            {task: deletion(veryOld), scene: served(time.Minute), want: Overdue},
		"very old, newer work advances":        {task: deletion(veryOld), scene: beside(begun(lately)), want: Overdue},
		"very old, its queue ends":             {task: deletion(veryOld), scene: served(veryOld), want: InProgress},
		"very old, other very old work ends":   {task: deletion(time.Hour), scene: served(veryOld), want: InProgress},
		"very old, its queue advances":         {task: deletion(veryOld), scene: beside(with(begun(veryOld), advancing)), want: InProgress},
		"very old, the controller has stopped": {task: deletion(veryOld), want: Stuck},
		"very old, its queue ended long ago": {task: deletion(veryOld), want: Overdue, scene: func(b *Backlog, t *Timing) {
			busy(b, t)
			t.Served = []Served{{At: ago(old), Ready: ago(veryOld)}}
		}},
		"very old, a recent controller wrote": {task: deletion(veryOld), want: InProgress, scene: func(b *Backlog, t *Timing) {
			busy(b, t)
			b.electedAt = ago(old)
		}},

		"begun, young":                     {task: begun(time.Minute), want: InProgress},
		"begun lately":                     {task: with(begun(veryOld), advancing), want: InProgress},
		"begun, old":                       {task: begun(old), want: Overdue, doubt: true},
		"begun, old, the controller wrote": {task: begun(old), scene: busy, want: Overdue},
		"begun, old, its queue ends":       {task: begun(old), scene: served(old - time.Second), want: InProgress},
		"begun, old, other work is stuck":  {task: begun(old), scene: beside(deletion(old)), want: Stuck},
		"one log is left, young":           {task: with(begun(time.Minute, 2), partly), want: InProgress},
		"one log is left":                  {task: with(begun(old, 2), partly), want: Blocked},
		"one log is left, begun lately":    {task: with(with(begun(veryOld, 2), partly), advancing), want: InProgress},
		"no log is left":                   {task: with(deletion(old), partly), want: Stuck},
		"all logs are left, idle, its queue ends": {task: begun(old, 1, 2), want: Overdue, doubt: true,
			scene: func(_ *Backlog, t *Timing) { t.Served = []Served{{At: ago(lately), Ready: ago(old)}} }},
		"all logs are left":                   {task: begun(old, 1, 2), want: Overdue, doubt: true},
		"all logs are left, controller wrote": {task: begun(old, 1, 2), scene: busy, want: Blocked},

		"obsolete, young":                {task: with(deletion(time.Minute), obsolete), want: InProgress},
		"obsolete":                       {task: with(deletion(old), obsolete), want: LeftOver, doubt: true},
		"obsolete, the controller wrote": {task: with(deletion(old), obsolete), scene: busy, want: LeftOver},
		"obsolete, its queue ends":       {task: with(deletion(old), obsolete), scene: served(old), want: InProgress},
		"stranded, young":                {task: with(deletion(time.Second), func(x *Task) { x.stranded = true }), want: LeftOver, doubt: true},
		"obsolete move":                  {task: Task{TaskID: TaskID{Kind: DropMoves}, readyAt: ago(old), obsolete: true}, want: LeftOver},

		"momentary":                 {task: with(deletion(time.Second), momentary), want: InProgress},
		"momentary, and it lasts":   {task: with(deletion(lately), momentary), want: NotPending},
		"momentary, in the future":  {task: with(deletion(-time.Hour), momentary), want: NotPending},
		"may be recreated, in turn": {task: with(deletion(old), recreated), scene: busy, want: InProgress},
		"may be recreated":          {task: with(deletion(old), recreated), want: NotPending},

		"creation, old":      {task: Task{TaskID: TaskID{Kind: CreateTopic}, readyAt: ago(old)}, want: Stuck},
		"creation, very old": {task: Task{TaskID: TaskID{Kind: CreateTopic}, readyAt: ago(veryOld)}, scene: busy, want: NotPending},

		"dead leader, at the first look":  {task: deadLeader, scene: firstLook, want: AgeUnknown},
		"dead leader, at the second look": {task: deadLeader, want: AgeUnknown, doubt: true},
		"dead leader, supervised":         {task: deadLeader, scene: func(_ *Backlog, t *Timing) { t.Supervised = true }, want: NotPending},
		"dead leader, neglected": {task: deadLeader, want: Neglected, doubt: true,
			scene: func(_ *Backlog, t *Timing) { t.Departed = map[int32]int64{3: ago(lately)} }},
		"dead leader, neglected, other work is stuck": {task: deadLeader, want: Stuck, doubt: true, scene: func(b *Backlog, t *Timing) {
			t.Departed = map[int32]int64{3: ago(lately)}
			beside(deletion(old))(b, t)
		}},
		"dead leader, seen to go long ago": {task: deadLeader, want: Stuck, doubt: true,
			scene: func(_ *Backlog, t *Timing) { t.Departed = map[int32]int64{3: ago(old)} }},
	} {
		b := Backlog{tasks: []Task{c.task}, electedAt: ago(24 * time.Hour), lastWriteAt: max(ago(24*time.Hour), c.task.advancedAt)}
		timing := Timing{Timeouts: DefaultTimeouts, Now: backlogNow, Watched: true}
		if c.scene != nil {
			c.scene(&b, &timing)
		}
		b = b.withStatuses(&timing)
		_, doubt := b.ControllerInDoubt()
		if got := b.tasks[0].Status; got != c.want || doubt != c.doubt || b.ControllerStopped() != (b.Tasks(Stuck) != nil) {
			t.Errorf("%s: status %d, want %d; in doubt: %v; stopped: %v", name, got, c.want, doubt, b.ControllerStopped())
		}
	}
}

func TestPiledUpWorkBlamesTheControllerOnlyWithoutTimes(t *testing.T) {
	notifications := func(b *backlogTree) {
		for n := range ManyNotifications {
			b.put(fmt.Sprintf("%s/isr_change_%010d", model.IsrChangeNotificationPath, n), "")
		}
	}
	for name, c := range map[string]struct {
		stage func(b *backlogTree)
		want  bool
	}{
		"notifications": {notifications, true},
		"a deletion":    {func(b *backlogTree) { b.mark("t") }, false},
		"a deletion and an election": {func(b *backlogTree) {
			b.mark("t")
			b.requestElection("u")
		}, true},
		"a deletion and an unparsable election": {func(b *backlogTree) {
			b.mark("t")
			b.put(model.PreferredReplicaElectionPath, "{")
		}, false},
	} {
		tree := newBacklogTree()
		tree.at = ago(time.Second)
		c.stage(tree)
		if ClusterOf(tree.Snapshot).Backlog().ControllerStopped() {
			t.Errorf("%s: the controller is blamed for young work", name)
		}
		tree.Timing = Timing{}
		if got := ClusterOf(tree.Snapshot).Backlog().ControllerStopped(); got != c.want {
			t.Errorf("%s: without times, the controller has stopped: %v", name, got)
		}
	}
}

// A deletion that ends leaves no time, so only two looks show that its queue advances.
func TestAQueueOfDeletionsThatAdvancesIsInProgress(t *testing.T) {
	ways := map[string]func(first, second *Snapshot) *Cluster{
		"second look": func(first, second *Snapshot) *Cluster {
			s := ClusterOf(second)
			s.CompareWith(ClusterOf(first).Backlog())
			return s
		},
		"dashboard": func(first, second *Snapshot) *Cluster {
			s := ClusterOf(first)
			s.Tick(ago(time.Minute), DefaultTimeouts, false)
			s.MoveTo(&first.Znodes, second)
			s.Tick(backlogNow, DefaultTimeouts, false)
			return s
		},
	}
	for way, look := range ways {
		for requested, want := range map[time.Duration]TaskStatus{time.Hour: InProgress, 2 * time.Minute: Overdue} {
			tree := newBacklogTree()
			tree.mark("t")
			tree.at = ago(requested)
			tree.mark("u")
			first := tree.Snapshot
			tree.Snapshot = first.Fork()
			tree.Znodes.Remove(model.TopicPath("u"))
			tree.Znodes.Remove(model.DeleteTopicPath("u"))
			if got := look(first, tree.Snapshot).Backlog().Status(TaskID{Kind: DeleteTopic, Topic: "t"}); got != want {
				t.Errorf("%s, a deletion from %v ago ends: status %d, want %d", way, requested, got, want)
			}
		}
	}
}

func TestWhatNeedsASecondLook(t *testing.T) {
	for name, c := range map[string]struct {
		backlog Backlog
		want    bool
	}{
		"no controller":           {Backlog{lacksController: true}, true},
		"an edit of /controller":  {Backlog{suspectedEdit: RoleEdited, confirmedEdit: RoleEdited}, true},
		"work of unknown age":     {Backlog{tasks: []Task{{Status: AgeUnknown}}}, true},
		"work that may be damage": {Backlog{tasks: []Task{{Status: InProgress, momentary: true}}}, true},
		"other work in progress":  {Backlog{tasks: []Task{{Status: InProgress}}}, false},
	} {
		equal(t, name, c.backlog.NeedsRecheck(), c.want)
	}
}

func TestALeadersWriteDoesNotShowThatTheControllerWorks(t *testing.T) {
	tree := newBacklogTree()
	tree.mark("t")
	tree.at = ago(time.Second)
	tree.lead("u", 1, "1,2")
	tree.put(model.IsrChangeNotificationPath+"/isr_change_0000000001", `{"version":1,"partitions":[{"topic":"u","partition":0}]}`)
	equal(t, "the controller has stopped", ClusterOf(tree.Snapshot).Backlog().ControllerStopped(), true)
}

// A client can end a momentary task, for example by removing the settings that it has written.
func TestTheEndOfAMomentaryTaskDoesNotShowThatTheControllerWorks(t *testing.T) {
	for _, momentary := range []bool{false, true} {
		_, served := new(Backlog).servedSince(&Backlog{tasks: []Task{{momentary: momentary}}})
		equal(t, fmt.Sprint("served, if momentary is ", momentary), served, !momentary)
	}
}
