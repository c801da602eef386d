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

// BenchmarkHome100000 draws Home for 100,000 partitions on 30 brokers, of which three are down. A deletion waits for them.
func BenchmarkHome100000(b *testing.B) {
	const brokers = 30
	s := newSimClusterWith(func(s *simCluster) {
		for id := range int32(brokers) {
			s.startBroker(id + 1)
		}
		for t := range int32(1000) {
			lists := make([][]int32, 100)
			for n := range int32(len(lists)) {
				lists[n] = []int32{(t+n)%brokers + 1, (t+n+1)%brokers + 1, (t+n+2)%brokers + 1}
			}
			s.createTopic(fmt.Sprintf("topic-%04d", t), lists...)
		}
	})
	defer s.engine.Close()
	s.killBroker(1).killBroker(2).killBroker(3).runUntilIdle()
	f := s.deleteTopic("topic-0000").frameWhenIdle()
	for _, size := range [][2]int{{80, 24}, {120, 36}, {200, 50}} {
		b.Run(fmt.Sprintf("%dx%d", size[0], size[1]), func(b *testing.B) {
			screen := newScreen(f, size[0], size[1])
			b.ReportAllocs()
			for b.Loop() {
				next := *f
				screen.setFrame(&next)
				screen.draw()
			}
		})
	}
}

// BenchmarkInspect100000 draws the frames of a broker's death in 10,000 topics of ten partitions, all of them unfolded.
// Each third frame has a new inspection, which is the most that the worker makes. "worker" is its time for one.
func BenchmarkInspect100000(b *testing.B) {
	const topics = 10_000
	name := func(i int) string { return fmt.Sprintf("topic-%05d", i) }
	st := newSimClusterWith(func(s *simCluster) {
		s.recorder.disabled = true
		for id := range int32(3) {
			s.startBroker(id + 1)
		}
		for i := range topics {
			s.createTopic(name(i), slices.Repeat([][]int32{{1, 2, 3}, {2, 3, 1}}, 5)...)
		}
	})
	defer st.engine.Close()
	st.history = model.NewHistory(1 << 30)
	found := st.frame().Attention
	request := model.Inspect{Tree: true}
	before := newInspection(st.frameWithoutFindings(), st.Store.Znodes(), request).Now
	var frames []*model.Frame
	first := st.stepCount
	st.killBroker(1).runUntil(func(model.Step) bool {
		if (st.stepCount-first)%25_000 != 24_999 {
			return false
		}
		f := st.frameWithoutFindings()
		f.Run = model.Running
		f.Attention = found
		f.Inspection = newInspection(f, st.Store.Znodes(), request)
		f.Inspection.Before = before
		statetree.Index(f, f.Inspection)
		frames = append(frames, f, new(*f), new(*f))
		return false
	})
	last := frames[len(frames)-1]
	for _, v := range []string{"Topics", "Inspect", "Inspect/states"} {
		b.Run(v, func(b *testing.B) {
			view, _, byState := strings.Cut(v, "/")
			s := newScreen(last, 160, 50).showView(view)
			for i := range topics {
				s.inspector.Reveal(statetree.IDOf(model.PartitionAsSubject(model.TP(name(topics-1-i), 0))))
			}
			s.inspector.Reveal(statetree.IDOf(model.PartitionAsSubject(model.TP(name(100), 0))))
			if byState { // the window has the end of one map and the start of the other
				s.inspector.Reveal("Controller/replicaStates/OnlineReplica/topic-00000-0@2")
				s.inspector.Reveal("Controller/replicaStates/OfflineReplica/topic-00000-0@1")
				s.inspector.Reveal("Controller/partitionStates/OfflinePartition/topic-00000-0")
				s.inspector.Reveal("Controller/partitionStates/OnlinePartition/topic-00000-1")
				s.inspector.Reveal("Controller/replicaStates")
			}
			for _, f := range frames {
				f.History = last.History // reading the history costs every view the same, and would hide their difference
			}
			b.ReportAllocs()
			for i := 0; b.Loop(); i++ {
				s.setFrame(frames[i%len(frames)])
				s.draw()
			}
		})
	}
	b.Run("worker", func(b *testing.B) {
		for b.Loop() {
			statetree.Index(last, last.Inspection)
		}
	})
	b.Run("find", func(b *testing.B) {
		for b.Loop() {
			statetree.New(last, last.Inspection).Find("topic-0999")
		}
	})
}

