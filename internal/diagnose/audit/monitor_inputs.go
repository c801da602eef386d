package audit

import (
	"cmp"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/frame"
)

// A Monitor's findings depend on the znodes, and on facts that the dashboard learns by watching the
// cluster over time. This file keeps both up to date.

// dashboardFacts holds the rules.Facts that a single snapshot doesn't show.
type dashboardFacts struct {
	stopped          []int32        // brokers that are still registered but were seen to stop
	longStale        []int32        // brokers whose metadata has been stale for a while
	losses           []state.Loss   // data loss that the monitor has seen happen
	hold             rules.Hold     // whether kstate's own controller is paused
	deletionBlockers rules.Blockers // what delays topic deletions, according to the frame

	drained map[int32]finding.Drain // the brokers that kstate has drained
}

// auditWith returns an Audit of the given cluster that also knows these facts.
func (d *dashboardFacts) auditWith(snap *state.Snapshot, c *state.Cluster, startupBlockers []state.ZnodeError) *Audit {
	a := newAudit(snap, c, startupBlockers, d.stopped...)
	a.checker.WithLongStale(d.longStale).WithLosses(d.losses).WithHold(d.hold).WithBlockers(d.deletionBlockers)
	a.checker.WithDrained(d.drained)
	return a
}

// updateInputs brings the cluster and the facts up to date with snap and f. It reports whether
// anything changed that may affect the findings.
func (m *Monitor) updateInputs(snap *state.Snapshot, f *frame.Frame) (changed bool) {
	snapshotChanged := m.applySnapshot(snap, f.Now, m.Decode)
	timeMatters := m.advanceClock(f, cmp.Or(m.Timeouts, state.DefaultTimeouts))
	clusterChanged := snapshotChanged || timeMatters

	if clusterChanged || m.last == nil {
		m.brokers.update(m.cluster, f.Now)
	}
	if clusterChanged || f.SavedOrder != m.savedOrder {
		m.savedOrder = f.SavedOrder
		m.drained = drainedBrokers(snap, m.cluster.View(), f.SavedOrder)
	}

	hold := rules.HoldOf(f)
	blockers := rules.BlockersOf(m.cluster, f, m.deletionBlockers)
	changed = clusterChanged || hold != m.hold || !blockers.Equal(m.deletionBlockers)

	// Simulations leave out the request in Hold.UnsimulatedRequest, at which kstate's own controller is paused.
	// If that request is a different one now, the previous remedies would promise too much.
	if hold.UnsimulatedRequest != m.hold.UnsimulatedRequest && m.last != nil {
		m.last = withConcerns(m.last, withoutRemedies(m.last.Concerns))
	}
	m.hold = hold
	m.deletionBlockers = blockers

	if changed {
		m.lossTracker.NoteDeletions(m.cluster, ownControllerState(f), f.Now)
		m.losses = m.lossTracker.Losses(m.cluster, f.Now)
	}
	return changed
}

// staleBrokersChanged reports whether time alone has changed the verdict on a broker with stale
// metadata. Such a broker counts as merely busy for a while.
func (m *Monitor) staleBrokersChanged(now int64) bool {
	if len(m.busyBrokers) == 0 {
		return false
	}
	return !slices.Equal(m.busyBrokers, m.audit.checker.BusyBrokers()) ||
		!slices.Equal(m.longStale, m.brokers.longStale(now))
}

// ownControllerState returns the in-memory state of kstate's own controller, or nil if kstate isn't
// the controller.
func ownControllerState(f *frame.Frame) *model.View {
	if !f.Controller.Self {
		return nil
	}
	return f.View
}

// stoppedBrokersChanged reports whether a broker that seemed dead has outlasted its session timeout.
func (m *Monitor) stoppedBrokersChanged(f *frame.Frame) bool {
	return m.stopped != nil && !slices.Equal(m.stopped, m.brokers.stopped(m.cluster, f))
}
