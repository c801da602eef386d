package triage

import (
	"cmp"
	"fmt"
	"slices"

	"kstate/internal/util/term"
	"kstate/model"
)

// A problem is one entry in a log summary. It merges similar occurrences (see tally), which are
// grouped by problemKey.
type problem struct {
	problemKey
	subjects
	connection
	lines           int
	firstAt, lastAt int64
	since           string // for unfinished work, shown instead of the line count and times
	example         quotation
	evidence        string // the reason for the latest tally's status
	effects         []*tally
	fatal           bool // the problem or one of its effects made a broker exit
	current         bool // the problem itself is current, not just its aftermath (see isCurrent)
}

type problemKey struct {
	kind      *problemKind
	status    status
	exception string
	toItself  bool // see tally.isToItself
}

// problemsOf has each problem once, in the order of a summary.
func (j *analysis) problemsOf(causes []*tally) (list []*problem) {
	byKey := map[problemKey]*problem{}
	add := func(t *tally, status status, evidence string) *problem {
		key := problemKey{t.kind, status, t.exception, t.isToItself()}
		if status == earlier {
			key = problemKey{kind: t.kind, status: status} // its one line would not show the difference
		}
		p := byKey[key]
		if p == nil {
			p = &problem{problemKey: key, firstAt: t.firstAt}
			byKey[key] = p
			list = append(list, p)
		}
		p.addTally(t, evidence)
		return p
	}
	for _, t := range causes {
		if t.lines == 0 { // see carryOver
			continue
		}
		for tp := range t.partitions {
			j.resolveIfEnded(t, tp)
		}
		status, evidence := j.status(t)
		if t.lastAt < j.from && (status != needsAction || t.kind.losesRecords) {
			continue
		}
		shown := t
		if status != earlier && len(t.resolved) > 0 && j.recurrence(t) == "" {
			if over := t.restrictedTo(t.resolved); over.lastAt >= j.from {
				add(over, earlier, string(t.kind.untilEach))
			}
			shown = t.restrictedTo(t.partitions)
		}
		p := add(shown, status, evidence)
		p.effects = append(p.effects, j.effects[t]...)
		p.fatal = p.fatal || j.isFatal(t)
		p.current = p.current || j.isCurrent(t)
	}
	for _, p := range list {
		p.sort()
	}
	offline := cmp.Or(byKey[problemKey{kind: offlinePartition, status: needsAction}], &problem{})
	list = append(list, j.unfinishedWork(offline.partitions)...)
	slices.SortStableFunc(list, compareProblems)
	return list
}

func (p *problem) addTally(t *tally, evidence string) {
	p.add(t.subjects())
	p.example.keepBetter(t.example)
	p.lines += t.lines
	p.unanswered += t.unanswered
	p.loopback = p.loopback || t.loopback
	p.firstAt = min(p.firstAt, t.firstAt)
	if t.lastAt >= p.lastAt {
		p.lastAt = t.lastAt
		p.evidence = evidence
	}
}

// isCurrent reports whether a problem is of the present by its time, and not only by what it has left behind.
func (j *analysis) isCurrent(t *tally) bool {
	isOldLoss := t.kind.losesRecords && j.quietAfter(t) > t.kind.longestPause()
	return j.readyAfter(t.run) == 0 && !isOldLoss
}

// compareProblems puts the worst first. Among those to act on, the oldest may be the cause of the others; of the rest,
// the newest matters most.
func compareProblems(a, b *problem) int {
	byStatus := cmp.Compare(a.status, b.status)
	newest := cmp.Compare(b.lastAt, a.lastAt)
	switch a.status {
	case needsAction:
		return cmp.Or(byStatus, term.TrueLast(!a.current, !b.current), cmp.Compare(a.rank(), b.rank()))
	case maybeOver, unfinished:
		return cmp.Or(byStatus, cmp.Compare(a.rank(), b.rank()), newest)
	}
	return cmp.Or(byStatus, term.TrueLast(a.kind.course == transient, b.kind.course == transient), newest)
}

// rank is lower for a worse problem.
func (p *problem) rank() int {
	if p.fatal {
		return -1
	}
	return severityRank(p.kind.severity)
}

func severityRank(s model.Severity) int {
	return slices.Index([]model.Severity{model.SeverityError, model.SeverityWarning, model.SeverityInfo}, s)
}

// entry gives a problem of the present its cause and its next step, and an earlier one a line.
func (p *problem) entry(extent Extent) model.SummaryEntry {
	kind := p.kind
	first := extent.Clock(p.firstAt)
	last := extent.Clock(p.lastAt)
	when := "at " + first
	if last != first {
		when = first + " to " + last
	}
	when = cmp.Or(p.since, model.Plural(p.lines, "time")+", "+when)
	headline := fmt.Sprintf("%s (%s)", p.fill(kind.title), when)
	if p.status == earlier {
		return model.SummaryEntry{Severity: model.SeverityInfo, Text: headline + ": " + p.evidence}
	}

	e := model.SummaryEntry{Severity: kind.severity, Text: headline}
	detail := func(label, text string) {
		if text != "" {
			e.Details = append(e.Details, label+": "+text) // no full stop, which would be copied with a command
		}
	}
	var cause, next string
	if kind.reword != nil {
		cause, next = kind.reword(p)
	}
	detail("Cause", p.fill(cmp.Or(cause, kind.cause)))
	if kind.quoted {
		detail("Kafka logged", p.example.text)
	}
	detail("Effects", model.FirstOf(titlesOf(p.effects), namesShown, "; "))
	detail("Status", p.evidence)
	next = p.fill(cmp.Or(next, kind.next))
	if p.status == maybeOver {
		e.Severity = model.SeverityWarning
	}
	switch {
	case p.status != maybeOver:
		detail("Next", next)
	case kind.course == transient:
		detail("It usually ends by itself. If it persists", next)
	default:
		detail("Next", "kstate audit --ask-brokers shows whether it is over. If not, "+next)
	}
	return e
}

// titlesOf has one title for each kind.
func titlesOf(tallies []*tally) (titles []string) {
	var kinds []*problemKind
	named := map[*problemKind]*subjects{}
	for _, t := range tallies {
		if named[t.kind] == nil {
			named[t.kind] = &subjects{}
			kinds = append(kinds, t.kind)
		}
		named[t.kind].add(t.subjects())
	}
	for _, kind := range kinds {
		named[kind].sort()
		titles = append(titles, named[kind].fill(kind.title))
	}
	return titles
}
