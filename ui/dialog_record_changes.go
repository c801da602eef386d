package ui

import (
	"fmt"
	"slices"

	"kstate/model"
	"kstate/ui/internal/dump"
	"kstate/ui/internal/story"
)

const changesShown = 40

// changeLines shows each znode with its old and its new content.
func changeLines(changes []model.ZnodeChange, p *dump.Payloads) (out []line) {
	for i := range changes {
		if i == changesShown {
			return append(out, line{{faint, fmt.Sprintf("and %d more writes", len(changes)-i)}})
		}
		op, was := &changes[i].Op, &changes[i].Before
		about, content := "was version "+itoa(was.Stat.Version), []line(nil)
		switch {
		case was.Err != "":
			about = "previous content unknown: " + was.Err
		case was.Missing:
			about = "did not exist"
		case op.Kind == model.OpDelete:
			content = p.Signed(op.Path, was.Data, span{removed, "-"})
		default:
			content = p.Changed(op.Path, was.Data, op.Data)
		}
		if content == nil && op.Kind != model.OpDelete {
			content = p.Signed(op.Path, op.Data, span{added, "+"})
		}
		if i > 0 {
			out = append(out, nil)
		}
		out = append(out, line{{strong, op.Kind.String() + " " + op.Path}, {faint, "  " + about}})
		out = append(out, content...)
	}
	return out
}

// recordChanges are the znodes that a record changes; nil if their old content is not known.
func recordChanges(h model.HistoryView, n int) (changes []model.ZnodeChange) {
	r := h.Record(n)
	if r.Changed != nil {
		return r.Changed.Changes
	}
	call, ok := r.Step.(*model.Call)
	if !ok || r.Before == nil || r.Before.Znodes == nil || r.Result != nil && r.Result.Failure() != "" {
		return nil
	}
	for _, op := range call.Ops {
		if op.Kind != model.OpSet && op.Kind != model.OpDelete {
			continue
		}
		if c := story.ChangeOf(r, op); c.Before.Err == "" {
			changes = append(changes, c)
		}
	}
	return changes
}

// oldAndNew is the part of a record's details that shows what it has changed.
func oldAndNew(h model.HistoryView, n int, p *dump.Payloads) []line {
	changes := recordChanges(h, n)
	if len(changes) == 0 {
		return nil
	}
	return slices.Concat([]line{{{heading, "Before and after"}}}, changeLines(changes, p), []line{nil})
}
