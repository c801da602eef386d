package ui

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kstate/internal/statetree"
	"kstate/model"
)

// These benchmarks measure a frame of single views in clusters of 100,000 partitions.

// BenchmarkHome100000 draws Home while three of 30 brokers are down, and block a deletion.
func BenchmarkHome100000(b *testing.B) {
	const brokers, topics, partitionsPerTopic = 30, 1000, 100
	cluster := newSimClusterWith(func(s *simCluster) {
		s.startBrokers(brokers)
		for topic := range int32(topics) {
			var assignment [][]int32
			for n := range int32(partitionsPerTopic) {
				first := topic + n
				assignment = append(assignment, []int32{first%brokers + 1, (first+1)%brokers + 1, (first+2)%brokers + 1})
			}
			s.createTopic(fmt.Sprintf("topic-%04d", topic), assignment...)
		}
	})
	defer cluster.engine.Close()
	cluster.killBroker(1).killBroker(2).killBroker(3).runUntilIdle()
	f := cluster.deleteTopic("topic-0000").frameWhenIdle()

	for _, size := range []terminalSize{{80, 24}, {120, 36}, {200, 50}} {
		b.Run(fmt.Sprintf("%dx%d", size.w, size.h), func(b *testing.B) {
			s := newScreen(f, size.w, size.h)
			b.ReportAllocs()
			for b.Loop() {
				s.drawFrame(new(*f))
			}
		})
	}
}

