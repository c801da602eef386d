package ui

import (
	"regexp"
	"slices"
	"strings"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/words"
)

// subjectNamed is the topic, partition or replica of that name, or no subject.
func subjectNamed(v *model.View, name string) model.Subject {
	if strings.Contains(name, cutMark) {
		return subjectCut(v, name)
	}
	if v.KnowsTopic(name) {
		return words.TopicSubject(name)
	}
	for _, kind := range []model.SubjectKind{model.ReplicaSubject, model.PartitionSubject} {
		if s, err := model.ParseSubject(kind, name); err == nil && (facts.PartitionSource{V: v}).Has(model.TP(s.Topic, s.Partition)) {
			return s
		}
	}
	return model.Subject{}
}

// cutMark stands for an ellipsis in a name.
const cutMark = "\x01"

// subjectCut finds a name that shortName has cut, unless several fit.
func subjectCut(v *model.View, name string) (only model.Subject) {
	for _, suffix := range slices.Compact([]string{"", words.PartitionSuffix.FindString(name)}) {
		short := strings.TrimSuffix(name, suffix)
		head, tail := short[:strings.Index(short, cutMark)], short[strings.LastIndex(short, cutMark)+1:]
		shown := strings.ReplaceAll(short, cutMark, canvas.Ellipsis)
		for t := range v.Topics() {
			if head == "" || !strings.HasPrefix(t.Name, head) || !strings.HasSuffix(t.Name, tail) || words.ShortName(v, t.Name, len(short)) != shown {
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

// A mention is a place on the screen where a broker, topic, partition or replica is named.
type mention struct {
	area
	subject model.Subject
}

var nameOrBrokers = regexp.MustCompile(`(?i:brokers? |leader |/ids/)(\d+(?:, ?\d+)*(?: and \d+\b)?)|[\w.@\x01-]*[\w\x01]`)

var aNumber = regexp.MustCompile(`\d+`)

// mentions finds the names in what was drawn, so that no view has to mark them.
func mentions(a area, f *model.Frame) (out []mention) {
	for y := range a.H {
		row := make([]byte, a.W) // a byte for each cell
		for x := range row {
			switch text := a.At(x, y).Text; {
			case len(text) == 1:
				row[x] = text[0]
			case text == canvas.Ellipsis:
				row[x] = cutMark[0]
			}
		}
		for _, m := range nameOrBrokers.FindAllSubmatchIndex(row, -1) {
			if m[2] < 0 {
				if s := subjectNamed(f.Cluster(), string(row[m[0]:m[1]])); s.Kind != model.NoSubject {
					out = append(out, mention{a.Sub(m[0], y, m[1]-m[0], 1), s})
				}
				continue
			}
			from, list := m[0], row[m[2]:m[3]]
			for _, n := range aNumber.FindAllIndex(list, -1) {
				if id, ok := model.ParseID(string(list[n[0]:n[1]])); ok && facts.BrokerOf(f, id) != nil {
					out = append(out, mention{a.Sub(from, y, m[2]+n[1]-from, 1), words.BrokerSubject(id)})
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
	for _, x := range mentions(d.front, d.frame) {
		if x.At(0, 0).Style&selected != 0 {
			first = append(first, x)
		} else {
			rest = append(rest, x)
		}
	}
	m := &menu{name: "Go to a name", yes: "go", looks: true, empty: "no topic, partition or broker is mentioned here"}
	seen := map[model.Subject]bool{}
	for _, x := range append(first, rest...) {
		if item := subjectItem(x.subject); !seen[x.subject] {
			item.do.close = d.dialogs.len() + 1
			seen[x.subject], m.items = true, append(m.items, item)
		}
	}
	return m
}
