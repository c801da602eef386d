package audit

import (
	"testing"
	"time"

	"kstate/internal/diagnose/rules"
	"kstate/model"
)

func TestARecreatedTopicWithoutStatesNeedsTheBrokersAnswers(t *testing.T) {
	for _, byHand := range []bool{true, false} {
		c := healthy()
		var m Monitor
		homeAt(&m, c.aged(0), 0)
		c.Znodes.Remove(model.TopicPath("t"))
		recreate(c)
		first := "is being created"
		if byHand {
			c.ObservedChanges.RemovedTopics = []int64{1}
			first = "query the brokers"
		}
		snap := c.aged(0)
		says(t, homeAt(&m, snap, 10*time.Second), first)
		later := homeAt(&m, snap, 100*time.Second)
		says(t, later, "query the brokers")
		neverSays(t, later, "has stopped working", "controller move")

		for id := int32(1); id <= 3; id++ {
			delete(c.ask(id).Logs, "t")
		}
		c.Brokers.At = 1
		says(t, homeAt(&m, c.aged(0), 200*time.Second), "has stopped working", "controller move")
	}
}

func TestALaggingReplicaOfARecreatedTopicIsNotJustAwaited(t *testing.T) {
	c := healthy()
	recreatedInThePast(c)
	c.lead("t", 1, 1, "1,2")
	says(t, auditText(t, c.Snapshot), "query the brokers to see whether they are serving t")
}

func TestAReportedDirectoryFailureLastsUntilTheBrokerRestarts(t *testing.T) {
	c := healthy()
	c.Znodes.Edit(model.BrokerIDPath(2)).Czxid = 20
	c.lead("t", 1, 1, "1,3")
	c.lead("u", -1, 1, "2")
	var m Monitor
	says(t, homeAt(&m, c.aged(0), time.Hour), "catch up")

	c.ObservedChanges.FailedDirs = []int64{20}
	text := homeAt(&m, c.aged(0), time.Hour)
	says(t, text, "a log directory on broker 2 has failed", "query the brokers", "restart broker 2")
	neverSays(t, text, "catch up", "controller move")

	c.Znodes.Edit(model.BrokerIDPath(2)).Czxid = 30
	neverSays(t, homeAt(&m, c.aged(0), time.Hour), "a log directory on broker 2")
}

func TestWorkInProgressIsAboutWhatItsFixHelps(t *testing.T) {
	c := healthy()
	oldDamage[rules.ReassignmentThrottled](c)
	c.put(model.ReassignPartitionsPath, `{"version":1,"partitions":[{"topic":"t","partition":0,"replicas":[1,2,3]}]}`)
	var m Monitor
	homeAt(&m, c.aged(0), time.Minute)
	if about := m.last.Find("in progress").About; about.Topic != "t" {
		t.Errorf("the line is about %+v", about)
	}
}

func TestADroppedRequestStaysOnHomeAndInWhy(t *testing.T) {
	c := healthy()
	c.Znodes.Edit(model.TopicPath("t")).Czxid = 7
	c.ObservedChanges.DroppedDeletions = []int64{7}
	var m Monitor
	says(t, homeAt(&m, c.aged(0), time.Hour), "the request to delete t was dropped", "delete.topic.enable=true")
	_, text := why(t, c.aged(time.Minute), model.TopicSubject, "t")
	says(t, text, "was dropped")
	neverSays(t, text, "recreated")
}

func TestARequestIsLeftBehindAtOnceIfItsTopicWentWhileBlocked(t *testing.T) {
	c := healthy()
	c.put(model.DeleteTopicPath("t"), "")
	c.Znodes.Remove(model.TopicPath("t"))
	var m Monitor
	says(t, homeAt(&m, c.aged(0), 10*time.Second), "t is being deleted")

	c.ObservedChanges.StrandedDeletions = []int64{1}
	says(t, homeAt(&m, c.aged(0), 11*time.Second), "its deletion request was left behind", "controller move")
	if !m.last.Deletions["t"].LeftBehind {
		t.Error("the queue is not told")
	}
}
