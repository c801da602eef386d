package triage

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/frame"
)

// A problem is one entry in a log summary. The history keeps a separate tally for each broker, run
// and peer. A problem merges the tallies that share a problemKey, so that an outage that affects
// many brokers is reported once.
type problem struct {
	problemKey
	subjects
	connectionClues

	lines           int
	firstAt, lastAt int64
	since           string // for unfinished work, shown instead of the line count and times

	example  quotation
	evidence string // the reason for the latest tally's status
	effects  []*tally

	fatal   bool // the problem or one of its effects made a broker exit
	current bool // the problem itself is current, not just its aftermath (see isCurrent)
}

type problemKey struct {
	kind        *problemKind
	status      status
	exception   string
	toOwnBroker bool // see tally.isToOwnBroker
}

// problemsOf merges the root causes into problems and adds the unfinished work. It returns the
// problems in the order of the summary.
func (a *analysis) problemsOf(causes []*tally) []*problem {
	var problems problemSet
	for _, t := range causes {
		if t.lines > 0 { // carryOver may have moved all its lines to a later tally
			a.addCause(&problems, t)
		}
	}
	for _, p := range problems.list {
		p.sort()
	}

	var offline []model.TopicPartition
	if p := problems.byKey[problemKey{kind: offlinePartition, status: needsAction}]; p != nil {
		offline = p.partitions
	}
	list := append(problems.list, a.unfinishedWork(offline)...)
	slices.SortStableFunc(list, compareProblems)
	return list
}

// addCause determines the status of a root cause and adds it to problems.
func (a *analysis) addCause(problems *problemSet, t *tally) {
	for tp := range t.partitions {
		a.resolveIfEnded(t, tp)
	}
	status, evidence := a.statusOf(t)

	// A problem from before the requested time range is reported only if it still needs action.
	// Lost records are left out too, because they would need action forever.
	if t.lastAt < a.from && (status != needsAction || t.kind.losesRecords) {
		return
	}

	// If the problem is over for some of its partitions, report those separately.
	remaining := t
	if status != earlier && len(t.resolved) > 0 && a.recurrenceEvidence(t) == "" {
		if over := t.restrictedTo(t.resolved); over.lastAt >= a.from {
			problems.addTally(over, earlier, string(t.kind.end.perPartition))
		}
		remaining = t.restrictedTo(t.partitions)
	}

	p := problems.addTally(remaining, status, evidence)
	p.effects = append(p.effects, a.effects[t]...)
	p.fatal = p.fatal || a.isFatal(t)
	p.current = p.current || a.isCurrent(t)
}

// isCurrent reports whether t itself is recent, rather than only its consequences. It isn't if the
// broker has completed a later start, or if it is a loss of records that happened long ago.
func (a *analysis) isCurrent(t *tally) bool {
	isOldLoss := t.kind.losesRecords && a.uptimeSince(t) > t.kind.longestPause()
	return a.restartTimeAfter(t.run) == never && !isOldLoss
}

// A problemSet collects one problem for each key. Its zero value is ready to use.
type problemSet struct {
	list  []*problem // in order of creation
	byKey map[problemKey]*problem
}

// ensure returns the problem with the given key. If there is none, it adds one that began at firstAt.
func (set *problemSet) ensure(key problemKey, firstAt int64) *problem {
	if p := set.byKey[key]; p != nil {
		return p
	}
	if set.byKey == nil {
		set.byKey = map[problemKey]*problem{}
	}
	p := &problem{problemKey: key, firstAt: firstAt}
	set.byKey[key] = p
	set.list = append(set.list, p)
	return p
}

// addTally merges t into the problem to which it belongs, and returns that problem.
func (set *problemSet) addTally(t *tally, status status, evidence string) *problem {
	key := problemKey{kind: t.kind, status: status}
	if status != earlier { // an earlier problem gets one line, which wouldn't show these differences
		key.exception = t.exception
		key.toOwnBroker = t.isToOwnBroker()
	}

	p := set.ensure(key, t.firstAt)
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
	return p
}

