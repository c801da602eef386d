package migrate

import (
	"io"
	"slices"
	"strings"

	"kstate/internal/diagnose/rules"
	"kstate/internal/util/jsonout"
	"kstate/internal/util/term"
	"kstate/model"
)

// WriteJSON writes the report as JSON, for `kstate migrate check --json`.
func (r *Report) WriteJSON(w io.Writer) error {
	all := *r
	all.Findings = append([]Finding{}, r.Findings...) // [], not null
	return jsonout.NewEncoder(w, jsonout.Indented).Encode(&all)
}

// WriteText writes the report in human-readable form, most serious findings first. The names argument limits
// how many topics, brokers or other affected items are listed on a line. Zero means no limit.
func (r *Report) WriteText(w io.Writer, names int) error {
	p := term.NewPrinter(w)
	style := term.Good
	switch {
	case slices.ContainsFunc(r.Findings, func(f Finding) bool { return f.Severity == Error }):
		style = term.Bad
	case r.Outcome == Unknown || slices.ContainsFunc(r.Findings, func(f Finding) bool { return f.Severity == Warning }):
		style = term.Warn
	}
	notChecked := r.NotChecked
	switch {
	case r.Finalized:
		p.Verdict(term.Good, term.Good.Of("The migration is finalized, so there is nothing to check."))
		p.Line(term.Plain.Of("For the next step: kstate migrate status"))
		return p.Flush()
	case r.DualWrite:
		p.Verdict(style, style.Of("The migration is in dual-write, so only the settings were checked: "+r.tally()+"."))
		p.Line(term.Plain.Of("For the next step: kstate migrate status"))
	case r.Begun:
		p.Verdict(term.Warn, term.Warn.Of("A migration has begun already and may have finished."))
		p.Line(term.Plain.Of(askStatus))
		p.Section("This is what a new migration would run into now:")
	case r.Outcome == GoesThrough && r.uncheckedLogins != "":
		p.Verdict(style, style.Of(r.outcomeText()), term.Plain.Of(" Not checked: "+r.uncheckedLogins+"."))
		notChecked = without(notChecked, []string{r.uncheckedLogins})
	default:
		p.Verdict(style, style.Of(r.outcomeText()))
	}
	if r.hasFiles && r.Outcome == GoesThrough {
		p.Item(term.Plain.Of("Not checked: "), term.Plain.Of(kafkasOwnCheck))
		notChecked = without(notChecked, []string{kafkasOwnCheck})
	}
	cut := false
	for rest := r.Findings; len(rest) > 0; {
		n := 1
		for n < len(rest) && rest[n].sharesBlock(&rest[0]) {
			n++
		}
		p.Line()
		blockOf(rest[:n], names).Print(p)
		rest, cut = rest[n:], cut || names > 0 && n > max(names, rules.FewLines)
	}
	p.Line()
	if !r.DualWrite {
		p.Line(term.Plain.Of("Free ids for the KRaft controllers: " + model.JoinIDs(r.Controllers)))
	}
	for i, what := range notChecked {
		p.Item(term.Faint.Of([...]string{"Not checked: ", "             "}[min(i, 1)]), term.Faint.Of(what))
	}
	if cut {
		rules.PrintNamesCut(p, names)
	}
	return p.Flush()
}

func (r *Report) outcomeText() string {
	has := func(kinds ...string) bool {
		return slices.ContainsFunc(r.Findings, func(f Finding) bool { return slices.Contains(kinds, f.Kind) })
	}
	switch {
	case r.Outcome == GoesThrough && has("controller-user-refused"):
		return "The migration would succeed only if the brokers accept the controllers' user."
	case r.Outcome == GoesThrough && slices.ContainsFunc(r.Findings, func(f Finding) bool { return f.Setting == zooKeeperTLSSetting }):
		return "The migration would succeed only if the controllers can connect to ZooKeeper."
	case r.Outcome == GoesThrough && has("voter-port-differs"):
		return "The migration would succeed only if the nodes reach the controllers."
	case r.Outcome == GoesThrough && has("setting-differs", "broker-files-differ"):
		return "The migration would succeed, but change how the cluster behaves."
	}
	for _, o := range outcomeTexts {
		if o.outcome == r.Outcome {
			return o.text
		}
	}
	return string(r.Outcome)
}

// tally counts the errors and the warnings.
func (r *Report) tally() string {
	count := map[Severity]int{}
	for i := range r.Findings {
		count[r.Findings[i].Severity]++
	}
	return model.Plural(count[Error], "error") + ", " + model.Plural(count[Warning], "warning")
}

// sharesBlock tells whether two findings have the same consequence and the same fix.
func (f *Finding) sharesBlock(other *Finding) bool {
	return f.Kind == other.Kind && f.Then == other.Then && f.First == other.First
}

// blockOf words the findings of one kind.
func blockOf(same []Finding, names int) *rules.Block {
	first := &same[0]
	var subjects, texts []string
	for i := range same {
		subjects, texts = append(subjects, same[i].Subject), append(texts, same[i].Text)
	}
	if len(same) > rules.FewLines {
		texts = []string{strings.Replace(first.rule.textForMany, "%s", rules.NameSubjects(subjects, names), 1)}
	}
	b := &rules.Block{Severity: model.Severity(first.Severity), Notes: []rules.BlockNote{{Text: term.Plain.Each(first.Then)}}}
	for _, text := range texts {
		b.Lines = append(b.Lines, rules.BlockLine{Severity: b.Severity, Text: term.Strong.Each(text)})
	}
	if first.First != "" && first.First != askStatus { // that one is at the top
		b.Notes = append(b.Notes, rules.BlockNote{Label: "Fix: ", Text: term.Plain.Each(first.First)})
	}
	for _, line := range first.Lines {
		b.Notes = append(b.Notes, rules.BlockNote{Label: "     ", Text: term.Plain.Each(line)})
	}
	return b
}
