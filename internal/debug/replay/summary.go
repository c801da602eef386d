package replay

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"kstate/internal/term"
	"kstate/model"
)

// problem is an entry of a summary: the tallies of one kind that stand the same way.
type problem struct {
	problemKey
	subjects
	connection
	lines       int
	first, last int64
	example     quotation
	evidence    string
	effects     []string
	fatal       bool // a broker has exited by it, or by one of its effects
	current     bool // a broker has logged it in its last run
}

type problemKey struct {
	kind      *problemKind
	status    status
	exception string
}

// How far apart a cause and its effect may be logged, in ms.
const (
	sameTime = 60_000
	aMoment  = 3_000 // if the effect comes first, and healthy brokers log it too
)

// explains tells whether another tally is an effect of this one.
func (t *tally) explains(other *tally) bool {
	switch {
	case t.kind.causes&other.kind.effectOf == 0 || t.kind == other.kind || t.writer != other.writer:
		return false
	case t.peer != unknown && other.peer != unknown && t.peer != other.peer && !t.sharesOwnCertificate(other):
		return false
	case t.dir != "" && other.dir != "" && t.dir != other.dir && !other.fatal:
		return false
	case t.kind.course == passes && other.fatal:
		return false
	case other.kind.course == passes && max(other.began, other.first) < t.first-aMoment: // routine, and before the fault
		return false
	case other.kind == uncleanStop && other.last < t.first: // it tells of the run before
		return false
	case other.kind.course == passes && other.firstRun > t.last: // routine, and of a new process
		return false
	case other.kind.every > 0: // if it outlives the cause, it has another one
		return other.began >= t.first-sameTime && other.last <= t.last+sameTime
	}
	return other.first >= t.first-sameTime && other.first <= t.last+sameTime
}

// sharesOwnCertificate tells whether one of two failed handshakes is a controller's with its own broker. The
// certificate that fails there is also the one that it shows to all others.
func (t *tally) sharesOwnCertificate(other *tally) bool {
	self := t.writer.Broker
	return other.kind.effectOf&failedHandshake != 0 && (t.peer == self || other.peer == self)
}

// causeOf is the tally from which another one follows, or else that one itself.
func (p *problemLog) causeOf(t *tally) *tally {
	for t.kind.effectOf != 0 { // the table has no cycles, see its test
		i := slices.IndexFunc(p.inOrder, func(cause *tally) bool { return cause.explains(t) })
		if i < 0 {
			break
		}
		t = p.inOrder[i]
	}
	return t
}

func (t *tally) subjects() subjects {
	s := subjects{partitions: slices.Collect(maps.Keys(t.partitions)), details: t.details}
	if t.writer.Broker != unknown {
		s.brokers = []int32{t.writer.Broker}
	}
	if t.peer != unknown {
		s.peers = []int32{t.peer}
	}
	if t.topic != "" {
		s.topics = []string{t.topic}
	}
	if t.dir != "" {
		s.dirs = []string{t.dir}
	}
	return s
}

func (s *subjects) add(other subjects) {
	s.brokers = append(s.brokers, other.brokers...)
	s.peers = append(s.peers, other.peers...)
	s.topics = append(s.topics, other.topics...)
	s.dirs = append(s.dirs, other.dirs...)
	s.partitions = append(s.partitions, other.partitions...)
	if s.details == nil {
		s.details = other.details
	}
}

func (s *subjects) sort() {
	s.brokers = slices.Compact(slices.Sorted(slices.Values(s.brokers)))
	s.peers = slices.Compact(slices.Sorted(slices.Values(s.peers)))
	s.topics = slices.Compact(slices.Sorted(slices.Values(s.topics)))
	s.dirs = slices.Compact(slices.Sorted(slices.Values(s.dirs)))
	s.partitions = slices.Compact(slices.SortedFunc(slices.Values(s.partitions), model.TopicPartition.Compare))
}

