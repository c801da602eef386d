package whatif

import (
	"maps"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model/finding"
)

// A new controller can make a clean election that still loses records, if the ISR in ZooKeeper is misleading.
// smallCluster, in clusters_test.go, returns a cluster whose only partition, t-0, has the given leader and ISR.
// Its replicas are on brokers 3, 1 and 2. Broker 3 is down, and broker 1 is the controller.
func TestFailoverReportsPossibleLosses(t *testing.T) {
	// A partition without a leader, although its ISR has a live broker, suggests an interrupted deletion.
	halfDeleted := map[string]string{"t-0": "records will be lost if a request to delete t was removed by hand"}
	tests := []struct {
		name  string
		snap  *state.Snapshot
		steps []finding.Change
		want  map[string]string
	}{
		{name: "half-deleted topic", snap: smallCluster(leaderless, withISR(2)), want: halfDeleted},
		{
			name:  "half-deleted topic whose new leader goes down",
			snap:  smallCluster(leaderless, withISR(2)),
			steps: []finding.Change{brokerDown(2)},
			want:  halfDeleted,
		},
		{
			name: "deleted state znode",
			snap: clusterWithLostState(),
			want: map[string]string{"t-0": "ZooKeeper no longer shows which replicas were in sync"},
		},
		{name: "leader has just died", snap: smallCluster(ledBy(3), withISR(3, 1))},
		{name: "ordinary outage", snap: smallCluster(leaderless, withISR(3))},
		{name: "end of an ordinary outage", snap: smallCluster(leaderless, withISR(3)), steps: []finding.Change{brokerUp(3)}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			takeover, err := Failover(t.Context(), tt.snap, tt.steps)
			if err != nil {
				t.Fatal(err)
			}

			if !maps.Equal(takeover.PossibleLosses, tt.want) {
				t.Errorf("got %q, want %q", takeover.PossibleLosses, tt.want)
			}
		})
	}
}
