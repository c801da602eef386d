package ui

import (
	"fmt"
	"testing"

	"kstate/engine"
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
)

// These benchmarks draw the work of a real controller (see simCluster) on 100,000 partitions.

// newLargeCluster returns three brokers and that many partitions, in topics of 100. Broker 1 leads all of them.
func newLargeCluster(partitions int) *simCluster {
	cluster := newSimClusterWith(func(s *simCluster) {
		s.recorder.disabled = true
		s.startBrokers(3)
		for i := range partitions / 100 {
			s.createTopic(numberedTopic(i), onThreeBrokers(100)...)
		}
	})
	cluster.history = history.New(ampleHistoryBytes)
	return cluster
}

// startElectionOfAll runs an election of all partitions, and stops before its write.
func (s *simCluster) startElectionOfAll() {
	all := engine.PartitionsOf(s.engine.View(), model.Subject{})
	s.Push(&model.OperatorElects{Strategy: model.OfflineStrategy, Partitions: all})
	s.runUntil(isWrite)
}

// BenchmarkElection100000 steps through an election of 100,000 partitions.
//
//	step     the controller's work, its history, and the Step view before and after the write
//	paused   each further frame while the controller is paused before the write
func BenchmarkElection100000(b *testing.B) {
	cluster := newLargeCluster(100_000)
	defer cluster.engine.Close()
	s := newScreen(cluster.frameWithoutFindings(), 160, 50).showView("Step")

	b.Run("step", func(b *testing.B) {
		b.ReportAllocs()
		for b.Loop() {
			cluster.startElectionOfAll()
			s.drawFrame(cluster.frameWithoutFindings())
			cluster.runUntilIdle()
			s.drawFrame(cluster.frameWithoutFindings())
		}
	})

	cluster.startElectionOfAll()
	s.drawFrame(cluster.frameWithoutFindings())
	b.Run("paused", func(b *testing.B) {
		b.ReportAllocs()
		for b.Loop() {
			s.drawFrame(cluster.frameWithoutFindings())
		}
	})
}

func TestPausedFrameAllocationsDoNotGrowWithElection(t *testing.T) {
	allocationsPerFrame := func(partitions int) float64 {
		cluster := newLargeCluster(partitions)
		defer cluster.engine.Close()
		cluster.startElectionOfAll()
		s := newScreen(cluster.frameWithoutFindings(), 160, 50).showView("Step")
		return testing.AllocsPerRun(2, func() { s.drawFrame(cluster.frameWithoutFindings()) })
	}

	small := allocationsPerFrame(300)
	large := allocationsPerFrame(3000)

	if large > small*1.2 {
		t.Errorf("got %.0f allocations for 3,000 partitions, want at most 20%% more than the %.0f for 300", large, small)
	}
}

// BenchmarkDeath100000 draws frames while the controller handles the death of a broker that leads
// 100,000 partitions. Each frame has 3,000 new records.
func BenchmarkDeath100000(b *testing.B) {
	cluster := newLargeCluster(100_000)
	defer cluster.engine.Close()
	var frames []*frame.Frame
	cluster.killBroker(1).runUntil(func(model.Step) bool {
		if cluster.stepCount%3000 == 0 {
			f := cluster.frameWithoutFindings()
			f.Run = frame.Running
			frames = append(frames, f)
		}
		return false
	})

	for _, view := range []string{"Home", "Step"} {
		b.Run(view, func(b *testing.B) { benchmarkFrameSequence(b, view, frames) })
	}
}

// BenchmarkSteppedDeath100000 steps through the same broker death, and measures each stop.
//
//	forecast N   the forecast for stop N, which the real program computes in the background
//	frame N      a frame of the Step view at that stop
func BenchmarkSteppedDeath100000(b *testing.B) {
	cluster := newLargeCluster(100_000)
	defer cluster.engine.Close()
	cluster.recorder.disabled = false // a forecast needs the recording
	cluster.engine.TraceCallStacks()

	stop := 0
	cluster.killBroker(1).runUntil(func(next model.Step) bool {
		if cluster.history.BeginsPhase(next) {
			stop++
			benchmarkStop(b, cluster, stop)
		}
		return false
	})
}

func benchmarkStop(b *testing.B, cluster *simCluster, stop int) {
	f := cluster.frameWithoutFindings()
	b.Run(fmt.Sprint("forecast ", stop), func(b *testing.B) {
		for b.Loop() {
			f.Forecast = cluster.forecast(*f)
		}
		if f.Forecast.Unknown != "" {
			b.Fatalf("the forecast failed: %s", f.Forecast.Unknown)
		}
	})
	b.Run(fmt.Sprint("frame ", stop), func(b *testing.B) {
		s := newScreen(f, 160, 50).showView("Step")
		for b.Loop() {
			s.drawFrame(f)
		}
	})
}
