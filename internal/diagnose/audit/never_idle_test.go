package audit

import (
	"testing"

	"kstate/internal/diagnose/rules"
	"kstate/internal/diagnose/whatif"
)

// A controller never becomes idle if a topic is marked for deletion while all replicas of one of its partitions are
// being removed. It takes that partition for a new one, and its rewrite of the znode fires the same event again.
// The loop would end with the topic, so here its deletion waits for broker 4, which is down.

func withLoopInV(c *cluster) {
	c.setTopic("v", replicas(1), leader(1), isr(1))
	c.setState("v-1", noLeader, isr(4))
	c.putTopicJSON("v", `"partitions":{"0":[1],"1":[4]},"adding_replicas":{},"removing_replicas":{"0":[1]}`)
	c.requestDeletion("v")
}

func TestBrokerIsNotSafeToStopIfTheNextControllerIsNeverIdle(t *testing.T) {
	const controller = 2
	c := clusterWith(withStaticMinISR(1), withLoopInV)
	c.setController(controller)

	outage, err := runAudit(t, c.Snapshot).IfDown(t.Context(), controller)
	if err != nil {
		t.Fatal(err)
	}

	wantEqual(t, "safe", outage.Safe, false)
	wantContains(t, outage.Reason, whatif.NeverIdle)
}

// No rule is known to propose a plan that causes a loop. So the second half pretends that there was none before.
func TestSandboxRejectsAPlanOnlyForALoopOfItsOwn(t *testing.T) {
	plan := planToStartBroker3(t, rules.StartBroker)
	box := sandboxAfter(t, allOf(withBroker3Down, withLoopInV))

	if _, err := box.try(plan); err != nil {
		t.Fatalf("the plan fails for a loop that any failover would start: %v", err)
	}

	box.baseline = func() baseline { return baseline{effects: &whatif.Difference{}} }
	_, err := box.try(plan)
	wantPlanFailure(t, err, whatif.NeverIdle)
}

func TestPlanIsBlamedForEndlessWork(t *testing.T) {
	idle, looping := &whatif.Difference{}, &whatif.Difference{NeverIdle: true}
	atOnce := planEffects{immediate: looping, afterFailover: idle}
	afterFailover := planEffects{immediate: idle, afterFailover: looping}

	tests := []struct {
		name       string
		change     func(*cluster)
		effects    planEffects
		wantBlamed bool
	}{
		{name: "the running controller loops", change: noChange, effects: atOnce, wantBlamed: true},
		{name: "there is no running controller", change: withoutController, effects: atOnce},
		{name: "the next controller loops", change: noChange, effects: afterFailover, wantBlamed: true},
		{name: "it would have looped anyway", change: withLoopInV, effects: afterFailover},
		{name: "it could not have started", change: withStartupBlockedBy("t-0"), effects: afterFailover},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			wantEqual(t, "the plan is blamed", sandboxAfter(t, tt.change).causesEndlessWork(tt.effects), tt.wantBlamed)
		})
	}
}
