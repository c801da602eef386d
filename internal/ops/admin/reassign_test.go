package admin

import (
	"slices"
	"testing"

	"kstate/model"
	"kstate/model/znode"
)

// These tests cover the checks of a reassignment, which kstate can submit as a znode or as a request.
// In testCluster (see cluster_test.go), t-0 has the replicas 1,2, and u-0 has only 3.

func TestReassignmentGetsSameChecksByZnodeAndByRequest(t *testing.T) {
	withoutU := znodes{"/brokers/topics/u": absent}
	tests := []struct {
		name        string
		cluster     znodes
		moves       []znode.PartitionReassignment
		wantRefused bool
		want        string // in the refusal, the warnings or the notes
	}{
		{
			name:        "duplicate partition",
			cluster:     withoutU,
			moves:       []znode.PartitionReassignment{moveTo("t-0", 2, 3), moveTo("t-0", 3, 1)},
			wantRefused: true,
			want:        "t-0 is listed twice",
		},
		{
			name:    "fewer replicas",
			cluster: withoutU,
			moves:   []znode.PartitionReassignment{moveTo("t-0", 3)},
			want:    "t-0 has 2 replicas and will have 1",
		},
		{
			name:    "another reassignment is running",
			cluster: u0MovingFrom3To1,
			moves:   []znode.PartitionReassignment{moveTo("t-0", 2, 3)},
			want:    "will add to the load: u-0",
		},
		{
			name:    "another topic is unreadable",
			cluster: znodes{"/brokers/topics/u": unreadable},
			moves:   []znode.PartitionReassignment{moveTo("t-0", 2, 3)},
			want:    "cannot read them: u",
		},
	}
	for _, tt := range tests {
		routes := map[string]PlanFunc{
			"znode":   planReassignment(tt.moves...),
			"request": planReassignmentRequest(tt.moves...),
		}
		for route, change := range routes {
			t.Run(tt.name+", by "+route, func(t *testing.T) {
				plan := mustPlan(t, newPlanner(testCluster(tt.cluster)), change)

				checkRefused(t, plan.Refused(), tt.wantRefused)
				lines := slices.Concat(plan.WarningTexts(), plan.Notes)
				checkContains(t, "plan's text", plan.Refused()+joinLines(lines), tt.want)
			})
		}
	}
}

func TestReassignmentRequestMayKeepDeadReplicaOnlyInReorder(t *testing.T) {
	tests := []struct {
		name        string
		move        znode.PartitionReassignment
		wantRefused bool
	}{
		{"reorder", moveTo("t-0", 2, 1), false},
		{"new replica", moveTo("t-0", 3, 1), true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			plan := mustPlan(t, newPlanner(testCluster(brokerDown(1))), planReassignmentRequest(tt.move))

			checkRefused(t, plan.Refused(), tt.wantRefused)
		})
	}
}

func TestReassignmentCannotBeCancelledBeforeKafka24(t *testing.T) {
	const oldRegistration = `{"version":2,"jmx_port":-1,"endpoints":["PLAINTEXT://h:1"]}`
	oldFormats := znodes{
		"/controller":       `{"version":1,"brokerid":1}`,
		"/brokers/ids/1":    oldRegistration,
		"/brokers/ids/2":    oldRegistration,
		"/brokers/ids/3":    oldRegistration,
		"/brokers/topics/t": absent,
		"/brokers/topics/u": `{"version":1,"partitions":{"0":[1,3]}}`,
	}

	t.Run("reassignment warns", func(t *testing.T) {
		plan := mustPlan(t, newPlanner(testCluster(oldFormats)), planReassignment(moveTo("u-0", 2, 3)))

		checkContains(t, "warnings", joinLines(plan.WarningTexts()), "cannot cancel a reassignment, and yours is 0.11")
	})

	t.Run("cancellation is refused", func(t *testing.T) {
		running := znodes{znode.ReassignPartitionsPath: `{"version":1,"partitions":[{"topic":"u","partition":0,"replicas":[1]}]}`}
		cancellation := []model.ReassignmentTarget{{TopicPartition: model.TP("u", 0), Cancel: true}}

		plan, err := newPlanner(testCluster(oldFormats, running)).ReassignByRequest(cancellation, byZnode)
		if err != nil {
			t.Fatal(err)
		}

		checkContains(t, "refusal", plan.Refused(), "cannot cancel a move")
	})
}
