package state

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"kstate/internal/config"
	"kstate/model"
)

// backlogNow is the time of these tests, in ms since 1970.
const backlogNow = 1_700_000_000_000

func ago(d time.Duration) int64 { return backlogNow - d.Milliseconds() }

// backlogTree has the brokers 1 to 3, of which 1 is the controller, and the topics t and u with one partition each.
type backlogTree struct {
	*Snapshot
	zxid int64
	at   int64 // of the next write
}

// newBacklogTree was written a day ago. Further writes are an hour old.
func newBacklogTree() *backlogTree {
	tree := &backlogTree{Snapshot: NewSnapshot(""), at: ago(24 * time.Hour)}
	tree.Timing = Timing{Patience: DefaultPatience, Now: backlogNow, Watched: true}
	tree.Pruned = map[string]bool{}
	for _, path := range model.PersistentPaths() {
		tree.put(path, "")
	}
	for id := int32(1); id <= 3; id++ {
		tree.register(id, "a")
	}
	tree.put(model.ControllerEpochPath, "1")
	tree.write(model.ControllerPath, string(model.EncodeController(2, 1, 1, -1)), 1)
	for _, topic := range []string{"t", "u"} {
		tree.assign(topic, `"0":[1,2,3]`)
		tree.lead(topic, 1, "1,2,3")
	}
	tree.at = ago(time.Hour)
	return tree
}

func (b *backlogTree) write(path, data string, session int64) {
	b.zxid++
	stat := model.Stat{Czxid: b.zxid, Ctime: b.at, Mzxid: b.zxid, Mtime: b.at, EphemeralOwner: session}
	if was := b.Znodes.Find(path); was != nil && was.Czxid != 0 && session == 0 {
		stat.Czxid = was.Czxid
		stat.Ctime = was.Ctime
		stat.Version = was.Version + 1
	}
	b.Apply(model.Znode{Path: path, Data: []byte(data), Stat: stat})
}

func (b *backlogTree) put(path, data string) { b.write(path, data, 0) }

func (b *backlogTree) register(id int32, host string) {
	endpoint := model.Endpoint{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: host, Port: id}
	b.write(model.BrokerIDPath(id), string(model.EncodeBroker(&model.Broker{Endpoints: []model.Endpoint{endpoint}}, 5, -1, 0)), 1)
}

func (b *backlogTree) assign(topic, partitions string) {
	b.put(model.TopicPath(topic), `{"version":2,"partitions":{`+partitions+`}}`)
}

func (b *backlogTree) lead(topic string, leader int32, isr string) {
	b.put(model.TopicPartitionStatePath(model.TP(topic, 0)),
		fmt.Sprintf(`{"controller_epoch":1,"leader":%d,"version":1,"leader_epoch":0,"isr":[%s]}`, leader, isr))
}

func (b *backlogTree) mark(topic string) { b.put(model.DeleteTopicPath(topic), "") }

func (b *backlogTree) beginDeletion(topic string) {
	b.mark(topic)
	b.lead(topic, model.NoLeader, "1")
}

// ask lets all brokers answer, and these say that they have a log of t.
func (b *backlogTree) ask(withLog ...int32) {
	b.Brokers = BrokerAnswers{At: backlogNow, ControllerEpoch: 1, Brokers: map[int32]*BrokerAnswer{}}
	for id := int32(1); id <= 3; id++ {
		answer := &BrokerAnswer{Epoch: b.Znodes.Find(model.BrokerIDPath(id)).Czxid, Contact: Answered, Dirs: []LogDir{{Path: "/data"}}}
		if slices.Contains(withLog, id) {
			answer.Logs = map[string][]Log{"t": {{}}}
		}
		b.Brokers.Brokers[id] = answer
	}
}

func (b *backlogTree) requestMove(topic, replicas string) {
	b.put(model.ReassignPartitionsPath, fmt.Sprintf(`{"version":1,"partitions":[{"topic":%q,"partition":0,"replicas":[%s]}]}`, topic, replicas))
}

