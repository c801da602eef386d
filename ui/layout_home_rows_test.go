package ui

import (
	"regexp"
	"testing"

	"kstate/model/command"
)

// These tests check what Home spends its rows on. In the lab that kstate opens without arguments, it starts
// with a menu of demos, such as "Step through a deletion".

// Once the operator has changed the lab, Home shows the findings in place of the menu of demos.
func TestDemoMenuLeavesHomeAfterFirstChange(t *testing.T) {
	t.Parallel()
	o := startDefaultLab(t)
	o.resize(120, 36)

	o.sendCommand(command.DeleteTopic{Topic: "clicks"})
	o.openPage("Home")
	const demosInKeyLegend = "x demos"
	o.waitForInOrder("Needs attention", "No problems found", demosInKeyLegend)

	// The demos are still on offer in a dialog.
	o.pressKeys(keyScenarios)
	o.waitForText("Demos and scenarios")
	o.pressKeys("esc")

	// Resetting the lab brings the menu back.
	o.pressKeys(keyResetLab, keyYes)
	o.waitForText("Step through a deletion")
}

func TestHomeListsAsManyDeletionsAsFit(t *testing.T) {
	cluster := newSimCluster()
	defer cluster.engine.Close()
	cluster.killBroker(3).runUntilIdle() // this blocks all three deletions
	f := cluster.deleteTopic("audit").deleteTopic("clicks").deleteTopic("orders").frameWhenIdle()

	checkContains(t, "a small screen", newScreen(f, 80, 24).text(), "Deletion queue ─ 1 of 3 topics")
	checkContains(t, "a larger screen", newScreen(f, 120, 44).text(), "awaits broker 3", "▱ 0/1", "▱ 2/4", "▱ 6/9")
}

func TestLargeHomeListsManyProblemTopics(t *testing.T) {
	outage := newProductionCluster(t).killBroker(5).frameWhenIdle()
	listed := regexp.MustCompile(`Problem topics ─ (\d+) of`)

	for size, want := range map[terminalSize]int{{160, 48}: 15, {200, 50}: 20} {
		text := newScreen(outage, size.w, size.h).text()

		if got, _ := findCountOnHome(listed, text); got < want {
			t.Errorf("Home lists %d problem topics, want at least %d:\n%s", got, want, text)
		}
	}
}
