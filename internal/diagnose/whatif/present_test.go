package whatif

import (
	"fmt"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
)

// These tests copy the current controller of each saved cluster in reportsDir. Those clusters reproduce known
// problems, such as stuck deletions and offline partitions.

// The copied controller must remember what the znodes show, and must change none of them.
func TestAdoptedControllerMatchesSnapshot(t *testing.T) {
	files, _ := filepath.Glob(reportsDir + "*.json")
	var ran, adopted int
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			ran++
			snap := loadTreeFile(t, file)
			c, err := Adopt(snap, state.ClusterOf(snap))
			if err != nil {
				t.Logf("no controller to copy: %v", err)
				return
			}
			defer c.Close()
			adopted++

			checkSamePartitions(t, c.engine.View(), state.ClusterOf(snap).View())
			if changes := c.changedZnodes(); len(changes.Created)+len(changes.Deleted)+len(changes.Changed) > 0 {
				t.Errorf("got the znode changes %+v, want none", changes)
			}
		})
	}

	if ran < len(files) {
		return // -run has selected only some files
	}
	if adopted < 38 {
		t.Errorf("copied %d of %d controllers, want at least 38", adopted, len(files))
	}
}

// checkSamePartitions compares the partitions' states, leaders and ISRs, except in topics that are being deleted.
func checkSamePartitions(t *testing.T, gotView, wantView *model.View) {
	t.Helper()
	for topic := range wantView.Topics() {
		if wantView.IsQueued(topic.Name) {
			continue
		}
		for n, want := range topic.Partitions() {
			tp := model.TP(topic.Name, n)
			got := gotView.Partition(tp)
			if got.State != want.State {
				t.Errorf("%s: got %v, want %v", tp, got.State, want.State)
			}
			if !equalLeaderAndISR(got.Leadership, want.Leadership) {
				t.Errorf("%s: got %v, want %v", tp, got.Leadership, want.Leadership)
			}
		}
	}
}

func equalLeaderAndISR(a, b *model.LeaderIsrAndControllerEpoch) bool {
	if a == nil || b == nil {
		return a == b
	}
	return reflect.DeepEqual(a.LeaderAndIsr, b.LeaderAndIsr)
}

// The expected outcomes were worked out by hand.
func TestChangePredictsWhatHelpsReportedClusters(t *testing.T) {
	tests := []struct {
		name   string
		report string
		steps  []finding.Change
		want   string // empty if nothing changes
	}{
		{
			name:   "deletion ends when the dead replica returns",
			report: "01-delete-dead-replica-after-failover",
			steps:  []finding.Change{brokerUp(3)},
			want:   "gone [orders]",
		},
		{
			name:   "deletion keeps waiting for a replica that has not caught up",
			report: "06-delete-during-reassignment-live-target",
		},
		{
			name:   "deletion needs more than one of its brokers",
			report: "15-delete-topic-on-unknown-brokers",
			steps:  []finding.Change{brokerUp(11)},
		},
		{
			name:   "deletion ends when all its brokers start",
			report: "15-delete-topic-on-unknown-brokers",
			steps:  []finding.Change{brokerUp(11), brokerUp(12), brokerUp(13), brokerUp(14), brokerUp(15)},
			want:   "gone [replicaserror]",
		},
		{
			name:   "broker returns with its old ID",
			report: "19-auto-broker-id-changed",
			steps:  []finding.Change{brokerUp(1001)},
			want:   "online [__consumer_offsets-0 __consumer_offsets-1 __consumer_offsets-2 __consumer_offsets-3 ingest-metrics-0]",
		},
		{
			name:   "last in-sync replica returns",
			report: "20-isr-only-member-dead",
			steps:  []finding.Change{brokerUp(2)},
			want:   "online [payments-0 payments-2]",
		},
		{
			name:   "failover retries the elections",
			report: "20-isr-only-member-dead",
			steps:  []finding.Change{controllerFailover},
			want:   "online [payments-2]",
		},
		{
			name:   "another broker's death retries the elections",
			report: "20-isr-only-member-dead",
			steps:  []finding.Change{brokerDown(3)},
			want:   "offline [payments-1] online [payments-2]",
		},
		{
			name:   "in-sync replica returns before an unclean election",
			report: "21-unclean-enabled-on-topic",
			steps:  []finding.Change{brokerUp(2)},
			want:   "online [events-0 safe-0]",
		},
		{
			name:   "failover causes an unclean election",
			report: "21-unclean-enabled-on-topic",
			steps:  []finding.Change{controllerFailover},
			want:   "online [events-0] lost [events-0]",
		},
		{
			name:   "target of a reassignment returns without harm",
			report: "69-reassignment-target-dead",
			steps:  []finding.Change{brokerUp(4)},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			before := mustAdopt(t, loadTreeFile(t, reportsDir+tt.report+".json"))
			after := before.Fork()
			defer after.Close()

			mustChange(t, after, tt.steps...)

			if got := summarize(Compare(before, after)); got != tt.want {
				t.Errorf("got %q, want %q", got, tt.want)
			}

			untouched := before.Fork()
			defer untouched.Close()
			if got := summarize(Compare(before, untouched)); got != "" {
				t.Errorf("without any step: got %q, want no change", got)
			}
		})
	}
}

// summarize lists the main changes in d, as in "online [t-0] lost [t-0]".
func summarize(d *Difference) string {
	var parts []string
	add := func(label string, names []string) {
		if len(names) > 0 {
			parts = append(parts, fmt.Sprintf("%s %v", label, names))
		}
	}
	add("offline", Names(d.Offline))
	add("online", Names(d.Online))
	add("refusing", Names(d.Refusing))
	add("lost", Names(d.Lost))
	add("gone", d.Gone)
	if d.NoController != nil {
		parts = append(parts, "no controller: "+d.NoController.Error())
	}
	return strings.Join(parts, " ")
}
