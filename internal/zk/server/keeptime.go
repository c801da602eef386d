package server

import (
	"context"
	"time"
)

// sweepEvery is how often the server looks for containers and TTL znodes to remove.
const sweepEvery = time.Minute

// runTimers ends silent sessions in time, and calls Sweep every minute.
func (s *Server) runTimers(ctx context.Context) {
	beat := min(max(s.opt.TickTime/8, 20*time.Millisecond), 250*time.Millisecond)
	for swept := time.Now(); ; {
		s.store.ExpireDue()
		if !s.opt.Clock.Sleep(ctx, s.store.untilNextDeadline(beat)) {
			return
		}
		if time.Since(swept) >= sweepEvery {
			swept = time.Now()
			s.store.Sweep()
		}
	}
}
