package ui

import (
	"context"
	"testing"

	"kstate/internal/app"
	"kstate/internal/cluster/source"
	"kstate/internal/lab/script"
	"kstate/model"
	"kstate/zkwatch"
)

// These tests drive the dashboard of a running lab. In a script for operator.play, "|" separates the
// steps, "~" starts a regular expression to wait for on the screen, "'" starts text to type, ">" names
// a page, and other steps are keys. The usual keys here are f (fix), y (confirm) and w (why).

// waitForRestart waits until a restarted broker is back in the ISRs.
const waitForRestart = "~restarted|in sync"

// scenarioSolutions has the script that solves each shipped scenario. Most scripts wait for the screen to
// offer a fix, as in "f start broker 3", and then accept it with "f|y".
var scenarioSolutions = map[string]string{
	// Topic deletion. D deletes a topic, and C creates one.
	"delete-topic":                 "D|'orders|enter|y",
	"deletion-dead-broker":         "~f start broker 3|f|y",
	"deletion-failed-log-dir":      "~f repair or replace|f|y",
	"deletion-silent-broker":       "~f get broker 2 responding|f|y",
	"deletion-during-reassignment": "~f get broker 4 replicating|f|y",
	"deletion-failover":            ":|'restart c|enter|y|~was restarted|space",
	"deletion-partitions-added":    "~f start broker 3|f|y",
	"half-deleted-topic":           "~f remove adding|f|y|~set /brokers|space",
	"recreation": "~f start broker 2|f|y|" +
		"~0 topics.*No problems found|C|'orders|tab|'3|tab|'3|enter|y",
	"stray-log": "~orders-0 is not being served by its leader|2|D|y|" +
		"~orders was deleted|C|'orders|tab|tab|'3|enter|y",

	// Leader elections. V opens the election dialog, and O the settings.
	"offline-restart":         "~1 offline.*f start broker 1|f|y",
	"offline-unclean-setting": "2|O|enter|~already down.{1,200}orders-0\\.|y",
	"unclean-choice":          "V|~Make broker 2 the leader.*will change|y",
	"balancer":                ":|'auto|enter|y",
	"offline-unclean-election": "~1 offline|!|w|~Fix: .*unclean|f|down|enter|" +
		"~will change|y|~1 leader changed: broker 2 now leads orders-0",
	"unclean-loses": "~f get broker 2 replicating|f|y|" +
		"~f save a copy .*then start broker 1|f|y",
	"preferred-election": "~f elect the preferred|f|y|" +
		"~will change|y|~1 leader changed: broker 1 now leads orders-0",

	// Brokers and replicas. R reassigns a partition, and r restarts a broker.
	"reassignment":    ">Partitions|R|'3,4|enter|y",
	"rolling-restart": "3|r|" + waitForRestart + "|down|r|" + waitForRestart + "|down|r",
	"deaf-broker":     "~3 findings.*broker 3 is not hearing from the controller.*f reconnect broker 3|f|y",
	"production":      "2|~reject acks=all|1|~f start broker 5|f|y",

	// The controller and ZooKeeper. Space continues a paused controller, and F injects a fault.
	"zombie-controller":      "space|~f stop the other|f|y",
	"badversion-race":        "F|y|~faults: 1|space",
	"lost-reply":             "~missed this.*f move the controller|f|y",
	"session-expires":        "space",
	"migration-left-behind":  "~f remove /migration|f|y",
	"migration-back-by-hand": `~1 offline.*f write \d+|>Partitions|w|~2. write \d+|f|y`,
}

// Each shipped scenario can be solved with what the screen offers. Typing a text counts as one key.
func TestScenariosTakeTenKeysAtMost(t *testing.T) {
	t.Parallel()
	for _, name := range script.Names() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o, _ := startShippedScenario(t, name)

			keys := o.play(scenarioSolutions[name] + "|~Goal reached")

			if keys > 10 {
				t.Errorf("the solution takes %d keys, want at most 10", keys)
			}
		})
	}
}

