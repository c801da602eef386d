package sim

import (
	"context"
	"sync"
	"sync/atomic"
)

// An Outcome is the result of simulating one seed.
type Outcome struct {
	Seed    uint64
	Failure *Failure // nil if all checks passed
	Stats   Stats
}

// Play runs the simulation for opt.Seed to completion and returns its outcome.
func Play(opt Options) Outcome {
	s := New(opt)
	defer s.Close()
	f := s.Run()
	return Outcome{Seed: opt.Seed, Failure: f, Stats: s.Stats()}
}

// Sweep simulates n consecutive seeds starting at opt.Seed, using the given number of workers. It
// calls the each callback with every outcome, in seed order and on the caller's goroutine. It stops
// early if the callback returns false or ctx is done.
func Sweep(ctx context.Context, opt Options, n, workers int, each func(Outcome) bool) {
	// Each seed has its own buffered channel, so workers never block and the order is kept.
	outcomes := make([]chan Outcome, n)
	for i := range outcomes {
		outcomes[i] = make(chan Outcome, 1)
	}

	var wg sync.WaitGroup
	ctx, stop := context.WithCancel(ctx)
	defer wg.Wait()
	defer stop() // runs before Wait, so that the workers end

	var claimed atomic.Int64 // how many seeds the workers have taken
	for range max(1, workers) {
		wg.Go(func() {
			for ctx.Err() == nil {
				i := int(claimed.Add(1)) - 1
				if i >= n {
					return
				}
				seedOpt := opt
				seedOpt.Seed += uint64(i)
				seedOpt.Trace = nil
				outcomes[i] <- Play(seedOpt)
			}
		})
	}

	for i := range outcomes {
		select {
		case o := <-outcomes[i]:
			if !each(o) {
				return
			}
		case <-ctx.Done():
			return
		}
	}
}
