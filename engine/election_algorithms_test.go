package engine

import (
	"testing"

	"kstate/model"
)

func TestElectionAlgorithms(t *testing.T) {
	const none = model.NoLeader
	inSync := func(id int32) model.Candidate { return model.Candidate{Broker: id, Online: true, InISR: true} }
	lagging := func(id int32) model.Candidate { return model.Candidate{Broker: id, Online: true} }
	down := func(id int32) model.Candidate { return model.Candidate{Broker: id, InISR: true} }
	tests := []struct {
		name      string
		replicas  []model.Candidate
		clean     int32 // the leader by the offline, reassign and controlled shutdown elections
		unclean   int32 // the leader by the offline election, if it may be unclean
		preferred int32
	}{
		{"no replicas", nil, none, none, none},
		{"the order of the assignment decides", []model.Candidate{inSync(3), inSync(1)}, 3, 3, 3},
		{"the first is down", []model.Candidate{down(1), inSync(2), inSync(3)}, 2, 2, none},
		{"the first lags", []model.Candidate{lagging(1), inSync(2)}, 2, 2, none},
		{"the ISR is down", []model.Candidate{down(1), lagging(3), lagging(2)}, none, 3, none},
		{"all are down", []model.Candidate{down(1), down(2)}, none, none, none},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			leader, unclean := offlinePartitionLeaderElection(test.replicas, false)
			wantEqual(t, "offline", leader, test.clean)
			wantEqual(t, "unclean though forbidden", unclean, false)

			leader, unclean = offlinePartitionLeaderElection(test.replicas, true)
			wantEqual(t, "offline, unclean allowed", leader, test.unclean)
			wantEqual(t, "counts as unclean", unclean, test.unclean != test.clean)

			wantEqual(t, "reassign", reassignPartitionLeaderElection(test.replicas), test.clean)
			wantEqual(t, "preferred", preferredReplicaPartitionLeaderElection(test.replicas), test.preferred)

			leaving := model.Candidate{Broker: 9, Online: true, InISR: true, ShuttingDown: true}
			replicas := append([]model.Candidate{leaving}, test.replicas...)
			wantEqual(t, "controlled shutdown", controlledShutdownPartitionLeaderElection(replicas), test.clean)
		})
	}
}
