//go:build real

package admin_test

import (
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
)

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
