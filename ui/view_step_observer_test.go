package ui

import (
	"regexp"
	"strconv"
	"strings"
	"testing"

	"kstate/model"
)

// An observer can't pause the controller, but it infers the controller's steps from the znodes. These
// tests check that the Step view (the key 4) can go back through those steps with the left arrow.
//
// The rows "Last ━" and "Next ═" describe the last and the next step.

// In ledByBroker3Scenario, killing broker 3 causes one election, which broker 1 wins.
const ledByBroker3Scenario = `brokers 3
topic orders assignment 3,1,2
start:
 wait idle
`

func TestObserverStepsBackToElection(t *testing.T) {
	t.Parallel()
	_, l := startScenario(t, "live", ledByBroker3Scenario)

	observeLab(t, l, func(o *operator) {
		o.resize(80, 24)
		o.waitForText("1 topic")
		o.pressKeys("4")

		l.Session().Do(model.KillBroker{Broker: 3})
		o.waitForMatch("Election for orders-0 ─ OfflinePartition.*► broker 1  first live")

		o.pressKeys("left")
		o.waitForText("Next ═  Take replica")
		o.pressKeys("left")
		o.waitForMatch(`● electing leaders.*broker 3  down.*Next ═  Elect broker 1 for orders-0 \(strategy: offline\)`)
	})
}

// The znodes have the result of an election before its steps are inferred. Going back, the graphs must
// show the counts before each step, and not that result.
func TestObserverShowsStateCountsOfEachPastStep(t *testing.T) {
	t.Parallel()
	_, l := startScenario(t, "live", ledByBroker3Scenario)

	// These match the row of the graphs that has the counts. Partitions are on the left, and replicas on
	// the right, each with a box for Online and one for Offline. ━ marks the last edge, and ═ the next:
	//
	//	│            ┝━━━ 1 ━━━► 1 ●        │    │ 3 ●●●      ├─────────►            │
	const (
		beforeFailure = `│ 1 ● +╞[═ 1]+► +│`
		leaderless    = `│ +┝[━ 1]+► 1 ● +│ +│ 3 ●●● `
		newLeader     = `│ 1 ● +├─+► +│ +│ 3 ●●● `
		atEnd         = `│ 1 ● +┝[━ 1]+► +│ +│ 2 ●● `
	)

	observeLab(t, l, func(o *operator) {
		o.resize(80, 24)
		o.waitForText("1 topic")
		o.pressKeys("4")
		o.waitForMatch(`Not known yet\. Press 5 for past events`)

		l.Session().Do(model.KillBroker{Broker: 3})
		o.waitForMatch("Broker 3 went down.*✓ replicas offline.*" + atEnd + ".*← to step back")

		o.pressKeys("left")
		o.waitForMatch("● taking replicas offline.*" + newLeader)
		o.pressKeys("left")
		o.waitForMatch("● electing leaders.*" + leaderless + ".*► next leader")
		o.pressKeys("left")
		o.waitForMatch("● taking partitions offline.*" + beforeFailure + ".*orders-0 +○ in sync +○ in sync +◆ former")
	})
}

// The znodes show none of a deletion's replica states.
func TestObserverStepsBackThroughDeletion(t *testing.T) {
	t.Parallel()
	_, l := startScenario(t, "live", "brokers 3\ntopic orders 3x3\ntopic other 2x2\nstart:\n wait idle\n")

	observeLab(t, l, func(o *operator) {
		o.resize(80, 24)
		o.waitForText("2 topics")
		o.pressKeys("4")

		l.Session().Do(model.DeleteTopic{Topic: "orders"})
		o.waitForMatch("9 of 9 +deleted.*orders was deleted")

		// Going back skips the later work for another topic.
		l.Session().Do(model.CreateTopic{Topic: "later", Partitions: 1, ReplicationFactor: 1})
		o.waitFor("the new topic", func() bool { return o.frame.View.KnowsTopic("later") })
		o.pressKeys("left")
		o.waitForMatch("Next ═  .*Remove znodes for orders")
		o.pressKeys("left")
		o.waitForMatch("9 ✓✓✓✓✓✓✓✓✓.*✓ deleted.*Remove 9 replicas from memory")

		// Go back past the three brokers' responses, and past the request to them.
		for range 4 {
			from := o.frame.Moment()
			o.pressKeys("left").draw()
			o.waitFor("an earlier moment", func() bool { return o.frame.Moment() < from })
		}
		o.waitForMatch("0 of 9.*Offline 9 ▇.*▾ stopped.*Ask brokers 1, 2 and 3 to delete 9 replicas")

		// esc zooms out to the whole cluster. The queue marks its progress as inferred, with "~".
		o.pressKeys("esc")
		o.waitForMatch(`Deletion queue[^\n]*\n +orders [^\n]*~ 0 of 9`)
	})
}

func TestObserverShowsInferredWrites(t *testing.T) {
	t.Parallel()
	inLab, l := startScenario(t, "engine", "lag 1m\n"+threeByThreeScenario)

	observeLab(t, l, func(o *operator) {
		inLab.onCommand(killBrokerAndExpireSession(3))

		o.pressKeys("4")
		o.waitForMatch(`last step.*onReplicasBecomeOffline.*Wrote ─ 2 znodes.*isr \[1,2,3\] → \[1,2\]` +
			".*Only StopReplica is inferred")
	})
}

func TestObserverStepsThroughBlockedDeletionOnCopy(t *testing.T) {
	t.Parallel()
	_, l := startShippedScenario(t, "deletion-dead-broker")

	observeLab(t, l, func(o *operator) {
		// The finding in Home leads to the Step view, which suggests a lab copy (L).
		o.waitForText("deletion of orders is waiting")
		o.pressKeys("end")
		o.waitForText("enter step through")
		o.pressKeys("enter")
		o.waitForMatch(`4 Step\].*To keep stepping on a copy, press L, then f and s`)

		// The observer missed the start of the deletion, so the copy can't know which logs are left.
		o.pressKeys("L")
		o.waitForMatch(`COPY.*\? of \d.*Logs may already be gone.*To keep stepping, press f, then s`)
		checkOmits(t, "the copy", o.text(), "no data loss")

		// Step through the fix, up to the deletion's last step, and take that too.
		o.pressKeys("f", "s")
		o.waitForStop()
		for !strings.Contains(o.text(), "Remove znodes") {
			o.pressKeys("right")
			o.waitForStop()
		}
		o.pressKeys("right")
		o.waitUntilIdle()
		o.waitForText("orders was deleted")
	})
}

func TestObserverLogCountsISRChanges(t *testing.T) {
	t.Parallel()
	_, l := startScenario(t, "live", "brokers 3\ntopic orders 6x3\nstart:\n wait idle\n")
	rejoined := regexp.MustCompile(`broker 2 rejoined (\d) ISR`)

	observeLab(t, l, func(o *operator) {
		o.resize(160, 50)
		o.waitForText("1 topic") // an observer's Brokers tab has only this page
		o.pressKeys("3", "3")
		o.waitForText("ENDPOINTS")
		o.pressKeys("5") // Log

		l.Session().Do(model.KillBroker{Broker: 2})
		o.waitForMatch("broker 2 went down.*2 leaders moved")

		l.Session().Do(model.StartBroker{Broker: 2})
		o.waitFor("broker 2 to rejoin six ISRs, in one event or several", func() bool {
			total := 0
			for _, match := range rejoined.FindAllStringSubmatch(o.text(), -1) {
				n, _ := strconv.Atoi(match[1])
				total += n
			}
			return total == 6
		})
	})
}
