package audit

import (
	"slices"
	"strings"
	"testing"

	"kstate/engine"
	"kstate/internal/diagnose/rules"
	"kstate/model"
)

// A plan that can't be simulated goes through Checker.WithPrecautions, which adds steps and warnings
// for the risks of stopping or starting a broker. The tests take plans that were made for a cluster
// where they are harmless, and guard them for another. The clusters derive from healthyCluster
// (cluster_test.go), where broker 1 is the controller and leads t-0, and broker 2 leads u-0.

// restartPlan returns a plan that stops a broker and starts it again, to remove a stray log.
func restartPlan(t *testing.T, broker int32) rules.Plan {
	return firstPlan(t, rules.StrayReplica, withStrayLogOn(broker))
}

// A precautionTest guards a plan for a changed cluster. Unless the change says otherwise,
// min.insync.replicas is 1 and unclean leader election is disabled.
type precautionTest struct {
	name   string
	plan   rules.Plan
	change func(*cluster)

	want          []string // phrases in the guarded plan, in order
	dontWant      []string
	wantUnchanged bool
}

func runPrecautionTests(t *testing.T, tests []precautionTest) {
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			a := mustAudit(t, clusterWith(withStaticMinISR(1), tt.change).Snapshot)

			guarded := a.checker.WithPrecautions(tt.plan)

			text := planText(guarded)
			if tt.wantUnchanged {
				wantEqual(t, "guarded plan", text, planText(tt.plan))
			}
			if guarded.Else != nil {
				text += "\n" + guarded.Else.Words()
			}
			wantInOrder(t, text, tt.want...)
			wantAbsent(t, text, tt.dontWant...)
		})
	}
}

func planText(plan rules.Plan) string {
	remedy := plan.Remedy(rules.Target{})
	return remedy.Text("")
}

func TestPrecautionsHandlePendingDamageFirst(t *testing.T) {
	restart1 := restartPlan(t, 1)
	restart2 := restartPlan(t, 2)
	start3 := firstPlan(t, rules.BrokerDown, withBroker3Down)
	repairNetwork := firstPlan(t, rules.FollowerNotFetching, damage[rules.FollowerNotFetching])

	deletingOffsets := damage[rules.InternalTopicDeleting]
	noSuccessor := damage[rules.BrokerIDNotInteger]
	deletionDisabled := func(c *cluster) { c.Snapshot = c.With(override("delete.topic.enable", "false")) }

	runPrecautionTests(t, []precautionTest{
		{name: "nothing is at risk", plan: restart2, change: noChange, wantUnchanged: true},
		{
			name: "the plan stops and starts nothing", plan: repairNetwork, change: allOf(deletingOffsets, noSuccessor),
			wantUnchanged: true,
		},
		{
			name: "offsets topic would be deleted", plan: restart2, change: deletingOffsets,
			want: []string{"cancel the deletion of __consumer_offsets", "--cancel", "stop broker 2"},
		},
		{
			name: "offsets topic would be deleted, in pasted output",
			plan: start3, change: allOf(deletingOffsets, asPaste),
			want:     []string{"cancel the deletion", "pass --zookeeper", "start broker 3"},
			dontWant: []string{"--cancel"},
		},
		{
			name: "topic deletion is disabled", plan: restart2, change: allOf(deletingOffsets, deletionDisabled),
			want:     []string{"stop broker 2"},
			dontWant: []string{"cancel"},
		},
		{
			name: "no other controller can start", plan: restart1, change: noSuccessor,
			want: []string{"no other broker can become the controller now", "stop broker 1"},
		},
		{
			name: "next controller would damage a topic", plan: restart1, change: withoutIDOfU,
			want: []string{"repair the znode for u first", "stop broker 1"},
		},
		{name: "the controller stays", plan: restart2, change: withoutIDOfU, wantUnchanged: true},
		{
			name: "ZooKeeper was rolled back", plan: restart1, change: damage[rules.ZooKeeperRolledBack],
			want: []string{"bring ZooKeeper up to date first", "stop broker 1"},
		},
		{
			name: "a config keeps brokers from starting", plan: restart2, change: damage[rules.SettingStopsBrokers],
			want: []string{"/config/topics/t", "stop broker 2"},
		},
	})
}

// withLastCopyOnBroker3 stops broker 3, which is the last in-sync replica of a topic v.
func withLastCopyOnBroker3(c *cluster) {
	withBroker3Down(c)
	c.setTopic("v", replicas(3, 1), noLeader, isr(3))
}

