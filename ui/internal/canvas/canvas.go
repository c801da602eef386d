package canvas

import (
	"cmp"
	"strings"
)

// A Cell is one character position on the screen. A wide character occupies two cells, the second
// of which has an empty Text.
type Cell struct {
	Text  string
	Style Style
}

// secondHalf is the Text of the second cell of a wide character.
const secondHalf = ""

var blank = Cell{Text: " "}

// A Canvas is an off-screen buffer of cells. It always has the size passed to Reset, so no line can
// be wider than the terminal.
type Canvas struct {
	width, height int
	cells         []Cell          // row by row
	encoded       strings.Builder // the output of Encode

	Theme *Theme
	ASCII bool // the terminal can only display ASCII

	targets []placedTarget // mouse targets, in drawing order
}

// Reset clears the canvas and sets its size.
func (c *Canvas) Reset(w, h int) {
	c.width = w
	c.height = h
	c.ForgetTargets()

	if cap(c.cells) < w*h {
		c.cells = make([]Cell, w*h)
	}
	c.cells = c.cells[:w*h]
	for i := range c.cells {
		c.cells[i] = blank
	}
}

// All returns an Area that covers the whole canvas.
func (c *Canvas) All() Area { return Area{canvas: c, W: c.width, H: c.height} }

// row returns the cells of row y.
func (c *Canvas) row(y int) []Cell { return c.cells[y*c.width : (y+1)*c.width] }

// set writes one cell. If that overwrites half of a wide character, the other half becomes a space.
func (c *Canvas) set(x, y int, cell Cell) {
	i := y*c.width + x
	if cell.Text != secondHalf {
		if x > 0 && c.cells[i].Text == secondHalf {
			c.cells[i-1].Text = " "
		}
		if x+1 < c.width && c.cells[i+1].Text == secondHalf {
			c.cells[i+1].Text = " "
		}
	}
	c.cells[i] = cell
}

// Encode returns the canvas as text with terminal escape sequences, omitting trailing blanks from each row.
func (c *Canvas) Encode() string {
	const estimatedBytesPerCell = 4
	c.encoded.Reset()
	c.encoded.Grow(estimatedBytesPerCell * len(c.cells))

	for y := range c.height {
		if y > 0 {
			c.encoded.WriteByte('\n')
		}
		c.encodeRow(c.row(y))
	}
	return c.encoded.String()
}

// encodeRow appends a row to c.encoded. It writes escape sequences only where the style changes,
// and leaves no style active at the end.
func (c *Canvas) encodeRow(row []Cell) {
	end := len(row)
	for end > 0 && row[end-1] == blank {
		end--
	}

	activeStyle := Plain
	for _, cell := range row[:end] {
		if cell.Style != activeStyle {
			if activeStyle != Plain {
				c.encoded.WriteString(ResetSequence)
			}
			c.encoded.WriteString(c.Theme[cell.Style])
			activeStyle = cell.Style
		}

		text := cell.Text
		if c.ASCII && len(text) != 1 {
			text = cmp.Or(asciiBySymbol[text], "?")
		}

		// WriteByte is faster, and most cells hold one byte: the blanks inside a pane's border
		// aren't trailing blanks, so they have to be written too.
		if len(text) == 1 {
			c.encoded.WriteByte(text[0])
		} else {
			c.encoded.WriteString(text)
		}
	}

	if activeStyle != Plain {
		c.encoded.WriteString(ResetSequence)
	}
}

// Text returns the canvas as plain text, without styles.
func (c *Canvas) Text() string {
	var text strings.Builder
	for y := range c.height {
		var row strings.Builder
		for _, cell := range c.row(y) {
			row.WriteString(cell.Text)
		}
		text.WriteString(strings.TrimRight(row.String(), " "))
		text.WriteByte('\n')
	}
	return text.String()
}
