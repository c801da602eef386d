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

var blank = Cell{Text: " "}

// A Canvas is an off-screen buffer of cells. It always has the size passed to Reset, so no line can
// be wider than the terminal.
type Canvas struct {
	w, h  int
	cells []Cell
	out   strings.Builder

	Theme *Theme
	ASCII bool // the terminal has no other characters

	targets []placedTarget // in the order in which they were drawn
}

// Reset clears the canvas and sets its size.
func (c *Canvas) Reset(w, h int) {
	c.w = w
	c.h = h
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
func (c *Canvas) All() Area { return Area{c: c, W: c.w, H: c.h} }

// set writes one cell. If it covers half of a wide character, the other half becomes
// blank.
func (c *Canvas) set(x, y int, k Cell) {
	i := y*c.w + x
	if c.cells[i].Text == "" && x > 0 && k.Text != "" {
		c.cells[i-1].Text = " "
	}
	if x+1 < c.w && c.cells[i+1].Text == "" && k.Text != "" {
		c.cells[i+1].Text = " "
	}
	c.cells[i] = k
}

// Encode returns the canvas as text with terminal escape sequences, omitting trailing blanks from each row.
func (c *Canvas) Encode() string {
	c.out.Reset()
	c.out.Grow(4 * len(c.cells))
	for y := range c.h {
		if y > 0 {
			c.out.WriteByte('\n')
		}
		c.encodeRow(c.cells[y*c.w : (y+1)*c.w])
	}
	return c.out.String()
}

func (c *Canvas) encodeRow(row []Cell) {
	end := len(row)
	for end > 0 && row[end-1] == blank {
		end--
	}
	at := Plain
	for _, k := range row[:end] {
		if k.Style != at {
			if at != Plain {
				c.out.WriteString(ResetSequence)
			}
			c.out.WriteString(c.Theme[k.Style])
			at = k.Style
		}
		if c.ASCII && len(k.Text) != 1 {
			k.Text = cmp.Or(asciiOf[k.Text], "?")
		}
		if len(k.Text) == 1 { // most cells, since frames keep the blanks within them from being left out
			c.out.WriteByte(k.Text[0])
		} else {
			c.out.WriteString(k.Text)
		}
	}
	if at != Plain {
		c.out.WriteString(ResetSequence)
	}
}

// Text returns the canvas as plain text, without styles.
func (c *Canvas) Text() string {
	var b strings.Builder
	for y := range c.h {
		var row strings.Builder
		for _, k := range c.cells[y*c.w : (y+1)*c.w] {
			row.WriteString(k.Text)
		}
		b.WriteString(strings.TrimRight(row.String(), " "))
		b.WriteByte('\n')
	}
	return b.String()
}
