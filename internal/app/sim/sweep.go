package sim

import (
	"context"
	"sync"
	"sync/atomic"
)

// Outcome is the result of one seed.
type Outcome struct {
	Seed    uint64
	Failure *Failure // nil: everything was in order
	Stats   Stats
}

// Play plays one seed to its end.
func Play(opt Options) Outcome {
	s := New(opt)
	defer s.Close()
	f := s.Run()
	return Outcome{Seed: opt.Seed, Failure: f, Stats: s.Stats()}
}

// Sweep plays n seeds, starting with opt.Seed, several at the same time. It calls each in
// the caller's goroutine with the results, in the order of the seeds. It stops when each
// returns false or when the context ends.
func Sweep(ctx context.Context, opt Options, n, workers int, each func(Outcome) bool) {
	outcomes := make([]chan Outcome, n)
	for i := range outcomes {
		outcomes[i] = make(chan Outcome, 1)
	}
	var next atomic.Int64
	var wg sync.WaitGroup
	ctx, stop := context.WithCancel(ctx)
	defer wg.Wait()
	defer stop()
	for range max(1, workers) {
		wg.Go(func() {
			for ctx.Err() == nil {
				i := int(next.Add(1)) - 1
				if i >= n {
					return
				}
				one := opt
				one.Seed += uint64(i)
				one.Trace = nil
				outcomes[i] <- Play(one)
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
