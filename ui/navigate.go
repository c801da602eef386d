package ui

import (
	"regexp"
	"slices"
	"strings"

	"kstate/model"
)

// place is where esc goes back to.
type place struct {
	view    view
	zoomed  bool
	subject model.Subject // of the inspector
	why     bool
	undo    func() // restores the list that was narrowed on leaving; may be nil
}

const placesKept = 50

// show goes to a view, as its tab does.
func (d *dashboard) show(v view) {
	var undo func()
	if s, ok := v.(searchable); ok {
		undo = s.unscope()
		s.rankAgain()
	}
	if v != d.view || undo != nil {
		d.goTo(v, undo)
	}
	if v == &d.deletion {
		d.followCursor()
	}
}

// activate gives the keyboard to a view that is on the screen.
func (d *dashboard) activate(v view) {
	if v != d.view {
		d.goTo(v, nil)
	}
}

// goTo goes to a view, and remembers the way back.
func (d *dashboard) goTo(v view, undo func()) {
	if len(d.trail) == placesKept {
		d.trail = slices.Delete(d.trail, 0, 1)
	}
	d.trail = append(d.trail, place{d.view, d.zoomed, d.inspector.subject, d.inspector.why, undo})
	d.focus(v)
}

func (d *dashboard) focus(v view) {
	d.view, d.keys, d.zoomed = v, keysIn(v, d.commonKeys), false
	d.graphs.onHome = v == &d.home
}

// back takes one step back: it clears the filter or the selection, ends the zoom, or returns to the
// last place.
func (d *dashboard) back() {
	switch {
	case d.copying():
		d.sendCommand(model.Rehearse{})
	case isFiltered(d):
		d.setFilter("")
	case d.view == &d.graphs && d.graphs.hasSelection():
		d.graphs.selected = graphItem{}
	case d.zoomed:
		d.zoomed = false
	case d.leavesTopic():
		d.following.Follow(d.frame, "", true)
	case d.returnsToNow():
		d.sendCommand(model.LookAt{Record: model.Now})
	default:
		d.leave()
	}
}

func (d *dashboard) leave() {
	p := place{view: &d.home}
	if n := len(d.trail) - 1; n >= 0 {
		p, d.trail = d.trail[n], d.trail[:n]
	}
	if p.undo != nil {
		p.undo()
	}
	if p.view == &d.inspector {
		d.look(p.subject, p.why)
	} else if d.inspector.why { // an explanation is work for as long as it is wanted
		d.look(model.Subject{}, false)
	}
	d.focus(p.view)
	d.zoomed = p.zoomed
}

func nowhereBack(d *dashboard) string {
	if len(d.trail) == 0 && d.view == &d.home && !d.zoomed && !isFiltered(d) && !d.returnsToNow() && !d.copying() {
		return "there is no view to go back to; q quits"
	}
	return ""
}

// reveal shows a subject in its list.
func (d *dashboard) reveal(s model.Subject) {
	switch s.Kind {
	case model.TopicSubject:
		d.goTo(&d.topics, d.topics.narrow(nil))
		d.topics.choose(s.Topic)
	case model.BrokerSubject:
		d.goTo(&d.brokers, d.brokers.narrow(nil))
		d.brokers.choose(s.Broker)
	default:
		tp := model.TP(s.Topic, s.Partition)
		d.goTo(&d.partitions, d.partitions.narrow(nil))
		d.partitions.choose(tp)
		d.partitions.replica = nil
		if s.Kind == model.ReplicaSubject {
			d.partitions.replica = &model.Replica{TopicPartition: tp, Broker: s.Broker}
		}
	}
}

// subjectNamed is the topic, partition or replica of that name, or no subject.
func subjectNamed(v *model.View, name string) model.Subject {
	if strings.Contains(name, cutMark) {
		return subjectCut(v, name)
	}
	if v.KnowsTopic(name) {
		return topicSubject(name)
	}
	for _, kind := range []model.SubjectKind{model.ReplicaSubject, model.PartitionSubject} {
		if s, err := model.ParseSubject(kind, name); err == nil && (partitionSource{v: v}).has(model.TP(s.Topic, s.Partition)) {
			return s
		}
	}
	return model.Subject{}
}

// cutMark stands for an ellipsis in a name.
const cutMark = "\x01"

var partitionSuffix = regexp.MustCompile(`-\d+(@\d+)?$`)

// subjectCut finds a name that shortName has cut, unless several fit.
func subjectCut(v *model.View, name string) (only model.Subject) {
	for _, suffix := range slices.Compact([]string{"", partitionSuffix.FindString(name)}) {
		short := strings.TrimSuffix(name, suffix)
		head, tail := short[:strings.Index(short, cutMark)], short[strings.LastIndex(short, cutMark)+1:]
		shown := strings.ReplaceAll(short, cutMark, ellipsis)
		for t := range v.Topics() {
			if head == "" || !strings.HasPrefix(t.Name, head) || !strings.HasSuffix(t.Name, tail) || shortName(v, t.Name, len(short)) != shown {
				continue
			}
			if only.Kind != model.NoSubject {
				return model.Subject{}
			}
			only = subjectNamed(v, t.Name+suffix)
		}
	}
	return only
}

// mention is a name on the screen.
type mention struct {
	area
	subject model.Subject
}

var nameOrBrokers = regexp.MustCompile(`(?i:brokers? |leader |/ids/)(\d+(?:, ?\d+)*(?: and \d+\b)?)|[\w.@\x01-]*[\w\x01]`)

var aNumber = regexp.MustCompile(`\d+`)

// mentions finds the names in what was drawn, so that no view has to mark them.
func mentions(a area, f *model.Frame) (out []mention) {
	for y := range a.h {
		row := make([]byte, a.w) // a byte for each cell
		for x := range row {
			switch text := a.c.cells[(a.y+y)*a.c.w+a.x+x].text; {
			case len(text) == 1:
				row[x] = text[0]
			case text == ellipsis:
				row[x] = cutMark[0]
			}
		}
		for _, m := range nameOrBrokers.FindAllSubmatchIndex(row, -1) {
			if m[2] < 0 {
				if s := subjectNamed(f.Cluster(), string(row[m[0]:m[1]])); s.Kind != model.NoSubject {
					out = append(out, mention{a.sub(m[0], y, m[1]-m[0], 1), s})
				}
				continue
			}
			from, list := m[0], row[m[2]:m[3]]
			for _, n := range aNumber.FindAllIndex(list, -1) {
				if id, ok := model.ParseID(string(list[n[0]:n[1]])); ok && brokerOf(f, id) != nil {
					out = append(out, mention{a.sub(from, y, m[2]+n[1]-from, 1), brokerSubject(id)})
				}
				from = m[2] + n[1] + 1
			}
		}
	}
	return out
}

// newNames lists the names in the view, or in the text that lies over it. Those of the selected row
// come first.
func newNames(d *dashboard) dialog {
	d.render()
	var first, rest []mention
	for _, x := range mentions(d.canvas.front, d.frame) {
		if x.c.cells[x.y*x.c.w+x.x].style&selected != 0 {
			first = append(first, x)
		} else {
			rest = append(rest, x)
		}
	}
	m := &menu{name: "Go to a name", yes: "go", empty: "no topic, partition or broker is named here"}
	seen := map[model.Subject]bool{}
	for _, x := range append(first, rest...) {
		if item := subjectItem(x.subject); !seen[x.subject] {
			item.do.close = d.dialogs.len() + 1
			seen[x.subject], m.items = true, append(m.items, item)
		}
	}
	return m
}
