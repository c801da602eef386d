package ui

import (
	"iter"
	"slices"
)

// placedTarget is what the caller wants to find again when the mouse is over an area. Whatever draws something also
// places its target, so the two always agree.
type placedTarget struct {
	area   area
	target any
}

// place puts a target over the area, above those that are there.
func (a area) place(target any) {
	a.c.targets = append(a.c.targets, placedTarget{a, target})
}

// targetsAt yields the targets over a cell, the uppermost first.
func (c *canvas) targetsAt(x, y int) iter.Seq[any] {
	return func(yield func(any) bool) {
		for _, t := range slices.Backward(c.targets) {
			if t.area.has(x, y) && !yield(t.target) {
				return
			}
		}
	}
}

// forgetTargets puts all that has been drawn so far out of the mouse's reach.
func (c *canvas) forgetTargets() {
	clear(c.targets)
	c.targets = c.targets[:0]
}
