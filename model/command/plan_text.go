package command

import (
	"cmp"
	"fmt"
	"slices"
	"unicode/utf8"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/znode"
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

// planLines collects the lines of a plan's text.
type planLines []PlanText

func (l *planLines) add(kind PlanTextKind, format string, args ...any) {
	*l = append(*l, PlanText{Kind: kind, Text: fmt.Sprintf(format, args...)})
}

// addList adds a heading followed by indented items. It adds nothing if there are no items.
func (l *planLines) addList(heading string, kind PlanTextKind, items []string) {
	if len(items) == 0 {
		return
	}
	l.add(PlanHeading, "%s", heading)
	for _, item := range items {
		l.add(kind, "  %s", item)
	}
}

// Summary returns the lines that the operator needs to make a decision, including the outcome and the risks.
func (p *Plan) Summary() []PlanText {
	var out planLines
	out.add(PlanTitle, "%s", p.What)

	clusterID := cmp.Or(p.ClusterID, "with unknown id")
	if p.Context != "" {
		out.add(PlanFact, "on %s: cluster %s at %s", p.Context, clusterID, p.Source)
	} else {
		out.add(PlanFact, "on cluster %s at %s", clusterID, p.Source)
	}

	// Say what will happen, or else why nothing will.
	switch {
	case p.Refused() != "":
		for _, check := range p.Checks {
			if !check.OK {
				out.add(PlanFails, "Not possible: %s", check.Saw)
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

	for _, warning := range p.Warnings {
		out.add(PlanWarning, "WARNING: %s", warning)
	}
	out.addList("expected:", PlanFact, p.ExpectedLines())
	out.addList("notes:", PlanFact, p.AllNotes())
	return out
}

// AllNotes returns the plan's notes, followed by the routine ones.
func (p *Plan) AllNotes() []string { return slices.Concat(p.Notes, p.Routine) }

// riskKind returns the kind of the line that states the plan's risk. That line is coloured as safe
// only if no warning follows it.
func (p *Plan) riskKind() PlanTextKind {
	switch {
	case p.Risk == MayLoseData:
		return PlanFails
	case p.Risk != NoDataLoss || p.Rescues:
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
	for _, check := range p.Checks {
		if check.OK {
			out.add(PlanHolds, "  ok  %s: %s", check.What, check.Saw)
		} else {
			out.add(PlanFails, "  NO  %s", check.Saw)
		}
	}

	if len(p.ThrottleWrites) > 0 {
		out.add(PlanHeading, "writes for the throttle:")
		out.addWrites(p.ThrottleWrites, limit)
	}

	switch {
	case p.Nothing != "":
		// The plan has neither a request nor writes.
	case len(p.Request) > 0:
		out.addList("request to the controller:", PlanOp, p.Request)
	case len(p.Writes) == 1:
		out.add(PlanHeading, "writes:")
	case len(p.Writes) > 1:
		out.add(PlanHeading, "writes, in one transaction:")
	}
	out.addWrites(p.Writes, limit)

	if p.Follow != "" {
		out.add(PlanFact, "kstate will then monitor %s", p.Follow)
	}
	return out
}

// addWrites adds the lines for a plan's writes. If limit is positive, each run of version checks
// after the first few operations is collapsed into one line.
func (l *planLines) addWrites(writes []PlannedWrite, limit int) {
	const opsAlwaysShown = 3

	omitted := 0
	for i := range writes {
		omit := limit > 0 && i >= opsAlwaysShown && writes[i].Op.Kind == model.OpCheck
		if !omit {
			l.addWrite(&writes[i], limit)
			continue
		}

		omitted++
		endsRun := i+1 == len(writes) || writes[i+1].Op.Kind != model.OpCheck
		if endsRun {
			l.add(PlanOp, "  and the same for %s", text.Plural(omitted, "more znode"))
			omitted = 0
		}
	}
}

// addWrite adds one operation, followed by the znode's old data, new data and ACL where they apply.
func (l *planLines) addWrite(w *PlannedWrite, limit int) {
	l.add(PlanOp, "  %s", w.opText())
	if w.Op.Kind == model.OpSet || w.Op.Kind == model.OpDelete {
		l.add(PlanOld, "    old %s", payloadText(w.Op.Path, w.Before.Data, limit))
	}
	if w.Op.Kind == model.OpSet || w.Op.Kind == model.OpCreate {
		l.add(PlanNew, "    new %s", payloadText(w.Op.Path, w.Op.Data, limit))
	}
	if w.ACL != "" {
		l.add(PlanFact, "    acl %s", w.ACL)
	}
}

// opText describes the operation and the condition under which ZooKeeper accepts it.
func (w *PlannedWrite) opText() string {
	switch w.Op.Kind {
	case model.OpCreate:
		if w.Op.Sequential {
			return "create " + w.Op.Path + "N, with the next number"
		}
		return "create " + w.Op.Path + ", which must not exist"
	case model.OpCheck:
		return fmt.Sprintf("only if %s has version %d", w.Op.Path, w.Op.Version)
	}
	return fmt.Sprintf("%s %s, which must have version %d", w.Op.Kind, w.Op.Path, w.Op.Version)
}

// payloadText returns a znode's data for display, with secrets masked. A positive limit truncates
// the data to at most that many bytes.
func payloadText(path string, data []byte, limit int) string {
	masked := MaskedPayload(path, data)
	if masked == nil {
		return "null"
	}
	payload := *masked
	if payload == "" {
		return "empty"
	}
	if limit <= 0 || len(payload) <= limit {
		return payload
	}

	// Don't cut in the middle of a character.
	end := limit
	for !utf8.RuneStart(payload[end]) {
		end--
	}
	return fmt.Sprintf("%s … and %d more bytes", payload[:end], len(payload)-end)
}

// MaskedPayload returns the result of MaskedData as a string for display. Data that isn't valid
// UTF-8 is shown in hexadecimal. It returns nil if data is nil.
func MaskedPayload(path string, data []byte) *string {
	if data == nil {
		return nil
	}
	payload := string(MaskedData(path, data))
	if !utf8.ValidString(payload) {
		payload = fmt.Sprintf("%x", data)
	}
	return &payload
}

// MaskedData returns a znode's data with any secrets hidden. It replaces the value of each
// potentially secret config with ***. If the data may contain a secret but can't be parsed as
// configs, or belongs to another application, MaskedData returns a placeholder instead.
func MaskedData(path string, data []byte) []byte {
	if len(data) > 0 && znode.HasForeignData(path) {
		return []byte("*** (not Kafka's)")
	}

	config, secretNames, readable := znode.SecretSettings(path, data)
	if !readable {
		return fmt.Appendf(nil, "***, %d bytes that cannot be read as settings and may hold a secret", len(data))
	}
	if secretNames == nil {
		return data
	}

	for _, name := range secretNames {
		config[name] = "***"
	}
	return znode.EncodeConfig(config)
}
