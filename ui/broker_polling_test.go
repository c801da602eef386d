package ui

import (
	"testing"
	"time"

	"kstate/internal/app"
	"kstate/internal/cluster/probe"
	"kstate/internal/debug/analysis"
	"kstate/internal/kafka/security"
	"kstate/internal/lab/broker"
	"kstate/model/command"
)

// An observer reads only ZooKeeper, until the operator presses a. It then also queries the brokers, and
// finds faults that ZooKeeper doesn't show.
func TestObserverQueriesBrokersOnRequest(t *testing.T) {
	t.Parallel()
	// With these long timeouts, a broker's fault changes neither its registration nor an ISR.
	const scenario = `session 40s
bury 10m
lag 10m
topic orders 1x3
start:
 expect eventually writable orders-0
 wait idle
`
	_, lab := startScenario(t, "live", scenario)
	brokers := lab.Cluster().Cluster()

	observeWithPoller(t, lab, func(o *operator) {
		o.waitForMatch("ZooKeeper shows no problems; brokers were not queried .press a")
		o.pressKeys("a")
		o.waitForText("✓ No problems found")

		brokers.Broker(2).SetBehavior(broker.Behavior{DiskFilled: 60})
		brokers.Broker(3).SetBehavior(broker.Behavior{Mode: command.Frozen})
		o.waitForText("broker 3 accepts connections but is not responding")

		// Ask why (w) in the list of brokers. On a busy machine, another broker may be silent for a
		// moment, and come first on Home.
		o.openPage("Brokers")
		o.waitForMatch("3 +up.* silent +-.*1 +up.*2 +up.* yes +60%")
		o.pressKeys("w")
		o.waitForText("queried broker 3: no answer")

		brokers.Broker(3).SetBehavior(broker.Behavior{Mode: command.Refusing})
		o.openPage("Home")
		o.waitForText("connections to broker 3 fail")

		brokers.Broker(3).SetBehavior(broker.Behavior{Mode: command.Denying})
		o.openPage("Home")
		o.waitForMatch("ZooKeeper shows no problems, but broker 3 could not be queried")

		brokers.Broker(3).Kill()
		o.waitForText("broker 3 has stopped responding and is probably dead")

		o.pressKeys("a")
		o.waitForText("brokers were not queried")
	})
}

// observeWithPoller connects an observer to the lab, and calls use with its dashboard. The observer can
// query the brokers, but doesn't at first.
func observeWithPoller(t *testing.T, lab *app.Lab, use func(*operator)) {
	prober := &probe.Prober{
		Channel:        security.Channel{Protocol: security.Plaintext},
		Pause:          time.Millisecond,
		ContactTimeout: 300 * time.Millisecond,
	}
	const period, startsOn = 20 * time.Millisecond, false
	poller := analysis.NewPoller(prober, period, startsOn)
	observeLabWithOptions(t, lab, app.ObserveOptions{Source: "zk1:2181", Poller: poller}, use)
}
