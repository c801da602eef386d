package admin

import (
	"strings"
	"testing"

	"kstate/internal/diagnose/placement"
)

// kstate can plan a repair and leave it to kafka-reassign-partitions to carry out. In testCluster (see
// cluster_test.go), t-0 is on brokers 1,2 and t-1 is on 2,3.

// planRepairByTool plans a repair for kafka-reassign-partitions to carry out.
func planRepairByTool(goal placement.Goal) PlanFunc {
	return func(p *Planner) (*Plan, error) { return p.Repair(goal, viaTool) }
}

// ToolCanThrottle reports whether the tool's own --throttle would work. That option sets a rate on every
// broker of every reassignment, in any topic, so it fails if one of those brokers is down.
func TestToolCannotThrottleBesideDeadBroker(t *testing.T) {
	tests := []struct {
		name                string
		cluster             znodes
		replace             int32 // the broker that gives up its replicas of t
		wantToolCanThrottle bool
	}{
		{
			name:                "all brokers are up",
			replace:             1,
			wantToolCanThrottle: true,
		},
		{
			name:                "replaced broker is down",
			cluster:             brokerDown(1),
			replace:             1,
			wantToolCanThrottle: false,
		},
		{
			name: "another topic is moving off dead broker 4",
			cluster: znodes{
				"/brokers/topics/u": `{"partitions":{"0":[1,3,4]},` +
					`"adding_replicas":{"0":[1]},"removing_replicas":{"0":[4]},"version":3}`,
				"/admin/reassign_partitions": `{"version":1,"partitions":[]}`, // requests nothing more
			},
			replace:             1,
			wantToolCanThrottle: false,
		},
		{
			name: "t-1 is already moving to broker 1",
			cluster: znodes{
				"/brokers/topics/t": `{"partitions":{"0":[1,2],"1":[3,1,2]},` +
					`"adding_replicas":{"1":[1]},"removing_replicas":{"1":[2]},"version":3}`,
			},
			replace:             2,
			wantToolCanThrottle: true,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			goal := placement.Goal{Topic: "t", Replace: []int32{tt.replace}}

			plan := mustPlanAccepted(t, newPlanner(testCluster(tt.cluster)), planRepairByTool(goal))

			repair := plan.reassignment.repair
			if got := repair.ToolCanThrottle(); got != tt.wantToolCanThrottle {
				t.Errorf("ToolCanThrottle() = %t, want %t", got, tt.wantToolCanThrottle)
			}
		})
	}
}

func TestRepairTooLargeForZnodeIsAllowedByTool(t *testing.T) {
	// The request repeats the topic's name for each partition, which makes it too large for a znode.
	const partitions, formatVersion = 4000, 3
	longName := strings.Repeat("n", 240)
	planner := newPlanner(testCluster(largeTopic(longName, partitions, formatVersion)))
	goal := placement.Goal{Replace: []int32{1}}

	// kstate won't write so large a znode. It suggests sending a request, or repairing one topic at a time.
	plan := mustPlan(t, planner, planRepair(goal))
	checkContains(t, "refusal", plan.Refused(), "--bootstrap-server", "--topic")

	// repairForLater tries that same plan first. It must then fall back to one for the tool, which has no such limit.
	planWithFallback := func(p *Planner) (*Plan, error) { return p.repairForLater(goal, byZnode) }
	mustPlanAccepted(t, planner, planWithFallback)
}
