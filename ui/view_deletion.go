package ui

import (
	"slices"
	"strings"

	"kstate/internal/query"
	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/panes"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

// deletionList is the view that lists the topics queued for deletion. Selecting a topic makes the
// Step view track that topic.
type deletionList struct {
	filteredList[string, deletionRow]
	following *story.Following
	detailed  bool // in the Step view, the followed topic's stages matter more than other topics, and Kafka's sets are named
}

type deletionRow struct {
	topic string
	frame *model.Frame
}

func (r deletionRow) stuck() bool {
	return story.FoundAbout(r.frame.Attention, r.topic).Waits != nil
}

var deletionRows = &rowKind[string, deletionRow]{
	noun: "topic",
	fields: query.Fields[deletionRow]{
		{Name: "topic", About: "topic name", Text: func(r deletionRow) string { return r.topic }},
		{Name: "stuck", About: "the deletion is blocked", Flag: deletionRow.stuck},
	},
	source: func(f *model.Frame) rowSource[string] { return queueSource{&f.Cluster().TopicsToBeDeleted} },
	row:    func(f *model.Frame, topic string) deletionRow { return deletionRow{topic, f} },
	bad:    deletionRow.stuck,
}

// A queueSource is a rowSource of the topics that are queued for deletion.
type queueSource struct{ topics *model.TopicSet }

func (s queueSource) Compare(a, b string) int        { return strings.Compare(a, b) }
func (s queueSource) Has(k string) bool              { return s.topics.Has(k) }
func (s queueSource) First() (string, bool)          { return s.topics.After("") }
func (s queueSource) Last() (string, bool)           { return s.topics.Last() }
func (s queueSource) After(k string) (string, bool)  { return s.topics.After(k) }
func (s queueSource) Before(k string) (string, bool) { return s.topics.Before(k) }

func (l *deletionList) keys() []binding {
	return append(stepKeys(debuggerKey),
		binding{Binding: bind("step through", "enter"), does: "follow the selected deletion in the Step view", footer: viewing, disabled: noRow, run: (*dashboard).followTopic})
}

// isBlockedDeletion reports whether a finding is about deletions that wait.
func isBlockedDeletion(f *model.Frame, c *model.Concern) bool {
	return c != nil && c.About.Kind == model.TopicSubject && story.FoundAbout(f.Attention, c.About.Topic).Waits != nil
}

// howToStep says how to step the rest of the followed deletion. It is empty unless that is blocked.
func (d *dashboard) howToStep() string {
	f := d.frame
	topic := d.following.Topic()
	fix := facts.BestFix(f, topic)
	switch {
	case f.Past != nil || fix == nil || story.FoundAbout(f.Attention, topic).Waits == nil:
		return ""
	case f.Attention.View != nil && !f.Attention.View.IsQueued(topic): // without its request, the fix is to cancel it
		return ""
	case len(fix.Act) > 0 && !slices.ContainsFunc(fix.Act, startsWork):
		return ""
	case f.Mode.Beside() || f.OnStandby():
		return "To keep stepping on a copy, press L, then f and s."
	case cannotAct(d, fix.Act) == "":
		return "To keep stepping, press f, then s."
	case d.pace.Held:
		return "To keep stepping, " + words.FixTitle(&fix.Remedy) + " now."
	}
	return "To keep stepping, press space, then " + words.FixTitle(&fix.Remedy) + "."
}

func (l *deletionList) chosen(f *model.Frame) model.Subject {
	if r, ok := l.current(f); ok {
		return words.TopicSubject(r.topic)
	}
	return model.Subject{}
}

// deletionDetails is how many rows the followed topic has below its own, at most: its stages, its fix, and Kafka's sets.
const deletionDetails = 3

// height is what the queue needs for a title, its first topics, and some details of the followed one.
func (l *deletionList) height(f *model.Frame, topics, details int) int {
	if _, ok := l.following.Deletion(f, l.following.Topic()); !ok {
		details = 0
	}
	return 1 + min(l.count(f), topics) + details
}

// count is how many rows it has for topics.
func (l *deletionList) count(f *model.Frame) int {
	return f.Cluster().TopicsToBeDeleted.Len() + len(l.following.Unqueued(f))
}

func (l *deletionList) draw(a area, f *model.Frame, focused bool) {
	now := f
	s, f := l.shown(f)
	n, followed := f.Cluster().TopicsToBeDeleted.Len(), l.following.Topic()
	rows := l.following.Unqueued(now)
	if s.Has(followed) && !focused {
		l.choose(followed)
	}

	room := a.H - 1
	details := max(0, min(deletionDetails, room-len(rows)-n))
	if focused || (n > 1 && l.detailed) {
		details = max(details, min(deletionDetails, (room-1)/2))
	}
	if a.W < narrowPane { // each deletion takes two rows
		room /= 2
		details = 0
	}
	listed := len(rows)
	for _, topic := range l.rows(s, max(0, room-len(rows)-details)) {
		if x, ok := l.following.Deletion(now, topic); ok {
			rows = append(rows, x)
		}
	}
	rows = rows[:min(len(rows), max(0, room))]
	hidden := 0
	if l.query == "" {
		hidden = listed + n - len(rows)
	}
	const title = "Deletion queue"
	info := l.titleInfo(f, len(rows), hidden)
	switch x, ok := l.following.Deletion(now, followed); {
	case hidden > 0 && !focused && a.W < narrowPane:
		info = itoa(hidden) + " more; press 4"
	case hidden > 0 && !focused && l.detailed:
		info += "; press 4 for all"
	case hidden > 0 && !focused:
		info += "; press 4 twice for all"
	case a.W < narrowPane, l.query != "", hidden > 0:
	case len(rows) > 1:
		info = panes.WithIneligible(info, f, rows)
	case ok && l.detailed && len(l.detailLines(now, &x)) > details:
		info = panes.WithSets(info, &x, a.W-canvas.Width("─ "+title+" ─  ─"))
	}
	a = a.Title(title, focused, info)

	columns := panes.FitDeletions(now, rows, a.W)
	for i := range rows {
		x := &rows[i]
		first := a.Take(1)
		c := columns
		c.Fix = c.Fix && (x.Topic != followed || details < 2) // or it has a row of its own
		if a.W < narrowPane {
			panes.DrawNarrowDeletion(first, a.Take(1), now, x, x.Topic == followed)
		} else {
			c.Draw(first, now, x, x.Topic == followed)
		}
		if i >= listed {
			l.offer(first, x.Topic, focused && x.Topic == l.cursor)
		}
		if x.Topic == followed {
			lines := l.detailLines(now, x)
			lines = lines[:min(len(lines), details)]
			a.Take(len(lines)).PutLines(lines)
		}
	}
	if len(rows) == 0 && l.query != "" {
		l.drawEmpty(a.Indented(), "")
	} else if len(rows)+hidden == 0 && f.View != nil {
		a.Put(1, 0, faint, emptyQueueText(f))
	}
}

// detailLines returns the rows below the followed topic, most useful first.
func (l *deletionList) detailLines(f *model.Frame, x *story.Deletion) []line {
	lines := panes.DeletionLines(f, x)
	if l.detailed && x.Sets != nil {
		lines = append(lines, panes.SetsLine(x))
	}
	return lines
}

func emptyQueueText(f *model.Frame) string {
	if a := f.Attention; a != nil && len(a.Deletions) > 0 && (f.At != nil || f.Unaware()) {
		return model.Plural(len(a.Deletions), "request") + " not read yet."
	}
	return "No topics are being deleted."
}

// titleInfo counts the queue. shown is how many deletions have a row, and hidden how many have none.
func (l *deletionList) titleInfo(f *model.Frame, shown, hidden int) string {
	switch n := f.Cluster().TopicsToBeDeleted.Len(); {
	case hidden > 0:
		return itoa(shown) + " of " + model.Plural(shown+hidden, "topic")
	case n > 0 && shown > n:
		return model.Plural(shown, "topic")
	case n > 0 || l.query != "":
		return l.info(n)
	case f.View == nil:
		return "not loaded yet"
	case shown == 0:
		return "empty"
	}
	return ""
}
