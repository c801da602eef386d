//go:build real

package incidents_test

import (
	"context"
	"os"
	"slices"
	"sync"
	"testing"
	"time"

	"kstate/internal/cluster/probe"
	"kstate/internal/cluster/source"
	"kstate/internal/kafka/security"
	"kstate/internal/testkit/realkafka"
	"kstate/model"
	"kstate/zkwatch"
)

// keepAsking asks the brokers until the test ends, as the dashboard does. The test then fails if a request of
// kstate's has made a broker log a warning or an error.
func (x *realIncident) keepAsking() {
	const rest = time.Second // less than the dashboard's, to meet more of the short states
	ctx := x.t.Context()
	live := source.Live{ZooKeeper: zkwatch.Options{Servers: x.c.Connect()}, OnUnasked: func(string) {},
		Brokers: &probe.Prober{Channel: security.Channel{Protocol: security.Plaintext}}}
	var asking sync.WaitGroup
	answered := 0
	asking.Go(func() {
		for ctx.Err() == nil {
			// A short test can end during the first query, so let that query finish.
			snap, err := live.Snapshot(context.WithoutCancel(ctx), source.ControllerZnodes)
			if err == nil && snap.Brokers.Reached() {
				answered++
			}
			time.Sleep(rest)
		}
	})
	x.t.Cleanup(func() {
		asking.Wait()
		if answered == 0 {
			x.t.Error("the brokers have never answered, so their logs prove nothing")
		}
		for _, id := range x.c.IDs() {
			if traces := realkafka.TracesOfReading(string(x.logOf(id))); traces != nil {
				x.t.Errorf("kstate has made broker %d log %d warnings or errors. The first:\n%s", id, len(traces), traces[0])
			}
		}
	})
}

// A broker that starts without data is registered long before it has its metadata and its logs.
func TestRealIncidentsOfAnEmptyBroker(t *testing.T) {
	for _, version := range []string{"2.4.1", "3.9.2"} {
		t.Run(version, func(t *testing.T) {
			x := startRealIncidents(t, version, map[string]string{})
			x.c.CreateTopic("wide", slices.Repeat([][]int32{{1, 3}}, 200), nil)
			x.c.CreateTopic(model.GroupMetadataTopic, [][]int32{{1, 2, 3}}, nil)
			x.c.TermBroker(3)
			if err := os.RemoveAll(x.c.DataDir(3)); err != nil {
				t.Fatal(err)
			}
			x.c.Link(3).CutController(1)
			x.c.StartBroker(3)
			x.expect("broker-metadata-stale broker=3")
			x.c.Link(3).Repair()
			x.c.WaitBrokers(x.c.IDs()...)
			x.expect("alarms")
		})
	}
}
