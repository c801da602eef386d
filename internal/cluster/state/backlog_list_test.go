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

// backlogTree has the brokers 1 to 3, of which 1 is the controller, and the topics t and u with one partition each.
type backlogTree struct {
	*Snapshot
	zxid int64
	at   int64 // of the next write
}

// newBacklogTree was written a day ago. Further writes are an hour old.
func newBacklogTree() *backlogTree {
	tree := &backlogTree{Snapshot: NewSnapshot(""), at: ago(24 * time.Hour)}
	tree.Timing = Timing{Timeouts: DefaultTimeouts, Now: backlogNow, Watched: true}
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

// writeProtect lets only somebody other than the brokers change a znode.
func (b *backlogTree) writeProtect(path string) {
	everybody := ACL{Scheme: "world", ID: "anyone", Perms: "r"}
	b.SetACL(model.ControllerPath, []ACL{everybody, {Scheme: "sasl", ID: "kafka", Perms: "rwcda"}})
	b.SetACL(path, []ACL{everybody, {Scheme: "sasl", ID: "alice", Perms: "rwcda"}})
}

// hide makes a znode one that kstate may not read.
func (b *backlogTree) hide(path string) {
	b.Znodes.Remove(path)
	b.Apply(model.Znode{Path: path, Err: model.CodeNoAuth.String()})
}

func TestListBacklog(t *testing.T) {
	hourAgo := ago(time.Hour)
	task := func(kind TaskKind, topic string, change func(*Task)) []Task {
		task := Task{TaskID: TaskID{Kind: kind, Topic: topic}, readyAt: hourAgo}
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
			x.advancedAt = hourAgo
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
		"a paste": {func(b *backlogTree) {
			b.mark("t")
			b.Config.Paste = Paste{Tool: "kafka-topics --describe"}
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
		}, task(DeleteTopic, "t", func(x *Task) { x.readyAt = ago(time.Minute) })},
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
			b.lead("t", 1, "1,2,3")
			b.mark("t")
		}, task(DeleteTopic, "t", nil)},
		"deletion, the controller may not remove the request": {func(b *backlogTree) {
			b.mark("t")
			b.writeProtect(model.DeleteTopicsPath)
		}, nil},
		"deletion, the assignment is unparsable": {func(b *backlogTree) {
			b.mark("t")
			b.put(model.TopicPath("t"), "{")
		}, nil},
		"deletion, a host is shutting down": {func(b *backlogTree) {
			b.mark("t")
			b.ask()
			b.Brokers.Brokers[2].Offline = map[string][]int32{"u": {0}}
		}, nil},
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
		"deletion has begun, a host has restarted since it answered": {func(b *backlogTree) {
			b.beginDeletion("t")
			b.ask(2)
			b.register(2, "a")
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
		"new topic, the controller may not write it": {func(b *backlogTree) {
			b.assign("v", `"0":[1,2]`)
			b.writeProtect(model.TopicPath("v"))
		}, nil},
		"no state, but a broker has the log": {func(b *backlogTree) {
			b.assign("v", `"0":[1,2]`)
			b.ask()
			b.Brokers.Brokers[1].Logs = map[string][]Log{"v": {{}}}
		}, task(CreateTopic, "v", momentary)},
		"no state, and no broker has the log": {func(b *backlogTree) {
			b.assign("v", `"0":[1,2]`)
			b.Pruned["v"] = true
			b.ask()
		}, task(CreateTopic, "v", nil)},
		"hidden state": {func(b *backlogTree) {
			b.hide(model.TopicPartitionStatePath(model.TP("t", 0)))
		}, nil},
		"removed state": {func(b *backlogTree) {
			b.assign("t", `"0":[1,2,3]`)
			b.Znodes.Remove(model.TopicPartitionStatePath(model.TP("t", 0)))
			b.Pruned["t"] = true
		}, task(CreateTopic, "t", momentary)},

		"dead leader": {(*backlogTree).killLeader, []Task{{TaskID: TaskID{Kind: ReplaceBroker, Broker: 3}}}},
		"dead leader, the topic may be marked for deletion": {func(b *backlogTree) {
			b.killLeader()
			b.hide(model.DeleteTopicsPath)
		}, nil},
		"dead leader, the controller may not write the state": {func(b *backlogTree) {
			b.killLeader()
			b.writeProtect(model.TopicPartitionStatePath(model.TP("t", 0)))
		}, nil},
		"dead leader, a later controller wrote the state": {func(b *backlogTree) {
			b.killLeader()
			b.put(model.TopicPartitionStatePath(model.TP("t", 0)),
				`{"controller_epoch":9,"leader":3,"version":1,"leader_epoch":0,"isr":[3,1]}`)
		}, nil},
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
		}, task(ElectLeader, "t", func(task *Task) {
			task.momentary = true
			task.inherited = true
		})},

		"election":            {func(b *backlogTree) { b.requestElection("t") }, task(HandleElection, "", nil)},
		"unparsable election": {func(b *backlogTree) { b.put(model.PreferredReplicaElectionPath, "{") }, nil},
		"election without a topic": {func(b *backlogTree) {
			b.put(model.PreferredReplicaElectionPath, `{"version":1,"partitions":[{"partition":0}]}`)
		}, nil},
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
		"move of a hidden topic": {func(b *backlogTree) {
			b.requestMove("t", "3,2,1")
			b.hide(model.TopicPath("t"))
		}, nil},
		"move of an offline partition": {func(b *backlogTree) {
			b.assign("t", `"0":[4]`)
			b.lead("t", model.NoLeader, "4")
			b.requestMove("t", "1")
		}, nil},
		"move to a replica that is behind": {func(b *backlogTree) {
			b.lead("t", 1, "1,2")
			b.requestMove("t", "3")
		}, task(HandleMoves, "", nil)},
		"move that changes nothing": {func(b *backlogTree) {
			b.requestMove("t", "1,2,3")
		}, task(HandleMoves, "", nil)},
		"move that changes nothing, a replica is behind": {func(b *backlogTree) {
			b.lead("t", 1, "1,2")
			b.requestMove("t", "1,2,3")
		}, nil},
		"move that runs, and is older than its topic": {func(b *backlogTree) {
			b.requestMove("v", "2")
			b.put(model.TopicPath("v"), `{"version":2,"partitions":{"0":[2,1]},"adding_replicas":{"0":[2]},"removing_replicas":{"0":[1]}}`)
			b.lead("v", 1, "1")
		}, nil},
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
