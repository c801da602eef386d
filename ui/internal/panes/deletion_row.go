package panes

import (
	"fmt"
	"slices"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

// stageWords name each stage while it is under way, and after it.
var stageWords = [...][2]string{
	story.Queued:            {"queued", "queued"},
	story.RemovesPartitions: {"removing partitions", "partitions gone"},
	story.DeletesReplicas:   {"deleting replicas", "replicas deleted"},
	story.RemovesZnodes:     {"removing znodes", "znodes removed"},
	story.Deleted:           {"deleted", "deleted"},
	story.Requested:         {"requested", "requested"},
	story.Inherited:         {"inherited", "inherited"},
	story.LeftBehind:        {"request left behind", "request left behind"},
	story.StageUnknown:      {"requested", "requested"},
}

// DeletionColumns holds the column widths for a row of the deletion queue. If a column doesn't fit,
// its field has the zero value.
type DeletionColumns struct {
	topic, bar, count, stage, waits, age, retries int
	Fix                                           bool
}

const (
	barWidth = 10
	fixWidth = len("fix: start broker 10")
)

func FitDeletions(f *model.Frame, rows []story.Deletion, w int) (c DeletionColumns) {
	for i := range rows {
		x := &rows[i]
		c.topic, c.count = max(c.topic, canvas.Width(x.Topic)), max(c.count, canvas.Width(countText(x)))
		c.stage, c.waits = max(c.stage, len(stageWords[x.Stage][0])), max(c.waits, canvas.Width(waitsText(x)))
		c.age, c.retries = max(c.age, len(deletionAge(f, x)), len("59s")), max(c.retries, len(retriesText(x)))
	}
	room := w - canvas.Width(" ► ") - c.count - max(c.stage, c.waits) - 2*columnGap
	if c.topic+c.age+c.retries+2*columnGap > room && c.topic > w/4 { // the name matters more
		c.topic, c.age, c.retries = min(c.topic, max(room, w/4)), 0, 0
	}
	w -= canvas.Width(" ► ") + c.topic + c.count + c.age + c.retries + 4*columnGap
	w -= c.waits + columnGap
	if slices.ContainsFunc(rows, func(x story.Deletion) bool { return x.Waits != nil }) && w >= fixWidth {
		c.Fix, w = true, w-fixWidth
	}
	if w > barWidth+max(0, c.stage-c.waits) { // the stage can take the place of what it waits for
		c.bar, w = barWidth, w-barWidth-1
	}
	if w < c.stage { // what it waits for says more than its stage
		c.stage, c.waits = 0, max(c.stage, c.waits)
	}
	return c
}

func countText(x *story.Deletion) string {
	deleted, all := x.Progress()
	if x.Stage == story.LeftBehind {
		return ""
	}
	if x.Uncounted && all == 0 { // a failover has yet to give the replicas their states
		return "?"
	}
	if x.Uncounted || !x.Census.Known {
		return fmt.Sprintf("? of %d", all)
	}
	return words.Marked(fmt.Sprintf("%d of %d", deleted, all), x.Inferred)
}

func waitsText(x *story.Deletion) string {
	if x.Waits == nil {
		return ""
	}
	return "waiting for " + words.BlockersText(x.Waits)
}

func (c DeletionColumns) Draw(a area, f *model.Frame, x *story.Deletion, followed bool) {
	at := 1
	put := func(w int, st style, text string) {
		if w > 0 {
			a.PutIn(at, 0, w, st, text)
			at += w + columnGap
		}
	}
	if followed {
		a.Put(at, 0, heading, "►")
	}
	at += columnGap
	put(c.topic, strong, words.ShortName(f.Cluster(), x.Topic, c.topic))
	if deleted, all := x.Progress(); c.bar > 0 {
		a.Fill(at, 0, c.bar, faint, "▱")
		if x.Census.Known {
			a.Fill(at, 0, c.bar*deleted/max(all, 1), good, "▰")
		}
		at += c.bar + 1
	}
	put(c.count, plain, countText(x))
	stage := span{plain, stageWords[x.Stage][0]}
	if x.Stage == story.Deleted {
		stage.Style = good
	}
	put(c.stage, stage.Style, stage.Text)
	if c.stage == 0 && waitsText(x) == "" {
		put(c.waits, stage.Style, stage.Text)
	} else {
		put(c.waits, warn, waitsText(x))
	}
	put(c.age, faint, deletionAge(f, x))
	put(c.retries, faint, retriesText(x))
	if c.Fix && x.Waits != nil {
		fix := fixLine(f, x.Topic)
		if last := len(fix) - 1; fix != nil && fix[last].Style == faint && at+canvas.Width(fix.Text()) > a.W {
			fix = fix[:last] // a warning is never left out
		}
		a.Sub(at, 0, a.W, 1).PutLine(0, fix)
	}
}

// DrawNarrowDeletion draws a topic deletion on two rows, for use when the pane is too narrow to fit it on a
// single row. The first row has the topic name and replica count, and the second has the progress.
func DrawNarrowDeletion(first, second area, f *model.Frame, x *story.Deletion, followed bool) {
	room := first.W - canvas.Width(" ► ")
	count := canvas.Width(countText(x))
	DeletionColumns{topic: room - columnGap - count, count: count}.Draw(first, f, x, followed)
	progress := DeletionColumns{bar: barWidth, waits: room - barWidth - 1}
	if canvas.Width(waitsText(x)) > progress.waits { // what it waits for matters more
		progress = DeletionColumns{waits: room}
	}
	progress.Draw(second, f, x, false)
}

func retriesText(x *story.Deletion) string {
	switch x.Retries {
	case -1, 0: // unknown, or none
		return ""
	case 1:
		return "1 retry"
	}
	return itoa(x.Retries) + " retries"
}

func deletionAge(f *model.Frame, x *story.Deletion) string {
	if x.Since == 0 {
		return ""
	}
	return words.AgeText(f.Now - x.Since)
}

// fixLine does not say "no data loss": that is about the other topics.
func fixLine(f *model.Frame, topic string) line {
	x := facts.BestFix(f, topic)
	if x == nil {
		return nil
	}
	cost := FixCost(x, &model.Concern{})
	if cost.Style == good {
		cost = span{faint, "the topic will be deleted"}
	}
	return line{{faint, "fix: "}, {strong, words.FixTitle(&x.Remedy) + "  "}, cost}
}

// DeletionLines returns the detail lines for a deletion, most useful first.
func DeletionLines(f *model.Frame, x *story.Deletion) []line {
	margin := span{plain, "   "}
	at := int(x.Stage)
	if x.Stage == story.Requested {
		at = -1
	}
	var stages []line
	for s := range int(story.Deleted) {
		stages = append(stages, stageLine(stageWords[s], s, at))
	}
	lines := []line{joinStages(stages...)}
	if x.Stage == story.StageUnknown {
		lines[0] = line{margin, {faint, "Progress unknown: kstate missed some steps, and ZooKeeper doesn't show them"}}
	}
	if x.Stage == story.Inherited {
		lines[0] = line{margin, {warn, "Logs may already be gone. A new controller can't tell, so it starts over."}}
	}
	if x.Stage == story.LeftBehind {
		lines[0] = line{margin, {warn, "The topic's znodes are gone, but the brokers may still have its logs."}}
	}
	if fix := fixLine(f, x.Topic); fix != nil && x.Waits != nil {
		lines = append(lines, append(line{margin}, fix...))
	}
	return lines
}

// SetsLine names the controller's deletion sets that contain x's topic, such as topicsToBeDeleted.
func SetsLine(x *story.Deletion) line {
	names := model.FirstOf(x.Sets, len(x.Sets), ", ")
	return line{{plain, "   "}, {faint, words.Marked("in "+names, x.Inferred)}}
}

// WithIneligible appends the number of topics that are ineligible for deletion to the deletion
// queue's title text (count). If no topics are ineligible, it returns the text unchanged.
func WithIneligible(count string, f *model.Frame, all []story.Deletion) string {
	ineligible := 0
	for i := range all {
		if slices.Contains(all[i].Sets, model.IneligibleForDeletion) {
			ineligible++
		}
	}
	howMany := itoa(ineligible)
	switch {
	case ineligible == 0:
		return count
	case ineligible == len(all) && len(all) == 2:
		howMany = "both"
	case ineligible == len(all):
		howMany = "all"
	}
	return count + ", " + words.Marked(howMany+" ineligible", f.Mode.Beside())
}

// WithSets returns the title text for a deletion queue whose only entry is x. The text names each
// of the controller's deletion sets that contains x's topic, such as topicsToBeDeleted. To fit w
// columns, WithSets omits sets from the front, since those are the least informative. If there are
// no sets or none fits, it returns the default text (count).
func WithSets(count string, x *story.Deletion, w int) string {
	lead := "in "
	for i := range x.Sets {
		text := words.Marked(lead+model.FirstOf(x.Sets[i:], len(x.Sets), ", "), x.Inferred)
		if canvas.Width(text) <= w {
			return text
		}
		lead = canvas.Ellipsis + ", "
	}
	return count
}
