package statetree

// A row's Details compare its in-memory values with those in ZooKeeper.
//
// The cluster (see fixture_test.go) has brokers 1 and 2, and the topics clicks and orders with two
// partitions each. Every partition is on both brokers, and broker 1 leads partition 0 of each topic.
// Broker 1 is the controller, in epoch 1. Each case applies edits to it, such as failBroker1. The edits
// after beginStep make up the controller's last step.

import (
	"slices"
	"strings"
	"testing"

	"kstate/model"
	"kstate/model/znode"
)

const notShown = "(not shown)"

// formatValue returns the value with the given label in one of these forms, or notShown if there is none:
//
//	1            the in-memory value, which has no counterpart in ZooKeeper
//	1 = 1        ZooKeeper has the same value
//	1 ≠ 2        ZooKeeper has a different value
//	1 ?          the value in ZooKeeper is unknown
//	1 → 2 = 2    the last step changed the in-memory value
func formatValue(details Details, label string) string {
	i := slices.IndexFunc(details.Values, func(v Value) bool { return strings.TrimSpace(v.Label()) == label })
	if i < 0 {
		return notShown
	}

	v := details.Values[i]
	text := formatPhrases(Phrase{Former: v.Former.String(), Text: v.Now.String()})
	switch {
	case v.Differs():
		return text + " ≠ " + v.Stored.String()
	case v.Stored.IsKnown():
		return text + " = " + v.Stored.String()
	case v.Stored.Applies():
		return text + " ?"
	}
	return text
}

