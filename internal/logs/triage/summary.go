package triage

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"kstate/internal/logs/kafkalog"
	"kstate/internal/util/text"
	"kstate/model/finding"
	"kstate/model/frame"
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
	Ends             map[kafkalog.Writer]kafkalog.LogEnd
	StateChanges     bool     // the logs include lines from state.change.logger
	Controller       bool     // the logs include lines from controller.log
	Damaged          bool     // part of the logs couldn't be read
	OmittedRotations []string // rotated files that weren't read (see kafkalog.Log.OmittedRotations)
}

// The headings of a summary. They are entries without a severity.
const (
	nowHeading     = "Now:"
	earlierHeading = "Earlier:"
)

// The fixed sentences of a summary.
const (
	nextForUnexplained = "Next: read these lines in the log; kstate audit shows whether the cluster has a problem now."
	hintForEarlier     = "For the cause of an earlier problem, pass --to with a time just after it."
	harmlessFormat     = "Harmless: %s that healthy brokers log too."
	notReadFormat      = "Not read: %s. Kafka has rolled the log, so a cause or recovery may be in those files. Pass the directory or a pattern such as server.log*"
)

var statusHeadings = [...]string{
	needsAction: "To act on:",
	maybeOver:   "Not known to be over when the log ends:",
	unfinished:  "Unfinished work:",
}

// A summary holds the conclusions drawn from the logs, before they are formatted for display.
type summary struct {
	Coverage
	brokerStates []brokerState           // the state of each broker, the worst first
	problems     [earlier + 1][]*problem // indexed by status

	// The warnings and errors that are not part of any problem.
	unexplained        unexplained
	unexplainedEarlier unexplained // those after which the broker has completed a later start
	harmlessLines      int
}

// Summary returns the conclusions drawn from all the lines read. It begins with a one-line verdict,
// followed by the current state, the earlier problems, and notes on what the logs lack.
func (r *Reader) Summary(c Coverage) []frame.SummaryEntry {
	a := &analysis{history: r.history, extent: c.Extent, logEnds: c.Ends, inCrashStreak: map[*run]bool{}}
	s := a.summarize(c)
	return slices.Concat([]frame.SummaryEntry{s.verdict()}, s.nowSection(), s.earlierSection(), s.footnotes())
}

// summarize runs the steps of the analysis. Each depends on the results of those before it.
func (a *analysis) summarize(c Coverage) *summary {
	// The Reader sees only relevant lines, so it may have missed the last line of a log, or all of them.
	for writer, end := range c.Ends {
		b := a.ensureBroker(writer)
		if end.At <= c.To {
			b.detectMissingStart(end.At)
		}
	}

	brokers := slices.SortedFunc(maps.Values(a.brokers), func(x, y *broker) int {
		return cmp.Or(cmp.Compare(x.Broker, y.Broker), cmp.Compare(x.Log, y.Log))
	})
	for _, b := range brokers {
		a.summarizeLaterRuns(b)
	}

	s := &summary{Coverage: c, harmlessLines: a.harmlessLines}
	a.causeGraph = a.buildCauseGraph()
	causes := slices.Clone(a.rootCauses)
	for _, b := range brokers {
		for _, r := range a.unresolvedStreak(b) {
			a.inCrashStreak[r] = true
		}
		causes = append(causes, a.findLoops(b)...)
		s.addUnexplained(a, b)
	}

	for _, p := range a.problemsOf(causes) {
		s.problems[p.status] = append(s.problems[p.status], p)
	}
	s.brokerStates = a.brokerStates(brokers)
	return s
}

func (s *summary) addUnexplained(a *analysis, b *broker) {
	for _, r := range b.runs {
		if r.unexplained.lines() == 0 {
			continue
		}
		if a.restartTimeAfter(r) == never {
			s.unexplained.add(r.unexplained)
		} else {
			s.unexplainedEarlier.add(r.unexplained)
		}
	}
}

// nowSection lists the brokers' states, the problems that may not be over, and the unexplained lines.
func (s *summary) nowSection() []frame.SummaryEntry {
	entries := []frame.SummaryEntry{{Text: nowHeading}}
	entries = append(entries, brokerStateEntries(s.brokerStates)...)

	for status, heading := range statusHeadings {
		if len(s.problems[status]) > 0 {
			entries = append(entries, frame.SummaryEntry{Text: heading})
		}
		for _, p := range s.problems[status] {
			entries = append(entries, p.entry(s.Extent))
		}
	}

	if s.unexplained.lines() > 0 {
		entries = append(entries, frame.SummaryEntry{Text: "Not explained: " + s.unexplained.text(s.Extent)})
		if len(s.problems[needsAction]) == 0 {
			entries = append(entries, frame.SummaryEntry{Text: nextForUnexplained})
		}
	}
	return entries
}

// earlierSection lists the problems that are over. It returns nil if it has nothing to list.
func (s *summary) earlierSection() []frame.SummaryEntry {
	problems := s.problems[earlier]
	if len(problems) == 0 && s.unexplainedEarlier.lines() == 0 {
		return nil
	}

	entries := []frame.SummaryEntry{{Text: earlierHeading}}
	for _, p := range problems {
		entries = append(entries, p.entry(s.Extent))
	}
	if s.unexplainedEarlier.lines() > 0 {
		line := "not explained: " + s.unexplainedEarlier.text(s.Extent)
		entries = append(entries, frame.SummaryEntry{Severity: finding.SeverityInfo, Text: line})
	}
	if slices.ContainsFunc(problems, func(p *problem) bool { return p.kind.course == persistent }) {
		entries = append(entries, frame.SummaryEntry{Text: hintForEarlier})
	}
	return entries
}

// text counts the unexplained lines and quotes one of them.
func (u *unexplained) text(e Extent) string {
	var counts []string
	if u.errors > 0 {
		counts = append(counts, text.Plural(u.errors, "error"))
	}
	if u.warnings > 0 {
		counts = append(counts, text.Plural(u.warnings, "warning"))
	}
	return fmt.Sprintf("%s, such as at %s: %s", strings.Join(counts, " and "), e.Clock(u.at), u.example)
}

// footnotes counts the harmless warnings, and says what these logs can't show.
func (s *summary) footnotes() (entries []frame.SummaryEntry) {
	if s.harmlessLines > 0 {
		note := fmt.Sprintf(harmlessFormat, text.Plural(s.harmlessLines, "line"))
		entries = append(entries, frame.SummaryEntry{Text: note})
	}
	if s.OmittedRotations != nil {
		note := fmt.Sprintf(notReadFormat, text.FirstOf(s.OmittedRotations, namesShown, ", "))
		entries = append(entries, frame.SummaryEntry{Text: note})
	}

	var missing []string
	if !slices.ContainsFunc(s.brokerStates, func(e brokerState) bool { return e.phase != unknownPhase }) {
		missing = append(missing, "broker starts and stops (server.log and its rolled files)")
	}
	if !s.StateChanges {
		missing = append(missing, "elections, offline or refused partitions, and inherited reassignments (state-change.log)")
	}
	if !s.Controller {
		missing = append(missing, "deletions and reassignments (the controller's controller.log)")
	}
	if len(missing) > 0 {
		entries = append(entries, frame.SummaryEntry{Text: "Not in these logs: " + strings.Join(missing, "; ") + "."})
	}
	return entries
}
