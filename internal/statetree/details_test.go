package statetree

// A row's Details compare its in-memory values with those in ZooKeeper. The cluster and the changes
// to it, such as failBroker1, are defined in fixture_test.go.

import (
	"slices"
	"strings"
	"testing"

	"kstate/model"
)

// formatValue returns the value with the given label in one of these forms, or "" if there is none:
//
//	1            the in-memory value, which has no counterpart in ZooKeeper
//	1 = 1        ZooKeeper has the same value
//	1 ≠ 2        ZooKeeper has a different value
//	1 ?          the value in ZooKeeper is unknown
//	1 → 2 = 2    the last step changed the in-memory value
func formatValue(details Details, label string) string {
	i := slices.IndexFunc(details.Values, func(v Value) bool { return strings.TrimSpace(v.Label()) == label })
	if i < 0 {
		return ""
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
	const (
		broker1   = liveBrokers + "/1"
		partition = ordersRow + "/0"
		replica1  = partition + "/1"
		replica2  = partition + "/2"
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
		name    string
		changes []change
		want    []value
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
				{ordersRow, "replicas", "4 = 4"},
				{broker1, "leads", "2"},
				{broker1, "broker epoch", "7 = 7"},
			},
		},
		{
			name:    "busy controller",
			changes: []change{makeBusy},
			want:    []value{{Controller, "unclean elections", "0"}},
		},
		{
			name:    "stalled deletion",
			changes: []change{stallDeletion},
			want: []value{
				{ordersRow, "ineligible", "yes: a replica is offline"},
				{ordersRow, "DeletionSuccessful", "2"},
			},
		},
		{
			name:    "failed broker",
			changes: []change{failBroker1},
			want:    []value{{broker1, "state", "down"}},
		},
		{
			name:    "broker fails in the last step",
			changes: []change{beginStep, failBroker1},
			want: []value{
				{partition, "leader", "1 → none = none"},
				{Controller, "offlinePartitionCount", "0 → 1"},
			},
		},
		{
			name:    "deletion stalls in the last step",
			changes: []change{beginStep, stallDeletion},
			want:    []value{{ordersRow, "DeletionSuccessful", "0 → 2"}},
		},

		// Memory and ZooKeeper disagree.
		{
			name:    "different ISR",
			changes: []change{shrinkStoredISR},
			want: []value{
				{partition, "ISR", "1,2 ≠ 1"},
				{replica2, "in the ISR", "yes ≠ no"},
			},
		},
		{
			name:    "different assignment",
			changes: []change{moveStoredReplicas},
			want: []value{
				{ordersRow, "partition 1", "2,1 ≠ 3"},
				{ordersRow, "partition 0", ""},
			},
		},
		{
			name:    "reassignment only in memory",
			changes: []change{reassignInMemory},
			want: []value{
				{ordersRow, "partition 0", "1,2, adding 2, removing none ≠ 1,2"},
				{partition, "adding", "2 ≠ none"},
			},
		},
		{
			name:    "deletion marker only in ZooKeeper",
			changes: []change{setZnode("/admin/delete_topics/orders", "")},
			want:    []value{{ordersRow, "to be deleted", "no ≠ yes"}},
		},

		// A missing znode counts as a difference.
		{
			name:    "missing broker znode",
			changes: []change{deleteZnode("/brokers/ids/1")},
			want: []value{
				{partition, "state", "OnlinePartition"},
				{replica1, "state", "OnlineReplica"},
				{broker1, "broker epoch", "7 ≠ none"},
			},
		},
		{
			name:    "missing controller znode",
			changes: []change{deleteZnode("/controller")},
			want:    []value{{Controller, "activeControllerId", "1 ≠ none"}},
		},
		{
			name:    "missing epoch znode",
			changes: []change{deleteZnode("/controller_epoch")},
			want:    []value{{Controller, "epoch", "1 ≠ none"}},
		},
		{
			name:    "missing state znode",
			changes: []change{deleteZnode(orders0StatePath)},
			want:    []value{{partition, "ISR", "1,2 ≠ none"}},
		},

		// An unreadable znode doesn't count as a difference.
		{
			name:    "unreadable controller znode",
			changes: []change{denyRead("/controller")},
			want:    []value{{Controller, "activeControllerId", "1 ?"}},
		},
		{
			name:    "unreadable state znode",
			changes: []change{denyRead(orders0StatePath)},
			want:    []value{{partition, "leader", "1 ?"}},
		},
		{
			name:    "malformed state znode",
			changes: []change{setZnode(orders0StatePath, `{"leader":"one"}`)},
			want:    []value{{partition, "leader", "1 ?"}},
		},
		{
			name:    "unreadable broker znode",
			changes: []change{denyRead("/brokers/ids/1")},
			want:    []value{{broker1, "registered", "yes ?"}},
		},
		{
			name:    "unreadable topic znode",
			changes: []change{denyRead("/brokers/topics/orders")},
			want: []value{
				{partition, "assignment", "1,2 ?"},
				{ordersRow, "partitions", "2 ?"},
			},
		},
		{
			name:    "unreadable deletion markers",
			changes: []change{denyRead(model.DeleteTopicsPath)},
			want:    []value{{ordersRow, "to be deleted", "no ?"}},
		},

		// kstate is not the active controller, so it knows less.
		{
			name:    "observed controller",
			changes: []change{observeOnly},
			want: []value{
				{partition, "leader", "1"},
				{Controller, "epochZkVersion", ""},
				{Controller, "offlinePartitionCount", ""},
			},
		},
		{
			name:    "observed deletion",
			changes: []change{observeOnly, queueDeletion},
			want: []value{
				{partition, "state", "unknown"},
				{ordersRow, "Online", ""},
				{ordersRow, "deletion started", "unknown"},
			},
		},
		{
			name:    "standby",
			changes: []change{resign},
			want: []value{
				{Controller, "epoch", ""},
				{ordersRow, "to be deleted", ""},
			},
		},
		{
			name:    "logs only",
			changes: []change{logsOnly},
			want: []value{
				{Controller, "activeControllerId", "unknown"},
				{Controller, "epoch", ""},
				{broker1, "registered", "unknown"},
				{broker1, "state", "unknown"},
				{ordersRow, "replicas", "unknown"},
				{ordersRow, "to be deleted", "unknown"},
				{partition, "state", "unknown"},
				{partition, "leader", "unknown"},
				{partition, "assignment", "1"},
			},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			for _, want := range tt.want {
				tree := newTree(tt.changes...)
				if got := formatValue(tree.Details(want.row), want.label); got != want.text {
					t.Errorf("%q of %s: got %q, want %q", want.label, want.row, got, want.text)
				}
			}
		})
	}
}

