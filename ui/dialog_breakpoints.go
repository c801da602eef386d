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

// A breakpointsDialog lists the existing breakpoints and suggests new ones. A breakpoint pauses the
// controller at any step that matches its condition, such as "topic=orders" or "znode=/admin write".
type breakpointsDialog struct {
	menu
	suggestions  []string // conditions that fit the selection
	stackMethods []string // Kafka's methods on the call stack of the step on the screen

	// itemBreakpoints has the breakpoint of each menu item. Its ID is 0 if it has not been set yet.
	itemBreakpoints []model.Breakpoint
}

// newBreakpoints returns the list of breakpoints, or the form for a new one if none is set.
func newBreakpoints(d *dashboard) dialog {
	b := &breakpointsDialog{
		menu:        menu{name: "Breakpoints", readOnly: true},
		suggestions: d.suggestedConditions(),
	}
	isPaused := d.frame.Run == model.Paused && d.frame.Past == nil
	if d.showsSteps() || isPaused {
		b.stackMethods = panes.ShownMethods(d.narrator().DisplayedStep())
	}

	if len(d.frame.Breakpoints) == 0 {
		return b.formWithSuggestions("")
	}
	return b
}

// formWithSuggestions returns the form for a new breakpoint, with typed as the start of its condition.
func (b *breakpointsDialog) formWithSuggestions(typed string) *form {
	f := breakpointForm(model.Breakpoint{})
	f.paste(typed)

	conditions := f.fields[0].picker
	conditions.title = "Suggestions"
	conditions.source = b.offerConditions
	return f
}

// offerConditions returns the choices for the form's condition. While nothing is typed, the dialog's
// suggestions come before the list of Kafka's methods.
func (b *breakpointsDialog) offerConditions(f *model.Frame, typed string) iter.Seq[choice] {
	if typed != "" {
		return offerMethods(f, typed)
	}

	var choices []choice
	for _, condition := range b.suggestions {
		choices = append(choices, choice{condition, span{faint, "selected"}})
	}
	for _, method := range b.stackMethods {
		choices = append(choices, choice{"method=" + method, span{faint, "on the call stack"}})
	}
	choices = slices.AppendSeq(choices, offerMethods(f, ""))
	return slices.Values(choices)
}

// countEnabledBreakpoints returns the number of breakpoints that are on.
func countEnabledBreakpoints(f *model.Frame) int {
	count := 0
	for _, b := range f.Breakpoints {
		if !b.Off {
			count++
		}
	}
	return count
}

// maxSuggestedZnodes is how many of the selection's znodes get a suggested breakpoint.
const maxSuggestedZnodes = 3

// suggestedConditions returns the breakpoint conditions that fit the selection, most specific first.
func (d *dashboard) suggestedConditions() []string {
	var conditions []string

	// add suggests "field=value" followed by suffix, unless the value is empty.
	add := func(field, value, suffix string) {
		if value == "" {
			return
		}
		if strings.ContainsAny(value, " ()") {
			value = `"` + value + `"`
		}
		conditions = append(conditions, field+"="+value+suffix)
	}

	// Start with what is particular to the current view.
	subject := d.chosen()
	paths := subject.Paths()
	switch d.view {
	case &d.graphs:
		if d.graphs.hasSelection() {
			conditions = append(conditions, d.graphs.selected.Condition())
		}
	case &d.inspector:
		if id := d.inspector.Cursor(); id.IsZnode() {
			paths = []string{string(id)}
		}
	case &d.home:
		if concern := d.home.selectedConcern(d.frame); concern != nil {
			add("finding", string(concern.Kind), "")
		}
	case &d.requests:
		conditions = append(conditions, "request=LeaderAndIsr", "request=UpdateMetadata", "request=StopReplica")
	case &d.episodes:
		if episode, ok := d.episodes.current(d.frame); ok && episode.Event != nil {
			eventName, _, _ := strings.Cut(episode.Event.String(), "(")
			add("event", eventName, "")
		}
	case &d.records:
		if record, ok := d.records.current(d.frame); ok {
			parts := record.Parts()
			add("event", record.Event(), "")
			add("request", record.Request(), "")
			add("from", parts.From, " state="+parts.To)
			subject.Topic = parts.Topic
			paths = record.Paths()
		}
	}

	// Add the selected replica, partition or broker, and then its topic and znodes.
	switch subject.Kind {
	case model.ReplicaSubject:
		add("partition", model.TP(subject.Topic, subject.Partition).String(), " broker="+itoa(subject.Broker))
	case model.PartitionSubject, model.BrokerSubject:
		add(subject.Kind.String(), subject.Name(), "")
	}
	add("topic", subject.Topic, "")
	for _, path := range paths[:min(len(paths), maxSuggestedZnodes)] {
		add("znode", path, " write")
		if d.view == &d.inspector || d.view == &d.records {
			add("znode", path, " read")
		}
	}
	return conditions
}

