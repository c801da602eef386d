package ui

import (
	"cmp"
	"errors"
	"fmt"
	"iter"
	"maps"
	"regexp"
	"slices"
	"strings"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"kstate/internal/query"
	"kstate/model"
	"kstate/ui/internal/panes"
)

// breakpoints is the dialog that lists the existing breakpoints and suggests new ones for the
// current selection.
type breakpoints struct {
	menu
	offers  []string
	methods []string           // of the call stack
	rows    []model.Breakpoint // of the items; those that are only offered have no ID
}

func newBreakpoints(d *dashboard) dialog {
	b := &breakpoints{menu: menu{name: "Breakpoints", looks: true}, offers: d.conditions()}
	isHeld := d.frame.Run == model.Paused && d.frame.Past == nil
	if d.showsSteps() || isHeld {
		b.methods = panes.ShownMethods(d.narrator().Step())
	}
	if len(d.frame.Breakpoints) == 0 {
		return b.form("")
	}
	return b
}

// form is for a new breakpoint. While nothing is typed, it lists those that fit the selection first.
func (b *breakpoints) form(typed string) *form {
	f := breakpointForm(model.Breakpoint{})
	f.paste(typed)
	list := f.fields[0].picker
	list.suggests = "Suggestions"
	list.offer = func(frame *model.Frame, typed string) iter.Seq[choice] {
		if typed != "" {
			return offerMethods(frame, typed)
		}
		var first []choice
		for _, when := range b.offers {
			first = append(first, choice{when, span{faint, "selected"}})
		}
		for _, call := range b.methods {
			first = append(first, choice{"method=" + call, span{faint, "on the call stack"}})
		}
		return slices.Values(slices.AppendSeq(first, offerMethods(frame, "")))
	}
	return f
}

// armed counts the breakpoints that are on.
func armed(f *model.Frame) (n int) {
	for _, b := range f.Breakpoints {
		if !b.Off {
			n++
		}
	}
	return n
}

// conditions are the breakpoints that fit the selection.
func (d *dashboard) conditions() (out []string) {
	add := func(field string, value any, more string) {
		if text := fmt.Sprint(value); strings.ContainsAny(text, " ()") {
			out = append(out, field+`="`+text+`"`+more)
		} else if text != "" {
			out = append(out, field+"="+text+more)
		}
	}
	s := d.chosen()
	paths := s.Paths()
	switch d.view {
	case &d.graphs:
		if d.graphs.hasSelection() {
			out = append(out, d.graphs.selected.Condition())
		}
	case &d.inspector:
		if id := d.inspector.Cursor(); id.IsZnode() {
			paths = []string{string(id)}
		}
	case &d.home:
		add("finding", cmp.Or(d.home.concern(d.frame), &model.Concern{}).Kind, "")
	case &d.requests:
		out = append(out, "request=LeaderAndIsr", "request=UpdateMetadata", "request=StopReplica")
	case &d.episodes:
		if e, ok := d.episodes.current(d.frame); ok && e.Event != nil {
			add("event", strings.Split(e.Event.String(), "(")[0], "")
		}
	case &d.records:
		if r, ok := d.records.current(d.frame); ok {
			add("event", r.Event(), "")
			add("request", r.Request(), "")
			add("from", r.Parts().From, " state="+r.Parts().To)
			s.Topic, paths = r.Parts().Topic, r.Paths()
		}
	}
	switch s.Kind {
	case model.ReplicaSubject:
		add("partition", model.TP(s.Topic, s.Partition), " broker="+itoa(s.Broker))
	case model.PartitionSubject, model.BrokerSubject:
		add(s.Kind.String(), s.Name(), "")
	}
	add("topic", s.Topic, "")
	for _, path := range paths[:min(len(paths), 3)] {
		add("znode", path, " write")
		if d.view == &d.inspector || d.view == &d.records {
			add("znode", path, " read")
		}
	}
	return out
}

func (b *breakpoints) follow(d *dashboard) {
	b.items, b.rows = nil, nil
	add := func(x model.Breakpoint, item menuItem) { b.rows, b.items = append(b.rows, x), append(b.items, item) }
	offer := func(when string) {
		x := model.Breakpoint{When: when}
		add(x, menuItem{text: "stop at " + when, yes: "set", do: outcome{close: 1, command: model.SetBreakpoint{Breakpoint: x}}})
	}
	for _, when := range b.offers {
		offer(when)
	}
	add(model.Breakpoint{}, menuItem{text: "stop at any text or condition …", yes: "add", do: outcome{close: 1, open: breakpointForm(model.Breakpoint{})}})
	for _, call := range b.methods {
		offer("method=" + call)
	}
	for _, x := range d.frame.Breakpoints {
		state, note := "on ", model.Plural(x.Hits, "hit")
		if x.Off {
			state = "off"
		}
		if x.Count > 1 {
			note += ", from hit " + itoa(x.Count)
		}
		if x.LogOnly {
			note += ", log only"
		}
		switched := x
		switched.Off = !x.Off
		add(x, menuItem{text: fmt.Sprintf("%d %s %s", x.ID, state, x.When), note: note, yes: "toggle", do: outcome{command: model.SetBreakpoint{Breakpoint: switched}}})
	}
	b.at = min(b.at, len(b.items)-1)
}

