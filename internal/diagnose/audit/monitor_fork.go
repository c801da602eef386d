package audit

import (
	"slices"

	"kstate/model"
)

// Fork returns a monitor that stays at the last look. Another goroutine may call its Try, Explain and ExplainBy
// while this one continues to look. Of all forks of one look, only one may call Try.
func (m *Monitor) Fork() *Monitor {
	f := *m
	if m.audit != nil {
		f.snap, f.cluster = m.snap.Fork(), m.cluster.Fork()
		f.audit = newAudit(f.snap, f.cluster, m.audit.blockers, m.stopped...)
		f.audit.Target = m.audit.Target
		f.audit.checker.WithLongStale(m.longStale).WithLosses(m.losses).WithHold(m.hold).WithBlockers(m.blockers)
	}
	f.forkedAt = m.last
	return &f
}

// Adopt takes over the remedies that a fork has tried. If the cluster has changed since, only the concerns that are
// still the same get them, until the next trial. The result is nil if there is no look to add them to.
func (m *Monitor) Adopt(fork *Monitor) *model.Attention {
	switch {
	case m.last == nil, m.hold.Untried != fork.hold.Untried:
	case m.last == fork.forkedAt:
		m.last, m.list = fork.last, nil
	default:
		a := *m.last // frames hold the original
		a.Concerns = fork.withRemedies(a.Concerns)
		m.last = &a
	}
	return m.last
}

// withRemedies is a copy of concerns, with the remedies that this monitor has for the same ones.
func (m *Monitor) withRemedies(concerns []model.Concern) []model.Concern {
	concerns = slices.Clone(concerns)
	for i := range concerns {
		c := &concerns[i]
		if was := m.before(c); was != nil && was.Text == c.Text {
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
