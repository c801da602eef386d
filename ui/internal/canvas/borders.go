package canvas

// Frame clears the area, draws a border around it and returns the interior. The title goes on the
// top edge and the legend on the bottom edge.
func (a Area) Frame(title string, legend Line) Area {
	if a.W < 2 || a.H < 2 {
		return a.Sub(0, 0, 0, 0)
	}
	a.Clear()
	a.outline()
	a.Sub(2, 0, a.W-4, 1).Put(0, 0, Heading, " "+title+" ")
	a.Sub(2, a.H-1, a.W-4, 1).PutLine(0, legend)
	return a.Sub(2, 1, a.W-4, a.H-2)
}

func (a Area) outline() {
	a.Fill(1, 0, a.W-2, Border, "─")
	a.Fill(1, a.H-1, a.W-2, Border, "─")
	for y := 1; y < a.H-1; y++ {
		a.Put(0, y, Border, "│")
		a.Put(a.W-1, y, Border, "│")
	}
	a.Put(0, 0, Border, "╭")
	a.Put(a.W-1, 0, Border, "╮")
	a.Put(0, a.H-1, Border, "╰")
	a.Put(a.W-1, a.H-1, Border, "╯")
}

// Split draws a vertical line after the first w columns and returns the areas on either side of it.
func (a Area) Split(w int) (left, right Area) {
	for y := range a.H {
		a.Put(w, y, Border, "│")
	}
	return a.Sub(0, 0, w, a.H), a.Sub(w+1, 0, a.W-w-1, a.H)
}

// Title draws a view's title bar in the first row and returns the area below it.
func (a Area) Title(name string, focused bool, info string) Area {
	st := Plain
	if focused {
		st = Heading
	}
	a.Fill(0, 0, a.W, Border, "─")
	a.join(-1, "├")
	a.join(a.W, "┤")
	x := a.Put(1, 0, st, " "+name+" ")
	if info != "" {
		a.Sub(x+1, 0, a.W-x-2, 1).Put(0, 0, Faint, " "+info+" ")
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

// join connects the first row to a vertical border in the column x, which is just outside the area.
func (a Area) join(x int, junction string) {
	isOnCanvas := a.H > 0 && a.X+x >= 0 && a.X+x < a.c.w
	if isOnCanvas && a.At(x, 0) == (Cell{"│", Border}) {
		a.c.set(a.X+x, a.Y, Cell{junction, Border})
	}
}

// Stack draws a single border around vertically stacked panes and returns the area that they share.
// The area includes the top border because each pane starts with its own title bar.
func (a Area) Stack() Area {
	a.outline()
	return a.Sub(1, 0, a.W-2, a.H-1)
}
