package triage

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"kstate/internal/logs/kafkalog"
	"kstate/model"
)

// An Extent is the time range that a summary covers, in Unix milliseconds.
type Extent struct{ From, To int64 }

// Clock formats a timestamp for display, omitting the date if the extent lies within a single day.
func (e Extent) Clock(at int64) string {
	day := func(ms int64) string { return time.UnixMilli(ms).Format(time.DateOnly) }
	if day(e.From) == day(e.To) {
		return time.UnixMilli(at).Format(time.TimeOnly)
	}
	return time.UnixMilli(at).Format(time.DateTime)
}

// Coverage describes the time range, brokers and loggers that the logs cover, and any known gaps.
type Coverage struct {
	Extent
	Ends         map[kafkalog.Writer]kafkalog.LogEnd
	StateChanges bool     // the logs include lines from state.change.logger
	Controller   bool     // the logs include lines from controller.log
	Damaged      bool     // part of the logs couldn't be read
	NotGiven     []string // rotated files that weren't read (see kafkalog.Log.NotGiven)
}

// The headings of a summary.
const (
	nowHeading     = "Now:"
	earlierHeading = "Earlier:"
)

var statusHeadings = [...]string{needsAction: "To act on:", maybeOver: "Not known to be over when the log ends:", unfinished: "Unfinished work:"}

// A summary holds the conclusions drawn from the logs, before they are formatted for display.
type summary struct {
	Coverage
	endings  []ending
	problems [earlier + 1][]*problem // by status

	unexplained, unexplainedEarlier unexplained
	harmlessLines                   int
}

// Summary returns the conclusions drawn from all the lines read. The current state comes first,
// followed by earlier problems.
func (r *Reader) Summary(c Coverage) []model.SummaryEntry {
	j := &analysis{history: r.history, extent: c.Extent, logEnds: c.Ends,
		effects: map[*tally][]*tally{}, stoppedBy: map[*run]*problemKind{}, inStreak: map[*run]bool{}}
	for writer, end := range c.Ends { // its last line need not have mattered, nor any other
		b := j.ensureBroker(writer)
		if end.At <= c.To {
			b.detectMissingStart(end.At)
		}
	}
	brokers := slices.SortedFunc(maps.Values(j.brokers), func(a, b *broker) int {
		return cmp.Or(cmp.Compare(a.Broker, b.Broker), cmp.Compare(a.Log, b.Log))
	})
	s := &summary{Coverage: c, harmlessLines: j.harmlessLines}
	for _, b := range brokers {
		j.summarizeLaterRuns(b)
	}
	causes := j.linkCauses()
	for _, b := range brokers {
		j.markStreak(b)
		causes = append(causes, j.findLoops(b)...)
		s.addUnexplained(j, b)
	}
	for _, p := range j.problemsOf(causes) {
		s.problems[p.status] = append(s.problems[p.status], p)
	}
	s.endings = j.endings(brokers)
	return slices.Concat([]model.SummaryEntry{s.verdict()}, s.now(), s.earlier(), s.leftovers())
}

// addUnexplained counts a line as earlier once the broker has finished a later start.
func (s *summary) addUnexplained(j *analysis, b *broker) {
	for _, r := range b.runs {
		switch {
		case r.unexplained.lines() == 0:
		case j.readyAfter(r) == 0:
			s.unexplained.add(r.unexplained)
		default:
			s.unexplainedEarlier.add(r.unexplained)
		}
	}
}

// verdict says "nothing to act on" only if each warning is known to be harmless or over, and no broker has failed.
func (s *summary) verdict() model.SummaryEntry {
	isOneLost := slices.ContainsFunc(s.endings, func(e ending) bool { return e.lost })
	var ifAlive string
	if slices.ContainsFunc(s.endings, func(e ending) bool { return e.mayHaveDied }) {
		ifAlive = ", unless a broker has died since"
	}
	work := s.unfinishedCounts()
	var text string
	switch {
	case len(s.problems[needsAction]) > 0:
		text = model.Plural(len(s.problems[needsAction]), "problem") + " to act on"
		if isOneLost {
			text = "the controller has lost a broker, and " + text
		}
	case isOneLost:
		text = "the controller has lost a broker"
	case len(s.endings) > 0 && s.endings[0].Severity != model.SeverityInfo:
		text = "a broker is not serving when its log ends"
	case len(s.problems[maybeOver]) > 0:
		text = model.Plural(len(s.problems[maybeOver]), "problem") + " not known to be over"
	case s.unexplained.lines() > 0:
		text = "no known problem, but kstate cannot explain " + model.Plural(s.unexplained.lines(), "line")
	case s.Damaged:
		text = "no known problem, but a part could not be read"
	case s.unexplainedEarlier.lines() > 0:
		text = "no known problem" + ifAlive + ", but kstate cannot explain " + model.Plural(s.unexplainedEarlier.lines(), "line") + " before the last start"
	case work == "":
		text = "nothing to act on" + ifAlive
	}
	if text != "" && work != "" {
		text += "; "
	}
	text += work
	from := time.UnixMilli(s.From).Format(time.DateTime)
	return model.SummaryEntry{Text: fmt.Sprintf("Summary of %s to %s: %s.", from, s.Clock(s.To), text)}
}

