package inspect

import (
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kstate/internal/statetree"
	"kstate/internal/testkit/sample"
	"kstate/model"
	"kstate/model/znode"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/words"
)

// These tests check what the inspector shows of an outage, at various screen sizes. They use the
// fixture in fixture_test.go, whose mustShow method matches the screen against regular expressions.
// cells makes one from literal texts with only spaces between them. load gives the inspector its state.
//
// The cluster has three topics, each with twelve partitions of one replica, so 36 in all. Its tree starts:
//
//	│ ▾ Controller
//	│   ▸ liveBrokers       1
//	│*  ▸ partitionStates   1 Offline, 35 Online
//
// ▾ marks an open row, ▸ a closed one, and * one that the controller's last step has changed.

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

// consecutiveLines returns a pattern in which each of the given ones is on the line after the previous one.
func consecutiveLines(patterns ...string) string { return strings.Join(patterns, `.*\n.*`) }

// inReadingOrder returns a pattern in which each of the given ones comes anywhere after the previous one.
func inReadingOrder(patterns ...string) string { return strings.Join(patterns, `(?s:.*)`) }

// changedTreeRow returns a pattern for a row of the tree that has a * in its margin, followed by the texts.
func changedTreeRow(texts ...string) string { return `(?m:^)│\* +` + cells(texts...) }

func TestOpeningPartitionStatesRevealsOfflinePartitions(t *testing.T) {
	f := newOutageFixture()
	f.load()

	// Select partitionStates, which is the third row.
	f.inspector.Move(canvas.MoveDown)
	f.inspector.Move(canvas.MoveDown)
	f.mustShow(t, cells("▸ partitionStates", "1 Offline, 35 Online"), longTopic+"-4  no leader")

	// Opening it also opens the group of offline partitions, but not that of online ones.
	f.inspector.Move(canvas.MoveRight)
	f.mustShow(t, consecutiveLines(
		cells("▾ OfflinePartition", "0 → 1"),
		changedTreeRow(longTopic+"-4", "no leader"),
		cells("▸ OnlinePartition")))
}

func TestDeletionQueueListsPendingReplicas(t *testing.T) {
	f := newOutageFixture()
	f.beginStep() // a step later, the outage is no longer marked as a change

	f.inspector.Reveal("Controller/topicsToBeDeleted")

	// The details list the first six replicas.
	f.mustShow(t,
		`orders  waiting for 12 replicas`,
		`orders-0 on broker 1  ReplicaDeletionIneligible`,
		`and 6 more in the tree`)
}

// On a narrow screen, the long topic name is shortened so that the values next to it stay whole.
func TestNamesAreCutBeforeValues(t *testing.T) {
	// Each pattern is followed by a text that it matches.
	const (
		topicRow     = `▾ \S+trace-span\.v1 +1 partition offline` // ▾ prod…trace-span.v1  1 partition offline
		partitionRow = ` 4 +Online → Offline`                     // ▸ 4  Online → Offline
		groupMember  = `prod\S+v1-4 +no leader`                   // prod…trace-span.v1-4  no leader
		replicaRow   = `broker 1 +Started → Ineligible`           // broker 1  Started → Ineligible
		summaryRow   = `1 partition +Online\w* → Offline`         // 1 partition  OnlinePartition → OfflinePartition
	)
	tests := []struct {
		row  statetree.ID
		want string
	}{
		{"Controller/allTopics/" + longTopic + "/4", inReadingOrder(topicRow, partitionRow)},
		{"Controller/partitionStates/OfflinePartition/" + longTopic + "-4", groupMember},
		{"Controller/allTopics/orders/0/1", replicaRow},
	}

	f := newOutageFixture()
	for width := 80; width <= 200; width++ {
		f.width = width
		for _, tt := range tests {
			f.inspector.Reveal(tt.row)
			f.mustShow(t, tt.want, summaryRow)
		}
	}
}

