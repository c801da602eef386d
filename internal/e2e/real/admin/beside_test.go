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

// silentController holds the controller during a deletion. kstate must report
// that, and the end of it.
func silentController(t *testing.T, c *realkafka.Cluster, p *clitest.Pane, headless *clitest.Beside) {
	t.Helper()
	events := clitest.RunBeside(t, "watch", "--zookeeper", c.Connect())
	events.Await(clitest.Timeout, "synced", func(e observe.Event) bool { return e.Type == observe.ConnectionEvent })
	c.CreateTopic("still", [][]int32{{1, 2}, {2, 1}}, nil)
	release := c.HoldController(func() {})
	stopped := time.Now()
	c.Put("/admin/delete_topics/still", "")
	const words = "NOT ANSWERING"
	p.Await(state.DefaultTimeouts.StuckAfter+clitest.Timeout, "the alarm", clitest.Holding(words))
	events.Await(clitest.Timeout, "alarm", func(e observe.Event) bool { return e.Type == observe.NotAnsweringEvent && e.What == "on" })
	t.Logf("not answering was shown after %v", time.Since(stopped).Round(100*time.Millisecond))
	headless.AwaitSaid(clitest.Timeout, "is not answering")
	release()
	resumed := time.Now()
	p.Await(clitest.Timeout, "the end of the alarm", func(text string) bool { return !strings.Contains(text, words) })
	events.Await(clitest.Timeout, "end of the alarm", func(e observe.Event) bool { return e.Type == observe.NotAnsweringEvent && e.What == "off" })
	t.Logf("it was over %v after the controller went on", time.Since(resumed).Round(100*time.Millisecond))
	events.Await(clitest.Timeout, "end of the deletion", func(e observe.Event) bool {
		return e.Type == observe.DeletionEvent && e.Topic == "still" && e.State == string(observe.DeletionDone)
	})
	events.Await(clitest.Timeout, "transition after it", func(e observe.Event) bool {
		return e.Type == observe.TransitionEvent && e.Topic == "still" && e.To == model.NonExistentReplica.String()
	})
	headless.AwaitSaid(clitest.Timeout, "is responding again")
	events.End()
}

// newTerm shuts down the controller's broker. kstate must report the same transitions as
// Kafka's log, both while it shuts down and while the next controller takes over.
func newTerm(t *testing.T, c *realkafka.Cluster, headless *clitest.Beside) {
	t.Helper()
	var files []string
	for _, id := range c.IDs() {
		files = append(files, c.LogPath(id))
	}
	log := realkafka.FollowLogs(files...)
	if _, err := log.Next(); err != nil { // skip the earlier ones
		t.Fatal(err)
	}
	headless.Transitions(nil)
	old := c.ControllerID()
	c.TermBroker(old)
	headless.AwaitSaid(60*time.Second, "kstate is following the controller (epoch 2)")
	var want, got []realkafka.Transition
	for deadline := time.Now().Add(clitest.Timeout); ; time.Sleep(200 * time.Millisecond) {
		more, err := log.Next()
		if err != nil {
			t.Fatal(err)
		}
		want = append(want, more...)
		if more, err = headless.Log.Next(); err != nil {
			t.Fatal(err)
		}
		got = append(got, more...)
		if clitest.SameSet(got, want) && len(want) > 0 {
			break
		}
		if time.Now().After(deadline) {
			t.Errorf("after controller %d went, observe told\n%v\nand Kafka logged\n%v", old, got, want)
			return
		}
	}
	t.Logf("%d transitions of a new term, as Kafka logged them", len(want))
}