func (b *backlogTree) requestElection(topic string) {
	b.put(model.PreferredReplicaElectionPath, fmt.Sprintf(`{"version":1,"partitions":[{"topic":%q,"partition":0}]}`, topic))
}

func (b *backlogTree) killLeader() {
	b.lead("t", 3, "3,1")
	b.Znodes.Remove(model.BrokerIDPath(3))
}

func TestListBacklog(t *testing.T) {
	hourAgo := ago(time.Hour)
	task := func(kind TaskKind, topic string, change func(*Task)) []Task {
		task := Task{TaskID: TaskID{Kind: kind, Topic: topic}, ready: hourAgo}
		if kind == DeleteTopic {
			task.znodesLeft = 1
		}
		if change != nil {
			change(&task)
		}
		return []Task{task}
	}
	begun := func(awaits, partly bool, undeleted ...int32) []Task {
		return task(DeleteTopic, "t", func(x *Task) {
			x.advanced = hourAgo
			x.AwaitsBrokers = awaits
			x.partlyDeleted = partly
			x.Undeleted = undeleted
		})
	}
	obsolete := func(x *Task) {
		x.obsolete = true
		x.znodesLeft = 0
	}
	momentary := func(x *Task) { x.momentary = true }
	for name, c := range map[string]struct {
		stage func(b *backlogTree)
		want  []Task
	}{
		"nothing": {func(*backlogTree) {}, nil},
		"no controller": {func(b *backlogTree) {
			b.mark("t")
			b.Znodes.Remove(model.ControllerPath)
		}, nil},
		"a lost watch": {func(b *backlogTree) {
			b.Znodes.Remove(model.DeleteTopicsPath)
			b.put(model.DeleteTopicsPath, "")
			b.mark("t")
		}, nil},

		"deletion": {func(b *backlogTree) { b.mark("t") }, task(DeleteTopic, "t", nil)},
		"deletion, a host came back later": {func(b *backlogTree) {
			b.mark("t")
			b.at = ago(time.Minute)
			b.register(3, "a")
		}, task(DeleteTopic, "t", func(x *Task) { x.ready = ago(time.Minute) })},
		"deletion, a host is down": {func(b *backlogTree) {
			b.mark("t")
			b.Znodes.Remove(model.BrokerIDPath(3))
		}, nil},
		"deletion is disabled": {func(b *backlogTree) {
			b.mark("t")
			b.Snapshot = b.With(new(config.Broker).With("--override", config.DeleteTopicEnable, "false"))
		}, nil},
		"deletion, the request has children": {func(b *backlogTree) {
			b.mark("t")
			b.put(model.DeleteTopicPath("t")+"/x", "")
		}, nil},
		"deletion, a host has a local address": {func(b *backlogTree) {
			b.register(3, "localhost")
			b.mark("t")
		}, nil},
		"deletion, the controller has a local address": {func(b *backlogTree) {
			b.register(1, "localhost")
			b.mark("t")
		}, task(DeleteTopic, "t", nil)},
		"deletion, a disk has failed": {func(b *backlogTree) {
			b.mark("t")
			b.ask()
			b.Brokers.Brokers[2].Dirs[0].Failed = true
		}, nil},
		"deletion has not begun, a host is silent": {func(b *backlogTree) {
			b.mark("t")
			b.ask()
			b.Brokers.Brokers[2].Contact = Silent
		}, task(DeleteTopic, "t", nil)},
		"deletion has begun, a host is silent": {func(b *backlogTree) {
			b.beginDeletion("t")
			b.ask()
			b.Brokers.Brokers[2].Contact = Silent
		}, nil},
		"deletion has begun": {func(b *backlogTree) { b.beginDeletion("t") }, begun(true, false)},
		"deletion has begun, one log is left": {func(b *backlogTree) {
			b.beginDeletion("t")
			b.ask(2)
		}, begun(true, true, 2)},
		"deletion has begun, all logs are left": {func(b *backlogTree) {
			b.beginDeletion("t")
			b.ask(1, 2, 3)
		}, begun(true, false, 1, 2, 3)},
		"deletion has begun, no log is left": {func(b *backlogTree) {
			b.beginDeletion("t")
			b.ask()
		}, begun(false, true)},
		"deletion has begun, a host has not listed its logs": {func(b *backlogTree) {
			b.beginDeletion("t")
			b.ask()
			b.Brokers.Brokers[2].Gaps = []Gap{{About: AboutLogs, Why: "not authorized"}}
		}, begun(true, true)},
		"deletion has begun since the brokers were asked": {func(b *backlogTree) {
			b.beginDeletion("t")
			b.ask(2)
			b.Brokers.At = ago(2 * time.Hour)
		}, begun(true, false)},
		"deletion of a topic that is gone": {func(b *backlogTree) { b.mark("gone") }, task(DeleteTopic, "gone", obsolete)},

		"new topic":                 {func(b *backlogTree) { b.assign("v", `"0":[1,2]`) }, task(CreateTopic, "v", nil)},
		"new topic without brokers": {func(b *backlogTree) { b.assign("v", `"0":[4]`) }, nil},
		"settings without a topic":  {func(b *backlogTree) { b.put(model.TopicConfigPath("v"), `{"version":1,"config":{}}`) }, task(CreateTopic, "v", momentary)},
		"new topic, passed over": {func(b *backlogTree) {
			b.assign("v", `"0":[1,2]`)
			b.at = ago(time.Minute)
			b.lead("u", 2, "1,2,3")
		}, task(CreateTopic, "v", func(x *Task) { x.mayBeRecreated = true })},
		"added partition": {func(b *backlogTree) { b.assign("t", `"0":[1,2,3],"1":[1,2]`) }, task(CreateTopic, "t", nil)},
		"added partition, passed over": {func(b *backlogTree) {
			b.assign("t", `"0":[1,2,3],"1":[1,2]`)
			b.at = ago(time.Minute)
			b.lead("u", 2, "1,2,3")
		}, task(CreateTopic, "t", nil)},
		"removed state": {func(b *backlogTree) {
			b.assign("t", `"0":[1,2,3]`)
			b.Znodes.Remove(model.TopicPartitionStatePath(model.TP("t", 0)))
			b.Pruned["t"] = true
		}, task(CreateTopic, "t", momentary)},

		"dead leader": {(*backlogTree).killLeader, []Task{{TaskID: TaskID{Kind: ReplaceBroker, Broker: 3}}}},
		"dead leader without a successor": {func(b *backlogTree) {
			b.killLeader()
			b.lead("t", 3, "3")
		}, nil},
		"dead leader, and an invalid setting fails all elections": {func(b *backlogTree) {
			b.killLeader()
			b.lead("u", 3, "3")
			b.put(model.TopicConfigPath("u"), `{"version":1,"config":{"unclean.leader.election.enable":"perhaps"}}`)
		}, nil},
		"a replica in sync has come back": {func(b *backlogTree) {
			b.lead("t", model.NoLeader, "3")
			b.register(3, "a")
		}, task(ElectLeader, "t", momentary)},

		"election":            {func(b *backlogTree) { b.requestElection("t") }, task(HandleElection, "", nil)},
		"unparsable election": {func(b *backlogTree) { b.put(model.PreferredReplicaElectionPath, "{") }, nil},
		"election of a partition that never had a leader": {func(b *backlogTree) {
			b.assign("v", `"0":[4]`)
			b.requestElection("v")
		}, nil},

		"requested move":              {func(b *backlogTree) { b.requestMove("t", "3,2,1") }, task(HandleMoves, "", nil)},
		"move with a repeated broker": {func(b *backlogTree) { b.requestMove("t", "1,1") }, nil},
		"move of a topic that is gone": {func(b *backlogTree) {
			b.requestMove("gone", "1")
			b.at = ago(time.Second)
			b.requestMove("gone", "1") // as when another entry is done
		}, task(DropMoves, "gone", obsolete)},
		"move of an earlier topic of that name": {func(b *backlogTree) {
			b.requestMove("v", "3")
			b.assign("v", `"0":[1]`)
			b.lead("v", 1, "1")
		}, task(DropMoves, "v", obsolete)},
		"a move copies": {func(b *backlogTree) {
			b.put(model.TopicPath("t"), `{"version":2,"partitions":{"0":[1,2,3]},"adding_replicas":{"0":[3]},"removing_replicas":{}}`)
			b.lead("t", 1, "1,2")
			b.requestMove("t", "1,2,3")
		}, nil},
		"a move has been copied": {func(b *backlogTree) {
			b.put(model.TopicPath("t"), `{"version":2,"partitions":{"0":[1,2,3]},"adding_replicas":{"0":[3]},"removing_replicas":{}}`)
		}, task(FinishMove, "t", nil)},

		"ISR notification": {func(b *backlogTree) { b.put(model.IsrChangeNotificationPath+"/isr_change_0000000001", "") },
			task(ReadISRChanges, "", nil)},
		"log directory notification": {func(b *backlogTree) { b.put(model.LogDirEventNotificationPath+"/log_dir_event_0000000001", "") },
			task(ReadLogDirEvents, "", nil)},
	} {
		tree := newBacklogTree()
		c.stage(tree)
		got := ClusterOf(tree.Snapshot).listBacklog().tasks
		if fmt.Sprintf("%#v", got) != fmt.Sprintf("%#v", c.want) {
			t.Errorf("%s:\n got %#v\nwant %#v", name, got, c.want)
		}
	}
}

