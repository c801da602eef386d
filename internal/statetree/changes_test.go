package statetree

// These tests cover how the tree shows what the last step changed. The cluster and the changes to it
// are defined in fixture_test.go. The changes after beginStep make up the last step.

import (
	"slices"
	"strings"
	"testing"

	"kstate/model"
)

var changeNames = [...]string{Unchanged: "unchanged", Modified: "modified", Added: "added", Removed: "removed"}

func TestChange(t *testing.T) {
	const epochZnode = "/controller_epoch"
	setEpochStat := func(stat model.Stat) change {
		return func(f *fixture) { f.znodes[epochZnode] = model.Znode{Data: []byte("1"), Stat: stat} }
	}
	recreate := setEpochStat(model.Stat{Czxid: 8})
	rewrite := setEpochStat(model.Stat{Czxid: 7, Version: 1})
	forgetZxid := setEpochStat(model.Stat{})
	learnZxid := setEpochStat(model.Stat{Czxid: 7})
	shrinkISR := func(f *fixture) { f.setLeaderAndISR(orders0, 1, []int32{1}) }
	loseBatch := func(f *fixture) { f.frame.Open = &model.OpenRequests{Total: model.NotKept} }

	const offlineGroup = partitionStates + "/OfflinePartition"
	tests := []struct {
		name    string
		changes []change
		row     ID
		want    Change
	}{
		{"no earlier state", []change{failBroker1}, ordersRow + "/0", Unchanged},

		// Znodes.
		{"recreated znode", []change{beginStep, recreate}, epochZnode, Modified},
		{"znode rewritten with the same data", []change{beginStep, rewrite}, epochZnode, Modified},
		{"zxid learned later", []change{forgetZxid, beginStep, learnZxid}, epochZnode, Unchanged},
		{"new znode", []change{beginStep, setZnode("/x", "")}, "/x", Added},

		// Brokers, partitions and replicas.
		{"failed broker", []change{beginStep, failBroker1}, liveBrokers + "/1", Removed},
		{"replica on another broker", []change{beginStep, failBroker1}, ordersRow + "/0/2", Unchanged},
		{"observed deletion", []change{observeOnly, beginStep, queueDeletion}, ordersRow + "/0/1", Modified},
		{"deletion that is only queued", []change{beginStep, queueDeletion}, ordersRow + "/0/1", Unchanged},
		{"partition after resigning", []change{beginStep, resign}, ordersRow + "/0", Removed},

		// Groups of partitions.
		{"new group", []change{beginStep, failBroker1}, offlineGroup, Modified},
		{"partition in a new group", []change{beginStep, failBroker1}, offlineGroup + "/orders-0", Modified},
		{"ISR changes its leader's group", []change{beginStep, shrinkISR}, leadershipInfo + "/1", Modified},
		{"ISR leaves other leaders' groups", []change{beginStep, shrinkISR}, leadershipInfo + "/2", Unchanged},
		{"ISR leaves the partition states", []change{beginStep, shrinkISR}, partitionStates, Unchanged},

		// Queues.
		{"longer queue", []change{beginStep, makeBusy}, eventQueue, Modified},
		{"queue entry", []change{beginStep, makeBusy}, eventQueue + "/0", Unchanged},
		{"batch that was not recorded", []change{beginStep, loseBatch}, requestBatch, Unchanged},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			tree := newTree(tt.changes...)

			if got := tree.Change(tt.row); got != tt.want {
				t.Errorf("Change(%s) = %s, want %s", tt.row, changeNames[got], changeNames[tt.want])
			}
			checkSubtree(t, tree, Root)
		})
	}
}

func TestZnodeHasItsFormerData(t *testing.T) {
	znode := newTree(beginStep, setZnode("/controller_epoch", "2")).Znode("/controller_epoch")

	if got := string(znode.Former.Data); got != "1" {
		t.Errorf(`got former data %q, want "1"`, got)
	}
	if got := string(znode.Data); got != "2" {
		t.Errorf(`got data %q, want "2"`, got)
	}
}

