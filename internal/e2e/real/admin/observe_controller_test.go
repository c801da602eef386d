//go:build real

package admin_test

import (
	"strings"
	"testing"
	"time"

	"kstate/internal/cluster/observe"
	"kstate/internal/cluster/state"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/model"
)

// These checks are parts of TestRealObserveAndStateBesideKafka. They disturb Kafka's controller
// while kstate watches it. In both, observer is a running "kstate observe --headless".

// checkUnresponsiveController suspends the controller's event thread, and requests a deletion. The
// dashboard, "kstate watch" and the observer must each report that the controller has stopped
// responding, and later that it has recovered.
func checkUnresponsiveController(t *testing.T, cluster *realkafka.Cluster, dashboard *clitest.Pane, observer *clitest.RedirectedCommand) {
	const alarm = "NOT ANSWERING"
	watch := clitest.StartRedirected(t, "watch", "--zookeeper", cluster.Connect())
	watch.Await(clitest.Timeout, "connection event", func(e observe.Event) bool {
		return e.Type == observe.ConnectionEvent
	})
	cluster.CreateTopic("still", [][]int32{{1, 2}, {2, 1}}, nil)

	// Suspend the controller, and give it work.
	resumeController := cluster.HoldController(func() {})
	suspendedAt := time.Now()
	cluster.Put("/admin/delete_topics/still", "")

	dashboard.Await(state.DefaultTimeouts.StuckAfter+clitest.Timeout, "the alarm", clitest.ContainsAll(alarm))
	watch.Await(clitest.Timeout, "alarm", func(e observe.Event) bool {
		return e.Type == observe.NotAnsweringEvent && e.What == "on"
	})
	t.Logf("the alarm was shown after %v", elapsed(suspendedAt))
	observer.AwaitStderr(clitest.Timeout, "is not answering")

	// Once the controller resumes, the alarm ends and the deletion completes.
	resumeController()
	resumedAt := time.Now()

	dashboard.Await(clitest.Timeout, "the end of the alarm", func(screen string) bool {
		return !strings.Contains(screen, alarm)
	})
	watch.Await(clitest.Timeout, "end of the alarm", func(e observe.Event) bool {
		return e.Type == observe.NotAnsweringEvent && e.What == "off"
	})
	t.Logf("the alarm ended %v after the controller resumed", elapsed(resumedAt))

	watch.Await(clitest.Timeout, "end of the deletion", func(e observe.Event) bool {
		return e.Type == observe.DeletionEvent && e.Topic == "still" && e.State == string(observe.DeletionDone)
	})
	watch.Await(clitest.Timeout, "removal of a replica", func(e observe.Event) bool {
		return e.Type == observe.TransitionEvent && e.Topic == "still" && e.To == model.NonExistentReplica.String()
	})
	observer.AwaitStderr(clitest.Timeout, "is responding again")
	watch.Stop()
}

// checkControllerShutdown shuts down the controller's broker. The observer must report the same
// transitions as Kafka logs, both during the shutdown and while the next controller takes over.
func checkControllerShutdown(t *testing.T, cluster *realkafka.Cluster, observer *clitest.RedirectedCommand) {
	var logFiles []string
	for _, id := range cluster.IDs() {
		logFiles = append(logFiles, cluster.LogPath(id))
	}
	kafkaLog := realkafka.FollowLogs(logFiles...)

	// Skip the transitions that both have reported so far.
	mustReadTransitions(t, kafkaLog)
	observer.Transitions(nil)

	oldController := cluster.ControllerID()
	cluster.TermBroker(oldController)
	observer.AwaitStderr(60*time.Second, "kstate is following the controller (epoch 2)")

	var got, want []realkafka.Transition
	deadline := time.Now().Add(clitest.Timeout)
	for {
		want = append(want, mustReadTransitions(t, kafkaLog)...)
		got = append(got, mustReadTransitions(t, observer.Log)...)
		if len(want) > 0 && clitest.SameSet(got, want) {
			t.Logf("all %d transitions of the failover match Kafka's log", len(want))
			return
		}
		if time.Now().After(deadline) {
			t.Errorf("transitions after controller %d shut down:\n got %v\nwant %v", oldController, got, want)
			return
		}
		time.Sleep(200 * time.Millisecond)
	}
}
