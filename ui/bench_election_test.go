package ui

import (
	"fmt"
	"slices"
	"testing"

	"kstate/engine"
	"kstate/model"
)

// newLargeCluster has that many partitions, in topics of a hundred.
func newLargeCluster(partitions int) *simCluster {
	s := newSimClusterWith(func(s *simCluster) {
		s.recorder.disabled = true
		for id := range int32(3) {
			s.startBroker(id + 1)
		}
		for i := range partitions / 100 {
			s.createTopic(fmt.Sprintf("topic-%05d", i), slices.Repeat([][]int32{{1, 2, 3}}, 100)...)
		}
	})
	s.history = model.NewHistory(1 << 30)
	return s
}

// electAll runs an election of all partitions up to its write.
func (s *simCluster) electAll() {
	s.Push(&model.OperatorElects{Strategy: model.OfflineStrategy, Partitions: engine.PartitionsOf(s.engine.View(), model.Subject{})})
	s.runUntil(isWrite)
}

// BenchmarkElection100000 steps through an election of 100,000 partitions: the controller's work, the history, and
// the Step view before and after the write. "paused" is each further frame before the write.
func BenchmarkElection100000(b *testing.B) {
	s := newLargeCluster(100_000)
	defer s.engine.Close()
	screen := newScreen(s.frameWithoutFindings(), 160, 50).showView("Step")
	show := func() {
		screen.setFrame(s.frameWithoutFindings())
		screen.draw()
	}
	b.Run("step", func(b *testing.B) {
		b.ReportAllocs()
		for b.Loop() {
			s.electAll()
			show()
			s.runUntilIdle()
			show()
		}
	})
	s.electAll()
	show()
	b.Run("paused", func(b *testing.B) {
		b.ReportAllocs()
		for b.Loop() {
			show()
		}
	})
}

func TestAPausedFrameDoesNotGrowWithTheElection(t *testing.T) {
	allocations := func(partitions int) float64 {
		s := newLargeCluster(partitions)
		defer s.engine.Close()
		s.electAll()
		screen := newScreen(s.frameWithoutFindings(), 160, 50).showView("Step")
		return testing.AllocsPerRun(2, func() {
			screen.setFrame(s.frameWithoutFindings())
			screen.draw()
		})
	}
	if few, many := allocations(300), allocations(3000); many > few*1.2 {
		t.Errorf("%.0f allocations for 300 partitions, and %.0f for 3,000", few, many)
	}
}

// BenchmarkDeath100000 draws the frames of a broker's death among 100,000 partitions. Each has 3,000 new records.
func BenchmarkDeath100000(b *testing.B) {
	s := newLargeCluster(100_000)
	defer s.engine.Close()
	var frames []*model.Frame
	s.killBroker(1).runUntil(func(model.Step) bool {
		if s.stepCount%3000 == 0 {
			f := s.frameWithoutFindings()
			f.Run = model.Running
			frames = append(frames, f)
		}
		return false
	})
	for _, v := range []string{"Home", "Step"} {
		b.Run(v, func(b *testing.B) {
			var screen *screen
			for i := 0; b.Loop(); i++ {
				if i%len(frames) == 0 {
					screen = newScreen(nil, 160, 50).showView(v)
				}
				screen.setFrame(frames[i%len(frames)])
				screen.draw()
			}
		})
	}
}

// BenchmarkSteppedDeath100000 draws the frames at each stop of a broker's death among 100,000 partitions. "forecast" is the
// work for one stop, which runs beside the screen.
func BenchmarkSteppedDeath100000(b *testing.B) {
	s := newLargeCluster(100_000)
	defer s.engine.Close()
	s.recorder.disabled = false
	s.engine.TraceOrigins()
	stop := 0
	s.killBroker(1).runUntil(func(at model.Step) bool {
		if !s.history.BeginsPhase(at) {
			return false
		}
		stop++
		f := s.frameWithoutFindings()
		b.Run(fmt.Sprint("forecast ", stop), func(b *testing.B) {
			for b.Loop() {
				f.Forecast = s.forecast(*f)
			}
			if f.Forecast.Unknown != "" {
				b.Fatal(f.Forecast.Unknown)
			}
		})
		b.Run(fmt.Sprint("frame ", stop), func(b *testing.B) {
			screen := newScreen(f, 160, 50).showView("Step")
			for b.Loop() {
				screen.setFrame(f)
				screen.draw()
			}
		})
		return false
	})
}
