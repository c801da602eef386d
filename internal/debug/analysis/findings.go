package analysis

import (
	"errors"

	"kstate/internal/diagnose/audit"
	"kstate/internal/diagnose/rules"
	"kstate/internal/ops/migrate"
	"kstate/model/finding"
	"kstate/model/frame"
)

// An Auditor computes the findings for cluster snapshots, decoding only the znodes that changed
// since the previous snapshot. The zero value is ready to use. An Auditor is not safe for
// concurrent use.
type Auditor struct {
	monitor audit.Monitor
}

// At returns the findings for frame f and snapshot s. Successive calls need not be in chronological
// order. At doesn't simulate remedies.
func (a *Auditor) At(f *frame.Frame, s Snapshot) *finding.Attention {
	a.monitor.Jump()
	return a.check(f, &s)
}

// check returns the findings for f, which must be a continuation of the previous frame. It returns
// nil if there is nothing new.
func (a *Auditor) check(f *frame.Frame, s *Snapshot) *finding.Attention {
	switch {
	case errors.Is(s.Err, ErrLoading):
		return nil
	case errors.Is(s.Err, ErrNoZnodes):
		// Without znodes, the controller's state transitions are the only evidence.
		findings := rules.ProblemsInLogs(f)
		if !f.Mode.Observes() {
			findings.Unknown = s.Err.Error()
		}
		return findings
	case s.Err != nil:
		// Forget the cluster, so that the next check starts afresh.
		a.monitor = audit.Monitor{Timeouts: a.monitor.Timeouts}
		return &finding.Attention{Unknown: s.Err.Error()}
	}

	a.monitor.Migration = migrate.SummaryFromZnodes
	a.monitor.Decode = s.Decode
	return a.monitor.Check(s.Fork(), f)
}
