package ui

import (
	"slices"
	"testing"

	"kstate/internal/statetree"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/history"
)

// The Inspect view shows the controller's memory and the znodes as a tree. Its data, called an inspection,
// is made by a background worker, which also compares it with an earlier one to mark what has changed.

// BenchmarkInspect100000 draws frames while a broker dies in a cluster of 100,000 partitions.
//
//	Topics           a frame of the Topics view, for comparison
//	Inspect          a frame of Inspect, with all topics unfolded
//	Inspect/states   the same, with the maps of partition and replica states unfolded too
//	worker           the comparison of two inspections, which runs in the background
//	find             a search of the tree, which also runs in the background
func BenchmarkInspect100000(b *testing.B) {
	cluster := newInspectBenchCluster()
	defer cluster.engine.Close()
	frames := inspectedFramesOfDeath(cluster)
	last := frames[len(frames)-1]

	// Reading new records costs each view the same, and would hide their differences. So no frame brings any.
	for _, f := range frames {
		f.History = last.History
	}
	drawFrames := func(b *testing.B, s *screen) {
		b.ReportAllocs()
		for i := 0; b.Loop(); i++ {
			s.drawFrame(frames[i%len(frames)])
		}
	}

	b.Run("Topics", func(b *testing.B) {
		drawFrames(b, screenWithTopicsUnfolded(last, "Topics"))
	})
	b.Run("Inspect", func(b *testing.B) {
		drawFrames(b, screenWithTopicsUnfolded(last, "Inspect"))
	})
	b.Run("Inspect/states", func(b *testing.B) {
		s := screenWithTopicsUnfolded(last, "Inspect")
		unfoldStateMaps(s)
		drawFrames(b, s)
	})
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

const inspectBenchTopics = 10_000

// newInspectBenchCluster returns a cluster with three brokers, and ten partitions in each topic.
func newInspectBenchCluster() *simCluster {
	cluster := newSimClusterWith(func(s *simCluster) {
		s.recorder.disabled = true // the recording is needed only for forecasts
		s.startBrokers(3)
		tenPartitions := slices.Repeat([][]int32{{1, 2, 3}, {2, 3, 1}}, 5)
		for i := range inspectBenchTopics {
			s.createTopic(numberedTopic(i), tenPartitions...)
		}
	})
	cluster.history = history.New(ampleHistoryBytes) // forget the start-up
	return cluster
}

// screenWithTopicsUnfolded opens a view, and unfolds all topics in Inspect's tree. Revealing a row unfolds
// the rows above it in the tree, and scrolls there.
func screenWithTopicsUnfolded(f *frame.Frame, view string) *screen {
	s := newScreen(f, 160, 50).showView(view)
	for i := inspectBenchTopics - 1; i >= 0; i-- { // ends at the top
		revealFirstPartition(s, numberedTopic(i))
	}

	const topicsScrolledPast = 100 // any position away from the top will do
	revealFirstPartition(s, numberedTopic(topicsScrolledPast))
	return s
}

// unfoldStateMaps unfolds the online and the offline group of both state maps.
func unfoldStateMaps(s *screen) {
	s.inspector.Reveal("Controller/replicaStates/OnlineReplica/topic-00000-0@2")
	s.inspector.Reveal("Controller/replicaStates/OfflineReplica/topic-00000-0@1")
	s.inspector.Reveal("Controller/partitionStates/OfflinePartition/topic-00000-0")
	s.inspector.Reveal("Controller/partitionStates/OnlinePartition/topic-00000-1")

	// Scroll to where one map ends and the other starts.
	s.inspector.Reveal("Controller/replicaStates")
}

func revealFirstPartition(s *screen, topic string) {
	s.inspector.Reveal(statetree.IDOf(model.PartitionAsSubject(model.TP(topic, 0))))
}

// inspectedFramesOfDeath kills broker 1, and returns frames from the controller's reaction. Every third
// frame has a new inspection, which is as often as the background worker makes one.
func inspectedFramesOfDeath(cluster *simCluster) []*frame.Frame {
	const stepsPerInspection = 25_000
	request := command.Inspect{Tree: true}
	findings := cluster.frame().Attention
	beforeDeath := newInspection(cluster.frameWithoutFindings(), cluster.Store.Znodes(), request).Now

	var frames []*frame.Frame
	firstStop := cluster.stepCount + stepsPerInspection - 1 // just before the reaction's 25,000th step
	cluster.killBroker(1)
	for stop := firstStop; cluster.tryRunToStepCount(stop); stop += stepsPerInspection {
		f := cluster.frameWithoutFindings()
		f.Run = frame.Running
		f.Attention = findings
		f.Inspection = newInspection(f, cluster.Store.Znodes(), request)
		f.Inspection.Before = beforeDeath
		statetree.Index(f, f.Inspection)
		frames = append(frames, f, copyOfFrame(f), copyOfFrame(f))
	}
	return frames
}

// tryRunToStepCount runs the controller until it has taken target steps in all. It returns false if the
// controller became idle first.
func (s *simCluster) tryRunToStepCount(target uint64) bool {
	s.runUntil(func(model.Step) bool { return s.stepCount >= target })
	return s.stepCount >= target
}
