package narration

import (
	"kstate/ui/internal/canvas"
)

// Short names for the types of styled text, which most files of this package use.
type (
	line  = canvas.Line
	span  = canvas.Span
	style = canvas.Style
)

// Short names for the styles that sentences can have.
const (
	plain  = canvas.Plain
	strong = canvas.Strong
	warn   = canvas.Warn
	bad    = canvas.Bad
)