func TestOfflinePartitionsCanBeFoundAndFixedInLargeLab(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "many", `brokers 20
topic orders 600x3
topic audit 100x1
start:
 wait idle
 kill broker 3
 kill broker 7
 kill broker 11
`)

	// Home counts the damage, names the dead brokers and offers a fix.
	o.play("~15 offline.* 270 under-repl.* 3 (brokers )?down")
	o.play("~broker 3 is down.*broker 7 is down.*broker 11 is down")
	o.play("down|~audit-2 is offline: its only in-sync replica is on broker 3|~f start broker 3")

	// ! lists the offline partitions. The fix for the first one brings five of them back.
	o.play("!|~15 of 700 partitions: offline|~audit-2 .*audit-90")
	o.play("f|y|~10 of 700 partitions: offline")
}

func TestNextScenarioStartsAfterGoalIsReached(t *testing.T) {
	t.Parallel()
	o, _ := startShippedScenario(t, "delete-topic")
	o.play("D|'orders|enter|y|~Goal reached.*x next")

	// x starts the next scenario, even after a visit to the log.
	o.play("5|enter|x|y|~Goal: Unblock the deletion|esc")
	o.waitFor("the next scenario to be ready", func() bool { return o.frame.Scenario.Ready })

	o.play("~1 deletion blocked|~f start broker 3|f|y|~Goal reached")
}

func TestFixOnCopyLeavesObservedClusterAlone(t *testing.T) {
	t.Parallel()
	text, _ := script.Text("deletion-dead-broker")
	_, live := startScenario(t, "live", text)
	readOnly := zkwatch.Options{Servers: live.Cluster().Addr(), Gate: zkwatch.ReadOnly()}
	conn, err := source.Connect(context.Background(), readOnly)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()

	err = app.Observe(t.Context(), app.ObserveOptions{Conn: conn, Source: "zk1:2181"}, func(backend app.Screen) error {
		// An observer can only describe the fix.
		o := newOperator(t, backend)
		o.play("~OBSERVE.*waiting for broker 3|~f start broker 3")
		o.play("f|~Why.*do this outside kstate: start broker 3|esc")

		// L opens a lab copy, in which the fix works.
		o.play("2|L|~LAB  COPY.*1 deletion blocked")
		if got := o.chosen().Topic; got != "orders" {
			t.Errorf("selected topic in the copy = %q, want orders", got)
		}
		o.play("w|~from the controller's memory.*Fix: start broker 3")
		o.play("f|y|~there is no topic orders")

		// L again returns to the observed cluster, where the deletion is still blocked.
		o.play("L|~OBSERVE.*1 deletion blocked.*topic orders, from the znodes")
		return nil
	})
	if err != nil {
		t.Errorf("Observe: %v", err)
	}

	if _, code := live.Cluster().Store().Exists("/brokers/topics/orders"); code != model.CodeOK {
		t.Errorf("looking up the topic in the observed cluster: got %s, want OK", code)
	}
}

func TestScenarioSetupLeavesNoNotices(t *testing.T) {
	t.Parallel()
	o, _ := startShippedScenario(t, "deletion-dead-broker")

	if notices := o.notices.recent(); len(notices) > 0 {
		t.Errorf("got notices %+v, want none", notices)
	}
}

func TestReplacedControllerResignsAndShowsNoData(t *testing.T) {
	t.Parallel()
	o, _ := startShippedScenario(t, "zombie-controller")
	o.play("~broker 2 has taken over|space")

	// 5 opens the log, and 2 the topics.
	o.play("5|~broker 1 went down, then the controller resigned")
	o.play("2|~Broker 2 is the controller; kstate has no data")
}

// A killed broker stays registered until its session expires. It must not be mistaken for a slow one.
func TestWhyDoesNotAdviseWaitingForKilledBroker(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "killed", `topic orders 3x3
lag 200ms
bury 1m
session 1m
start:
 wait idle
 kill broker 2
 expect eventually isr orders-0 1,3
`)
	o.resize(160, 50)

	o.play("~2 under-replicated|3|w|~was killed.*start broker 2")

	checkOmits(t, "the explanation", o.text(), "catch up")
}
