package ui

import (
	"regexp"
	"strconv"
	"strings"
	"testing"

	"kstate/model/command"
)

// An observer can't pause the controller, but it infers the controller's steps from the znodes. These
// tests check that its Step view can go back through those steps. They change a lab through the lab's own
// session, and watch it through an observer, o.
//
// The rows "Last ━" and "Next ═" describe the last and the next step. Among the stages of an event, ✓ marks those
// that are done, and ● the current one. Below the stages are two state graphs, and a grid of the replicas:
//
//	   ✓ queued ─ ✓ partitions gone ─ ● deleting replicas ─ ○ znodes removed
//	[Online      ]━━━━ 9 ━━━━►[Offline 9 ●●●●●●●●●]  a box has a count, and a bar or as many marks
//	─────────── broker 1 ──── broker 2 ──── broker 3 ──
//	 orders-0   ▾ stopped     ▾ stopped     ▾ stopped

// In ledByBroker3Scenario, killing broker 3 causes one election, which broker 1 wins.
const ledByBroker3Scenario = `brokers 3
topic orders assignment 3,1,2
start:
 wait idle
`

// openStepViewWhenLoaded waits until an 80x24 screen has the given count of topics, and opens the Step view.
func openStepViewWhenLoaded(o *operator, topicCount string) {
	o.t.Helper()
	o.resize(80, 24)
	o.waitForText(topicCount)
	o.openPage("Step")
}

func TestObserverStepsBackToElection(t *testing.T) {
	t.Parallel()
	_, l := startScenario(t, "observed", ledByBroker3Scenario)

	observeLab(t, l, func(o *operator) {
		openStepViewWhenLoaded(o, "1 topic")

		l.Session().Submit(command.WithoutReply(command.KillBroker{Broker: 3}))
		o.waitForInOrder("Election for orders-0 ─ OfflinePartition", "► broker 1  first live")

		o.pressKeys(keyStepBack)
		o.waitForText("Next ═  Take replica")
		o.pressKeys(keyStepBack)
		o.waitForInOrder("● electing leaders", "broker 3  down", "Next ═  Elect broker 1 for orders-0 (strategy: offline)")
	})
}

// The znodes have the result of an election before its steps are inferred. Going back, the graphs must
// show the counts before each step, and not that result.
//
// edgeToOffline is in the graph of partitions. It is lit just after orders-0 has gone offline, and also in the
// present, where the screen sums up the whole failure.
func TestObserverShowsStateCountsOfEachPastStep(t *testing.T) {
	t.Parallel()
	_, l := startScenario(t, "observed", ledByBroker3Scenario)

	observeLab(t, l, func(o *operator) {
		openStepViewWhenLoaded(o, "1 topic")
		o.waitForText("Not known yet. Press 5 for past events")

		l.Session().Submit(command.WithoutReply(command.KillBroker{Broker: 3}))
		o.waitForInOrder("Broker 3 went down", "✓ replicas offline", "← to step back")
		waitForGraphCounts(o, graphCounts{onlinePartitions: 1, onlineReplicas: 2, edgeToOffline: edgeJustTaken})

		o.pressKeys(keyStepBack)
		o.waitForText("● taking replicas offline")
		waitForGraphCounts(o, graphCounts{onlinePartitions: 1, onlineReplicas: 3, edgeToOffline: edgeNotLit})

		o.pressKeys(keyStepBack)
		o.waitForInOrder("● electing leaders", "► next leader")
		waitForGraphCounts(o, graphCounts{offlinePartitions: 1, onlineReplicas: 3, edgeToOffline: edgeJustTaken})

		o.pressKeys(keyStepBack)
		replicasByBroker := rowWithCells("orders-0", "○ in sync", "○ in sync", "◆ former leader")
		o.waitForInOrder("● taking partitions offline", replicasByBroker)
		waitForGraphCounts(o, graphCounts{onlinePartitions: 1, onlineReplicas: 3, edgeToOffline: edgeTakenNext})
	})
}

