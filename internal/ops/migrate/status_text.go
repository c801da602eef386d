package migrate

import (
	"io"
	"strings"
	"time"

	"kstate/internal/jsonout"
	"kstate/internal/term"
)

// dangerTexts say what each danger does, and what to do.
var dangerTexts = map[Danger]string{
	LeftBehind:  "/migration was left behind by an earlier migration. The next one would copy nothing, and delete all topics. Run kstate migrate back --clean before you start it",
	CopySkipped: "Nothing was copied from ZooKeeper, and all topics are about to be deleted there. Stop the KRaft controllers now, then run kstate migrate back",
	EpochAbove:  "If ZooKeeper mode comes back, its controller could not change some partitions: they would refuse producers with acks=all after the next failure (KAFKA-20488). kstate migrate back prevents that",
	CutOff:      "The migration is finalized, but some brokers still run in ZooKeeper mode. They will get leaderships that they never hear of, and those partitions can't be written. Restart these brokers in KRaft mode now",
}

// epochAboveNow is for EpochAbove once a broker is the controller again.
const epochAboveNow = "The controller can't change some partitions now: they refuse producers with acks=all after the next failure (KAFKA-20488). Run kstate migrate back"

// WriteJSON writes what `kstate migrate status --json` prints.
func (st *Status) WriteJSON(w io.Writer) error {
	return jsonout.NewEncoder(w, jsonout.Indented).Encode(st)
}

// WriteText writes the status for people. now is for how long it has been so.
func (st *Status) WriteText(w io.Writer, now time.Time) error {
	p := term.NewPrinter(w)
	text, style := st.PhaseText(), term.Strong
	if len(st.Dangers) > 0 {
		style = term.Bad
	} else if !st.Known() {
		style = term.Warn
	}
	phase := []term.Span{style.Of(strings.ToUpper(text[:1]) + text[1:])}
	if since := now.Sub(time.UnixMilli(st.Since)).Round(time.Second); st.Since > 0 && since > 0 {
		phase = append(phase, term.Faint.Sprintf(" (for %v)", since))
	}
	p.Verdict(style, phase...)
	for _, d := range st.Dangers {
		p.Line()
		p.Item(term.Bad.Of("Danger: "), term.Plain.Of(st.dangerText(d)))
		if d == CopySkipped && st.Deletes != nil {
			p.Line(term.Bad.Sprintf("        It begins in %v at the earliest.", time.Duration(*st.Deletes)*time.Second))
		}
	}
	for _, what := range st.NotKnown {
		p.Line()
		p.Item(term.Warn.Of("Not known: "), term.Plain.Of(what))
	}
	if len(st.Modes) > 0 {
		p.Line()
	}
	for _, m := range []struct {
		mode Mode
		text string
	}{{ZooKeeperMode, "In ZooKeeper mode"}, {HybridMode, "In ZooKeeper mode, with the migration flag"}, {KRaftMode, "In KRaft mode"}, {Down, "Down"}, {unknownMode, "Mode not known (give --bootstrap-server)"}} {
		if ids := st.Brokers(m.mode); len(ids) > 0 {
			style := term.Plain
			if m.mode == Down {
				style = term.Removed
			}
			p.Line(style.Of(m.text + ": " + naming(ids)))
		}
	}
	for _, what := range st.WaitsFor {
		p.Item(term.Warn.Of("Waits for "), term.Plain.Of(what))
	}
	p.Line()
	p.Item(term.Heading.Of("Finalize: "), st.Finalize.spans()...)
	p.Item(term.Heading.Of("Go back:  "), st.Back.spans()...)
	if next := st.Next(); next != "" {
		p.Line()
		p.Item(term.Good.Of("Next: "), term.Plain.Of(next))
	}
	return p.Flush()
}

func (st *Status) dangerText(d Danger) string {
	if d == EpochAbove && !st.byKRaft {
		return epochAboveNow
	}
	return dangerTexts[d]
}

func (v *Verdict) spans() []term.Span {
	switch {
	case v.Safe == nil:
		return term.Plain.Each(v.Reason)
	case *v.Safe:
		return []term.Span{term.Good.Of("yes"), term.Plain.Of(", " + v.Reason)}
	}
	return []term.Span{term.Bad.Of("no"), term.Plain.Of(", " + v.Reason)}
}

// Known tells whether it is clear how far the migration is, and nothing was left out.
func (st *Status) Known() bool { return len(st.phaseTexts()) == 1 && len(st.NotKnown) == 0 }

// Next is what the operator does next, or empty if that is not clear.
func (st *Status) Next() string {
	if len(st.Phases) != 1 && st.Phases[0] != NotBegun || len(st.Dangers) > 0 || len(st.NotKnown) > 0 {
		return ""
	}
	old := st.Brokers(ZooKeeperMode, HybridMode)
	switch st.Phases[0] {
	case NotBegun:
		return "see whether a migration would go through: kstate migrate check"
	case Waiting:
		if len(st.WaitsFor) == 0 {
			return "wait up to a minute. If nothing happens, ask kstate migrate check what is in the way"
		}
		return "fix the brokers above. The migration continues within a minute after that"
	case Claimed, Copying, WritingBack:
		return "wait. If it takes more than a few minutes, read the log of the KRaft controller"
	case DualWrite:
		switch {
		case *st.Finalize.Safe:
			return "finalize it: restart the KRaft controllers without the migration flag. After that there is no way back"
		case len(old) > 0:
			return "restart " + naming(old[:1]) + " in KRaft mode"
		}
	case Finalized:
		return "switch ZooKeeper off"
	}
	return ""
}
