package audit

import (
	"cmp"
	"context"
	"reflect"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/internal/diagnose/whatif"
	"kstate/model/command"
	"kstate/model/finding"
	"kstate/model/frame"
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
	Migration func(*state.Cluster) *finding.Migration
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

	savedOrder *command.SavedOrder // the replica order from which dashboardFacts.drained was computed

	// The results.
	znodeFindings []finding.Finding // dropped once their remedies have been tried
	frameFindings []finding.Finding
	migration     *finding.Migration
	checkedAt     int64              // the frame's time when the findings were made, in Unix milliseconds
	last          *finding.Attention // the latest result; frames share it, so it must not be modified
	lastAtFork    *finding.Attention // in a fork, the original's latest result when Fork was called
}

// Check updates the findings from snap and f, which should be from about the same time. It returns
// the new result, or nil if nothing has changed. A new result still carries the previous remedies,
// so the caller must call Monitor.Try to refresh them.
func (m *Monitor) Check(snap *state.Snapshot, f *frame.Frame) *finding.Attention {
	// After a reset, this is a different cluster, even if its topics and brokers have the same names.
	if f.Resets != m.resets {
		*m = Monitor{Migration: m.Migration, Decode: m.Decode, Timeouts: m.Timeouts, resets: f.Resets}
	}

	changed := m.updateInputs(snap, f) || m.staleBrokersChanged(f.Now) || m.stoppedBrokersChanged(f)
	auditIsOutdated := changed || m.audit == nil
	if auditIsOutdated {
		m.rebuildAudit(f)
	}

	// The frame can bring news even if the cluster hasn't changed.
	frameFindings := m.findInFrame(f)
	previousMigration := m.migration
	m.migration = m.currentMigration(f, changed)
	if m.migration != nil {
		frameFindings = append(frameFindings, m.migration.Dangers...)
	}
	rules.MarkDashboardOnly(frameFindings)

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
	m.znodeFindings = m.audit.checker.FindingsWithCache(m.soundTopics, rules.ByBroker, nil)
	demoteKRaftController(m.znodeFindings, m.migration)
	m.checkedAt = f.Now

	m.last = m.summarize(remediesPending)
	return m.last
}

// Try simulates the remedies for the current findings and returns the updated result. Call it once
// after each Check that returns a non-nil result.
func (m *Monitor) Try() *finding.Attention {
	m.audit.AddRemedies(m.znodeFindings)
	m.last = m.summarize(remediesTried)
	m.znodeFindings = nil
	return m.last
}

// rebuildAudit replaces m.audit with an audit of the current cluster and facts.
func (m *Monitor) rebuildAudit(f *frame.Frame) {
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
func (m *Monitor) findInFrame(f *frame.Frame) []finding.Finding {
	checker := rules.OfCluster(m.cluster).
		WithFacts(rules.Facts{Drained: m.drained, Blockers: m.deletionBlockers}).
		WithLosses(m.losses).
		GuardedBy(m.audit.checker, m.audit.Target)
	return checker.DashboardFindings(f)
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
