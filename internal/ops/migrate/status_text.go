package migrate

import (
	"io"
	"slices"
	"strings"
	"time"

	"kstate/internal/util/jsonout"
	"kstate/internal/util/term"
)

// WriteJSON writes the status as JSON, for `kstate migrate status --json`.
func (st *Status) WriteJSON(w io.Writer) error {
	return jsonout.NewEncoder(w, jsonout.Indented).Encode(st)
}

// WriteText writes the status in human-readable form. It uses now to show how long the current
// phase has lasted.
func (st *Status) WriteText(w io.Writer, now time.Time) error {
	p := term.NewPrinter(w)
	st.printPhase(p, now)

	for _, d := range st.Problems() {
		p.Line()
		p.Item(term.Bad.Of("Danger: "), term.Plain.Of(st.dangerText(d)))
		if d == CopySkipped && st.DeletesInSeconds != nil {
			p.Line(term.Bad.Sprintf("        It begins in %v at the earliest.", time.Duration(*st.DeletesInSeconds)*time.Second))
		}
	}
	for _, what := range st.Unknowns {
		p.Line()
		p.Item(term.Warn.Of("Not known: "), term.Plain.Of(what))
	}

	st.printBrokers(p)
	st.printControllers(p)
	for _, what := range st.WaitsFor {
		p.Item(term.Warn.Of("Waits for "), term.Plain.Of(what))
	}

	p.Line()
	p.Item(term.Heading.Of("Finalize: "), st.Finalize.spans()...)
	p.Item(term.Heading.Of("Go back:  "), st.Back.spans()...)
	if st.Back.Note != "" {
		p.Item(term.Faint.Of("          Note: "), term.Plain.Of(st.Back.Note))
	}
	if next := st.Next(); next != "" {
		p.Line()
		p.Item(term.Good.Of("Next: "), term.Plain.Of(next))
	}
	return p.Flush()
}

// printPhase prints the phase and, if that is known, how long it has lasted.
func (st *Status) printPhase(p *term.Printer, now time.Time) {
	style := term.Strong
	if len(st.Problems()) > 0 {
		style = term.Bad
	} else if !st.Known() {
		style = term.Warn
	}
	text := st.PhaseText()
	spans := []term.Span{style.Of(strings.ToUpper(text[:1]) + text[1:])}

	elapsed := now.Sub(time.UnixMilli(st.Since)).Round(time.Second)
	if st.Since > 0 && elapsed > 0 && !slices.Contains(st.Phases, Finalized) {
		atLeast := ""
		if st.znodes.kraftOwnsController { // ZooKeeper shows only the last failover
			atLeast = "at least "
		}
		spans = append(spans, term.Faint.Sprintf(" (for %s%v)", atLeast, elapsed))
	}
	p.Verdict(style, spans...)
}

// modeLabels lists the modes in the order in which they are printed.
var modeLabels = []struct {
	mode  Mode
	label string
}{
	{ZooKeeperMode, "In ZooKeeper mode"},
	{HybridMode, "In ZooKeeper mode, with the migration flag"},
	{KRaftMode, "In KRaft mode"},
	{Down, "Down"},
	{unknownMode, "Mode not known (pass --bootstrap-server)"},
}

// printBrokers prints a line for each mode that any broker is in.
func (st *Status) printBrokers(p *term.Printer) {
	if len(st.Modes) == 0 {
		return
	}

	p.Line()
	for _, m := range modeLabels {
		style := term.Plain
		if m.mode == Down {
			style = term.Removed
		}
		if ids := st.Brokers(m.mode); len(ids) > 0 {
			p.Line(style.Of(m.label + ": " + nameBrokers(ids)))
		}
	}
}

// printControllers gives each controller a line, and says once why they refuse the login.
func (st *Status) printControllers(p *term.Printer) {
	if len(st.Controllers) == 0 {
		return
	}
	p.Line()
	for _, c := range st.Controllers {
		style := term.Plain
		if c.silent() {
			style = term.Warn
		}
		p.Item(style.Of("Controller "+c.name()+": "), style.Of(c.describe()))
	}
	if refusing := st.Controllers.where(Controller.refuses); len(refusing) > 0 {
		p.Item(term.Warn.Of("Login refused: "), term.Plain.Of(refusing[0].Problem+". "+st.loginAdvice()))
	}
}

// describe returns c's state in a phrase such as "active, with the migration flag".
func (c Controller) describe() string {
	var parts []string
	if c.Active {
		parts = append(parts, "active")
	} else if c.runs() {
		parts = append(parts, "up")
	}
	if c.hasFlag() {
		parts = append(parts, "with the migration flag")
	} else if c.lacksFlag() {
		parts = append(parts, "without the migration flag")
	}
	switch {
	case c.refuses():
		parts = append(parts, "refuses the login")
	case c.Contact == NoAnswer:
		parts = append(parts, "does not answer ("+c.Problem+")")
	case c.Problem != "":
		parts = append(parts, "does not name the leader ("+c.Problem+")")
	}
	return strings.Join(parts, ", ")
}

// spans formats the verdict as a short answer, followed by the reason.
func (v *Verdict) spans() []term.Span {
	switch {
	case v.Safe == nil:
		return term.Plain.Each(v.Reason)
	case *v.Safe:
		return []term.Span{term.Good.Of("yes"), term.Plain.Of(", " + v.Reason)}
	case v.Unknown:
		return []term.Span{term.Warn.Of("not known"), term.Plain.Of(", " + v.Reason)}
	case v.onlyWithKstate:
		return []term.Span{term.Good.Of("only with kstate"), term.Plain.Of(": " + v.Reason)}
	}
	return []term.Span{term.Bad.Of("no"), term.Plain.Of(", " + v.Reason)}
}
