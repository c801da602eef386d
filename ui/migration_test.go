package ui

import (
	"strings"
	"testing"

	"kstate/model/finding"
	"kstate/model/frame"
)

func TestHomeShowsKRaftMigrationOnlyWhileItExists(t *testing.T) {
	f := brokerDownFrame()
	f.Mode = frame.ObserveMode
	f.View = inferredView(f.History, f.Attention.View)
	f.Attention.Migration = &finding.Migration{
		Exists:  true,
		Phases:  []string{"dual-write"},
		Text:    "KRaft controllers are in charge, and keep ZooKeeper up to date",
		Brokers: map[string][]int32{"kraft": {1}, "hybrid": {2}, "down": {3}},
		Next:    "restart broker 2 in KRaft mode",
	}

	var screens strings.Builder
	for _, size := range []terminalSize{{60, 16}, {80, 24}, {160, 50}} {
		screens.WriteString(newScreen(f, size.w, size.h).text() + "\n")
	}
	checkGolden(t, "migration", screens.String())

	f.Attention.Migration.Exists = false
	checkOmits(t, "with only the remains of a migration", newScreen(f, 80, 24).text(), "KRaft")
}
