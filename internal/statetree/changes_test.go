package statetree

// These tests cover how the tree shows what the controller's last step changed. A tree is built by
// applying edits to a healthy cluster, and the edits after beginStep make up the last step.
//
// The cluster (see fixture_test.go) has brokers 1 and 2, and the topics clicks and orders with two
// partitions each. Every partition is on both brokers, and broker 1 leads partition 0 of each topic.
// When broker 1 fails, orders-0 goes offline, and broker 2 leads the rest.

import (
	"slices"
	"strings"
	"testing"

	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
)

var changeNames = [...]string{Unchanged: "unchanged", Modified: "modified", Added: "added", Removed: "removed"}

type rowChangeCase struct {
	name  string
	edits []edit
	row   ID
	want  Change
}

func runRowChangeCases(t *testing.T, tests []rowChangeCase) {
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			tree := newTree(tt.edits...)

			if got := tree.Change(tt.row); got != tt.want {
				t.Errorf("Change(%s) = %s, want %s", tt.row, changeNames[got], changeNames[tt.want])
			}
			checkTreeIsConsistent(t, tree, Root)
		})
	}
}

func TestChangeOfZnode(t *testing.T) {
	// These edits replace the znode's stat, and leave its data as it is.
	const epochZnode = "/controller_epoch"
	setStat := func(stat model.Stat) edit {
		return func(f *fixture) { f.znodes[epochZnode] = model.Znode{Data: []byte("1"), Stat: stat} }
	}
	recreate := setStat(model.Stat{Czxid: fixtureCzxid + 1})
	rewrite := setStat(model.Stat{Czxid: fixtureCzxid, Version: 1})
	forgetZxid := setStat(model.Stat{})
	learnZxid := setStat(model.Stat{Czxid: fixtureCzxid})

	runRowChangeCases(t, []rowChangeCase{
		{"recreated", []edit{beginStep, recreate}, epochZnode, Modified},
		{"rewritten with the same data", []edit{beginStep, rewrite}, epochZnode, Modified},
		{"zxid learned later", []edit{forgetZxid, beginStep, learnZxid}, epochZnode, Unchanged},
		{"new", []edit{beginStep, setZnode("/x", "")}, "/x", Added},
	})
}

func TestChange(t *testing.T) {
	runRowChangeCases(t, []rowChangeCase{
		{"no earlier state to compare with", []edit{failBroker1}, partitionRow("orders", 0), Unchanged},
		{"failed broker", []edit{beginStep, failBroker1}, brokerRow(1), Removed},
		{"replica on another broker", []edit{beginStep, failBroker1}, orders0ReplicaOn(2), Unchanged},
		{"partition after resigning", []edit{beginStep, resign}, partitionRow("orders", 0), Removed},

		// Queuing a deletion doesn't touch the replicas. But if kstate only observes the controller, it
		// can't see the deletion's progress, so their states become unknown.
		{"queued deletion", []edit{beginStep, queueDeletion}, orders0ReplicaOn(1), Unchanged},
		{"observed deletion", []edit{observeOnly, beginStep, queueDeletion}, orders0ReplicaOn(1), Modified},
	})
}

// The tree also groups the partitions by state and by leader.
func TestChangeOfGroup(t *testing.T) {
	shrinkISR := func(f *fixture) { f.setLeaderAndISR(orders0, 1, []int32{1}) } // broker 1 stays the leader

	runRowChangeCases(t, []rowChangeCase{
		// A group that isn't listed counts as empty, so its first member modifies it rather than adds it.
		{"group gains its first member", []edit{beginStep, failBroker1}, offlinePartitions, Modified},
		{"member shows its partition's change", []edit{beginStep, failBroker1}, offlinePartitions + "/orders-0", Modified},

		{"ISR changes its leader's group", []edit{beginStep, shrinkISR}, partitionsLedBy(1), Modified},
		{"ISR doesn't affect other leaders", []edit{beginStep, shrinkISR}, partitionsLedBy(2), Unchanged},
		{"ISR doesn't affect the partition states", []edit{beginStep, shrinkISR}, partitionStates, Unchanged},
	})
}

// Here, makeBusy fills the event queue, which was empty.
func TestChangeOfQueue(t *testing.T) {
	loseBatch := func(f *fixture) { f.frame.Open = &model.OpenRequests{Total: history.NotKept} }

	runRowChangeCases(t, []rowChangeCase{
		{"longer queue", []edit{beginStep, makeBusy}, eventQueue, Modified},
		{"entries are never compared", []edit{beginStep, makeBusy}, entryOf(eventQueue, 0), Unchanged},
		{"batch that was not recorded", []edit{beginStep, loseBatch}, requestBatch, Unchanged},
	})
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

// ChangeAfter jumps from one changed row to the next, in the order of the tree.
func TestChangeAfterVisitsEachChangeOnce(t *testing.T) {
	f := newFixture(beginStep)
	f.PutPartitionState(model.TP("orders", 1), model.OfflinePartition)
	f.addTopic("b", 1)
	f.putZnode("/brokers.old", "") // as a string, it sorts between /brokers and that znode's children
	tree := f.tree()

	wantOrder := []ID{
		allTopics,
		topicRow("b"),
		partitionRow("orders", 1),
		"/brokers/topics/b",
		"/brokers.old",
		noRow,
	}
	previous := Root
	for _, want := range wantOrder {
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
		step edit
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
				"2 partitions: ISR: brokers 1 and 2 removed!",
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
	shown := f.frozenFrame()

	tree := New(shown, &frame.Inspection{Now: MomentOf(shown), Before: f.before})

	if !tree.HasChangesBelow(ordersRow) {
		t.Errorf("HasChangesBelow(%s) = false, want true", ordersRow)
	}
}
