package zkwatch

import (
	"slices"
	"strconv"
	"testing"

	"kstate/model"
	"kstate/model/znode"
)

// A pass is one read of a Mirror's whole tree. These tests check the limits that keep a pass from
// using too much memory. They drive a hand-built Mirror without a server, by calling the methods that
// take a znode through a pass:
//
//	queueDataRead          queues a read in mirror.bulk
//	sendReads              sends the queued reads
//	handleRecursiveResult  takes in a response: a znode's data, or a listing of its children
//	addListing             keeps a listing's names until they can be visited
//	visitListed            queues reads for some of those names

// newOfflineMirror returns a Mirror at the start of its first pass. It queues its reads in mirror.bulk,
// but nothing sends them, and nobody receives its changes.
func newOfflineMirror(opt Options) *Mirror {
	return &Mirror{
		c:         &Conn{opt: opt},
		state:     copyInitial,
		pass:      1,
		watchMode: recursiveWatches,
		bulk:      &bulkReader{},
		watchdog:  &watchdog{},
		delivery:  newDelivery(nil),
	}
}

// simulateDataRead makes the mirror read a znode, and gives it the server's first response.
func simulateDataRead(mirror *Mirror, path string, stat model.Stat) {
	request := read{path: path}
	mirror.queueDataRead(request)
	mirror.handleRecursiveResult(request, &readResult{seq: 1, stat: stat})
}

// simulateListing gives the mirror the server's second response, which lists the children 0 to n-1.
func simulateListing(mirror *Mirror, path string, n int) {
	listing := &readResult{seq: 2}
	for i := range n {
		listing.children = append(listing.children, strconv.Itoa(i))
	}
	mirror.handleRecursiveResult(read{path: path, kind: readChildren}, listing)
}

// simulateSending empties the mirror's queue of reads, as if they had been sent, and returns their number.
func simulateSending(mirror *Mirror) int { return len(mirror.bulk.takeQueued()) }

// The first pass sends no reads while too many changes wait for the receiver.
func TestInitialReadPausesForSlowReceiver(t *testing.T) {
	mirror := newOfflineMirror(Options{})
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
		partitions         = 10_000
		znodesPerPartition = 2 // the partition's own, and its state
		znodes             = partitions * znodesPerPartition

		// The mirror stops once it has queued as many reads as can be in flight. The last partition may
		// overshoot that.
		maxInFlight = minWindowBatches * maxBatchReads
		maxQueued   = maxInFlight + znodesPerPartition
	)
	mirror := newOfflineMirror(Options{})
	path := znode.TopicPartitionsPath("orders")

	// The parent's Stat already tells how many znodes to expect.
	simulateDataRead(mirror, path, model.Stat{NumChildren: partitions})
	if mirror.expectedZnodes != znodes {
		t.Errorf("expected %d znodes before the listing, want %d", mirror.expectedZnodes, znodes)
	}

	simulateSending(mirror)
	simulateListing(mirror, path, partitions)

	// Alternate between queuing and sending reads, until the listing yields no more.
	reads := 0
	for {
		mirror.visitListed()
		queued := simulateSending(mirror)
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
	mirror := newOfflineMirror(Options{znodeLimit: len(children)})

	for range 2 {
		// The mirror lists /a, and queues a read of each child.
		mirror.addListing(read{path: "/a"}, &readResult{children: slices.Clone(children)})
		mirror.visitListed()

		if err := mirror.endlessErr; err != nil {
			t.Fatalf("pass %d: the tree exceeds the limit: %v", mirror.pass, err)
		}
		if got := mirror.known.count; got != len(children) {
			t.Fatalf("pass %d: got %d known znodes, want %d", mirror.pass, got, len(children))
		}

		mirror.pass++ // start over, as after a lost connection
	}
}
