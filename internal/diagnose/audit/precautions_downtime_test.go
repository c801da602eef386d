package audit

import (
	"strings"
	"testing"

	"kstate/internal/diagnose/rules"
	"kstate/model"
	"kstate/model/finding"
)

// These tests check the warnings that Checker.WithPrecautions adds to a plan that stops broker 2. That
// broker leads u-0 and follows t-0 in healthyCluster (cluster_test.go), and both partitions have three
// replicas. Each precautionTest (precautions_test.go) applies a change to that cluster, in which
// min.insync.replicas is 1 by default, and checks the text of the plan with its precautions.

func TestPrecautionsWarnOfDowntime(t *testing.T) {
	const rejected = " will be rejected while broker 2 is stopped"
	restart2 := restartPlan(t, 2)
	// A persistent registration hides the broker's death from the controller, so this stop can't wait.
	urgentStop2 := firstPlan(t, rules.BrokerZnodePersistent, withPersistentRegistration(2))

	twoInSync := withState("u-0", leader(2), isr(2, 1))
	atMinISR := allOf(withStaticMinISR(2), withBroker3Down)

	runPrecautionTests(t, []precautionTest{
		{
			name:     "a partition goes offline",
			plan:     restart2,
			change:   withState("u-0", leader(2), isr(2)),
			want:     []string{"stop broker 2", "u-0 will be offline while broker 2 is stopped"},
			dontWant: []string{model.UncleanSetting},
		},
		{
			name:     "a partition rejects writes",
			plan:     restart2,
			change:   allOf(withStaticMinISR(2), twoInSync),
			want:     []string{"stop broker 2", "acks=all writes to u-0" + rejected},
			dontWant: []string{"t-0"},
		},
		{
			name:          "writes are already rejected",
			plan:          restart2,
			change:        allOf(withStaticMinISR(3), withBroker3Down),
			wantUnchanged: true,
		},
		{
			name:   "min.insync.replicas is unknown",
			plan:   restart2,
			change: allOf(twoInSync, withoutStaticConfigs),
			want: []string{
				"stop broker 2",
				"u-0 will have only one in-sync replica, which is too few if min.insync.replicas is 2",
			},
		},
		{
			name:   "another broker is in trouble",
			plan:   restart2,
			change: withSilentBroker(3),
			want: []string{
				"stop broker 2",
				"(kstate check --if-down 2 warns that another broker is already in trouble)",
			},
		},

		// Starting a dead broker first may avoid the downtime.
		{
			name:   "a start avoids the downtime",
			plan:   restart2,
			change: atMinISR,
			want: []string{
				"start broker 3",
				"wait for broker 3",
				"stop broker 2",
				"without broker 3, acks=all writes",
				rejected,
			},
		},
		{name: "no start is needed", plan: restart2, change: withBroker3Down, wantUnchanged: true},
		{
			name:     "the start is risky itself",
			plan:     restart2,
			change:   allOf(withStaticMinISR(2), withLastCopyOnBroker3),
			want:     []string{"stop broker 2", rejected, "bring back broker 3 first"},
			dontWant: []string{"start broker 3"},
		},
		{
			name:     "the stop can't wait",
			plan:     urgentStop2,
			change:   atMinISR,
			want:     []string{"stop broker 2", rejected},
			dontWant: []string{"start broker 3"},
		},
		{
			name:     "it couldn't catch up from a silent broker",
			plan:     restart2,
			change:   allOf(atMinISR, withSilentBroker(2)),
			want:     []string{"stop broker 2", rejected},
			dontWant: []string{"start broker 3"},
		},
	})
}

func TestDeadBrokerStartsBeforeAnotherIsRepaired(t *testing.T) {
	c := clusterWith(withStaticMinISR(2), withBroker3Down, withState("t-0", leader(1), isr(1)))
	c.response(2).Dirs[0].Failed = true
	c.response(2).Offline = map[string][]int32{"t": {0}}

	var actions []string
	for _, remedy := range remediesFor(t, c.Snapshot) {
		actions = append(actions, actionsOf(&remedy))
	}

	beforeRepair, _, found := strings.Cut(strings.Join(actions, "; "), "repair-dir [2]")
	if !found {
		t.Fatalf("got the actions %q, want a repair of broker 2's directory among them", actions)
	}
	wantContains(t, beforeRepair, "start [3]")
	wantAbsent(t, beforeRepair, "restart")
}

func TestObjectionToStopHasAShortSummary(t *testing.T) {
	tests := map[string]finding.Finding{
		"it is gone":                   {Kind: rules.NoController, Text: "it is gone"},
		"it hangs":                     {Kind: rules.ControllerNotDraining, Text: "it hangs now", Headline: "it hangs"},
		"/controller_epoch is missing": {Kind: rules.ControllerEpochMissing, Text: "a long sentence"},
	}
	for wantReason, f := range tests {
		got := objectionBecause("it fails", &f)

		wantEqual(t, "summary", got.summary, "it fails, because "+wantReason)
		wantEqual(t, "text", got.text, "it fails, because "+f.Text)
	}
}
