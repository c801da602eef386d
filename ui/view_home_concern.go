package ui

import (
	"sort"
	"strings"
	"time"

	"kstate/internal/term"
	"kstate/model"
)

// concernBlock makes the lines of a concern.
type concernBlock struct {
	*model.Concern
	frame    *model.Frame
	w        int
	margin   string
	whole    bool // it may take several rows
	selected bool
	focused  bool // the keys are about it
	folded   bool // its effects have no rows of their own
}

var severitySigns = map[model.Severity]span{
	model.SeverityError: {bad, term.Bad.Sign() + " "}, model.SeverityWarning: {warn, term.Warn.Sign() + " "}, model.SeverityInfo: {faint, term.Faint.Sign() + " "},
}

func (b *concernBlock) head() []line {
	millis := b.frame.Now - b.Since
	if isStale(b.frame) {
		millis = b.frame.Connection.Since - b.Since
	}
	age := ageText(millis)
	if b.Earlier && millis < time.Minute.Milliseconds() { // that would mostly count the seconds since kstate began to look
		age = ""
	} else if b.Earlier {
		age = ">" + age
	}
	text, sign, w := b.Text, severitySigns[b.Severity], b.w-len(" >47h59m")
	sign.text = " " + b.margin + sign.text
	if b.folded && b.Effects != nil {
		text = b.Headline + " ▸ " + b.Effects[0].Headline
	}
	if b.Partitions != nil && b.Count > 1 && width(text) > w-width(sign.text) && !b.selected {
		text = b.Headline + topicsText(b.Partitions)
	}
	if room := w - width(sign.text); !b.whole && width(text) > room {
		text = cutRight(text, room-1) + ellipsis
	}
	lines := wrap(line{sign, {plain, text}}, w, width(sign.text))
	lines[0] = append(lines[0], span{faint, strings.Repeat(" ", max(1, b.w-width(lines[0].text())-len(age))) + age})
	return lines
}

// details are the cause of the first finding, and the best remedy.
func (b *concernBlock) details() []line {
	margin := span{plain, b.margin + "   "}
	var out []line
	if b.First != "" {
		out = wrap(line{margin, {faint, b.First}}, b.w, len(margin.text))
	}
	if seen := lastSeen(b.frame, brokerIn(b.About)); seen != "" && len(b.Others) <= 1 {
		out = append(out, wrap(line{margin, {faint, "it " + seen}}, b.w, len(margin.text))...)
	}
	l := line{margin, {keyName, "w "}, {faint, "details"}}
	switch {
	case len(b.Fix) > 0:
		x := &b.Fix[0]
		l = line{margin, {keyName, "f "}, {strong, fixTitle(&x.Remedy) + "  "}, fixCost(x, b.Concern)}
	case b.frame.Attention.Trying:
		l = line{margin, {faint, "testing fixes …"}}
	}
	if !b.focused && len(b.Fix) == 0 {
		return out
	}
	if !b.focused {
		l[1] = span{faint, "fix: "}
	}
	return append(out, wrap(l, b.w, len(margin.text)+2)...)
}

// topicsText says in which topics some sorted partitions are: one by its name, several by their number.
func topicsText(list []model.TopicPartition) string {
	const counted = 1000 // topics; a frame has no time for more
	first, topics := list[0].Topic, 0
	for ; len(list) > 0; topics++ {
		if topics == counted {
			return ", in over " + model.Plural(counted, "topic")
		}
		list = list[sort.Search(len(list), func(i int) bool { return list[i].Topic != list[0].Topic }):]
	}
	if topics == 1 {
		return ", in " + first
	}
	return ", in " + model.Plural(topics, "topic")
}