// follow rebuilds the menu from the current frame: first the suggestions, then the existing breakpoints.
func (b *breakpointsDialog) follow(d *dashboard) {
	b.items = nil
	b.itemBreakpoints = nil

	for _, condition := range b.suggestions {
		b.addSuggestion(condition)
	}
	b.addItem(model.Breakpoint{}, menuItem{
		text:        "stop at any text or condition …",
		chooseLabel: "add",
		onChoose:    outcome{close: 1, open: breakpointForm(model.Breakpoint{})},
	})
	for _, method := range b.stackMethods {
		b.addSuggestion("method=" + method)
	}
	for _, bp := range d.frame.Breakpoints {
		b.addExisting(bp)
	}

	b.cursor = min(b.cursor, len(b.items)-1)
}

func (b *breakpointsDialog) addItem(bp model.Breakpoint, item menuItem) {
	b.itemBreakpoints = append(b.itemBreakpoints, bp)
	b.items = append(b.items, item)
}

// addSuggestion adds an item that sets a breakpoint with the given condition.
func (b *breakpointsDialog) addSuggestion(condition string) {
	bp := model.Breakpoint{When: condition}
	b.addItem(bp, menuItem{
		text:        "stop at " + condition,
		chooseLabel: "set",
		onChoose:    outcome{close: 1, command: model.SetBreakpoint{Breakpoint: bp}},
	})
}

// addExisting adds an item that turns bp on or off.
func (b *breakpointsDialog) addExisting(bp model.Breakpoint) {
	state := "on "
	if bp.Off {
		state = "off"
	}

	note := model.Plural(bp.Hits, "hit")
	if bp.Count > 1 {
		note += ", from hit " + itoa(bp.Count)
	}
	if bp.LogOnly {
		note += ", log only"
	}

	toggled := bp
	toggled.Off = !bp.Off
	b.addItem(bp, menuItem{
		text:        fmt.Sprintf("%d %s %s", bp.ID, state, bp.When),
		note:        note,
		chooseLabel: "toggle",
		onChoose:    outcome{command: model.SetBreakpoint{Breakpoint: toggled}},
	})
}

func (b *breakpointsDialog) press(d *dashboard, k tea.KeyPressMsg) outcome {
	bp := b.itemBreakpoints[b.cursor]
	pressed := k.String()
	switch {
	case pressed == "e":
		return outcome{close: 1, open: breakpointForm(bp)}
	case bp.ID != 0 && (pressed == "d" || pressed == "delete"):
		return outcome{command: model.SetBreakpoint{Breakpoint: bp, Remove: true}}
	case k.Text != "" && pressed != "q" && movementOf(k) == 0:
		// The operator has begun to type a condition.
		return outcome{close: 1, open: b.formWithSuggestions(k.Text)}
	}
	return b.menu.press(d, k)
}

func (b *breakpointsDialog) keys(d *dashboard) []key.Help {
	chooseKey := b.menu.keys(d)[0]
	keys := []key.Help{chooseKey, {Key: "e", Desc: "edit"}}
	if b.itemBreakpoints[b.cursor].ID != 0 {
		keys = append(keys, key.Help{Key: "d", Desc: "remove"})
	}
	return append(keys, closeKey)
}

// newRunUntilForm returns a form that sets a breakpoint, and lets a paused controller run to it.
func newRunUntilForm(*dashboard) dialog {
	f := breakpointForm(model.Breakpoint{})
	f.submitLabel = "set and run"
	f.then = func(d *dashboard) {
		if d.frame.Run == model.Paused {
			d.sendCommand(model.Continue{})
		}
	}
	return f
}

