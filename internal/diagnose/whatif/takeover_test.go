package whatif

import (
	"maps"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

func TestFailoverReportsPossibleLosses(t *testing.T) {
	halfDeleted := map[string]string{"t-0": "records will be lost if a request to delete t was removed by hand"}
	noISR := map[string]string{"t-0": "ZooKeeper no longer shows which replicas were in sync"}
	start := model.Change{Do: "broker_up", Broker: 3}
	stop := model.Change{Do: "broker_down", Broker: 2}

	for name, c := range map[string]struct {
		snap  *state.Snapshot
		steps []model.Change
		want  map[string]string
	}{
		"a half-deleted topic":          {ledBy(model.NoLeader, "2"), nil, halfDeleted},
		"its empty leader goes down":    {ledBy(model.NoLeader, "2"), []model.Change{stop}, halfDeleted},
		"a deleted state znode":         {lostState(), nil, noISR},
		"a leader that has just died":   {ledBy(3, "3,1"), nil, nil},
		"an ordinary outage":            {ledBy(model.NoLeader, "3"), nil, nil},
		"the end of an ordinary outage": {ledBy(model.NoLeader, "3"), []model.Change{start}, nil},
	} {
		takeover, err := Failover(t.Context(), c.snap, c.steps)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if !maps.Equal(takeover.PossibleLosses, c.want) {
			t.Errorf("%s: got %q, want %q", name, takeover.PossibleLosses, c.want)
		}
	}
}
