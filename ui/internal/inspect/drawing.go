package inspect

import "kstate/ui/internal/canvas"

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
	changed = canvas.LastEdge // as the last step is in the graphs
)
