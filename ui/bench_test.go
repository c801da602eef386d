package ui

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"kstate/internal/statetree"
	"kstate/model"
)

// The dashboard draws up to 15 frames per second, so the cost of a frame must stay low, however large
// the cluster is. These benchmarks and tests measure it on hand-built frames.

// drawFrame does the dashboard's work for one frame.
func (s *screen) drawFrame(f *model.Frame) {
	s.setFrame(f)
	s.draw()
}

// newAsyncScreen returns a 160x50 screen that filters and sorts long lists in the background, like the
// real program. It discards commands.
func newAsyncScreen(f *model.Frame) *screen {
	s := &screen{dashboard: newDashboard(func(model.Command) {}, time.UTC, func() {})}
	s.resize(160, 50)
	s.setFrame(f)
	return s
}

func numberedTopic(i int) string { return fmt.Sprintf("topic-%05d", i) }

// onThreeBrokers returns an assignment in which each partition has the replicas 1, 2 and 3.
func onThreeBrokers(partitions int) [][]int32 {
	return slices.Repeat([][]int32{{1, 2, 3}}, partitions)
}

func BenchmarkFrame80x24(b *testing.B)  { benchmarkBusyFrames(b, 80, 24, "Step") }
func BenchmarkFrame160x50(b *testing.B) { benchmarkBusyFrames(b, 160, 50, "Step") }

func BenchmarkView80x24(b *testing.B) {
	for _, view := range viewNames() {
		b.Run(view, func(b *testing.B) { benchmarkBusyFrames(b, 80, 24, view) })
	}
}

func benchmarkBusyFrames(b *testing.B, w, h int, view string) {
	frames := busyFrames(64)
	s := newScreen(frames[0], w, h)
	s.inspector.Reveal(statetree.IDOf(ordersPartition1))
	s.showView(view)

	b.ReportAllocs()
	for i := 0; b.Loop(); i++ {
		s.drawFrame(frames[i%len(frames)])
	}
}

// busyFrames returns n frames of a busy controller. Each has different counts, a different next step
// and one new record.
func busyFrames(n int) []*model.Frame {
	const topics, oldRecords, millisPerFrame = 200, 3000, 33
	topicName := func(i int) string { return fmt.Sprintf("topic-%03d", i%topics) }
	cluster := sampleCluster()
	for i := range topics {
		addTopic(cluster, topicName(i), []int32{1, 2, 3}, []int32{2, 3, 1})
	}
	cluster.QueueTopicDeletion("orders")
	history := sampleHistory(oldRecords)

	var frames []*model.Frame
	for i := range n {
		tp := model.TP(topicName(i), 0)
		position := uint64(oldRecords + i)
		cluster.PutPartitionState(tp, model.PartitionStates[i%3])
		last := &model.MovePartition{TopicPartition: tp, From: model.OnlinePartition, To: model.OfflinePartition}
		history.Append(model.Record{Position: position, At: testNow + int64(i), Step: last})
		edge := model.ReplicaGraph.Edges[i%len(model.ReplicaGraph.Edges)]

		f := deletionFrame()
		f.Run = model.Running
		f.Now = testNow + int64(i)*millisPerFrame
		f.View = cluster.Freeze()
		f.History = history.Snapshot()
		f.Position = position
		f.At = &model.MoveReplica{Replica: model.Replica{TopicPartition: tp, Broker: 1}, From: edge.From, To: edge.To}
		frames = append(frames, f)
	}
	return frames
}

// BenchmarkPartitions200000 draws a page in the middle of 200,000 partitions, with and without a filter.
func BenchmarkPartitions200000(b *testing.B) {
	s := newScreen(hugeFrame(), 160, 50)
	for _, filter := range []string{"", "9", "no such topic"} {
		b.Run("filter "+filter, func(b *testing.B) {
			s.showView("Partitions")
			s.setFilter(filter)
			s.partitions.choose(model.TP("topic-00999", 50))
			for b.Loop() {
				s.drawFrame(hugeFrame())
			}
		})
	}
}

// BenchmarkDeleting200000 draws the frames of a deletion in a cluster of 200,000 partitions. The deleted
// topic has either 100 of them or all.
func BenchmarkDeleting200000(b *testing.B) {
	for _, partitions := range []int{100, 200_000} {
		frames := framesOfDeletion(200_000/partitions, partitions)
		for _, view := range []string{"Home", "Step"} {
			b.Run(fmt.Sprintf("%s of %d", view, partitions), func(b *testing.B) {
				b.ReportAllocs()
				benchmarkFrameSequence(b, view, frames)
			})
		}
	}
}

// benchmarkFrameSequence draws consecutive frames. After the last one it starts over, on a new screen.
func benchmarkFrameSequence(b *testing.B, view string, frames []*model.Frame) {
	var s *screen
	for i := 0; b.Loop(); i++ {
		if i%len(frames) == 0 {
			s = newScreen(nil, 160, 50).showView(view)
		}
		s.drawFrame(frames[i%len(frames)])
	}
}

