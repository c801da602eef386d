package ui

import (
	"slices"
	"testing"

	"kstate/internal/statetree"
	"kstate/model"
)

// The Inspect view shows the controller's memory and the znodes as a tree. Its data, called an inspection,
// is made by a background worker, which also compares it with an earlier one to mark what has changed.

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
		s.recorder.disabled = true // the recording is needed only for forecasts
		s.startBrokers(3)
		tenPartitions := slices.Repeat([][]int32{{1, 2, 3}, {2, 3, 1}}, 5)
		for i := range topics {
			s.createTopic(numberedTopic(i), tenPartitions...)
		}
	})
	defer cluster.engine.Close()
	cluster.history = model.NewHistory(ampleHistoryBytes) // forget the start-up

	frames := inspectedFramesOfDeath(cluster)
	last := frames[len(frames)-1]
	for _, f := range frames {
		f.History = last.History // reading new records costs each view the same, and would hide their differences
	}

	variants := []struct {
		name, view string
		unfolded   []statetree.ID // in addition to all topics
	}{
		{name: "Topics", view: "Topics"},
		{name: "Inspect", view: "Inspect"},
		{name: "Inspect/states", view: "Inspect", unfolded: rowsInStateMaps},
	}
	for _, variant := range variants {
		b.Run(variant.name, func(b *testing.B) {
			s := newScreen(last, 160, 50).showView(variant.view)
			for i := topics - 1; i >= 0; i-- {
				revealFirstPartition(s, numberedTopic(i))
			}
			revealFirstPartition(s, numberedTopic(100)) // scroll away from the top
			for _, row := range variant.unfolded {
				s.inspector.Reveal(row)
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

// rowsInStateMaps has a row from the online and the offline group of both state maps. Revealing a row
// unfolds its group, and scrolls there. The last one puts the end of one map and the start of the other in view.
var rowsInStateMaps = []statetree.ID{
	"Controller/replicaStates/OnlineReplica/topic-00000-0@2",
	"Controller/replicaStates/OfflineReplica/topic-00000-0@1",
	"Controller/partitionStates/OfflinePartition/topic-00000-0",
	"Controller/partitionStates/OnlinePartition/topic-00000-1",
	"Controller/replicaStates",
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

	var frames []*model.Frame
	nextStop := cluster.stepCount + stepsPerInspection - 1
	cluster.killBroker(1)
	for {
		cluster.runUntil(func(model.Step) bool { return cluster.stepCount >= nextStop })
		if cluster.stepCount < nextStop {
			return frames // the controller is idle
		}
		nextStop += stepsPerInspection

		f := cluster.frameWithoutFindings()
		f.Run = model.Running
		f.Attention = findings
		f.Inspection = newInspection(f, cluster.Store.Znodes(), request)
		f.Inspection.Before = beforeDeath
		statetree.Index(f, f.Inspection)
		frames = append(frames, f, copyOfFrame(f), copyOfFrame(f))
	}
}
