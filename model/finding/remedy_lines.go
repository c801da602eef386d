package finding

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"kstate/internal/util/shell"
	"kstate/internal/util/text"
)

// A RemedyWriter formats remedies as human-readable lines. The condition and any data loss come
// first, followed by numbered steps with each command on its own line. A writer skips remedies that
// it has already formatted.
//
// For example, a remedy with a condition and one alternative (see Remedy.Else) is laid out like this:
//
//	Fix: if broker 2 still has its disk, start broker 2
//	Otherwise:
//	     DATA LOSS: records will be lost from orders-0
//	     1. stop the producers
//	     2. elect an out-of-sync replica
//	        kstate elect run ...
type RemedyWriter struct {
	Flags    shell.Args // flags that identify the cluster in kstate commands
	WhyFlags shell.Args // if set, replaces Flags in "kstate why" commands
	Margin   string     // prefix for each line
	Whole    bool       // also list the individual commands of a summary action; see Operands.Series

	seenRemedies map[RemedyKey]bool // the remedies formatted so far
	seenCommands map[string]bool    // the commands of those remedies that have a single step
}

// OrLabel is the label for a remedy that is an alternative to the previous one.
const OrLabel = "Or"

// SeeAbove is printed in place of a remedy that has already been shown.
const SeeAbove = "(see the remedy above)"

// remedyIndent starts each line after a remedy's first. It is as wide as the label "Fix: ".
const remedyIndent = "     "

// Lines formats r and its alternatives (see Remedy.Else) under the given label. Every line has kind
// RemedyLine. It returns nil if w has already formatted r.
func (w *RemedyWriter) Lines(label string, r *Remedy) []ExplanationLine {
	if w.seenRemedies == nil {
		w.seenRemedies = map[RemedyKey]bool{}
		w.seenCommands = map[string]bool{}
	}

	// A remedy that is just one command adds nothing if that command was shown before, for example
	// as the alternative of another remedy.
	isLoneCommand := len(r.Order) == 1 && r.Else == nil && r.Command != nil
	if isLoneCommand && w.seenCommands[r.Command.String()] {
		return nil
	}

	var lines []ExplanationLine
	for remedy := r; remedy != nil && !w.seenRemedies[remedy.ID()]; remedy = remedy.Else {
		w.seenRemedies[remedy.ID()] = true
		if len(remedy.Order) == 1 {
			w.seenCommands[remedy.Command.String()] = true
		}

		switch {
		case remedy.Implied:
			// The preceding remedy already covers this alternative.
		case remedy == r:
			lines = append(lines, w.labelledLines(label, remedy)...)
		default:
			lines = append(lines, w.alternativeLines(remedy)...)
		}
	}
	return lines
}

// labelledLines formats r, without its alternatives, under a label such as "Fix".
func (w *RemedyWriter) labelledLines(label string, r *Remedy) []ExplanationLine {
	paddedLabel := fmt.Sprintf("%-*s", len(remedyIndent), label+":")
	losesRecords := r.Worst() >= LosesRecords

	// A single step can be the heading itself, unless a warning about data loss must precede it.
	if len(r.Actions()) == 1 && !losesRecords {
		return w.layOut(r, paddedLabel, r.Do, w.Details(r))
	}

	heading := "follow these steps"
	switch {
	case r.If != "":
		heading = r.If + ":"
	case losesRecords:
		heading = "if you can accept data loss:"
	}
	return w.layOut(r, paddedLabel, heading, w.bodyLines(r, true))
}

// alternativeLines formats r as the Else of another remedy. It has no label, and its heading is its
// condition.
func (w *RemedyWriter) alternativeLines(r *Remedy) []ExplanationLine {
	condition := cmp.Or(r.If, "otherwise")
	heading := strings.ToUpper(condition[:1]) + condition[1:] + ":"
	return w.layOut(r, "", heading, w.bodyLines(r, true))
}