// unfinishedCounts is of the work that is no problem to act on. It is empty if there is none.
func (s *summary) unfinishedCounts() string {
	var deletions, moves int
	for _, p := range s.problems[unfinished] {
		deletions += len(p.topics)
		moves += len(p.partitions)
	}
	var counts []string
	if deletions > 0 {
		counts = append(counts, model.Plural(deletions, "unfinished deletion"))
	}
	if moves > 0 {
		counts = append(counts, model.Plural(moves, "unfinished reassignment"))
	}
	return strings.Join(counts, " and ")
}

func (s *summary) now() []model.SummaryEntry {
	entries := append([]model.SummaryEntry{{Text: nowHeading}}, endingEntries(s.endings)...)
	for status, heading := range statusHeadings {
		if len(s.problems[status]) > 0 {
			entries = append(entries, model.SummaryEntry{Text: heading})
		}
		for _, p := range s.problems[status] {
			entries = append(entries, p.entry(s.Extent))
		}
	}
	if s.unexplained.lines() == 0 {
		return entries
	}
	entries = append(entries, model.SummaryEntry{Text: "Not explained: " + s.unexplained.text(s.Extent)})
	if len(s.problems[needsAction]) == 0 {
		entries = append(entries, model.SummaryEntry{Text: "Next: read these lines in the log; kstate audit --ask-brokers shows whether the cluster has a problem now."})
	}
	return entries
}

func (s *summary) earlier() (entries []model.SummaryEntry) {
	for _, p := range s.problems[earlier] {
		entries = append(entries, p.entry(s.Extent))
	}
	if s.unexplainedEarlier.lines() > 0 {
		entries = append(entries, model.SummaryEntry{Severity: model.SeverityInfo, Text: "not explained: " + s.unexplainedEarlier.text(s.Extent)})
	}
	if entries == nil {
		return nil
	}
	entries = slices.Insert(entries, 0, model.SummaryEntry{Text: earlierHeading})
	if slices.ContainsFunc(s.problems[earlier], func(p *problem) bool { return p.kind.course == persistent }) {
		entries = append(entries, model.SummaryEntry{Text: "For the cause of an earlier problem, pass --to with a time just after it."})
	}
	return entries
}

func (u *unexplained) text(e Extent) string {
	var counts []string
	if u.errors > 0 {
		counts = append(counts, model.Plural(u.errors, "error"))
	}
	if u.warnings > 0 {
		counts = append(counts, model.Plural(u.warnings, "warning"))
	}
	return fmt.Sprintf("%s, such as at %s: %s", strings.Join(counts, " and "), e.Clock(u.at), u.example)
}

// leftovers count the harmless warnings, and say what the logs cannot show.
func (s *summary) leftovers() (entries []model.SummaryEntry) {
	if s.harmlessLines > 0 {
		entries = append(entries, model.SummaryEntry{Text: "Harmless: " + model.Plural(s.harmlessLines, "line") + " that healthy brokers log too."})
	}
	if s.NotGiven != nil {
		text := "Not read: " + model.FirstOf(s.NotGiven, namesShown, ", ") + ". Kafka has rolled the log, so a cause or recovery may be " +
			"in those files. Pass the directory or a pattern such as server.log*"
		entries = append(entries, model.SummaryEntry{Text: text})
	}
	var lacking []string
	if !slices.ContainsFunc(s.endings, func(e ending) bool { return e.phase != unknownPhase }) {
		lacking = append(lacking, "broker starts and stops (server.log and its rolled files)")
	}
	if !s.StateChanges {
		lacking = append(lacking, "elections, offline or refused partitions, and inherited reassignments (state-change.log)")
	}
	if !s.Controller {
		lacking = append(lacking, "deletions and reassignments (the controller's controller.log)")
	}
	if lacking != nil {
		entries = append(entries, model.SummaryEntry{Text: "Not in these logs: " + strings.Join(lacking, "; ") + "."})
	}
	return entries
}
