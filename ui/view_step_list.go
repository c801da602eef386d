package ui

import (
	"cmp"
	"sort"
	"strings"

	"kstate/model"
	"kstate/ui/internal/graph"
	"kstate/ui/internal/story"
)

// timesWidth is the width from which the steps have their time.
const timesWidth = 56

// drawSteps lists the phases up to the next one. A click goes there.
func (d *dashboard) drawSteps(a area) {
	f, s := d.frame, d.following.Story()
	of := s.Topic
	if width("─ Steps ─  ─"+of) > a.w {
		of = "of this topic"
	}
	first := 0
	if e := d.election(); e != nil && s.Topic == "" {
		first, of = sort.Search(len(s.Phases), func(i int) bool { return s.Phases[i].First >= e.EventFirst }), "since this event"
	}
	a = a.title("Steps", false, of)
	done, n := s.Done(f), len(s.Phases)
	var upcoming story.Phase
	if f.Past == nil && done == n && (d.pace.held || f.Pace > 0) {
		upcoming = s.Upcoming(f)
	}
	if upcoming.Exists() {
		n++
	}
	top := max(first, min(done-a.h*2/3, n-a.h))
	for i := top; i < min(n, top+a.h); i++ {
		p, row := &upcoming, a.sub(0, i-top, a.w, 1)
		if i < len(s.Phases) {
			p = &s.Phases[i]
			row.onClick(sends(model.LookAt{Record: p.First}))
		}
		st, when := phaseStyle(p), didIt
		if i >= done {
			when = doIt
		}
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
			x = row.put(x, 0, faint, d.clock(cmp.Or(p.At, f.Now))+" ")
		}
		row.put(x, 0, st, phaseBrief(p, when, s.Topic, a.w-x))
	}
	if n == 0 {
		a.put(1, 0, faint, "none that kstate has seen")
	}
}

// drawNextStep says what the next step moves and why, and where in Kafka's code that happens.
func (d *dashboard) drawNextStep(a area) {
	f := d.frame
	a = a.title("The next step", false, "enter shows all")
	var lines []line
	add := func(label, text string) {
		const margin = len(" called by ")
		lines = append(lines, wrap(line{{faint, pad(" "+label, margin)}, {plain, text}}, a.w, margin)...)
	}
	if p := d.nextPhase(); p.Edges == nil {
		add("does", d.nextSentence(doIt, 0).text)
	} else {
		for _, e := range p.Edges {
			who := e.To.Noun() + "s"
			if e.N > 0 {
				who = model.Plural(e.N, e.To.Noun())
			}
			add("moves", who+" "+graph.EdgeText(e.Edge))
		}
		if p.Member.Reason != "" {
			add("because", p.Member.Reason)
		}
	}
	for i, name := range *cmp.Or(f.Origin, &model.Origin{}) {
		if _, method, _ := strings.Cut(name, "."); len(" called by "+name) > a.w {
			name = method
		}
		add([]string{"in Kafka", "called by", ""}[min(i, 2)], name)
	}
	a.putLines(lines)
}
