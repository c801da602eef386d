package ui

import (
	"fmt"
	"math"
	"strings"
	"sync"

	"kstate/internal/cluster/state"
	"kstate/internal/debug/analysis"
	"kstate/internal/testkit/sample"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/history"
)

// This file has hand-built frames for tests to draw. Each call returns a new frame, whose fields the
// test may set. For frames from the real controller, see frames_simulated_test.go.

// testNow is the time that the sample frames show, in Unix milliseconds.
const testNow = sample.Now

// Short names for the fixtures in package sample, which documents them.
var (
	labFrame      = sample.LabFrame      // an idle, healthy lab with sampleCluster
	deletionFrame = sample.DeletionFrame // paused partway through the deletion of orders
	offlineFrame  = sample.OfflineFrame  // broker 2 is down, and two partitions have no leader

	frameWithCluster          = sample.FrameOf
	needsUncleanElectionFrame = sample.NeedsUncleanElectionFrame
	samplePlan                = sample.DeletionPlan // takes the plan's number

	sampleCluster = sample.Cluster // brokers 1 to 3, and the topics orders, clicks and unclean
	sampleBrokers = sample.Brokers
	sampleHistory = sample.History

	addTopic   = sample.AddTopic
	leadership = sample.Leadership // takes the leader, the leader epoch and the ISR
)

// sampleFrames returns a wide range of frames, by name.
func sampleFrames() map[string]*frame.Frame {
	return map[string]*frame.Frame{
		"empty":        emptyFrame(),
		"lab":          labFrame(),
		"deletion":     deletionFrame(),
		"offline":      offlineFrame(),
		"many":         hugeFrame(),
		"odd":          hostileNamesFrame(),
		"loading":      loadingFrame(),
		"disconnected": disconnectedFrame(),
		"inspected":    inspectedFrame(),
	}
}

// emptyFrame shows a lab without brokers or topics.
func emptyFrame() *frame.Frame {
	f := labFrame()
	f.View = model.NewCluster().Freeze()
	f.Brokers = nil
	f.Channels = nil
	f.Position = 0
	return f
}

// pausedFrame shows a lab that is paused before step 4711, during a deletion.
func pausedFrame() *frame.Frame {
	f := deletionFrame()
	f.Position = 4711
	return f
}

// frameAfterSteps shows a paused lab whose history consists of steps.
func frameAfterSteps(steps ...model.Step) *frame.Frame {
	h := history.New(0)
	for _, step := range steps {
		h.Append(history.Record{At: testNow, Step: step})
	}
	f := labFrame()
	f.History = h.Snapshot()
	f.Run = frame.Paused
	return f
}

// hugeFrame shows an observer of 2,000 topics, each with 100 partitions of one replica. All such frames
// share one cluster, which is slow to build.
func hugeFrame() *frame.Frame { return new(*sharedHugeFrame()) }

var sharedHugeFrame = sync.OnceValue(func() *frame.Frame {
	const broker = 1
	c := model.NewCluster()
	c.PutBroker(model.Broker{ID: broker, Epoch: 21})
	for i := range 2000 {
		name := fmt.Sprintf("topic-%05d", i)
		c.AddTopic(name)
		leaderAndISR := leadership(broker, int32(i), broker)
		for n := range int32(100) {
			tp := model.TP(name, n)
			c.UpdateAssignment(tp, model.ReplicaAssignment{Replicas: []int32{broker}})
			c.PutLeadership(tp, leaderAndISR)
			c.PutPartitionState(tp, model.OnlinePartition)
			c.PutReplicaState(model.Replica{TopicPartition: tp, Broker: broker}, model.OnlineReplica)
		}
	}

	f := frameInMode(frame.ObserveMode)
	f.View = c.Freeze()
	f.Source = "zk1:2181,zk2:2181,zk3:2181/kafka/production"
	f.Controller = model.ControllerStatus{Status: "active", ID: broker, Epoch: math.MaxInt32}
	return f
})

// Anybody with access to ZooKeeper can create a topic with a name that is hard to draw safely.
const (
	nameWithEscapes    = "esc\x1b[31mred\x1b]0;title\x07bell"
	nameWithLineBreaks = "line\nfeed\tand\rreturn"
	nameWithWideRunes  = "wide字字字字字字字字字字字字字字字字字字字字字字字字字"
)

