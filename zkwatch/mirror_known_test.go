package zkwatch

import (
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"kstate/internal/testkit/cost"
	"kstate/model"
)

func TestKnownZnodesAreAMap(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	parts := []string{"/", "/a", "0", "1", "9", "/state"}
	var known knownZnodes
	want := map[string]seen{}
	for i := range 5000 {
		path := ""
		for range 1 + r.IntN(4) {
			path += parts[r.IntN(len(parts))]
		}
		if got := known.get(path); got != want[path] || known.count != len(want) {
			t.Fatalf("%s: %+v of %d, want %+v of %d", path, got, known.count, want[path], len(want))
		}
		if want[path] = (seen{seq: uint64(r.IntN(2) * i)}); want[path].seq == 0 {
			delete(want, path)
		}
		known.put(path, want[path])
	}
	all := known.paths(func(seen) bool { return true })
	if slices.Sort(all); !slices.Equal(all, slices.Sorted(maps.Keys(want))) {
		t.Errorf("%q", all)
	}
	for _, path := range all {
		known.put(path, seen{})
	}
	if len(known.groups) != 0 {
		t.Errorf("left: %v", known.groups)
	}
}

func TestWhatAMirrorKeepsOfAPartition(t *testing.T) {
	var paths []string
	for n := range int32(10_000) {
		paths = append(paths, model.TopicPartitionPath(model.TP("orders", n)), model.TopicPartitionStatePath(model.TP("orders", n)))
	}
	var known knownZnodes
	_, bytes := cost.Allocations(func() {
		for _, path := range paths {
			known.put(path, seen{present: true})
		}
	})
	if each := bytes / len(paths); each > 90 {
		t.Errorf("%d bytes for each znode", each)
	}
}

func TestTheFirstCopyWaitsForItsReceiver(t *testing.T) {
	m := &Mirror{first: true, bulk: &bulk{}, patience: &watchdog{}, out: newDelivery(nil)}
	m.bulk.add(read{path: "/a"})
	for i := range mostWaiting + 1 {
		m.out.post(Change{Path: "/" + strconv.Itoa(i)})
	}
	if wait := m.pump(); wait == 0 || m.bulk.queued() != 1 {
		t.Errorf("it waits for %v, with %d reads queued", wait, m.bulk.queued())
	}
}

func TestOnlyTheNewestChangeOfANewZnodeIsDelivered(t *testing.T) {
	d := newDelivery(nil)
	d.add(Change{Path: "/a", Zxid: 1}, true)
	d.add(Change{Path: "/b", Zxid: 2}, true)
	d.post(Change{Path: "/a", Zxid: 3, Deleted: true})
	d.add(Change{Path: "/a", Zxid: 4}, true)
	if got := d.take(); len(got) != 2 || got[0].Zxid != 2 || got[1].Zxid != 4 {
		t.Errorf("%+v", got)
	}
}
