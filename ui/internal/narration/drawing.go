package narration

import (
	"strconv"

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

// itoa is like strconv.Itoa, but also accepts the integer types of Kafka's IDs and epochs.
func itoa[N int | int32 | int64 | uint64](n N) string { return strconv.FormatInt(int64(n), 10) }
