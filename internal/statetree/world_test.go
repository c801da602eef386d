package statetree

import (
	"maps"
	"slices"
	"strings"

	"kstate/model"
)

// znodeMap has znodes by path, with all their parents.
type znodeMap map[string]model.Znode

func (znodeMap) Copied() int64        { return 0 }
func (znodeMap) IsMasked(string) bool { return false }

func (m znodeMap) Touched(before Znodes) []string {
	return slices.AppendSeq(slices.Collect(maps.Keys(m)), maps.Keys(before.(znodeMap)))
}

func (m znodeMap) Znode(path string) model.Znode {
	z, exists := m[path]
	z.Path = path
	z.Missing = !exists
	z.Stat.NumChildren = int32(m.Children(path).Len())
	return z
}

func (m znodeMap) Children(parent string) Children {
	c := keyList{parent: ID(parent)}
	for path := range m {
		if ID(path).Parent() == c.parent {
			c.keys = append(c.keys, ID(path).key())
		}
	}
	slices.Sort(c.keys)
	return c
}

// world is a controller's memory, its queues and the znodes, which a test changes as it likes.
type world struct {
	*model.Cluster
	znodes znodeMap
	frame  model.Frame
	before *model.Moment
}

const (
	orders    = allTopics + "/orders"
	statePath = "/brokers/topics/orders/partitions/0/state"
)

var orders0 = model.TP("orders", 0)

// newWorld has brokers 1 and 2, and the topics clicks and orders with two partitions each, one led by each broker.
func newWorld() *world {
	w := &world{Cluster: model.NewCluster(), znodes: znodeMap{}}
	w.Epoch = 1
	w.frame = model.Frame{Mode: model.LabMode, Controller: model.ControllerStatus{Status: model.ControllerActive, ID: 1, Epoch: 1, Self: true}}
	w.put(model.ControllerPath, `{"version":1,"brokerid":1}`)
	w.put(model.ControllerEpochPath, "1")
	for _, id := range []int32{1, 2} {
		w.PutBroker(model.Broker{ID: id, Epoch: 7})
		w.put(model.BrokerIDPath(id), `{"version":1,"host":"a","port":1,"jmx_port":-1}`)
	}
	w.addTopic("clicks", 2)
	w.addTopic("orders", 2)
	return w
}

func (w *world) addTopic(name string, partitions int32) {
	w.AddTopic(name)
	stored := model.TopicAssignment{Version: 2}
	for n := range partitions {
		tp := model.TP(name, n)
		assignment := model.ReplicaAssignment{Replicas: []int32{1 + n%2, 2 - n%2}}
		w.UpdateAssignment(tp, assignment)
		w.lead(tp, assignment.Replicas[0], assignment.Replicas...)
		w.PutPartitionState(tp, model.OnlinePartition)
		w.move(tp, 1, model.OnlineReplica)
		w.move(tp, 2, model.OnlineReplica)
		stored.Partitions = append(stored.Partitions, model.PartitionAssignment{Partition: n, ReplicaAssignment: assignment})
	}
	w.put(model.TopicPath(name), string(model.EncodeTopic(stored)))
}

func (w *world) move(tp model.TopicPartition, broker int32, to model.ReplicaState) {
	w.PutReplicaState(model.Replica{TopicPartition: tp, Broker: broker}, to)
}

// lead changes both the memory and the znode.
func (w *world) lead(tp model.TopicPartition, leader int32, isr ...int32) {
	l := &model.LeaderIsrAndControllerEpoch{}
	l.Leader = leader
	l.ISR = isr
	if old := w.Leadership(tp); old != nil {
		l.LeaderEpoch = old.LeaderEpoch + 1
	}
	w.PutLeadership(tp, l)
	w.put(model.TopicPartitionStatePath(tp), string(model.EncodePartitionState(*l)))
}

func (w *world) put(path, data string) {
	w.znodes[path] = model.Znode{Data: []byte(data), Stat: model.Stat{Czxid: 7}}
	if parent := ID(path).Parent(); parent != Root && w.znodes.Znode(string(parent)).Missing {
		w.put(string(parent), "")
	}
}