// distinctProblems has each problem once, worst first. Within a status, those from before a restart come last.
func (k *kafka) distinctProblems() []*problem {
	var list []*problem
	byKey, effects := map[problemKey]*problem{}, map[*tally][]*tally{}
	var causes []*tally
	for _, t := range k.problems.inOrder {
		if cause := k.problems.causeOf(t); cause != t {
			effects[cause] = append(effects[cause], t)
		} else if t.kind != uncleanStop || k.lifeOf(t).phase != loading || t.lines > 1 { // else the ending says it
			causes = append(causes, t)
		}
	}
	following := map[*problem][]*tally{}
	for _, t := range causes {
		stands, evidence := k.judge(t)
		if k.isFlapping(t) {
			stands, evidence = needsAction, t.kind.recurs
		}
		key := problemKey{t.kind, stands, t.exception}
		p := byKey[key]
		if p == nil {
			p = &problem{problemKey: key, first: t.first}
			byKey[key] = p
			list = append(list, p)
		}
		p.add(t.subjects())
		if p.example.yieldsTo(t.example.isException) {
			p.example = t.example
		}
		p.lines += t.lines
		p.unanswered += t.unanswered
		p.loopback = p.loopback || t.loopback
		p.current = p.current || !k.isOfEarlierRun(t)
		p.fatal = p.fatal || t.fatal || slices.ContainsFunc(effects[t], func(effect *tally) bool { return effect.fatal })
		if t.last >= p.last {
			p.last, p.evidence = t.last, evidence
		}
		following[p] = append(following[p], effects[t]...)
	}
	for _, p := range list {
		p.sort()
		p.effects = titlesOf(following[p])
	}
	slices.SortStableFunc(list, func(a, b *problem) int {
		return cmp.Or(cmp.Compare(a.status, b.status), term.TrueLast(!a.current, !b.current), cmp.Compare(a.rank(), b.rank()))
	})
	return list
}

// rank is lower for a worse problem.
func (p *problem) rank() int {
	if p.fatal {
		return -1
	}
	return rankOf(p.kind.severity)
}

