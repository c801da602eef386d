package dump

import (
	"fmt"
	"slices"
	"strings"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/graph"
	"kstate/ui/internal/words"
)

// StepLines formats step s in full detail. For a ZooKeeper call, it includes the result r, which may be nil.
func StepLines(s model.Step, r *model.Result, p *Payloads) []line {
	out := []line{{{StepStyle(s), s.String()}}, nil}
	switch s := s.(type) {
	case *model.Elect:
		return append(out[:0], electLines(s)...)
	case *model.Call:
		out[0] = line{{strong, callTitle(s)}}
		return append(out, CallLines(s, r, p)...)
	case *model.OpenBatch:
		return append(out, batchLines(s)...)
	case *model.Send:
		return append(out, FieldLines(s.Request)...)
	case *model.Begin:
		return append(out, eventLines(&s.Event)...)
	case *model.End:
		if s.Err != nil {
			out = append(out, line{{bad, "error "}, {bad, s.Err.Error()}})
		}
		return append(out, eventLines(&s.Event)...)
	case *model.Reply:
		return append(out, FieldLines(s.Response)...)
	case *model.Log, *model.Watch:
		return out[:1]
	}
	return append(out, FieldLines(s)...)
}

func batchLines(s *model.OpenBatch) (out []line) {
	if s.Reason != "" {
		out = append(out, line{{faint, "because: "}, {plain, s.Reason}})
	}
	for _, g := range s.Groups {
		var names []string
		for _, r := range g.First {
			names = append(names, graph.MemberName(r))
		}
		if more := g.Total - len(names); more > 0 {
			names = append(names, "and "+itoa(more)+" more")
		}
		out = append(out, line{{strong, g.Name + " (" + itoa(g.Total) + ")"}}, line{{plain, "  "}, {plain, words.OrNone(strings.Join(names, ", "))}})
	}
	return out
}

// WithOrigin adds the Kafka call stack o to a step's formatted lines. The innermost method goes
// below the heading, and its callers go at the end.
func WithOrigin(lines []line, o *model.Origin) []line {
	if o == nil || len(*o) == 0 {
		return lines
	}
	lines = slices.Insert(lines, 1, line{{faint, "in Kafka: "}, {plain, (*o)[0]}})
	lines = append(lines, nil)
	for _, name := range (*o)[1:] {
		lines = append(lines, line{{faint, "called by "}, {plain, name}})
	}
	return lines
}

func eventLines(e *model.QueuedEvent) []line {
	out := []line{
		{{faint, canvas.Pad("event", FactWidth)}, {plain, "#" + itoa(e.Seq)}},
		{{faint, canvas.Pad("caused by", FactWidth)}, {plain, words.OrNone(e.Cause)}},
	}
	return append(out, FieldLines(e.Event)...)
}

func callTitle(s *model.Call) string {
	title := "call"
	if s.Purpose != "" {
		title += " " + s.Purpose
	}
	title += ": " + model.Plural(len(s.Ops), "operation")
	switch {
	case s.Atomic:
		title += ", one transaction"
	case s.Fenced && s.Writes():
		title += fmt.Sprintf(", only if /controller_epoch has version %d", s.Epoch)
	}
	return title
}

// CallLines formats each operation in a ZooKeeper call with its data, followed by its result if r is not nil.
func CallLines(s *model.Call, r *model.Result, p *Payloads) []line {
	var out []line
	if r != nil && r.Code != model.CodeOK {
		out = append(out, line{{bad, "no response: " + r.Code.String()}})
	}
	for i := range s.Ops {
		if i == fieldsShown {
			return append(out, line{{faint, fmt.Sprintf("and %d more operations", len(s.Ops)-i)}})
		}
		op := &s.Ops[i]
		out = append(out, line{{faint, itoa(i+1) + " "}, {strong, op.Kind.String() + " " + op.Path}, {faint, versionText(op)}})
		if op.Kind.Writes() && op.Kind != model.OpDelete {
			out = append(out, canvas.Indented("    ", p.OfZnode(op.Path, op.Data))...)
		}
		if r != nil && i < len(r.Ops) {
			out = append(out, resultLines(op, &r.Ops[i], p)...)
		}
	}
	return out
}

// resultLines shows the result of one operation.
func resultLines(op *model.Op, r *model.OpResult, p *Payloads) []line {
	switch {
	case r.Check != model.CodeOK:
		return []line{{{bad, "  → not applied because /controller_epoch has changed: " + r.Check.String()}}}
	case r.Code != model.CodeOK:
		return []line{{{warn, "  → " + r.Code.String()}}}
	}
	out := []line{{{good, "  → OK"}, {faint, resultStat(op, r)}}}
	switch op.Kind {
	case model.OpGet:
		out = append(out, canvas.Indented("    ", p.OfZnode(op.Path, r.Data))...)
	case model.OpChildren:
		out = append(out, line{{plain, "    " + words.OrNone(strings.Join(r.Children, ", "))}})
	}
	return out
}

func resultStat(op *model.Op, r *model.OpResult) string {
	if r.Stat == (model.Stat{}) {
		return ""
	}
	if op.Kind == model.OpChildren {
		return fmt.Sprintf("  %d children, cversion %d", len(r.Children), r.Stat.CVersion)
	}
	return fmt.Sprintf("  version %d  czxid %d  mzxid %d", r.Stat.Version, r.Stat.Czxid, r.Stat.Mzxid)
}

// StepStyle returns the style for displaying s, so that transitions and errors stand out and reads
// are dimmed.
func StepStyle(s model.Step) style {
	switch s := s.(type) {
	case *model.Begin, *model.End:
		return heading
	case *model.MovePartition, *model.MoveReplica, *model.Elect:
		return strong
	case *model.RefusePartition, *model.RefuseReplica:
		return bad
	case *model.Mark:
		return warn
	case *model.Log:
		if s.Level >= model.Error {
			return bad
		}
		if s.Level == model.Warn {
			return warn
		}
		return faint
	case *model.Call:
		if s.Writes() {
			return plain
		}
		return faint
	case *model.Send, *model.Link, *model.Reply:
		return plain
	}
	return faint
}

// versionText says which version of the znode a write expects.
func versionText(o *model.Op) string {
	switch {
	case o.Kind < model.OpCreate:
		return ""
	case o.Kind == model.OpCreate && o.Ephemeral:
		return " ephemeral"
	case o.Kind == model.OpCreate:
		return ""
	case o.Version == model.AnyVersion:
		return " any version"
	}
	return fmt.Sprintf(" if version %d", o.Version)
}

func RecordLine(r *model.Record) span {
	switch {
	case r.Step != nil:
		return span{StepStyle(r.Step), r.Step.String()}
	case r.Input != nil:
		return span{good, r.Input.String()}
	}
	return span{}
}
