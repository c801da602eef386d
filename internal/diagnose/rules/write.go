package rules

import (
	"bufio"
	"io"

	"kstate/internal/jsonout"
	"kstate/model"
)

// WriteText writes an explanation as text. At most limit causes and rows of each
// table are shown (0: all).
func WriteText(w io.Writer, e *model.Explanation, limit int) error {
	out := bufio.NewWriter(w)
	for _, l := range e.Lines(limit) {
		out.WriteString(model.Printable(l.Text) + "\n")
	}
	return out.Flush()
}

// WriteJSON writes an explanation as one JSON object.
func WriteJSON(w io.Writer, e *model.Explanation) error {
	return jsonout.NewEncoder(w, jsonout.Indented).Encode(e)
}
