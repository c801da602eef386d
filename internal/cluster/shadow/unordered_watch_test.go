package shadow

import (
	"math/rand/v2"
	"slices"
	"time"

	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// This file lets the tests in deletion_order_test.go show changes to the tracker late and out of order.

// An unorderedWatch collects updates for the tracker. It adds a removal at once, and any other change
// when it gets around to reading the znode. A znode that is removed before then is never read.
type unorderedWatch struct {
	rig     *testRig
	random  *rand.Rand
	unread  []string // the paths of the znodes that have changed since they were last read
	updates []Update // in the order in which the tracker will get them
}

// startUnorderedWatch replaces the rig's watch with one that reads znodes at random, between the
// controller's steps.
func startUnorderedWatch(rig *testRig, random *rand.Rand) *unorderedWatch {
	w := &unorderedWatch{rig: rig, random: random}
	rig.watchPaused = true
	rig.watch(w)

	stepsPerRead := 1 << random.IntN(9) // on average: 1, 2, 4, ... or 256
	rig.beforeEachStep(func() {
		if len(w.unread) > 0 && oneIn(random, stepsPerRead) {
			w.read(random.IntN(len(w.unread)))
		}
	})
	return w
}

// Notify implements server.Watcher.
func (w *unorderedWatch) Notify(e server.Event) {
	w.unread = slices.DeleteFunc(w.unread, func(path string) bool { return path == e.Path })
	if e.Type == model.NodeDeleted {
		w.updates = append(w.updates, Update{Znode: model.Znode{Path: e.Path, Missing: true}})
	} else {
		w.unread = append(w.unread, e.Path)
	}
}

// read turns w.unread[i] into an update.
func (w *unorderedWatch) read(i int) {
	w.updates = append(w.updates, Update{Znode: w.rig.read(w.unread[i])})
	w.unread = slices.Delete(w.unread, i, i+1)
}

func (w *unorderedWatch) readAll() {
	for len(w.unread) > 0 {
		w.read(0)
	}
}

// deliverAtOnce feeds all updates to the tracker in one batch.
func (w *unorderedWatch) deliverAtOnce() {
	w.readAll()
	w.rig.feed(w.updates...)
}

// deliveryPauses range from one tick of the rig to much longer than the tracker waits for a write.
var deliveryPauses = []time.Duration{
	20 * time.Millisecond, 140 * time.Millisecond, 500 * time.Millisecond, 6 * time.Second, 20 * time.Second,
}

// deliverWithPauses feeds all updates to the tracker, with random pauses, and lets it settle.
func (w *unorderedWatch) deliverWithPauses() {
	w.readAll()
	updatesPerPause := 1 + w.random.IntN(12) // on average
	for _, update := range w.updates {
		w.rig.feed(update)
		if oneIn(w.random, updatesPerPause) {
			w.rig.elapse(pickOne(w.random, deliveryPauses...))
		}
	}
	w.rig.outlastTimeouts()
}

// beforeEachStep makes the rig call f before each of the controller's steps. It uses the hook for pausing
// the controller, but never pauses it.
func (r *testRig) beforeEachStep(f func()) {
	r.pauseControllerIf = func() bool {
		f()
		return false
	}
}

// deleteUnseen runs a topic's whole deletion while the rig's watch reads nothing. It returns the request
// znode as it was before the controller removed it. The watch forgets the request, so the tracker learns
// of it only through deliverLate and deliverRemoval.
func (r *testRig) deleteUnseen(topic string) (request model.Znode) {
	r.watchPaused = true
	r.requestDeletion(topic)
	request = r.read(znode.DeleteTopicPath(topic))
	r.runController()
	r.watchPaused = false

	r.unreadPaths = slices.DeleteFunc(r.unreadPaths, func(path string) bool { return path == request.Path })
	return request
}

// deliverLate gives the tracker a znode that was read earlier.
func (r *testRig) deliverLate(node model.Znode) { r.feed(Update{Znode: node}) }

// deliverRemoval makes the rig's watch notice that a znode is gone, when it next runs.
func (r *testRig) deliverRemoval(path string) { r.Notify(server.Event{Path: path}) }

// oneIn returns true with a probability of 1/n.
func oneIn(random *rand.Rand, n int) bool { return random.IntN(n) == 0 }
