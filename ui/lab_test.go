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

// These tests drive the dashboard of a running lab. The usual keys are f (fix), y (confirm) and w (why).

// waitForRestart waits until a restarted broker is back in the ISRs.
func waitForRestart(o *operator) {
	o.t.Helper()
	o.waitForText("restarted")
	o.waitForOrdersInSync()
}

// acceptFix waits for the screen to offer a fix that matches the pattern, and applies it.
func acceptFix(o *operator, pattern string) {
	o.t.Helper()
	o.waitForMatch(pattern)
	o.pressKeys("f", "y")
}

// scenarioSolutions has the solution of each shipped scenario.
var scenarioSolutions = map[string]func(*operator){
	// Topic deletion. D deletes a topic, and C creates one.
	"delete-topic":                 func(o *operator) { o.pressKeys("D").typeText("orders").pressKeys("enter", "y") },
	"deletion-dead-broker":         func(o *operator) { acceptFix(o, "f start broker 3") },
	"deletion-failed-log-dir":      func(o *operator) { acceptFix(o, "f repair or replace") },
	"deletion-silent-broker":       func(o *operator) { acceptFix(o, "f get broker 2 responding") },
	"deletion-during-reassignment": func(o *operator) { acceptFix(o, "f get broker 4 replicating") },
	"deletion-failover": func(o *operator) {
		o.pressKeys(":").typeText("restart c").pressKeys("enter", "y")
		o.waitForText("was restarted")
		o.pressSpace()
	},
	"deletion-partitions-added": func(o *operator) { acceptFix(o, "f start broker 3") },
	"half-deleted-topic": func(o *operator) {
		acceptFix(o, "f remove adding")
		o.waitForText("set /brokers")
		o.pressSpace()
	},
	"recreation": func(o *operator) {
		acceptFix(o, "f start broker 2")
		o.waitForMatch("0 topics.*No problems found")
		o.pressKeys("C").typeText("orders")
		o.pressKeys("tab").typeText("3") // partitions
		o.pressKeys("tab").typeText("3") // replicas
		o.pressKeys("enter", "y")
	},
	"stray-log": func(o *operator) {
		o.waitForText("orders-0 is not being served by its leader")
		o.pressKeys("2", "D", "y")
		o.waitForText("orders was deleted")
		o.pressKeys("C").typeText("orders").pressKeys("tab", "tab").typeText("3").pressKeys("enter", "y")
	},

	// Leader elections. V opens the election dialog, and O the settings.
	"offline-restart": func(o *operator) { acceptFix(o, "1 offline.*f start broker 1") },
	"offline-unclean-setting": func(o *operator) {
		o.pressKeys("2", "O", "enter")
		o.waitForMatch(`already down.{1,200}orders-0\.`)
		o.pressKeys("y")
	},
	"unclean-choice": func(o *operator) {
		o.pressKeys("V")
		o.waitForMatch("Make broker 2 the leader.*will change")
		o.pressKeys("y")
	},
	"balancer": func(o *operator) { o.pressKeys(":").typeText("auto").pressKeys("enter", "y") },
	"offline-unclean-election": func(o *operator) {
		o.waitForText("1 offline")
		o.pressKeys("!", "w")
		o.waitForMatch("Fix: .*unclean")
		o.pressKeys("f", "down", "enter")
		o.waitForText("will change")
		o.pressKeys("y")
		o.waitForText("1 leader changed: broker 2 now leads orders-0")
	},
	"unclean-loses": func(o *operator) {
		acceptFix(o, "f get broker 2 replicating")
		acceptFix(o, "f save a copy .*then start broker 1")
	},
	"preferred-election": func(o *operator) {
		acceptFix(o, "f elect the preferred")
		o.waitForText("will change")
		o.pressKeys("y")
		o.waitForText("1 leader changed: broker 1 now leads orders-0")
	},

	// Brokers and replicas. R reassigns a partition, and r restarts a broker.
	"reassignment": func(o *operator) { o.openPage("Partitions").pressKeys("R").typeText("3,4").pressKeys("enter", "y") },
	"rolling-restart": func(o *operator) {
		o.pressKeys("3", "r")
		waitForRestart(o)
		o.pressKeys("down", "r")
		waitForRestart(o)
		o.pressKeys("down", "r")
	},
	"deaf-broker": func(o *operator) {
		acceptFix(o, "3 findings.*broker 3 is not hearing from the controller.*f reconnect broker 3")
	},
	"production": func(o *operator) {
		o.pressKeys("2")
		o.waitForText("reject acks=all")
		o.pressKeys("1")
		acceptFix(o, "f start broker 5")
	},

	// The controller and ZooKeeper. Space continues a paused controller, and F injects a fault.
	"zombie-controller": func(o *operator) {
		o.pressSpace()
		acceptFix(o, "f stop the other")
	},
	"badversion-race": func(o *operator) {
		o.pressKeys("F", "y")
		o.waitForText("faults: 1")
		o.pressSpace()
	},
	"lost-reply":            func(o *operator) { acceptFix(o, "missed this.*f move the controller") },
	"session-expires":       func(o *operator) { o.pressSpace() },
	"migration-left-behind": func(o *operator) { acceptFix(o, "f remove /migration") },
	"migration-back-by-hand": func(o *operator) {
		o.waitForMatch(`1 offline.*f write \d+`)
		o.openPage("Partitions").pressKeys("w")
		acceptFix(o, `2. write \d+`)
	},
}

