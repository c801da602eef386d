package audit

import (
	"cmp"
	"context"
	"reflect"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
)

// A Monitor keeps the dashboard's findings up to date as a cluster changes. The zero value is ready
// to use. A Monitor is not safe for concurrent use.
//
// It works in two stages, because simulating remedies is slow. Check finds the problems, and Try
// then adds the remedies. The problems come from two sources: a snapshot of the znodes, and a frame,
// which holds what the dashboard knows about the controller and its own connection.
//
// Check decodes only the znodes that have changed. It rechecks only topics that have changed or
// already have findings, unless there are new broker responses or a cluster-wide change.
type Monitor struct {
	// Migration assesses a KRaft migration from the znodes alone. It may be nil.
	Migration func(*state.Cluster) *model.Migration
	// Decode, if not nil, decodes the first snapshot. It saves time if the caller already has a
	// cluster that is nearly the same.
	Decode func(*state.Snapshot) *state.Cluster
	// Timeouts defaults to state.DefaultTimeouts.
	Timeouts state.Timeouts

	// The cluster and its history.
	trackedCluster
	brokers brokerMemory
	resets  int // Frame.Resets at the last Check

	// The audit of the cluster. It is rebuilt when the cluster or the facts change.
	dashboardFacts
	audit       *Audit
	auditErr    error   // why the search for znodes that block controller startup failed
	busyBrokers []int32 // the audit's rules.Checker.BusyBrokers when it was built

	// The brokers that kstate has drained, and the saved replica order that shows them.
	drained    map[int32]model.Drain
	savedOrder *model.SavedOrder

	// The results.
	znodeFindings []model.Finding // dropped once their remedies have been tried
	frameFindings []model.Finding
	migration     *model.Migration
	checkedAt     int64            // the frame's time when the findings were made, in Unix milliseconds
	last          *model.Attention // the latest result; frames share it, so it must not be modified
	lastAtFork    *model.Attention // in a fork, the original's latest result when Fork was called
}

// dashboardFacts holds the rules.Facts that a single snapshot doesn't show.
type dashboardFacts struct {
	stopped          []int32        // brokers that are still registered but were seen to stop
	longStale        []int32        // brokers whose metadata has been stale for a while
	losses           []state.Loss   // data loss that the monitor has seen happen
	hold             rules.Hold     // whether kstate's own controller is paused
	deletionBlockers rules.Blockers // what delays topic deletions, according to the frame
}

// auditWith returns an Audit of the given cluster that also knows these facts.
func (d *dashboardFacts) auditWith(snap *state.Snapshot, c *state.Cluster, startupBlockers []state.ZnodeError) *Audit {
	a := newAudit(snap, c, startupBlockers, d.stopped...)
	a.checker.WithLongStale(d.longStale).WithLosses(d.losses).WithHold(d.hold).WithBlockers(d.deletionBlockers)
	return a
}

// Check updates the findings from snap and f, which should be from about the same time. It returns
// the new result, or nil if nothing has changed. A new result still carries the previous remedies,
// so the caller must call Monitor.Try to refresh them.
func (m *Monitor) Check(snap *state.Snapshot, f *model.Frame) *model.Attention {
	// After a reset, this is a different cluster, even if its topics and brokers have the same names.
	if f.Resets != m.resets {
		*m = Monitor{Migration: m.Migration, Decode: m.Decode, Timeouts: m.Timeouts, resets: f.Resets}
	}

	changed := m.updateInputs(snap, f) || m.staleBrokersChanged(f.Now)
	auditIsOutdated := changed || m.audit == nil
	if auditIsOutdated {
		m.rebuildAudit(f)
	}

	// The frame can bring news even if the cluster hasn't changed.
	frameFindings := m.findInFrame(f)
	previousMigration := m.migration
	switch {
	case m.Migration == nil || knowsMigration(f):
		m.migration = f.Migration
	case changed:
		m.migration = m.Migration(m.cluster)
	}
	if m.migration != nil {
		frameFindings = append(frameFindings, m.migration.Dangers...)
	}
	rules.MarkOfFrame(frameFindings)

	lastStillHolds := !changed && m.last != nil &&
		m.migration == previousMigration &&
		reflect.DeepEqual(frameFindings, m.frameFindings)
	if lastStillHolds {
		return nil
	}

	// Each new result comes from a fresh audit.
	if !auditIsOutdated {
		m.rebuildAudit(f)
	}
	m.frameFindings = frameFindings
	m.znodeFindings = m.audit.checker.FindingsExcept(m.soundTopics, rules.ByBroker, nil)
	demoteKRaftController(m.znodeFindings, m.migration)
	m.checkedAt = f.Now

	m.last = m.summarize(remediesPending)
	return m.last
}