func TestChangeAfterVisitsEachChangeOnce(t *testing.T) {
	f := newFixture(beginStep)
	f.PutPartitionState(model.TP("orders", 1), model.OfflinePartition)
	f.addTopic("b", 1)
	f.putZnode("/brokers.old", "") // as a string, it sorts between /brokers and that znode's children
	tree := f.tree()

	previous := Root
	for _, want := range []ID{allTopics, allTopics + "/b", ordersRow + "/1", "/brokers/topics/b", "/brokers.old", Root} {
		if got := tree.ChangeAfter(previous); got != want {
			t.Fatalf("ChangeAfter(%q) = %q, want %q", previous, got, want)
		}
		previous = want
	}
}

// Tallies summarizes the last step, with one line for each kind of change. In the expected lines,
// each "!" stands for one level of severity.
func TestTallies(t *testing.T) {
	tests := []struct {
		name string
		step change
		want []string
	}{
		{
			name: "no change",
			step: func(*fixture) {},
		},
		{
			name: "broker failure lists the worst first",
			step: failBroker1,
			want: []string{
				"orders-0: OnlinePartition → OfflinePartition!!",
				"orders-0: leader 1 → none!!",
				"broker 1: removed from liveBrokers!",
				"3 partitions: ISR 1,2 → 2!",
				"4 replicas: OnlineReplica → OfflineReplica!",
				"clicks-0: leader 1 → 2",
				"1 znode: deleted /brokers/ids/1",
				"4 znodes: set below /brokers/topics",
			},
		},
		{
			name: "partitions with different values",
			step: func(f *fixture) {
				f.setLeaderAndISR(orders0, 2, []int32{2})
				f.setLeaderAndISR(model.TP("orders", 1), 1, []int32{1})
			},
			want: []string{
				"2 partitions: ISR: brokers 1,2 removed!",
				"2 partitions: leader 1 or 2 → 1 or 2",
				"2 znodes: set below /brokers/topics/orders/partitions",
			},
		},
		{
			name: "only the leader epoch",
			step: func(f *fixture) { f.setLeaderAndISR(orders0, 1, []int32{1, 2}) },
			want: []string{"orders-0: leader epoch 0 → 1", "1 znode: set " + orders0StatePath},
		},
		{
			name: "new topic",
			step: func(f *fixture) { f.addTopic("prod.eu-west-1.orders", 2) },
			want: []string{
				"1 topic: added to allTopics",
				"2 partitions: added to allTopics",
				"4 replicas: added to replicaStates",
				"6 znodes: created /brokers/topics/prod.eu-west-1.orders",
			},
		},
		{
			name: "queue is omitted if anything else changed",
			step: func(f *fixture) {
				f.frame.QueueLen = 1
				f.Epoch = 2
				f.putZnode("/controller_epoch", "2")
			},
			want: []string{"Controller: epoch 1 → 2", "1 znode: set /controller_epoch"},
		},
		{
			name: "only a queue",
			step: func(f *fixture) { f.frame.QueueLen = 1 },
			want: []string{"event queue: 0 → 1"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var got []string
			for _, tally := range newTree(beginStep, tt.step).Tallies() {
				got = append(got, tally.Rows()+": "+formatPhrases(tally.Phrase))
			}

			if !slices.Equal(got, tt.want) {
				t.Errorf("got:\n%s\nwant:\n%s", strings.Join(got, "\n"), strings.Join(tt.want, "\n"))
			}
		})
	}
}

// New must find the changes even if its caller hasn't run Index.
func TestTreeFindsChangesWithoutIndex(t *testing.T) {
	f := newFixture(beginStep, failBroker1)
	frame := f.frozenFrame()

	tree := New(frame, &model.Inspection{Now: MomentOf(frame), Before: f.before})

	if !tree.HasChangesBelow(ordersRow) {
		t.Errorf("HasChangesBelow(%s) = false, want true", ordersRow)
	}
}
