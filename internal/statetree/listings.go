package statetree

import (
	"cmp"
	"strings"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/history"
)

// A listing implements Children for a field that is a list, such as the event queue. It has only
// the entries included in the frame, keyed by their position from 0.
type listing struct {
	total   Datum // describes the whole list, as the value of the field's row
	listed  int   // the number of entries that have a row
	omitted int   // the number of further entries, which the frame doesn't include
	entry   func(i int) listEntry
}

// A listEntry holds the texts of one row of a listing.
type listEntry struct {
	name, value string
}

func (l listing) Len() int            { return l.listed }
func (l listing) Has(key string) bool { return int(parseNumber(key)) < l.listed }

func (l listing) Next(key string, d Direction) string {
	last := l.listed - 1
	var next int
	switch {
	case key == noKey && d == Up:
		next = last
	case key == noKey:
		next = 0
	case d == Up:
		next = min(int(parseNumber(key))-1, last) // the key may lie beyond the end of the list
	default:
		next = int(parseNumber(key)) + 1
	}

	if next < 0 || next > last {
		return noKey
	}
	return text.Itoa(next)
}

// entry returns the texts of an entryRow, which must exist.
func (m *moment) entry(id ID) listEntry {
	position := int(parseNumber(id.key()))
	return id.field().list(m).entry(position)
}

// listEvents lists the events that are queued behind the current one.
func listEvents(m *moment) listing {
	return listing{
		total:   numberOf(m.recorded.QueueLen),
		listed:  len(m.recorded.Queue),
		omitted: m.recorded.QueueLen - len(m.recorded.Queue),
		entry:   func(i int) listEntry { return listEntry{name: m.recorded.Queue[i].Event.String()} },
	}
}

// listBatch lists the requests that have been batched but not yet sent.
func listBatch(m *moment) listing {
	batch := cmp.Or(m.recorded.Open, &model.OpenRequests{})
	if batch.Total == history.NotKept {
		return listing{total: unknown}
	}
	return listing{
		total:   numberOf(batch.Total),
		listed:  len(batch.Entries),
		omitted: batch.Total - len(batch.Entries),
		entry:   func(i int) listEntry { return batchEntry(batch.Entries[i]) },
	}
}

func batchEntry(e model.BatchEntry) listEntry {
	name := e.Kind.String()
	if e.Kind != model.UpdateMetadataKind { // all brokers receive the same UpdateMetadata
		name += " to " + text.Itoa(e.Broker)
	}
	return listEntry{name: name, value: e.Text}
}

// listChannels lists each broker's request queue. The total counts the requests in all of them.
func listChannels(m *moment) listing {
	pending := 0
	for _, c := range m.recorded.Channels {
		pending += c.Depth
	}
	return listing{
		total:  numberOf(pending),
		listed: len(m.recorded.Channels),
		entry:  func(i int) listEntry { return channelEntry(m.recorded.Channels[i]) },
	}
}

func channelEntry(c model.Channel) listEntry {
	value := text.Itoa(c.Depth)
	if c.Depth != 0 {
		value += ", first " + c.Head
	}
	return listEntry{name: "to broker " + text.Itoa(c.Broker), value: value}
}

func listSettings(m *moment) listing {
	if m.details == nil {
		return listing{total: unknown}
	}
	settings := m.details.Settings
	return listing{
		total:  textOf(text.Plural(len(settings), "setting")),
		listed: len(settings),
		entry: func(i int) listEntry {
			name, value, _ := strings.Cut(settings[i], "=")
			return listEntry{name: name, value: value}
		},
	}
}

func listWatches(m *moment) listing {
	if m.details == nil {
		return listing{total: unknown}
	}
	groups := m.details.Watches
	return listing{
		total:  textOf(text.Plural(len(groups), "kind")),
		listed: len(groups),
		entry:  func(i int) listEntry { return watchEntry(groups[i]) },
	}
}

func watchEntry(g model.WatchGroup) listEntry {
	name := g.Path
	if g.Child {
		name = "children of " + name
	}
	if g.Count > 1 {
		name += " x " + text.Itoa(g.Count)
	}
	return listEntry{name: name, value: g.Events}
}