// Try simulates the remedies for the current findings and returns the updated result. Call it once
// after each Check that returns a non-nil result.
func (m *Monitor) Try() *model.Attention {
	m.audit.AddRemedies(m.znodeFindings)
	m.last = m.summarize(remediesTried)
	m.znodeFindings = nil
	return m.last
}

// updateInputs brings the cluster and the facts up to date with snap and f. It reports whether
// anything changed that may affect the findings.
func (m *Monitor) updateInputs(snap *state.Snapshot, f *model.Frame) (changed bool) {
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

	// Simulations leave out the request in Hold.Untried, at which kstate's own controller is paused.
	// If that request is a different one now, the previous remedies would promise too much.
	if hold.Untried != m.hold.Untried && m.last != nil {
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

// rebuildAudit replaces m.audit with an audit of the current cluster and facts.
func (m *Monitor) rebuildAudit(f *model.Frame) {
	startupBlockers, err := whatif.StartupBlockers(context.Background(), m.snap, m.cluster)
	m.auditErr = err
	m.stopped = m.brokers.stopped(m.cluster, f)
	m.longStale = m.brokers.longStale(f.Now)

	m.audit = m.auditWith(m.snap, m.cluster, startupBlockers)
	m.busyBrokers = m.audit.checker.BusyBrokers()
	if !f.Mode.Replays() {
		m.audit.Target.ZooKeeper = cmp.Or(f.Address, f.Source)
	}
}

// findInFrame runs the rules that examine the frame instead of the znodes.
func (m *Monitor) findInFrame(f *model.Frame) []model.Finding {
	checker := rules.OfCluster(m.cluster).
		With(rules.Facts{Drained: m.drained, Blockers: m.deletionBlockers}).
		WithLosses(m.losses).
		GuardedBy(m.audit.checker, m.audit.Target)
	return checker.OfFrame(f)
}

// knowsMigration reports whether f shows the present state of an observed cluster. Such a frame
// knows more about a KRaft migration than the znodes do.
func knowsMigration(f *model.Frame) bool { return f.Mode.Beside() && f.Past == nil }

// ownControllerState returns the in-memory state of kstate's own controller, or nil if kstate isn't
// the controller.
func ownControllerState(f *model.Frame) *model.View {
	if !f.Controller.Self {
		return nil
	}
	return f.View
}

// demoteKRaftController lowers the KRaftController finding from an error to a warning, because a
// KRaft controller is expected during a migration. It does so only if the migration's phase is
// known or the migration has an error that must be listed first, such as a lost quorum. It does
// nothing if migration is nil.
func demoteKRaftController(findings []model.Finding, migration *model.Migration) {
	if migration == nil {
		return
	}
	isError := func(f model.Finding) bool { return f.Severity == model.SeverityError }
	phaseIsKnown := len(migration.Phases) == 1
	if !phaseIsKnown && !slices.ContainsFunc(migration.Dangers, isError) {
		return
	}

	for i := range findings {
		if f := &findings[i]; rules.KindOf(f) == rules.KRaftController && isError(*f) {
			f.Severity = model.SeverityWarning
			f.Text = "KRaft controllers own the cluster: " + migration.Text
		}
	}
}

// Explain returns an explanation of what is wrong with subject, based on the znodes from the last
// Check. If withRemedies is true, it also simulates and includes the remedies.
func (m *Monitor) Explain(subject model.Subject, withRemedies bool) (*model.Explanation, error) {
	return m.ExplainBy(m.audit.checker, subject, withRemedies)
}

// ExplainBy is like Explain but takes the subject's state from c. For example, c may reflect a
// controller's in-memory state instead of the znodes.
func (m *Monitor) ExplainBy(c *rules.Checker, subject model.Subject, withRemedies bool) (*model.Explanation, error) {
	e, err := c.WithBlockers(m.deletionBlockers).ExplainWith(subject, m.audit.checker, m.frameFindings, m.audit.Target)
	if err == nil && withRemedies {
		m.audit.addRemediesTo(e, m.frameFindings)
	}
	return e, err
}

// Jump notifies m that the next Check will be for an unrelated point in time. It discards the
// history that m would otherwise carry over.
func (m *Monitor) Jump() {
	m.last = nil
	m.deletionBlockers = nil
	m.brokers = brokerMemory{}
	if m.cluster != nil {
		m.cluster.Interrupt()
	}
}
