package ui

import (
	"strings"
	"testing"

	"kstate/model"
)

// These tests check that the screen says each thing once, and uses its rows for what matters.
//
// In a script for operator.play, "|" separates the steps, "~" starts a regular expression to wait for on
// the screen, "'" starts text to type, ">" goes to a page, and other steps are keys (see docs/keys.md).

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
	o.play(">Home|~Needs attention.*No problems found.*x demos")
	o.play("x|~Demos and scenarios|esc")

	// Resetting the lab brings the menu back.
	o.play("X|y|~Step through a deletion")
}

func TestLabActionIsOneRecentEvent(t *testing.T) {
	t.Parallel()
	o := startDefaultLab(t)

	// Delete a topic, and expire the controller's session.
	o.play("D|'clicks|enter|y|~4 of 4 +deleted|>Events")
	o.sendCommand(model.ExpireSession{Broker: model.NoBroker})
	o.play("~session expired.*controller elected|idle")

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
	o.play("D|'orders|enter|s|~Next ═ +Take 3|right|~Last ━ +Took 3")
	o.play("Q|~y abandon|y|~is abandoned.*PAUSED")

	checkMentionedOnce(t, o.text(), "is abandoned")
}

func TestElectionDemoGivesItsInstructionOnce(t *testing.T) {
	t.Parallel()
	o := startDefaultLab(t)

	o.play("down|enter|~Press s to step through the election") // start the second demo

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
