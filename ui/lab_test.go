package ui

import (
	"testing"

	"kstate/internal/lab/script"
)

// kstate ships with scenarios (see internal/lab/script/shipped). Each starts a lab with a problem or a task,
// and the screen says "Goal reached" once the operator has solved it. For most problems, the screen offers a
// fix, after the letter of its key: "f start broker 3".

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

// scenarioSolutions has the solution of each shipped scenario.
var scenarioSolutions = map[string]func(*operator){
	// Topic deletion.
	"delete-topic":                 func(o *operator) { o.deleteTopicInLab("orders") },
	"deletion-dead-broker":         func(o *operator) { acceptFix(o, "f start broker 3") },
	"deletion-failed-log-dir":      func(o *operator) { acceptFix(o, "f repair or replace") },
	"deletion-silent-broker":       func(o *operator) { acceptFix(o, "f get broker 2 responding") },
	"deletion-during-reassignment": func(o *operator) { acceptFix(o, "f get broker 4 replicating") },
	"deletion-partitions-added":    func(o *operator) { acceptFix(o, "f start broker 3") },
	"tour": func(o *operator) {
		o.deleteTopicInLab("clicks")
		o.waitForText("2 topics")
		o.deleteTopicInLab("orders")
	},
	"deletion-failover": func(o *operator) {
		o.runCommand("restart controller").pressKeys("y")
		o.waitForText("was restarted")
		o.pressSpace()
	},
	"half-deleted-topic": func(o *operator) {
		acceptFix(o, "f remove adding") // adding_replicas, from the topic's znode
		o.waitForText("set /brokers")
		o.pressSpace()
	},
	"recreation": func(o *operator) {
		acceptFix(o, "f start broker 2")
		o.waitForInOrder("0 topics", "No problems found")
		o.pressKeys(keyCreateTopic).typeText("orders")
		o.pressKeys("tab").typeText("3") // partitions
		o.pressKeys("tab").typeText("3") // replicas
		o.pressKeys("enter", "y")
	},
	"stray-log": func(o *operator) {
		o.waitForText("orders-0 is not being served by its leader")
		o.openPage("Topics").pressKeys(keyDeleteTopic, "y")
		o.waitForText("orders was deleted")
		o.pressKeys(keyCreateTopic).typeText("orders")
		o.pressKeys("tab")               // keep one partition
		o.pressKeys("tab").typeText("3") // replicas
		o.pressKeys("enter", "y")
	},

	// Leader elections.
	"offline-restart": func(o *operator) { acceptFix(o, "1 offline", "f start broker 1") },
	"offline-unclean-setting": func(o *operator) {
		o.openPage("Topics").pressKeys(keyConfig)
		o.selectMenuItem("unclean.leader.election.enable: true").pressKeys("enter")
		o.waitForMatch(`already down.{1,200}orders-0\.`) // the warning goes on to name the offline partition
		o.pressKeys("y")
	},
	"unclean-choice": func(o *operator) {
		o.pressKeys(keyElect, uncleanTab)
		o.waitForInOrder("goes to broker 2", "b Kafka's choice")
		o.pressKeys("y", "y") // the second confirms the loss
	},
	"balancer": func(o *operator) { o.runCommand("auto").pressKeys("y") }, // finds auto.leader.rebalance.enable
	"offline-unclean-election": func(o *operator) {
		o.waitForText("1 offline")
		o.pressKeys(keyListProblems, keyWhy)
		o.waitForInOrder("Fix: ", "unclean")
		o.pressKeys(keyFix).selectMenuItem("run an unclean election").pressKeys("enter")
		confirmElectionPreview(o)
		o.pressKeys("y") // confirm the loss
		o.waitForText("1 leader changed: broker 2 now leads orders-0")
	},
	"unclean-loses": func(o *operator) {
		acceptFix(o, "f get broker 2 replicating")
		acceptFix(o, "f save a copy ", "then start broker 1")
	},
	"preferred-election": func(o *operator) {
		acceptFix(o, "f elect the preferred")
		confirmElectionPreview(o)
		o.waitForText("1 leader changed: broker 1 now leads orders-0")
	},

	// Brokers and replicas.
	"reassignment": func(o *operator) {
		o.openPage("Partitions").pressKeys(keyReassign).typeText("3,4").pressKeys("enter", "y")
	},
	"rolling-restart": func(o *operator) {
		o.openPage("Brokers").pressKeys(keyRestartBroker)
		waitForRestart(o)
		o.pressKeys("down", keyRestartBroker)
		waitForRestart(o)
		o.pressKeys("down", keyRestartBroker)
	},
	"deaf-broker": func(o *operator) {
		acceptFix(o, "3 findings", "broker 3 is not hearing from the controller", "f reconnect broker 3")
	},
	"production": func(o *operator) {
		o.openPage("Topics")
		o.waitForText("reject acks=all")
		o.openPage("Home")
		acceptFix(o, "f start broker 5")
	},

	// The controller and ZooKeeper. The first three scenarios start paused, and space continues.
	"zombie-controller": func(o *operator) {
		o.pressSpace()
		acceptFix(o, "f stop the other")
	},
	"badversion-race": func(o *operator) {
		o.pressKeys(keyFaultMenu).selectMenuItem("fails with BADVERSION").pressKeys("y")
		o.waitForText("faults: 1")
		o.pressSpace()
	},
	"session-expires":       func(o *operator) { o.pressSpace() },
	"lost-reply":            func(o *operator) { acceptFix(o, "missed this", "f move the controller") },
	"migration-left-behind": func(o *operator) { acceptFix(o, "f remove /migration") },
	"migration-back-by-hand": func(o *operator) {
		// The fix is to write a higher controller epoch. The explanation has it as step 2.
		o.waitForMatch(`1 offline.*f write \d+`)
		o.openPage("Partitions").pressKeys(keyWhy)
		o.waitForMatch(`2\. write \d+`)
		o.pressKeys(keyFix, "y")
	},
}

// acceptFix waits until the screen shows the phrases, which end with an offered fix, and applies that fix.
func acceptFix(o *operator, phrases ...any) {
	o.t.Helper()
	o.waitForInOrder(phrases...)
	o.pressKeys(keyFix, "y")
}

// confirmElectionPreview waits for the election dialog's preview, and runs the election.
func confirmElectionPreview(o *operator) {
	o.t.Helper()
	o.waitForText("will change")
	o.pressKeys("y")
}

// waitForRestart waits until a restarted broker is back in the ISRs.
func waitForRestart(o *operator) {
	o.t.Helper()
	o.waitForText("restarted")
	o.waitForOrdersInSync()
}

func TestNextScenarioStartsAfterGoalIsReached(t *testing.T) {
	t.Parallel()
	o, _ := startShippedScenario(t, "delete-topic")
	o.deleteTopicInLab("orders")
	o.waitForInOrder("Goal reached", "x next")

	// The offered key starts the next scenario, even after the operator has expanded an event in the log.
	o.openPage("Events").pressKeys("enter")
	o.pressKeys(keyScenarios, "y")
	o.waitForText("Goal: Unblock the deletion")
	o.pressKeys("esc")
	o.waitFor("the next scenario to be ready", func() bool { return o.frame.Scenario.Ready })

	o.waitForText("1 deletion blocked")
	acceptFix(o, "f start broker 3")
	o.waitForText("Goal reached")
}

func TestScenarioSetupLeavesNoNotices(t *testing.T) {
	t.Parallel()
	o, _ := startShippedScenario(t, "deletion-dead-broker")

	if notices := o.notices.recent(); len(notices) > 0 {
		t.Errorf("got notices %+v, want none", notices)
	}
}