// BenchmarkObservedDeletion100000 makes and draws an observer's frames while 10,000 of 100,000 partitions are being
// deleted. In each frame, a znode has changed, and a replica has taken a step.
func BenchmarkObservedDeletion100000(b *testing.B) {
	for _, size := range []int{10, 1000, 10_000} {
		znodes, h := sampleCluster(), model.NewHistory(1<<30)
		infer := func(s model.Step) { h.Append(model.Record{Step: s, Inferred: true}) }
		for i := range 100_000 / size {
			name := fmt.Sprintf("topic-%05d", i)
			addTopic(znodes, name, slices.Repeat([][]int32{{1, 2, 3}}, size)...)
			if i >= 10_000/size {
				continue
			}
			znodes.QueueTopicDeletion(name)
			h.Append(model.Record{Step: &model.Mark{Topic: name, Set: model.ToBeDeleted, On: true}, Inferred: true, Before: &model.Moment{View: znodes.Freeze()}})
			for n := range int32(size) {
				infer(&model.MovePartition{TopicPartition: model.TP(name, n), From: model.OfflinePartition, To: model.NonExistentPartition})
			}
			infer(&model.Mark{Topic: name, Set: model.DeletionStarted, On: true})
		}
		for _, view := range []string{"Home", "Step"} {
			b.Run(fmt.Sprintf("%s, topics of %d", view, size), func(b *testing.B) {
				s := newScreen(nil, 160, 50).showView(view)
				base := labFrame()
				base.Mode = model.ObserveMode
				b.ReportAllocs()
				for i := 0; b.Loop(); i++ {
					tp := model.TP(fmt.Sprintf("topic-%05d", 10_000/size-1), int32(i%size))
					znodes.PutLeadership(tp, new(*znodes.Leadership(tp)))
					infer(&model.MoveReplica{Replica: model.Replica{TopicPartition: tp, Broker: 1}, From: model.OnlineReplica, To: model.OfflineReplica})
					f := *base
					f.View = h.WithDeletions(znodes.Freeze())
					f.History = h.Snapshot()
					s.setFrame(&f)
					s.draw()
				}
			})
		}
	}
}

// BenchmarkTopics100000 draws Topics for 100,000 partitions while the controller is busy, so each frame is new.
func BenchmarkTopics100000(b *testing.B) {
	for _, topics := range []int{1000, 100_000} {
		c := sampleCluster()
		sizes := map[string]model.TopicSize{}
		for i := range topics {
			name := fmt.Sprintf("topic-%06d", i)
			addTopic(c, name, slices.Repeat([][]int32{{1, 2, 3}}, 100_000/topics)...)
			sizes[name] = model.TopicSize{Bytes: int64(i*7919%topics) * 1e6, Exact: true}
		}
		f := labFrame()
		f.View = c.Freeze()
		for _, test := range []struct {
			name, sortBy string
			found        *model.Attention
		}{
			{"no sizes", "", &model.Attention{}},
			{"sorted by partitions", "PARTITIONS", &model.Attention{}},
			{"sizes", "", &model.Attention{Sizes: sizes}},
			{"sorted by size", "SIZE", &model.Attention{Sizes: sizes}},
		} {
			b.Run(fmt.Sprintf("%d topics, %s", topics, test.name), func(b *testing.B) {
				f.Attention = test.found
				s := &screen{dashboard: newDashboard(func(model.Command) {}, time.UTC, func() {})}
				s.resize(160, 50)
				s.setFrame(f)
				s.showView("Topics")
				if test.sortBy != "" {
					s.topics.sortBy(slices.Index(s.topics.titles(), test.sortBy))
					s.topics.await(f)
				}
				b.ReportAllocs()
				for i := uint64(1); b.Loop(); i++ {
					next := *f
					next.Position += i
					s.setFrame(&next)
					s.draw()
				}
				s.topics.collectSearch()
			})
		}
	}
}
