package ui

import (
	"fmt"

	"kstate/model"
)

// stepColumns shows the next step: what it writes, before and after, or else its fields. It
// is empty while the controller runs, because nobody could read it.
func (in *inspector) stepColumns(f *model.Frame) columns {
	if !in.held {
		in.stepRows = 0
	}
	if f.At == nil || !in.held {
		return columns{}
	}
	if z := f.StepZnodes; z != nil && z.Position == f.Position {
		return in.changeColumns(z)
	}
	var c columns
	for _, l := range stepLines(f.At, nil, &in.payloads) {
		c.left = append(c.left, wrap(l, in.stepWidth, ownIndent)...)
	}
	return c
}

const changesShown = 40

// changeColumns shows the znodes before and after a write, side by side.
func (in *inspector) changeColumns(z *model.StepZnodes) columns {
	var c columns
	for i := range z.Changes {
		if i == changesShown {
			c.left = append(c.left, line{{faint, fmt.Sprintf("and %d more writes", len(z.Changes)-i)}})
			break
		}
		ch := &z.Changes[i]
		before := in.appendZnode(nil, &ch.Before)
		after := []line{{{strong, ch.Op.Kind.String()}, {faint, versionText(&ch.Op)}}}
		if ch.Op.Kind == model.OpDelete {
			after = append(after, line{{removed, "deleted"}})
		} else {
			after = append(after, line{{faint, "new data"}})
			after = append(after, in.payloads.ofZnode(ch.Op.Path, ch.Op.Data)...)
		}
		markChanged(before, after)
		if in.narrow {
			c.left = append(append(append(c.left, before...), after...), nil)
			continue
		}
		n := max(len(before), len(after)) + 1
		c.left = append(c.left, append(before, make([]line, n-len(before))...)...)
		c.right = append(c.right, append(after, make([]line, n-len(after))...)...)
	}
	return c
}

// headLines is the number of lines above the payload of a znode.
const headLines = 2

// markChanged marks the payload lines that only one side has.
func markChanged(before, after []line) {
	mark := func(lines, others []line, st style, sign string) {
		known := map[string]bool{}
		for _, l := range others[min(headLines, len(others)):] {
			known[l.text()] = true
		}
		for i := min(headLines, len(lines)); i < len(lines); i++ {
			if text := lines[i].text(); !known[text] {
				lines[i] = line{{st, sign + text}}
			} else {
				lines[i] = append(line{{plain, " "}}, lines[i]...)
			}
		}
	}
	old := append([]line(nil), before...)
	mark(before, after, removed, "-")
	mark(after, old, added, "+")
}
