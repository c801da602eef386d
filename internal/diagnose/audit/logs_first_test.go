package audit

import (
	"strings"
	"testing"

	"kstate/internal/cluster/state"
)

func TestTheCauseIsSoughtBeforeLogsAreSaved(t *testing.T) {
	c := healthy()
	standingStill(state.FetchesNothing)(c)
	c.symptoms().EmptyStarts = []state.Observed{{Topic: "u"}}
	text := spoken(t, auditOf(t, c.Snapshot), "")
	says(t, text, "1. find the cause", "kstate replay server.log", "2. save a copy", "3. fix the cause")
	if strings.Index(text, "save a copy") < strings.Index(text, "find the cause") || strings.Contains(text, "Try: save a copy") {
		t.Error(text)
	}
}
