package rules

import (
	"kstate/internal/cluster/state"
	"kstate/model/finding"
)

// These methods give a Checker the Facts that the znodes' contents don't show. Each modifies the Checker and
// returns it. Call them before it runs any rule, because it caches results that depend on the facts.

// WithFacts replaces all of c's facts.
func (c *Checker) WithFacts(facts Facts) *Checker {
	c.facts = facts
	return c
}

// WithLongStale sets the brokers whose metadata has long been stale.
func (c *Checker) WithLongStale(ids []int32) *Checker {
	c.facts.LongStale = ids
	return c
}

// WithLosses sets the losses that kstate saw happen while it was running.
func (c *Checker) WithLosses(losses []state.Loss) *Checker {
	c.facts.Losses = losses
	return c
}

// WithHold sets whether kstate's own controller is paused.
func (c *Checker) WithHold(h Hold) *Checker {
	c.facts.Hold = h
	return c
}

// WithBlockers sets the obstacles to topic deletions that the znodes don't show.
func (c *Checker) WithBlockers(b Blockers) *Checker {
	c.facts.Blockers = b
	return c
}

// WithDrained sets the brokers that kstate has moved leadership away from.
func (c *Checker) WithDrained(drained map[int32]finding.Drain) *Checker {
	c.facts.Drained = drained
	return c
}