func (b *breakpoints) press(d *dashboard, k tea.KeyPressMsg) outcome {
	switch x, s := b.rows[b.at], k.String(); {
	case s == "e":
		return outcome{close: 1, open: breakpointForm(x)}
	case x.ID != 0 && (s == "d" || s == "delete"):
		return outcome{command: model.SetBreakpoint{Breakpoint: x, Remove: true}}
	case k.Text != "" && s != "q" && movementOf(k) == 0: // the operator has begun to type a condition
		return outcome{close: 1, open: b.form(k.Text)}
	}
	return b.menu.press(d, k)
}

func (b *breakpoints) keys(d *dashboard) []key.Help {
	keys := []key.Help{b.menu.keys(d)[0], {Key: "e", Desc: "edit"}}
	if b.rows[b.at].ID != 0 {
		keys = append(keys, key.Help{Key: "d", Desc: "remove"})
	}
	return append(keys, closeKey)
}

// newUntil sets a breakpoint, and lets a paused controller run to it.
func newUntil(*dashboard) dialog {
	f := breakpointForm(model.Breakpoint{})
	f.yes, f.then = "set and run", func(d *dashboard) {
		if d.frame.Run == model.Paused {
			d.sendCommand(model.Continue{})
		}
	}
	return f
}

// methodName matches "someMethod" and "Class.method". A word in lower case, such as "elect", is more likely meant as text.
var methodName = regexp.MustCompile(`^([A-Z]\w+\.[a-z]|[a-z]+[A-Z])\w*(\(\w+\))?$`)

// offerMethods finds Kafka's methods by a part of their name, and after those by their class.
func offerMethods(f *model.Frame, typed string) iter.Seq[choice] {
	typed = strings.TrimPrefix(strings.TrimPrefix(typed, "method="), "method:")
	classes := map[string][]string{}
	for _, call := range f.Methods {
		class, name, _ := strings.Cut(call, ".")
		classes[name] = append(classes[name], class)
	}
	var byName, byClass []choice
	for _, name := range slices.Sorted(maps.Keys(classes)) {
		c := choice{"method=" + name, span{faint, strings.Join(classes[name], ", ")}}
		if hasWords(c.value, typed) {
			byName = append(byName, c)
		} else if slices.ContainsFunc(classes[name], func(class string) bool { return hasWords(class+"."+name, typed) }) {
			byClass = append(byClass, c)
		}
	}
	return slices.Values(append(byName, byClass...))
}

// completeMethod returns the condition for a name, which may be a part of only one method's.
func completeMethod(f *model.Frame, name string) string {
	matches := slices.Collect(offerMethods(f, name))
	if len(matches) == 1 && query.MethodNamed(name, f.Methods) == "" {
		return matches[0].value
	}
	return "method=" + name
}

func breakpointForm(x model.Breakpoint) *form {
	condition := formField{label: "condition", input: newInput(x.When), hint: "or a method name", long: true,
		picker: &picker{offer: offerMethods, separator: " ", suggests: "Kafka's methods"}}
	return &form{name: "Breakpoint", yes: "set",
		about:  []string{"Stop at any step that contains some text or matches a condition:", "state:offline topic=orders     from:online broker=3", "znode:/admin write             request=StopReplica", "event=BrokerChange             finding:offline"},
		fields: []formField{condition, newField("from hit", itoa(max(x.Count, 1)), ""), newField("log only", model.YesNo(x.LogOnly), "yes: don't pause")},
		build: func(d *dashboard, v []string) (model.Command, error) {
			when := v[0]
			method := cmp.Or(query.MethodNamed(when, d.frame.Methods), methodName.FindString(when))
			if when != x.When && method != "" { // a saved text stays a text
				when = completeMethod(d.frame, method)
			}
			_, invalid := query.RecordsWith(d.frame.Methods).Compile(when)
			if invalid != nil && when != v[0] {
				invalid = fmt.Errorf("%w; put text in quotes", invalid)
			}
			count, err := number("from hit", v[1], 1)
			if v[0] == "" {
				invalid = errors.New("enter a condition")
			}
			if !slices.Contains([]string{"yes", "y", "no", "n"}, v[2]) {
				err = errors.New("log only must be yes or no")
			}
			return model.SetBreakpoint{Breakpoint: model.Breakpoint{ID: x.ID, When: when, Count: count, LogOnly: strings.HasPrefix(v[2], "y")}}, cmp.Or(invalid, err)
		}}
}
