package statetree

import (
	"slices"
	"strings"
	"testing"

	"kstate/model"
)

var changeNames = [...]string{Unchanged: "unchanged", Modified: "modified", Added: "added", Removed: "removed"}

func TestChange(t *testing.T) {
	restat := func(stat model.Stat) change {
		return func(w *world) { w.znodes["/controller_epoch"] = model.Znode{Data: []byte("1"), Stat: stat} }
	}
	shrinkISR := func(w *world) { w.lead(orders0, 1, 1) }
	loseBatch := func(w *world) { w.frame.Open = &model.OpenRequests{Total: model.NotKept} }
	for _, c := range []struct {
		name    string
		changes []change
		row     ID
		want    Change
	}{
		{"nothing to compare", []change{outage}, orders + "/0", Unchanged},
		{"a recreated znode", []change{step, restat(model.Stat{Czxid: 8})}, "/controller_epoch", Modified},
		{"the same data again", []change{step, restat(model.Stat{Czxid: 7, Version: 1})}, "/controller_epoch", Modified},
		{"a zxid that is learned later", []change{restat(model.Stat{}), step, restat(model.Stat{Czxid: 7})}, "/controller_epoch", Unchanged},
		{"a new znode", []change{step, put("/x", "")}, "/x", Added},
		{"a dead broker", []change{step, outage}, liveBrokers + "/1", Removed},
		{"a replica on another broker", []change{step, outage}, orders + "/0/2", Unchanged},
		{"an observed deletion", []change{observed, step, queued}, orders + "/0/1", Modified},
		{"a deletion that is only queued", []change{step, queued}, orders + "/0/1", Unchanged},
		{"a new group", []change{step, outage}, partitionStates + "/OfflinePartition", Modified},
		{"an alias", []change{step, outage}, partitionStates + "/OfflinePartition/orders-0", Modified},
		{"an ISR", []change{step, shrinkISR}, leadershipInfo + "/1", Modified},
		{"an ISR of another leader", []change{step, shrinkISR}, leadershipInfo + "/2", Unchanged},
		{"an ISR is no state", []change{step, shrinkISR}, partitionStates, Unchanged},
		{"a resignation", []change{step, onStandby}, orders + "/0", Removed},
		{"a longer queue", []change{step, busy}, eventQueue, Modified},
		{"its entry", []change{step, busy}, eventQueue + "/0", Unchanged},
		{"a batch that was not kept", []change{step, loseBatch}, requestBatch, Unchanged},
	} {
		t.Run(c.name, func(t *testing.T) {
			tree := newWorld().after(c.changes...).tree()
			if got := tree.Change(c.row); got != c.want {
				t.Errorf("%s is %s, want %s", c.row, changeNames[got], changeNames[c.want])
			}
			checkRows(t, tree, Root)
		})
	}
}

func TestZnodeHasItsFormerData(t *testing.T) {
	z := newWorld().after(step, put("/controller_epoch", "2")).tree().Znode("/controller_epoch")
	if string(z.Former.Data) != "1" || string(z.Data) != "2" {
		t.Errorf("it went from %q to %q", z.Former.Data, z.Data)
	}
}

func TestChangeAfterVisitsEachChangeOnce(t *testing.T) {
	w := newWorld().after(step)
	w.PutPartitionState(model.TP("orders", 1), model.OfflinePartition)
	w.addTopic("b", 1)
	w.put("/brokers.old", "")
	tree := w.tree()
	want := []ID{allTopics, allTopics + "/b", orders + "/1", "/brokers/topics/b", "/brokers.old", Root}
	at := Root
	for _, next := range want {
		at = tree.ChangeAfter(at)
		if at != next {
			t.Fatalf("at %q, want %q", at, next)
		}
	}
}

func TestTallies(t *testing.T) {
	for name, c := range map[string]struct {
		change change
		want   []string
	}{
		"nothing": {step, nil},
		"an outage, the worst first": {outage, []string{
			"orders-0: OnlinePartition → OfflinePartition!!",
			"orders-0: leader 1 → none!!",
			"broker 1: removed from liveBrokers!",
			"3 partitions: ISR 1,2 → 2!",
			"4 replicas: OnlineReplica → OfflineReplica!",
			"clicks-0: leader 1 → 2",
			"1 znode: deleted /brokers/ids/1",
			"4 znodes: set below /brokers/topics",
		}},
		"different values": {func(w *world) {
			w.lead(orders0, 2, 2)
			w.lead(model.TP("orders", 1), 1, 1)
		}, []string{
			"2 partitions: ISR: brokers 1,2 removed!",
			"2 partitions: leader 1 or 2 → 1 or 2",
			"2 znodes: set below /brokers/topics/orders/partitions",
		}},
		"only an epoch": {func(w *world) { w.lead(orders0, 1, 1, 2) }, []string{
			"orders-0: leader epoch 0 → 1",
			"1 znode: set " + statePath,
		}},
		"a new topic": {func(w *world) { w.addTopic("prod.eu-west-1.orders", 2) }, []string{
			"1 topic: added to allTopics",
			"2 partitions: added to allTopics",
			"4 replicas: added to replicaStates",
			"6 znodes: created /brokers/topics/prod.eu-west-1.orders",
		}},
		"queues give way to other changes": {func(w *world) {
			w.frame.QueueLen = 1
			w.Epoch = 2
			w.put("/controller_epoch", "2")
		}, []string{"Controller: epoch 1 → 2", "1 znode: set /controller_epoch"}},
		"only a queue": {func(w *world) { w.frame.QueueLen = 1 }, []string{"event queue: 0 → 1"}},
	} {
		var got []string
		for _, x := range newWorld().after(step, c.change).tree().Tallies() {
			got = append(got, x.Rows()+": "+textOfPhrases(x.Phrase))
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s:\n%s", name, strings.Join(got, "\n"))
		}
	}
}

func TestInspectionWithoutAnIndexIsCompared(t *testing.T) {
	w := newWorld().after(step, outage)
	f := w.frozen()
	if !New(f, &model.Inspection{Now: MomentOf(f), Before: w.before}).HasChangesBelow(orders) {
		t.Error("no change is marked")
	}
}
