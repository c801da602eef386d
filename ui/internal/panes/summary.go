package panes

import (
	"strings"

	"kstate/model"
	"kstate/ui/internal/canvas"
)

// ShowsSummary reports whether Home should show the summary of Kafka's logs. Earlier points in the
// replay show their own findings and diagrams instead, unless no topics are known there.
func ShowsSummary(f *model.Frame) bool {
	return f.Summary != nil && (f.Past == nil || f.Past.Record >= f.History.End()-1 || f.Cluster().TopicCount == 0)
}

// SummaryLines formats the log summary entries, wrapped to w columns.
func SummaryLines(entries []model.SummaryEntry, w int) (lines []line) {
	const margin = "   "
	for _, e := range entries {
		text := model.Printable(e.Text)
		if e.Severity == "" {
			lines = append(lines, canvas.Wrap(line{{plain, " "}, {strong, text}}, w, 1)...)
			continue
		}
		lines = append(lines, canvas.Wrap(line{{plain, " "}, SeveritySigns[e.Severity], {plain, text}}, w, len(margin))...)
		for _, detail := range e.Details {
			label, rest, _ := strings.Cut(model.Printable(detail), ": ")
			lines = append(lines, canvas.Wrap(line{{plain, margin}, {faint, label + ": "}, {plain, rest}}, w, len(margin)+2)...)
		}
	}
	return lines
}
