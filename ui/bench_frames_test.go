package ui

import (
	"fmt"
	"slices"
	"time"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/history"
	"kstate/ui/internal/widget"
)

// This file has the screens and the hand-built frames that several benchmarks share.

// drawFrame does the dashboard's work for one frame.
func (s *screen) drawFrame(f *frame.Frame) {
	s.setFrame(f)
	s.draw()
}

// newAsyncScreen returns a 160x50 screen that filters and sorts long lists in the background, like the
// real program. It discards commands.
func newAsyncScreen(f *frame.Frame) *screen {
	s := &screen{dashboard: newDashboard(func(command.Submission) {}, time.UTC, func() {})}
	s.resize(160, 50)
	s.setFrame(f)
	return s
}

// endSearches leaves a list without a background search, which would slow down the next measurement.
func endSearches[K comparable, R any](list *widget.FilteredList[K, R], f *frame.Frame) {
	list.SetFilter("no such name")
	list.Await(f)
}

// newScreenWithoutFrame returns a 160x50 screen that shows a view, and has yet to get its first frame.
func newScreenWithoutFrame(view string) *screen { return newScreen(nil, 160, 50).showView(view) }

// copyOfFrame returns a shallow copy, which is cheap. The dashboard treats it as a new frame.
func copyOfFrame(f *frame.Frame) *frame.Frame { return new(*f) }

func numberedTopic(i int) string { return fmt.Sprintf("topic-%05d", i) }

// onThreeBrokers returns an assignment in which each partition has the replicas 1, 2 and 3.
func onThreeBrokers(partitions int) [][]int32 {
	return slices.Repeat([][]int32{{1, 2, 3}}, partitions)
}

// busyFrames returns n frames of a busy controller. Each has different counts, a different next step
// and one new record.
func busyFrames(n int) []*frame.Frame {
	const oldRecords, millisPerFrame = 3000, 33
	cluster := sampleCluster()
	topics := make([]string, 200)
	for i := range topics {
		topics[i] = fmt.Sprintf("topic-%03d", i)
		addTopic(cluster, topics[i], []int32{1, 2, 3}, []int32{2, 3, 1})
	}
	cluster.QueueTopicDeletion("orders")
	h := sampleHistory(oldRecords)

	var frames []*frame.Frame
	for i := range n {
		tp := model.TP(topics[i%len(topics)], 0)
		position := uint64(oldRecords + i)
		cluster.PutPartitionState(tp, model.PartitionStates[i%3])
		last := &model.MovePartition{TopicPartition: tp, From: model.OnlinePartition, To: model.OfflinePartition}
		h.Append(history.Record{Position: position, At: testNow + int64(i), Step: last})
		edge := model.ReplicaGraph.Edges[i%len(model.ReplicaGraph.Edges)]

		f := deletionFrame()
		f.Run = frame.Running
		f.Now = testNow + int64(i)*millisPerFrame
		f.View = cluster.Freeze()
		f.History = h.Snapshot()
		f.Position = position
		replica := model.Replica{TopicPartition: tp, Broker: 1}
		f.PendingStep = &model.MoveReplica{Replica: replica, From: edge.From, To: edge.To}
		frames = append(frames, f)
	}
	return frames
}

// framesOfDeletion returns 30 frames in which the first topic is being deleted, 3,000 transitions apart.
func framesOfDeletion(topics, partitionsPerTopic int) []*frame.Frame {
	const frameCount, transitionsPerFrame = 30, 3000
	cluster := sampleCluster()
	for i := range topics {
		addTopic(cluster, numberedTopic(i), onThreeBrokers(partitionsPerTopic)...)
	}
	deleted := numberedTopic(0)
	cluster.QueueTopicDeletion(deleted)

	var frames []*frame.Frame
	h := history.New(ampleHistoryBytes)
	for i := range frameCount * transitionsPerFrame {
		replica := model.Replica{TopicPartition: model.TP(deleted, int32(i%partitionsPerTopic)), Broker: 1}
		step := &model.MoveReplica{Replica: replica, From: model.OnlineReplica, To: model.OfflineReplica}
		cluster.Apply(step)
		h.Append(history.Record{At: testNow, Step: step})

		if i%transitionsPerFrame == 0 {
			f := labFrame()
			f.View = cluster.Freeze()
			f.History = h.Snapshot()
			f.PendingStep = step
			frames = append(frames, f)
		}
	}
	return frames
}
