package finding

import (
	"slices"
	"strconv"
	"strings"

	"kstate/internal/util/shell"
)

// This file turns an Explanation, which says what is wrong with a subject such as a partition, into
// lines of text. The lines are laid out like this, without the parts that would be empty:
//
//	The answer, in one sentence
//
//	Cause: a problem that explains the answer
//	  - an effect of that problem
//	  Fix: a remedy
//
//	Also: a separate problem
//
//	  a table of replicas or brokers
//
//	Evidence
//	  a fact and its source
//
//	Unknown
//	  something that kstate couldn't find out

// A LineKind classifies a line of an explanation so that it can be coloured.
type LineKind uint8

const (
	AnswerLine   LineKind = iota // the conclusion; see Explanation.Answer
	BlockingLine                 // a cause that makes the subject unavailable or stuck; see Cause.Blocking
	RemarkLine                   // a cause that is only informational
	EvidenceLine                 // an entry under "Evidence"
	RemedyLine                   // part of a remedy
	TableLine                    // a table row other than the header
	HeadingLine                  // a heading, a table's header or a count of omitted entries
	NotKnownLine                 // an entry under "Unknown"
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
	// Remedy is the text of a line that describes a remedy (a RemedyLine), without the leading
	// label. ExplanationLine.Indent is the label's length in bytes.
	Remedy []RemedyPart

	// Command is the command that a line of a remedy shows, or nil.
	Command shell.Args

	// Case is the remedy that a RemedyLine describes, which may be an alternative from
	// Remedy.Else. It is nil for other kinds of line, for a line that only refers to a remedy shown
	// elsewhere, and for lines from RemedyWriter.Details.
	Case *Remedy

	Cells []string // the cells of a table row or header
	Down  bool     // the row describes a broker that is down

	More int // number of list entries omitted
}

// Lines formats the explanation as unwrapped lines of text. The answer comes first, then each cause
// with its effects and remedies, and finally the tables and evidence.
//
// The limit applies to the number of causes, the number of facts and the number of rows in each
// table. A truncated list ends with a count of the omitted entries. A limit of 0 shows everything.
func (e *Explanation) Lines(limit int) []ExplanationLine {
	flags := e.Flags
	if flags == nil {
		flags = SomeCluster()
	}

	w := &explanationWriter{
		limit: limit,
		remedies: RemedyWriter{
			Flags:    flags,
			WhyFlags: e.WhyFlags,
			Margin:   "  ",
			Whole:    limit == 0,
		},
	}
	w.addLine(AnswerLine, textIndent, e.Answer)

	causes := slices.DeleteFunc(slices.Clone(e.Causes), func(c Cause) bool { return c.Implied })
	shownCauses := causes[:w.shownCount(len(causes))]
	for i, group := range groupCauses(shownCauses) {
		inAnswer := e.answerEndsWith(group.cause)
		switch {
		case inAnswer && i == 0:
			// The answer is directly above, so it serves as this cause's sentence.
			w.addEffectsAndRemedies(group)
		case inAnswer && len(group.effects) == 0 && len(group.cause.Remedies) == 0:
			// The cause would only repeat the answer.
		default:
			w.addCause(group.cause)
			w.addEffectsAndRemedies(group)
		}
	}
	w.addOmittedCount(len(causes))

	w.addReplicaTable(e.Replicas)
	w.addBalanceTable(e.Balance, e.BalancingOff)

	evidence := distinctEvidence(shownCauses, e.relevantFacts())
	w.addSection("Evidence", EvidenceLine, evidence[:w.shownCount(len(evidence))])
	w.addOmittedCount(len(evidence))
	w.addSection("Unknown", NotKnownLine, e.NotKnown)
	return w.lines
}

// answerEndsWith reports whether e.Answer ends with c's sentence. It ignores case, because the
// answer may also begin with that sentence, and capitalize it.
func (e *Explanation) answerEndsWith(c *Cause) bool {
	start := len(e.Answer) - len(c.Text)
	return start >= 0 && strings.EqualFold(e.Answer[start:], c.Text)
}

// A causeGroup is a cause together with its effects. An effect is a later cause that has no blockers
// other than this cause's, such as a stuck deletion that waits for the same dead broker.
type causeGroup struct {
	cause   *Cause
	effects []*Cause
}

// groupCauses puts each cause into the first group whose cause it follows from, or else into a new group.
func groupCauses(causes []Cause) []causeGroup {
	var groups []causeGroup
	for i := range causes {
		c := &causes[i]
		parent := slices.IndexFunc(groups, func(g causeGroup) bool { return c.followsFrom(g.cause) })
		if parent >= 0 {
			groups[parent].effects = append(groups[parent].effects, c)
		} else {
			groups = append(groups, causeGroup{cause: c})
		}
	}
	return groups
}

// followsFrom reports whether c has blockers, and all of them block other too.
func (c *Cause) followsFrom(other *Cause) bool {
	for _, blocker := range c.BlockedBy {
		if !slices.Contains(other.BlockedBy, blocker) {
			return false
		}
	}
	return len(c.BlockedBy) > 0
}

// remedies merges the remedies for the group's cause and for its effects, least harmful first. Each list keeps
// its own order, in which a remedy's Else cases come after it.
func (g causeGroup) remedies() (merged []Remedy) {
	lists := [][]Remedy{g.cause.Remedies}
	for _, effect := range g.effects {
		lists = append(lists, effect.Remedies)
	}

	for {
		best := -1
		for i, list := range lists {
			if len(list) > 0 && (best < 0 || LeastHarmFirst(list[0], lists[best][0]) < 0) {
				best = i
			}
		}
		if best < 0 {
			return merged
		}
		merged = append(merged, lists[best][0])
		lists[best] = lists[best][1:]
	}
}

