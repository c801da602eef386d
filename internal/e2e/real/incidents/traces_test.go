//go:build real

package incidents_test

import (
	"context"
	"sync"
	"time"

	"kstate/internal/cluster/probe"
	"kstate/internal/cluster/source"
	"kstate/internal/kafka/security"
	"kstate/internal/testkit/realkafka"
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