func TestDetailsNotesAndErrors(t *testing.T) {
	runStartup := func(f *fixture) { f.frame.Event = &model.QueuedEvent{Event: &model.Startup{}} }
	removeTopic := func(f *fixture) { f.RemoveTopic("orders") }
	breakBroker := setZnode("/brokers/ids/1", `{"version":1,"host":"a","port":1}`)

	tests := []struct {
		name       string
		changes    []change
		row        ID
		wantSuffix string // of the last note or error; empty if there should be none
	}{
		{"healthy topic", nil, ordersRow, ""},
		{"unrecorded watches", nil, watches, "it was not recorded for this moment."},
		{"empty queue", nil, eventQueue, "eventManager.queue."},
		{"long queue", []change{makeBusy}, eventQueue, "Showing the first 2 of 5."},
		{"running event", []change{runStartup}, eventQueue, "Running: Startup"},
		{"config entry", []change{makeBusy}, config + "/0", "delete.topic.enable  true"},
		{"removed topic", []change{removeTopic}, ordersRow, "controller's memory, as they do in Kafka."},

		{"observed queue", []change{observeOnly}, eventQueue, "only the real controller knows this."},
		{"observed deletion", []change{observeOnly, queueDeletion}, ordersRow, "kstate didn't see this deletion's steps."},
		{"malformed broker", []change{observeOnly, breakBroker}, liveBrokers + "/1", "jmx_port is missing (missing_field)"},

		{"brokers from logs", []change{logsOnly}, liveBrokers, "the records mention no members."},
		{"topic from logs", []change{logsOnly}, ordersRow, "mentioned so far."},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			details := newTree(tt.changes...).Details(tt.row)

			got := strings.Join(slices.Concat(details.Notes, details.Errors), " ")
			if tt.wantSuffix == "" && got != "" {
				t.Errorf("%s: got %q, want no notes or errors", tt.row, got)
			}
			if !strings.HasSuffix(got, tt.wantSuffix) {
				t.Errorf("%s: got %q, want it to end in %q", tt.row, got, tt.wantSuffix)
			}
		})
	}
}

// The dashboard's lists show details too, from a tree that has no Inspection. They must agree with
// the Inspect view about whether a topic is to be deleted.
func TestDetailsAreSameWithoutInspection(t *testing.T) {
	tests := []struct {
		name    string
		markers change
		want    string
	}{
		{"no deletion markers", setZnode(model.DeleteTopicsPath, ""), "no"},
		{"unreadable deletion markers", denyRead(model.DeleteTopicsPath), "unknown"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			f := newFixture(observeOnly, tt.markers)

			// A list's frame has plain model.Znodes, in which secrets aren't masked.
			present := f.frozenFrame()
			present.Znodes = struct{ model.Znodes }{f.znodes}

			// A frame of the past gets its znodes from the history.
			history := model.NewHistory(1 << 20)
			history.Append(model.Record{Step: &model.Call{}, Before: MomentOf(present)})
			past := &model.Frame{Mode: model.ObserveMode, View: present.View, Past: &model.Past{}, History: history.Snapshot()}

			trees := map[string]*Tree{
				"Inspect view":     f.tree(),
				"list":             New(present, nil),
				"list of the past": New(past, nil),
			}
			for name, tree := range trees {
				if got := formatValue(tree.Details(ordersRow+"/0"), "to be deleted"); got != tt.want {
					t.Errorf("%s: got %q, want %q", name, got, tt.want)
				}
			}
			if trees["list"].IsKnown(ZooKeeper) {
				t.Error("the list's tree shows znodes that aren't masked")
			}
		})
	}
}
