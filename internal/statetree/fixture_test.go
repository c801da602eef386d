package statetree

// This file defines the fixture for this package's tests: a small healthy cluster, and edits to
// apply to it. For example,
//
//	tree := newTree(observeOnly, beginStep, failBroker1)
//
// returns the tree of an observed cluster in which broker 1 failed during the last step. Edits
// before beginStep are set-up. Those after it are what the tree shows as changed.

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
	"kstate/model/znode"
)

// fixtureCzxid is the czxid of each znode that putZnode sets. It is thus also the epoch of both brokers.
const fixtureCzxid = 7

// noRow is what the tree's navigation methods return if there is no further row.
const noRow = Root

const (
	onlinePartitions  = partitionStates + "/OnlinePartition"
	offlinePartitions = partitionStates + "/OfflinePartition"
	orders0StatePath  = "/brokers/topics/orders/partitions/0/state"
)

var (
	orders0   = model.TP("orders", 0)
	ordersRow = topicRow("orders")
)

// These functions return the IDs of rows. They spell them out without the package's own constructors.

func rowBelow(parent ID, key any) ID { return ID(fmt.Sprintf("%s/%v", string(parent), key)) }

func brokerRow(id int32) ID   { return rowBelow(liveBrokers, id) }
func topicRow(name string) ID { return rowBelow(allTopics, name) }

func partitionRow(topic string, partition int32) ID { return rowBelow(topicRow(topic), partition) }

// orders0ReplicaOn returns the row of the replica of orders-0 on a broker.
func orders0ReplicaOn(broker int32) ID { return rowBelow(partitionRow("orders", 0), broker) }

// partitionsLedBy returns the row that groups the partitions with a given leader.
func partitionsLedBy(broker int32) ID { return rowBelow(leadershipInfo, broker) }

// entryOf returns the row of an entry in a list, such as the event queue. The first has index 0.
func entryOf(list ID, index int) ID { return rowBelow(list, index) }

// A fixture holds everything that a Tree is built from.
type fixture struct {
	*model.Cluster                 // the controller's in-memory state
	znodes         znodeMap        // nil if the znodes are unknown
	frame          frame.Frame     // the mode, the queues and the controller's status
	before         *history.Moment // the state before the last step, or nil
}

// newFixture returns a lab cluster after the given edits. It starts with brokers 1 and 2, and the
// topics clicks and orders. Each topic has two partitions: broker 1 leads partition 0, and broker 2
// leads partition 1. Broker 1 is the controller.
func newFixture(edits ...edit) *fixture {
	f := &fixture{Cluster: model.NewCluster(), znodes: znodeMap{}}
	f.Epoch = 1
	f.frame = frame.Frame{
		Mode:       frame.LabMode,
		Controller: model.ControllerStatus{Status: model.ControllerActive, ID: 1, Epoch: 1, Self: true},
	}
	f.putZnode(znode.ControllerPath, `{"version":1,"brokerid":1}`)
	f.putZnode(znode.ControllerEpochPath, "1")

	for _, id := range []int32{1, 2} {
		f.PutBroker(model.Broker{ID: id, Epoch: fixtureCzxid})
		f.putZnode(znode.BrokerIDPath(id), `{"version":1,"host":"a","port":1,"jmx_port":-1}`)
	}
	f.addTopic("clicks", 2)
	f.addTopic("orders", 2)

	for _, apply := range edits {
		apply(f)
	}
	return f
}

func newTree(edits ...edit) *Tree { return newFixture(edits...).tree() }

func (f *fixture) tree() *Tree {
	shown := f.frozenFrame()
	inspection := &frame.Inspection{Now: MomentOf(shown), Before: f.before}
	Index(shown, inspection)
	return New(shown, inspection)
}

// frozenFrame returns a snapshot that later changes to f don't affect.
func (f *fixture) frozenFrame() *frame.Frame {
	shown := f.frame
	shown.View = f.Freeze()
	if f.znodes != nil {
		shown.Znodes = maps.Clone(f.znodes)
	}
	return &shown
}

