package shadow

const (
	minRestartMillis = 5_000   // the first backoff
	maxRestartMillis = 300_000 // the longest backoff

	// stableIntervals is the number of backoff intervals that an engine must outlast for the
	// backoff to be reset.
	stableIntervals = 10

	// restartDelayMillis is how long the tracker stays without an engine after it has stopped one,
	// unless a new controller is elected sooner.
	restartDelayMillis = 1_000
)

// A restartSchedule decides when the tracker replaces its engine (its copy of the controller),
// which it does whenever the engine loses track of the real controller. A new engine reads the
// whole cluster, so frequent restarts back off exponentially.
//
// Times are in Unix milliseconds. The zero value has no restart scheduled.
type restartSchedule struct {
	at        int64 // when the next engine may start; 0 if no restart is planned
	startedAt int64 // when the last engine started
	backoff   int64 // the least time between two starts; read it through interval
}

// interval returns the current backoff in milliseconds.
func (s *restartSchedule) interval() int64 { return max(s.backoff, minRestartMillis) }

func (s *restartSchedule) doubleBackoff() { s.backoff = min(2*s.interval(), maxRestartMillis) }

func (s *restartSchedule) planned() bool { return s.at != 0 }

// mayStart reports whether the next engine may start now. If not, it schedules a wakeup on c.
func (s *restartSchedule) mayStart(c *clock) bool { return c.reached(s.at) }

// uptime returns the number of milliseconds since the last engine started.
func (s *restartSchedule) uptime(now int64) int64 { return now - s.startedAt }

// recordStart records that an engine has started and clears any scheduled restart.
func (s *restartSchedule) recordStart(now int64) {
	s.at = 0
	s.startedAt = now
}

// plan schedules a restart for as soon as the backoff allows, unless one is already scheduled.
func (s *restartSchedule) plan(now int64) {
	if s.planned() {
		return
	}

	if s.uptime(now) > stableIntervals*s.interval() {
		s.backoff = minRestartMillis
	}
	s.at = max(now, s.startedAt+s.interval())

	// A restart that has to wait follows closely on the last one, so the next will wait longer.
	if s.at > now {
		s.doubleBackoff()
	}
}

// planAfterFailure schedules the next attempt after an engine has failed to take over.
func (s *restartSchedule) planAfterFailure(now int64) {
	s.at = now + s.interval()
	s.doubleBackoff()
}

// planAt schedules the next start for the given time, ignoring the backoff.
func (s *restartSchedule) planAt(at int64) { s.at = at }

// bringForward moves a scheduled restart to the given time, unless it is already due earlier.
func (s *restartSchedule) bringForward(at int64) { s.at = min(s.at, at) }
