package ui

import (
	"cmp"
	"strings"
)

// cell is one character on the screen. A wide character takes two cells, and the second
// has an empty text.
type cell struct {
	text  string
	style style
}

var blank = cell{text: " "}

// canvas is the screen while it is drawn. It is always w by h cells, so that no line
// can be wider than the terminal.
type canvas struct {
	w, h  int
	cells []cell
	out   strings.Builder

	theme *theme
	ascii bool

	targets []placedTarget // in the order in which they were drawn
}

// Reset clears the canvas and sets its size.
func (c *canvas) Reset(w, h int) {
	c.w = w
	c.h = h
	c.ForgetTargets()
	if cap(c.cells) < w*h {
		c.cells = make([]cell, w*h)
	}
	c.cells = c.cells[:w*h]
	for i := range c.cells {
		c.cells[i] = blank
	}
}

func (c *canvas) All() area { return area{c: c, w: c.w, h: c.h} }

// set writes one cell. If it covers half of a wide character, the other half becomes
// blank.
func (c *canvas) set(x, y int, k cell) {
	i := y*c.w + x
	if c.cells[i].text == "" && x > 0 && k.text != "" {
		c.cells[i-1].text = " "
	}
	if x+1 < c.w && c.cells[i+1].text == "" && k.text != "" {
		c.cells[i+1].text = " "
	}
	c.cells[i] = k
}

// Encode returns the canvas as text with escape sequences, without blanks at the end of
// rows.
func (c *canvas) Encode() string {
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

func (c *canvas) encodeRow(row []cell) {
	end := len(row)
	for end > 0 && row[end-1] == blank {
		end--
	}
	at := plain
	for _, k := range row[:end] {
		if k.style != at {
			if at != plain {
				c.out.WriteString(resetSequence)
			}
			c.out.WriteString(c.theme[k.style])
			at = k.style
		}
		if c.ascii && len(k.text) != 1 {
			k.text = cmp.Or(asciiOf[k.text], "?")
		}
		c.out.WriteString(k.text)
	}
	if at != plain {
		c.out.WriteString(resetSequence)
	}
}

// Text returns the canvas without styles.
func (c *canvas) Text() string {
	var b strings.Builder
	for y := range c.h {
		var row strings.Builder
		for _, k := range c.cells[y*c.w : (y+1)*c.w] {
			row.WriteString(k.text)
		}
		b.WriteString(strings.TrimRight(row.String(), " "))
		b.WriteByte('\n')
	}
	return b.String()
}
