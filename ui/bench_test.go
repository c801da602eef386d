package ui

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/internal/statetree"
	"kstate/model"
)

// busyFrames are frames like those of a busy controller: each has other counts, another
// step, another edge and new records.
func busyFrames(n int) []*model.Frame {
	c := sampleCluster()
	for i := range 200 {
		addTopic(c, fmt.Sprintf("topic-%03d", i), []int32{1, 2, 3}, []int32{2, 3, 1})
	}
	c.QueueTopicDeletion("orders")
	h := sampleHistory(3000)
	var out []*model.Frame
	for i := range n {
		tp := model.TP(fmt.Sprintf("topic-%03d", i%200), 0)
		c.PutPartitionState(tp, model.PartitionStates[i%3])
		h.Append(model.Record{Position: uint64(3000 + i), At: testNow + int64(i), Step: &model.MovePartition{TopicPartition: tp, From: model.OnlinePartition, To: model.OfflinePartition}})
		f := deletionFrame()
		f.Run, f.View, f.History, f.Position, f.Now = model.Running, c.Freeze(), h.Snapshot(), uint64(3000+i), testNow+int64(i)*33
		e := model.ReplicaGraph.Edges[i%len(model.ReplicaGraph.Edges)]
		f.At = &model.MoveReplica{Replica: model.Replica{TopicPartition: tp, Broker: 1}, From: e.From, To: e.To}
		out = append(out, f)
	}
	return out
}

func benchmarkFrame(b *testing.B, w, h int, v string) {
	frames := busyFrames(64)
	s := newScreen(frames[0], w, h)
	s.inspector.Reveal(statetree.IDOf(ordersPartition1))
	s.showView(v)
	b.ReportAllocs()
	for i := 0; b.Loop(); i++ {
		s.setFrame(frames[i%len(frames)])
		s.draw()
	}
}

func BenchmarkFrame80x24(b *testing.B)  { benchmarkFrame(b, 80, 24, "Step") }
func BenchmarkFrame160x50(b *testing.B) { benchmarkFrame(b, 160, 50, "Step") }

func BenchmarkView80x24(b *testing.B) {
	for _, v := range viewNames() {
		b.Run(v, func(b *testing.B) { benchmarkFrame(b, 80, 24, v) })
	}
}

// BenchmarkPartitions200000 draws a page in the middle of 200,000 partitions,
// plain and filtered.
func BenchmarkPartitions200000(b *testing.B) {
	s := newScreen(hugeFrame(), 160, 50)
	for _, filter := range []string{"", "9", "no such topic"} {
		b.Run("filter "+filter, func(b *testing.B) {
			s.showView("Partitions")
			s.setFilter(filter)
			s.partitions.choose(model.TP("topic-00999", 50))
			for b.Loop() {
				s.setFrame(hugeFrame())
				s.draw()
			}
		})
	}
}

// BenchmarkDeleting200000 draws the frames of a deletion in a cluster of 200,000 partitions. Each has
// 3,000 new transitions. The topic is one of 2,000, or has all the partitions.
func BenchmarkDeleting200000(b *testing.B) {
	for _, partitions := range []int{100, 200_000} {
		frames := deletionFrames(200_000/partitions, partitions)
		for _, v := range []string{"Home", "Step"} {
			b.Run(fmt.Sprintf("%s of %d", v, partitions), func(b *testing.B) {
				var s *screen
				b.ReportAllocs()
				for i := 0; b.Loop(); i++ {
					if i%len(frames) == 0 {
						s = newScreen(nil, 160, 50).showView(v)
					}
					s.setFrame(frames[i%len(frames)])
					s.draw()
				}
			})
		}
	}
}

