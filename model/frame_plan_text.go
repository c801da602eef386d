package model

import (
	"cmp"
	"fmt"
	"unicode/utf8"
)

// A PlanTextKind classifies a line of a plan's text so that it can be coloured.
type PlanTextKind uint8

const (
	PlanTitle PlanTextKind = iota
	PlanHeading
	PlanHolds   // a precondition that is met
	PlanFails   // a failed precondition or a risk of data loss
	PlanOp      // a ZooKeeper operation or a line of a request
	PlanOld     // a znode's current data
	PlanNew     // a znode's new data
	PlanFact    // an expected result or a note
	PlanWarning // something to consider before confirming
	PlanOutcome // a sentence saying what will happen
	PlanSafe    // a verdict of no data loss, with no warnings
)

// A PlanText is one line of a plan's text, including its indentation.
type PlanText struct {
	Kind PlanTextKind
	Text string
}

type planLines []PlanText

func (l *planLines) add(k PlanTextKind, format string, args ...any) {
	*l = append(*l, PlanText{k, fmt.Sprintf(format, args...)})
}

// Text returns the plan's full text, which is its Summary followed by its Details.
func (p *Plan) Text(limit int) []PlanText { return append(p.Summary(), p.Details(limit)...) }

// Summary returns the lines that the operator needs to make a decision, including the outcome and the risks.
func (p *Plan) Summary() []PlanText {
	var out planLines
	out.add(PlanTitle, "%s", p.What)
	if id := cmp.Or(p.ClusterID, "with unknown id"); p.Context != "" {
		out.add(PlanFact, "on %s: cluster %s at %s", p.Context, id, p.Source)
	} else {
		out.add(PlanFact, "on cluster %s at %s", id, p.Source)
	}
	switch {
	case p.Refused() != "":
		for _, c := range p.Checks {
			if !c.OK {
				out.add(PlanFails, "Not possible: %s", c.Saw)
			}
		}
	case p.Nothing != "":
		out.add(PlanOutcome, "nothing to do: %s", p.Nothing)
	default:
		if p.Outcome != "" {
			out.add(PlanOutcome, "%s", p.Outcome)
		}
		out.add(p.riskKind(), "%s", p.RiskText())
		if p.Instead != "" {
			out.add(PlanOutcome, "%s", p.Instead)
		}
	}
	for _, l := range p.Warnings {
		out.add(PlanWarning, "WARNING: %s", l)
	}
	if len(p.Expect) > 0 {
		out.add(PlanHeading, "expected:")
	}
	for _, l := range p.Expect {
		out.add(PlanFact, "  %s", l)
	}
	if len(p.Notes) > 0 {
		out.add(PlanHeading, "notes:")
	}
	for _, l := range p.Notes {
		out.add(PlanFact, "  %s", l)
	}
	return out
}

// riskKind is PlanSafe only if no warning follows the verdict.
func (p *Plan) riskKind() PlanTextKind {
	switch {
	case p.Risk == MayLoseData:
		return PlanFails
	case p.Risk != NoDataLoss, p.Rescues:
		return PlanWarning
	case len(p.Warnings) > 0:
		return PlanFact
	}
	return PlanSafe
}

// Details returns the lines that list the plan's checks and its exact writes or request, with
// secrets masked. A positive limit truncates each payload to that many bytes and also shortens long
// lists of version checks. The output says how much was omitted.
func (p *Plan) Details(limit int) []PlanText {
	var out planLines
	out.add(PlanHeading, "checked:")
	for i := range p.Checks {
		if c := &p.Checks[i]; c.OK {
			out.add(PlanHolds, "  ok  %s: %s", c.What, c.Saw)
		} else {
			out.add(PlanFails, "  NO  %s", c.Saw)
		}
	}
	switch {
	case p.Nothing != "":
	case len(p.Request) > 0:
		out.add(PlanHeading, "request to the controller:")
		for _, l := range p.Request {
			out.add(PlanOp, "  %s", l)
		}
	case len(p.Writes) == 1:
		out.add(PlanHeading, "writes:")
	case len(p.Writes) > 1:
		out.add(PlanHeading, "writes, in one transaction:")
	}
	const checksShown = 3
	more := 0
	for i := range p.Writes {
		w := &p.Writes[i]
		if w.Op.Kind == OpCheck && limit > 0 && i >= checksShown {
			if more++; i+1 == len(p.Writes) || p.Writes[i+1].Op.Kind != OpCheck {
				out.add(PlanOp, "  and the same for %s", Plural(more, "more znode"))
				more = 0
			}
			continue
		}
		out.add(PlanOp, "  %s", w.opText())
		if w.Op.Kind == OpSet || w.Op.Kind == OpDelete {
			out.add(PlanOld, "    old %s", payloadText(w.Op.Path, w.Before.Data, limit))
		}
		if w.Op.Kind == OpSet || w.Op.Kind == OpCreate {
			out.add(PlanNew, "    new %s", payloadText(w.Op.Path, w.Op.Data, limit))
		}
		if w.ACL != "" {
			out.add(PlanFact, "    acl %s", w.ACL)
		}
	}
	if p.Follow != "" {
		out.add(PlanFact, "kstate will then monitor %s", p.Follow)
	}
	return out
}

func (w *PlannedWrite) opText() string {
	switch w.Op.Kind {
	case OpCreate:
		return "create " + w.Op.Path + ", which must not exist"
	case OpCheck:
		return fmt.Sprintf("only if %s has version %d", w.Op.Path, w.Op.Version)
	}
	return fmt.Sprintf("%s %s, which must have version %d", w.Op.Kind, w.Op.Path, w.Op.Version)
}

func payloadText(path string, data []byte, limit int) string {
	text := MaskedPayload(path, data)
	switch {
	case text == nil:
		return "null"
	case *text == "":
		return "empty"
	case limit > 0 && len(*text) > limit:
		end := limit
		for !utf8.RuneStart((*text)[end]) {
			end--
		}
		return fmt.Sprintf("%s … and %d more bytes", (*text)[:end], len(*text)-end)
	}
	return *text
}

// MaskedPayload returns the result of MaskedData as a string for display. Data that isn't valid
// UTF-8 is shown in hexadecimal. It returns nil if data is nil.
func MaskedPayload(path string, data []byte) *string {
	if data == nil {
		return nil
	}
	text := string(MaskedData(path, data))
	if !utf8.ValidString(text) {
		text = fmt.Sprintf("%x", data)
	}
	return &text
}

// MaskedData returns a znode's data with any secrets hidden. It replaces the value of each
// potentially secret config with ***. If the data may contain a secret but can't be parsed as
// configs, MaskedData returns a placeholder instead.
func MaskedData(path string, data []byte) []byte {
	config, secret, readable := SecretSettings(path, data)
	switch {
	case !readable:
		return fmt.Appendf(nil, "***, %d bytes that cannot be read as settings and may hold a secret", len(data))
	case secret == nil:
		return data
	}
	for _, name := range secret {
		config[name] = "***"
	}
	return EncodeConfig(config)
}
