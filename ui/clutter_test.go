package ui

import (
	"strings"
	"testing"

	"kstate/model"
)

// These tests check that the screen says each thing once, and uses its rows for what matters.

// checkMentionedOnce checks that text has the lower-case phrase exactly once, ignoring case.
func checkMentionedOnce(t *testing.T, text, phrase string) {
	t.Helper()
	checkPhraseCount(t, strings.ToLower(text), phrase, 1)
}

func TestDemoMenuLeavesHomeAfterFirstChange(t *testing.T) {
	t.Parallel()
	o := startDefaultLab(t)
	o.resize(120, 36)

	// The findings take the menu's place, and x still offers the demos.
	o.sendCommand(model.DeleteTopic{Topic: "clicks"})
	o.openPage("Home")
	o.waitForMatch("Needs attention.*No problems found.*x demos")
	o.pressKeys("x")
	o.waitForText("Demos and scenarios")
	o.pressKeys("esc")

	// Resetting the lab brings the menu back.
	o.pressKeys("X", "y")
	o.waitForText("Step through a deletion")
}

func TestLabActionIsOneRecentEvent(t *testing.T) {
	t.Parallel()
	o := startDefaultLab(t)

	// Delete a topic, and expire the controller's session.
	o.pressKeys("D").typeText("clicks").pressKeys("enter", "y")
	o.waitForMatch("4 of 4 +deleted")
	o.openPage("Events")
	o.sendCommand(model.ExpireSession{Broker: model.NoBroker})
	o.waitForMatch("session expired.*controller elected")
	o.waitUntilIdle()

	var summaries []string
	history := &o.frame.History
	for i := range history.Episodes.Len() {
		row := episodeRow{history.Episodes.At(i), history}
		summaries = append(summaries, row.summary().Text())
	}
	events := strings.Join(summaries, "\n")
	checkMentionedOnce(t, events, "clicks")

	// The expiry may interrupt the deletion's last event, whose error is rightly an entry of its own.
	checkMentionedOnce(t, strings.ReplaceAll(events, "SESSIONEXPIRED", ""), "session")
}

func TestAbandonedDeletionIsReportedOnce(t *testing.T) {
	t.Parallel()
	o := startDefaultLab(t)

	// Take the first step of a deletion, and abandon the rest.
	o.pressKeys("D").typeText("orders").pressKeys("enter", "s")
	o.waitForMatch("Next ═ +Take 3")
	o.pressKeys("right")
	o.waitForMatch("Last ━ +Took 3")
	o.pressKeys("Q")
	o.waitForText("y abandon")
	o.pressKeys("y")
	o.waitForMatch("is abandoned.*PAUSED")

	checkMentionedOnce(t, o.text(), "is abandoned")
}

func TestElectionDemoGivesItsInstructionOnce(t *testing.T) {
	t.Parallel()
	o := startDefaultLab(t)

	o.pressKeys("down", "enter") // start the second demo
	o.waitForText("Press s to step through the election")

	checkMentionedOnce(t, o.text(), "demo 2 of 3")
}

func TestHomeListsAsManyDeletionsAsFit(t *testing.T) {
	cluster := newSimCluster()
	defer cluster.engine.Close()
	cluster.killBroker(3).runUntilIdle() // this blocks all three deletions
	f := cluster.deleteTopic("audit").deleteTopic("clicks").deleteTopic("orders").frameWhenIdle()

	checkContains(t, "a small screen", newScreen(f, 80, 24).text(), "Deletion queue ─ 1 of 3 topics")
	checkPhraseCount(t, newScreen(f, 120, 44).text(), "▱ waiting for broker 3", 3)
}
