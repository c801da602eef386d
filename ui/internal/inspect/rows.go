package inspect

import (
	"slices"

	"kstate/internal/statetree"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/dump"
)

// A row caches the display data for one tree row. The data is the same whether the row is expanded
// or collapsed.
type row struct {
	name        string
	phrases     []line // the parts of the row's value, most important first
	hasChildren bool

	change          statetree.Change
	hasChangesBelow bool // a descendant changed, but the row itself didn't

	// The name and value as they were last laid out, and the width that was available.
	layout      line
	layoutWidth int
}

// changeMarkers distinguish the kinds of change without relying on colour.
var changeMarkers = [...]span{
	statetree.Unchanged: {plain, " "},
	statetree.Modified:  {changed, "*"},
	statetree.Added:     {canvas.Added, "+"},
	statetree.Removed:   {canvas.Removed, "-"},
}

// row returns the display data for a row, computing and caching it on first use.
func (in *Inspector) row(id statetree.ID) *row {
	if r := in.rowCache[id]; r != nil {
		return r
	}

	change := in.tree.Change(id)
	r := &row{
		name:            in.tree.Name(id),
		phrases:         in.valuePhrases(id, change),
		hasChildren:     in.tree.First(id, statetree.Down) != noRow,
		change:          change,
		hasChangesBelow: change == statetree.Unchanged && in.tree.HasChangesBelow(id),
	}
	in.rowCache[id] = r
	return r
}

// valuePhrases returns the phrases to show next to a row's name: a summary of its value, or a word
// on why it has none.
func (in *Inspector) valuePhrases(id statetree.ID, change statetree.Change) []line {
	switch {
	case id.IsZnode() && !in.hasInspection():
		return []line{{{faint, "reading …"}}}
	case !in.tree.IsKnown(id), id.IsGroup():
		// Neither an unknown row nor an empty group counts as missing, so both get their summary.
	case change == statetree.Removed:
		return []line{{{canvas.Removed, "removed"}}}
	case !in.tree.Has(id) && id.Parent().IsGroup():
		return []line{{{warn, "not in this group"}}}
	case !in.tree.Has(id):
		return []line{{{warn, "absent"}}}
	case id == statetree.ZooKeeper && mayLackZnodes(in.frame):
		return []line{{{faint, "partial"}}}
	}

	var phrases []line
	for _, phrase := range in.tree.Summary(id) {
		phrases = append(phrases, phraseLine(phrase, faint))
	}
	if len(phrases) > 0 && isInferred(in.frame, id) {
		phrases[0] = slices.Insert(phrases[0], 0, span{faint, "~"})
	}
	return phrases
}

// phraseLine formats a phrase such as "leader 1 → 2". The value gets normalStyle unless it has
// changed or needs attention.
func phraseLine(phrase statetree.Phrase, normalStyle canvas.Style) line {
	var l line
	if phrase.Label != "" {
		l = line{{plain, phrase.Label + " "}}
	}
	if phrase.Former != "" {
		l = append(l, dump.Former(phrase.Former))
	}

	style := normalStyle
	switch {
	case phrase.Severity == statetree.Offline:
		style = bad
	case phrase.Former != "":
		style = changed
	case phrase.Severity == statetree.Degraded:
		style = warn
	}
	return append(l, span{style, phrase.Text})
}

// value joins as many of the row's phrases as fit in w columns, but at least the first. It adds an
// ellipsis if it leaves any out.
func (r *row) value(w int) line {
	if len(r.phrases) == 0 {
		return nil
	}

	joined := r.phrases[0]
	for _, phrase := range r.phrases[1:] {
		longer := slices.Concat(joined, line{{faint, ", "}}, phrase)
		if canvas.Width(longer.Text()) > w {
			return slices.Concat(joined, line{{faint, " " + canvas.Ellipsis}})
		}
		joined = longer
	}
	return joined
}

// flatRow formats a row for use outside the tree pane, without indentation or truncation.
func (in *Inspector) flatRow(id statetree.ID, name string) line {
	r := in.row(id)
	marker := changeMarkers[r.change]
	return append(line{marker, {marker.Style, " " + name}, {plain, "  "}}, r.value(unlimitedWidth)...)
}
