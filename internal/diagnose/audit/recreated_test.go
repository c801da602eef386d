package audit

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"kstate/internal/config"
	"kstate/internal/diagnose/rules"
	"kstate/internal/testkit/texttest"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/frame"
)

// These tests check what kstate reports about a topic that was deleted and created again, or that may
// have been. They start from healthyCluster (cluster_test.go). withRecreatedT gives t a new znode and
// ID, and withHistoryOfT records that the old topic existed.

var idChangeOfT = "was deleted and recreated: its id was " + topicID("t").String() +
	", and is now " + recreatedTopicID.String()

func TestWhyReportsRecreationOnlyWithHistory(t *testing.T) {
	c := clusterWith(withRecreatedT)
	text := whyText(t, c.Snapshot, "topic t")
	wantContains(t, text, "created 2023-11-1") // the day depends on the time zone
	wantAbsent(t, text, "deleted and recreated")

	withHistoryOfT(c)
	wantContains(t, whyText(t, c.Snapshot, "topic t"), idChangeOfT, "auto.create.topics.enable")
}

// Someone who asks about a healthy topic may have just deleted it, but its age alone is no sign of that.
func TestWhyKeepsAutoCreationOutOfAnswer(t *testing.T) {
	for _, age := range []time.Duration{12 * time.Second, time.Hour} {
		explanation := runWhy(t, healthyCluster().snapshotAfter(age), "topic t")

		wantAbsent(t, explanation.Answer, "created")
		texttest.CheckInOrder(t, explanationText(t, explanation),
			"t is healthy", "Evidence", "if you deleted it before that", config.AutoCreateTopics)
	}
}

func TestMonitorNoticesRecreatedTopic(t *testing.T) {
	// The monitor must remember the old topic even if Snapshot.Config changes in between.
	for _, configChanges := range []bool{false, true} {
		t.Run(fmt.Sprint("configChanges=", configChanges), func(t *testing.T) {
			c := healthyCluster()
			var m Monitor
			m.Check(c.freeze(), &frame.Frame{})

			c.removeTopic("t")
			c.Config.DualWrite = configChanges
			m.Check(c.freeze(), &frame.Frame{})

			withRecreatedT(c)
			c.setState("t-0", leader(1), isr(1, 2, 3))
			attention := m.Check(c.freeze(), &frame.Frame{})

			wantContains(t, concernsText(attention.Concerns), idChangeOfT)
			explanation, err := m.Explain(parseSubject(t, "topic t"), includeRemedies)
			if err != nil {
				t.Fatal(err)
			}
			mustFind(t, explanation.Problems, rules.TopicRecreated)
		})
	}
}

func TestLaggingReplicaOfRecreatedTopicIsNotJustAwaited(t *testing.T) {
	c := clusterWith(withRecreatedT, withHistoryOfT, withState("t-0", leader(1), isr(1, 2)))

	wantContains(t, auditText(t, c.Snapshot), "query the brokers to see whether they are serving t")
}

// withUnservedFollowerLog makes broker 1 an out-of-sync follower that has a log but doesn't serve it.
func withUnservedFollowerLog(topic string) func(*cluster) {
	return func(c *cluster) {
		c.setState(topic+"-0", leader(2), isr(2, 3))
		c.response(1).Logs[topic] = unservedLog(1000)
	}
}

// A broker doesn't serve a log from an earlier topic. But it doesn't serve any log while it is starting.
func TestUnservedLogIsSuspectOnlyAfterBrokerHasStarted(t *testing.T) {
	changes := map[string]func(*cluster){
		"follower": withUnservedFollowerLog("t"),
		"leader":   withUnservedLeaderLog,
	}
	for name, change := range changes {
		t.Run(name, func(t *testing.T) {
			// The brokers have just registered, but the partition is an hour old.
			snap := clusterWith(change).snapshotAfter(0)
			snap.Znodes.Edit(statePath("t-0")).Ctime -= time.Hour.Milliseconds()
			var m Monitor

			starting := dashboardText(&m, snap, 10*time.Second)
			wantContains(t, starting, "wait")
			wantAbsent(t, starting, "old log", "earlier topic", "was recreated")

			started := dashboardText(&m, snap, 2*time.Minute)
			texttest.CheckInOrder(t, started,
				"an old log", "if all topic ids are the same", "reject writes", "delete the topic t")
		})
	}
}

func TestRecreatingATopicCountsAsStoppingWrites(t *testing.T) {
	attention := observe(&Monitor{}, clusterWith(withUnservedFollowerLog("t")).snapshotAfter(0), time.Hour)

	harm := finding.Harmless
	for concern := range attention.All {
		for _, fix := range concern.Remedies {
			if strings.Contains(fix.Do, "delete the topic t") {
				harm = fix.Harm
			}
		}
	}

	wantEqual(t, "harm of deleting the topic", harm, finding.HarmsWrites)
}

func TestInternalTopicIsNotDeletedForUnservedLog(t *testing.T) {
	c := clusterWith(
		withReplicas(model.GroupMetadataTopic, replicas(2, 3, 1)),
		withUnservedFollowerLog(model.GroupMetadataTopic))

	text := dashboardText(&Monitor{}, c.snapshotAfter(0), time.Hour)

	wantContains(t, text, "an old log")
	wantAbsent(t, text, "delete the topic")
}
