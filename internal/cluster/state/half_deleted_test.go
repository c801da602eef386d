package state

import (
	"testing"

	"kstate/model"
	"kstate/model/znode"
)

// HalfDeleted must tell an interrupted deletion from an ordinary outage, which leaves the same znodes.
//
// Each case changes newHalfDeletedSnapshot. There, t-0 is on brokers 1 to 3, has no leader, and has
// only broker 2 in its ISR. Broker 3 is down, and the other two report that they have no logs.
func TestHalfDeleted(t *testing.T) {
	// A failover during a deletion creates new, empty logs, but the brokers' metadata still lacks the topic.
	recreateEmptyLogs := func(snap *Snapshot) {
		for _, answer := range snap.Brokers.Brokers {
			answer.Logs["t"] = []Log{{}}
		}
		snap.Brokers.ControllerEpoch = ClusterOf(snap).View().Epoch
		snap.Brokers.Disputes = []ReportedPartition{{Observed: Observed{Topic: "t"}, Missing: true}}
	}
	setISR := func(snap *Snapshot, isr ...int32) {
		snap.Apply(stateZnode{leader: model.NoLeader, isr: isr}.encode())
	}

	tests := []struct {
		name   string
		change snapshotChange
		want   Verdict
	}{
		{
			name:   "logs are gone",
			change: func(*Snapshot) {},
			want:   Yes,
		},
		{
			name:   "failover has created new logs",
			change: recreateEmptyLogs,
			want:   Yes,
		},
		{
			name:   "brokers were not queried",
			change: forgetAnswers,
			want:   Undecided,
		},
		{
			name:   "one broker is silent, and the other has no logs",
			change: func(snap *Snapshot) { snap.Brokers.Brokers[1].Contact = Silent },
			want:   Yes,
		},
		{
			name: "both brokers are silent",
			change: func(snap *Snapshot) {
				snap.Brokers.Brokers[1].Contact = Silent
				snap.Brokers.Brokers[2].Contact = Silent
			},
			want: Undecided,
		},
		{
			name:   "log directory has failed",
			change: func(snap *Snapshot) { snap.Brokers.Brokers[1].Dirs = []LogDir{{Failed: true}} },
			want:   Undecided,
		},
		{
			name:   "out-of-sync replica has its log",
			change: func(snap *Snapshot) { snap.Brokers.Brokers[1].Logs["t"] = []Log{{}} },
			want:   Undecided,
		},
		{
			name:   "in-sync replica has its log",
			change: func(snap *Snapshot) { snap.Brokers.Brokers[2].Logs["t"] = []Log{{}} },
			want:   No,
		},
		{
			name:   "in-sync replica is down",
			change: func(snap *Snapshot) { setISR(snap, 3) },
			want:   No,
		},
		{
			name: "in-sync replica is down, and the others have forgotten the topic",
			change: func(snap *Snapshot) {
				setISR(snap, 3)
				recreateEmptyLogs(snap)
			},
			want: Yes,
		},
		{
			name: "in-sync replica has gone down since the query",
			change: func(snap *Snapshot) {
				snap.Znodes.Remove(znode.BrokerIDPath(2))
				recreateEmptyLogs(snap)
			},
			want: Yes,
		},
		{
			name:   "ISR has not shrunk to one replica",
			change: func(snap *Snapshot) { setISR(snap, 1, 2) },
			want:   No,
		},
		{
			name:   "another partition has kept its leader",
			change: func(snap *Snapshot) { snap.Apply(stateZnode{partition: 1, leader: 3, isr: []int32{3}}.encode()) },
			want:   No,
		},
		{
			name:   "marker still exists",
			change: addMarker,
			want:   No,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			snap := newHalfDeletedSnapshot()
			tt.change(snap)

			got, listed := ClusterOf(snap).HalfDeleted()["t"]
			if !listed {
				got = No
			}
			checkEqual(t, "verdict", got, tt.want)
		})
	}
}
