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

// The headings of a summary. They are entries without a severity.
const (
	nowHeading     = "Now:"
	earlierHeading = "Earlier:"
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
func (r *Reader) Summary(c Coverage) []model.SummaryEntry {
	a := &analysis{history: r.history, extent: c.Extent, logEnds: c.Ends, inCrashStreak: map[*run]bool{}}
	s := a.summarize(c)
	return slices.Concat([]model.SummaryEntry{s.verdict()}, s.nowSection(), s.earlierSection(), s.footnotes())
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

// verdict returns the first line of the summary. It says "nothing to act on" only if each warning is
// known to be harmless or over, no broker has failed, and no work is unfinished.
func (s *summary) verdict() model.SummaryEntry {
	var clauses []string
	if concern := s.mainConcern(); concern != "" {
		clauses = append(clauses, concern)
	}
	if work := s.unfinishedCounts(); work != "" {
		clauses = append(clauses, work)
	}
	if len(clauses) == 0 {
		clauses = append(clauses, "nothing to act on"+s.deathCaveat())
	}

	from := time.UnixMilli(s.From).Format(time.DateTime)
	text := fmt.Sprintf("Summary of %s to %s: %s.", from, s.Clock(s.To), strings.Join(clauses, "; "))
	return model.SummaryEntry{Text: text}
}

// mainConcern describes the most serious conclusion, or returns "" if there is no cause for concern.
func (s *summary) mainConcern() string {
	brokerLost := slices.ContainsFunc(s.brokerStates, func(e brokerState) bool { return e.lost })
	toActOn := len(s.problems[needsAction])

	switch {
	case brokerLost && toActOn > 0:
		return "the controller has lost a broker, and " + model.Plural(toActOn, "problem") + " to act on"
	case toActOn > 0:
		return model.Plural(toActOn, "problem") + " to act on"
	case brokerLost:
		return "the controller has lost a broker"
	case len(s.brokerStates) > 0 && s.brokerStates[0].Severity != model.SeverityInfo:
		return "a broker is not serving when its log ends"
	case len(s.problems[maybeOver]) > 0:
		return model.Plural(len(s.problems[maybeOver]), "problem") + " not known to be over"
	case s.unexplained.lines() > 0:
		return "no known problem, but kstate cannot explain " + model.Plural(s.unexplained.lines(), "line")
	case s.Damaged:
		return "no known problem, but a part could not be read"
	case s.unexplainedEarlier.lines() > 0:
		lines := model.Plural(s.unexplainedEarlier.lines(), "line")
		return "no known problem" + s.deathCaveat() + ", but kstate cannot explain " + lines + " before the last start"
	}
	return ""
}

// deathCaveat returns a suffix for a reassuring verdict if a broker's log ends without a shutdown.
func (s *summary) deathCaveat() string {
	if slices.ContainsFunc(s.brokerStates, func(e brokerState) bool { return e.mayHaveDied }) {
		return ", unless a broker has died since"
	}
	return ""
}

// unfinishedCounts counts the deletions and reassignments that are unfinished but need no action.
// It returns "" if there are none.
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

// nowSection lists the brokers' states, the problems that may not be over, and the unexplained lines.
func (s *summary) nowSection() []model.SummaryEntry {
	entries := []model.SummaryEntry{{Text: nowHeading}}
	entries = append(entries, brokerStateEntries(s.brokerStates)...)

	for status, heading := range statusHeadings {
		if len(s.problems[status]) > 0 {
			entries = append(entries, model.SummaryEntry{Text: heading})
		}
		for _, p := range s.problems[status] {
			entries = append(entries, p.entry(s.Extent))
		}
	}

	if s.unexplained.lines() > 0 {
		entries = append(entries, model.SummaryEntry{Text: "Not explained: " + s.unexplained.text(s.Extent)})
		if len(s.problems[needsAction]) == 0 {
			const next = "Next: read these lines in the log; kstate audit --ask-brokers shows whether the cluster has a problem now."
			entries = append(entries, model.SummaryEntry{Text: next})
		}
	}
	return entries
}

// earlierSection lists the problems that are over. It returns nil if it has nothing to list.
func (s *summary) earlierSection() []model.SummaryEntry {
	problems := s.problems[earlier]
	if len(problems) == 0 && s.unexplainedEarlier.lines() == 0 {
		return nil
	}

	entries := []model.SummaryEntry{{Text: earlierHeading}}
	for _, p := range problems {
		entries = append(entries, p.entry(s.Extent))
	}
	if s.unexplainedEarlier.lines() > 0 {
		text := "not explained: " + s.unexplainedEarlier.text(s.Extent)
		entries = append(entries, model.SummaryEntry{Severity: model.SeverityInfo, Text: text})
	}
	if slices.ContainsFunc(problems, func(p *problem) bool { return p.kind.course == persistent }) {
		entries = append(entries, model.SummaryEntry{Text: "For the cause of an earlier problem, pass --to with a time just after it."})
	}
	return entries
}

// text counts the unexplained lines and quotes one of them.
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

// footnotes counts the harmless warnings, and says what these logs can't show.
func (s *summary) footnotes() (entries []model.SummaryEntry) {
	if s.harmlessLines > 0 {
		text := "Harmless: " + model.Plural(s.harmlessLines, "line") + " that healthy brokers log too."
		entries = append(entries, model.SummaryEntry{Text: text})
	}
	if s.NotGiven != nil {
		text := "Not read: " + model.FirstOf(s.NotGiven, namesShown, ", ") +
			". Kafka has rolled the log, so a cause or recovery may be in those files. Pass the directory or a pattern such as server.log*"
		entries = append(entries, model.SummaryEntry{Text: text})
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
		entries = append(entries, model.SummaryEntry{Text: "Not in these logs: " + strings.Join(missing, "; ") + "."})
	}
	return entries
}
