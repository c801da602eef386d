package ui

import (
	"kstate/ui/internal/canvas"
)

// Nearly every line of drawing code uses one of these names from package canvas, so they have short aliases here.
// For example, line{{faint, "leader: "}, {plain, "2"}} is a row of text in two styles.

type (
	area  = canvas.Area  // a rectangle of the screen, to which drawing is clipped
	line  = canvas.Line  // a row of text, made of spans
	span  = canvas.Span  // a style and a text
	style = canvas.Style // the role of a text; the theme decides how it looks
)

// Styles.
const (
	// Emphasis.
	plain   = canvas.Plain
	faint   = canvas.Faint
	strong  = canvas.Strong
	heading = canvas.Heading

	// Severity.
	good = canvas.Good
	warn = canvas.Warn
	bad  = canvas.Bad

	// Parts of the interface.
	border   = canvas.Border
	badge    = canvas.Badge   // the mode in the status row
	alarm    = canvas.Alarm   // an urgent label, such as a mode that can write
	current  = canvas.Current // the open tab
	keyName  = canvas.KeyName
	field    = canvas.Field    // a text input
	selected = canvas.Selected // a flag that is added to another style

	// The diagrams of Kafka's state machines.
	lastEdge = canvas.LastEdge // the last transition
	nextEdge = canvas.NextEdge // the next transition
	moving   = canvas.Moving   // the mark that travels along an edge

	// Znode data, and diffs of it.
	jsonName   = canvas.JSONName
	jsonText   = canvas.JSONText
	jsonNumber = canvas.JSONNumber
	jsonWord   = canvas.JSONWord
	added      = canvas.Added
	removed    = canvas.Removed
)

// Spacing.
const (
	keyGap     = canvas.Gap        // columns between two keys, or between two columns of a table
	frameWidth = canvas.FrameWidth // columns that a dialog's border and margins take up
	listChrome = canvas.ListChrome // rows that a list's title and header take up
)
