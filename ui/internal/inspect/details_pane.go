package inspect

import (
	"slices"

	"kstate/internal/statetree"
	"kstate/model"
	"kstate/model/frame"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/words"
)

// drawDetails draws the details pane for the selected row.
func (in *Inspector) drawDetails(a area) {
	a.AddTarget(Target{}) // the zero Target is the details pane
	if !in.IsSelected() {
		a.Title("Details", false, "")
		return
	}

	id := in.cursor
	title := detailsTitle(in.frame, in.tree, id, a.W)
	a = a.Pane(title, in.detailsFocused, inferredNote(in.frame, id))

	// If the search found this row by something other than its name, explain that first.
	lines := in.detailLines(id, a.W)
	if why := statetree.WhyFound(id, in.query); why != "" {
		lines = slices.Concat(canvas.WrapText(strong, why, a.W, 0), lines)
	}
	in.detailsScroll.Draw(a, lines)
}

// detailsTitle returns the title for a row's details, shortened to fit the pane.
func detailsTitle(f *frame.Frame, tree *statetree.Tree, id statetree.ID, paneWidth int) string {
	w := paneWidth - canvas.FrameWidth
	subject := id.Subject()
	if subject.Kind == model.NoSubject {
		return words.Alone(f.Cluster()).Path(tree.FullName(id), w)
	}

	// Prefer "Partition orders-0". If that is too wide, drop the kind and shorten the name.
	title := words.Capitalized(words.SubjectName(subject))
	if canvas.Width(title) > w {
		title = shortenRowName(f.Cluster(), words.Alone(f.Cluster()), id, subject.Name(), w)
	}
	return canvas.ShortMiddle(title, w)
}

// isInferred reports whether a row's values are deduced rather than read. That is the case for the
// in-memory state of a controller that kstate only observes.
func isInferred(f *frame.Frame, id statetree.ID) bool { return f.Mode.Observes() && !id.IsZnode() }

// inferredNote returns the note for the title bar of an inferred row, or "" for any other row.
func inferredNote(f *frame.Frame, id statetree.ID) string {
	if isInferred(f, id) {
		return "~ inferred"
	}
	return ""
}

// DrawSubject draws the details pane for the subject that is selected in a list, using only the
// data already in f. Details that don't fit vertically flow into additional columns.
func DrawSubject(a area, f *frame.Frame, subject model.Subject) {
	const minColumnWidth = 38

	id := statetree.IDOf(subject)
	tree := statetree.New(f, nil)

	// The list above may be more up to date than a paused controller, so name the source.
	info := inferredNote(f, id)
	if f.Run == frame.Paused && !f.Mode.Observes() {
		info = "controller's memory"
	}
	a = a.Pane(detailsTitle(f, tree, id, a.W), false, info)
	if a.H == 0 {
		return
	}

	values := append(tree.Details(id).Values, brokerValues(f, subject)...)
	columnsNeeded := (len(values) + a.H - 1) / a.H
	columns := max(1, min(columnsNeeded, a.W/minColumnWidth))
	columnWidth := a.W / columns

	// Fill the columns from left to right. The last one gets whatever remains.
	lines := valueLines(values, columnWidth-1)
	for range columns - 1 {
		n := min(a.H, len(lines))
		a.TakeLeft(columnWidth).PutLines(lines[:n])
		lines = lines[n:]
	}
	a.PutLines(lines)
}
