package state

import (
	"slices"
	"time"

	"kstate/model"
)

// takeoverRate is for how many partitions a new controller gets one second more.
const takeoverRate = 5_000

// taskLister finds the work in a cluster whose next step is the controller's.
type taskLister struct {
	*Cluster
	Backlog
}

// listBacklog has no judgements yet. Without a controller there are no tasks: that blocks them all.
func (s *Cluster) listBacklog() Backlog {
	if role := s.Role().Status; role != model.ControllerActive || s.Pasted() {
		return Backlog{leaderless: role == model.ControllerAbsent && len(s.registered) > 0}
	}
	l := &taskLister{s, Backlog{
		index:    map[TaskID]int{},
		elected:  s.controller.Stat.Ctime,
		takeover: time.Duration(s.cluster.PartitionCount()/takeoverRate) * time.Second,
	}}
	isrChanges := s.Children(model.IsrChangeNotificationPath)
	l.wrote = l.lastWrite(isrChanges)
	known := s.Coverage()
	for name, te := range s.topics.All() {
		switch t := s.cluster.Topic(name); {
		case known.LacksOf(name, Assignments|Deletions|LiveBrokers) != nil, t != nil && t.Unreadable != "":
		case te.marked:
			l.addDeletion(te, t)
		case te.exists:
			l.addPartitions(te, t)
		case te.settings.node != nil: // a client writes them just before the topic
			l.add(Task{TaskID: TaskID{Kind: CreateTopic, Topic: name}, ready: te.settings.node.Mtime, momentary: true})
		}
	}
	l.addElection()
	l.addMoveRequest()
	l.addNotifications(ReadISRChanges, isrChanges)
	l.addNotifications(ReadLogDirEvents, s.Children(model.LogDirEventNotificationPath))
	return l.Backlog
}

// add keeps the first task with an id.
func (l *taskLister) add(t Task) {
	if _, listed := l.index[t.TaskID]; !listed {
		l.index[t.TaskID] = len(l.tasks)
		l.tasks = append(l.tasks, t)
	}
}

// lastWrite leaves out the topics of unread notifications: with an old protocol, leaders write the ISR themselves.
// Kafka: ZkIsrManager.
func (l *taskLister) lastWrite(isrChanges []model.Znode) int64 {
	byLeaders := map[string]bool{}
	for _, z := range isrChanges {
		list, _ := model.DecodeIsrChange(z.Path, z.Data)
		for _, tp := range list {
			byLeaders[tp.Topic] = true
		}
	}
	at := l.elected
	for name, te := range l.topics.All() {
		if !byLeaders[name] {
			at = max(at, te.writtenBelow)
		}
	}
	return at
}

// RegisteredAt is when the last of these brokers registered, by ZooKeeper's clock; 0 if that is not known.
func (s *Cluster) RegisteredAt(ids ...int32) (at int64) {
	for _, id := range ids {
		z, _ := s.Znode(model.BrokerIDPath(id))
		at = max(at, z.Stat.Ctime)
	}
	return at
}

func (l *taskLister) addDeletion(te *topic, t *model.Topic) {
	marker, _ := l.Znode(model.DeleteTopicPath(te.name))
	if len(l.ineligible(te)) > 0 || l.MarkerAccess().NoDelete || l.DeletionWaitsFor(te.name) != model.NoBroker {
		return
	}
	task := Task{TaskID: TaskID{Kind: DeleteTopic, Topic: te.name}, AwaitsBrokers: hasBegunDeletion(t)}
	task.ready = max(marker.Stat.Ctime, l.RegisteredAt(hostsOf(t)...))
	l.add(task)
}

func hostsOf(t *model.Topic) (ids []int32) {
	for _, p := range t.Partitions() {
		ids = append(ids, model.Without(p.Assignment.Replicas, ids)...)
	}
	return ids
}

func hasBegunDeletion(t *model.Topic) bool {
	return t == nil || t.PartitionCounts[model.OnlinePartition] == 0
}

// DeletionWaitsFor is a broker that is up, and by its answers can't delete its replicas of a topic; or NoBroker.
func (s *Cluster) DeletionWaitsFor(topic string) int32 {
	t := s.cluster.Topic(topic)
	for _, id := range hostsOf(t) {
		b := s.Answer(id)
		if b == nil {
			continue
		}
		if b.HasFailedDir() || s.ShuttingDown(id) != No || hasBegunDeletion(t) && s.MayLead(id).Defect != NoDefect {
			return id
		}
	}
	return model.NoBroker
}

