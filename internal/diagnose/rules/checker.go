package rules

import (
	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/model"
)

// Checker applies the rules to a cluster: to what its znodes show, or to a controller's memory. It is for
// one goroutine, and the cluster must not change while it is in use.
type Checker struct{ *adviser }

// OfCluster checks what the znodes show.
func OfCluster(s *state.Cluster) *Checker {
	c := &knownCluster{}
	c.input = input{view: s.View(), role: s.Controller(), settings: s.Settings(), known: s.Coverage(), znodes: s,
		reader: treeReader{s, func() *keptZnodes { return c.kept() }}}
	return newChecker(c)
}

// OfMemory checks a controller's memory.
func OfMemory(m Memory) *Checker {
	c, s := &knownCluster{}, state.NewCluster(state.DefaultConfig().With(config.OfEngine(m.Config).Over(m.Settings)))
	c.input = input{view: m.View, role: m.Controller, settings: s.Settings().ReadWith(c.content), znodes: s,
		reader: peekReader{m.Peek, map[string]model.Znode{}}, channels: m.Channels, now: m.Now, queued: m.Queued}
	return newChecker(c)
}

func newChecker(c *knownCluster) *Checker {
	c.prepare()
	return &Checker{newAdviser(c)}
}

// With adds facts. Call it before anything else.
func (c *Checker) With(facts Facts) *Checker {
	c.facts = facts
	return c
}

// WithLongStale is With for Facts.LongStale alone.
func (c *Checker) WithLongStale(ids []int32) *Checker {
	c.facts.LongStale = ids
	return c
}

// WithLosses is With for Facts.Losses alone.
func (c *Checker) WithLosses(losses []state.Loss) *Checker {
	c.facts.Losses = losses
	return c
}

// WithHold is With for Facts.Hold alone.
func (c *Checker) WithHold(h Hold) *Checker {
	c.facts.Hold = h
	return c
}

// WithBlockers is With for Facts.Blockers alone.
func (c *Checker) WithBlockers(b Blockers) *Checker {
	c.facts.Blockers = b
	return c
}

// GuardedBy lets another checker of the same cluster guard the advice of this one.
func (c *Checker) GuardedBy(guard *Checker, to Target) *Checker {
	c.guard, c.to = guard.adviser, to
	return c
}

// OfFrame lists what is wrong although the znodes don't show it: what only kstate's own controller
// knows, what the lab has broken, and what was seen over time. A copy of the znodes has none of that,
// so the remedies can't be tried on it.
func (c *Checker) OfFrame(frame *model.Frame) []model.Finding {
	list := c.runFrameRules(frame)
	for i := range list {
		if f := &list[i]; Of(f).FrameRemedies != nil {
			for _, p := range Of(f).FrameRemedies(c.adviser, frame, f) {
				f.Try = append(f.Try, c.guarded(p))
			}
		}
	}
	return list
}