func (c *Cause) lineKind() LineKind {
	if c.Blocking {
		return BlockingLine
	}
	return RemarkLine
}

// relevantFacts returns the facts to print. If something is wrong, it omits the background facts.
func (e *Explanation) relevantFacts() []Evidence {
	isFault := func(f Finding) bool { return f.Severity != SeverityInfo }
	if !e.Found && !slices.ContainsFunc(e.Problems, isFault) {
		return e.Facts
	}
	return slices.DeleteFunc(slices.Clone(e.Facts), func(fact Evidence) bool { return fact.Background })
}

// distinctEvidence returns the text of the causes' evidence, followed by the text of the other facts.
// It removes duplicates, because causes often share their evidence.
func distinctEvidence(causes []Cause, facts []Evidence) []string {
	var all []Evidence
	for i := range causes {
		all = append(all, causes[i].Evidence...)
	}
	all = append(all, facts...)

	// An entry that goes on to compare a znode with the controller's memory replaces the one about the znode alone.
	var texts []string
	indexOf := map[string]int{}
	for _, evidence := range all {
		text := evidence.String()
		comparesMemory := evidence.znodeSays != ""
		if comparesMemory {
			evidence.Says = evidence.znodeSays
		}
		aboutZnode := evidence.String()

		i, seen := indexOf[aboutZnode]
		if !seen {
			indexOf[aboutZnode] = len(texts)
			texts = append(texts, text)
		} else if comparesMemory {
			texts[i] = text
		}
	}
	return texts
}

// These prefixes introduce the sentence of a Cause.
const (
	underlyingCausePrefix = "Cause: " // it explains the answer
	separateCausePrefix   = "Also: "  // it is a separate problem
	causeEffectPrefix     = "  - "    // it follows from the cause above
)

// These are values of ExplanationLine.Indent, which applies to the continuation of a wrapped line.
const (
	textIndent         = 2
	sectionEntryIndent = 4
)

// An explanationWriter collects the lines of one explanation.
type explanationWriter struct {
	lines    []ExplanationLine
	limit    int // the most entries to show of a list; 0 for no limit
	remedies RemedyWriter
}

func (w *explanationWriter) addLine(kind LineKind, indent int, text string) {
	w.lines = append(w.lines, ExplanationLine{Kind: kind, Text: text, Indent: indent})
}

func (w *explanationWriter) addBlankLine() { w.addLine(BlankLine, 0, "") }

// shownCount returns how many entries to show of a list that has total entries.
func (w *explanationWriter) shownCount(total int) int {
	if w.limit > 0 {
		return min(total, w.limit)
	}
	return total
}

// addOmittedCount adds "... and N more" if the limit cuts off a list that has total entries.
func (w *explanationWriter) addOmittedCount(total int) {
	omitted := total - w.shownCount(total)
	if omitted == 0 {
		return
	}
	w.lines = append(w.lines, ExplanationLine{
		Kind:   HeadingLine,
		Text:   "  ... and " + strconv.Itoa(omitted) + " more",
		Indent: textIndent,
		Parts:  &LineParts{More: omitted},
	})
}

// addSection adds a heading and its entries. It adds nothing if there are no entries.
func (w *explanationWriter) addSection(heading string, kind LineKind, entries []string) {
	if len(entries) == 0 {
		return
	}
	w.addBlankLine()
	w.addLine(HeadingLine, 0, heading)
	for _, entry := range entries {
		w.addLine(kind, sectionEntryIndent, "  "+entry)
	}
}

// addCause adds c's sentence. It starts a new paragraph unless the previous line is a separate
// problem, so that a run of such one-line problems stays together.
func (w *explanationWriter) addCause(c *Cause) {
	previous := w.lines[len(w.lines)-1]
	if !strings.HasPrefix(previous.Text, separateCausePrefix) {
		w.addBlankLine()
	}

	prefix := separateCausePrefix
	if c.Underlying {
		prefix = underlyingCausePrefix
	}
	w.addLine(c.lineKind(), textIndent, prefix+c.Text)
}

// addEffectsAndRemedies adds everything that follows the sentence of the group's cause.
func (w *explanationWriter) addEffectsAndRemedies(group causeGroup) {
	for _, effect := range group.effects {
		w.addLine(effect.lineKind(), len(causeEffectPrefix), causeEffectPrefix+effect.Text)
	}
	w.addRemedies(group.remedies())
}

// addRemedies adds a list of alternative remedies, best first. It skips those that were already shown.
func (w *explanationWriter) addRemedies(remedies []Remedy) {
	var previous *Remedy // the last remedy that was added from this list
	for i := range remedies {
		remedy := &remedies[i]

		// If the better remedies were skipped, this one must not look like the first choice. It is
		// then shown as an alternative to a reference to them.
		betterIsAbove := previous == nil && LeastHarmFirst(*remedy, remedies[0]) > 0
		label := remedy.labelAfter(previous)
		if betterIsAbove {
			label = OrLabel
		}

		lines := w.remedies.Lines(label, remedy)
		if lines == nil {
			continue
		}
		if betterIsAbove {
			w.lines = append(w.lines, remedyLine(w.remedies.Margin, RemedyWords, SeeAbove))
		}
		w.lines = append(w.lines, lines...)
		previous = remedy
	}
}