// BenchmarkInspect100000 draws frames while a broker dies in a cluster of 10,000 topics.
//
//	Topics           a frame of the Topics view, for comparison
//	Inspect          a frame of Inspect, with all topics unfolded
//	Inspect/states   the same, with the maps of partition and replica states unfolded too
//	worker           the comparison of two inspections, which runs in the background
//	find             a search of the tree, which also runs in the background
func BenchmarkInspect100000(b *testing.B) {
	const topics = 10_000
	cluster := newSimClusterWith(func(s *simCluster) {
		s.recorder.disabled = true
		s.startBrokers(3)
		tenPartitions := slices.Repeat([][]int32{{1, 2, 3}, {2, 3, 1}}, 5)
		for i := range topics {
			s.createTopic(numberedTopic(i), tenPartitions...)
		}
	})
	defer cluster.engine.Close()
	cluster.history = model.NewHistory(ampleHistoryBytes)

	frames := inspectedFramesOfDeath(cluster)
	last := frames[len(frames)-1]
	for _, f := range frames {
		f.History = last.History // reading new records costs each view the same, and would hide their differences
	}

	for _, name := range []string{"Topics", "Inspect", "Inspect/states"} {
		b.Run(name, func(b *testing.B) {
			view, _, unfoldStates := strings.Cut(name, "/")
			s := newScreen(last, 160, 50).showView(view)
			for i := topics - 1; i >= 0; i-- {
				revealFirstPartition(s, numberedTopic(i))
			}
			revealFirstPartition(s, numberedTopic(100)) // scroll away from the top
			if unfoldStates {
				// Leave the window at the end of one map and the start of the other.
				s.inspector.Reveal("Controller/replicaStates/OnlineReplica/topic-00000-0@2")
				s.inspector.Reveal("Controller/replicaStates/OfflineReplica/topic-00000-0@1")
				s.inspector.Reveal("Controller/partitionStates/OfflinePartition/topic-00000-0")
				s.inspector.Reveal("Controller/partitionStates/OnlinePartition/topic-00000-1")
				s.inspector.Reveal("Controller/replicaStates")
			}

			b.ReportAllocs()
			for i := 0; b.Loop(); i++ {
				s.drawFrame(frames[i%len(frames)])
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

func revealFirstPartition(s *screen, topic string) {
	s.inspector.Reveal(statetree.IDOf(model.PartitionAsSubject(model.TP(topic, 0))))
}

// inspectedFramesOfDeath kills broker 1, and returns frames from the controller's reaction. Every third
// frame has a new inspection, which is as often as the background worker makes one.
func inspectedFramesOfDeath(cluster *simCluster) []*model.Frame {
	const stepsPerInspection = 25_000
	request := model.Inspect{Tree: true}
	findings := cluster.frame().Attention
	beforeDeath := newInspection(cluster.frameWithoutFindings(), cluster.Store.Znodes(), request).Now
	firstStep := cluster.stepCount

	var frames []*model.Frame
	cluster.killBroker(1).runUntil(func(model.Step) bool {
		if (cluster.stepCount-firstStep+1)%stepsPerInspection != 0 {
			return false
		}
		f := cluster.frameWithoutFindings()
		f.Run = model.Running
		f.Attention = findings
		f.Inspection = newInspection(f, cluster.Store.Znodes(), request)
		f.Inspection.Before = beforeDeath
		statetree.Index(f, f.Inspection)
		frames = append(frames, f, new(*f), new(*f))
		return false
	})
	return frames
}

// BenchmarkObservedDeletion100000 makes and draws an observer's frames while 10,000 partitions are being
// deleted. In each frame, one znode has changed, and one replica has made a transition.
func BenchmarkObservedDeletion100000(b *testing.B) {
	for _, topicSize := range []int{10, 1000, 10_000} {
		deletedTopics := 10_000 / topicSize
		cluster, history := observedDeletions(100_000/topicSize, deletedTopics, topicSize)

		for _, view := range []string{"Home", "Step"} {
			b.Run(fmt.Sprintf("%s, topics of %d", view, topicSize), func(b *testing.B) {
				s := newScreen(nil, 160, 50).showView(view)
				base := labFrame()
				base.Mode = model.ObserveMode

				b.ReportAllocs()
				for i := 0; b.Loop(); i++ {
					tp := model.TP(numberedTopic(deletedTopics-1), int32(i%topicSize))
					cluster.PutLeadership(tp, new(*cluster.Leadership(tp)))
					replica := model.Replica{TopicPartition: tp, Broker: 1}
					step := &model.MoveReplica{Replica: replica, From: model.OnlineReplica, To: model.OfflineReplica}
					appendInferred(history, step)

					f := *base
					f.View = history.WithDeletions(cluster.Freeze())
					f.History = history.Snapshot()
					s.drawFrame(&f)
				}
			})
		}
	}
}

// observedDeletions returns a cluster as an observer reads it from ZooKeeper, and a history in which it
// has inferred that the deletion of the first deletedTopics topics has started.
func observedDeletions(topics, deletedTopics, topicSize int) (*model.Cluster, *model.History) {
	cluster := sampleCluster()
	history := model.NewHistory(ampleHistoryBytes)
	for i := range topics {
		name := numberedTopic(i)
		addTopic(cluster, name, onThreeBrokers(topicSize)...)
		if i >= deletedTopics {
			continue
		}

		cluster.QueueTopicDeletion(name)
		history.Append(model.Record{
			Step:     &model.Mark{Topic: name, Set: model.ToBeDeleted, On: true},
			Inferred: true,
			Before:   &model.Moment{View: cluster.Freeze()},
		})
		for n := range int32(topicSize) {
			tp := model.TP(name, n)
			step := &model.MovePartition{TopicPartition: tp, From: model.OfflinePartition, To: model.NonExistentPartition}
			appendInferred(history, step)
		}
		appendInferred(history, &model.Mark{Topic: name, Set: model.DeletionStarted, On: true})
	}
	return cluster, history
}

func appendInferred(history *model.History, step model.Step) {
	history.Append(model.Record{Step: step, Inferred: true})
}

// BenchmarkTopics100000 draws Topics while the controller is busy, so that each frame is new.
func BenchmarkTopics100000(b *testing.B) {
	for _, topics := range []int{1000, 100_000} {
		cluster := sampleCluster()
		sizes := map[string]model.TopicSize{}
		for i := range topics {
			name := fmt.Sprintf("topic-%06d", i)
			addTopic(cluster, name, onThreeBrokers(100_000/topics)...)
			megabytes := int64(i * 7919 % topics) // a prime factor shuffles the sizes
			sizes[name] = model.TopicSize{Bytes: megabytes * 1e6, Exact: true}
		}
		f := labFrame()
		f.View = cluster.Freeze()

		variants := []struct {
			name       string
			sortColumn string
			sizes      map[string]model.TopicSize
		}{
			{name: "no sizes"},
			{name: "sorted by partitions", sortColumn: "PARTITIONS"},
			{name: "sizes", sizes: sizes},
			{name: "sorted by size", sortColumn: "SIZE", sizes: sizes},
		}
		for _, variant := range variants {
			b.Run(fmt.Sprintf("%d topics, %s", topics, variant.name), func(b *testing.B) {
				f.Attention = &model.Attention{Sizes: variant.sizes}
				s := newAsyncScreen(f).showView("Topics")
				if variant.sortColumn != "" {
					s.topics.sortBy(slices.Index(s.topics.titles(), variant.sortColumn))
					s.topics.await(f)
				}

				b.ReportAllocs()
				for i := uint64(1); b.Loop(); i++ {
					next := *f
					next.Position += i
					s.drawFrame(&next)
				}
				s.topics.collectSearch()
			})
		}
	}
}
