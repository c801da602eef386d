package canvas

import (
	"iter"
	"slices"
)

// placedTarget is what the caller wants to find again when the mouse is over an area. Whatever draws something also
// places its target, so the two always agree.
type placedTarget struct {
	area   Area
	target any
}

// Place puts a target over the area, above those that are there.
func (a Area) Place(target any) {
	a.c.targets = append(a.c.targets, placedTarget{a, target})
}

// TargetsAt yields the targets over a cell, the uppermost first.
func (c *Canvas) TargetsAt(x, y int) iter.Seq[any] {
	return func(yield func(any) bool) {
		for _, t := range slices.Backward(c.targets) {
			if t.area.Has(x, y) && !yield(t.target) {
				return
			}
		}
	}
}

// ForgetTargets puts all that has been drawn so far out of the mouse's reach.
func (c *Canvas) ForgetTargets() {
	clear(c.targets)
	c.targets = c.targets[:0]
}
