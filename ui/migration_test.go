package ui

import (
	"strings"
	"testing"

	"kstate/model"
)

func TestTheGraphOfAMigration(t *testing.T) {
	f, text := brokerDownFrame(), ""
	f.Mode = model.ObserveMode
	f.View = inferredView(f.History, f.Attention.View)
	f.Attention.Migration = &model.Migration{Exists: true, Phases: []string{"dual-write"}, Text: "KRaft controllers are in charge, and keep ZooKeeper up to date",
		Brokers: map[string][]int32{"kraft": {1}, "hybrid": {2}, "down": {3}}, Next: "restart broker 2 in KRaft mode"}
	for _, size := range [][2]int{{60, 16}, {80, 24}, {160, 50}} {
		text += newScreen(f, size[0], size[1]).text() + "\n"
	}
	checkGolden(t, "migration", text)
	if f.Attention.Migration.Exists = false; strings.Contains(newScreen(f, 80, 24).text(), "KRaft") {
		t.Error("the remains of a migration have a graph")
	}
}
