package ui

import (
	"cmp"
	"iter"
	"slices"
	"strings"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/panes"
	"kstate/ui/internal/words"
)

// A choice is a suggested value for a form field.
type choice struct {
	value string
	note  span
}

// A choiceSource yields the choices that match the typed text, most likely first. It takes them from f, the snapshot
// of the cluster that is on the screen.
type choiceSource func(f *model.Frame, typed string) iter.Seq[choice]

// A picker is the list of suggestions below a form field, filtered as the operator types.
type picker struct {
	source choiceSource
	// separator is set for a field that holds a list, such as "1,2,3". The picker completes the last item.
	separator string
	// freeTextTitle is set for a field that accepts any text, not only the choices. It is the title of the list.
	freeTextTitle string

	query   string   // the text that the choices were computed for
	choices []choice // nil while nothing matches
	cursor  int      // index of the selected choice, or -1 if the typed text stands as it is
}

const (
	pickerRows       = 8
	maxPickerChoices = 500
)

// pickerMoves maps the keys that move a picker's selection to their distance in rows.
var pickerMoves = map[string]int{"up": -1, "down": 1, "pgup": -pickerRows, "pgdown": pickerRows}

// withPicker returns the field with a picker added. Names can be long, so the field gets the whole width.
func (f formField) withPicker(source choiceSource) formField {
	f.picker = &picker{source: source}
	f.long = true
	return f
}

// withBrokerListPicker returns the field with a picker for a comma-separated list of broker IDs.
func (f formField) withBrokerListPicker() formField {
	f.picker = &picker{source: offerBrokers(anyBroker), separator: ","}
	return f
}

// allowsOtherText reports whether the field may hold a text that isn't one of the choices.
func (p *picker) allowsOtherText() bool { return p.freeTextTitle != "" }

func (p *picker) hasSelection() bool { return p.cursor >= 0 }

// splitInput divides a field's text into the part that stays and the part that a choice replaces. For example, it
// divides "1,2,3" into "1,2," and "3". Both are empty while the field still has the value that the form proposed.
func (p *picker) splitInput(in *input) (prefix, query string) {
	if in.proposed {
		return "", ""
	}

	text := in.value()
	start := 0
	if p.separator != "" {
		start = strings.LastIndex(text, p.separator) + 1
	}
	return text[:start], strings.TrimSpace(text[start:])
}

// refresh recomputes the choices if the field's text has changed. A new frame alone doesn't affect them, because the
// list must not change under the operator's keys. An empty list is the exception, because a new controller may not
// have read the topics yet.
func (p *picker) refresh(f *model.Frame, in *input) {
	_, query := p.splitInput(in)
	if p.choices != nil && query == p.query {
		return
	}

	p.query = query
	p.choices = nil
	for c := range p.source(f, query) {
		if len(p.choices) == maxPickerChoices {
			break
		}
		p.choices = append(p.choices, c)
	}

	// Select the exact match. Without one, treat the text as an abbreviation of the first choice. A broker ID is never
	// an abbreviation: 1 is not short for 10.
	p.cursor = slices.IndexFunc(p.choices, func(c choice) bool { return c.value == query })
	_, isID := model.ParseID(strings.TrimPrefix(query, "broker "))
	isAbbreviation := query != "" && !isID && !p.allowsOtherText()
	if !p.hasSelection() && isAbbreviation && len(p.choices) > 0 {
		p.cursor = 0
	}
}

// move moves the selection down by the given number of rows, stopping at either end. Afterwards a choice is selected,
// unless the list is empty.
func (p *picker) move(rows int) { p.cursor = min(max(p.cursor+rows, 0), len(p.choices)-1) }

// accept puts the selected choice, if there is one, into the field.
func (p *picker) accept(in *input) {
	if !p.hasSelection() || p.choices[p.cursor].value == p.query {
		return
	}
	prefix, _ := p.splitInput(in)
	*in = newInput(prefix + canvas.Clean(p.choices[p.cursor].value))
}

func (p *picker) draw(a area, v *model.View) {
	count := itoa(len(p.choices))
	switch len(p.choices) {
	case 0:
		count = "no matches"
	case maxPickerChoices:
		count = "the first " + count + "; keep typing"
	}
	a = a.Title(cmp.Or(p.freeTextTitle, "Type to filter"), false, count)

	// Scroll just far enough to show the selection.
	first := max(0, p.cursor-a.H+1)
	visible := p.choices[first:min(len(p.choices), first+a.H)]

	nameWidth := 0
	for _, c := range visible {
		nameWidth = max(nameWidth, canvas.Width(c.value))
	}
	if p.allowsOtherText() {
		// This is the list of Kafka's methods. One long method name must not truncate the notes of all the others.
		nameWidth = min(nameWidth, a.W*2/3)
	}

	for y, c := range visible {
		name := words.FitNames(v, line{{plain, c.value}}, a.W-1).Text()
		a.PutLine(y, line{{plain, " " + canvas.Pad(name, nameWidth+keyGap)}, c.note})

		index := first + y
		onRow(a.Sub(0, y, a.W, 1), index == p.cursor, func() { p.cursor = index })
		if index == p.cursor {
			a.Select(y)
		}
	}
}