var hostileNames = []string{
	"an.extremely.long.topic.name." + strings.Repeat("x", 200),
	nameWithEscapes,
	nameWithLineBreaks,
	nameWithWideRunes,
	"emoji👩‍👩‍👧‍👦family🇩🇪",
	"bidi\u202eevil\u2066",
	"comb\u0301ining",
	"broken\xff\xfe",
	"c1\u009b31m",
	"zero\u200bwidth",
}

// hostileNamesFrame has hostileNames in its topics, history, next step, source and notice.
func hostileNamesFrame() *frame.Frame {
	c := sampleCluster()
	h := history.New(0)
	for i, name := range hostileNames {
		addTopic(c, name, []int32{1, 2, 3})
		c.QueueTopicDeletion(name)
		mark := &model.Mark{Topic: name, Set: model.ToBeDeleted, On: true, Reason: name}
		h.Append(history.Record{Position: uint64(i + 1), At: testNow, Step: mark})
	}

	f := labFrame()
	f.View = c.Freeze()
	f.History = h.Snapshot()
	f.Source = "host\x1b[2Jname:2181/" + nameWithWideRunes
	f.Run = frame.Paused
	f.Pause.Reason = "break\x1b[7mpoint"
	f.PendingStep = &model.MovePartition{
		TopicPartition: model.TP(nameWithEscapes, 0),
		From:           model.OnlinePartition,
		To:             model.OfflinePartition,
		Reason:         nameWithLineBreaks,
	}
	f.Notices = []frame.Notice{{Seq: 1, At: testNow, Level: model.Error, Text: "topic " + nameWithEscapes + " cannot be read"}}
	return f
}

// ordersPartition1 is the subject of inspectedFrame.
var ordersPartition1 = model.Subject{Kind: model.PartitionSubject, Topic: "orders", Partition: 1}

// inspectedFrame has znodes for the Inspect view. Those of orders-1 differ from the controller's
// in-memory state, and others are binary, missing or unreadable. The controller is paused before a
// call that sets one znode and deletes another.
func inspectedFrame() *frame.Frame {
	partitionState := model.Znode{
		Path: "/brokers/topics/orders/partitions/1/state",
		Data: []byte(`{"controller_epoch":1,"leader":2,"version":1,"leader_epoch":0,"isr":[2,3,1]}`),
		Stat: model.Stat{Czxid: 88, Mzxid: 90},
	}
	assignment := model.Znode{
		Path: "/brokers/topics/orders",
		Data: []byte(`{"removing_replicas":{},"partitions":{"2":[3,1,2],"1":[2,3],"0":[1,2,3]},"adding_replicas":{},"version":2}`),
		Stat: model.Stat{Version: 4, Czxid: 80},
	}
	deleteRequest := model.Znode{Path: "/admin/delete_topics/orders", Data: []byte{}, Stat: model.Stat{Czxid: 93}}
	all := []model.Znode{
		partitionState,
		assignment,
		deleteRequest,
		{Path: "/config/topics/orders", Data: []byte("\x00\x01binary\xff")},
		{Path: "/brokers/ids/2", Missing: true},
		{Path: "/controller", Err: "NOAUTH", Code: model.CodeNoAuth},
	}
	tree := znodes.New()
	for i := range all {
		tree.Apply(&all[i])
	}

	f := offlineFrame()
	f.Run = frame.Paused
	f.Inspection = newInspection(f, tree, command.Inspect{Tree: true})

	setState := model.Op{
		Kind: model.OpSet,
		Path: partitionState.Path,
		Data: []byte(`{"controller_epoch":1,"leader":3,"version":1,"leader_epoch":1,"isr":[3,1]}`),
	}
	removeRequest := model.Op{Kind: model.OpDelete, Path: deleteRequest.Path, Version: model.AnyVersion}
	f.PendingStep = &model.Call{Fenced: true, Epoch: 1, Ops: []model.Op{setState, removeRequest}}
	changed := &history.StepZnodes{
		Changes: []history.ZnodeChange{{Op: setState, Before: partitionState}, {Op: removeRequest, Before: deleteRequest}},
	}
	f.Forecast = &frame.Forecast{
		Step:    command.StepBy{Grain: model.PhaseGrain, Position: f.Position},
		Records: []history.Record{{Step: f.PendingStep, Changed: changed}},
	}
	return f
}

// newInspection answers an Inspect command, as the background worker does. It also sets f.Znodes to tree.
func newInspection(f *frame.Frame, tree znodes.Tree, request command.Inspect) *frame.Inspection {
	f.Znodes = new(tree.Fork())
	return analysis.Inspect(f, &analysis.Snapshot{Snapshot: *state.SnapshotOf(tree, nil)}, request, nil)
}
