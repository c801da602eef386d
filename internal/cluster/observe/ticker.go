package observe

import "time"

// idlePeriod is both how long the Observer must be inactive to count as idle, and the time between
// its ticks from then on.
const idlePeriod = maxFramePeriod / 2

// A loopTicker drives the Observer's periodic work. It ticks every framePeriod, but can slow down so
// that watching a quiet cluster costs little.
type loopTicker struct {
	*time.Ticker
	lastActivity time.Time
	slow         bool
}

func newLoopTicker() *loopTicker {
	return &loopTicker{Ticker: time.NewTicker(framePeriod), lastActivity: time.Now()}
}

// noteActivity records that something other than a tick has happened, and restores the full rate.
func (t *loopTicker) noteActivity() {
	t.lastActivity = time.Now()
	if t.slow {
		t.slow = false
		t.Reset(framePeriod)
	}
}

func (t *loopTicker) slowDownIfIdle() {
	if !t.slow && time.Since(t.lastActivity) > idlePeriod {
		t.slow = true
		t.Reset(idlePeriod)
	}
}
