package panes

import (
	"strings"

	"kstate/model"
	"kstate/ui/internal/canvas"
)

// ShowsSummary reports whether the Home tab should show the summary of Kafka's logs. The summary
// appears at the end of a log replay. It also appears earlier in the replay if no topics are known
// at that point. Otherwise the tab shows its usual findings and diagrams.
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
