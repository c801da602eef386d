package inspect

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"kstate/internal/statetree"
	"kstate/model"
	"kstate/model/znode"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/words"
)

// unlimitedWidth is the width for lines that must not be wrapped or cut, such as those for the clipboard.
const unlimitedWidth = math.MaxInt32

// A detailsKey is the cache key for a row's detail lines at a given width. The lines depend only on
// the tree, so they stay valid until the tree changes.
type detailsKey struct {
	id    statetree.ID
	width int
}

// detailLines returns the contents of the details pane for a row, wrapped to w columns.
//
// For a znode, that is its data and stat. For any other row, it is the controller's in-memory
// values, followed by more about the row's subject: the topic, partition, replica or broker that it
// describes, or the controller itself.
func (in *Inspector) detailLines(id statetree.ID, w int) []line {
	own := in.cachedLines(id, w)
	if id.IsZnode() {
		return own
	}

	subject := id.Subject()
	lines := slices.Concat(own, valueLines(brokerValues(in.frame, subject), w))
	if id == statetree.Controller {
		subject.Kind = model.ControllerSubject
	}

	// An inspection of this subject adds a lab broker's log directories. If it came without the
	// tree, it is also the only source of the subject's znodes.
	inspection := cmp.Or(in.inspection, in.frame.Inspection)
	if inspection != nil && inspection.Subject == subject {
		lines = append(lines, logDirLines(inspection.Dirs, w)...)
		if inspection.Now == nil {
			return append(lines, in.subjectZnodeLines(inspection.Znodes, w)...)
		}
	}

	for _, path := range znode.PathsOf(subject) {
		lines = append(lines, sectionHeading(path, w))
		lines = append(lines, in.cachedLines(statetree.ID(path), w)...)
	}
	return lines
}

// cachedLines returns the result of znodeLines or memoryLines, whichever applies to the row.
func (in *Inspector) cachedLines(id statetree.ID, w int) []line {
	const maxCached = 8

	key := detailsKey{id: id, width: w}
	if lines, ok := in.detailsCache[key]; ok {
		return lines
	}

	var lines []line
	if id.IsZnode() {
		lines = in.znodeLines(id, w)
	} else {
		lines = in.memoryLines(id, w)
	}

	if len(in.detailsCache) >= maxCached {
		clear(in.detailsCache)
	}
	in.detailsCache[key] = lines
	return lines
}

// sectionHeading returns a heading within the details, followed by a horizontal rule if w is a
// plausible screen width.
func sectionHeading(name string, w int) line {
	const maxRuleWidth = 200

	name = words.Alone(nil).Path(name, w)
	heading := line{{strong, name}}
	if ruleWidth := w - canvas.Width(name) - 1; ruleWidth > 0 && ruleWidth < maxRuleWidth {
		heading = append(heading, span{canvas.Border, " " + strings.Repeat("─", ruleWidth)})
	}
	return heading
}

// memoryLines describes a row of the controller's in-memory state.
func (in *Inspector) memoryLines(id statetree.ID, w int) []line {
	const maxChildLines = 20

	var lines []line
	addText := func(style canvas.Style, text string) {
		lines = append(lines, canvas.WrapText(style, text, w, 0)...)
	}

	// Start by saying if the row is missing or its values are uncertain.
	switch {
	case !in.tree.IsKnown(id):
		addText(warn, "kstate is not the controller, so it has no cluster state in memory.")
	case id.IsGroup():
		// A group, such as the offline partitions, is never missing. It is just empty.
	case in.row(id).change == statetree.Removed && id == id.Original():
		// This excludes a row that repeats another within a group. Such a row reports its
		// original's removal, but may have left the group earlier.
		addText(warn, "Just removed from "+id.Parent().Name()+".")
	case !in.tree.Has(id):
		addText(warn, "Not in "+id.Parent().Name()+".")
	case id == statetree.Controller && in.frame.Mode.Observes():
		addText(faint, "kstate cannot read the real controller's memory. Inferred values are marked with ~.")
	}

	details := in.tree.Details(id)
	for _, note := range details.Notes {
		addText(faint, note)
	}
	for _, message := range details.Errors {
		addText(bad, message)
	}
	isCopy := in.frame.Original != nil
	if isCopy && id.Subject().Kind == model.BrokerSubject {
		addText(faint, "A copy always connects to its own simulated broker, not to these endpoints.")
	}
	lines = append(lines, valueLines(details.Values, w)...)

	// A row without a subject, such as a set of topics, is described by its children.
	if id.Subject().Kind == model.NoSubject && id != statetree.Controller {
		lines = append(lines, in.childLines(id, w, maxChildLines)...)
	}
	return lines
}

// childLines lists a row's children under their unabbreviated names, and stops once it has maxLines
// lines. It then counts the remaining children.
func (in *Inspector) childLines(parent statetree.ID, w, maxLines int) []line {
	const maxNestedLines = 6

	var lines []line
	listed := 0 // like Tree.Len, this doesn't count children that no longer exist
	for child := range in.tree.Children(parent) {
		if len(lines) >= maxLines {
			break
		}
		if in.tree.Has(child) {
			listed++
		}

		name := in.row(child).name
		if child != child.Original() {
			name = child.FullName()
		}
		lines = append(lines, canvas.Wrap(in.flatRow(child, name), w, canvas.Gap)...)

		// Descend into the child to show what is offline, or what a member of a set such as
		// topicsToBeDeleted is waiting for.
		if child.IsTroubledGroup() || child.IsMember() {
			nested := in.childLines(child, w-canvas.Gap, maxNestedLines)
			lines = append(lines, canvas.Indented("  ", nested)...)
		}
	}

	if omitted := in.tree.Len(parent) - listed; omitted > 0 {
		lines = append(lines, line{{faint, fmt.Sprintf("  and %d more in the tree", omitted)}})
	}
	return lines
}
