package audit

import (
	"slices"

	"kstate/model"
)

// Fork returns a copy of m frozen at the last Check. Another goroutine may call the copy's Try,
// Explain and ExplainBy methods while m keeps checking. If several forks are made after the same
// Check, only one of them may call Try.
func (m *Monitor) Fork() *Monitor {
	f := *m
	if m.audit != nil {
		f.snap, f.cluster = m.snap.Fork(), m.cluster.Fork()
		f.audit = newAudit(f.snap, f.cluster, m.audit.startupBlockers, m.stopped...)
		f.audit.Target = m.audit.Target
		f.audit.checker.WithLongStale(m.longStale).WithLosses(m.losses).WithHold(m.hold).WithBlockers(m.blockers)
	}
	f.forkedAt = m.last
	return &f
}

// Adopt copies simulated remedies into m from a Monitor returned by Fork. It returns the updated
// result, or nil if m has no current result. If a model.Concern has changed since the call to Fork,
// it doesn't receive remedies until the next call to Monitor.Try.
func (m *Monitor) Adopt(fork *Monitor) *model.Attention {
	switch {
	case m.last == nil, m.hold.Untried != fork.hold.Untried:
	case m.last == fork.forkedAt:
		m.last, m.znodeFindings = fork.last, nil
	default:
		a := *m.last // frames hold the original
		a.Concerns = fork.withRemedies(a.Concerns)
		m.last = &a
	}
	return m.last
}

// withRemedies returns a copy of the given list with remedies filled in from m's last result. An
// entry receives them only if that result has an entry with the same text.
func (m *Monitor) withRemedies(concerns []model.Concern) []model.Concern {
	concerns = slices.Clone(concerns)
	for i := range concerns {
		c := &concerns[i]
		if was := m.previousConcern(c); was != nil && was.Text == c.Text {
			c.Fix = was.Fix
		}
		c.Effects = m.withRemedies(c.Effects)
	}
	return concerns
}

func withoutRemedies(concerns []model.Concern) []model.Concern {
	concerns = slices.Clone(concerns)
	for i := range concerns {
		concerns[i].Fix, concerns[i].Effects = nil, withoutRemedies(concerns[i].Effects)
	}
	return concerns
}
