package audit

import (
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/internal/testkit/remedytest"
	"kstate/internal/testkit/texttest"
	"kstate/model"
)

// A plan that can't be simulated goes through Checker.WithPrecautions, which adds steps and warnings
// for the risks of stopping or starting a broker. The tests take a plain plan, such as "start broker 3",
// and check what is added to it in a cluster where it is risky. The clusters derive from healthyCluster
// (cluster_test.go), where broker 1 is the controller and leads t-0, and broker 2 leads u-0.
//
// firstPlan gets a plain plan from the rules, for a harmless case of the given finding. asPaste means that
// kstate has only the pasted output of a tool, and so can't connect to ZooKeeper.

// restartPlan returns a plan that stops a broker and starts it again, to remove a stray log.
func restartPlan(t *testing.T, broker int32) rules.Plan {
	return firstPlan(t, rules.StrayReplica, withStrayLogOn(broker))
}

// A precautionTest adds precautions to a plan for a changed cluster. Unless the change says otherwise,
// min.insync.replicas is 1 and unclean leader election is disabled.
type precautionTest struct {
	name   string
	plan   rules.Plan
	change func(*cluster)

	want          []string // phrases in the resulting plan, in order
	dontWant      []string
	wantUnchanged bool
}

func runPrecautionTests(t *testing.T, tests []precautionTest) {
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			a := mustAudit(t, configuredSnapshot(tt.change))

			guarded := a.checker.WithPrecautions(tt.plan)

			text := planText(guarded)
			if tt.wantUnchanged {
				wantEqual(t, "guarded plan", text, planText(tt.plan))
			}
			if guarded.Else != nil {
				text += "\n" + guarded.Else.Sentence() // the alternative, such as what to do if a disk is lost
			}
			texttest.CheckInOrder(t, text, tt.want...)
			wantAbsent(t, text, tt.dontWant...)
		})
	}
}

func planText(plan rules.Plan) string {
	remedy := plan.Remedy(rules.Target{})
	return remedytest.Text(&remedy)
}

func TestPrecautionsHandlePendingDamageFirst(t *testing.T) {
	restart1 := restartPlan(t, 1)
	restart2 := restartPlan(t, 2)
	start3 := firstPlan(t, rules.BrokerDown, withBroker3Down)
	repairNetwork := firstPlan(t, rules.FollowerNotFetching, withBroker3StalledOnU(state.FetchesNothing))

	deletingOffsets := withOffsetsDeletionWaitingForBroker4
	noSuccessor := withNonNumericBrokerID // a new controller fails on /brokers/ids/one
	deletionDisabled := func(c *cluster) { c.Snapshot = c.With(override("delete.topic.enable", "false")) }

	runPrecautionTests(t, []precautionTest{
		{name: "nothing is at risk", plan: restart2, change: noChange, wantUnchanged: true},
		{
			name:          "the plan stops and starts nothing",
			plan:          repairNetwork,
			change:        allOf(deletingOffsets, noSuccessor),
			wantUnchanged: true,
		},
		{
			name:   "offsets topic would be deleted",
			plan:   restart2,
			change: deletingOffsets,
			want:   []string{"cancel the deletion of __consumer_offsets", "--cancel", "stop broker 2"},
		},
		{
			name:     "offsets topic would be deleted, in pasted output",
			plan:     start3,
			change:   allOf(deletingOffsets, asPaste),
			want:     []string{"cancel the deletion", "pass --zookeeper", "start broker 3"},
			dontWant: []string{"--cancel"},
		},
		{
			name:     "topic deletion is disabled",
			plan:     restart2,
			change:   allOf(deletingOffsets, deletionDisabled),
			want:     []string{"stop broker 2"},
			dontWant: []string{"cancel"},
		},
		{
			name:   "no other controller can start",
			plan:   restart1,
			change: noSuccessor,
			want:   []string{"no other broker can become the controller now", "stop broker 1"},
		},
		{
			name:   "next controller would give u a new topic ID",
			plan:   restart1,
			change: withoutIDOfU,
			want:   []string{"repair the znode for u first", "stop broker 1"},
		},
		{name: "u has no topic ID, but the controller stays", plan: restart2, change: withoutIDOfU, wantUnchanged: true},
		{
			name:   "ZooKeeper was rolled back",
			plan:   restart1,
			change: withZooKeeperRolledBack,
			want:   []string{"bring ZooKeeper up to date first", "stop broker 1"},
		},
		{
			name:   "a config keeps brokers from starting",
			plan:   restart2,
			change: withInvalidRetentionOfT,
			want:   []string{"/config/topics/t", "stop broker 2"},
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
			name:   "a stop causes an unclean election",
			plan:   restart2,
			change: allOf(withState("u-0", leader(2), isr(2)), withUncleanElection("u")),
			want:   []string{model.UncleanSetting, "stop broker 2"},
		},
		{
			name:   "a start causes an unclean election",
			plan:   start3,
			change: allOf(withBroker3Down, withTopic("v", replicas(4, 3), noLeader, isr(4)), withUncleanElection("v")),
			want:   []string{model.UncleanSetting, "start broker 3"},
		},
		{
			name: "even the start of a broker without replicas causes one",
			plan: start3,
			change: allOf(
				withBroker3Down,
				withTopic("t", replicas(1), leader(1), isr(1)),
				withTopic("u", replicas(4, 2), noLeader, isr(4)),
				withUncleanElection("u")),
			want: []string{model.UncleanSetting, "start broker 3"},
		},
		{
			name:   "the last copy may be gone",
			plan:   start3,
			change: withLastCopyOnBroker3,
			want: []string{
				"if broker 3 still has its data",
				"has lost its disk, do not start it yet",
				"run kstate audit to see",
			},
		},
		{
			name:   "the last copy may be gone, in pasted output",
			plan:   start3,
			change: allOf(withLastCopyOnBroker3, asPaste),
			want:   []string{"do not start it yet", "pass --zookeeper to see what to do first"},
		},
		{
			name:   "the last copy may be gone, under KRaft",
			plan:   start3,
			change: allOf(withLastCopyOnBroker3, inDualWrite),
			want:   []string{"do not start it yet", "kafka-leader-election.sh"},
		},
		{name: "the plan already covers a lost disk", plan: start3And4, change: brokers3And4Down, wantUnchanged: true},
	})
}
