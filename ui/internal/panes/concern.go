package panes

import (
	"slices"
	"sort"
	"strings"
	"time"

	"kstate/internal/util/term"
	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/words"
)

// A ConcernBlock lays out one entry of the "Needs attention" list as lines of text.
type ConcernBlock struct {
	*model.Concern
	Frame       *model.Frame
	TopicsTexts TopicsTexts
	W           int
	Margin      string
	Whole       bool // it may take several rows
	selected    bool
	Focused     bool // the keys are about it
	rows        int  // the most that its text may take; 0 for no limit
	Folded      bool // its effects have no rows of their own
}

var SeveritySigns = map[model.Severity]span{
	model.SeverityError: {bad, term.Bad.Sign() + " "}, model.SeverityWarning: {warn, term.Warn.Sign() + " "}, model.SeverityInfo: {faint, term.Faint.Sign() + " "},
}

func (b *ConcernBlock) Head() []line {
	millis := b.Frame.Now - b.Since
	if facts.IsStale(b.Frame) {
		millis = b.Frame.Connection.Since - b.Since
	}
	age := words.AgeText(millis)
	if b.Earlier && millis < time.Minute.Milliseconds() { // that would mostly count the seconds since kstate began to look
		age = ""
	} else if b.Earlier {
		age = ">" + age
	}
	text, sign, w := b.Text, SeveritySigns[b.Severity], b.W-len(" >47h59m")
	sign.Text = " " + b.Margin + sign.Text
	if b.Folded && b.Effects != nil {
		text = b.Headline + " ▸ " + b.Effects[0].Headline
	}
	if b.Partitions != nil && b.Count > 1 && canvas.Width(text) > w-canvas.Width(sign.Text) && !b.selected {
		text = b.Headline + b.TopicsTexts.of(b.Concern)
	}
	switch room := w - canvas.Width(sign.Text); {
	case b.Whole:
	case b.selected:
		text = words.FitNames(b.Frame.Cluster(), line{{plain, text}}, 3*room/2).Text()
	default:
		text = words.FitNames(b.Frame.Cluster(), line{{plain, text}}, room).Text()
		if canvas.Width(text) > room {
			text = canvas.CutRight(text, room-1) + canvas.Ellipsis
		}
	}
	lines := canvas.Wrap(line{sign, {plain, text}}, w, canvas.Width(sign.Text))
	if b.rows > 0 {
		lines = canvas.CutLines(lines, b.rows)
	}
	lines[0] = append(lines[0], span{faint, strings.Repeat(" ", max(1, b.W-canvas.Width(lines[0].Text())-len(age))) + age})
	return lines
}

// SelectedLines returns the expanded form of the selected entry. It shows the problem, its best fix
// and as many notes as paneHeight allows. The problem's text is truncated if necessary to leave
// room for the fix.
func (b *ConcernBlock) SelectedLines(paneHeight int) []line {
	const maxRows = 4 // unless the pane is tall
	b.selected = true
	fix := b.fix()
	example := b.note(b.First)
	seen := b.note(b.lastSeen())
	if b.Whole {
		return slices.Concat(b.Head(), example, seen, fix)
	}
	rows := min(paneHeight, max(maxRows, paneHeight/2))
	fix = canvas.CutLines(fix, rows-1)
	b.rows = rows - len(fix)
	head := b.Head()
	if len(head)+len(example)+len(fix) <= rows {
		head = append(head, example...)
	}
	if len(head)+len(seen)+len(fix) <= paneHeight/3 {
		head = append(head, seen...)
	}
	return append(head, fix...)
}

func (b *ConcernBlock) indent() span { return span{plain, b.Margin + "   "} }

func (b *ConcernBlock) note(text string) []line {
	if text == "" {
		return nil
	}
	return canvas.Wrap(line{b.indent(), {faint, text}}, b.W, len(b.indent().Text))
}

// lastSeen says where the broker was that the concern is about; empty if there is none.
func (b *ConcernBlock) lastSeen() string {
	if len(b.Others) > 1 {
		return ""
	}
	return words.LastSeen(facts.DepartureOf(b.Frame, words.BrokerIn(b.About)))
}

// fix is the best remedy, with its key.
func (b *ConcernBlock) fix() []line {
	l := line{b.indent()}
	switch {
	case len(b.Fix) > 0:
		label := span{keyName, "f "}
		if !b.Focused {
			label = span{faint, "fix: "}
		}
		best := &b.Fix[0]
		l = append(l, label, span{strong, words.FixTitle(&best.Remedy) + "  "}, FixCost(best, b.Concern))
	case !b.Focused:
		return nil
	case b.Frame.Attention.Trying:
		l = append(l, span{faint, "testing fixes …"})
	default:
		l = append(l, span{keyName, "w "}, span{faint, "details"})
	}
	return canvas.Wrap(l, b.W, len(b.indent().Text)+2)
}

// TopicsTexts caches the result of topicsText for each entry in the "Needs attention" list. It
// lasts for one redraw, during which an entry may be laid out several times.
type TopicsTexts map[*model.Concern]string

func (t TopicsTexts) of(c *model.Concern) string {
	if t[c] == "" {
		t[c] = topicsText(c.Partitions)
	}
	return t[c]
}

// topicsText says in which topics some sorted partitions are: one by its name, several by their number.
func topicsText(list []model.TopicPartition) string {
	const counted = 1000 // topics; a frame has no time for more
	first, topics := list[0].Topic, 0
	for ; len(list) > 0; topics++ {
		if topics == counted {
			return " in over " + model.Plural(counted, "topic")
		}
		list = list[sort.Search(len(list), func(i int) bool { return list[i].Topic != list[0].Topic }):]
	}
	if topics == 1 {
		return " in " + first
	}
	return " in " + model.Plural(topics, "topic")
}
