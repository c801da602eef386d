package model

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// A RemedyWriter formats remedies as human-readable lines. The condition and any data loss come
// first, followed by numbered steps with each command on its own line. A writer skips remedies that
// it has already formatted.
type RemedyWriter struct {
	Flags    string // flags that identify the cluster in kstate commands
	WhyFlags string // if set, replaces Flags in "kstate why" commands
	Margin   string // prefix for each line
	Whole    bool   // also list the individual commands of a summary action; see Operands.Series

	said    map[RemedyKey]bool
	printed map[string]bool // the commands of remedies with one step
}

// OrLabel is the label for a remedy that is an alternative to the previous one.
const OrLabel = "Or"

// SeeAbove is printed in place of a remedy that has already been shown.
const SeeAbove = "(see the remedy above)"

const remedyIndent = "     " // as wide as a label

// Lines formats r and its alternatives (see Remedy.Else) under the given label. Every line has kind
// ResumesLine. It returns nil if w has already formatted r.
func (w *RemedyWriter) Lines(label string, r *Remedy) (lines []ExplanationLine) {
	if w.said == nil {
		w.said, w.printed = map[RemedyKey]bool{}, map[string]bool{}
	}
	lead := fmt.Sprintf("%-*s", len(remedyIndent), label+":")
	if len(r.Order) == 1 && r.Else == nil && r.Command != "" && w.printed[r.Command] { // as the case of another remedy
		return nil
	}
	for ; r != nil && !w.said[r.ID()]; r = r.Else {
		w.said[r.ID()] = true
		if len(r.Order) == 1 {
			w.printed[r.Command] = true
		}
		if !r.Implied {
			lines = append(lines, w.oneCase(lead, r)...)
		}
		lead = ""
	}
	return lines
}

// oneCase begins with its condition alone if there is no label.
func (w *RemedyWriter) oneCase(label string, r *Remedy) []ExplanationLine {
	loses := r.Worst() >= LosesRecords
	head, worded := "", false
	switch {
	case label == "":
		head = capitalized(cmp.Or(r.If, "otherwise")) + ":"
	case len(r.Actions()) == 1 && !loses:
		head, worded = r.Do, true
	case r.If != "":
		head = r.If + ":"
	case loses:
		head = "if you can accept data loss:"
	default:
		head = "follow these steps"
	}
	lines := slices.Insert(w.body(r, worded), 0, remedyLine("", RemedyWords, head))
	for i := range lines {
		lines[i].Text = w.Margin + label + lines[i].Text
		lines[i].Indent += len(w.Margin + label)
		lines[i].Parts.Case = r
		label = remedyIndent
	}
	return lines
}

// Details formats the side effects, steps and caveats of r, for display below a title that already
// describes r. It omits the alternatives in r.Else.
func (w *RemedyWriter) Details(r *Remedy) []ExplanationLine { return w.body(r, len(r.Actions()) == 1) }

// body has the price, the steps and the caveats. worded tells that the words of the only step have been given.
func (w *RemedyWriter) body(r *Remedy, worded bool) (lines []ExplanationLine) {
	for _, price := range r.priceLines() {
		lines = append(lines, remedyLine("", RemedyPrice, price))
	}
	for i, a := range r.Actions() {
		number := ""
		if len(r.Order) > 1 {
			number = fmt.Sprintf("%d. ", i+1)
		}
		if !worded {
			lines = append(lines, remedyLine(number, RemedyWords, a.Do))
		}
		lines = append(lines, w.commands(strings.Repeat(" ", len(number)), a)...)
	}
	for _, caveat := range clauses(r.Caveat) {
		lines = append(lines, remedyLine("", RemedyWords, "("+caveat+")"))
	}
	return lines
}

// commands has none of a series rather than some, which could be taken for all.
func (w *RemedyWriter) commands(indent string, a Action) (lines []ExplanationLine) {
	if a.isSeries() && !w.Whole {
		return []ExplanationLine{remedyLine(indent, RemedyWords, "(to see the commands, pass --limit 0 to kstate audit or kstate why)")}
	}
	for _, step := range a.Steps() {
		if step.Command != "" {
			lines = append(lines, remedyLine(indent, RemedyCommand, w.commandLine(step)))
		}
	}
	return lines
}

func remedyLine(lead string, kind RemedyPartKind, text string) ExplanationLine {
	return ExplanationLine{ResumesLine, lead + Printable(text), len(lead), &LineParts{Remedy: []RemedyPart{{kind, text}}}}
}

func (w *RemedyWriter) commandLine(a Action) string {
	if strings.HasPrefix(a.Command, "kstate why ") {
		return a.CommandLine(cmp.Or(w.WhyFlags, w.Flags))
	}
	return a.CommandLine(w.Flags)
}

// priceLines relies on a price that begins with its worst part.
func (r *Remedy) priceLines() []string {
	lines := clauses(r.priceText())
	for i := range lines {
		lead := "Side effect: "
		if r.Worst() >= LosesRecords {
			lead = "DATA LOSS: "
		}
		if i > 0 {
			lead = "and "
		}
		lines[i] = lead + lines[i]
	}
	return lines
}

func clauses(text string) []string {
	if text == "" {
		return nil
	}
	return strings.Split(text, "; ")
}

func capitalized(text string) string { return strings.ToUpper(text[:1]) + text[1:] }

// labelAfter is the label of a remedy that is an alternative to another, which may be nil. One that is not tested
// never hides behind a fix.
func (r *Remedy) labelAfter(previous *Remedy) string {
	if previous == nil || previous.Tested && !r.Tested {
		return r.Label()
	}
	return OrLabel
}
