package ui

import (
	"strings"
	"testing"

	"kstate/model"
)

// A long topic name must not crowd out what the screen says about it. In these tests, the only topic has three
// partitions, and broker 3 is down. The topic's name ends in "v2", so "v2-0" is the end of its partition 0.

// startOutageWithLongTopicName starts deadBrokerScenario with a long name for its only topic.
func startOutageWithLongTopicName(t *testing.T) *operator {
	t.Helper()
	const longName = "payments-very-long-topic-name-for-eu-central-production-v2"
	o, _ := startScenario(t, "long", strings.Replace(deadBrokerScenario, "orders", longName, 1))
	return o
}

func TestLongTopicNameLeavesRoomForWhatHappened(t *testing.T) {
	t.Parallel()
	o := startOutageWithLongTopicName(t)

	// The log has "... now leads payments-...-production-v2-2, 3 replicas went offline", wrapped at any space.
	o.openPage("Events")
	o.waitForMatch(`now leads\s+\S+production-v2-2,\s+3\s+replicas\s+went\s+offline`)

	// The Step view shortens the name in the middle, and keeps its end with the partition number.
	o.pauseInStepView()
	o.switchStepSizeTo(model.TransitionGrain)
	o.waitForMatch(`Took replica \S*…\S*v2-2 on broker 3 offline`)
}

func TestLongTopicNameIsStillFoundOnScreen(t *testing.T) {
	t.Parallel()
	o := startOutageWithLongTopicName(t)
	o.openPage("Topics")
	o.waitForText("payments")

	o.pressKeys(keyGoToName)

	o.waitForInOrder("Go to a name", "payments")
	o.pressKeys("enter")
	checkScreenHasNoDialog(t, "after choosing the name", o.screen)
}

func TestExplanationOfLongNameKeepsPartitionNumber(t *testing.T) {
	t.Parallel()
	o := startOutageWithLongTopicName(t)

	// The order of the rows depends on whether the findings have arrived, so a filter chooses one.
	o.openPage("Partitions").applyFilter("v2-0").pressKeys(keyWhy)

	o.waitForInOrder(onOneLine("Why", "v2-0"))
}