func TestJudge(t *testing.T) {
	const old, veryOld, lately = 2 * time.Minute, 19 * time.Minute, 30 * time.Second
	deletion := func(age time.Duration) Task {
		return Task{TaskID: TaskID{Kind: DeleteTopic, Topic: "t"}, ready: ago(age)}
	}
	with := func(task Task, change func(*Task)) Task {
		change(&task)
		return task
	}
	begun := func(age time.Duration, undeleted ...int32) Task {
		return with(deletion(age), func(x *Task) {
			x.advanced = x.ready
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
	busy := func(b *Backlog, _ *Timing) { b.wrote = ago(lately) }
	firstLook := func(_ *Backlog, t *Timing) { t.Watched = false }
	beside := func(other Task) scene {
		return func(b *Backlog, _ *Timing) {
			other.Topic = "other"
			b.tasks = append(b.tasks, other)
			b.wrote = max(b.wrote, other.advanced)
		}
	}
	served := func(ready time.Duration) scene {
		return func(_ *Backlog, t *Timing) {
			t.Advanced = ago(lately)
			t.Served = []Served{{At: ago(lately), Ready: ago(ready)}}
		}
	}
	advancing := func(x *Task) { x.advanced = ago(lately) }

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
		"old, a new controller":     {task: deletion(old), scene: func(b *Backlog, _ *Timing) { b.elected = ago(time.Minute) }, want: InProgress},
		"old, a long takeover": {task: deletion(veryOld), want: InProgress, scene: func(b *Backlog, _ *Timing) {
			b.elected = ago(old)
			b.takeover = time.Minute
		}},
		"supervised":    {task: deletion(old), scene: func(_ *Backlog, t *Timing) { t.Supervised = true }, want: NotPending},
		"without times": {task: deletion(old), scene: func(_ *Backlog, t *Timing) { *t = Timing{} }, want: AgeUnknown},
		"in the future": {task: deletion(-time.Hour), want: AgeUnknown},
		"in the future, the controller works": {task: deletion(-time.Hour), want: InProgress,
			scene: func(_ *Backlog, t *Timing) { t.Advanced = t.Now }},

		"very old, the controller wrote":       {task: deletion(veryOld), scene: busy, want: Overdue},
		"very old, newer work ends":            {task: deletion(veryOld), scene: served(time.Minute), want: Overdue},
		"very old, newer work advances":        {task: deletion(veryOld), scene: beside(begun(lately)), want: Overdue},
		"very old, its queue ends":             {task: deletion(veryOld), scene: served(veryOld), want: InProgress},
		"very old, other very old work ends":   {task: deletion(time.Hour), scene: served(veryOld), want: InProgress},
		"very old, its queue advances":         {task: deletion(veryOld), scene: beside(with(begun(veryOld), advancing)), want: InProgress},
		"very old, the controller has stopped": {task: deletion(veryOld), want: Stuck},

		"begun, young":                        {task: begun(time.Minute), want: InProgress},
		"begun lately":                        {task: with(begun(veryOld), advancing), want: InProgress},
		"begun, old":                          {task: begun(old), want: Overdue, doubt: true},
		"begun, old, the controller wrote":    {task: begun(old), scene: busy, want: Overdue},
		"begun, old, its queue ends":          {task: begun(old), scene: served(old - time.Second), want: InProgress},
		"begun, old, other work is stuck":     {task: begun(old), scene: beside(deletion(old)), want: Stuck},
		"one log is left, young":              {task: with(begun(time.Minute, 2), partly), want: InProgress},
		"one log is left":                     {task: with(begun(old, 2), partly), want: Blocked},
		"all logs are left":                   {task: begun(old, 1, 2), want: Overdue, doubt: true},
		"all logs are left, controller wrote": {task: begun(old, 1, 2), scene: busy, want: Blocked},

		"obsolete, young":                {task: with(deletion(time.Minute), obsolete), want: InProgress},
		"obsolete":                       {task: with(deletion(old), obsolete), want: LeftOver, doubt: true},
		"obsolete, the controller wrote": {task: with(deletion(old), obsolete), scene: busy, want: LeftOver},
		"obsolete, its queue ends":       {task: with(deletion(old), obsolete), scene: served(old), want: InProgress},
		"obsolete move":                  {task: Task{TaskID: TaskID{Kind: DropMoves}, ready: ago(old), obsolete: true}, want: LeftOver},

		"momentary":                 {task: with(deletion(time.Second), momentary), want: InProgress},
		"momentary, and it lasts":   {task: with(deletion(lately), momentary), want: NotPending},
		"may be recreated, in turn": {task: with(deletion(old), recreated), scene: busy, want: InProgress},
		"may be recreated":          {task: with(deletion(old), recreated), want: NotPending},

		"creation, very old": {task: Task{TaskID: TaskID{Kind: CreateTopic}, ready: ago(veryOld)}, scene: busy, want: NotPending},

		"dead leader, at the first look":  {task: deadLeader, scene: firstLook, want: AgeUnknown},
		"dead leader, at the second look": {task: deadLeader, want: AgeUnknown, doubt: true},
		"dead leader, seen to go long ago": {task: deadLeader, want: Stuck, doubt: true,
			scene: func(_ *Backlog, t *Timing) { t.Departed = map[int32]int64{3: ago(old)} }},
	} {
		b := Backlog{tasks: []Task{c.task}, elected: ago(24 * time.Hour), wrote: max(ago(24*time.Hour), c.task.advanced)}
		timing := Timing{Patience: DefaultPatience, Now: backlogNow, Watched: true}
		if c.scene != nil {
			c.scene(&b, &timing)
		}
		b = b.judged(&timing)
		_, doubt := b.ControllerInDoubt()
		if got := b.tasks[0].Status; got != c.want || doubt != c.doubt || b.ControllerStopped() != (got == Stuck) {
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
			s.Tick(ago(time.Minute), DefaultPatience, false)
			s.MoveTo(&first.Znodes, second)
			s.Tick(backlogNow, DefaultPatience, false)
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
