package ui

import (
	"testing"

	"kstate/internal/app"
	"kstate/model"
)

// These tests find, explain and fix problems in a running lab. The screen offers a fix after the letter of its
// key, as in "f start broker 3". The scenarios are in the language of docs/scenarios.md.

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
	o.waitForMatch("15 offline.* 270 under-repl.* 3 (brokers )?down") // the header shortens its words to fit
	o.waitForInOrder("broker 3 is down", "broker 7 is down", "broker 11 is down")
	o.pressKeys("down")
	o.waitForText("audit-2 is offline: its only in-sync replica is on broker 3")
	o.waitForText("f start broker 3")

	// List the offline partitions. The fix for the first one brings five of them back.
	o.pressKeys(keyListProblems)
	o.waitForText("15 of 700 partitions: offline")
	o.waitForInOrder("audit-2 ", "audit-90")
	o.pressKeys(keyFix, "y")
	o.waitForText("10 of 700 partitions: offline")
}

func TestFixOnCopyLeavesObservedClusterAlone(t *testing.T) {
	t.Parallel()
	_, live := startShippedScenario(t, "deletion-dead-broker")

	observeLabWithOptions(t, live, app.ObserveOptions{Source: "zk1:2181"}, func(o *operator) {
		// An observer can only describe the fix.
		o.waitForInOrder("OBSERVE", "waiting for broker 3")
		o.waitForText("f start broker 3")
		o.pressKeys(keyFix)
		o.waitForInOrder("Why", "do this outside kstate: start broker 3")
		o.pressKeys("esc")

		// In a lab copy, the fix works.
		o.openPage("Topics").pressKeys(keyLabCopy)
		o.waitForInOrder("LAB  COPY", "1 deletion blocked")
		if got := o.chosen().Topic; got != "orders" {
			t.Errorf("selected topic in the copy = %q, want orders", got)
		}
		o.pressKeys(keyWhy)
		o.waitForInOrder("from the controller's memory", "Fix: start broker 3")
		o.pressKeys(keyFix, "y")
		o.waitForText("there is no topic orders")

		// Back in the observed cluster, the deletion is still blocked.
		o.pressKeys(keyLabCopy)
		o.waitForInOrder("OBSERVE", "1 deletion blocked", "topic orders, from the znodes")
	})

	if _, code := live.Cluster().Store().Exists("/brokers/topics/orders"); code != model.CodeOK {
		t.Errorf("looking up the topic in the observed cluster: got %s, want OK", code)
	}
}

func TestReplacedControllerResignsAndShowsZnodes(t *testing.T) {
	t.Parallel()
	o, _ := startShippedScenario(t, "zombie-controller")
	o.waitForText("broker 2 has taken over")
	o.pressSpace()

	o.openPage("Events")
	o.waitForText("broker 1 went down, then the controller resigned")
	o.openPage("Topics")
	o.waitForMatch("controller 2.*Topics ─ 1 topic.*1 offline")
}

// A killed broker stays registered until its session expires. It must not be mistaken for a slow one.
func TestWhyDoesNotAdviseWaitingForKilledBroker(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "killed", `topic orders 3x3
lag 200ms # replica.lag.time.max.ms
bury 1m   # a killed broker stays registered this long
session 1m
start:
 wait idle
 kill broker 2
 expect eventually isr orders-0 1,3
`)
	o.resize(160, 50)

	o.waitForText("2 under-replicated")
	o.openPage("Brokers").pressKeys(keyWhy)
	o.waitForInOrder("was killed", "start broker 2")

	checkOmits(t, "the explanation", o.text(), "catch up")
}
