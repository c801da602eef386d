package panes

import (
	"testing"

	"kstate/model/finding"
	"kstate/model/frame"
)

func TestSummaryLines(t *testing.T) {
	entries := []frame.SummaryEntry{
		{Text: "One broker has failed."},
		{
			Severity: finding.SeverityError,
			Text:     "broker 3 has stopped",
			Details:  []string{"cause: its only log directory is full"},
		},
	}

	const width = 30
	checkScreen(t, renderLines(SummaryLines(entries, width)), `
 One broker has failed.
 ✗ broker 3 has stopped
   cause: its only log
     directory is full`)
}