// Each shipped scenario can be solved with what the screen offers. Typing a text counts as one key.
func TestScenariosTakeTenKeysAtMost(t *testing.T) {
	t.Parallel()
	for _, name := range script.Names() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			solve, ok := scenarioSolutions[name]
			if !ok {
				t.Fatal("scenarioSolutions has no entry for this scenario")
			}
			o, _ := startShippedScenario(t, name)

			solve(o)

			o.waitForText("Goal reached")
			if o.inputCount > 10 {
				t.Errorf("the solution takes %d keys, want at most 10", o.inputCount)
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
	o.waitForMatch("15 offline.* 270 under-repl.* 3 (brokers )?down")
	o.waitForMatch("broker 3 is down.*broker 7 is down.*broker 11 is down")
	o.pressKeys("down")
	o.waitForText("audit-2 is offline: its only in-sync replica is on broker 3")
	o.waitForText("f start broker 3")

	// ! lists the offline partitions. The fix for the first one brings five of them back.
	o.pressKeys("!")
	o.waitForText("15 of 700 partitions: offline")
	o.waitForMatch("audit-2 .*audit-90")
	o.pressKeys("f", "y")
	o.waitForText("10 of 700 partitions: offline")
}

func TestNextScenarioStartsAfterGoalIsReached(t *testing.T) {
	t.Parallel()
	o, _ := startShippedScenario(t, "delete-topic")
	o.pressKeys("D").typeText("orders").pressKeys("enter", "y")
	o.waitForMatch("Goal reached.*x next")

	// x starts the next scenario, even after a visit to the log.
	o.pressKeys("5", "enter", "x", "y")
	o.waitForText("Goal: Unblock the deletion")
	o.pressKeys("esc")
	o.waitFor("the next scenario to be ready", func() bool { return o.frame.Scenario.Ready })

	o.waitForText("1 deletion blocked")
	o.waitForText("f start broker 3")
	o.pressKeys("f", "y")
	o.waitForText("Goal reached")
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
		o.waitForMatch("OBSERVE.*waiting for broker 3")
		o.waitForText("f start broker 3")
		o.pressKeys("f")
		o.waitForMatch("Why.*do this outside kstate: start broker 3")
		o.pressKeys("esc")

		// L opens a lab copy, in which the fix works.
		o.pressKeys("2", "L")
		o.waitForMatch("LAB  COPY.*1 deletion blocked")
		if got := o.chosen().Topic; got != "orders" {
			t.Errorf("selected topic in the copy = %q, want orders", got)
		}
		o.pressKeys("w")
		o.waitForMatch("from the controller's memory.*Fix: start broker 3")
		o.pressKeys("f", "y")
		o.waitForText("there is no topic orders")

		// L again returns to the observed cluster, where the deletion is still blocked.
		o.pressKeys("L")
		o.waitForMatch("OBSERVE.*1 deletion blocked.*topic orders, from the znodes")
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
	o.waitForText("broker 2 has taken over")
	o.pressSpace()

	// 5 opens the log, and 2 the topics.
	o.pressKeys("5")
	o.waitForText("broker 1 went down, then the controller resigned")
	o.pressKeys("2")
	o.waitForText("Broker 2 is the controller; kstate has no data")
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

	o.waitForText("2 under-replicated")
	o.pressKeys("3", "w")
	o.waitForMatch("was killed.*start broker 2")

	checkOmits(t, "the explanation", o.text(), "catch up")
}