// methodNamePattern matches "someMethod" and "Class.method". A word in lower case, such as "elect",
// is more likely meant as text.
var methodNamePattern = regexp.MustCompile(`^([A-Z]\w+\.[a-z]|[a-z]+[A-Z])\w*(\(\w+\))?$`)

// offerMethods returns a condition for each of Kafka's methods that matches the typed text. Methods
// that match by name come before those that match only with their class.
func offerMethods(f *model.Frame, typed string) iter.Seq[choice] {
	typed = strings.TrimPrefix(typed, "method=")
	typed = strings.TrimPrefix(typed, "method:")

	// Several classes can have a method of the same name. They share one choice.
	classesByMethod := map[string][]string{}
	for _, qualified := range f.Methods {
		class, name, _ := strings.Cut(qualified, ".")
		classesByMethod[name] = append(classesByMethod[name], class)
	}

	var byName, byClass []choice
	for _, name := range slices.Sorted(maps.Keys(classesByMethod)) {
		classes := classesByMethod[name]
		matchesWithClass := func(class string) bool { return containsAllWords(class+"."+name, typed) }

		c := choice{"method=" + name, span{faint, strings.Join(classes, ", ")}}
		if containsAllWords(c.value, typed) {
			byName = append(byName, c)
		} else if slices.ContainsFunc(classes, matchesWithClass) {
			byClass = append(byClass, c)
		}
	}
	return slices.Values(append(byName, byClass...))
}

// methodCondition returns the condition for a method. It completes a partial name if exactly one
// method matches.
func methodCondition(f *model.Frame, name string) string {
	matches := slices.Collect(offerMethods(f, name))
	if len(matches) == 1 && query.MethodNamed(name, f.Methods) == "" {
		return matches[0].value
	}
	return "method=" + name
}

// breakpointForm returns the form that edits bp, or that adds a breakpoint if bp has no ID.
func breakpointForm(bp model.Breakpoint) *form {
	return &form{
		name:        "Breakpoint",
		submitLabel: "set",
		about: []string{
			"Stop at any step that contains some text or matches a condition:",
			"state:offline topic=orders     from:online broker=3",
			"znode:/admin write             request=StopReplica",
			"event=BrokerChange             finding:offline",
		},
		fields: []formField{
			{
				label: "condition",
				input: newInput(bp.When),
				hint:  "or a method name",
				long:  true,
				picker: &picker{
					source:          offerMethods,
					title:           "Kafka's methods",
					separator:       " ",
					allowsOtherText: true,
					limitsNameWidth: true,
				},
			},
			newField("from hit", itoa(max(bp.Count, 1)), ""),
			newField("log only", model.YesNo(bp.LogOnly), "yes: don't pause"),
		},
		build: func(d *dashboard, values []string) (model.Command, error) {
			return parseBreakpointForm(d.frame, bp, values)
		},
	}
}

// parseBreakpointForm returns the command that replaces old with the values of a breakpointForm.
func parseBreakpointForm(f *model.Frame, old model.Breakpoint, values []string) (model.Command, error) {
	typed := values[0]
	fromHit := values[1]
	logOnly := values[2]
	if typed == "" {
		return nil, errors.New("enter a condition")
	}

	// Turn a bare method name into a condition. An unchanged text stays a text, whatever it looks like.
	condition := typed
	method := cmp.Or(query.MethodNamed(typed, f.Methods), methodNamePattern.FindString(typed))
	if method != "" && typed != old.When {
		condition = methodCondition(f, method)
	}
	if _, err := query.RecordsWith(f.Methods).Compile(condition); err != nil {
		if condition != typed { // it was taken for a method, but may be meant as text
			return nil, fmt.Errorf("%w; put text in quotes", err)
		}
		return nil, err
	}

	if !slices.Contains([]string{"yes", "y", "no", "n"}, logOnly) {
		return nil, errors.New("log only must be yes or no")
	}
	count, err := parseNumberField("from hit", fromHit, 1)
	if err != nil {
		return nil, err
	}

	return model.SetBreakpoint{Breakpoint: model.Breakpoint{
		ID:      old.ID,
		When:    condition,
		Count:   count,
		LogOnly: strings.HasPrefix(logOnly, "y"),
	}}, nil
}
