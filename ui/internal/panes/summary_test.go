package panes

import (
	"testing"

	"kstate/model"
)

func TestSummaryLines(t *testing.T) {
	entries := []model.SummaryEntry{
		{Text: "One broker has failed."},
		{Severity: model.SeverityError, Text: "broker 3 has stopped", Details: []string{"cause: its only log directory is full"}},
	}
	checkPicture(t, "30 columns", pictureOfLines(SummaryLines(entries, 30)), `
 One broker has failed.
 ✗ broker 3 has stopped
   cause: its only log
     directory is full`)
}
