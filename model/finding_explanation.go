package model

import (
	"cmp"
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

// Explanation says what is wrong with one subject, how that shows, and how to fix
// it. Lists are never nil, so that JSON has [] instead of null.
type Explanation struct {
	Subject Subject `json:"-"`
	Kind    string  `json:"kind"`  // topic, partition, replica, broker, leadership, controller
	Name    string  `json:"name"`  // T, T-P, T-P@B, B; empty for the last two kinds
	Found   bool    `json:"found"` // something is wrong
	// Undecided: what would answer the question may not be read.
	Undecided bool   `json:"undecided"`
	Answer    string `json:"answer"` // one sentence, which ends in that of the first cause
	State     string `json:"state"`  // of the partition, replica, deletion, broker or controller, a fixed word
	// Availability (available, unavailable, unknown) and Leadership (preferred,
	// not-preferred, none, unknown) of a partition.
	Availability string `json:"availability,omitempty"`
	Leadership   string `json:"leadership,omitempty"`

	Why               []string           `json:"why"`                // of a partition that is not online: words of a closed list
	IneligibleReasons []IneligibleReason `json:"ineligible_reasons"` // of a topic whose deletion is stuck
	BlockedBy         []string           `json:"blocked_by"`         // broker:N, reassignment:T-P, log-dir:N, config:delete.topic.enable

	Problems []Finding        `json:"problems"` // the findings about the subject, as kstate audit has them
	Causes   []Cause          `json:"causes"`   // those with Holds first
	Facts    []Evidence       `json:"facts"`    // what else is known
	Replicas []ReplicaVerdict `json:"replicas"` // of a partition, in the order of its assignment
	Balance  []BrokerBalance  `json:"balance"`  // of the leadership, by broker
	NotKnown []string         `json:"not_known"`

	Memory bool `json:"memory"` // made from a controller's memory, not only from the znodes
	// Flags name the cluster for the commands in the text; empty if that is not known.
	Flags string `json:"-"`
	// WhyFlags take their place for kstate why, which also reads a saved cluster; empty if they are the same.
	WhyFlags     string `json:"-"`
	BalancingOff bool   `json:"-"` // automatic balancing is known to be off
}

// Cause is one thing that is wrong. With Holds, it is enough to make the subject
// unavailable or stuck; without, it is only worth knowing.
type Cause struct {
	What      string     `json:"what"`    // a word of a closed list, for programs
	Subject   string     `json:"subject"` // a sentence, for people
	Holds     bool       `json:"holds"`
	BlockedBy []string   `json:"blocked_by"`
	Evidence  []Evidence `json:"evidence"`
	Resumes   []Advice   `json:"resumes"` // what to do; any one of them is enough
	Fix       []Remedy   `json:"fix"`     // those that were tried on a copy, and help
	// Implied tells that the answer says it already, so that a text leaves it out.
	Implied bool `json:"-"`
	// Underlying tells that it is the reason for what the answer says, and not one more problem.
	Underlying bool `json:"-"`
	// Partitions are those of a topic that the cause is about, in ascending order; nil if it is not about some of them.
	Partitions []int32 `json:"-"`
}

// Advice is something that may help. In JSON it is only the words.
type Advice struct {
	Remedy
	Steps []Change // what it comes to; nil if that can't be tried on a copy
	Tried bool     // on a copy, where it helps
}

// MarshalJSON implements json.Marshaler.
func (a Advice) MarshalJSON() ([]byte, error) { return json.Marshal(a.Do) }

// Evidence is a znode and what it says or, without a path, something from a
// controller's memory. Version is nil if the znode is missing or was not read.
type Evidence struct {
	Path    string `json:"path"`
	Version *int32 `json:"version"`
	Missing bool   `json:"missing"`
	Says    string `json:"says"`
	Broker  *int32 `json:"broker,omitempty"` // that was asked, instead of a Path
	Pasted  bool   `json:"pasted,omitempty"` // it stands in a paste, which has no paths
	// Background tells that it is no evidence of a fault, so that a text leaves it out if there is one.
	Background bool `json:"-"`
}

// ReplicaVerdict is one replica, and whether it can be elected. A nil
// ShuttingDown or OfflineDir means unknown.
type ReplicaVerdict struct {
	Broker       int32  `json:"broker"`
	Live         bool   `json:"live"` // registered, and not known to be shutting down
	ShuttingDown *bool  `json:"shutting_down"`
	OfflineDir   *bool  `json:"offline_dir"`
	InISR        bool   `json:"in_isr"`
	Clean        bool   `json:"clean"`   // can be elected without losing records
	Unclean      bool   `json:"unclean"` // can be elected if unclean election is allowed
	Leader       bool   `json:"leader"`
	Adding       bool   `json:"adding"`
	Removing     bool   `json:"removing"`
	Observer     bool   `json:"observer,omitempty"`
	State        string `json:"state"`
}

// BrokerBalance is how the partitions that prefer one broker are led.
type BrokerBalance struct {
	Broker     int32          `json:"broker"`
	Live       bool           `json:"live"`
	Unknown    bool           `json:"unknown,omitempty"` // whether it is live
	Leads      int            `json:"leads"`             // partitions that it leads, preferred or not
	Preferring int            `json:"preferring"`        // partitions whose first replica it is
	Elsewhere  int            `json:"elsewhere"`         // those of them that it does not lead
	Percent    float64        `json:"percent"`           // Elsewhere of Preferring
	Acts       bool           `json:"acts"`              // Percent is over the limit, so the balancer elects this broker again
	Elects     []string       `json:"elects"`            // partitions for which the balancer can do that, as T-P
	CannotBe   []NotElectable `json:"cannot_be"`         // and those for which it cannot
}

// NotElectable is a partition whose preferred replica cannot be elected.
type NotElectable struct {
	Partition string `json:"partition"`
	Why       string `json:"why"`
}

// LineKind tells what a line of an explanation is, so that it can be coloured.
type LineKind uint8

const (
	AnswerLine LineKind = iota
	HoldsLine           // a cause with Holds
	RemarkLine          // a cause without
	EvidenceLine
	ResumesLine
	TableLine
	HeadingLine
	NotKnownLine
	BlankLine
)

// ExplanationLine is one line of text. If it is wrapped, the lines that follow are
// indented by Indent.
type ExplanationLine struct {
	Kind   LineKind
	Text   string
	Indent int
	Parts  *LineParts // nil for a line that is only a sentence
}

// LineParts is what a line was made of, for those who lay it out themselves.
type LineParts struct {
	Remedy []RemedyPart // of a ResumesLine, behind its label, which is Indent bytes long
	Case   *Remedy      // of a remedy, to which a ResumesLine belongs; nil if it only refers to one
	Cells  []string     // of a row of a table, or its titles
	Down   bool         // the row is about a broker that is down
	More   int          // how many entries of a list are left out
}

// UnknownCell is in a table where nothing shows the value.
const UnknownCell = "unknown"

// Lines is the explanation as text, not wrapped: the answer, each cause with its effects and what to do, and what
// was seen. At most max causes and rows of each table are shown (0: all); the rest is counted.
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

// adviceOf is that of a cause, and then that of its effects. But what gives something up waits for their cures.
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

// String is the path with its version and what it says.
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

// NoExplanation says why a subject can't be explained.
func NoExplanation(s Subject, why string) *Explanation {
	return &Explanation{Subject: s, Kind: s.Kind.String(), Name: s.Name(), Answer: why}
}
