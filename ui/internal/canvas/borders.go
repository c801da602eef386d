package canvas

// Frame clears the area, draws a border around it and returns the interior. The title goes on the
// top edge and the legend on the bottom edge.
func (a Area) Frame(title string, legend Line) Area {
	if a.W < 2 || a.H < 2 {
		return a.Sub(0, 0, 0, 0)
	}

	a.Clear()
	a.drawOutline()

	// The title, the legend and the interior share the same columns.
	left := FrameWidth / 2
	width := a.W - FrameWidth
	a.Sub(left, 0, width, 1).Put(0, 0, Heading, " "+title+" ")
	a.Sub(left, a.H-1, width, 1).PutLine(0, legend)
	return a.Sub(left, 1, width, a.H-2)
}

// drawOutline draws a border with rounded corners in the area's outermost cells.
func (a Area) drawOutline() {
	right, bottom := a.W-1, a.H-1

	a.Fill(1, 0, a.W-2, Border, "─")
	a.Fill(1, bottom, a.W-2, Border, "─")
	for y := 1; y < bottom; y++ {
		a.Put(0, y, Border, "│")
		a.Put(right, y, Border, "│")
	}

	a.Put(0, 0, Border, "╭")
	a.Put(right, 0, Border, "╮")
	a.Put(0, bottom, Border, "╰")
	a.Put(right, bottom, Border, "╯")
}

// Split draws a vertical line after the first w columns and returns the areas on either side of it.
func (a Area) Split(w int) (left, right Area) {
	for y := range a.H {
		a.Put(w, y, Border, "│")
	}
	return a.Sub(0, 0, w, a.H), a.Sub(w+1, 0, a.W-w-1, a.H)
}

// Title draws a view's title bar in the first row and returns the area below it. The bar looks like
// this, with the name highlighted if the view has focus:
//
//	├─ name ─ info ──────┤
func (a Area) Title(name string, focused bool, info string) Area {
	a.Fill(0, 0, a.W, Border, "─")
	a.joinBorder(-1, "├")
	a.joinBorder(a.W, "┤")

	nameStyle := Plain
	if focused {
		nameStyle = Heading
	}
	nameEnd := a.Put(1, 0, nameStyle, " "+name+" ")
	if info != "" {
		a.Sub(nameEnd+1, 0, a.W-nameEnd-2, 1).Put(0, 0, Faint, " "+info+" ")
	}
	return a.Below(1)
}

// Margin is the blank column between a pane's left edge and its text.
const Margin = 1

// Indented returns the area without its left Margin.
func (a Area) Indented() Area { return a.Sub(Margin, 0, a.W, a.H) }

// Pane draws a title bar as Title does and returns the area below it, indented by Margin.
func (a Area) Pane(name string, focused bool, info string) Area {
	return a.Title(name, focused, info).Indented()
}

// joinBorder connects the first row to the vertical border in column x, if there is one, by drawing
// a junction over it. That column lies just outside the area.
func (a Area) joinBorder(x int, junction string) {
	isOnCanvas := a.H > 0 && a.X+x >= 0 && a.X+x < a.canvas.width
	if isOnCanvas && a.At(x, 0) == (Cell{"│", Border}) {
		a.canvas.set(a.X+x, a.Y, Cell{junction, Border})
	}
}

// Stack draws a single border around vertically stacked panes and returns the area that they share.
// The area includes the top border because each pane starts with its own title bar.
func (a Area) Stack() Area {
	a.drawOutline()
	return a.Sub(1, 0, a.W-2, a.H-1)
}
