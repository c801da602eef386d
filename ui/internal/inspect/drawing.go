package inspect

import "kstate/ui/internal/canvas"

// Nearly every line that draws names one of these types or styles, so they have short names here.

type (
	area = canvas.Area
	line = canvas.Line
	span = canvas.Span
)

const (
	plain   = canvas.Plain
	faint   = canvas.Faint
	strong  = canvas.Strong
	warn    = canvas.Warn
	bad     = canvas.Bad
	changed = canvas.LastEdge // changed values look like the last transition in the state diagrams
)
