package app

import (
	"sync"
	"testing"
	"time"

	"kstate/internal/lab/broker"
	"kstate/internal/util/clock"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/history"
)

// A lab is a simulated cluster with its own clock. That clock advances by at most clock.Allowance while
// the controller or a broker is working. Otherwise followers would seem to lag whenever the machine is slow.
func TestSlowWorkBarelyAdvancesLabClock(t *testing.T) {
	// Slow down the controller's first transition, and the first request to a broker.
	inController, inBroker := newSlowWork(), newSlowWork()
	addDelays := func(opt *LabOptions) {
		opt.onRecord = func(record history.Record) {
			if record.IsTransition() {
				inController.runOnce()
			}
		}
		opt.Cluster.OnBrokerEvent = func(event broker.Event) {
			if event.Kind == broker.Received {
				inBroker.runOnce()
			}
		}
	}
	shape := clusterShape{brokers: 4, deadBrokers: 1, hostingBrokers: 4, topics: 1, partitions: 4}
	l := startPausedCopy(t, shape, addDelays)
	inController.labNow = l.clock.Now
	inBroker.labNow = l.clock.Now

	// Let the lab's controller take over. The copied cluster had controller epoch 1.
	const newEpoch, partitionsOnDeadBroker = 2, 3
	executeAndWait(t, l, command.Continue{}, func(view *model.View) bool {
		return view.Epoch == newEpoch && countUnderReplicated(view) == partitionsOnDeadBroker
	})

	if got := <-inController.labTime; got > clock.Allowance {
		t.Errorf("slow controller: the lab's clock advanced by %v, want at most %v", got, clock.Allowance)
	}
	if got := <-inBroker.labTime; got > clock.Allowance {
		t.Errorf("slow broker: the lab's clock advanced by %v, want at most %v", got, clock.Allowance)
	}
}

// A slowWork keeps the processor busy for much longer than clock.Allowance.
type slowWork struct {
	labNow  func() time.Time   // must be set before the work runs
	labTime chan time.Duration // receives how long the work took on the lab's clock
	once    sync.Once
}

func newSlowWork() *slowWork { return &slowWork{labTime: make(chan time.Duration, 1)} }

func (w *slowWork) runOnce() {
	w.once.Do(func() {
		labStart := w.labNow()
		wallStart := time.Now()
		for time.Since(wallStart) < 5*clock.Allowance {
			// Spin.
		}
		w.labTime <- w.labNow().Sub(labStart)
	})
}
