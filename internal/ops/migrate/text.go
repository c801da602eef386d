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
		r.printNext(p)
		return p.Flush()
	}

	r.printVerdict(p)
	groups := groupFindings(r.Findings)
	for _, group := range groups {
		p.Line()
		group.block(maxNames).Print(p)
	}

	p.Line()
	if !r.DualWrite {
		p.Line(term.Plain.Of("Free ids for the KRaft controllers: " + model.JoinIDs(r.Controllers)))
	}
	printNotCheckedList(p, r.notCheckedBesidesVerdict())
	if slices.ContainsFunc(groups, func(g findingGroup) bool { return g.isTruncatedAt(maxNames) }) {
		rules.PrintTruncationNote(p, maxNames)
	}
	r.printNext(p)
	return p.Flush()
}

// printNext prints the planner's steps, or else where to get them if a migration is under way.
func (r *Report) printNext(p *term.Printer) {
	switch {
	case len(r.Next) > 0:
		p.Line()
		if r.count(Error) > 0 {
			p.Line(term.Warn.Of("Correct any error in a znode or file before the next step."))
		}
		r.Next.print(p)
	case r.Finalized, r.DualWrite:
		p.Line(term.Plain.Of("For the next step: kstate migrate status"))
	}
}

// printVerdict prints the head of the report. A good outcome is qualified at once by the most
// important entries of r.NotChecked.
func (r *Report) printVerdict(p *term.Printer) {
	style := r.verdictStyle()
	switch {
	case r.DualWrite:
		p.Verdict(style, style.Sprintf("The migration is in dual-write, so only the settings were checked: %s, %s.",
			text.Plural(r.count(Error), "error"), text.Plural(r.count(Warning), "warning")))
	case r.Begun:
		p.Verdict(term.Warn, term.Warn.Of("A migration has begun already and may have finished."))
		p.Line(term.Plain.Of(checkProgressAdvice))
		p.Section("This is what a new migration would run into now:")
	case r.verdictMentionsLogins():
		p.Verdict(style, style.Of(r.outcomeText()), term.Plain.Sprintf(" Not checked: %s.", r.uncheckedLogins))
	default:
		p.Verdict(style, style.Of(r.outcomeText()))
	}

	if r.dependsOnConfigFiles() { // say how to have Kafka check them
		p.Item(term.Plain.Of("Not checked: "), term.Plain.Of(notCheckedOtherSettings))
	}
}

// verdictMentionsLogins reports whether a new migration would go through, given logins that kstate
// couldn't check.
func (r *Report) verdictMentionsLogins() bool {
	isNew := !r.DualWrite && !r.Begun
	return isNew && r.Outcome == GoesThrough && r.uncheckedLogins != ""
}

// dependsOnConfigFiles reports whether the outcome holds only if Kafka accepts the config files.
func (r *Report) dependsOnConfigFiles() bool { return slices.Contains(r.OnlyIf, kafkaAcceptsFiles) }

// notCheckedBesidesVerdict returns the entries of r.NotChecked that printVerdict doesn't show.
func (r *Report) notCheckedBesidesVerdict() []string {
	var shown []string
	if r.verdictMentionsLogins() {
		shown = append(shown, r.uncheckedLogins)
	}
	if r.dependsOnConfigFiles() {
		shown = append(shown, notCheckedOtherSettings)
	}
	return without(r.NotChecked, shown)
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
	if r.Outcome != GoesThrough {
		return r.Outcome.describe()
	}

	// Each condition is a clause such as "the nodes reach the controllers". kafkaAcceptsFiles
	// applies whenever there are config files, so it is no reason for doubt.
	conditions := strings.Join(r.OnlyIf, ", and ")
	isDoubtful := len(without(r.OnlyIf, []string{kafkaAcceptsFiles})) > 0
	hasSideEffects := changesClusterBehaviour(r.Findings)

	switch {
	case isDoubtful:
		return fmt.Sprintf("The migration would succeed only if %s.", conditions)
	case hasSideEffects && conditions != "":
		return fmt.Sprintf("If %s, the migration would succeed, but change how the cluster behaves.", conditions)
	case hasSideEffects:
		return "The migration would succeed, but change how the cluster behaves."
	case conditions != "":
		return fmt.Sprintf("The migration goes through if %s.", conditions)
	}
	return GoesThrough.describe()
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

// printNotCheckedList prints the entries one below the other, with a label before the first.
func printNotCheckedList(p *term.Printer, entries []string) {
	label := "Not checked: "
	indent := strings.Repeat(" ", len(label))
	for _, entry := range entries {
		p.Item(term.Faint.Of(label), term.Faint.Of(entry))
		label = indent
	}
}
