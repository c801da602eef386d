package ui

import (
	"fmt"
	"slices"
	"strings"

	"kstate/internal/query"
	"kstate/model"
)

// deletionList is the deletion queue, with one row for each topic. The Step view follows the selected one.
type deletionList struct {
	finder[string, deletionRow]
	following *following
}

type deletionRow struct {
	topic string
	frame *model.Frame
}

func (r deletionRow) stuck() bool {
	return foundAbout(r.frame.Attention, r.topic).Waits != nil || r.frame.View.TopicsIneligibleForDeletion.Has(r.topic)
}

var deletionRows = &rowKind[string, deletionRow]{
	noun: "topic",
	fields: query.Fields[deletionRow]{
		{Name: "topic", About: "its name", Text: func(r deletionRow) string { return r.topic }},
		{Name: "stuck", About: "something blocks its deletion", Flag: deletionRow.stuck},
	},
	source: func(f *model.Frame) rowSource[string] { return queueSource{&f.Cluster().TopicsToBeDeleted} },
	row:    func(f *model.Frame, topic string) deletionRow { return deletionRow{topic, f} },
	bad:    deletionRow.stuck,
}

// queueSource is the topics that are to be deleted.
type queueSource struct{ topics *model.TopicSet }

func (s queueSource) compare(a, b string) int        { return strings.Compare(a, b) }
func (s queueSource) has(k string) bool              { return s.topics.Has(k) }
func (s queueSource) first() (string, bool)          { return s.topics.After("") }
func (s queueSource) last() (string, bool)           { return s.topics.Last() }
func (s queueSource) after(k string) (string, bool)  { return s.topics.After(k) }
func (s queueSource) before(k string) (string, bool) { return s.topics.Before(k) }

func (l *deletionList) keys() []binding { return stepKeys() }

func (l *deletionList) chosen(f *model.Frame) model.Subject {
	if r, ok := l.current(f); ok {
		return topicSubject(r.topic)
	}
	return model.Subject{}
}

// bestFix is the first remedy for a topic, or nil.
func bestFix(f *model.Frame, topic string) *model.Fix {
	if c := fixesFor(f.Attention, topicSubject(topic)); c != nil {
		return &c.Fix[0]
	}
	return nil
}

// departed is the followed deletion if its topic is no longer in the queue.
func (l *deletionList) departed(f *model.Frame) (deletion, bool) {
	x, ok := l.following.deletion(f, l.following.topic())
	return x, ok && !f.Cluster().IsQueued(x.topic)
}

// deletionDetails is how many rows the followed topic has below its own, at most: its stages, its fix, and Kafka's sets.
const deletionDetails = 3

// height is what the queue needs for a title, its first topics, and some details of the followed one.
func (l *deletionList) height(f *model.Frame, topics, details int) int {
	n := f.Cluster().TopicsToBeDeleted.Len()
	if _, ok := l.departed(f); ok {
		n++
	}
	if _, ok := l.following.deletion(f, l.following.topic()); !ok {
		details = 0
	}
	return 1 + min(n, topics) + details
}

func (l *deletionList) draw(a area, f *model.Frame, focused bool) {
	now := f
	s, f := l.shown(f)
	n, followed := f.Cluster().TopicsToBeDeleted.Len(), l.following.topic()
	info := "empty"
	if n > 0 || l.query != "" {
		info = l.info(n)
	} else if f.View == nil {
		info = "not known yet"
	} else if _, ok := l.departed(now); ok {
		info = ""
	}
	a = a.title("Deletion queue", focused, info)
	if s.has(followed) && !focused {
		l.choose(followed)
	}
	var rows []deletion
	if x, ok := l.departed(now); ok {
		rows = append(rows, x)
	}
	details := max(0, min(deletionDetails, a.h-len(rows)-n))
	if focused || n > 1 {
		details = max(details, min(deletionDetails, (a.h-1)/2))
	}
	listed := len(rows)
	for _, topic := range l.rows(s, a.h-len(rows)-details) {
		if x, ok := l.following.deletion(now, topic); ok {
			rows = append(rows, x)
		}
	}
	columns := fitDeletions(rows, a.w)
	for i := range rows {
		x, c := &rows[i], columns
		c.fix = c.fix && (x.topic != followed || details < 2) // or it has a row of its own
		c.draw(a.sub(0, 0, a.w, 1), now, x, x.topic == followed)
		if i >= listed {
			l.offer(a.sub(0, 0, a.w, 1), x.topic, focused && x.topic == l.cursor)
		}
		if a = a.below(1); x.topic == followed {
			lines := deletionLines(now, x)
			lines = lines[:min(len(lines), details)]
			a.putLines(lines)
			a = a.below(len(lines))
		}
	}
	if len(rows) == 0 && l.query != "" {
		l.drawEmpty(a, "")
	}
}

