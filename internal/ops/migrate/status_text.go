package migrate

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"kstate/internal/util/jsonout"
	"kstate/internal/util/term"
	"kstate/model"
)

// WriteJSON writes the status as JSON, for `kstate migrate status --json`.
func (st *Status) WriteJSON(w io.Writer) error {
	return jsonout.NewEncoder(w, jsonout.Indented).Encode(st)
}

// WriteText writes the status in human-readable form. It uses now to show how long the current
// phase has lasted:
//
//	KRaft controllers are in charge, and keep ZooKeeper up to date (for at least 5m0s)
//
//	In ZooKeeper mode, with the migration flag: broker 2
//	In KRaft mode: broker 1
//
//	Controller 3000: active, with the migration flag
//
//	Finalize: no, broker 2 still runs in ZooKeeper mode, and would be cut off
//	Go back:  yes, restart broker 1 in ZooKeeper mode, with the migration flag, ...
//
//	Next: ...
func (st *Status) WriteText(w io.Writer, now time.Time) error {
	p := term.NewPrinter(w)
	st.printPhase(p, now)
	st.printDangers(p)
	for _, unknown := range st.Unknowns {
		p.Line()
		p.Item(term.Warn.Of("Not known: "), term.Plain.Of(unknown))
	}

	st.printBrokers(p)
	st.printControllers(p)
	for _, node := range st.WaitsFor {
		p.Item(term.Warn.Of("Waits for "), term.Plain.Of(node))
	}

	st.printAdvice(p)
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
	headline := style.Of(capitalize(text))

	// st.Since comes from ZooKeeper, which doesn't show when a migration was finalized.
	startIsKnown := st.Since > 0 && !slices.Contains(st.Phases, Finalized)
	elapsed := now.Sub(time.UnixMilli(st.Since)).Round(time.Second)
	switch {
	case !startIsKnown || elapsed <= 0:
		p.Verdict(style, headline)
	case st.znodes.kraftOwnsController: // ZooKeeper shows only the last failover
		p.Verdict(style, headline, term.Faint.Sprintf(" (for at least %v)", elapsed))
	default:
		p.Verdict(style, headline, term.Faint.Sprintf(" (for %v)", elapsed))
	}
}

// printDangers prints a paragraph for each danger that the operator must act on.
func (st *Status) printDangers(p *term.Printer) {
	for _, d := range st.Problems() {
		p.Line()
		p.Item(term.Bad.Of("Danger: "), term.Plain.Of(st.dangerText(d)))
		if d == CopySkipped && st.DeletesInSeconds != nil {
			untilDeletion := time.Duration(*st.DeletesInSeconds) * time.Second
			p.Line(term.Bad.Sprintf("        Without an election, it begins in %v at the earliest.", untilDeletion))
		}
	}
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
			p.Line(style.Of(m.label + ": " + model.NameBrokers(ids)))
		}
	}
}

// printControllers prints a line for each KRaft controller. If any reject kstate's login, it adds the
// error of the first one, with advice.
func (st *Status) printControllers(p *term.Printer) {
	if len(st.Controllers) == 0 {
		return
	}

	p.Line()
	for _, c := range st.Controllers {
		style := term.Plain
		if c.isUnresponsive() {
			style = term.Warn
		}
		p.Item(style.Sprintf("Controller %s: ", c.name()), style.Of(c.describe()))
	}

	if refusing := st.Controllers.where(Controller.rejectsLogin); len(refusing) > 0 {
		p.Item(term.Warn.Of("Login refused: "), term.Plain.Sprintf("%s. %s", refusing[0].Problem, st.loginAdvice()))
	}
}

const fixLoginAdvice = "Pass --command-config a login that the controllers' listener accepts"

// loginAdvice says what to do about controllers that reject kstate's login. If another controller accepts
// the same login, the fault is probably theirs. Otherwise it is probably the login's.
func (st *Status) loginAdvice() string {
	if misconfigured := st.Controllers.misconfigured(); len(misconfigured) > 0 {
		return fmt.Sprintf("Another controller accepts the login in --command-config, so check the security settings of %s",
			misconfigured)
	}
	return fixLoginAdvice
}

// describe returns c's state in a phrase such as "active, with the migration flag".
func (c Controller) describe() string {
	var parts []string
	if c.Active {
		parts = append(parts, "active")
	} else if c.isRunning() {
		parts = append(parts, "up")
	}

	if c.hasMigrationFlag() {
		parts = append(parts, "with the migration flag")
	} else if c.lacksMigrationFlag() {
		parts = append(parts, "without the migration flag")
	}

	switch {
	case c.rejectsLogin():
		parts = append(parts, "refuses the login")
	case c.Contact == NoAnswer:
		parts = append(parts, fmt.Sprintf("does not answer (%s)", c.Problem))
	case c.Problem != "":
		parts = append(parts, fmt.Sprintf("does not name the leader (%s)", c.Problem))
	}
	return strings.Join(parts, ", ")
}

// printAdvice prints whether it is safe to finalize or to roll back, and the next step.
func (st *Status) printAdvice(p *term.Printer) {
	p.Line()
	p.Item(term.Heading.Of("Finalize: "), st.Finalize.spans()...)
	p.Item(term.Heading.Of("Go back:  "), st.Back.spans()...)
	if st.Back.Note != "" {
		p.Item(term.Faint.Of("          Note: "), term.Plain.Of(st.Back.Note))
	}

	p.Line()
	st.Next.print(p)
}

// print prints the steps after "Next:", each in a paragraph of its own.
func (steps Steps) print(p *term.Printer) {
	label := "Next: "
	margin := strings.Repeat(" ", len(label))
	for i, sentence := range steps.sentences() {
		if steps.continues(i) && len(steps[i].If) > 0 {
			label += "  " // the step stands under its condition
		}
		p.Item(term.Good.Of(label), term.Plain.Of(sentence))
		label = margin
	}
}

// spans formats the verdict as a short answer, followed by the reason.
func (v *Verdict) spans() []term.Span {
	switch {
	case v.Safe == nil: // there is nothing to do, and so no answer
		return []term.Span{term.Plain.Of(v.Reason)}
	case *v.Safe:
		return []term.Span{term.Good.Of("yes"), term.Plain.Of(", " + v.Reason)}
	case v.Unknown:
		return []term.Span{term.Warn.Of("not known"), term.Plain.Of(", " + v.Reason)}
	case v.onlyWithKstate:
		return []term.Span{term.Good.Of("only with kstate"), term.Plain.Of(": " + v.Reason)}
	}
	return []term.Span{term.Bad.Of("no"), term.Plain.Of(", " + v.Reason)}
}
