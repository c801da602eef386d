package server

import "time"

// sweepEvery is how often the server looks for containers and TTL znodes to remove.
const sweepEvery = time.Minute

// lateness is how late the timer may ring before we conclude that the process was
// stopped. Shorter stops don't matter: a lost packet costs a session more time.
const lateness = 100 * time.Millisecond

// timekeeper decides when to check the sessions next. It also notices when the process
// was stopped by a debugger, a signal or a suspended machine, because then the clients
// are not to blame for their silence.
type timekeeper struct {
	store *Store
	beat  time.Duration // the longest time between two checks
	wait  time.Duration // the current time between two checks
	asked time.Time     // when the next check is due, on the real clock
	due   time.Time     // the same moment on the store's clock
}

// look expires sessions whose time is up and returns how long to wait until the next
// check. now is the time on the real clock.
func (k *timekeeper) look(now time.Time) time.Duration {
	if late := now.Sub(k.asked); !k.asked.IsZero() && late > lateness {
		// We don't know when in the wait the process stopped, so the sessions get all of
		// it back. Sessions heard from after the check was due need no extra time: they
		// were heard from after the stop.
		k.store.ExtendDeadlines(k.due, late+k.wait)
	}
	k.store.ExpireDue()
	clock := k.store.clock()
	k.wait = k.beat
	if at, ok := k.store.nextDeadline(); ok {
		k.wait = min(k.beat, max(at.Sub(clock), time.Millisecond))
	}
	k.asked, k.due = now.Add(k.wait), clock.Add(k.wait)
	return k.wait
}

// keepTime checks the sessions in time, and calls Sweep every minute.
func (s *Server) keepTime() {
	k := &timekeeper{store: s.store, beat: min(max(s.opt.TickTime/8, 20*time.Millisecond), 250*time.Millisecond)}
	timer := time.NewTimer(k.look(time.Now()))
	defer timer.Stop()
	swept := time.Now()
	for {
		select {
		case <-s.stop:
			return
		case <-timer.C:
		}
		now := time.Now()
		if now.Sub(swept) >= sweepEvery {
			swept = now
			s.store.Sweep()
		}
		timer.Reset(k.look(now))
	}
}
