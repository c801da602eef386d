package migrate

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"kstate/internal/diagnose/rules"
	"kstate/internal/util/jsonout"
	"kstate/internal/util/term"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
)

// This file prints the Report of `kstate migrate check`, which predicts the outcome of a migration.

// WriteJSON writes the report as JSON.
func (r *Report) WriteJSON(w io.Writer) error {
	encoded := *r
	encoded.Findings = append([]Finding{}, r.Findings...) // [], not null
	return jsonout.NewEncoder(w, jsonout.Indented).Encode(&encoded)
}

// WriteText writes the report in human-readable form: the verdict, the findings with the most serious
// first, and what wasn't checked. maxNames limits how many topics, brokers or other affected items are
// listed on a line. Zero means no limit.
func (r *Report) WriteText(w io.Writer, maxNames int) error {
	p := term.NewPrinter(w)
	if r.Finalized {
		p.Verdict(term.Good, term.Good.Of("The migration is finalized, so there is nothing to check."))
		p.Line(term.Plain.Of("For the next step: kstate migrate status"))
		return p.Flush()
	}

	caveats := r.printVerdict(p)
	truncated := r.printFindings(p, maxNames)

	p.Line()
	if !r.DualWrite {
		p.Line(term.Plain.Of("Free ids for the KRaft controllers: " + model.JoinIDs(r.Controllers)))
	}
	printNotCheckedList(p, without(r.NotChecked, caveats))
	if truncated {
		rules.PrintTruncationNote(p, maxNames)
	}
	return p.Flush()
}

// printVerdict prints the head of the report. A good outcome is qualified at once by the most
// important entries of r.NotChecked, which printVerdict returns so that they aren't repeated.
func (r *Report) printVerdict(p *term.Printer) (caveats []string) {
	style := r.verdictStyle()
	switch {
	case r.DualWrite:
		p.Verdict(style, style.Sprintf("The migration is in dual-write, so only the settings were checked: %s, %s.",
			text.Plural(r.count(Error), "error"), text.Plural(r.count(Warning), "warning")))
		p.Line(term.Plain.Of("For the next step: kstate migrate status"))
	case r.Begun:
		p.Verdict(term.Warn, term.Warn.Of("A migration has begun already and may have finished."))
		p.Line(term.Plain.Of(checkProgressAdvice))
		p.Section("This is what a new migration would run into now:")
	case r.Outcome == GoesThrough && r.uncheckedLogins != "":
		p.Verdict(style, style.Of(r.outcomeText()), term.Plain.Sprintf(" Not checked: %s.", r.uncheckedLogins))
		caveats = append(caveats, r.uncheckedLogins)
	default:
		p.Verdict(style, style.Of(r.outcomeText()))
	}

	// If the outcome depends on Kafka accepting the config files, say how to have Kafka check them.
	if slices.Contains(r.OnlyIf, kafkaAcceptsFiles) {
		p.Item(term.Plain.Of("Not checked: "), term.Plain.Of(notCheckedOtherSettings))
		caveats = append(caveats, notCheckedOtherSettings)
	}
	return caveats
}

func (r *Report) verdictStyle() term.Style {
	switch {
	case r.count(Error) > 0:
		return term.Bad
	case r.Outcome == Unknown || r.count(Warning) > 0:
		return term.Warn
	}
	return term.Good
}

