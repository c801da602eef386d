package panes

import (
	"strconv"

	"kstate/ui/internal/canvas"
)

// Nearly every line that draws names one of these types or styles, so they have short names here.

type (
	area  = canvas.Area
	line  = canvas.Line
	span  = canvas.Span
	style = canvas.Style
)

const (
	plain    = canvas.Plain
	faint    = canvas.Faint
	strong   = canvas.Strong
	heading  = canvas.Heading
	border   = canvas.Border
	good     = canvas.Good
	warn     = canvas.Warn
	bad      = canvas.Bad
	keyName  = canvas.KeyName
	lastEdge = canvas.LastEdge
	nextEdge = canvas.NextEdge
	moving   = canvas.Moving
	jsonName = canvas.JSONName
	jsonWord = canvas.JSONWord
	added    = canvas.Added
	removed  = canvas.Removed

	columnGap          = canvas.Gap
	frameWidth         = canvas.FrameWidth
	titleAndHeaderRows = canvas.ListChrome
)

func itoa[N int | int32 | int64 | uint64](n N) string { return strconv.FormatInt(int64(n), 10) }
