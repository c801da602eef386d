package inspect

import (
	"regexp"
	"strings"
	"testing"

	"kstate/internal/statetree"
	"kstate/model"
	"kstate/ui/internal/canvas"
)

const longTopic = "prod.us-east-1.telemetry.trace-span.v1"

// afterOutage has a step that took partition 4 of longTopic offline, and began to delete a replica of orders.
func afterOutage() *world {
	w := newWorld()
	w.addTopic(longTopic)
	deleted := model.Replica{TopicPartition: model.TP("orders", 0), Broker: 1}
	w.PutReplicaState(deleted, model.ReplicaDeletionStarted)
	w.beginStep()
	w.PutReplicaState(deleted, model.ReplicaDeletionIneligible)
	offline := model.TP(longTopic, 4)
	w.PutPartitionState(offline, model.OfflinePartition)
	w.PutLeadership(offline, nil)
	w.QueueTopicDeletion("orders")
	return w
}

func (w *world) mustShow(t *testing.T, patterns ...string) {
	t.Helper()
	text := w.show()
	for _, pattern := range patterns {
		if !regexp.MustCompile(pattern).MatchString(text) {
			t.Fatalf("no %s in\n%s", pattern, text)
		}
	}
}

func TestOpeningPartitionStatesLeadsToTheOfflinePartitions(t *testing.T) {
	w := afterOutage()
	w.show()
	w.in.Move(canvas.MoveDown)
	w.in.Move(canvas.MoveDown)
	w.mustShow(t, `▸ partitionStates +1 Offline, 35 Online`, longTopic+`-4  no leader`)
	w.in.Move(canvas.MoveRight)
	w.mustShow(t, `▾ OfflinePartition +0 → 1.*\n│\* +`+longTopic+`-4 +no leader.*\n.*▸ OnlinePartition`)
}

func TestDeletionQueueListsWhatItWaitsFor(t *testing.T) {
	w := afterOutage()
	w.beginStep()
	w.in.Reveal("Controller/topicsToBeDeleted")
	w.mustShow(t, `orders  waiting for 12 replicas`, `orders-0 on broker 1  ReplicaDeletionIneligible`, `and 6 more in the tree`)
}

func TestNamesAreCutBeforeValues(t *testing.T) {
	w := afterOutage()
	for w.width = 80; w.width <= 200; w.width++ {
		for id, want := range map[statetree.ID]string{
			"Controller/allTopics/" + longTopic + "/4":                        `▾ prod\S+v1 +1 partition offline(?s:.*) 4 +Online → Offline`,
			"Controller/partitionStates/OfflinePartition/" + longTopic + "-4": `prod\S+v1-4 +no leader`,
			"Controller/allTopics/orders/0/1":                                 `broker 1 +Started → Ineligible`,
		} {
			w.in.Reveal(id)
			w.mustShow(t, want, `1 partition +Online\w* → Offline`)
		}
	}
}

func TestChangesThatDoNotFitAreCounted(t *testing.T) {
	w := afterOutage()
	w.height = 12
	w.mustShow(t, `Changed since the last stop ─ 3 more; z zooms`)
	w.zoomed = true
	w.mustShow(t, `Changed since the last stop ──`, `orders +added to topicsToBeDeleted`)
}

func TestFormerValuesStayInTheirColumn(t *testing.T) {
	w := afterOutage()
	w.show()
	for width := 50; width <= 100; width++ {
		lines := valueLines(w.in.tree.Details("Controller/allTopics/orders/0/1").Values, width)
		column := strings.Index(lines[0].Text(), "ZooKeeper")
		for _, l := range lines[1:] {
			stored := canvas.CutLeft(l.Text(), column)
			if !regexp.MustCompile(`^(|yes|no|1)$`).MatchString(stored) {
				t.Fatalf("at width %d, the column of ZooKeeper has %q", width, stored)
			}
		}
	}
}

func TestAliasIsNotSaidToLeaveAGroupThatItHadLeft(t *testing.T) {
	w := afterOutage()
	w.beginStep()
	w.RemoveTopic("orders")
	w.in.Reveal("Controller/replicaStates/OnlineReplica/orders-0@1")
	w.mustShow(t, `Not in OnlineReplica`)
}
