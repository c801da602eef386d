package probe

// A round queries the brokers in a first pass and then rechecks them. newTestRound (helpers_test.go)
// builds one without real brokers, given the numbers of brokers and of topics.

import (
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// In every case, broker 0 has restarted and is alone in the ISR of t0-0, while broker 1 is out of
// sync. That is routine if broker 1 left after the restart. Otherwise broker 0 may have lost data.
func TestRollingRestartIsDistinguishedFromDataLoss(t *testing.T) {
	const (
		restartMillis = 10_000 // when broker 0 registered
		laterMillis   = 30_000

		// Changes to the children of /brokers/ids, in order. The latest one sets its Pzxid.
		restartZxid = 50 // broker 0 registers
		laterZxid   = 60 // broker 1 leaves, unless the case says otherwise
		returnZxid  = 70 // broker 1 returns
	)
	tp := model.TP("t0", 0)

	tests := []struct {
		name           string
		isrChangedAt   int64
		thirdReplica   bool       // broker 2 has a replica too, and is down
		brokerList     model.Stat // of /brokers/ids, when it is reread
		snapshotPzxid  int64      // of /brokers/ids, when the round began
		kstateZxid     int64      // if not 0, when kstate's own controller registered as a broker
		broker1Contact state.Contact
		broker1Logs    []state.Log
		want           bool
	}{
		// Broker 1 is not registered. Only the Pzxid of /brokers/ids shows when it left.
		{
			name:         "follower stopped after the restart",
			isrChangedAt: laterMillis,
			brokerList:   model.Stat{Pzxid: laterZxid, NumChildren: 1},
			want:         true,
		},
		{
			name:         "follower was down at the restart",
			isrChangedAt: laterMillis,
			brokerList:   model.Stat{Pzxid: restartZxid, NumChildren: 1},
		},
		{
			name:         "state was last written at the restart",
			isrChangedAt: restartMillis + 200,
			brokerList:   model.Stat{Pzxid: laterZxid, NumChildren: 1},
		},
		{
			name:         "another broker has registered meanwhile",
			isrChangedAt: laterMillis,
			brokerList:   model.Stat{Pzxid: laterZxid, NumChildren: 2},
		},
		{
			name:         "another replica is down too",
			isrChangedAt: laterMillis,
			thirdReplica: true,
			brokerList:   model.Stat{Pzxid: laterZxid, NumChildren: 1},
		},
		{
			name:         "kstate registered earlier",
			isrChangedAt: laterMillis,
			brokerList:   model.Stat{Pzxid: laterZxid, NumChildren: 2},
			kstateZxid:   restartZxid - 10,
			want:         true,
		},
		{
			name:         "kstate registered last",
			isrChangedAt: laterMillis,
			brokerList:   model.Stat{Pzxid: laterZxid, NumChildren: 2},
			kstateZxid:   laterZxid,
		},
		{
			name:          "follower stopped last and has just returned",
			isrChangedAt:  laterMillis,
			brokerList:    model.Stat{Pzxid: returnZxid, NumChildren: 2},
			snapshotPzxid: laterZxid,
			want:          true,
		},

		// Broker 1 is registered.
		{
			name:           "follower has no records",
			isrChangedAt:   laterMillis,
			broker1Contact: state.Answered,
			broker1Logs:    []state.Log{{Bytes: 0}},
			want:           true,
		},
		{
			name:           "follower has records",
			isrChangedAt:   laterMillis,
			broker1Contact: state.Answered,
			broker1Logs:    []state.Log{{Bytes: 100}},
		},
		{name: "follower is stopping", isrChangedAt: laterMillis, broker1Contact: state.Unreachable, want: true},
		{name: "follower hangs", isrChangedAt: laterMillis, broker1Contact: state.Silent},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := newTestRound(&Prober{}, 1, 0) // only broker 0, and no topics

			// Add the partition.
			replicas := []int32{0, 1}
			if tt.thirdReplica {
				replicas = append(replicas, 2)
			}
			r.snap.Apply(model.Znode{Path: model.TopicPath(tp.Topic), Data: encodeAssignment(1, replicas)})
			partitionState := stateZnode(tp, model.LeaderAndIsr{Leader: 0, ISR: []int32{0}})
			partitionState.Stat.Mtime = tt.isrChangedAt
			r.snap.Apply(partitionState)
			r.view = state.ClusterOf(r.snap).View()

			// Set the history of the registrations.
			registration := r.snap.Znodes.Edit(model.BrokerIDPath(0))
			registration.Mtime = restartMillis
			registration.Czxid = restartZxid
			r.snap.Znodes.Edit(model.BrokerIDsPath).Pzxid = tt.snapshotPzxid
			if tt.kstateZxid != 0 {
				r.snap.Znodes.Make(model.BrokerIDPath(1000)).Czxid = tt.kstateZxid
			}

			// Add the brokers' responses.
			r.byID = map[int32]*broker{0: r.brokers[0]}
			if tt.broker1Contact != "" {
				r.byID[1] = &broker{BrokerAnswer: state.BrokerAnswer{
					Contact: tt.broker1Contact,
					Logs:    map[string][]state.Log{tp.Topic: tt.broker1Logs},
				}}
			}

			found := &suspects{underReplicated: []model.TopicPartition{tp}}
			rereadBrokerList := func() model.Stat { return tt.brokerList }
			got := r.isRollingRestart(tp, func() bool { return r.oneBrokerLeftLast(found, rereadBrokerList) })

			checkEqual(t, "isRollingRestart", got, tt.want)
		})
	}
}
