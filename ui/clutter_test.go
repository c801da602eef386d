package ui

import (
	"strings"
	"testing"

	"kstate/model"
	"kstate/model/command"
)

// These tests check that the screen doesn't repeat itself. They run the lab that kstate opens without
// arguments. It has the topics orders (three partitions) and clicks (four replicas), and its Home view
// starts with a menu of three demos.

// checkMentionedOnce checks that text has the lower-case phrase exactly once, ignoring case.
func checkMentionedOnce(t *testing.T, text, phrase string) {
	t.Helper()
	checkPhraseCount(t, strings.ToLower(text), phrase, 1)
}

// recentEventsText returns the lines of the Events view, including any that don't fit on the screen.
func (o *operator) recentEventsText() string {
	var lines []string
	history := &o.frame.History
	for i := range history.Episodes.Len() { // an episode is a group of controller events that shares a line
		row := episodeRow{Episode: history.Episodes.At(i), history: history}
		lines = append(lines, row.summary().Text())
	}
	return strings.Join(lines, "\n")
}

// A deletion or a session's expiry causes several controller events, but gets one line in the Events view.
func TestLabActionIsOneRecentEvent(t *testing.T) {
	t.Parallel()
	o := startDefaultLab(t)

	o.enterTopicDeletion("clicks")
	o.pressKeys(keyYes)
	o.waitForMatch("4 of 4 +deleted") // the replicas of clicks

	o.openPage("Events")
	expireControllerSession := command.ExpireSession{Broker: model.NoBroker}
	o.sendCommand(expireControllerSession)
	o.waitForMatch("session expired.*controller elected")
	o.waitUntilIdle()

	events := withoutSessionErrorCode(o.recentEventsText())
	checkMentionedOnce(t, events, "clicks")
	checkMentionedOnce(t, events, "session")
}

// withoutSessionErrorCode removes ZooKeeper's error code for an expired session. An expiry may make the event
// before it fail. That error rightly has a line of its own, so its code is no second mention of the session.
func withoutSessionErrorCode(events string) string {
	return strings.ReplaceAll(events, "SESSIONEXPIRED", "")
}

func TestAbandonedDeletionIsReportedOnce(t *testing.T) {
	t.Parallel()
	o := startDefaultLab(t)

	// Take the first step of a deletion.
	o.enterTopicDeletion("orders")
	o.pressKeys(keyStepThrough)
	o.waitForMatch("Next ═ +Take 3 partitions offline")
	o.pressKeys(keyStep)
	o.waitForMatch("Last ━ +Took 3 partitions offline")

	// Abandon the rest.
	o.pressKeys(keyAbandon)
	o.waitForText("y abandon")
	o.pressKeys(keyYes)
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

func TestRawLogLinesAppearOnlyInTheLog(t *testing.T) {
	takeover := model.QueuedEvent{Seq: 1, Event: &model.OperatorTakeover{From: 2}}
	deletion := model.QueuedEvent{Seq: 2, Event: &model.TopicDeletion{}}
	f := frameAfterSteps(
		&model.Begin{Event: takeover}, &model.Log{Level: model.Warn, Text: "taking over"}, &model.End{Event: takeover},
		&model.Begin{Event: deletion}, &model.Log{Level: model.Warn, Text: "ignoring it"}, &model.End{Event: deletion},
	)
	s := newScreen(f, 200, 50)

	checkOmits(t, "Home", s.text(), "WARN", "taking over")
	checkPhraseCount(t, s.text(), "1 warning in the Log", 1)

	checkContains(t, "the Log", s.openPage("Events").text(), "WARN taking over", "WARN ignoring it")
}
