package ui

import (
	"context"
	"strings"
	"testing"

	"kstate/internal/app"
	"kstate/internal/cluster/source"
	"kstate/internal/lab/script"
	"kstate/model"
	"kstate/zkwatch"
)

// Each scenario is solved with what the screen offers.
func TestScenariosTakeTenKeysAtMost(t *testing.T) {
	t.Parallel()
	const inSync = "~restarted|in sync"
	ways := map[string]string{
		"delete-topic":                 "D|'orders|enter|y",
		"deletion-dead-broker":         "~f start broker 3|f|y",
		"deletion-failed-log-dir":      "~f repair or replace|f|y",
		"deletion-silent-broker":       "~f get broker 2 responding|f|y",
		"deletion-during-reassignment": "~f get broker 4 replicating|f|y",
		"deletion-failover":            ":|'restart c|enter|y|~was restarted|space",
		"deletion-partitions-added":    "~f start broker 3|f|y",
		"recreation":                   "~f start broker 2|f|y|~0 topics.*No problems found|C|'orders|tab|'3|tab|'3|enter|y",
		"offline-restart":              "~1 offline.*f start broker 1|f|y",
		"offline-unclean-election":     "~1 offline|!|w|~Fix: .*unclean|f|down|enter|~will change|y|~1 leader changed: broker 2 now leads orders-0",
		"offline-unclean-setting":      "2|O|enter|~already down.{1,200}orders-0\\.|y",
		"unclean-loses":                "~f get broker 2 replicating|f|y|~f save a copy .*then start broker 1|f|y",
		"preferred-election":           "~f elect the preferred|f|y|~will change|y|~1 leader changed: broker 1 now leads orders-0",
		"balancer":                     ":|'auto|enter|y",
		"reassignment":                 ">Partitions|R|'3,4|enter|y",
		"rolling-restart":              "3|r|" + inSync + "|down|r|" + inSync + "|down|r",
		"zombie-controller":            "space|~f stop the other|f|y",
		"badversion-race":              "F|y|~faults: 1|space",
		"lost-reply":                   "~missed this.*f move the controller|f|y",
		"migration-left-behind":        "~f remove /migration|f|y",
		"migration-back-by-hand":       `~1 offline.*f write \d+|>Partitions|w|~2. write \d+|f|y`,
		"deaf-broker":                  "~3 findings.*broker 3 is not hearing from the controller.*f reconnect broker 3|f|y",
		"unclean-choice":               "V|~Make broker 2 the leader.*will change|y",
		"stray-log":                    "~orders-0 is not being served by its leader|2|D|y|~orders was deleted|C|'orders|tab|tab|'3|enter|y",
		"production":                   "2|~reject acks=all|1|~f start broker 5|f|y",
		"session-expires":              "space",
		"half-deleted-topic":           "~f remove adding|f|y|~set /brokers|space",
	}
	for _, name := range script.Names() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			text, _ := script.Text(name)
			o, _ := startScenario(t, name, text)
			if keys := o.play(ways[name] + "|~Goal reached"); keys > 10 {
				t.Errorf("%d keys", keys)
			}
		})
	}
}

func TestOfflinePartitionsAmongMany(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "many", "brokers 20\ntopic orders 600x3\ntopic audit 100x1\nstart:\n wait idle\n kill broker 3\n kill broker 7\n kill broker 11\n")
	o.play("~15 offline.* 270 under-repl.* 3 (brokers )?down|~broker 3 is down.*broker 7 is down.*broker 11 is down")
	o.play("down|~audit-2 is offline: its only in-sync replica is on broker 3|~f start broker 3")
	o.play("!|~15 of 700 partitions: offline|~audit-2 .*audit-90")
	o.play("f|y|~10 of 700 partitions: offline")
}

func TestTheNextScenario(t *testing.T) {
	t.Parallel()
	text, _ := script.Text("delete-topic")
	o, _ := startScenario(t, "delete-topic", text)
	o.play("D|'orders|enter|y|~Goal reached.*x next|5|enter|x|y|~Goal: Unblock the deletion|esc")
	o.waitFor("the situation", func() bool { return o.frame.Scenario.Ready })
	o.play("~1 deletion blocked|~f start broker 3|f|y|~Goal reached")
}

// What is done to the copy of an observed cluster never reaches the cluster.
func TestAFork(t *testing.T) {
	t.Parallel()
	text, _ := script.Text("deletion-dead-broker")
	_, live := startScenario(t, "live", text)
	conn, err := source.Connect(context.Background(), zkwatch.Options{Servers: live.Cluster().Addr(), Gate: zkwatch.ReadOnly()})
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	err = app.Observe(t.Context(), app.ObserveOptions{Conn: conn, Source: "zk1:2181"}, func(s app.Screen) error {
		o := newOperator(t, s)
		o.play(`~OBSERVE.*waiting for broker 3|~f start broker 3|f|~Why.*do this outside kstate: start broker 3|esc|2|L|~LAB  COPY.*1 deletion blocked`)
		if got := o.chosen().Topic; got != "orders" {
			t.Errorf("the copy has %q selected", got)
		}
		o.play("w|~from the controller's memory.*Fix: start broker 3|f|y|~there is no topic orders")
		o.play("L|~OBSERVE.*1 deletion blocked.*topic orders, from the znodes")
		return nil
	})
	if _, code := live.Cluster().Store().Exists("/brokers/topics/orders"); err != nil || code != model.CodeOK {
		t.Errorf("the topic of the live cluster: %s, %v", code, err)
	}
}

func TestNoMessageIsLeftFromTheSetup(t *testing.T) {
	t.Parallel()
	text, _ := script.Text("deletion-dead-broker")
	if o, _ := startScenario(t, "deletion-dead-broker", text); len(o.notices.recent()) > 0 {
		t.Errorf("messages: %+v", o.notices.recent())
	}
}

func TestAReplacedControllerKnowsNothing(t *testing.T) {
	t.Parallel()
	text, _ := script.Text("zombie-controller")
	o, _ := startScenario(t, "zombie-controller", text)
	o.play("~broker 2 has taken over|space|5|~broker 1 went down, then the controller resigned|2|~Broker 2 is the controller; kstate has no data")
}

func TestNobodyWaitsForAKilledBroker(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "killed", "topic orders 3x3\nlag 200ms\nbury 1m\nsession 1m\nstart:\n wait idle\n kill broker 2\n expect eventually isr orders-0 1,3\n")
	o.resize(160, 50)
	if o.play("~2 under-replicated|3|w|~was killed.*start broker 2"); strings.Contains(o.text(), "catch up") {
		t.Errorf("it can't catch up:\n%s", o.text())
	}
}
