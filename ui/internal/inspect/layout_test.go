package inspect

import (
	"slices"
	"strings"
	"testing"

	"kstate/internal/statetree"
	"kstate/model"
	"kstate/ui/internal/canvas"
)

// These tests check what the inspector shows of an outage, at various screen sizes. They use the
// fixture in fixture_test.go, whose mustShow method matches the screen against regular expressions.

const longTopic = "prod.us-east-1.telemetry.trace-span.v1"

// newOutageFixture returns a fixture whose last step took partition 4 of longTopic offline, queued
// orders for deletion, and made the replica of orders-0 ineligible for deletion.
func newOutageFixture() *fixture {
	replica := model.Replica{TopicPartition: model.TP("orders", 0), Broker: 1}
	partition := model.TP(longTopic, 4)

	f := newFixture()
	f.addTopic(longTopic)
	f.cluster.PutReplicaState(replica, model.ReplicaDeletionStarted)

	f.beginStep()
	f.cluster.PutReplicaState(replica, model.ReplicaDeletionIneligible)
	f.cluster.PutPartitionState(partition, model.OfflinePartition)
	f.cluster.PutLeadership(partition, nil)
	f.cluster.QueueTopicDeletion("orders")
	return f
}

func TestOpeningPartitionStatesRevealsOfflinePartitions(t *testing.T) {
	f := newOutageFixture()
	f.draw()

	// Select partitionStates, which is the third row.
	f.inspector.Move(canvas.MoveDown)
	f.inspector.Move(canvas.MoveDown)
	f.mustShow(t, `▸ partitionStates +1 Offline, 35 Online`, longTopic+`-4  no leader`)

	// Opening it also opens the group of offline partitions, but not that of online ones.
	f.inspector.Move(canvas.MoveRight)
	f.mustShow(t, `▾ OfflinePartition +0 → 1.*\n│\* +`+longTopic+`-4 +no leader.*\n.*▸ OnlinePartition`)
}

func TestDeletionQueueListsPendingReplicas(t *testing.T) {
	f := newOutageFixture()
	f.beginStep()

	f.inspector.Reveal("Controller/topicsToBeDeleted")

	f.mustShow(t,
		`orders  waiting for 12 replicas`,
		`orders-0 on broker 1  ReplicaDeletionIneligible`,
		`and 6 more in the tree`)
}

// On a narrow screen, the long topic name is shortened so that the values next to it stay whole.
func TestNamesAreCutBeforeValues(t *testing.T) {
	const wantSummary = `1 partition +Online\w* → Offline`
	tests := []struct {
		row  statetree.ID
		want string
	}{
		{"Controller/allTopics/" + longTopic + "/4", `▾ prod\S+v1 +1 partition offline(?s:.*) 4 +Online → Offline`},
		{"Controller/partitionStates/OfflinePartition/" + longTopic + "-4", `prod\S+v1-4 +no leader`},
		{"Controller/allTopics/orders/0/1", `broker 1 +Started → Ineligible`},
	}

	f := newOutageFixture()
	for width := 80; width <= 200; width++ {
		f.width = width
		for _, tt := range tests {
			f.inspector.Reveal(tt.row)
			f.mustShow(t, tt.want, wantSummary)
		}
	}
}

func TestChangesThatDoNotFitAreCounted(t *testing.T) {
	f := newOutageFixture()
	f.height = 12
	f.mustShow(t, `Changed since the last stop ─ 3 more; z zooms`)

	f.zoomed = true
	f.mustShow(t, `Changed since the last stop ──`, `orders +added to topicsToBeDeleted`)
}

// A changed in-memory value is shown with its former value, which must not spill into the next column.
func TestFormerValuesStayInTheirColumn(t *testing.T) {
	f := newOutageFixture()
	f.draw()
	values := f.inspector.tree.Details("Controller/allTopics/orders/0/1").Values
	zooKeeperValues := []string{"", "yes", "no", "1"}

	for width := 50; width <= 100; width++ {
		table := valueLines(values, width)
		column := strings.Index(table[0].Text(), "ZooKeeper")
		for _, row := range table[1:] {
			if got := canvas.CutLeft(row.Text(), column); !slices.Contains(zooKeeperValues, got) {
				t.Fatalf("width %d: ZooKeeper column has %q, want one of %q", width, got, zooKeeperValues)
			}
		}
	}
}

// The replica left the OnlineReplica group before the last step, so that step didn't remove it from there.
func TestEarlierDepartureFromGroupIsNotShownAsChange(t *testing.T) {
	f := newOutageFixture()
	f.beginStep()
	f.cluster.RemoveTopic("orders")

	f.inspector.Reveal("Controller/replicaStates/OnlineReplica/orders-0@1")

	f.mustShow(t, `Not in OnlineReplica`)
}
