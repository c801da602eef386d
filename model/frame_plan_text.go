package model

import (
	"fmt"
	"unicode/utf8"
)

// PlanTextKind tells what a line of a plan's text is, so that it can be coloured.
type PlanTextKind uint8

const (
	PlanTitle PlanTextKind = iota
	PlanHeading
	PlanHolds   // a condition that is met
	PlanFails   // one that isn't met
	PlanOp      // an operation
	PlanOld     // the present data of a znode
	PlanNew     // the new data
	PlanFact    // an expectation, a note
	PlanWarning // something to consider first
)

// PlanText is one line of a plan's text. Its indent is part of it.
type PlanText struct {
	Kind PlanTextKind
	Text string
}

// Text is the plan for the operator to read. Payloads are cut after limit bytes (0 for no
// limit), and the rest is counted. Secrets are masked.
func (p *Plan) Text(limit int) []PlanText {
	var out []PlanText
	add := func(k PlanTextKind, format string, args ...any) {
		out = append(out, PlanText{k, fmt.Sprintf(format, args...)})
	}
	id := p.ClusterID
	if id == "" {
		id = "with unknown id"
	}
	add(PlanTitle, "%s", p.What)
	add(PlanFact, "on cluster %s at %s", id, p.Source)
	switch {
	case p.Nothing != "":
		add(PlanHeading, "nothing to do: %s", p.Nothing)
	case len(p.Request) > 0:
		add(PlanHeading, "request to the controller:")
		for _, l := range p.Request {
			add(PlanOp, "  %s", l)
		}
	case len(p.Writes) == 1:
		add(PlanHeading, "writes:")
	case len(p.Writes) > 1:
		add(PlanHeading, "writes, in one transaction:")
	}
	for i := range p.Writes {
		w := &p.Writes[i]
		add(PlanOp, "  %s", w.opText())
		if w.Op.Kind == OpSet || w.Op.Kind == OpDelete {
			add(PlanOld, "    old %s", payloadText(w.Op.Path, w.Before.Data, limit))
		}
		if w.Op.Kind == OpSet || w.Op.Kind == OpCreate {
			add(PlanNew, "    new %s", payloadText(w.Op.Path, w.Op.Data, limit))
		}
		if w.ACL != "" {
			add(PlanFact, "    acl %s", w.ACL)
		}
	}
	for _, l := range p.Warnings {
		add(PlanWarning, "WARNING: %s", l)
	}
	if len(p.Expect) > 0 {
		add(PlanHeading, "expected:")
	}
	for _, l := range p.Expect {
		add(PlanFact, "  %s", l)
	}
	add(PlanHeading, "checked:")
	for i := range p.Checks {
		if c := &p.Checks[i]; c.OK {
			add(PlanHolds, "  ok  %s: %s", c.What, c.Saw)
		} else {
			add(PlanFails, "  NO  %s", c.Saw)
		}
	}
	for _, l := range p.Notes {
		add(PlanFact, "  %s", l)
	}
	if p.Follow != "" {
		add(PlanFact, "then kstate follows: %s", p.Follow)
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
		return fmt.Sprintf("%s … and %d bytes more", (*text)[:end], len(*text)-end)
	}
	return *text
}

// MaskedPayload is a payload for people to read: MaskedData as text, or in hexadecimal if
// it is not text. It is nil for null data.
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

// MaskedData is a payload without secrets. Settings that may be secrets have *** instead
// of their values. If settings cannot be read and may contain a secret, all of them are
// left out.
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