// Going back through a deletion shows each state of its replicas, although none of them is in the znodes.
func TestObserverStepsBackThroughDeletion(t *testing.T) {
	t.Parallel()
	_, l := startScenario(t, "observed", "brokers 3\ntopic orders 3x3\ntopic other 2x2\nstart:\n wait idle\n")

	observeLab(t, l, func(o *operator) {
		openStepViewWhenLoaded(o, "2 topics")

		l.Session().Submit(command.WithoutReply(command.DeleteTopic{Topic: "orders"}))
		o.waitForInOrder(rowWithCells("9 of 9", "deleted"), "orders was deleted")

		// Going back skips the later work for another topic.
		l.Session().Submit(command.WithoutReply(
			command.CreateTopic{Topic: "later", Partitions: 1, ReplicationFactor: 1},
		))
		o.waitFor("the new topic", func() bool { return o.frame.View.KnowsTopic("later") })
		o.pressKeys(keyStepBack)
		o.waitForInOrder("Next ═  ", "Remove znodes for orders")
		o.pressKeys(keyStepBack)
		o.waitForInOrder(
			"[DeletionSuccessful 9 ", // the graph
			"✓ deleted",              // the grid of replicas
			"Remove 9 replicas from memory")

		// Go back past the three brokers' responses, and past the request to them.
		for range 4 {
			stepBackAndWait(o)
		}
		o.waitForInOrder(
			"0 of 9",      // the progress
			"Offline 9 ●", // the graph
			"▾ stopped",   // the grid
			"Ask brokers 1, 2 and 3 to delete 9 replicas")

		// esc zooms out to the whole cluster. The queue marks its progress as inferred, with "~".
		//
		//	─ Deletion queue ─ 1 topic ──────────
		//	   orders  ▱▱▱▱▱▱▱▱▱▱ ~ 0 of 9
		o.pressKeys("esc")
		const restOfLine = `[^\n]*`
		o.waitForMatch("Deletion queue" + restOfLine + "\n +orders " + restOfLine + "~ 0 of 9")
	})
}

func stepBackAndWait(o *operator) {
	o.t.Helper()
	from := o.frame.NextRecord()
	o.pressKeys(keyStepBack).draw()
	o.waitFor("an earlier moment", func() bool { return o.frame.NextRecord() < from })
}

func TestObserverShowsInferredWrites(t *testing.T) {
	t.Parallel()
	// With a long replica.lag.time.max.ms, it is the controller that shrinks the ISRs, and not the leaders.
	labOperator, l := startScenario(t, "observed", "lag 1m\n"+threeByThreeScenario)

	observeLab(t, l, func(o *operator) {
		labOperator.submitCommand(killBrokerAndExpireSession(3))

		o.openPage("Step")
		o.waitForInOrder(
			"last step", "onReplicasBecomeOffline", // Kafka's method
			"Wrote ─ 2 znodes", "isr [1,2,3] → [1,2]",
			"Only StopReplica is inferred") // of the requests to brokers
	})
}

func TestObserverStepsThroughBlockedDeletionOnCopy(t *testing.T) {
	t.Parallel()
	_, l := startShippedScenario(t, "deletion-dead-broker")

	observeLab(t, l, func(o *operator) {
		// The finding in Home leads to the Step view, which suggests a lab copy.
		o.waitForText("deletion of orders is waiting")
		o.pressKeys("end") // selects that finding
		o.waitForText("enter step through")
		o.pressKeys("enter")
		o.waitForInOrder("[4 Step]", "To keep stepping on a copy, press L, then f and s")

		// The observer missed the start of the deletion, so the copy can't know which logs are left.
		o.pressKeys(keyLabCopy)
		const unknownProgress screenPattern = `\? of \d`
		o.waitForInOrder("COPY", unknownProgress, "Logs may already be gone", "To keep stepping, press f, then s")
		checkOmits(t, "the copy", o.text(), "no data loss")

		// Step through the fix, up to the deletion's last step, and take that too.
		o.pressKeys(keyFix, keyStepThrough)
		o.waitForStop()
		for !strings.Contains(o.text(), "Remove znodes") {
			o.pressKeys(keyStep)
			o.waitForStop()
		}
		o.pressKeys(keyStep)
		o.waitUntilIdle()
		o.waitForText("orders was deleted")
	})
}

func TestObserverLogCountsISRChanges(t *testing.T) {
	t.Parallel()
	_, l := startScenario(t, "observed", "brokers 3\ntopic orders 6x3\nstart:\n wait idle\n")

	observeLab(t, l, func(o *operator) {
		o.resize(160, 50)
		o.waitForText("1 topic")
		o.openPage("Events")

		l.Session().Submit(command.WithoutReply(command.KillBroker{Broker: 2}))
		o.waitForInOrder("broker 2 went down", "2 leaders moved")

		l.Session().Submit(command.WithoutReply(command.StartBroker{Broker: 2}))
		o.waitFor("broker 2 to rejoin six ISRs", func() bool { return countRejoinedISRs(o.text()) == 6 })
	})
}

var rejoinedISRsPattern = regexp.MustCompile(`broker 2 rejoined (\d) ISR`)

// countRejoinedISRs adds up the ISRs that broker 2 has rejoined, which the log may report in several events.
func countRejoinedISRs(log string) int {
	total := 0
	for _, match := range rejoinedISRsPattern.FindAllStringSubmatch(log, -1) {
		n, _ := strconv.Atoi(match[1])
		total += n
	}
	return total
}

// Pressing a tab's key again turns to its next page, but an observer's Brokers tab has only one.
func TestObserverStaysOnListOfBrokers(t *testing.T) {
	t.Parallel()
	_, l := startScenario(t, "observed", threeByThreeScenario)

	observeLab(t, l, func(o *operator) {
		o.resize(160, 50)
		o.waitForText("1 topic")

		o.pressKeys(keyBrokersTab, keyBrokersTab)

		o.waitForText("ENDPOINTS") // a column of that list
	})
}