func deletionFrames(topics, partitions int) (frames []*model.Frame) {
	c, h := sampleCluster(), model.NewHistory(1<<30)
	for i := range topics {
		addTopic(c, fmt.Sprintf("topic-%05d", i), slices.Repeat([][]int32{{1, 2, 3}}, partitions)...)
	}
	c.QueueTopicDeletion("topic-00000")
	for i := range 30 * 3000 {
		r := model.Replica{TopicPartition: model.TP("topic-00000", int32(i%partitions)), Broker: 1}
		step := &model.MoveReplica{Replica: r, From: model.OnlineReplica, To: model.OfflineReplica}
		c.Apply(step)
		if h.Append(model.Record{At: testNow, Step: step}); i%3000 == 0 {
			f := labFrame()
			f.View, f.History, f.At = c.Freeze(), h.Snapshot(), step
			frames = append(frames, f)
		}
	}
	return frames
}

// The screen has no clock of its own, so it is drawn only for a frame or a key, and a frame in which
// nothing has moved changes nothing on the terminal.
func TestNothingMovesAtRest(t *testing.T) {
	f := healthyFrame()
	for _, v := range viewNames() {
		s := newScreen(f, 160, 50).showView(v)
		before, later := s.draw(), *f
		later.Now += 1000
		if s.setFrame(&later); s.draw() != before {
			t.Errorf("%s has changed:\n%s", v, s.text())
		}
	}
}

// A frame must not do anything for each of 200,000 partitions, in any view.
func TestAFrameDoesNotGrowWithTheCluster(t *testing.T) {
	s := newScreen(hugeFrame(), 160, 50)
	for _, v := range viewNames() {
		s.showView(v)
		allocations := testing.AllocsPerRun(2, func() {
			s.setFrame(hugeFrame())
			s.draw()
		})
		if t.Logf("%s: %.0f allocations", v, allocations); allocations > 4000 {
			t.Errorf("a frame of %s allocates too much", v)
		}
	}
}

// At 200,000 partitions, a frame should take less than 16 ms, and a key less than 50 ms.
func BenchmarkFramesAndKeys(b *testing.B) {
	var key, frame time.Duration
	for b.Loop() {
		key, frame = slowestKeyAndFrame()
	}
	b.ReportMetric(key.Seconds()*1000, "ms/slowest-key")
	b.ReportMetric(frame.Seconds()*1000, "ms/slowest-frame")
}

func slowestKeyAndFrame() (slowestKey, slowestFrame time.Duration) {
	trouble := brokerDownFrame()
	found := *trouble.Attention
	found.View, found.Services = hugeFrame().View, &model.Services{Topics: map[string]model.TopicService{}}
	for t := range found.View.Topics() { // an outage that reaches every topic
		all := found.Services
		all.Troubled = append(all.Troubled, t.Name)
		all.Topics[t.Name] = model.TopicService{Rank: len(all.Troubled), Counts: model.ServiceCounts{model.ServiceOffline: 1},
			Partitions: []model.PartitionService{{Partition: 50, Service: model.ServiceOffline}}}
	}
	frame := func() *model.Frame {
		f := hugeFrame()
		f.Attention, f.History = &found, trouble.History
		return f
	}
	for _, keys := range []string{"1", "2|n", "2|G", "D|9|9", ">Partitions|G", ">Partitions|n", ">Partitions|s|j|enter", ">Partitions|/|7|7", ">Map|pgdown", "!", "5", ":|t|1", "4|j|j|j|enter"} {
		bestKey, bestFrame := time.Hour, time.Hour // of several runs, because other programs disturb some
		for range 5 {
			s := &screen{dashboard: newDashboard(func(model.Command) {}, time.UTC, func() {})}
			s.resize(160, 50)
			s.setFrame(frame())
			var key time.Duration
			for k := range strings.SplitSeq(keys, "|") {
				began := time.Now()
				s.pressKeys(k).draw()
				key = max(key, time.Since(began))
			}
			began := time.Now()
			s.setFrame(frame())
			s.draw()
			bestKey, bestFrame = min(bestKey, key), min(bestFrame, time.Since(began))
			s.partitions.collectSearch()
		}
		slowestKey, slowestFrame = max(slowestKey, bestKey), max(slowestFrame, bestFrame)
	}
	return slowestKey, slowestFrame
}
