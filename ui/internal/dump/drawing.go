package dump

import (
	"kstate/ui/internal/canvas"
)

// Nearly every line that draws names one of these types or styles, so they have short names here.

type (
	line  = canvas.Line
	span  = canvas.Span
	style = canvas.Style
)

const (
	plain      = canvas.Plain
	faint      = canvas.Faint
	strong     = canvas.Strong
	heading    = canvas.Heading
	good       = canvas.Good
	warn       = canvas.Warn
	bad        = canvas.Bad
	jsonName   = canvas.JSONName
	jsonText   = canvas.JSONText
	jsonNumber = canvas.JSONNumber
	jsonWord   = canvas.JSONWord
	added      = canvas.Added
	removed    = canvas.Removed
)