// addTopic adds a healthy topic whose partitions are led by brokers 1 and 2 in turn.
func (f *fixture) addTopic(name string, partitions int32) {
	f.AddTopic(name)
	stored := znode.TopicAssignment{Version: 2}
	for n := range partitions {
		tp := model.TP(name, n)
		replicas := []int32{1, 2}
		if n%2 == 1 {
			replicas = []int32{2, 1}
		}
		assignment := model.ReplicaAssignment{Replicas: replicas}
		stored.Partitions = append(stored.Partitions, znode.PartitionAssignment{Partition: n, ReplicaAssignment: assignment})

		f.UpdateAssignment(tp, assignment)
		f.setLeaderAndISR(tp, replicas[0], replicas)
		f.PutPartitionState(tp, model.OnlinePartition)
		f.setReplicaState(tp, 1, model.OnlineReplica)
		f.setReplicaState(tp, 2, model.OnlineReplica)
	}
	f.putZnode(znode.TopicPath(name), string(znode.EncodeTopic(stored)))
}

func (f *fixture) setReplicaState(tp model.TopicPartition, broker int32, state model.ReplicaState) {
	f.PutReplicaState(model.Replica{TopicPartition: tp, Broker: broker}, state)
}

// setLeaderAndISR starts a new leader epoch, both in memory and in the state znode.
func (f *fixture) setLeaderAndISR(tp model.TopicPartition, leader int32, isr []int32) {
	state := &model.LeaderIsrAndControllerEpoch{LeaderAndIsr: model.LeaderAndIsr{Leader: leader, ISR: isr}}
	if old := f.Leadership(tp); old != nil {
		state.LeaderEpoch = old.LeaderEpoch + 1
	}
	f.PutLeadership(tp, state)
	f.putZnode(znode.TopicPartitionStatePath(tp), string(znode.EncodePartitionState(*state)))
}

// putZnode sets a znode's data, and creates any missing ancestors.
func (f *fixture) putZnode(path, data string) {
	f.znodes[path] = model.Znode{Data: []byte(data), Stat: model.Stat{Czxid: fixtureCzxid}}
	if parent := ID(path).Parent(); parent != Root && f.znodes.Znode(string(parent)).Missing {
		f.putZnode(string(parent), "")
	}
}

// An edit modifies a fixture.
type edit = func(*fixture)

// beginStep saves the current state as the one before the last step.
func beginStep(f *fixture) { f.before = MomentOf(f.frozenFrame()) }

func setZnode(path, data string) edit {
	return func(f *fixture) { f.putZnode(path, data) }
}

func deleteZnode(path string) edit {
	return func(f *fixture) { delete(f.znodes, path) }
}

// denyRead makes reading a znode fail with NOAUTH.
func denyRead(path string) edit {
	return func(f *fixture) { f.znodes[path] = model.Znode{Err: "NOAUTH", Code: model.CodeNoAuth} }
}

// observeOnly makes kstate observe another controller, so it knows only what the znodes show.
func observeOnly(f *fixture) { f.frame.Mode = frame.ObserveMode }

// resign makes kstate a standby controller, which has no in-memory state.
func resign(f *fixture) {
	f.Reset()
	f.frame.Mode = frame.ControlMode
	f.frame.Controller.Self = false
}

// logsOnly replaces the cluster with the little that one log line reveals: orders-0 is on broker 1.
func logsOnly(f *fixture) {
	f.Reset()
	f.AddTopic("orders")
	f.UpdateAssignment(orders0, model.ReplicaAssignment{Replicas: []int32{1}})
	f.znodes = nil
	f.frame = frame.Frame{Mode: frame.TraceMode, Past: &frame.Past{NoZnodes: true}}
}