func (l *taskLister) addPartitions(te *topic, t *model.Topic) {
	if t.Reassigning == 0 && t.PartitionCounts[model.OnlinePartition] == t.PartitionCount() {
		return
	}
	for n, p := range t.Partitions() {
		tp := model.TP(te.name, n)
		switch {
		case p.Unreadable != "":
		case p.Leadership == nil:
			l.addCreation(te, tp, p)
		case p.Leadership.ControllerEpoch > l.cluster.Epoch: // the controller may not change it
		case p.IsOnline():
			if p.Reassigning && l.allInSync(p, p.Assignment.Target()) {
				l.add(Task{TaskID: TaskID{Kind: FinishMove, Topic: te.name}, ready: max(te.written, te.writtenBelow)})
			}
		case !slices.ContainsFunc(p.ISR(), l.cluster.IsLive), l.Writers(model.TopicPartitionStatePath(tp)) != nil:
		case p.Leader() >= 0:
			l.add(Task{TaskID: TaskID{Kind: ReplaceBroker, Broker: p.Leader()}})
		default: // a failed log directory looks the same
			l.add(Task{TaskID: TaskID{Kind: ElectLeader, Topic: te.name}, ready: l.RegisteredAt(p.ISR()...), momentary: true})
		}
	}
}

func (l *taskLister) allInSync(p *model.Partition, ids []int32) bool {
	behind := func(id int32) bool { return !l.cluster.IsLive(id) || !slices.Contains(p.ISR(), id) }
	return len(ids) > 0 && !slices.ContainsFunc(ids, behind)
}

// addCreation is for a partition without a state. That may also have been removed by hand: see Leftover.
func (l *taskLister) addCreation(te *topic, tp model.TopicPartition, p *model.Partition) {
	if !slices.ContainsFunc(p.Assignment.Replicas, l.cluster.IsLive) || !l.createsStates(te.name) {
		return
	}
	task := Task{TaskID: TaskID{Kind: CreateTopic, Topic: te.name}, ready: te.written}
	registered := l.RegisteredAt(p.Assignment.Replicas...)
	onlyAdded := te.version > 0 && len(te.znodes) > 0 && te.znodes[len(te.znodes)-1] < tp.Partition
	begun := te.hadPartitions && !onlyAdded
	passedOver := l.wrote > max(te.written, registered)+l.timing.StuckAfter.Milliseconds()
	logs := l.brokersHaveLogs(tp, p)
	mayBeRemoved := l.pruned[te.name] || l.pruned == nil && begun
	task.momentary = logs == Yes || passedOver || mayBeRemoved && logs != No
	task.ready = max(task.ready, registered)
	if begun {
		task.ready = max(task.ready, te.writtenBelow)
	}
	l.add(task)
}

func (l *taskLister) addElection() {
	z, there := l.Znode(model.PreferredReplicaElectionPath)
	if !there || z.Err != "" {
		return
	}
	list, err := model.DecodePreferredReplicaElection(z.Path, z.Data)
	fatal := func(tp model.TopicPartition) bool { // see ToElect
		return len(l.cluster.Assignment(tp).Replicas) > 0 && l.cluster.Leadership(tp) == nil
	}
	if err == nil && model.WhyNotJSON(z.Path, z.Data) == nil && !slices.ContainsFunc(list, fatal) {
		l.add(Task{TaskID: TaskID{Kind: HandleElection}, ready: z.Stat.Mtime})
	}
}

// addMoveRequest looks for an entry that the controller has yet to start, or to remove.
func (l *taskLister) addMoveRequest() {
	z, there := l.Znode(model.ReassignPartitionsPath)
	if !there {
		return
	}
	list, _ := model.DecodeReassignPartitions(z.Path, z.Data)
	for _, e := range list {
		switch p := l.cluster.Partition(e.TopicPartition); {
		case l.LackAt(model.TopicPath(e.Topic)) != nil, model.Repeats(e.Replicas):
		case p != nil && (p.Reassigning || !p.IsOnline()):
		case p != nil && slices.Equal(p.Assignment.Replicas, e.Replicas) && !l.allInSync(p, e.Replicas):
		default:
			l.add(Task{TaskID: TaskID{Kind: HandleMoves}, ready: z.Stat.Mtime})
			return
		}
	}
}

func (l *taskLister) addNotifications(kind TaskKind, oldestFirst []model.Znode) {
	if len(oldestFirst) > 0 {
		l.add(Task{TaskID: TaskID{Kind: kind}, ready: oldestFirst[0].Stat.Ctime})
	}
}