// outcomeText describes the outcome, along with the conditions and side effects of a good one.
func (r *Report) outcomeText() string {
	if r.Outcome == GoesThrough {
		// Each condition is a clause such as "the nodes reach the controllers". kafkaAcceptsFiles
		// applies whenever there are config files, so it is no reason for doubt.
		conditions := strings.Join(r.OnlyIf, ", and ")
		isDoubtful := len(without(r.OnlyIf, []string{kafkaAcceptsFiles})) > 0
		changesBehaviour := hasKind(r.Findings, "setting-differs") || hasKind(r.Findings, "broker-files-differ")

		switch {
		case isDoubtful:
			return fmt.Sprintf("The migration would succeed only if %s.", conditions)
		case changesBehaviour && conditions != "":
			return fmt.Sprintf("If %s, the migration would succeed, but change how the cluster behaves.", conditions)
		case changesBehaviour:
			return "The migration would succeed, but change how the cluster behaves."
		case conditions != "":
			return fmt.Sprintf("The migration goes through if %s.", conditions)
		}
	}

	for _, o := range outcomeTexts {
		if o.outcome == r.Outcome {
			return o.text
		}
	}
	return string(r.Outcome)
}

// count returns the number of findings with the given severity.
func (r *Report) count(severity Severity) int {
	n := 0
	for i := range r.Findings {
		if r.Findings[i].Severity == severity {
			n++
		}
	}
	return n
}

// printFindings prints a block for each group of similar findings. It reports whether maxNames has
// truncated the list of subjects in any of them.
func (r *Report) printFindings(p *term.Printer, maxNames int) (truncated bool) {
	for _, group := range groupFindings(r.Findings) {
		p.Line()
		blockOf(group, maxNames).Print(p)
		if sharesOneLine(group) && maxNames > 0 && len(group) > maxNames {
			truncated = true
		}
	}
	return truncated
}

// groupFindings splits findings into runs that have the same kind, effect and fix.
func groupFindings(findings []Finding) (groups [][]Finding) {
	for len(findings) > 0 {
		n := 1
		for n < len(findings) && findings[n].isSimilarTo(&findings[0]) {
			n++
		}
		groups = append(groups, findings[:n])
		findings = findings[n:]
	}
	return groups
}

func (f *Finding) isSimilarTo(other *Finding) bool {
	return f.Kind == other.Kind && f.Effect == other.Effect && f.Fix == other.Fix
}

// sharesOneLine reports whether a group has too many findings to give each a line of its own.
func sharesOneLine(group []Finding) bool { return len(group) > rules.ShortListLen }

// blockOf lays out a group of findings, followed by their common effect and fix.
func blockOf(group []Finding, maxNames int) *rules.Block {
	first := &group[0]
	severity := finding.Severity(first.Severity)

	var lines []rules.BlockLine
	for _, line := range describeFindingGroup(group, maxNames) {
		lines = append(lines, rules.BlockLine{Severity: severity, Text: term.Strong.Each(line)})
	}

	notes := []rules.BlockNote{{Text: term.Plain.Each(first.Effect)}}
	if first.Fix != "" && first.Fix != checkProgressAdvice { // printVerdict has shown checkProgressAdvice
		notes = append(notes, rules.BlockNote{Label: "Fix: ", Text: term.Plain.Each(first.Fix)})
	}
	for _, configLine := range first.Lines {
		notes = append(notes, rules.BlockNote{Label: "     ", Text: term.Plain.Each(configLine)})
	}
	return &rules.Block{Severity: severity, Lines: lines, Notes: notes}
}

// describeFindingGroup returns the text of each finding, or else one line that lists their subjects,
// such as "Topics have no id: a, b, c and 4 more".
func describeFindingGroup(group []Finding, maxNames int) []string {
	var subjects, texts []string
	for i := range group {
		subjects = append(subjects, group[i].Subject)
		texts = append(texts, group[i].Text)
	}
	if !sharesOneLine(group) {
		return texts
	}

	template := group[0].rule.textForMany // "Topics have no id: %s"
	return []string{strings.Replace(template, "%s", rules.ListSubjects(subjects, maxNames), 1)}
}

// printNotCheckedList prints the entries one below the other, with a label before the first.
func printNotCheckedList(p *term.Printer, entries []string) {
	label := "Not checked: "
	indent := strings.Repeat(" ", len(label))
	for _, entry := range entries {
		p.Item(term.Faint.Of(label), term.Faint.Of(entry))
		label = indent
	}
}
