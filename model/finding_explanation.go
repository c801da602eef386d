package model

import (
	"cmp"
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

// An Explanation describes what is wrong with one subject, such as a partition, along with the
// evidence and the remedies. Its lists are non-nil so that JSON shows [] instead of null. Only the
// placeholder returned by NoExplanation has nil lists.
type Explanation struct {
	Subject Subject `json:"-"`
	Kind    string  `json:"kind"`  // topic, partition, replica, broker, leadership or controller
	Name    string  `json:"name"`  // e.g. "orders-0@3"; see Subject.Name
	Found   bool    `json:"found"` // a problem was found
	// Undecided reports whether the result is inconclusive. No problem was found, but some evidence
	// needed to rule one out couldn't be read.
	Undecided bool   `json:"undecided"`
	Answer    string `json:"answer"` // one-sentence conclusion, typically ending with the first cause
	State     string `json:"state"`  // keyword for the state of the partition, replica, deletion, broker or controller
	// Availability and Leadership are set only for partitions. Availability is "available",
	// "unavailable" or "unknown". Leadership is "preferred", "not-preferred", "none" or "unknown".
	Availability string `json:"availability,omitempty"`
	Leadership   string `json:"leadership,omitempty"`

	Why               []string           `json:"why"`                // keywords for why a partition isn't online
	IneligibleReasons []IneligibleReason `json:"ineligible_reasons"` // why a topic's deletion is stuck
	// BlockedBy lists the blockers. Each has the form "broker:N", "reassignment:T-P", "log-dir:N"
	// or "config:delete.topic.enable".
	BlockedBy []string `json:"blocked_by"`

	Problems []Finding        `json:"problems"` // findings about the subject, as reported by kstate audit
	Causes   []Cause          `json:"causes"`   // blocking causes (see Cause.Holds) come first
	Facts    []Evidence       `json:"facts"`    // other known facts about the subject
	Replicas []ReplicaVerdict `json:"replicas"` // a partition's replicas, in assignment order
	Balance  []BrokerBalance  `json:"balance"`  // per-broker leader balance, if the subject is leadership
	NotKnown []string         `json:"not_known"`

	Memory bool `json:"memory"` // the explanation uses a controller's in-memory state as well as the znodes
	// Flags holds the command-line flags that identify the cluster in suggested commands. It is
	// empty if the flags are unknown.
	Flags string `json:"-"`
	// WhyFlags, if set, replaces Flags in suggested "kstate why" commands. Those commands can also
	// read a saved cluster, so they may need different flags.
	WhyFlags     string `json:"-"`
	BalancingOff bool   `json:"-"` // automatic leader balancing is known to be disabled
}

// A Cause is one problem in an Explanation. If its Holds field is set, this problem is enough by
// itself to make the subject unavailable or stuck. Otherwise the cause is only informational.
type Cause struct {
	What      string     `json:"what"`    // machine-readable keyword from a fixed list
	Subject   string     `json:"subject"` // human-readable sentence
	Holds     bool       `json:"holds"`
	BlockedBy []string   `json:"blocked_by"`
	Evidence  []Evidence `json:"evidence"`
	Resumes   []Advice   `json:"resumes"` // alternative remedies, any one of which is enough
	Fix       []Remedy   `json:"fix"`     // the remedies that worked in a simulation
	// Implied reports whether Explanation.Answer already covers this cause. Text output omits
	// implied causes.
	Implied bool `json:"-"`
	// Underlying reports whether this cause explains the problem stated in Explanation.Answer. If
	// it doesn't, the cause is a separate problem.
	Underlying bool `json:"-"`
	// Partitions lists the numbers of the topic's affected partitions in ascending order. It is nil
	// if the cause isn't about specific partitions.
	Partitions []int32 `json:"-"`
}

// Advice is a remedy that may help, whether or not it has been simulated. Its JSON encoding is just
// the text in its Do field.
type Advice struct {
	Remedy
	Steps []Change // the changes that simulate the remedy; nil if it can't be simulated
	Tried bool     // the remedy worked in a simulation
}

// MarshalJSON implements json.Marshaler.
func (a Advice) MarshalJSON() ([]byte, error) { return json.Marshal(a.Do) }

// Evidence is a fact that supports an explanation. Its source is the znode at Path, a broker's
// response, pasted tool output or a controller's in-memory state. Version is nil if the znode is
// missing or wasn't read.
type Evidence struct {
	Path    string `json:"path"`
	Version *int32 `json:"version"`
	Missing bool   `json:"missing"`
	Says    string `json:"says"`
	Broker  *int32 `json:"broker,omitempty"` // the queried broker that supplied the fact; set instead of Path
	Pasted  bool   `json:"pasted,omitempty"` // the fact comes from pasted tool output, which has no znode paths
	// Background reports whether the fact is only context and doesn't indicate a problem. Text
	// output omits such facts when a problem was found.
	Background bool `json:"-"`
}

// A ReplicaVerdict describes a replica and whether it can be elected leader. ShuttingDown and
// OfflineDir are nil if unknown.
type ReplicaVerdict struct {
	Broker       int32  `json:"broker"`
	Live         bool   `json:"live"` // the broker is registered and not known to be shutting down
	ShuttingDown *bool  `json:"shutting_down"`
	OfflineDir   *bool  `json:"offline_dir"`
	InISR        bool   `json:"in_isr"`
	Clean        bool   `json:"clean"`   // the replica can be elected without losing records
	Unclean      bool   `json:"unclean"` // the replica can be elected if unclean election is allowed
	Leader       bool   `json:"leader"`
	Adding       bool   `json:"adding"`
	Removing     bool   `json:"removing"`
	Observer     bool   `json:"observer,omitempty"`
	State        string `json:"state"`
}

// A BrokerBalance describes the leader imbalance for one broker, based on the partitions whose
// preferred replica is on that broker.
type BrokerBalance struct {
	Broker     int32          `json:"broker"`
	Live       bool           `json:"live"`
	Unknown    bool           `json:"unknown,omitempty"` // the broker's liveness is unknown
	Leads      int            `json:"leads"`             // number of partitions that the broker leads, preferred or not
	Preferring int            `json:"preferring"`        // number of partitions whose preferred replica is on the broker
	Elsewhere  int            `json:"elsewhere"`         // number of partitions that prefer this broker but aren't led by it
	Percent    float64        `json:"percent"`           // percentage of the partitions preferring this broker that it doesn't lead
	Acts       bool           `json:"acts"`              // Percent exceeds the threshold that triggers automatic balancing
	Elects     []string       `json:"elects"`            // partitions that automatic balancing can move back to the broker, e.g. "orders-0"
	CannotBe   []NotElectable `json:"cannot_be"`         // partitions whose leadership can't be moved back to the broker
}

// NotElectable is a partition whose preferred replica cannot be elected.
type NotElectable struct {
	Partition string `json:"partition"`
	Why       string `json:"why"`
}

// A LineKind classifies a line of an explanation so that it can be coloured.
type LineKind uint8

const (
	AnswerLine LineKind = iota
	HoldsLine           // a cause that makes the subject unavailable or stuck; see Cause.Holds
	RemarkLine          // a cause that is only informational
	EvidenceLine
	ResumesLine
	TableLine
	HeadingLine
	NotKnownLine
	BlankLine
)

// An ExplanationLine is one unwrapped line of an explanation's text. If the caller wraps it,
// continuation lines should be indented by Indent.
type ExplanationLine struct {
	Kind   LineKind
	Text   string
	Indent int
	Parts  *LineParts // nil for a plain sentence
}

// LineParts holds the components of an ExplanationLine, for callers that do their own layout.
type LineParts struct {
	// Remedy is the text of a line that describes a remedy (a ResumesLine), without the leading
	// label. ExplanationLine.Indent is the label's length in bytes.
	Remedy []RemedyPart
	// Case is the remedy that a ResumesLine describes, which may be an alternative from
	// Remedy.Else. It is nil for other kinds of line, for a line that only refers to a remedy shown
	// elsewhere, and for lines from RemedyWriter.Details.
	Case  *Remedy
	Cells []string // the cells of a table row or header
	Down  bool     // the row describes a broker that is down
	More  int      // number of list entries omitted
}

// UnknownCell is the text of a table cell whose value is unknown.
const UnknownCell = "unknown"

// Lines formats the explanation as unwrapped lines of text. The answer comes first, then each cause
// with its effects and remedies, and finally the tables and evidence.
//
// The argument limits the number of causes, the number of facts and the number of rows in each
// table. A truncated list ends with a count of the omitted entries. A limit of 0 shows everything.
func (e *Explanation) Lines(max int) []ExplanationLine {
	l := &explanationLines{max: max, remedies: RemedyWriter{Flags: cmp.Or(e.Flags, " --zookeeper ..."), WhyFlags: e.WhyFlags, Margin: "  ", Whole: max == 0}}
	l.add(AnswerLine, 2, e.Answer)
	causes := slices.DeleteFunc(slices.Clone(e.Causes), func(c Cause) bool { return c.Implied })
	for i, group := range withEffects(causes[:l.shown(len(causes))]) {
		answered := e.answers(group[0])
		if i > 0 && answered && len(group) == 1 && len(group[0].Resumes) == 0 { // nothing is left to say of it
			continue
		}
		l.cause(group, i == 0 && answered)
	}
	l.more(len(causes))
	l.replicas(e.Replicas)
	l.balance(e.Balance, e.BalancingOff)
	facts := distinctEvidence(causes[:l.shown(len(causes))], e.relevantFacts())
	l.section("Evidence", EvidenceLine, facts[:l.shown(len(facts))])
	l.more(len(facts))
	l.section("Unknown", NotKnownLine, e.NotKnown)
	return l.out
}

// withEffects groups the causes. Each group begins with a cause; the others in it are held up by the same things.
func withEffects(causes []Cause) (groups [][]*Cause) {
	for i := range causes {
		c := &causes[i]
		at := slices.IndexFunc(groups, func(group []*Cause) bool { return c.followsFrom(group[0]) })
		if at < 0 {
			groups = append(groups, []*Cause{c})
		} else {
			groups[at] = append(groups[at], c)
		}
	}
	return groups
}

func (c *Cause) followsFrom(other *Cause) bool {
	isOwn := func(blocker string) bool { return !slices.Contains(other.BlockedBy, blocker) }
	return len(c.BlockedBy) > 0 && !slices.ContainsFunc(c.BlockedBy, isOwn)
}

// relevantFacts leaves out the background, unless nothing is wrong.
func (e *Explanation) relevantFacts() []Evidence {
	isFault := func(f Finding) bool { return f.Severity != SeverityInfo }
	if !e.Found && !slices.ContainsFunc(e.Problems, isFault) {
		return e.Facts
	}
	return slices.DeleteFunc(slices.Clone(e.Facts), func(fact Evidence) bool { return fact.Background })
}

// answers tells whether the answer ends in a cause. It ignores upper and lower case: the answer may begin with it.
func (e *Explanation) answers(c *Cause) bool {
	n := len(e.Answer) - len(c.Subject)
	return n >= 0 && strings.EqualFold(e.Answer[n:], c.Subject)
}

type explanationLines struct {
	out []ExplanationLine
	max int

	remedies RemedyWriter
}

func (l *explanationLines) add(k LineKind, indent int, text string) {
	l.out = append(l.out, ExplanationLine{Kind: k, Text: text, Indent: indent})
}

func (l *explanationLines) shown(n int) int {
	if l.max > 0 {
		return min(n, l.max)
	}
	return n
}

func (l *explanationLines) more(n int) {
	if left := n - l.shown(n); left > 0 {
		l.out = append(l.out, ExplanationLine{HeadingLine, "  ... and " + strconv.Itoa(left) + " more", 2, &LineParts{More: left}})
	}
}

func (l *explanationLines) section(heading string, kind LineKind, lines []string) {
	if len(lines) == 0 {
		return
	}
	l.add(BlankLine, 0, "")
	l.add(HeadingLine, 0, heading)
	for _, text := range lines {
		l.add(kind, 4, "  "+text)
	}
}

// distinctEvidence is that of the causes, which often share theirs, and then the other facts.
func distinctEvidence(causes []Cause, facts []Evidence) (texts []string) {
	var all []Evidence
	for i := range causes {
		all = append(all, causes[i].Evidence...)
	}
	said := map[string]bool{}
	for _, evidence := range append(all, facts...) {
		if text := evidence.String(); !said[text] {
			said[text] = true
			texts = append(texts, text)
		}
	}
	return texts
}

// cause has the sentences of a cause and its effects, and then their advice. It leaves out the first sentence if
// the answer has it.
func (l *explanationLines) cause(group []*Cause, answered bool) {
	if !answered {
		if last := l.out[len(l.out)-1]; !strings.HasPrefix(last.Text, alsoLead) {
			l.add(BlankLine, 0, "")
		}
		lead := alsoLead
		if group[0].Underlying {
			lead = causeLead
		}
		l.add(group[0].lineKind(), 2, lead+group[0].Subject)
	}
	for _, effect := range group[1:] {
		l.add(effect.lineKind(), len(effectLead), effectLead+effect.Subject)
	}
	l.advice(adviceOf(group))
}

// adviceOf returns the advice for a cause followed by the advice for its effects. Remedies that
// lose records or give something up come after all the others.
func adviceOf(group []*Cause) []Advice {
	givesUp := func(a Advice) bool { return a.rank() >= int(LosesRecords) }
	var cures, rest []Advice
	for _, c := range group {
		end := slices.IndexFunc(c.Resumes, givesUp)
		if end < 0 {
			end = len(c.Resumes)
		}
		cures = append(cures, c.Resumes[:end]...)
		rest = append(rest, c.Resumes[end:]...)
	}
	return append(cures, rest...)
}

const (
	alsoLead   = "Also: "
	causeLead  = "Cause: "
	effectLead = "  - "
)

func (c *Cause) lineKind() LineKind {
	if c.Holds {
		return HoldsLine
	}
	return RemarkLine
}

// advice leaves out what was given before.
func (l *explanationLines) advice(list []Advice) {
	var previous *Remedy
	for i := range list {
		r := &list[i].Remedy
		label := r.labelAfter(previous)
		if previous == nil && i > 0 && r.rank() > list[0].rank() { // the better one stands further up
			label = OrLabel
		}
		if lines := l.remedies.Lines(label, r); lines != nil {
			if previous == nil && label == OrLabel {
				l.out = append(l.out, remedyLine(l.remedies.Margin, RemedyWords, SeeAbove))
			}
			l.out, previous = append(l.out, lines...), r
		}
	}
}

// String returns the source of the evidence, such as a znode path and version, followed by the fact itself.
func (e *Evidence) String() string {
	switch {
	case e.Broker != nil:
		return "queried broker " + strconv.Itoa(int(*e.Broker)) + ": " + e.Says
	case e.Pasted:
		return "pasted input: " + e.Says
	case e.Path == "":
		return "memory: " + e.Says
	case e.Missing:
		return e.Path + " does not exist: " + e.Says
	case e.Version == nil:
		return e.Path + ": " + e.Says
	}
	return e.Path + " (version " + strconv.Itoa(int(*e.Version)) + "): " + e.Says
}

func (l *explanationLines) replicas(list []ReplicaVerdict) {
	if len(list) == 0 {
		return
	}
	rows := []LineParts{{Cells: []string{"broker", "up", "stopping", "log dir", "in sync", "can lead", "if unclean", "state", ""}}}
	for i := range l.shown(len(list)) {
		r := &list[i]
		dir := UnknownCell
		if r.OfflineDir != nil {
			dir = "ok"
			if *r.OfflineDir {
				dir = "failed"
			}
		}
		rows = append(rows, LineParts{Down: !r.Live,
			Cells: []string{itoa(r.Broker), yes(&r.Live), yes(r.ShuttingDown), dir, yes(&r.InISR), yes(&r.Clean), yes(&r.Unclean), r.State, r.role()}})
	}
	l.table(rows)
	l.more(len(list))
}

func (r *ReplicaVerdict) role() string {
	var out []string
	for _, x := range []struct {
		on   bool
		word string
	}{{r.Leader && r.Live, "leader"}, {r.Leader && !r.Live, "last leader"}, {r.Adding, "being added"}, {r.Removing, "being removed"}, {r.Observer, "observer"}} {
		if x.on {
			out = append(out, x.word)
		}
	}
	return strings.Join(out, ", ")
}

func yes(b *bool) string {
	switch {
	case b == nil:
		return UnknownCell
	case *b:
		return "yes"
	}
	return "no"
}

func (l *explanationLines) balance(list []BrokerBalance, off bool) {
	if len(list) == 0 {
		return
	}
	if l.shown(len(list)) < len(list) { // then the balanced ones are left out
		list = slices.SortedStableFunc(slices.Values(list), func(a, b BrokerBalance) int { return cmp.Compare(b.Percent, a.Percent) })
	}
	rows := []LineParts{{Cells: []string{"broker", "up", "leads", "preferred for", "led by others", "imbalance", "balancer"}}}
	for i := range l.shown(len(list)) {
		b := &list[i]
		acts := "does nothing"
		switch {
		case off:
			acts = "is off"
		case b.Acts:
			acts = "elects " + strconv.Itoa(len(b.Elects)) + " of " + strconv.Itoa(b.Elsewhere)
		}
		live := &b.Live
		if b.Unknown {
			live = nil
		}
		rows = append(rows, LineParts{Down: !b.Live && !b.Unknown, Cells: []string{itoa(b.Broker), yes(live), strconv.Itoa(b.Leads), strconv.Itoa(b.Preferring),
			strconv.Itoa(b.Elsewhere), strconv.FormatFloat(b.Percent, 'f', 1, 64) + "%", acts}})
	}
	l.table(rows)
	l.more(len(list))
}

func (l *explanationLines) table(rows []LineParts) {
	widths := make([]int, len(rows[0].Cells))
	for _, row := range rows {
		for i, cell := range row.Cells {
			widths[i] = max(widths[i], utf8.RuneCountInString(cell))
		}
	}
	l.add(BlankLine, 0, "")
	for y, row := range rows {
		var b strings.Builder
		for i, cell := range row.Cells {
			b.WriteString("  " + cell + strings.Repeat(" ", widths[i]-utf8.RuneCountInString(cell)))
		}
		kind := TableLine
		if y == 0 {
			kind = HeadingLine
		}
		l.out = append(l.out, ExplanationLine{kind, strings.TrimRight(b.String(), " "), 2, &rows[y]})
	}
}

// NoExplanation returns a placeholder Explanation for a subject that can't be explained. The given
// reason becomes its Answer field.
func NoExplanation(s Subject, why string) *Explanation {
	return &Explanation{Subject: s, Kind: s.Kind.String(), Name: s.Name(), Answer: why}
}