// deletionColumns are the widths of a row of the queue. Those that are 0 or false don't fit.
type deletionColumns struct {
	topic, bar, count, stage, waits, age, retries int
	fix                                           bool
}

const (
	barWidth = 10
	fixWidth = len("fix: start broker 10")
)

func fitDeletions(rows []deletion, w int) (c deletionColumns) {
	for i := range rows {
		x := &rows[i]
		c.topic, c.count = max(c.topic, min(width(x.topic), w/4)), max(c.count, width(x.countText()))
		c.stage, c.waits = max(c.stage, len(stageWords[x.stage][0])), max(c.waits, width(x.waitsText()))
		c.age, c.retries = max(c.age, len(x.age), len("59s")), max(c.retries, len(x.retriesText()))
	}
	w -= width(" ► ") + c.topic + c.count + c.age + c.retries + 4*keyGap
	if w -= c.waits + keyGap; slices.ContainsFunc(rows, func(x deletion) bool { return x.waits != "" }) && w >= fixWidth {
		c.fix, w = true, w-fixWidth
	}
	if w > barWidth {
		c.bar, w = barWidth, w-barWidth-1
	}
	if w < c.stage { // what it waits for says more than its stage
		c.stage, c.waits = 0, max(c.stage, c.waits)
	}
	return c
}

func (x *deletion) countText() string {
	deleted, all := x.progress()
	if !x.census.known {
		return fmt.Sprintf("? of %d", all)
	}
	return marked(fmt.Sprintf("%d of %d", deleted, all), x.inferred)
}

func (x *deletion) waitsText() string {
	if x.waits == "" {
		return x.remark
	}
	return "waits for " + x.waits
}

func (c deletionColumns) draw(a area, f *model.Frame, x *deletion, followed bool) {
	at := 1
	put := func(w int, st style, text string) {
		if w > 0 {
			a.putIn(at, 0, w, st, text)
			at += w + keyGap
		}
	}
	if followed {
		a.put(at, 0, heading, "►")
	}
	at += keyGap
	put(c.topic, strong, shortMiddle(x.topic, c.topic))
	if deleted, all := x.progress(); c.bar > 0 {
		a.fill(at, 0, c.bar, faint, "▱")
		if x.census.known {
			a.fill(at, 0, c.bar*deleted/max(all, 1), good, "▰")
		}
		at += c.bar + 1
	}
	put(c.count, plain, x.countText())
	stage := span{plain, stageWords[x.stage][0]}
	if x.stage == isDeleted {
		stage.st = good
	}
	if put(c.stage, stage.st, stage.text); c.stage == 0 && x.waitsText() == "" {
		put(c.waits, stage.st, stage.text)
	} else {
		put(c.waits, warn, x.waitsText())
	}
	put(c.age, faint, x.age)
	put(c.retries, faint, x.retriesText())
	if c.fix && x.waits != "" {
		fix := fixLine(f, x.topic)
		if last := len(fix) - 1; fix != nil && fix[last].st == good && at+width(fix.text()) > a.w {
			fix = fix[:last] // good news can be left out, but not a warning
		}
		a.sub(at, 0, a.w, 1).putLine(0, fix)
	}
}

func (x *deletion) retriesText() string {
	switch x.retries {
	case -1:
		return ""
	case 1:
		return "1 retry"
	}
	return itoa(x.retries) + " retries"
}

func fixLine(f *model.Frame, topic string) line {
	if x := bestFix(f, topic); x != nil {
		return line{{faint, "fix: "}, {strong, x.Do + "  "}, fixCost(x, &model.Concern{})}
	}
	return nil
}

// deletionLines are the details of a deletion, the most useful first.
func deletionLines(f *model.Frame, x *deletion) []line {
	margin := span{plain, "   "}
	stages := line{margin}
	for s := range isDeleted {
		if s > 0 {
			stages = append(stages, span{border, " ─ "})
		}
		switch {
		case s < x.stage && x.stage != isRequested:
			stages = append(stages, span{good, "✓ "}, span{plain, stageWords[s][1]})
		case s == x.stage:
			stages = append(stages, span{warn, "● "}, span{strong, stageWords[s][0]})
		default:
			stages = append(stages, span{faint, "○ " + stageWords[s][1]})
		}
	}
	lines := []line{stages}
	if x.stage == stageUnknown {
		lines[0] = line{margin, {faint, "ZooKeeper does not show how far it is, and kstate has not seen its steps"}}
	}
	if fix := fixLine(f, x.topic); fix != nil && x.waits != "" {
		lines = append(lines, append(line{margin}, fix...))
	}
	if x.sets != nil {
		lines = append(lines, line{margin, {faint, "in " + model.FirstOf(x.sets, len(x.sets), ", ")}})
	}
	return lines
}
