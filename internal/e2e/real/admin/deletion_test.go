//go:build real

package admin_test

import (
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/model"
)

// A deletion is blocked, inherited, cancelled and requested again. Each time, admin shows what the controller has logged.
// There are three ZooKeeper servers and three brokers, which ask for a login.
func TestRealAdminFollowsAnInterruptedDeletion(t *testing.T) {
	for _, version := range []string{"3.9.2", "2.6.3"} {
		t.Run(version, func(t *testing.T) { followInterruptedDeletion(t, version) })
	}
}

func followInterruptedDeletion(t *testing.T, version string) {
	ensemble := realkafka.StartSecured(t, realkafka.Require(t, realkafka.Versions[0]), realkafka.Security{Servers: 3})
	c := realkafka.StartCluster(t, realkafka.Require(t, version), realkafka.Options{Login: true, ZooKeeper: strings.TrimSuffix(ensemble.Connect, "/kafka")})
	c.CreateTopic("orders", [][]int32{{1, 2, 3}, {2, 3, 1}, {3, 1, 2}}, nil)
	realtest.WholeISRs(t, c, "orders")
	producer := c.Client()
	go func() {
		for t.Context().Err() == nil {
			producer.ProduceSync(t.Context(), &kgo.Record{Topic: "orders"}) // it fails once the deletion has begun
			time.Sleep(50 * time.Millisecond)
		}
	}()
	c.TermBroker(3)
	c.WaitBrokers(1, 2)
	logs := realkafka.FollowLogs(c.LogPath(1), c.LogPath(2))
	pane := clitest.OpenPane(t, 120, 36, "admin", "--zookeeper", c.Connect())
	pane.Await(clitest.Timeout, "the controller", clitest.Holding("is following the controller"))
	pane.Keys("4")

	logged := map[string]string{} // the last state of each partition and replica
	t.Cleanup(func() { t.Log("the controller has logged", logged) })
	read := func() {
		transitions, err := logs.Next()
		if err != nil {
			t.Fatal(err)
		}
		for _, x := range transitions {
			logged[x.Subject] = x.To
		}
	}
	newTerm := func() { // a new controller finds the partitions offline, and logs no transition for that
		clear(logged)
		for n := range 3 {
			logged[fmt.Sprint("orders-", n)] = model.OfflinePartition.String()
		}
	}
	shows := func(what, absent string, words ...string) {
		t.Helper()
		pane.Await(clitest.Timeout, what, func(text string) bool {
			read()
			want := map[string]int{}
			for _, state := range logged {
				want[state]++
			}
			got := clitest.GraphCounts(text)
			maps.DeleteFunc(got, func(_ string, n int) bool { return n == 0 })
			return len(logged) == 12 && maps.Equal(got, want) && clitest.Holding(words...)(text) && !strings.Contains(text, absent)
		})
	}
	run := func(args ...string) {
		t.Helper()
		clitest.Kstate(t, append(args, "--zookeeper", c.Connect(), "--yes")...).Check(t, clitest.ExitOK, "", "")
	}

	read() // an earlier controller may have written the other log
	c.Put(model.DeleteTopicPath("orders"), "")
	shows("the blocked deletion", "? of 9", "~ 6 of 9", "broker 3", "topicsWithDeletionStarted")
	newTerm()
	run("controller", "move")
	shows("the inherited deletion", "topicsWithDeletionStarted", "? of 9", "broker 3", "topicsIneligibleForDeletion")
	newTerm()
	run("topics", "delete", "orders", "--cancel")
	shows("the cancellation", "topicsToBeDeleted")
	c.Put(model.DeleteTopicPath("orders"), "")
	shows("the second deletion", "? of 9", "~ 6 of 9", "broker 3", "topicsWithDeletionStarted")
}
