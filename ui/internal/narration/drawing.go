package narration

import (
	"strconv"

	"kstate/ui/internal/canvas"
)

// Nearly every line that draws names one of these types or styles, so they have short names here.

type (
	line  = canvas.Line
	span  = canvas.Span
	style = canvas.Style
)

const (
	plain  = canvas.Plain
	strong = canvas.Strong
	warn   = canvas.Warn
	bad    = canvas.Bad
)

func itoa[N int | int32 | int64 | uint64](n N) string { return strconv.FormatInt(int64(n), 10) }
