package panes

import (
	"strings"

	"kstate/internal/util/text"
	"kstate/model/frame"
	"kstate/ui/internal/canvas"
)

// ShowsSummary reports whether the Home tab should show the summary of Kafka's logs. The summary
// appears at the end of a log replay. It also appears earlier in the replay if no topics are known
// at that point. Otherwise the tab shows its usual findings and diagrams.
func ShowsSummary(f *frame.Frame) bool {
	if f.Summary == nil {
		return false
	}
	isAtEnd := f.Past == nil || f.Past.Record >= f.History.End()-1
	return isAtEnd || f.Cluster().TopicCount == 0
}

// SummaryLines formats the log summary entries, wrapped to w columns. For example:
//
//	One broker has failed.
//	✗ broker 3 has stopped
//	  Cause: its only log
//	    directory is full
func SummaryLines(entries []frame.SummaryEntry, w int) []line {
	const (
		indent           = "   " // aligns a row with the text after the severity's sign
		detailWrapIndent = len(indent) + 2
	)

	var lines []line
	for _, entry := range entries {
		printable := text.Printable(entry.Text)

		// An entry without a severity is the overall verdict, a heading or a count.
		if entry.Severity == "" {
			row := line{{plain, " "}, {strong, printable}}
			lines = append(lines, canvas.Wrap(row, w, canvas.Margin)...)
			continue
		}

		problem := line{{plain, " "}, SeveritySigns[entry.Severity], {plain, printable}}
		lines = append(lines, canvas.Wrap(problem, w, len(indent))...)

		for _, detail := range entry.Details {
			label, sentence, _ := strings.Cut(text.Printable(detail), ": ")
			row := line{{plain, indent}, {faint, label + ": "}, {plain, sentence}}
			lines = append(lines, canvas.Wrap(row, w, detailWrapIndent)...)
		}
	}
	return lines
}
