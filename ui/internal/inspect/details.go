package inspect

import (
	"cmp"
	"iter"
	"math"
	"slices"
	"strings"

	"kstate/internal/statetree"
	"kstate/model"
	"kstate/ui/internal/canvas"
)

// unwrapped is the width of lines that are not for the screen.
const unwrapped = math.MaxInt32

// sheetKey names lines that follow from the tree alone, and so are made only once for each.
type sheetKey struct {
	id        statetree.ID
	width     int
	ofChanges bool
}

func (in *Inspector) cached(key sheetKey, build func() []line) []line {
	const mostKept = 8
	lines, known := in.sheets[key]
	if !known {
		if len(in.sheets) >= mostKept {
			clear(in.sheets)
		}
		lines = build()
		in.sheets[key] = lines
	}
	return lines
}

// details has all that is known about a row.
func (in *Inspector) details(id statetree.ID, w int) []line {
	if id.IsZnode() {
		return in.cached(sheetKey{id: id, width: w}, func() []line { return in.znodeLines(id, w) })
	}
	memory := in.cached(sheetKey{id: id, width: w}, func() []line { return in.memoryLines(id, w) })
	s := id.Subject()
	lines := slices.Concat(memory, valueLines(brokerValues(in.frame, s), w))
	if id == statetree.Controller {
		s.Kind = model.ControllerSubject
	}
	if x := cmp.Or(in.inspection, in.frame.Inspection); x != nil && x.Subject == s {
		lines = append(lines, diskLines(x.Dirs, w)...)
		if x.Now == nil {
			return append(lines, in.linesWithoutTree(x.Znodes, w)...)
		}
	}
	for _, path := range s.Paths() {
		lines = append(lines, section(path, w))
		lines = append(lines, in.details(statetree.ID(path), w)...)
	}
	return lines
}

// section is a heading within the details.
func section(name string, w int) line {
	const widestRule = 200
	name = canvas.ShortMiddle(name, w)
	l := line{{strong, name}}
	if rest := w - canvas.Width(name) - 1; rest > 0 && rest < widestRule {
		l = append(l, span{canvas.Border, " " + strings.Repeat("─", rest)})
	}
	return l
}

func (in *Inspector) memoryLines(id statetree.ID, w int) (lines []line) {
	say := func(st canvas.Style, text string) { lines = append(lines, canvas.WrapText(st, text, w, 0)...) }
	switch {
	case !in.tree.IsKnown(id):
		say(warn, "kstate is not the controller now, so it has no memory of the cluster.")
	case in.row(id).change == statetree.Removed:
		say(warn, "The last step has removed it from "+id.Parent().Name()+".")
	case !in.tree.Has(id):
		say(warn, "It is not in "+id.Parent().Name()+".")
	case id == statetree.Controller && in.frame.Mode.Beside():
		say(faint, "kstate cannot read the memory of the cluster's own controller. What it infers is marked with ~.")
	}
	d := in.tree.Details(id)
	for _, note := range d.Notes {
		say(faint, note)
	}
	for _, text := range d.Errors {
		say(bad, text)
	}
	if in.frame.Original != nil && id.Subject().Kind == model.BrokerSubject {
		say(faint, "A copy reaches its own broker, whichever endpoints it remembers.")
	}
	lines = append(lines, valueLines(d.Values, w)...)
	if id.Parent() == statetree.Controller {
		lines = append(lines, in.listLines(in.tree.Children(id), w, "open the row for all", func(member statetree.ID) line {
			r := in.row(member)
			return append(line{marks[r.change], {plain, " " + r.name + "  "}}, r.value(unwrapped)...)
		})...)
	}
	return lines
}

// changeLines lists the first changes below a row.
func (in *Inspector) changeLines(id statetree.ID, w int) []line {
	return in.cached(sheetKey{id: id, width: w, ofChanges: true}, func() []line {
		return in.listLines(in.tree.Changes(id), w, "n goes to each", func(id statetree.ID) line { return in.flatRow(id, id.FullName()) })
	})
}

// listLines shows the first rows, and says how to see the rest.
func (in *Inspector) listLines(rows iter.Seq[statetree.ID], w int, rest string, show func(statetree.ID) line) (lines []line) {
	const mostLines = 40
	for id := range rows {
		if len(lines) >= mostLines {
			return append(lines, line{{faint, "and more: " + rest}})
		}
		lines = append(lines, canvas.Wrap(show(id), w, 4)...)
	}
	return lines
}
