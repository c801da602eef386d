package migrate

import (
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

// WriteJSON writes the report as JSON, for `kstate migrate check --json`.
func (r *Report) WriteJSON(w io.Writer) error {
	all := *r
	all.Findings = append([]Finding{}, r.Findings...) // [], not null
	return jsonout.NewEncoder(w, jsonout.Indented).Encode(&all)
}

// WriteText writes the report in human-readable form, most serious findings first. maxNames limits
// how many topics, brokers or other affected items are listed on a line. Zero means no limit.
func (r *Report) WriteText(w io.Writer, maxNames int) error {
	p := term.NewPrinter(w)
	if r.Finalized {
		p.Verdict(term.Good, term.Good.Of("The migration is finalized, so there is nothing to check."))
		p.Line(term.Plain.Of("For the next step: kstate migrate status"))
		return p.Flush()
	}

	alreadyShown := r.printVerdict(p)

	namesCut := false
	for _, group := range groupFindings(r.Findings) {
		p.Line()
		blockOf(group, maxNames).Print(p)
		if maxNames > 0 && len(group) > max(maxNames, rules.FewLines) {
			namesCut = true
		}
	}

	p.Line()
	if !r.DualWrite {
		p.Line(term.Plain.Of("Free ids for the KRaft controllers: " + model.JoinIDs(r.Controllers)))
	}
	label := "Not checked: "
	for _, what := range without(r.NotChecked, alreadyShown) {
		p.Item(term.Faint.Of(label), term.Faint.Of(what))
		label = strings.Repeat(" ", len(label))
	}
	if namesCut {
		rules.PrintNamesCut(p, maxNames)
	}
	return p.Flush()
}

// printVerdict prints the head of the report. A good outcome is qualified at once by the most
// important entries of r.NotChecked, which printVerdict returns so that they aren't repeated.
func (r *Report) printVerdict(p *term.Printer) (shown []string) {
	style := term.Good
	switch {
	case r.count(Error) > 0:
		style = term.Bad
	case r.Outcome == Unknown || r.count(Warning) > 0:
		style = term.Warn
	}

	switch {
	case r.DualWrite:
		tally := text.Plural(r.count(Error), "error") + ", " + text.Plural(r.count(Warning), "warning")
		p.Verdict(style, style.Of("The migration is in dual-write, so only the settings were checked: "+tally+"."))
		p.Line(term.Plain.Of("For the next step: kstate migrate status"))
	case r.Begun:
		p.Verdict(term.Warn, term.Warn.Of("A migration has begun already and may have finished."))
		p.Line(term.Plain.Of(askStatus))
		p.Section("This is what a new migration would run into now:")
	case r.Outcome == GoesThrough && r.uncheckedLogins != "":
		p.Verdict(style, style.Of(r.outcomeText()), term.Plain.Of(" Not checked: "+r.uncheckedLogins+"."))
		shown = append(shown, r.uncheckedLogins)
	default:
		p.Verdict(style, style.Of(r.outcomeText()))
	}

	if slices.Contains(r.OnlyIf, kafkaAcceptsFiles) {
		p.Item(term.Plain.Of("Not checked: "), term.Plain.Of(kafkasOwnCheck))
		shown = append(shown, kafkasOwnCheck)
	}
	return shown
}

// outcomeText describes the outcome, along with the conditions and side effects of a good one.
func (r *Report) outcomeText() string {
	conditions := strings.Join(r.OnlyIf, ", and ")
	isDoubtful := len(without(r.OnlyIf, []string{kafkaAcceptsFiles})) > 0
	changesBehaviour := hasKind(r.Findings, "setting-differs") || hasKind(r.Findings, "broker-files-differ")

	if r.Outcome == GoesThrough {
		switch {
		case isDoubtful:
			return "The migration would succeed only if " + conditions + "."
		case changesBehaviour && conditions != "":
			return "If " + conditions + ", the migration would succeed, but change how the cluster behaves."
		case changesBehaviour:
			return "The migration would succeed, but change how the cluster behaves."
		case conditions != "":
			return "The migration goes through if " + conditions + "."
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

// groupFindings splits findings into runs that have the same kind, effect and fix.
func groupFindings(findings []Finding) (groups [][]Finding) {
	for len(findings) > 0 {
		n := 1
		for n < len(findings) && findings[n].sharesBlock(&findings[0]) {
			n++
		}
		groups = append(groups, findings[:n])
		findings = findings[n:]
	}
	return groups
}

func (f *Finding) sharesBlock(other *Finding) bool {
	return f.Kind == other.Kind && f.Effect == other.Effect && f.Fix == other.Fix
}

// blockOf lays out a group of findings, followed by their common effect and fix. Each finding gets
// a line, unless there are so many that one line lists their subjects.
func blockOf(group []Finding, maxNames int) *rules.Block {
	first := &group[0]
	var subjects, texts []string
	for i := range group {
		subjects = append(subjects, group[i].Subject)
		texts = append(texts, group[i].Text)
	}
	if len(group) > rules.FewLines {
		texts = []string{strings.Replace(first.rule.textForMany, "%s", rules.NameSubjects(subjects, maxNames), 1)}
	}

	b := &rules.Block{Severity: finding.Severity(first.Severity)}
	for _, paragraph := range texts {
		b.Lines = append(b.Lines, rules.BlockLine{Severity: b.Severity, Text: term.Strong.Each(paragraph)})
	}

	b.Notes = []rules.BlockNote{{Text: term.Plain.Each(first.Effect)}}
	if first.Fix != "" && first.Fix != askStatus { // printVerdict has shown that advice
		b.Notes = append(b.Notes, rules.BlockNote{Label: "Fix: ", Text: term.Plain.Each(first.Fix)})
	}
	for _, line := range first.Lines {
		b.Notes = append(b.Notes, rules.BlockNote{Label: "     ", Text: term.Plain.Each(line)})
	}
	return b
}
