package drill

import (
	"slices"
	"strings"
)

// This file checks that each step of a remedy fits the true condition of its brokers (StepsFit).

// checkStep reports whether the operator can carry out a step of fix.
func (r *round) checkStep(fix remedy, s step) bool {
	for _, id := range s.Brokers {
		switch s.Action {
		case stepStart:
			if r.cluster.isRunning(id) && !r.isRegistered(id) {
				r.failToStart(fix, id)
				return false
			}
		case stepStop, stepRestart:
			isServing := r.isResponsive(id) && !r.isRegistered(id)
			r.expect(StepsFit, !isServing, "%v stops broker %d, which only needs its connection to ZooKeeper", fix, id)
		}
	}
	return true
}

// failToStart handles a remedy that starts an unregistered broker whose process is running. Without that broker's
// address, kstate can't tell it from a dead one. The operator finds out, and passes the addresses from then on.
func (r *round) failToStart(fix remedy, id int32) {
	hasAddress := r.passesAddresses || r.site.onDashboard
	r.expect(StepsFit, !hasAddress, "%v starts broker %d, which is running", fix, id)

	// Brokers seldom die all at once, so the advice must cover their being alive.
	mentionsRunning := func(s step) bool { return strings.Contains(s.Do, "still running") }
	asksIfRunning := slices.ContainsFunc(fix.Order, mentionsRunning)
	switch {
	case hasAddress:
		r.start(id) // so that the round can go on
	case len(r.readState().live) > 0:
		r.excuses.add(noAddress)
	default:
		r.expect(StepsFit, asksIfRunning, "%v starts all brokers without asking whether they are running", fix)
	}

	r.passesAddresses = true
	r.advisedToQuery = true
}

// checkWaiting checks that a remedy doesn't just wait for a replica that can't catch up by itself.
func (r *round) checkWaiting(fix remedy, state zkState) {
	if !fix.onlyWaits() {
		return
	}

	for _, s := range fix.Order {
		for _, id := range s.Brokers {
			r.expect(StepsFit, s.Action != stepWait || r.canCatchUp(id, state),
				"%v waits for broker %d, which can't catch up", fix, id)
		}
	}
}

// canCatchUp reports whether a broker is in sync, or both it and one of the leaders that it lags behind respond.
func (r *round) canCatchUp(id int32, state zkState) bool {
	lags := false
	for _, p := range state.partitions {
		if !slices.Contains(p.replicas, id) || p.isInSync(id) || !state.isLive(p.leader) {
			continue
		}
		if r.isResponsive(id) && r.isResponsive(p.leader) {
			return true
		}
		lags = true
	}
	return !lags
}
