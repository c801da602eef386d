package panes

import (
	"kstate/model/frame"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/words"
)

// Nearly every line that draws names one of these types or styles, so they have short names here.
type (
	area  = canvas.Area // a rectangle of the screen, which clips what is drawn in it
	line  = canvas.Line // a row of spans
	span  = canvas.Span // a run of text in one style
	style = canvas.Style
)

// Styles. The theme decides what each one looks like.
const (
	plain   = canvas.Plain
	faint   = canvas.Faint
	strong  = canvas.Strong
	heading = canvas.Heading
	border  = canvas.Border
	keyName = canvas.KeyName

	// Health.
	good = canvas.Good
	warn = canvas.Warn
	bad  = canvas.Bad

	// Transitions in the state diagrams.
	lastEdge = canvas.LastEdge
	nextEdge = canvas.NextEdge
	moving   = canvas.Moving

	// Data, code and changes to znodes.
	jsonName = canvas.JSONName
	jsonWord = canvas.JSONWord
	added    = canvas.Added
	removed  = canvas.Removed
)

// Spacing, in cells.
const (
	columnGap          = canvas.Gap        // between two columns of a table
	frameWidth         = canvas.FrameWidth // of the border and margin on both sides of a title or box
	titleRows          = 1                 // of a pane's title bar
	titleAndHeaderRows = canvas.ListChrome // of a table's title bar and column headers
)

// fitNames shortens the lists of names in text, and then its long topic and partition names, as far
// as is needed to fit w columns. The result may still be wider than w.
func fitNames(f *frame.Frame, text string, w int) string {
	return words.Alone(f.Cluster()).Fit(line{{plain, text}}, w).Text()
}
