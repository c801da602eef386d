package ui

import (
	"strings"
	"testing"

	"kstate/model"
)

// These tests check that the screen says each thing once, and uses its rows for what matters. Most run
// the lab that kstate opens without arguments. It has the topics orders (three partitions) and clicks (four
// replicas), and its Home view starts with a menu of three demos.

// checkMentionedOnce checks that text has the lower-case phrase exactly once, ignoring case.
func checkMentionedOnce(t *testing.T, text, phrase string) {
	t.Helper()
	checkPhraseCount(t, strings.ToLower(text), phrase, 1)
}

// recentEventsText returns the lines of the Events view, including any that don't fit on the screen.
func (o *operator) recentEventsText() string {
	var lines []string
	history := &o.frame.History
	for i := range history.Episodes.Len() {
		row := episodeRow{history.Episodes.At(i), history}
		lines = append(lines, row.summary().Text())
	}
	return strings.Join(lines, "\n")
}

// Once the operator has changed the lab, Home shows the findings in place of the menu of demos.
func TestDemoMenuLeavesHomeAfterFirstChange(t *testing.T) {
	t.Parallel()
	const openDemos, resetLab, confirm = "x", "X", "y"
	o := startDefaultLab(t)
	o.resize(120, 36)

	o.sendCommand(model.DeleteTopic{Topic: "clicks"})
	o.openPage("Home")
	o.waitForMatch("Needs attention.*No problems found.*x demos")

	// The demos are still on offer in a dialog.
	o.pressKeys(openDemos)
	o.waitForText("Demos and scenarios")
	o.pressKeys("esc")

	// Resetting the lab brings the menu back.
	o.pressKeys(resetLab, confirm)
	o.waitForText("Step through a deletion")
}

// A deletion or a session's expiry causes several controller events, but gets one line in the Events view.
func TestLabActionIsOneRecentEvent(t *testing.T) {
	t.Parallel()
	const confirm = "y"
	o := startDefaultLab(t)

	o.enterTopicDeletion("clicks")
	o.pressKeys(confirm)
	o.waitForMatch("4 of 4 +deleted") // the replicas of clicks

	o.openPage("Events")
	expireControllerSession := model.ExpireSession{Broker: model.NoBroker}
	o.sendCommand(expireControllerSession)
	o.waitForMatch("session expired.*controller elected")
	o.waitUntilIdle()

	// The expiry may make the deletion's last event fail. That error rightly has a line of its own, so
	// don't count its code as a mention of the session.
	events := strings.ReplaceAll(o.recentEventsText(), "SESSIONEXPIRED", "")
	checkMentionedOnce(t, events, "clicks")
	checkMentionedOnce(t, events, "session")
}

func TestAbandonedDeletionIsReportedOnce(t *testing.T) {
	t.Parallel()
	const stepThrough, step, abandon, confirm = "s", "right", "Q", "y"
	o := startDefaultLab(t)

	// Take the first step of a deletion.
	o.enterTopicDeletion("orders")
	o.pressKeys(stepThrough)
	o.waitForMatch("Next ═ +Take 3 partitions offline")
	o.pressKeys(step)
	o.waitForMatch("Last ━ +Took 3 partitions offline")

	// Abandon the rest.
	o.pressKeys(abandon)
	o.waitForText("y abandon")
	o.pressKeys(confirm)
	o.waitForMatch("is abandoned.*PAUSED")

	checkMentionedOnce(t, o.text(), "is abandoned")
}

func TestElectionDemoGivesItsInstructionOnce(t *testing.T) {
	t.Parallel()
	const instructionLabel = "demo 2 of 3"
	o := startDefaultLab(t)

	o.pressKeys("down", "enter") // the election is the second demo in the menu
	o.waitForText("Press s to step through the election")

	checkMentionedOnce(t, o.text(), instructionLabel)
}

func TestHomeListsAsManyDeletionsAsFit(t *testing.T) {
	cluster := newSimCluster()
	defer cluster.engine.Close()
	cluster.killBroker(3).runUntilIdle() // this blocks all three deletions
	f := cluster.deleteTopic("audit").deleteTopic("clicks").deleteTopic("orders").frameWhenIdle()

	checkContains(t, "a small screen", newScreen(f, 80, 24).text(), "Deletion queue ─ 1 of 3 topics")
	checkPhraseCount(t, newScreen(f, 120, 44).text(), "▱ waiting for broker 3", 3)
}
