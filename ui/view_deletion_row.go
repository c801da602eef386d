package ui

import (
	"fmt"
	"kstate/model"
	"slices"
)

// stageWords name each stage while it is under way, and after it.
var stageWords = [...][2]string{
	isQueued:          {"queued", "queued"},
	removesPartitions: {"removing partitions", "partitions gone"},
	deletesReplicas:   {"deleting replicas", "replicas deleted"},
	removesZnodes:     {"removing znodes", "znodes removed"},
	isDeleted:         {"deleted", "deleted"},
	isRequested:       {"requested", "requested"},
	stageUnknown:      {"requested", "requested"},
}

func blockersText(b *model.Blockers) string {
	switch {
	case b == nil:
		return ""
	case b.Brokers == nil:
		return b.Other
	case b.Other == "":
		return brokersText(b.Brokers)
	}
	return brokersText(b.Brokers) + ", and " + b.Other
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

func fitDeletions(f *model.Frame, rows []deletion, w int) (c deletionColumns) {
	for i := range rows {
		x := &rows[i]
		c.topic, c.count = max(c.topic, min(width(x.topic), w/4)), max(c.count, width(countText(x)))
		c.stage, c.waits = max(c.stage, len(stageWords[x.stage][0])), max(c.waits, width(waitsText(x)))
		c.age, c.retries = max(c.age, len(deletionAge(f, x)), len("59s")), max(c.retries, len(retriesText(x)))
	}
	w -= width(" ► ") + c.topic + c.count + c.age + c.retries + 4*keyGap
	if w -= c.waits + keyGap; slices.ContainsFunc(rows, func(x deletion) bool { return x.waits != nil }) && w >= fixWidth {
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

func countText(x *deletion) string {
	deleted, all := x.progress()
	if !x.census.known {
		return fmt.Sprintf("? of %d", all)
	}
	return marked(fmt.Sprintf("%d of %d", deleted, all), x.inferred)
}

func waitsText(x *deletion) string {
	if x.waits == nil {
		return x.remark
	}
	return "waits for " + blockersText(x.waits)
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
	put(c.count, plain, countText(x))
	stage := span{plain, stageWords[x.stage][0]}
	if x.stage == isDeleted {
		stage.st = good
	}
	if put(c.stage, stage.st, stage.text); c.stage == 0 && waitsText(x) == "" {
		put(c.waits, stage.st, stage.text)
	} else {
		put(c.waits, warn, waitsText(x))
	}
	put(c.age, faint, deletionAge(f, x))
	put(c.retries, faint, retriesText(x))
	if c.fix && x.waits != nil {
		fix := fixLine(f, x.topic)
		if last := len(fix) - 1; fix != nil && fix[last].st == good && at+width(fix.text()) > a.w {
			fix = fix[:last] // good news can be left out, but not a warning
		}
		a.sub(at, 0, a.w, 1).putLine(0, fix)
	}
}

func retriesText(x *deletion) string {
	switch x.retries {
	case -1:
		return ""
	case 1:
		return "1 retry"
	}
	return itoa(x.retries) + " retries"
}

func deletionAge(f *model.Frame, x *deletion) string {
	if x.since == 0 {
		return ""
	}
	return ageText(f.Now - x.since)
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
	if fix := fixLine(f, x.topic); fix != nil && x.waits != nil {
		lines = append(lines, append(line{margin}, fix...))
	}
	if x.sets != nil {
		lines = append(lines, line{margin, {faint, "in " + model.FirstOf(x.sets, len(x.sets), ", ")}})
	}
	return lines
}