func TestPrecautionsPreventLossOfRecords(t *testing.T) {
	brokers3And4Down := allOf(withBroker3Down, withTopic("v", replicas(3, 4), noLeader, isr(3)))
	restart2 := restartPlan(t, 2)
	start3 := firstPlan(t, rules.BrokerDown, withBroker3Down)
	start3And4 := firstPlan(t, rules.BrokerDown, brokers3And4Down)

	runPrecautionTests(t, []precautionTest{
		{
			name: "a stop causes an unclean election", plan: restart2,
			change: allOf(withState("u-0", leader(2), isr(2)), withUncleanElection("u")),
			want:   []string{model.UncleanSetting, "stop broker 2"},
		},
		{
			name: "a start causes an unclean election", plan: start3,
			change: allOf(withBroker3Down, withTopic("v", replicas(4, 3), noLeader, isr(4)), withUncleanElection("v")),
			want:   []string{model.UncleanSetting, "start broker 3"},
		},
		{
			name: "even the start of a broker without replicas causes one", plan: start3,
			change: allOf(
				withBroker3Down,
				withTopic("t", replicas(1), leader(1), isr(1)),
				withTopic("u", replicas(4, 2), noLeader, isr(4)),
				withUncleanElection("u")),
			want: []string{model.UncleanSetting, "start broker 3"},
		},
		{
			name: "the last copy may be gone", plan: start3, change: withLastCopyOnBroker3,
			want: []string{
				"if broker 3 still has its data",
				"has lost its disk, do not start it yet",
				"run kstate audit to see",
			},
		},
		{
			name: "the last copy may be gone, in pasted output",
			plan: start3, change: allOf(withLastCopyOnBroker3, asPaste),
			want: []string{"do not start it yet", "pass --zookeeper to see what to do first"},
		},
		{
			name: "the last copy may be gone, under KRaft",
			plan: start3, change: allOf(withLastCopyOnBroker3, inDualWrite),
			want: []string{"do not start it yet", "kafka-leader-election.sh"},
		},
		{name: "the plan already covers a lost disk", plan: start3And4, change: brokers3And4Down, wantUnchanged: true},
	})
}

func TestPrecautionsWarnOfDowntime(t *testing.T) {
	const rejected = " will be rejected while broker 2 is stopped"
	restart2 := restartPlan(t, 2)
	urgentStop2 := firstPlan(t, rules.BrokerZnodePersistent, withZnode(model.BrokerIDPath(2), registration(2)))

	twoInSync := withState("u-0", leader(2), isr(2, 1))
	atMinISR := allOf(withStaticMinISR(2), withBroker3Down)

	runPrecautionTests(t, []precautionTest{
		{
			name: "a partition goes offline", plan: restart2, change: withState("u-0", leader(2), isr(2)),
			want:     []string{"stop broker 2", "u-0 will be offline while broker 2 is stopped"},
			dontWant: []string{model.UncleanSetting},
		},
		{
			name: "a partition rejects writes", plan: restart2, change: allOf(withStaticMinISR(2), twoInSync),
			want:     []string{"stop broker 2", "acks=all writes to u-0" + rejected},
			dontWant: []string{"t-0"},
		},
		{
			name: "writes are already rejected", plan: restart2, change: allOf(withStaticMinISR(3), withBroker3Down),
			wantUnchanged: true,
		},
		{
			name: "min.insync.replicas is unknown", plan: restart2, change: allOf(twoInSync, withoutStaticConfigs),
			want: []string{
				"stop broker 2",
				"u-0 will have only one in-sync replica, which is too few if min.insync.replicas is 2",
			},
		},
		{
			name: "another broker is in trouble", plan: restart2, change: withSilentBroker(3),
			want: []string{
				"stop broker 2",
				"(kstate check --if-down 2 warns that another broker is already in trouble)",
			},
		},

		// Starting a dead broker first may avoid the downtime.
		{
			name: "a start avoids the downtime", plan: restart2, change: atMinISR,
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
			name: "the start is risky itself",
			plan: restart2, change: allOf(withStaticMinISR(2), withLastCopyOnBroker3),
			want:     []string{"stop broker 2", rejected, "bring back broker 3 first"},
			dontWant: []string{"start broker 3"},
		},
		{
			name: "the stop can't wait", plan: urgentStop2, change: atMinISR,
			want:     []string{"stop broker 2", rejected},
			dontWant: []string{"start broker 3"},
		},
		{
			name: "it couldn't catch up from a silent broker",
			plan: restart2, change: allOf(atMinISR, withSilentBroker(2)),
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

// Cancelling a deletion moves the controller, so it needs the same precautions.
func TestCancellingDeletionRepairsZnodeForNextController(t *testing.T) {
	c := clusterWith(withBroker3Down, withDeletionOf("t"))
	c.put(model.TopicPath("u"), `{"version":3,"partitions":{"0":[2,`)
	var m Monitor
	m.Check(c.Snapshot, &model.Frame{})

	controller := m.cluster.Controller()
	controller.Self = true
	memory := rules.Memory{View: m.cluster.View(), Controller: controller, Config: engine.DefaultConfig(1)}
	checkers := map[string]*rules.Checker{
		"from the znodes":              m.audit.checker,
		"from the controller's memory": rules.OfMemory(memory),
	}
	repairsFirst := func(advice model.Advice) bool {
		return strings.HasPrefix(advice.Do, "repair the znode for u first") &&
			strings.Contains(advice.Do, "cancel the deletion")
	}

	for name, checker := range checkers {
		t.Run(name, func(t *testing.T) {
			explanation, err := m.ExplainBy(checker, parseSubject(t, "topic t"), omitRemedies)
			if err != nil {
				t.Fatal(err)
			}

			for _, cause := range explanation.Causes {
				if slices.ContainsFunc(cause.Resumes, repairsFirst) {
					return
				}
			}
			t.Errorf("got no advice that repairs u before cancelling:\n%s", explanationText(t, explanation))
		})
	}
}
