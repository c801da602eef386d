package migrate

import (
	"io"
	"slices"
	"strings"
	"time"

	"kstate/internal/util/jsonout"
	"kstate/internal/util/term"
)

// fixedDangerTexts says what harm each danger does, and what to do about it. The method dangerText
// supplies the texts that depend on the cluster.
var fixedDangerTexts = map[Danger]string{
	LeftBehind:  "/migration was left behind by an earlier migration. The next one would copy nothing, and delete all topics. Run kstate migrate back --clean before you start it",
	CopySkipped: "Nothing was copied from ZooKeeper, and all topics are about to be deleted there. Stop the KRaft controllers now, then run kstate migrate back",
	EpochAbove:  "If ZooKeeper mode comes back, its controller could not change some partitions: they would refuse producers with acks=all after the next failure (KAFKA-20488). kstate migrate back prevents that",
	QuorumLost:  "No leader can be elected for any partition, and no ISR can change: if a broker stops now, its partitions refuse producers",
	CutOff:      "The migration is finalized, but some brokers still run in ZooKeeper mode. They will get leaderships that they never hear of, and those partitions can't be written. Restart these brokers in KRaft mode now",
}

// epochAboveNow replaces the text for EpochAbove once a broker is the controller again.
const epochAboveNow = "The controller can't change some partitions now: they refuse producers with acks=all after the next failure (KAFKA-20488). Run kstate migrate back"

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

// dangerText says what harm d does to this cluster, and what to do about it.
func (st *Status) dangerText(d Danger) string {
	switch {
	case d == EpochAbove && !st.znodes.kraftOwnsController:
		return epochAboveNow
	case d == QuorumLost && !st.znodes.kraftOwnsController:
		return "The migration cannot begin without an active KRaft controller. The old controller is still in charge"
	case d == Stalled:
		return st.stallText()
	case d == MetadataUndelivered:
		return "No new leader or ISR reaches " + nameBrokers(st.UnsyncedBrokers) + ": if any broker stops now, its partitions refuse producers. " +
			"The controllers' user may lack super.users or ClusterAction on the brokers, or they may lack a key store, a login or a route for the inter-broker listener"
	case d == FlagMissing:
		flagless := st.Controllers.where(Controller.lacksFlag)
		return "The next failover may finalize the migration, and cut off " + nameBrokers(st.zooKeeperBrokers()) + ": " +
			flagless.String() + flagless.inflect(" has", " have") + " no migration flag"
	}
	return fixedDangerTexts[d]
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
