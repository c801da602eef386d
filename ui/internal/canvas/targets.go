package canvas

import (
	"iter"
	"slices"
)

// A placedTarget associates a caller's value with an area, for mouse hit testing. The code that
// draws an element also places its target, so the two always line up.
type placedTarget struct {
	area   Area
	target any
}

// AddTarget registers a mouse target that covers the area. The new target lies on top of any existing ones.
func (a Area) AddTarget(target any) {
	a.canvas.targets = append(a.canvas.targets, placedTarget{area: a, target: target})
}

// TargetsAt yields the mouse targets that cover the cell (x, y), topmost first.
func (c *Canvas) TargetsAt(x, y int) iter.Seq[any] {
	return func(yield func(any) bool) {
		for _, t := range slices.Backward(c.targets) {
			if t.area.Has(x, y) && !yield(t.target) {
				return
			}
		}
	}
}

// ForgetTargets removes all mouse targets, so that nothing drawn so far responds to the mouse.
func (c *Canvas) ForgetTargets() {
	clear(c.targets)
	c.targets = c.targets[:0]
}