// compareProblems orders problems from the most to the least important. Equally bad problems that
// need action keep their order, because the oldest may be the cause of the others. Among the rest,
// the newest matters most.
func compareProblems(a, b *problem) int {
	if a.status != b.status {
		return cmp.Compare(a.status, b.status)
	}

	worstFirst := cmp.Compare(a.rank(), b.rank())
	newestFirst := cmp.Compare(b.lastAt, a.lastAt)
	switch a.status {
	case needsAction:
		currentFirst := finding.TrueLast(!a.current, !b.current)
		return cmp.Or(currentFirst, worstFirst)
	case maybeOver, unfinished:
		return cmp.Or(worstFirst, newestFirst)
	default:
		transientLast := finding.TrueLast(a.kind.course == transient, b.kind.course == transient)
		return cmp.Or(transientLast, newestFirst)
	}
}

// rank returns a number that is lower for a worse problem. A fatal one outranks every severity.
func (p *problem) rank() int {
	if p.fatal {
		return severityRank(finding.SeverityError) - 1
	}
	return severityRank(p.kind.severity)
}

func severityRank(s finding.Severity) int {
	worstFirst := []finding.Severity{finding.SeverityError, finding.SeverityWarning, finding.SeverityInfo}
	return slices.Index(worstFirst, s)
}

// entry formats p for the summary. An earlier problem gets a single line, and the others get details.
func (p *problem) entry(extent Extent) frame.SummaryEntry {
	headline := fmt.Sprintf("%s (%s)", p.fill(p.kind.title), p.timesText(extent))
	switch p.status {
	case earlier:
		return frame.SummaryEntry{Severity: finding.SeverityInfo, Text: headline + ": " + p.evidence}
	case maybeOver:
		return frame.SummaryEntry{Severity: finding.SeverityWarning, Text: headline, Details: p.detailLines()}
	}
	return frame.SummaryEntry{Severity: p.kind.severity, Text: headline, Details: p.detailLines()}
}

// timesText says how often and when p was logged, as in "3 times, 14:00:01 to 14:00:09".
func (p *problem) timesText(extent Extent) string {
	if p.since != "" {
		return p.since
	}

	count := text.Plural(p.lines, "time")
	first := extent.Clock(p.firstAt)
	last := extent.Clock(p.lastAt)
	if first == last {
		return count + ", at " + first
	}
	return count + ", " + first + " to " + last
}

// detailLines returns the labelled lines that give p's cause, effects, status and next step.
func (p *problem) detailLines() []string {
	kind := p.kind
	var cause, next string
	if kind.tailorAdvice != nil {
		cause, next = kind.tailorAdvice(p)
	}
	cause = p.fill(cmp.Or(cause, kind.cause))
	next = p.fill(cmp.Or(next, kind.next))

	lines := appendDetail(nil, "Cause", cause)
	if kind.quoted {
		lines = appendDetail(lines, "Kafka logged", p.example.text)
	}
	lines = appendDetail(lines, "Effects", listEffects(p.effects))
	lines = appendDetail(lines, "Status", p.evidence)

	switch {
	case p.status != maybeOver:
		return appendDetail(lines, "Next", next)
	case kind.course == transient:
		return appendDetail(lines, "It usually ends by itself. If it persists", next)
	}
	return appendDetail(lines, "Next", "kstate audit shows whether it is over. If not, "+next)
}

// appendDetail appends a labelled line unless detail is empty. It adds no full stop, which users would
// copy along with a command.
func appendDetail(lines []string, label, detail string) []string {
	if detail == "" {
		return lines
	}
	return append(lines, label+": "+detail)
}

// titlesOf returns one title for each kind of problem in tallies, in order of first appearance.
func titlesOf(tallies []*tally) (titles []string) {
	var kinds []*problemKind
	byKind := map[*problemKind]*subjects{}
	for _, t := range tallies {
		if byKind[t.kind] == nil {
			byKind[t.kind] = &subjects{}
			kinds = append(kinds, t.kind)
		}
		byKind[t.kind].add(t.subjects())
	}

	for _, kind := range kinds {
		s := byKind[kind]
		s.sort()
		titles = append(titles, s.fill(kind.title))
	}
	return titles
}

// listEffects returns the titles of the first effects. A title may end in a list such as "brokers 0 and 2",
// so a semicolon sets off the count of the others.
func listEffects(effects []*tally) string {
	titles := titlesOf(effects)
	if omitted := len(titles) - namesShown; omitted > 0 {
		titles = append(titles[:namesShown], fmt.Sprintf("and %d more", omitted))
	}
	return strings.Join(titles, "; ")
}
