package panes

import (
	"testing"

	"kstate/model"
)

func TestSummaryLines(t *testing.T) {
	entries := []model.SummaryEntry{
		{Text: "One broker has failed."},
		{
			Severity: model.SeverityError,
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