// framesOfDeletion returns 30 frames in which the first topic is being deleted, 3,000 transitions apart.
func framesOfDeletion(topics, partitionsPerTopic int) []*model.Frame {
	const frameCount, transitionsPerFrame = 30, 3000
	cluster := sampleCluster()
	for i := range topics {
		addTopic(cluster, numberedTopic(i), onThreeBrokers(partitionsPerTopic)...)
	}
	deleted := numberedTopic(0)
	cluster.QueueTopicDeletion(deleted)

	var frames []*model.Frame
	history := model.NewHistory(ampleHistoryBytes)
	for i := range frameCount * transitionsPerFrame {
		replica := model.Replica{TopicPartition: model.TP(deleted, int32(i%partitionsPerTopic)), Broker: 1}
		step := &model.MoveReplica{Replica: replica, From: model.OnlineReplica, To: model.OfflineReplica}
		cluster.Apply(step)
		history.Append(model.Record{At: testNow, Step: step})

		if i%transitionsPerFrame == 0 {
			f := labFrame()
			f.View = cluster.Freeze()
			f.History = history.Snapshot()
			f.At = step
			frames = append(frames, f)
		}
	}
	return frames
}

// If only the time differs between two frames, the terminal has nothing to redraw.
func TestIdleClusterDoesNotChangeScreen(t *testing.T) {
	f := healthyFrame()
	for _, view := range viewNames() {
		s := newScreen(f, 160, 50).showView(view)
		before := s.draw()

		later := *f
		later.Now += 1000
		s.setFrame(&later)

		if s.draw() != before {
			t.Errorf("view %s has changed after a second, want no change:\n%s", view, s.text())
		}
	}
}

// No view may allocate for each of 200,000 partitions.
func TestFrameAllocationsDoNotGrowWithCluster(t *testing.T) {
	const maxAllocations = 4000
	s := newScreen(hugeFrame(), 160, 50)
	for _, view := range viewNames() {
		s.showView(view)

		got := testing.AllocsPerRun(2, func() { s.drawFrame(hugeFrame()) })

		t.Logf("%s: %.0f allocations", view, got)
		if got > maxAllocations {
			t.Errorf("view %s: got %.0f allocations per frame, want at most %d", view, got, maxAllocations)
		}
	}
}

// BenchmarkFramesAndKeys reports the slowest frame and key among 200,000 partitions. A frame should
// take less than 16 ms, and a key less than 50 ms.
func BenchmarkFramesAndKeys(b *testing.B) {
	var slowest latency
	for b.Loop() {
		slowest = slowestLatency()
	}
	b.ReportMetric(slowest.key.Seconds()*1000, "ms/slowest-key")
	b.ReportMetric(slowest.frame.Seconds()*1000, "ms/slowest-frame")
}

// A latency is how long the dashboard takes to handle and draw a key and a frame.
type latency struct{ key, frame time.Duration }

// latencyKeys has sequences for screen.perform that open, scroll, sort and filter the long lists.
var latencyKeys = []keystrokes{
	{"1"},
	{"2", "n"},
	{"2", "G"},
	{"D", "9", "9"},
	{toPage("Partitions"), "G"},
	{toPage("Partitions"), "n"},
	{toPage("Partitions"), "s", "j", "enter"},
	{toPage("Partitions"), "/", "7", "7"},
	{toPage("Map"), "pgdown"},
	{"!"},
	{"5"},
	{":", "t", "1"},
	{"4", "j", "j", "j", "enter"},
}

func slowestLatency() latency {
	outage := hugeOutageFrame()
	var slowest latency
	for _, keys := range latencyKeys {
		// Take the best of several runs, because other programs disturb some.
		best := latency{key: time.Hour, frame: time.Hour}
		for range 5 {
			run := measureLatency(outage, keys)
			best.key = min(best.key, run.key)
			best.frame = min(best.frame, run.frame)
		}
		slowest.key = max(slowest.key, best.key)
		slowest.frame = max(slowest.frame, best.frame)
	}
	return slowest
}

// measureLatency times the slowest of keys on a new screen, and then one more frame.
func measureLatency(f *model.Frame, keys keystrokes) latency {
	s := newAsyncScreen(new(*f))
	defer s.partitions.collectSearch()

	var result latency
	for _, key := range keys {
		began := time.Now()
		s.perform(key).draw()
		result.key = max(result.key, time.Since(began))
	}
	began := time.Now()
	s.drawFrame(new(*f))
	result.frame = time.Since(began)
	return result
}

// hugeOutageFrame is hugeFrame with findings in which each topic has an offline partition.
func hugeOutageFrame() *model.Frame {
	f := hugeFrame()
	services := &model.Services{Topics: map[string]model.TopicService{}}
	for topic := range f.View.Topics() {
		services.Troubled = append(services.Troubled, topic.Name)
		services.Topics[topic.Name] = model.TopicService{
			Rank:       len(services.Troubled),
			Counts:     model.ServiceCounts{model.ServiceOffline: 1},
			Partitions: []model.PartitionService{{Partition: 50, Service: model.ServiceOffline}},
		}
	}

	// The other findings and the history come from a small outage.
	small := brokerDownFrame()
	f.History = small.History
	f.Attention = new(*small.Attention)
	f.Attention.View = f.View
	f.Attention.Services = services
	return f
}
