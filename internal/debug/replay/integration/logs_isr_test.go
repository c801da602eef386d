package integration_test

import (
	"slices"
	"testing"
)

// These tests check how ISR changes in Kafka's logs appear in the history of partition a-2, which broker 5
// leads. timestamped makes a log of lines that are one second apart (see helpers_test.go).

// Each release logs ISR changes differently. The lines follow the format strings in its source.
func TestISRChangesAreReadInEachReleasesFormat(t *testing.T) {
	const (
		created           = "INFO [Controller id=4 epoch=6] Changed partition a-2 from NewPartition to OnlinePartition with state LeaderAndIsr(leader=5, leaderEpoch=0, isr=List(5, 6), zkVersion=0)"
		controllerShrinks = "DEBUG [Controller id=4] ISR for partition a-2 updated to [5] and zkVersion updated to [1]"
		controllerExpands = "DEBUG [Controller id=4] ISR for partition a-2 updated to [5,6] and zkVersion updated to [2]"
		leader            = "INFO [Partition a-2 broker=5] "
		leaderProposes    = leader + "Shrinking ISR from 5,6 to 5. Leader: (highWatermark: 3, endOffset: 4)."
	)
	const (
		initial  = "leader 5, ISR 5,6, leader epoch 0"
		shrunk   = "leader 5, ISR 5,6 -> 5, leader epoch 0"
		expanded = "leader 5, ISR 5 -> 5,6, leader epoch 0"
	)
	type entry struct {
		logLine int // the index of the line whose time the entry has
		what    string
	}
	tests := []struct {
		name string
		log  []string
		want []entry
	}{
		{
			name: "controller of 2.8",
			log:  []string{created, controllerShrinks, controllerExpands},
			want: []entry{{0, initial}, {1, shrunk}, {2, expanded}},
		},
		{
			name: "no line names the leader",
			log:  []string{controllerExpands},
			want: []entry{{0, "leader not logged, ISR 5,6"}},
		},
		{
			name: "leader of 0.11",
			log: []string{
				"INFO Partition [a,2] on broker 5: Shrinking ISR from 5,6 to 5 (kafka.cluster.Partition)",
				"INFO Partition [a,2] on broker 5: Expanding ISR from 5 to 5,6 (kafka.cluster.Partition)",
			},
			want: []entry{{0, "leader 5, ISR 5,6 -> 5"}, {1, "leader 5, ISR 5 -> 5,6"}},
		},
		{
			name: "leader of 2.4",
			log:  []string{created, leaderProposes, leader + "ISR updated to [5] and zkVersion updated to [1]"},
			want: []entry{{0, initial}, {2, shrunk}},
		},
		{
			name: "leader of 2.7",
			log:  []string{created, leader + "ISR updated from AlterIsr to 5 and version updated to [1]"},
			want: []entry{{0, initial}, {1, shrunk}},
		},
		{
			name: "leader and controller of 3.x",
			log: []string{
				created,
				leaderProposes,
				controllerShrinks,
				leader + "ISR updated to 5 (under-min-isr) and version updated to 1",
				leader + "ISR updated to 5,6  and version updated to 2",
			},
			want: []entry{{0, initial}, {2, shrunk}, {4, expanded}},
		},
		{
			name: "ZooKeeper rejects the change",
			log: []string{
				created,
				leaderProposes,
				leader + "Cached zkVersion [0] not equal to that in zookeeper, skip updating ISR",
			},
			want: []entry{
				{0, initial},
				{2, "a-2: ZooKeeper refused a change of the ISR, because somebody else had written the state"},
			},
		},
		{
			name: "former leader is ignored",
			log:  []string{created, "INFO [Partition a-2 broker=6] Shrinking ISR from 6,5 to 6"},
			want: []entry{{0, initial}},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var got []entry
			for _, line := range leadershipHistory(readLogs(timestamped(tt.log...)), "a-2") {
				second := int(line.At / 1000 % 60)
				got = append(got, entry{second, line.What})
			}

			if !slices.Equal(got, tt.want) {
				t.Errorf("got  %+v\nwant %+v", got, tt.want)
			}
		})
	}
}

// "Shrinking ISR" only proposes a change. If a leader is known to log confirmations, the change counts once it
// is confirmed. Otherwise it is assumed to have succeeded, unless a later line says that it failed.
func TestProposedISRChangeAwaitsItsOutcome(t *testing.T) {
	const (
		earlierConfirmation = "INFO [Partition a-2 broker=5] ISR updated to 5,6 and version updated to [4]"
		proposal            = "INFO [Partition a-2 broker=5] Shrinking ISR from 5,6 to 5. Leader: (highWatermark: 50, endOffset: 90). Out of sync replicas: (brokerId: 6, endOffset: 50)."
		otherPartition      = "INFO [Partition b-0 broker=5] Shrinking ISR from 5,6 to 5."
		confirmation        = "INFO [Partition a-2 broker=5] ISR updated to 5 (under-min-isr) and version updated to 5"
		failure             = "WARN [Partition a-2 broker=5] Failed to update ISR to PendingShrinkIsr(isr=Set(5, 6)) due to unexpected UNKNOWN_SERVER_ERROR. Retrying."
		rejection           = "INFO [Partition a-2 broker=5] Failed to alter partition to PendingShrinkIsr(x) since the controller rejected the request with OPERATION_NOT_ATTEMPTED."
	)
	const shrunk = "ISR 5,6 -> 5; broker 6 dropped out, 40 offsets behind"

	tests := []struct {
		name string
		log  []string
		want []string // a phrase from each entry of the history
	}{
		{name: "leader never confirms", log: []string{proposal}, want: []string{shrunk}},
		{name: "confirmed", log: []string{proposal, otherPartition, confirmation}, want: []string{shrunk}},
		{
			name: "failed",
			log:  []string{earlierConfirmation, proposal, otherPartition, failure},
			want: []string{
				"ISR 5,6",
				"drop broker 6 from the ISR, and the controller did not accept that: the ISR is still 5,6",
				"UNKNOWN_SERVER_ERROR",
			},
		},
		{name: "rejected", log: []string{proposal, otherPartition, rejection}, want: []string{"still 5,6"}},
		{
			name: "confirmation is missing",
			log:  []string{earlierConfirmation, proposal},
			want: []string{"ISR 5,6", "do not show that the controller accepted"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			wantLines(t, leadershipHistory(readLogs(timestamped(tt.log...)), "a-2"), tt.want...)
		})
	}
}
