package words

import (
	"strconv"

	"kstate/ui/internal/canvas"
)

// Nearly every line that draws names one of these types or styles, so they have short names here.

type (
	line = canvas.Line
)

func itoa[N int | int32 | int64 | uint64](n N) string { return strconv.FormatInt(int64(n), 10) }
