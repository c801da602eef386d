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

// An offer yields the choices that match the typed text, most likely first.
type offer func(f *model.Frame, typed string) iter.Seq[choice]

// A picker is the list of suggestions below a form field, filtered as the operator types.
type picker struct {
	offer     offer
	separator string // of a field that is a list, whose last item is picked
	suggests  string // names the choices if any other text is valid too; then only the operator selects one

	typed   string   // for which the choices are
	choices []choice // nil until something matches
	at      int      // -1 while the text counts as it is
}

const (
	pickerRows = 8
	maxChoices = 500
)

// picking gives a field a list. Names can be long, so it gets the whole width.
func (x formField) picking(o offer) formField {
	x.picker, x.long = &picker{offer: o}, true
	return x
}

// pickingBrokers is picking for a list of ids.
func (x formField) pickingBrokers() formField {
	x.picker = &picker{offer: offerBrokers(anyBroker), separator: ","}
	return x
}

// split divides the text of a field into what stays, and what a choice replaces.
func (p *picker) split(in *input) (kept, last string) {
	text, at := in.value(), 0
	if p.separator != "" {
		at = strings.LastIndex(text, p.separator) + 1
	}
	return text[:at], strings.TrimSpace(text[at:])
}

// narrow follows the text, and not the frames: the list must not change under the operator's keys. An empty
// list is the exception, because a new controller may not have read the topics yet.
func (p *picker) narrow(f *model.Frame, in *input) {
	_, typed := p.split(in)
	if in.proposed {
		typed = ""
	}
	if p.choices != nil && typed == p.typed {
		return
	}
	p.typed = typed
	p.choices = nil
	for c := range p.offer(f, typed) {
		if len(p.choices) == maxChoices {
			break
		}
		p.choices = append(p.choices, c)
	}
	p.at = slices.IndexFunc(p.choices, func(c choice) bool { return c.value == typed })
	_, isID := model.ParseID(strings.TrimPrefix(typed, "broker ")) // 1 is not short for 10
	if p.at < 0 && typed != "" && len(p.choices) > 0 && !isID && p.suggests == "" {
		p.at = 0
	}
}

func (p *picker) move(by int) { p.at = min(max(p.at+by, 0), len(p.choices)-1) }

// accept puts the selected choice into the field.
func (p *picker) accept(in *input) {
	if p.at < 0 || p.choices[p.at].value == p.typed {
		return
	}
	kept, _ := p.split(in)
	if in.proposed {
		kept = ""
	}
	*in = newInput(kept + canvas.Clean(p.choices[p.at].value))
}

func (p *picker) draw(a area, v *model.View) {
	info := itoa(len(p.choices))
	switch len(p.choices) {
	case 0:
		info = "no matches"
	case maxChoices:
		info = "the first " + info + "; keep typing"
	}
	a = a.Title(cmp.Or(p.suggests, "Type to filter"), false, info)
	top := max(0, p.at-a.H+1)
	shown, names := p.choices[top:min(len(p.choices), top+a.H)], 0
	for _, c := range shown {
		names = max(names, canvas.Width(c.value))
	}
	if p.suggests != "" { // one long method must not cut the class of all others
		names = min(names, a.W*2/3)
	}
	for y, c := range shown {
		name := words.FitNames(v, line{{plain, c.value}}, a.W-1).Text()
		a.PutLine(y, line{{plain, " " + canvas.Pad(name, names+keyGap)}, c.note})
		onRow(a.Sub(0, y, a.W, 1), top+y == p.at, func() { p.at = top + y })
		if top+y == p.at {
			a.Select(y)
		}
	}
}

// hasWords tells whether each word that was typed is a part of the text.
func hasWords(text, typed string) bool {
	text = strings.ToLower(text)
	for word := range strings.FieldsSeq(strings.ToLower(typed)) {
		if !strings.Contains(text, word) {
			return false
		}
	}
	return true
}

func offerTopics(f *model.Frame, typed string) iter.Seq[choice] {
	of := func(name string) choice {
		t := topicRows.row(f, name)
		return choice{name, span{cmp.Or(panes.TopicStyle(t), faint), cmp.Or(t.Notes(), model.Plural(t.PartitionCount(), "partition"))}}
	}
	return func(yield func(choice) bool) {
		if f.Cluster().KnowsTopic(typed) && !yield(of(typed)) {
			return
		}
		for t := range facts.WorstFirst(f).All {
			if t.Name != typed && hasWords(t.Name, typed) && !yield(of(t.Name)) {
				return
			}
		}
	}
}

// offerPartitions takes a part of a topic's name, which may end in the number of a partition.
func offerPartitions(f *model.Frame, typed string) iter.Seq[choice] {
	named, err := model.ParseTopicPartition(typed)
	numbered := err == nil && !f.Cluster().KnowsTopic(typed)
	if numbered {
		typed = named.Topic
	}
	return func(yield func(choice) bool) {
		for topic := range offerTopics(f, typed) {
			for n, p := range f.View.Topic(topic.value).Partitions() {
				if numbered && n != named.Partition {
					continue
				}
				if !yield(choice{model.TP(topic.value, n).String(), span{faint, "on " + words.AssignmentText(*p.Assignment)}}) {
					return
				}
			}
		}
	}
}

func anyBroker(*model.BrokerStatus) bool { return true }

// offerBrokers finds those that fit by the beginning of their id, or by rack or address.
func offerBrokers(fits func(*model.BrokerStatus) bool) offer {
	return func(f *model.Frame, typed string) iter.Seq[choice] {
		_, isID := model.ParseID(typed)
		return func(yield func(choice) bool) {
			for i := range f.Brokers {
				b := facts.NewBrokerRow(f, &f.Brokers[i])
				_, hosts, _ := strings.Cut(facts.Endpoints(b), "://")
				place := strings.TrimSpace(b.Rack + "  " + facts.Endpoints(b))
				if !fits(b.BrokerStatus) || !strings.HasPrefix(itoa(b.ID), typed) && (isID || !hasWords(b.Rack+" "+hosts, typed)) {
					continue
				}
				note := span{cmp.Or(panes.BrokerStyle(b), faint), b.StateText() + ", leads " + itoa(b.Leads) + "  " + place}
				if f.Unaware() && b.State == model.BrokerRunning { // only the controller knows more
					note = span{faint, "running  " + place}
				}
				if !yield(choice{itoa(b.ID), note}) {
					return
				}
			}
		}
	}
}

// offerScopes has the topics and the brokers, and nothing for a text that names a partition.
func offerScopes(f *model.Frame, typed string) iter.Seq[choice] {
	return func(yield func(choice) bool) {
		if words.HasPartition(subjectNamed(f.Cluster(), typed)) {
			return
		}
		for c := range offerBrokers(anyBroker)(f, "") {
			c.value = "broker " + c.value
			if hasWords(c.value, typed) && !yield(c) {
				return
			}
		}
		offerTopics(f, typed)(yield)
	}
}
