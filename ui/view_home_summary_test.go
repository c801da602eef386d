package ui

import (
	"strings"
	"testing"

	"kstate/internal/app"
	"kstate/internal/debug/replay"
	"kstate/internal/util/userfile"
)

func TestTheDashboardOfALogOpensOnItsSummary(t *testing.T) {
	log := userfile.Path("../internal/logs/triage/testdata/rolling-restart-0.11.0.3-3.log.gz")
	opt := replay.PastOptions{Files: []userfile.Source{log}, Say: func(string) {}}
	s, err := app.ReplayScreen(t.Context(), opt, app.TimeOptions{HistoryBytes: 64 << 20})
	if err != nil {
		t.Fatal(err)
	}
	o := newOperator(t, s)
	o.play("~nothing to act on|enter|~no row is selected|end|~Harmless")
	o.play("[|~Needs attention")
	if text := o.text(); strings.Contains(text, "─ Summary ─") {
		t.Errorf("an earlier moment has the summary:\n%s", text)
	}
}
