package ui

import (
	"fmt"
	"strings"

	"kstate/model"
	"kstate/ui/internal/sample"
)

// Most tests of this package make a frame, draw it and compare the text with a file (golden),
// or press keys and look at the commands. Only run_test.go runs the whole program.

// Nearly every test names one of the samples, so they have short names here.

const testNow = sample.Now

var (
	sampleCluster = sample.Cluster
	addTopic      = sample.AddTopic
	leadership    = sample.Leadership
	labFrame      = sample.LabFrame
	sampleBrokers = sample.Brokers
	deletionFrame = sample.DeletionFrame
	sampleHistory = sample.History
	offlineFrame  = sample.OfflineFrame
)

// buildHugeFrame has 2,000 topics of 100 partitions with one replica each.
func buildHugeFrame() *model.Frame {
	c := model.NewCluster()
	c.PutBroker(model.Broker{ID: 1, Epoch: 21})
	for i := range 2000 {
		name := fmt.Sprintf("topic-%05d", i)
		c.AddTopic(name)
		l := leadership(1, int32(i), 1)
		for n := range int32(100) {
			tp := model.TP(name, n)
			c.UpdateAssignment(tp, model.ReplicaAssignment{Replicas: []int32{1}})
			c.PutLeadership(tp, l)
			c.PutPartitionState(tp, model.OnlinePartition)
			c.PutReplicaState(model.Replica{TopicPartition: tp, Broker: 1}, model.OnlineReplica)
		}
	}
	f := labFrame()
	f.View = c.Freeze()
	f.Mode, f.ReadOnly, f.Source = model.ObserveMode, true, "zk1:2181,zk2:2181,zk3:2181/kafka/production"
	f.Controller = model.ControllerStatus{Status: "active", ID: 1, Epoch: 2147483647}
	return f
}

// hostileNames are what anybody could have written into ZooKeeper.
var hostileNames = []string{
	"an.extremely.long.topic.name." + strings.Repeat("x", 200),
	"esc\x1b[31mred\x1b]0;title\x07bell", "line\nfeed\tand\rreturn", "wide字字字字字字字字字字字字字字字字字字字字字字字字字",
	"emoji👩‍👩‍👧‍👦family🇩🇪", "bidi\u202eevil\u2066", "comb\u0301ining", "broken\xff\xfe", "c1\u009b31m", "zero\u200bwidth",
}

func hostileNamesFrame() *model.Frame {
	c := sampleCluster()
	for _, name := range hostileNames {
		addTopic(c, name, []int32{1, 2, 3})
		c.QueueTopicDeletion(name)
	}
	f := labFrame()
	f.View = c.Freeze()
	f.Source = "host\x1b[2Jname:2181/" + hostileNames[3]
	f.Run, f.StopReason = model.Paused, "break\x1b[7mpoint"
	f.At = &model.MovePartition{TopicPartition: model.TP(hostileNames[1], 0), From: model.OnlinePartition, To: model.OfflinePartition, Reason: hostileNames[2]}
	h := model.NewHistory(0)
	for i, name := range hostileNames {
		h.Append(model.Record{Position: uint64(i + 1), At: testNow, Step: &model.Mark{Topic: name, Set: model.ToBeDeleted, On: true, Reason: name}})
	}
	f.History = h.Snapshot()
	f.Notices = []model.Notice{{Seq: 1, At: testNow, Level: model.Error, Text: "topic " + hostileNames[1] + " cannot be read"}}
	return f
}

func loadingFrame() *model.Frame {
	f := labFrame()
	f.Mode, f.ReadOnly, f.Source = model.ObserveMode, true, "zk1.example.org:2181/kafka"
	f.View, f.Brokers, f.Channels = nil, nil, nil
	f.Controller = model.ControllerStatus{Status: "absent", ID: -1, Epoch: -1}
	f.Progress = &model.Progress{Done: 12_000, Total: 200_000, What: "partition states"}
	return f
}

func disconnectedFrame() *model.Frame {
	f := labFrame()
	f.Mode, f.ReadOnly, f.Source = model.ObserveMode, true, "zk1.example.org:2181/kafka"
	f.Controller = model.ControllerStatus{Status: "active", ID: 2, Epoch: 14}
	f.Connection = model.Connection{Since: testNow - 95_000, Text: "dial tcp 10.0.0.1:2181: connection refused"}
	f.Notices = []model.Notice{{Seq: 1, At: testNow, Level: model.Error, Text: "lost the connection to ZooKeeper; what is shown is old"}}
	return f
}

func emptyFrame() *model.Frame {
	f := labFrame()
	f.View, f.Brokers, f.Channels, f.Position = model.NewCluster().Freeze(), nil, nil, 0
	return f
}
