package engine

import (
	"testing"

	"kstate/model"
)

// Kafka: PartitionLeaderElectionAlgorithms.
func TestElectionAlgorithms(t *testing.T) {
	const none = model.NoLeader
	inSync := func(id int32) model.Candidate { return model.Candidate{Broker: id, Online: true, InISR: true} }
	lagging := func(id int32) model.Candidate { return model.Candidate{Broker: id, Online: true} }
	down := func(id int32) model.Candidate { return model.Candidate{Broker: id, InISR: true} }

	tests := []struct {
		name          string
		replicas      []model.Candidate // in the order of the assignment
		wantClean     int32             // the winner of an offline, reassign or controlled shutdown election
		wantUnclean   int32             // the winner of an offline election that may be unclean
		wantPreferred int32
	}{
		{
			name:      "no replicas",
			wantClean: none, wantUnclean: none, wantPreferred: none,
		},
		{
			name:      "assignment order decides",
			replicas:  []model.Candidate{inSync(3), inSync(1)},
			wantClean: 3, wantUnclean: 3, wantPreferred: 3,
		},
		{
			name:      "first replica is down",
			replicas:  []model.Candidate{down(1), inSync(2), inSync(3)},
			wantClean: 2, wantUnclean: 2, wantPreferred: none,
		},
		{
			name:      "first replica lags",
			replicas:  []model.Candidate{lagging(1), inSync(2)},
			wantClean: 2, wantUnclean: 2, wantPreferred: none,
		},
		{
			name:      "whole ISR is down",
			replicas:  []model.Candidate{down(1), lagging(3), lagging(2)},
			wantClean: none, wantUnclean: 3, wantPreferred: none,
		},
		{
			name:      "all replicas are down",
			replicas:  []model.Candidate{down(1), down(2)},
			wantClean: none, wantUnclean: none, wantPreferred: none,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			leader, wasUnclean := offlinePartitionLeaderElection(tt.replicas, false)
			wantEqual(t, "offline, unclean forbidden: leader", leader, tt.wantClean)
			wantEqual(t, "offline, unclean forbidden: was unclean", wasUnclean, false)

			leader, wasUnclean = offlinePartitionLeaderElection(tt.replicas, true)
			wantEqual(t, "offline, unclean allowed: leader", leader, tt.wantUnclean)
			wantEqual(t, "offline, unclean allowed: was unclean", wasUnclean, tt.wantUnclean != tt.wantClean)

			wantEqual(t, "reassign: leader", reassignPartitionLeaderElection(tt.replicas), tt.wantClean)
			wantEqual(t, "preferred: leader", preferredReplicaPartitionLeaderElection(tt.replicas), tt.wantPreferred)

			// A broker that is shutting down never wins, even if it comes first.
			leaving := model.Candidate{Broker: 9, Online: true, InISR: true, ShuttingDown: true}
			replicas := append([]model.Candidate{leaving}, tt.replicas...)
			wantEqual(t, "controlled shutdown: leader", controlledShutdownPartitionLeaderElection(replicas), tt.wantClean)
		})
	}
}
