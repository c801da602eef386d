package inspect

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"kstate/internal/statetree"
	"kstate/model"
	"kstate/ui/internal/canvas"
)

// unwrapped is the width of lines that are not for the screen.
const unwrapped = math.MaxInt32

// A sheetKey is the cache key for a row's detail lines at a given width. The lines depend only on
// the tree, so they stay valid until the tree changes.
type sheetKey struct {
	id    statetree.ID
	width int
}

func (in *Inspector) cached(key sheetKey, build func() []line) []line {
	const maxKept = 8
	lines, known := in.sheets[key]
	if !known {
		if len(in.sheets) >= maxKept {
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
		say(warn, "kstate is not the controller, so it has no cluster state in memory.")
	case id.IsGroup():
	case in.row(id).change == statetree.Removed && id == id.Original(): // an alias may have left its group earlier
		say(warn, "Just removed from "+id.Parent().Name()+".")
	case !in.tree.Has(id):
		say(warn, "Not in "+id.Parent().Name()+".")
	case id == statetree.Controller && in.frame.Mode.Beside():
		say(faint, "kstate cannot read the real controller's memory. Inferred values are marked with ~.")
	}
	d := in.tree.Details(id)
	for _, note := range d.Notes {
		say(faint, note)
	}
	for _, text := range d.Errors {
		say(bad, text)
	}
	if in.frame.Original != nil && id.Subject().Kind == model.BrokerSubject {
		say(faint, "A copy always connects to its own simulated broker, not to these endpoints.")
	}
	lines = append(lines, valueLines(d.Values, w)...)
	if id.Subject().Kind == model.NoSubject && id != statetree.Controller {
		const maxListed = 20
		lines = append(lines, in.childLines(id, w, maxListed)...)
	}
	return lines
}

// childLines lists the first children of a row with their whole names, and leads on to what is offline or awaited.
func (in *Inspector) childLines(parent statetree.ID, w, most int) (lines []line) {
	const maxNested = 6
	listed := 0
	for id := range in.tree.Children(parent) {
		if len(lines) >= most {
			break
		}
		if in.tree.Has(id) {
			listed++
		}
		name := in.row(id).name
		if id != id.Original() {
			name = id.FullName()
		}
		lines = append(lines, canvas.Wrap(in.flatRow(id, name), w, canvas.Gap)...)
		if id.IsTroubledGroup() || id.IsMember() {
			lines = append(lines, canvas.Indented("  ", in.childLines(id, w-canvas.Gap, maxNested))...)
		}
	}
	if rest := in.tree.Len(parent) - listed; rest > 0 {
		lines = append(lines, line{{faint, fmt.Sprintf("  and %d more in the tree", rest)}})
	}
	return lines
}