// layOut returns a line with the label and heading, followed by the indented body. It adds w.Margin
// to each line, and marks it as describing r.
func (w *RemedyWriter) layOut(r *Remedy, label, heading string, body []ExplanationLine) []ExplanationLine {
	lines := slices.Insert(body, 0, remedyLine("", RemedyWords, heading))
	for i := range lines {
		prefix := w.Margin + remedyIndent
		if i == 0 {
			prefix = w.Margin + label
		}
		lines[i].Text = prefix + lines[i].Text
		lines[i].Indent += len(prefix)
		lines[i].Parts.Case = r
	}
	return lines
}

// Details formats the side effects, steps and caveats of r, for display below a title that already
// describes r. It omits the alternatives in r.Else.
func (w *RemedyWriter) Details(r *Remedy) []ExplanationLine {
	// If there is only one step, the title has already described it.
	describeSteps := len(r.Actions()) != 1
	return w.bodyLines(r, describeSteps)
}

// bodyLines formats r's side effects, steps and caveats. If describeSteps is false, it shows only
// the commands of the steps.
func (w *RemedyWriter) bodyLines(r *Remedy, describeSteps bool) []ExplanationLine {
	var lines []ExplanationLine
	for _, sideEffect := range r.labelledSideEffects() {
		lines = append(lines, remedyLine("", RemedySideEffects, sideEffect))
	}

	for i, action := range r.Actions() {
		number := ""
		if len(r.Order) > 1 {
			number = fmt.Sprintf("%d. ", i+1)
		}
		if describeSteps {
			lines = append(lines, remedyLine(number, RemedyWords, action.Do))
		}
		indent := strings.Repeat(" ", len(number))
		lines = append(lines, w.commandLines(indent, action)...)
	}

	for _, caveat := range r.Caveat {
		lines = append(lines, remedyLine("", RemedyWords, "("+caveat+")"))
	}
	return lines
}

// commandLines returns a line for each of the action's commands.
func (w *RemedyWriter) commandLines(indent string, action Action) []ExplanationLine {
	// Show either all commands of a series or none. A partial list could be mistaken for all of them.
	if action.isSeries() && !w.Whole {
		const hint = "(to see the commands, pass --limit 0 to kstate audit or kstate why)"
		return []ExplanationLine{remedyLine(indent, RemedyWords, hint)}
	}

	var lines []ExplanationLine
	for _, step := range action.Steps() {
		if step.Command != nil {
			command := w.commandWithFlags(step)
			line := remedyLine(indent, RemedyCommand, command.String())
			line.Parts.Command = command
			lines = append(lines, line)
		}
	}
	return lines
}

// commandWithFlags returns the action's command, completed with the flags that identify the cluster.
func (w *RemedyWriter) commandWithFlags(action Action) shell.Args {
	if w.WhyFlags != nil && action.Command.StartsWith("kstate", "why") {
		return action.CommandLine(w.WhyFlags)
	}
	return action.CommandLine(w.Flags)
}

// remedyLine returns a line that shows text after prefix. If the line wraps, it continues below the
// start of the text.
func remedyLine(prefix string, kind RemedyPartKind, content string) ExplanationLine {
	return ExplanationLine{
		Kind:   RemedyLine,
		Text:   prefix + text.Printable(content),
		Indent: len(prefix),
		Parts:  &LineParts{Remedy: []RemedyPart{{kind, content}}},
	}
}

// labelledSideEffects returns a line of text for each of r's side effects. The first line gets the
// label of the worst harm, so Remedy.SideEffects must list its worst side effect first.
func (r *Remedy) labelledSideEffects() []string {
	lines := slices.Clone(r.StatedSideEffects())
	for i, clause := range lines {
		switch {
		case i > 0:
			lines[i] = "and " + clause
		case r.Worst() >= LosesRecords:
			lines[i] = "DATA LOSS: " + clause
		default:
			lines[i] = "Side effect: " + clause
		}
	}
	return lines
}

// labelAfter returns the label for r in a list of alternative remedies, given the one before it, or
// nil if r is the first.
func (r *Remedy) labelAfter(previous *Remedy) string {
	if previous == nil {
		return r.Label()
	}
	// After a tested remedy, "Or" would make an untested one look tested too.
	if previous.Tested && !r.Tested {
		return r.Label()
	}
	return OrLabel
}