// containsAllWords reports whether text contains each of the typed words, ignoring case.
func containsAllWords(text, typed string) bool {
	text = strings.ToLower(text)
	for word := range strings.FieldsSeq(strings.ToLower(typed)) {
		if !strings.Contains(text, word) {
			return false
		}
	}
	return true
}

// offerTopics is a choiceSource for topics. An exact match comes first, then the others from least to most healthy.
func offerTopics(f *model.Frame, typed string) iter.Seq[choice] {
	return func(yield func(choice) bool) {
		if f.Cluster().KnowsTopic(typed) && !yield(topicChoice(f, typed)) {
			return
		}

		for t := range facts.WorstFirst(f).All {
			if t.Name == typed || !containsAllWords(t.Name, typed) {
				continue
			}
			if !yield(topicChoice(f, t.Name)) {
				return
			}
		}
	}
}

func topicChoice(f *model.Frame, name string) choice {
	topic := topicRows.row(f, name)
	note := span{
		Style: cmp.Or(panes.TopicStyle(topic), faint),
		Text:  cmp.Or(topic.Notes(), model.Plural(topic.PartitionCount(), "partition")),
	}
	return choice{value: name, note: note}
}

// offerPartitions is a choiceSource for partitions. The typed text is part of a topic's name, optionally followed by a
// partition number: "ord-2" matches orders-2.
func offerPartitions(f *model.Frame, typed string) iter.Seq[choice] {
	topicQuery := typed
	parsed, err := model.ParseTopicPartition(typed)
	hasNumber := err == nil && !f.Cluster().KnowsTopic(typed) // a topic's own name can end in a number too
	if hasNumber {
		topicQuery = parsed.Topic
	}

	return func(yield func(choice) bool) {
		for topic := range offerTopics(f, topicQuery) {
			for n, p := range f.View.Topic(topic.value).Partitions() {
				if hasNumber && n != parsed.Partition {
					continue
				}
				note := span{faint, "on " + words.AssignmentText(*p.Assignment)}
				if !yield(choice{value: model.TP(topic.value, n).String(), note: note}) {
					return
				}
			}
		}
	}
}

func anyBroker(*model.BrokerStatus) bool { return true }

// offerBrokers returns a choiceSource for the IDs of the brokers that are eligible.
func offerBrokers(isEligible func(*model.BrokerStatus) bool) choiceSource {
	return func(f *model.Frame, typed string) iter.Seq[choice] {
		return func(yield func(choice) bool) {
			for i := range f.Brokers {
				b := facts.NewBrokerRow(f, &f.Brokers[i])
				if !isEligible(b.BrokerStatus) || !brokerMatchesQuery(b, typed) {
					continue
				}
				if !yield(brokerChoice(f, b)) {
					return
				}
			}
		}
	}
}

// brokerMatchesQuery reports whether the typed text is the start of a broker's ID, or matches its rack and address.
// A number is compared only with the ID.
func brokerMatchesQuery(b *facts.BrokerRow, typed string) bool {
	if strings.HasPrefix(itoa(b.ID), typed) {
		return true
	}
	if _, isID := model.ParseID(typed); isID {
		return false
	}
	_, hosts, _ := strings.Cut(facts.EndpointsText(b), "://")
	return containsAllWords(b.Rack+" "+hosts, typed)
}

func brokerChoice(f *model.Frame, b *facts.BrokerRow) choice {
	location := strings.TrimSpace(b.Rack + "  " + facts.EndpointsText(b))

	// While kstate has no controller state, it can't tell how many partitions a running broker leads.
	if f.Unaware() && b.State == model.BrokerRunning {
		return choice{value: itoa(b.ID), note: span{faint, "running  " + location}}
	}

	note := span{
		Style: cmp.Or(panes.BrokerStyle(b), faint),
		Text:  b.StateText() + ", leads " + itoa(b.Leads) + "  " + location,
	}
	return choice{value: itoa(b.ID), note: note}
}

// offerScopes is a choiceSource for the scope of an election: the brokers, then the topics. It yields nothing if the
// text names a partition.
func offerScopes(f *model.Frame, typed string) iter.Seq[choice] {
	return func(yield func(choice) bool) {
		if words.HasPartition(subjectNamed(f.Cluster(), typed)) {
			return
		}

		for c := range offerBrokers(anyBroker)(f, "") {
			c.value = "broker " + c.value
			if containsAllWords(c.value, typed) && !yield(c) {
				return
			}
		}
		offerTopics(f, typed)(yield)
	}
}
