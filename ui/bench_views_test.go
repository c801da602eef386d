package ui

import (
	"fmt"
	"slices"
	"testing"

	"kstate/model"
)

// These benchmarks measure a frame of single views in clusters of 100,000 partitions. An observer
// is a dashboard that sees only ZooKeeper, and infers the controller's steps from the changes there.

// BenchmarkHome100000 draws Home while three of 30 brokers are down, and block a deletion.
func BenchmarkHome100000(b *testing.B) {
	const brokers, topics, partitionsPerTopic = 30, 1000, 100
	cluster := newSimClusterWith(func(s *simCluster) {
		s.startBrokers(brokers)
		for topic := range int32(topics) {
			var assignment [][]int32
			for n := range int32(partitionsPerTopic) {
				first := topic + n // three consecutive brokers, starting with a different one each time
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
				s.drawFrame(copyOfFrame(f))
			}
		})
	}
}

// BenchmarkObservedDeletion100000 makes and draws an observer's frames while 10,000 partitions are being
// deleted. In each frame, one znode has changed, and one replica has made a transition.
func BenchmarkObservedDeletion100000(b *testing.B) {
	for _, topicSize := range []int{10, 1000, 10_000} {
		deletedTopics := 10_000 / topicSize
		cluster, history := observedDeletions(100_000/topicSize, deletedTopics, topicSize)

		for _, view := range []string{"Home", "Step"} {
			b.Run(fmt.Sprintf("%s, topics of %d", view, topicSize), func(b *testing.B) {
				s := newScreenWithoutFrame(view)
				base := labFrame()
				base.Mode = model.ObserveMode

				b.ReportAllocs()
				for i := 0; b.Loop(); i++ {
					tp := model.TP(numberedTopic(deletedTopics-1), int32(i%topicSize))
					touchStateZnode(cluster, tp)
					replica := model.Replica{TopicPartition: tp, Broker: 1}
					step := &model.MoveReplica{Replica: replica, From: model.OnlineReplica, To: model.OfflineReplica}
					appendInferred(history, step)

					f := *base
					f.View = history.WithDeletions(cluster.Freeze()) // the znodes, plus the inferred states
					f.History = history.Snapshot()
					s.drawFrame(&f)
				}
			})
		}
	}
}

// touchStateZnode makes a partition count as changed, as if an observer had read its state znode again.
func touchStateZnode(cluster *model.Cluster, tp model.TopicPartition) {
	sameState := *cluster.Leadership(tp)
	cluster.PutLeadership(tp, &sameState)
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
					s.topics.await(f) // let the first sort finish in the background
				}

				b.ReportAllocs()
				for i := uint64(1); b.Loop(); i++ {
					next := copyOfFrame(f)
					next.Position += i // the controller has taken another step
					s.drawFrame(next)
				}
				s.topics.collectSearch() // wait for any background sort, which would slow down the next variant
			})
		}
	}
}
