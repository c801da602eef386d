package ui

import (
	"regexp"
	"strings"
	"testing"

	"kstate/model/frame"
)

func TestOneKeyFromHomeOpensWholeQueue(t *testing.T) {
	cluster := sampleCluster()
	for topic := range strings.SplitSeq("abcdefghi", "") {
		addTopic(cluster, topic, []int32{1})
		cluster.QueueTopicDeletion(topic)
	}
	f := frameWithCluster(cluster)
	s := newScreen(f, 120, 36)
	checkContains(t, "Home", s.text(), "2 more; press 4")

	s.pressKeys("4")
	checkContains(t, "the full queue", s.text(), "─ 9 topics")

	s.pressKeys("4")
	checkContains(t, "the graphs", s.text(), "2 of 9 topics; press 4 for all")

	// An operator who has paused wants the next step.
	paused := *f
	paused.Run = frame.Paused
	s = newScreen(&paused, 80, 24)
	checkContains(t, "Home while paused", s.text(), "press 4 twice for all")
	checkContains(t, "Step while paused", s.pressKeys("4").text(), "press 4 for all")
}

// blockedProductionFrame shows six deletions that wait for broker 5. Three of the names end alike.
func blockedProductionFrame(t *testing.T) *frame.Frame {
	cluster := newProductionCluster(t).killBroker(5)
	for _, topic := range []string{
		"eu-central-1.billing.invoice-issued.v1", "us-east-1.billing.invoice-issued.v1",
		"us-east-1.billing.invoice-paid.v1",
		"eu-west-1.checkout.cart-abandoned.v1", "eu-central-1.checkout.order-cancelled.v1",
		"eu-central-1.inventory.reservation-expired.v1",
	} {
		cluster.runUntilIdle()
		cluster.deleteTopic("prod." + topic)
	}
	return cluster.frameWhenIdle()
}

func TestQueueNamesSharedBlockerOnce(t *testing.T) {
	s := newScreen(blockedProductionFrame(t), 120, 36)
	checkContains(t, "Home", s.text(),
		"Deletion queue ─ awaits broker 5", "invoice-paid.v1", "cart-abandoned.v1", "15/18")
	checkPhraseCount(t, s.text(), "awaits broker 5", 1)
	checkOmits(t, "Home, whose arrows move among the findings,", s.text(), "► …")

	s.pressKeys("4")
	checkContains(t, "the whole queue", s.text(), "6 topics, all waiting for broker 5")
	rowWithAge := regexp.MustCompile(`prod\S+ +\d+ of \d+ deleted +\d+s`)
	if got := len(rowWithAge.FindAllString(s.text(), -1)); got != 6 {
		t.Errorf("got %d whole names with progress and age, want 6:\n%s", got, s.text())
	}
}

func TestArrowsMoveCursorOfQueueAboveGraphs(t *testing.T) {
	s := newScreen(blockedProductionFrame(t), 120, 36).pressKeys("4", "home", "4")
	checkContains(t, "at first", s.text(), "► prod.eu-central-1.billing", "↑↓ topics", "Replicas in this topic")

	s.pressKeys("down")
	checkContains(t, "after ↓", s.text(), "► prod.eu-central-1.checkout")

	s.pressKeys("up")
	checkContains(t, "after ↑", s.text(), "► prod.eu-central-1.billing")
	if s.graphs.hasSelection() {
		t.Errorf("got a selection in the graphs, want none:\n%s", s.text())
	}
}

func TestSmallHomeSaysWhatAllHiddenDeletionsWaitFor(t *testing.T) {
	cluster := newSimClusterWith(func(s *simCluster) {
		s.startBrokers(3)
		s.createTopic("a", []int32{1, 2})
		s.createTopic("b", []int32{1, 2})
		s.createTopic("c", []int32{1, 3})
	})
	defer cluster.engine.Close()
	cluster.killBroker(2).killBroker(3).runUntilIdle()

	f := cluster.deleteTopic("a").deleteTopic("b").frameWhenIdle()
	checkContains(t, "with one blocker", newScreen(f, 80, 24).text(), "1 of 2 topics, all waiting for broker 2")

	f = cluster.deleteTopic("c").frameWhenIdle()
	checkOmits(t, "with two blockers", newScreen(f, 80, 24).text(), "all waiting for")
}

func TestFindingOfSeveralBlockedDeletionsOpensWholeQueue(t *testing.T) {
	s := newScreen(blockedProductionFrame(t), 120, 36)
	s.pressKeys("/", "d", "e", "l", "e", "t", "i", "o", "n", "s", "enter", "end")
	checkContains(t, "the footer", s.text(), "enter open the queue")

	s.pressKeys("enter")
	checkContains(t, "the queue", s.text(), "6 topics, all waiting for broker 5", "replicas waiting", "f fix")

	s.pressKeys("D")
	checkContains(t, "the question", s.text(), "This topic is already queued for deletion.")
}