func TestChangesThatDoNotFitAreCounted(t *testing.T) {
	f := newOutageFixture()
	f.height = 12 // too low for the whole list of changes
	f.mustShow(t, `Changed since the last stop ─ 3 more; z zooms`)

	f.zoomed = true
	const titleWithoutCount = "Changed since the last stop ──" // the border follows at once
	f.mustShow(t, titleWithoutCount, cells("orders", "added to topicsToBeDeleted"))
}

// A changed in-memory value is shown with its former value, which must not spill into the next column:
//
//	             memory               ZooKeeper
//	state       *DeletionStarted →
//	             DeletionIneligible
//	in the ISR   yes                  yes
//	assignment   1                    1
func TestFormerValuesStayInTheirColumn(t *testing.T) {
	f := newOutageFixture()
	f.load()
	replicaValues := f.inspector.tree.Details("Controller/allTopics/orders/0/1").Values
	zooKeeperValues := []string{"", "yes", "no", "1"} // anything else in that column has spilled over

	for width := 50; width <= 100; width++ {
		table := valueLines(replicaValues, width)
		header, rows := table[0], table[1:]
		column := strings.Index(header.Text(), "ZooKeeper")
		for _, row := range rows {
			if got := canvas.CutLeft(row.Text(), column); !slices.Contains(zooKeeperValues, got) {
				t.Fatalf("width %d: ZooKeeper column has %q, want one of %q", width, got, zooKeeperValues)
			}
		}
	}
}

// The replica left the OnlineReplica group before the last step, so that step didn't remove it from there.
func TestEarlierDepartureFromGroupIsNotShownAsChange(t *testing.T) {
	f := newOutageFixture()
	f.beginStep() // one more step, after the outage
	f.cluster.RemoveTopic("orders")

	f.inspector.Reveal("Controller/replicaStates/OnlineReplica/orders-0@1")

	f.mustShow(t, `Not in OnlineReplica`)
}

func TestPathsOfSimilarTopicsStayDistinct(t *testing.T) {
	topics := []string{
		"prod.eu-central-1.search.query-log.v1",
		"prod.eu-west-1.search.query-log.v1",
		"prod.us-east-1.search.query-log.v1",
	}
	cluster := model.NewCluster()
	for _, topic := range topics {
		sample.AddTopic(cluster, topic, []int32{1})
	}
	view := cluster.Freeze()

	const width = 45
	for _, pathOf := range []func(string) string{znode.TopicPath, znode.TopicConfigPath} {
		topicOf := map[string]string{}
		for _, topic := range topics {
			short := shortenRowName(view, words.Alone(view), statetree.Controller, pathOf(topic), width)
			if other, isTaken := topicOf[short]; isTaken || canvas.Width(short) > width {
				t.Errorf("%s became %q, which is too wide or also stands for %q", pathOf(topic), short, other)
			}
			topicOf[short] = topic
		}
	}
}

func TestSimilarTopicsNeverLookTheSameInTree(t *testing.T) {
	const seeds, topics = 10, 6
	topicRow := regexp.MustCompile(`[▸▾] (\S*…\S*)`)

	shortened := 0
	for seed := range uint64(seeds) {
		f := newFixture()
		names := sample.SimilarTopicNames(rand.New(rand.NewPCG(seed, 0)), topics)
		for _, name := range names {
			f.addTopic(name)
		}
		f.load()
		f.inspector.Reveal(statetree.ID("Controller/allTopics/" + slices.Max(names)))

		for f.width = 80; f.width <= 200; f.width += 7 {
			screen := f.draw()
			var shown []string
			for _, match := range topicRow.FindAllStringSubmatch(screen, -1) {
				if slices.Contains(shown, match[1]) {
					t.Fatalf("seed %d, width %d: two topics are shown as %s:\n%s", seed, f.width, match[1], screen)
				}
				shown = append(shown, match[1])
			}
			shortened += len(shown)
		}
	}

	if shortened == 0 {
		t.Error("no name was shortened")
	}
}
