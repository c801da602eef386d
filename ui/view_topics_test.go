package ui

import (
	"testing"

	"kstate/model"
)

// These tests cover the Topics and Brokers tabs. view_topics_sizes_test.go covers the sizes of topics.

// A partition whose state can't be read doesn't count as leaderless, so its topic would look healthy.
func TestTopicWithUnreadablePartitionHasNote(t *testing.T) {
	cluster := sampleCluster()
	cluster.SetReadFailed(model.TP("orders", 0), "NOAUTH")
	f := labFrame()
	f.View = cluster.Freeze()

	s := newScreen(f, 120, 36).openPage("Topics")

	checkContains(t, "Topics", s.text(), "1 partition unreadable")
}

func TestBrokersTabMarksControllerAndHasNoRequestsPageForObserver(t *testing.T) {
	f := observedDeletionFrame()
	f.Controller.ID = 2
	f.Controller.Self = false

	// If kstate were the controller, pressing the tab's key again would turn to its requests.
	s := newScreen(f, 80, 24).pressKeys(keyBrokersTab, keyBrokersTab)

	checkContains(t, "after the key twice", s.text(), "─ Brokers ─", "2   up, controller")
}

func TestTopicIsCalledHealthyOnlyWhileAllReplicasAreUp(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "why", "brokers 3\ntopic orders 3x3\nstart:\n wait idle\n")

	o.openPage("Topics").pressKeys(keyWhy)
	o.waitForText("orders is healthy")

	o.killBrokerInDialog(3)
	o.waitForText("because broker 3 is down")
}

func TestLogDirOfDeadBrokerIsUnknown(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "why", "brokers 3\ntopic orders 3x3\nstart:\n wait idle\n")

	// Explain the topic once while broker 3 is up, so that an outdated answer could linger.
	o.openPage("Topics").pressKeys(keyWhy)
	o.waitForText("orders is healthy")
	o.killBrokerInDialog(3)
	o.waitForText("because broker 3 is down")

	// The explanation of a partition ends with a table of its replicas.
	o.openPage("Topics").pressKeys("enter") // lists the topic's partitions
	o.pressKeys(keyWhy)
	o.waitForText("Evidence")
	o.pressKeys("end")
	o.waitForInOrder(
		"│ broker  up   stopping  log dir",
		"\n│ 3       no   no        unknown ")
}

// Like Kafka, the controller takes a topic's znode that isn't JSON for a topic without partitions. It gives the
// topic an ID, and overwrites the znode.
func TestTopicWithoutPartitionsOpensItsZnodes(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "broken", `brokers 1
start:
 wait idle
 write znode /brokers/topics/broken nonsense
 wait idle
`)

	o.openPage("Topics")
	o.waitForInOrder("TOPIC", "broken")

	o.pressKeys("enter") // with no partitions to list, this inspects the topic
	o.waitForText("Topic broken")

	o.pressKeys("enter") // goes on to the details, which have its znode
	o.waitForInOrder("/brokers/topics/broken", "topic_id")
}

func TestTopicColumnsSurviveLongNames(t *testing.T) {
	t.Parallel()
	o, _ := startShippedScenario(t, "production")
	const endOfLongName = "trace-span.v1" // of prod.us-east-1.telemetry.trace-span.v1

	for _, width := range []int{120, 160} {
		o.resize(width, 36)
		o.openPage("Topics")

		// The worst topic has six partitions with one replica each. One of them is on the dead broker.
		// rowWithCells allows any spaces between its texts.
		const (
			replicationHeadings = "PARTITIONS  RF  MIN ISR"
			replicationValues   = "6   1        1 " // right-aligned below those headings
		)
		o.waitForInOrder(
			rowWithCells(replicationHeadings, "SIZE  NOTES"),
			rowWithCells(endOfLongName, replicationValues, ">=1.0 GB  1 offline"))
	}
}
