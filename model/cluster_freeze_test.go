package model

import (
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"kstate/internal/testkit/property"
)

// A frozen view shares memory with its cluster. The test freezes views between random writes, and
// checks at the end that each view still reads as it did when it was frozen.
func TestFrozenViewNeverChanges(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		c := NewCluster()
		var views []*View
		var wantDumps []string
		actions := randomWrites(c)
		actions["Freeze"] = func(*rapid.T) {
			view := c.Freeze()
			views = append(views, view)
			wantDumps = append(wantDumps, dumpView(view))
		}

		t.Repeat(actions)

		for i, view := range views {
			if got := dumpView(view); got != wantDumps[i] {
				t.Fatalf("frozen view %d of %d changed:\n got %s\nwant %s", i+1, len(views), got, wantDumps[i])
			}
		}
	})
}

// dumpView returns the contents of v as text, for comparison.
func dumpView(v *View) string {
	var b strings.Builder
	fmt.Fprintln(&b, "epoch", v.Epoch, v.EpochZkVersion)

	unreadableTopics, unreadablePartitions := v.UnreadableCounts()
	fmt.Fprintln(&b, "topics", v.TopicCount, "partitions", v.PartitionCounts, "replicas", v.ReplicaCounts)
	fmt.Fprintln(&b, "offline", v.OfflinePartitionCount, "imbalance", v.PreferredReplicaImbalanceCount)
	fmt.Fprintln(&b, "reassigning", v.ReassigningCount(), "unreadable", unreadableTopics, unreadablePartitions)

	fmt.Fprintln(&b, "to be deleted", v.TopicsToBeDeleted.Slice())
	fmt.Fprintln(&b, "deletion started", v.TopicsWithDeletionStarted.Slice())
	fmt.Fprintln(&b, "ineligible", v.TopicsIneligibleForDeletion.Slice())
	for topic := range v.TopicsIneligibleForDeletion.All() {
		fmt.Fprintf(&b, "%s is ineligible: %s\n", topic, v.IneligibleReason(topic))
	}

	fmt.Fprintln(&b, "brokers", v.Brokers(), "shutting down", v.ShuttingDown())
	for broker := int32(1); broker <= randomBrokers; broker++ {
		fmt.Fprintln(&b, "broker", broker, "leads", v.Leads(broker), "hosts", v.Hosts(broker))
	}

	for topic := range v.Entries() {
		fmt.Fprintf(&b, "%s known %t id %s unreadable %q\n", topic.Name, topic.Known, topic.ID, topic.Unreadable)
		fmt.Fprintln(&b, "  counts", topic.PartitionCounts, topic.ReplicaCounts, topic.Reassigning)
		for n, p := range topic.Entries() {
			fmt.Fprintln(&b, "  partition", n, p.Assignment, p.Leadership, p.State, p.Reassigning, p.Unreadable, p.Replicas)
			for broker := int32(1); broker <= randomBrokers; broker++ {
				fmt.Fprintln(&b, "    offline dir", broker, v.OnOfflineDir(broker, TP(topic.Name, n)))
			}
		}
	}
	return b.String()
}
