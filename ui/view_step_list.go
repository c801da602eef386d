package ui

import (
	"cmp"
	"kstate/model"
)

// timesWidth is the width from which the steps have their time.
const timesWidth = 56

// drawSteps lists the phases up to the next one. A click goes there.
func (d *dashboard) drawSteps(a area) {
	f, s := d.frame, d.following.story()
	a = a.title("Steps", false, shortMiddle(s.topic, a.w/2))
	done, n := s.done(f), len(s.phases)
	var upcoming phase
	if f.Past == nil && (d.pace.held || f.Pace > 0) {
		upcoming = s.upcoming(f)
	}
	if upcoming.count > 0 {
		n++
	}
	top := max(0, min(done-a.h*2/3, n-a.h))
	for i := top; i < min(n, top+a.h); i++ {
		p, row := &upcoming, a.sub(0, i-top, a.w, 1)
		if i < len(s.phases) {
			p = &s.phases[i]
			row.onClick(gives(model.LookAt{Record: p.first}))
		}
		st := p.style()
		switch {
		case i == done-1:
			st = lastEdge
			row.put(1, 0, st, "━")
		case i == done:
			st = nextEdge
			row.put(1, 0, st, "═")
		case i > done:
			st = faint
		}
		x := 3
		if a.w >= timesWidth {
			x = row.put(x, 0, faint, d.clock(cmp.Or(p.at, f.Now))+" ")
		}
		row.put(x, 0, st, p.brief())
	}
	if n == 0 {
		a.put(1, 0, faint, "nothing has moved yet")
	}
}
