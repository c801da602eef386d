//go:build real

package admin_test

import (
	"fmt"
	"maps"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/model"
)

var previewedLeader = regexp.MustCompile(`(orders-\d) +\d → (\d|none)`)

// Kafka's own controller elects the leaders that observe has previewed: when its own broker is killed, and when another
// then shuts down. There are three ZooKeeper servers and three brokers, which ask for a login.
func TestRealStopsGiveThePreviewedLeaders(t *testing.T) {
	release := realkafka.Require(t, realkafka.Versions[0])
	ensemble := realkafka.StartSecured(t, release, realkafka.Security{Servers: 3})
	c := realkafka.StartCluster(t, release, realkafka.Options{Login: true, ZooKeeper: strings.TrimSuffix(ensemble.Connect, "/kafka")})
	c.CreateTopic("orders", [][]int32{{1, 2, 3}, {1, 3, 2}, {2, 3, 1}, {2, 1, 3}, {3, 1, 2}, {3, 2, 1}}, nil)
	realtest.WholeISRs(t, c, "orders")
	producer := c.Client()
	go func() {
		for t.Context().Err() == nil {
			producer.ProduceSync(t.Context(), &kgo.Record{Topic: "orders"})
			time.Sleep(50 * time.Millisecond)
		}
	}()
	witness := realtest.Watch(t, c.Connect(), 18*time.Second)
	witness.Await(clitest.Timeout, "the cluster", realtest.Synced)
	pane := clitest.OpenPane(t, 120, 36, "observe", "--zookeeper", c.Connect())
	pane.Await(clitest.Timeout, "the controller", clitest.Holding("is following the controller"))
	pane.Keys("V")

	previewAndStop := func(broker int32, happens string, stop func(int32)) {
		before := witness.Frame().View
		want := leadersOfOrders(before)
		pane.Await(clitest.Timeout, "the preview", func(text string) bool {
			rows := previewedLeader.FindAllStringSubmatch(text, -1)
			if !strings.Contains(text, fmt.Sprint("what if broker ", broker, " ", happens)) || len(rows) != before.Leads(broker) {
				return false
			}
			for _, row := range rows {
				want[row[1]] = row[2]
			}
			t.Log(text)
			return true
		})
		stop(broker)
		witness.Await(clitest.Timeout, fmt.Sprint("the leaders ", want), func(f *model.Frame) bool {
			return f.View.Broker(broker) == nil && maps.Equal(leadersOfOrders(f.View), want)
		})
	}
	first := c.ControllerID()
	pane.Keys("2")
	for range first - 1 {
		pane.Keys("Down")
	}
	previewAndStop(first, "fails", c.KillBroker)
	pane.Await(clitest.Timeout, "the failure", clitest.Holding(fmt.Sprint("broker ", first, "  down")))
	pane.Keys("5", "Up")
	previewAndStop(model.Without(c.IDs(), []int32{first})[0], "shuts down", c.TermBroker)
}

func leadersOfOrders(v *model.View) map[string]string {
	leaders := map[string]string{}
	for n, p := range v.Topic("orders").Partitions() {
		leaders[model.TP("orders", n).String()] = model.LeaderName(p.Leader())
	}
	return leaders
}
