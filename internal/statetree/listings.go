package statetree

import (
	"cmp"
	"strings"

	"kstate/model"
)

// A listing implements Children for a field that is a list, such as the event queue. It has only
// the entries included in the frame, keyed by position.
type listing struct {
	total   Datum
	listed  int
	omitted int
	entry   func(i int) (name, value string)
}

func (l listing) Len() int            { return l.listed }
func (l listing) Has(key string) bool { return int(parseNumber(key)) < l.listed }

func (l listing) Next(key string, d Direction) string {
	i := int(parseNumber(key)) + int(d)
	switch {
	case d == Up && (key == "" || i >= l.listed):
		i = l.listed - 1
	case key == "":
		i = 0
	}
	if i < 0 || i >= l.listed {
		return ""
	}
	return itoa(i)
}

func listEvents(m *moment) listing {
	entry := func(i int) (string, string) { return m.Queue[i].Event.String(), "" }
	return listing{total: numberOf(m.QueueLen), listed: len(m.Queue), omitted: m.QueueLen - len(m.Queue), entry: entry}
}

func listBatch(m *moment) listing {
	open := cmp.Or(m.Open, &model.OpenRequests{})
	if open.Total == model.NotKept {
		return listing{total: unknown}
	}
	entry := func(i int) (string, string) {
		e := open.Entries[i]
		if e.Kind == model.UpdateMetadataKind { // all receivers get the same
			return e.Kind.String(), e.Text
		}
		return e.Kind.String() + " to " + itoa(e.Broker), e.Text
	}
	return listing{total: numberOf(open.Total), listed: len(open.Entries), omitted: open.Total - len(open.Entries), entry: entry}
}

func listChannels(m *moment) listing {
	unanswered := 0
	for _, c := range m.Channels {
		unanswered += c.Depth
	}
	entry := func(i int) (string, string) {
		c := m.Channels[i]
		if c.Depth == 0 {
			return "to broker " + itoa(c.Broker), "0"
		}
		return "to broker " + itoa(c.Broker), itoa(c.Depth) + ", first " + c.Head
	}
	return listing{total: numberOf(unanswered), listed: len(m.Channels), entry: entry}
}

func listSettings(m *moment) listing {
	if m.term == nil {
		return listing{total: unknown}
	}
	settings := m.term.Settings
	entry := func(i int) (string, string) {
		name, value, _ := strings.Cut(settings[i], "=")
		return name, value
	}
	return listing{total: textOf(model.Plural(len(settings), "setting")), listed: len(settings), entry: entry}
}

func listWatches(m *moment) listing {
	if m.term == nil {
		return listing{total: unknown}
	}
	groups := m.term.Watches
	entry := func(i int) (string, string) {
		g := groups[i]
		if g.Child {
			g.Path = "children of " + g.Path
		}
		if g.Count > 1 {
			g.Path += " x " + itoa(g.Count)
		}
		return g.Path, g.Events
	}
	return listing{total: textOf(model.Plural(len(groups), "kind")), listed: len(groups), entry: entry}
}

// entry takes an entryRow that exists.
func (m *moment) entry(id ID) (name, value string) {
	return id.field().list(m).entry(int(parseNumber(id.key())))
}
