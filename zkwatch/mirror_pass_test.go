package zkwatch

import (
	"slices"
	"strconv"
	"testing"

	"kstate/model"
)

// A pass is one read of a Mirror's whole tree. These tests check the limits that keep a pass from
// using too much memory. They drive a hand-built Mirror, without a server.

func TestInitialReadPausesForSlowReceiver(t *testing.T) {
	mirror := &Mirror{state: copyInitial, bulk: &bulkReader{}, watchdog: &watchdog{}, delivery: newDelivery(nil)}
	mirror.bulk.add(read{path: "/a"})
	for i := range maxWaitingChanges + 1 {
		mirror.delivery.post(Change{Path: "/" + strconv.Itoa(i)})
	}

	pause := mirror.sendReads()

	if pause == 0 {
		t.Error("sendReads returned 0, want a pause")
	}
	if got := mirror.bulk.queued(); got != 1 {
		t.Errorf("got %d queued reads, want the one read still queued", got)
	}
}

// The children in a long listing become reads only as fast as those can be sent.
func TestListedChildrenAreQueuedGradually(t *testing.T) {
	const (
		partitions = 10_000
		znodes     = 2 * partitions // each partition has a state znode
		maxQueued  = minWindowBatches*maxBatchReads + 2
	)
	found := 0
	mirror := &Mirror{
		c:         &Conn{opt: Options{OnFound: func(n int) { found = n }}},
		pass:      1,
		watchMode: recursiveWatches,
		bulk:      &bulkReader{},
		delivery:  newDelivery(nil),
	}
	path := model.TopicPartitionsPath("orders")

	// The parent's Stat already tells how many znodes to expect.
	dataRead := read{path: path}
	mirror.queueDataRead(dataRead)
	mirror.handleRecursiveResult(dataRead, &readResult{seq: 1, stat: model.Stat{NumChildren: partitions}})
	if found != znodes {
		t.Errorf("OnFound: got %d znodes before the listing, want %d", found, znodes)
	}
	mirror.bulk.takeQueued()

	// The listing arrives.
	listing := &readResult{seq: 2}
	for i := range partitions {
		listing.children = append(listing.children, strconv.Itoa(i))
	}
	mirror.handleRecursiveResult(read{path: path, kind: readChildren}, listing)

	// Empty the queue again and again, as if its reads had been sent.
	reads := 0
	for {
		mirror.visitListed()
		queued := len(mirror.bulk.takeQueued())
		if queued == 0 {
			break
		}
		if queued > maxQueued {
			t.Fatalf("got %d queued reads, want at most %d", queued, maxQueued)
		}
		reads += queued
	}
	if reads != znodes {
		t.Errorf("got %d reads in total, want %d", reads, znodes)
	}
	if mirror.listedNames != 0 {
		t.Errorf("got %d unvisited children, want none", mirror.listedNames)
	}
}

// A tree that just fits within the limit on znodes must still fit when it is read again.
func TestSecondPassDoesNotCountZnodesTwice(t *testing.T) {
	children := []string{"x", "y", "z"}
	mirror := &Mirror{
		c:         &Conn{opt: Options{znodeLimit: len(children)}},
		watchMode: recursiveWatches,
		bulk:      &bulkReader{},
	}

	for mirror.pass = 1; mirror.pass <= 2; mirror.pass++ {
		mirror.addListing(read{path: "/a"}, &readResult{children: slices.Clone(children)})
		mirror.visitListed()

		if mirror.endlessErr != nil {
			t.Fatalf("pass %d: got error %v, want none", mirror.pass, mirror.endlessErr)
		}
		if got := mirror.known.count; got != len(children) {
			t.Fatalf("pass %d: got %d known znodes, want %d", mirror.pass, got, len(children))
		}
	}
}