// A change is something that happens to a world.
type change = func(*world)

func put(path, data string) change { return func(w *world) { w.put(path, data) } }
func remove(path string) change    { return func(w *world) { delete(w.znodes, path) } }
func forbid(path string) change {
	return func(w *world) { w.znodes[path] = model.Znode{Err: "NOAUTH"} }
}

func observed(w *world) { w.frame.Mode = model.ObserveMode }
func queued(w *world)   { w.QueueTopicDeletion("orders") }

func onStandby(w *world) {
	w.Reset()
	w.frame.Mode = model.ControlMode
	w.frame.Controller.Self = false
}

// ofLogs leaves only what one line of a log may have mentioned.
func ofLogs(w *world) {
	w.Reset()
	w.AddTopic("orders")
	w.UpdateAssignment(orders0, model.ReplicaAssignment{Replicas: []int32{1}})
	w.znodes = nil
	w.frame = model.Frame{Mode: model.TraceMode, Past: &model.Past{NoZnodes: true}}
}

// outage takes broker 1 away, and leaves orders-0 offline.
func outage(w *world) {
	w.RemoveBroker(1)
	delete(w.znodes, model.BrokerIDPath(1))
	for _, tp := range []model.TopicPartition{model.TP("clicks", 0), model.TP("clicks", 1), model.TP("orders", 1)} {
		w.move(tp, 1, model.OfflineReplica)
		w.lead(tp, 2, 2)
	}
	w.move(orders0, 1, model.OfflineReplica)
	w.lead(orders0, model.NoLeader, 1, 2)
	w.PutPartitionState(orders0, model.OfflinePartition)
}

// stuck has deleted the replicas of orders on broker 2, and waits for broker 1.
func stuck(w *world) {
	outage(w)
	queued(w)
	w.MarkIneligible("orders", model.OfflineReplicas)
	w.move(orders0, 2, model.ReplicaDeletionSuccessful)
	w.move(model.TP("orders", 1), 2, model.ReplicaDeletionSuccessful)
}

// busy fills the queues, and gives the controller a term.
func busy(w *world) {
	w.frame.Queue = []model.QueuedEvent{{Event: &model.BrokerChange{}}, {Event: &model.TopicChange{}}}
	w.frame.QueueLen = 5
	w.frame.Channels = []model.Channel{{Broker: 1}, {Broker: 2, Depth: 3, Head: "StopReplica"}}
	w.frame.Open = &model.OpenRequests{Total: 2, Entries: []model.BatchEntry{
		{Broker: 2, Kind: model.LeaderAndIsrKind, Text: "orders-0"}, {Broker: -1, Kind: model.UpdateMetadataKind, Text: "orders-0"}}}
	w.frame.Term = &model.Term{Settings: []string{"delete.topic.enable=true"}, Watches: []model.WatchGroup{
		{Path: "/brokers/ids", Child: true, Count: 1, Events: "BrokerChange"}, {Path: "/brokers/ids/<id>", Count: 2, Events: "BrokerModifications"}}}
}

// step makes all further changes those of the last step.
func step(w *world) { w.before = MomentOf(w.frozen()) }

func (w *world) frozen() *model.Frame {
	f := w.frame
	f.View = w.Freeze()
	if w.znodes != nil {
		f.Znodes = maps.Clone(w.znodes)
	}
	return &f
}

func (w *world) after(changes ...change) *world {
	for _, c := range changes {
		c(w)
	}
	return w
}

func (w *world) tree() *Tree {
	f := w.frozen()
	in := &model.Inspection{Now: MomentOf(f), Before: w.before}
	Index(f, in)
	return New(f, in)
}

// textOfPhrases has one ! for each degree of severity.
func textOfPhrases(phrases ...Phrase) string {
	var texts []string
	for _, p := range phrases {
		if p.Former != "" {
			p.Text = p.Former + " → " + p.Text
		}
		texts = append(texts, strings.TrimSpace(p.Label+" "+p.Text)+strings.Repeat("!", int(p.Severity)))
	}
	return strings.Join(texts, ", ")
}