func rankOf(s model.Severity) int {
	return slices.Index([]model.Severity{model.SeverityError, model.SeverityWarning, model.SeverityInfo}, s)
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

var statusHeadings = [...]string{
	needsAction: "To act on:",
	mayPass:     "Not known to be over when the log ends:",
	over:        "Over:",
}

// summary is the conclusion of the logs.
func (k *kafka) summary() []model.SummaryEntry {
	problems := k.distinctProblems()
	endings := k.endings()
	entries := append([]model.SummaryEntry{k.verdict(problems, endings)}, endings...)
	unexplained := k.unexplained()
	if len(problems) == 0 || problems[0].status != needsAction { // then the reader must not stop before these
		entries = append(entries, k.doubts(unexplained, endings)...)
		unexplained = nil
	}
	for i, p := range problems {
		if i == 0 || p.status != problems[i-1].status {
			entries = append(entries, model.SummaryEntry{Text: statusHeadings[p.status]})
		}
		entries = append(entries, k.entryOf(p))
	}
	return slices.Concat(entries, k.leftovers(len(endings) > 0), unexplained)
}

// verdict says "nothing to act on" only if each warning is known to be harmless or over, and no broker has failed.
func (k *kafka) verdict(problems []*problem, endings []model.SummaryEntry) model.SummaryEntry {
	var counts [len(statusHeadings)]int
	for _, p := range problems {
		counts[p.status]++
	}
	text := "nothing to act on"
	u := &k.problems.unexplained
	switch {
	case counts[needsAction] > 0:
		text = model.Plural(counts[needsAction], "problem") + " to act on"
	case len(endings) > 0 && endings[0].Severity != model.SeverityInfo:
		text = "a broker is not serving when its log ends"
	case counts[mayPass] > 0:
		text = model.Plural(counts[mayPass], "problem") + " not known to be over"
	case u.errors+u.warnings+k.problems.failedLogins > 0:
		text = "no known problem, but kstate cannot explain " + model.Plural(u.errors+u.warnings+k.problems.failedLogins, "line")
	case k.p.doubts > 0:
		text = "no known problem, but a part could not be read"
	case k.justEnds():
		text += ", if no broker has died since"
	}
	from := time.UnixMilli(k.extent.From).Format(time.DateTime)
	return model.SummaryEntry{Text: fmt.Sprintf("Summary of %s to %s: %s.", from, k.clock(k.extent.To), text)}
}

// justEnds tells that the logs do not show each broker's stop. A broker that is killed logs nothing of that.
func (k *kafka) justEnds() bool {
	var stops bool
	for _, l := range k.lives {
		if l.phase == running && k.endOf(l) == l.ends {
			return true
		}
		stops = stops || l.phase != noPhase
	}
	return !stops && k.p.to == 0
}

// doubts are what a summary without a known problem has left open, with one next step.
func (k *kafka) doubts(unexplained, endings []model.SummaryEntry) []model.SummaryEntry {
	switch {
	case len(endings) > 0 && endings[0].Severity != model.SeverityInfo: // that has its own next step
		return unexplained
	case unexplained != nil:
		return append(unexplained, model.SummaryEntry{Text: "Next: read these lines in the log; kstate audit --ask-brokers shows whether the cluster has a problem now."})
	case k.justEnds():
		return []model.SummaryEntry{{Text: "A log also just ends if its broker is killed, or its JVM dies. If the process is gone, look in dmesg, and at its standard error and exit code."}}
	}
	return nil
}

func (k *kafka) entryOf(p *problem) model.SummaryEntry {
	kind := p.kind
	when := "at " + k.clock(p.first)
	if k.clock(p.last) != k.clock(p.first) {
		when = k.clock(p.first) + " to " + k.clock(p.last)
	}
	e := model.SummaryEntry{Severity: kind.severity, Text: fmt.Sprintf("%s (%s, %s)", p.fill(kind.title), model.Plural(p.lines, "time"), when)}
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
	detail("Effects", model.FirstOf(p.effects, namesShown, "; "))
	next = p.fill(cmp.Or(next, kind.next))
	switch {
	case p.status == needsAction:
		detail("Status", p.evidence)
		detail("Next", next)
	case p.status == mayPass:
		e.Severity = model.SeverityWarning
		detail("Status", p.evidence)
		detail("It usually ends by itself. If it goes on", next)
	case kind.course == passes:
		e.Severity = model.SeverityInfo
		detail("It ends by itself", cmp.Or(p.evidence, "nothing is left to do"))
	default:
		e.Severity = model.SeverityInfo
		detail("Status", p.evidence)
		detail("If it returns", next)
	}
	return e
}

// leftovers count the harmless warnings, and say what the logs cannot show.
func (k *kafka) leftovers(hasEndings bool) (entries []model.SummaryEntry) {
	if n := k.problems.harmless; n > 0 {
		entries = append(entries, model.SummaryEntry{Text: "Harmless: " + model.Plural(n, "line") + " that healthy brokers log too."})
	}
	var lacking []string
	if !hasEndings {
		lacking = append(lacking, "a broker's start or stop (server.log)")
	}
	if !k.stateChanges {
		lacking = append(lacking, "elections, and the partitions that a broker refuses (state-change.log)")
	}
	if lacking != nil {
		entries = append(entries, model.SummaryEntry{Text: "Not in these logs: " + strings.Join(lacking, "; ") + "."})
	}
	return entries
}

// unexplained counts the lines that kstate knows no cause for.
func (k *kafka) unexplained() (entries []model.SummaryEntry) {
	if n := k.problems.failedLogins; n > 0 {
		text := fmt.Sprintf("Failed at TLS or the login: %s of clients or brokers, the last at %s. The log of the end that connects says more.",
			model.Plural(n, "incoming connection"), k.clock(k.problems.lastFailedLogin))
		entries = append(entries, model.SummaryEntry{Text: text})
	}
	u := &k.problems.unexplained
	var counts []string
	if u.errors > 0 {
		counts = append(counts, model.Plural(u.errors, "error"))
	}
	if u.warnings > 0 {
		counts = append(counts, model.Plural(u.warnings, "warning"))
	}
	if counts != nil {
		text := fmt.Sprintf("Not explained: %s, such as at %s: %s", strings.Join(counts, " and "), k.clock(u.at), u.example)
		entries = append(entries, model.SummaryEntry{Text: text})
	}
	return entries
}