// failBroker1 leaves orders-0 offline. Broker 2 leads the other three partitions.
func failBroker1(f *fixture) {
	f.RemoveBroker(1)
	delete(f.znodes, znode.BrokerIDPath(1))

	for _, tp := range []model.TopicPartition{model.TP("clicks", 0), model.TP("clicks", 1), model.TP("orders", 1)} {
		f.setReplicaState(tp, 1, model.OfflineReplica)
		f.setLeaderAndISR(tp, 2, []int32{2})
	}

	f.setReplicaState(orders0, 1, model.OfflineReplica)
	f.setLeaderAndISR(orders0, model.NoLeader, []int32{1, 2})
	f.PutPartitionState(orders0, model.OfflinePartition)
}

// queueDeletion queues the topic orders for deletion.
func queueDeletion(f *fixture) { f.QueueTopicDeletion("orders") }

// stallDeletion deletes the replicas of orders on broker 2. The rest wait for broker 1, which has failed.
func stallDeletion(f *fixture) {
	failBroker1(f)
	queueDeletion(f)
	f.MarkIneligible("orders", model.OfflineReplicas)
	f.setReplicaState(orders0, 2, model.ReplicaDeletionSuccessful)
	f.setReplicaState(model.TP("orders", 1), 2, model.ReplicaDeletionSuccessful)
}

// makeBusy gives the controller queued events, queued and batched requests, a config and watches.
func makeBusy(f *fixture) {
	f.frame.Queue = []model.QueuedEvent{{Event: &model.BrokerChange{}}, {Event: &model.TopicChange{}}}
	f.frame.QueueLen = 5 // the frame holds only the first two events
	f.frame.Channels = []model.Channel{{Broker: 1}, {Broker: 2, Depth: 3, Head: "StopReplica"}}
	f.frame.Open = &model.OpenRequests{
		Total: 2,
		Entries: []model.BatchEntry{
			{Broker: 2, Kind: model.LeaderAndIsrKind, Text: "orders-0"},
			{Broker: -1, Kind: model.UpdateMetadataKind, Text: "orders-0"}, // not for one particular broker
		},
	}
	f.frame.ControllerDetails = &model.ControllerDetails{
		Settings: []string{"delete.topic.enable=true"},
		Watches: []model.WatchGroup{
			{Path: "/brokers/ids", Child: true, Count: 1, Events: "BrokerChange"},
			{Path: "/brokers/ids/<id>", Count: 2, Events: "BrokerModifications"},
		},
	}
}

// A znodeMap implements Znodes. It maps paths to znodes.
type znodeMap map[string]model.Znode

func (znodeMap) Copied() int64        { return 0 }
func (znodeMap) IsMasked(string) bool { return false }

// Touched returns every path in either map, which includes all that have changed.
func (m znodeMap) Touched(before Znodes) []string {
	return slices.AppendSeq(slices.Collect(maps.Keys(m)), maps.Keys(before.(znodeMap)))
}

func (m znodeMap) Znode(path string) model.Znode {
	node, exists := m[path]
	node.Path = path
	node.Missing = !exists
	node.Stat.NumChildren = int32(m.Children(path).Len())
	return node
}

func (m znodeMap) HasChildren(path string) bool { return m.Children(path).Len() > 0 }

func (m znodeMap) Children(parent string) Children {
	children := keyList{parent: ID(parent)}
	for path := range m {
		if ID(path).Parent() == children.parent {
			children.keys = append(children.keys, ID(path).key())
		}
	}
	slices.Sort(children.keys)
	return children
}

// formatPhrases returns phrases as text, such as "leader 1 → none!!". An arrow shows a former value,
// and each "!" stands for one level of severity.
func formatPhrases(phrases ...Phrase) string {
	var texts []string
	for _, p := range phrases {
		if p.Former != "" {
			p.Text = p.Former + " → " + p.Text
		}
		texts = append(texts, strings.TrimSpace(p.Label+" "+p.Text)+strings.Repeat("!", int(p.Severity)))
	}
	return strings.Join(texts, ", ")
}
