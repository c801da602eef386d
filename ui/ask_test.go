package ui

import (
	"strings"
	"testing"
	"time"

	"kstate/internal/app"
	"kstate/internal/cluster/probe"
	"kstate/internal/cluster/source"
	"kstate/internal/debug/analysis"
	"kstate/internal/kafka/security"
	"kstate/internal/lab/broker"
	"kstate/model"
	"kstate/ui/internal/facts"
	"kstate/zkwatch"
)

// Broker 3 is the preferred leader of orders-0 and in sync, but broker 1 leads.
const preferredIsBack = `lag 10m
topic orders assignment 3,1,2
start:
  expect eventually writable orders-0
  restart broker 3
  expect eventually leader orders-0 1
  expect eventually isr orders-0 1,2,3
  wait idle
`

func TestAnObserverAsksTheBrokersByKey(t *testing.T) {
	t.Parallel()
	_, live := startScenario(t, "live", "session 40s\nbury 10m\nlag 10m\ntopic orders 1x3\nstart:\n expect eventually writable orders-0\n wait idle\n")
	conn, err := source.Connect(t.Context(), zkwatch.Options{Servers: live.Cluster().Addr(), Gate: zkwatch.ReadOnly()})
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	prober := &probe.Prober{Channel: security.Channel{Protocol: security.Plaintext}, Pause: time.Millisecond, ContactTimeout: 300 * time.Millisecond}
	opt := app.ObserveOptions{Conn: conn, Source: "zk1:2181", Poller: analysis.NewPoller(prober, 20*time.Millisecond, false)}
	err = app.Observe(t.Context(), opt, func(s app.Screen) error {
		o, brokers := newOperator(t, s), live.Cluster().Cluster()
		o.play(`~ZooKeeper shows no problems; brokers were not queried .press a|a|~✓ No problems found`)
		brokers.Broker(2).SetBehavior(broker.Behavior{DiskFilled: 60})
		brokers.Broker(3).SetBehavior(broker.Behavior{Mode: model.Frozen})
		// The broker is chosen in its list: on a busy machine, another one may be silent for a moment, and come first on Home.
		o.play(`~broker 3 accepts connections but is not responding|3|~3 +up.* silent +-.*1 +up.*2 +up.* yes +60%|w|~queried broker 3: no answer`)
		brokers.Broker(3).SetBehavior(broker.Behavior{Mode: model.Refusing})
		o.play(`1|~connections to broker 3 fail`)
		brokers.Broker(3).SetBehavior(broker.Behavior{Mode: model.Denying})
		o.play(`1|~No problems found. Unknown: .*broker 3`)
		brokers.Broker(3).Kill()
		o.play(`~broker 3 has stopped responding and is probably dead|a|~brokers were not queried`)
		return nil
	})
	if err != nil {
		t.Error(err)
	}
}

func TestAnElectionOfAStaleBrokerIsNotAdvised(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "stale", preferredIsBack+"cut broker 3 from controller\ncreate topic news assignment 1\n")
	o.play("~broker 3 is not hearing|2|/|'orders|enter|V|~Not advised.*in sync, but broker 3 is not hearing from the controller")
	o.play(strings.ReplaceAll("~writes to 1 partition would fail", " ", `\s+`))
}

func TestNoStrategyAdvisesAFlappingBroker(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "flapping", "brokers 2\ntopic orders assignment 1,2;1,2\nstart:\n wait idle\n")
	o.play("~No problems found")
	for range 3 {
		o.play("K|ctrl+u|'1|y|~1 broker down")
		o.waitFor("that the lab has killed it", func() bool { return !facts.IsUp(facts.BrokerOf(o.frame, 1)) })
		o.play("S|ctrl+u|'1|y|~0 under-replicated")
		o.waitFor("that the lab runs it", func() bool { return facts.IsUp(facts.BrokerOf(o.frame, 1)) })
	}
	const objection = `.*Not advised for 2 partitions,\s+such\s+as\s+orders-0:\s+broker\s+1\s+is\s+flapping`
	o.play("~broker 1 is flapping|V|~Elect leaders" + objection)
	o.play("9|~Make broker 1 the leader.*Not advised for 2 partitions.*broker 1 is flapping")
	o.play("esc|W|~should lead 2 more")
	o.waitFor("that Kafka's balancer has no objection to a flapping broker", func() bool {
		return len(o.frame.Explanation.Balance[0].Elects) == 2
	})
}