func TestDetailsCompareMemoryAndZooKeeper(t *testing.T) {
	var (
		broker1   = brokerRow(1)
		partition = partitionRow("orders", 0)
		replica1  = orders0ReplicaOn(1)
		replica2  = orders0ReplicaOn(2)
	)
	shrinkStoredISR := setZnode(orders0StatePath, `{"controller_epoch":0,"leader":1,"version":1,"leader_epoch":0,"isr":[1]}`)
	moveStoredReplicas := setZnode("/brokers/topics/orders", `{"version":1,"partitions":{"0":[1,2],"1":[3]}}`)
	reassignInMemory := func(f *fixture) {
		f.UpdateAssignment(orders0, model.ReplicaAssignment{Replicas: []int32{1, 2}, Adding: []int32{2}})
	}

	type value struct {
		row   ID
		label string
		text  string // see formatValue
	}
	tests := []struct {
		name  string
		edits []edit
		want  []value
	}{
		{
			name: "healthy cluster",
			want: []value{
				{Controller, "activeControllerId", "1 = 1"},
				{Controller, "epoch", "1 = 1"},
				{partition, "state", "OnlinePartition"},
				{partition, "reassigning", "no"},
				{partition, "ineligible", "no"},
				{replica1, "leads", "yes = yes"},
				{replica1, "broker", "live"},
				{ordersRow, "replicas", "4 = 4"},   // two for each partition
				{broker1, "leads", "2"},            // clicks-0 and orders-0
				{broker1, "broker epoch", "7 = 7"}, // the czxid of the broker's znode
			},
		},
		{
			name:  "busy controller",
			edits: []edit{makeBusy},
			want:  []value{{Controller, "unclean elections", "0"}},
		},
		{
			name:  "stalled deletion",
			edits: []edit{stallDeletion},
			want: []value{
				{ordersRow, "ineligible", "yes: a replica is offline"},
				{ordersRow, "DeletionSuccessful", "2"}, // the replicas on broker 2
			},
		},
		{
			name:  "failed broker",
			edits: []edit{failBroker1},
			want:  []value{{broker1, "state", "down"}},
		},
		{
			name:  "broker fails in the last step",
			edits: []edit{beginStep, failBroker1},
			want: []value{
				{partition, "leader", "1 → none = none"},
				{Controller, "offlinePartitionCount", "0 → 1"},
			},
		},
		{
			name:  "deletion stalls in the last step",
			edits: []edit{beginStep, stallDeletion},
			want:  []value{{ordersRow, "DeletionSuccessful", "0 → 2"}},
		},

		// Memory and ZooKeeper disagree.
		{
			name:  "different ISR",
			edits: []edit{shrinkStoredISR},
			want: []value{
				{partition, "ISR", "1,2 ≠ 1"},
				{replica2, "in the ISR", "yes ≠ no"},
			},
		},
		{
			name:  "different assignment",
			edits: []edit{moveStoredReplicas},
			want: []value{
				{ordersRow, "partition 1", "2,1 ≠ 3"},
				{ordersRow, "partition 0", notShown}, // only partitions that differ are listed
			},
		},
		{
			name:  "reassignment only in memory",
			edits: []edit{reassignInMemory},
			want: []value{
				{ordersRow, "partition 0", "1,2, adding 2, removing none ≠ 1,2"},
				{partition, "adding", "2 ≠ none"},
			},
		},
		{
			name:  "deletion marker only in ZooKeeper",
			edits: []edit{setZnode("/admin/delete_topics/orders", "")},
			want:  []value{{ordersRow, "to be deleted", "no ≠ yes"}},
		},

		// A missing znode counts as a difference.
		{
			name:  "missing broker znode",
			edits: []edit{deleteZnode("/brokers/ids/1")},
			want: []value{
				{partition, "state", "OnlinePartition"},
				{replica1, "state", "OnlineReplica"},
				{broker1, "broker epoch", "7 ≠ none"},
			},
		},
		{
			name:  "missing controller znode",
			edits: []edit{deleteZnode("/controller")},
			want:  []value{{Controller, "activeControllerId", "1 ≠ none"}},
		},
		{
			name:  "missing epoch znode",
			edits: []edit{deleteZnode("/controller_epoch")},
			want:  []value{{Controller, "epoch", "1 ≠ none"}},
		},
		{
			name:  "missing state znode",
			edits: []edit{deleteZnode(orders0StatePath)},
			want:  []value{{partition, "ISR", "1,2 ≠ none"}},
		},

		// An unreadable znode doesn't count as a difference.
		{
			name:  "unreadable controller znode",
			edits: []edit{denyRead("/controller")},
			want:  []value{{Controller, "activeControllerId", "1 ?"}},
		},
		{
			name:  "unreadable state znode",
			edits: []edit{denyRead(orders0StatePath)},
			want:  []value{{partition, "leader", "1 ?"}},
		},
		{
			name:  "malformed state znode",
			edits: []edit{setZnode(orders0StatePath, `{"leader":"one"}`)},
			want:  []value{{partition, "leader", "1 ?"}},
		},
		{
			name:  "unreadable broker znode",
			edits: []edit{denyRead("/brokers/ids/1")},
			want:  []value{{broker1, "registered", "yes ?"}},
		},
		{
			name:  "unreadable topic znode",
			edits: []edit{denyRead("/brokers/topics/orders")},
			want: []value{
				{partition, "assignment", "1,2 ?"},
				{ordersRow, "partitions", "2 ?"},
			},
		},
		{
			name:  "unreadable deletion markers",
			edits: []edit{denyRead(znode.DeleteTopicsPath)},
			want:  []value{{ordersRow, "to be deleted", "no ?"}},
		},

		// kstate is not the active controller, so it knows less.
		{
			name:  "observed controller",
			edits: []edit{observeOnly},
			want: []value{
				{partition, "leader", "1"},
				{Controller, "epochZkVersion", notShown},
				{Controller, "offlinePartitionCount", notShown},
			},
		},
		{
			name:  "observed deletion",
			edits: []edit{observeOnly, queueDeletion},
			want: []value{
				{partition, "state", "unknown"},
				{ordersRow, "Online", notShown},
				{ordersRow, "deletion started", "unknown"},
			},
		},
		{
			name:  "standby",
			edits: []edit{resign},
			want: []value{
				{Controller, "epoch", notShown},
				{ordersRow, "to be deleted", notShown},
			},
		},
		{
			name:  "logs only",
			edits: []edit{logsOnly},
			want: []value{
				{Controller, "activeControllerId", "unknown"},
				{Controller, "epoch", notShown},
				{broker1, "registered", "unknown"},
				{broker1, "state", "unknown"},
				{ordersRow, "replicas", "unknown"},
				{ordersRow, "to be deleted", "unknown"},
				{partition, "state", "unknown"},
				{partition, "leader", "unknown"},
				{partition, "assignment", "1"}, // the only fact that the logs mention
			},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			for _, want := range tt.want {
				tree := newTree(tt.edits...)
				if got := formatValue(tree.Details(want.row), want.label); got != want.text {
					t.Errorf("%q of %s: got %q, want %q", want.label, want.row, got, want.text)
				}
			}
		})
	}
}
