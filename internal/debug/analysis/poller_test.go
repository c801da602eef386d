package analysis_test

import (
	"context"
	"errors"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"kstate/internal/cluster/probe"
	"kstate/internal/cluster/state"
	"kstate/internal/debug/analysis"
	"kstate/model"
)

// fakeBrokers is one broker, which takes a second to answer.
type fakeBrokers struct {
	mu     sync.Mutex
	answer state.BrokerAnswer
	err    error
	bytes  int64
}

func (b *fakeBrokers) Ask(ctx context.Context, _ *state.Snapshot, _ *state.Cluster, _ probe.Read) (state.BrokerAnswers, error) {
	at := time.Now().UnixMilli()
	time.Sleep(time.Second)
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.bytes += b.answer.Traffic; b.err != nil {
		return state.BrokerAnswers{}, b.err
	}
	return state.BrokerAnswers{At: at, Brokers: map[int32]*state.BrokerAnswer{1: new(b.answer)}}, nil
}

func (b *fakeBrokers) change(do func()) {
	b.mu.Lock()
	defer b.mu.Unlock()
	do()
}

// withPoller runs a test in a bubble of synctest. Its poller rests for 5 s.
func withPoller(t *testing.T, on bool, test func(*testing.T, *analysis.Poller, *fakeBrokers)) {
	synctest.Test(t, func(t *testing.T) {
		b := &fakeBrokers{answer: state.BrokerAnswer{Contact: state.Answered, Traffic: 1000}}
		p := analysis.NewPoller(b, 5*time.Second, on)
		ctx, cancel := context.WithCancel(t.Context())
		var running sync.WaitGroup
		running.Go(func() { p.Run(ctx, func() (*state.Snapshot, error) { return state.NewSnapshot(""), nil }) })
		defer running.Wait()
		defer cancel()
		test(t, p, b)
	})
}

func TestNoBrokerIsAskedUnlessWanted(t *testing.T) {
	withPoller(t, false, func(t *testing.T, p *analysis.Poller, b *fakeBrokers) {
		time.Sleep(time.Minute)
		b.change(func() {
			if b.bytes > 0 {
				t.Error("it has asked while it was off")
			}
		})
		p.Switch(true)
		if time.Sleep(2 * time.Second); !p.Answers().Asked() {
			t.Error("it has not asked")
		}
		time.Sleep(4500 * time.Millisecond) // into the next round
		p.Switch(false)
		if time.Sleep(time.Minute); p.Answers().Asked() {
			t.Error("there are still answers")
		}
	})
}

func TestTheTrafficToABrokerIsLimited(t *testing.T) {
	for _, size := range []int64{1000, 400_000, 700_000, 12_000_000} {
		withPoller(t, false, func(t *testing.T, p *analysis.Poller, b *fakeBrokers) {
			const seconds = 3600
			b.change(func() { b.answer.Traffic = size })
			for range seconds / 2 { // an impatient operator
				p.Switch(true)
				time.Sleep(2 * time.Second)
			}
			b.change(func() {
				if rate := b.bytes / seconds; rate >= 100_000 || b.bytes < 10*size {
					t.Errorf("with rounds of %d bytes: %d bytes a second", size, rate)
				}
			})
		})
	}
}

func TestAPausedControllerMakesNoBrokerStale(t *testing.T) {
	withPoller(t, true, func(t *testing.T, p *analysis.Poller, b *fakeBrokers) {
		f := model.Frame{Mode: model.LabMode, Run: model.Paused, Event: &model.QueuedEvent{}, Connection: model.Connection{Connected: true}}
		p.See(&f)
		b.change(func() { b.answer.Stale, b.answer.Dirs = []state.ReportedPartition{{}}, []state.LogDir{{Failed: true}} })
		time.Sleep(time.Minute)
		if a := p.Answers().Brokers[1]; a.Stale != nil || a.Dirs == nil {
			t.Errorf("while it is paused: %+v", a)
		}
		f.Run, f.Event = model.Running, nil
		p.See(&f)
		if time.Sleep(time.Minute); p.Answers().Brokers[1].Stale == nil {
			t.Error("the broker is not stale after the pause")
		}
	})
}

func TestAStaleScreenGetsNoNewAnswers(t *testing.T) {
	withPoller(t, true, func(t *testing.T, p *analysis.Poller, b *fakeBrokers) {
		time.Sleep(2 * time.Second)
		f := model.Frame{Mode: model.ObserveMode}
		p.See(&f)
		b.change(func() { b.answer.Dirs = []state.LogDir{{Failed: true}} })
		time.Sleep(time.Minute)
		if dirs := p.Answers().Brokers[1].Dirs; dirs != nil {
			t.Errorf("without a connection: %+v", dirs)
		}
		f.Connection.Connected = true
		p.See(&f)
		time.Sleep(time.Minute)
		if p.Answers().Brokers[1].Dirs == nil {
			t.Error("the brokers are not asked after the reconnect")
		}
	})
}

func TestOldAnswersGoIfTheBrokersCannotBeAsked(t *testing.T) {
	withPoller(t, true, func(t *testing.T, p *analysis.Poller, b *fakeBrokers) {
		time.Sleep(2 * time.Second)
		first := p.Answers().At
		if time.Sleep(time.Minute); p.Answers().At != first || p.Status().At == first {
			t.Error("the same answers count as new ones, or as old ones")
		}
		b.change(func() { b.err = errors.New("no listener") })
		if time.Sleep(time.Minute); p.Answers().Asked() || !strings.Contains(p.Status().Problem, "no listener") {
			t.Errorf("%+v", p.Status())
		}
	})
}

func TestAnswersFromBeforeAGoalWasReachedAreDropped(t *testing.T) {
	withPoller(t, true, func(t *testing.T, p *analysis.Poller, _ *fakeBrokers) {
		f := &model.Frame{Scenario: &model.Scenario{Reached: true}}
		f.Connection.Connected = true
		time.Sleep(2 * time.Second)
		if p.See(f); p.Answers().Asked() {
			t.Error("the old answers are kept")
		}
		time.Sleep(2 * time.Second)
		if p.See(f); !p.Answers().Asked() {
			t.Error("there are no new ones")
		}
	})
}
