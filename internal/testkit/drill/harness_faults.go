package drill

import (
	"fmt"
	"maps"
	"slices"

	"kstate/model"
)

// start undoes whatever keeps these brokers from being registered.
func (w *harness) start(ids ...int32) {
	for _, id := range ids {
		w.cluster.allowSession(id)
		if w.paused[id] {
			w.cluster.setPaused(id, false)
		}
		if !w.cluster.isRunning(id) {
			w.cluster.start(id)
		}
		delete(w.paused, id)
		delete(w.diskless, id)
	}
	for _, id := range ids {
		waitUntil(w.t, fmt.Sprintf("broker %d is registered and answers", id), func() bool {
			_, err := fetchMetadata(w.cluster.address(id))
			return err == nil && w.isRegistered(id)
		})
	}
}

// kill ends all processes before any session, so that none of them sees another go.
func (w *harness) kill(ids ...int32) {
	for _, id := range ids {
		if w.cluster.isRunning(id) {
			w.cluster.kill(id)
		}
		delete(w.paused, id)
	}
	for _, id := range ids {
		w.endSession(id)
	}
}

// stop uses force on a broker that hangs or has no registration.
func (w *harness) stop(id int32) {
	if w.isResponsive(id) && w.isRegistered(id) {
		w.cluster.stop(id)
	}
	w.kill(id)
}

func (w *harness) killController() {
	id := w.readState().controller
	w.cluster.withoutController(func() {
		if w.isBroker(id) {
			w.kill(id)
		}
	})
}

func (w *harness) blackout(back []int32) {
	w.cluster.withoutController(func() {
		w.kill(w.brokers...)
		w.start(back...)
	})
}

func (w *harness) hang(id int32) {
	if w.isResponsive(id) {
		w.disturbed.add(id)
		w.paused.add(id)
		w.cluster.setPaused(id, true)
	}
}

func (w *harness) endSession(id int32) {
	w.disturbed.add(id)
	w.cluster.endSession(id)
}

func (w *harness) cutLink(l link) {
	w.cuts.add(l)
	w.cluster.setCut(l, true)
}

// cutBetween cuts the way from the first of two brokers to the second.
func (w *harness) cutBetween(ends []int32, kinds ...traffic) {
	w.disturbed.add(ends...)
	for _, kind := range kinds {
		w.cutLink(link{ends[0], ends[1], kind})
	}
}

func (w *harness) cutFromController(id int32) {
	w.disturbed.add(id)
	for _, from := range model.Without(append([]int32{w.readState().controller}, w.brokers...), []int32{id, noBroker}) {
		w.cutLink(link{from, id, controllerTraffic})
	}
}

// repairLinks repairs the links between these brokers. Of a single one, it repairs all, and its way to ZooKeeper.
func (w *harness) repairLinks(ids ...int32) {
	single := len(ids) == 1
	for l := range w.cuts {
		from, to := slices.Contains(ids, l.from), slices.Contains(ids, l.to)
		if from && to || single && (from || to) {
			w.cluster.setCut(l, false)
			delete(w.cuts, l)
		}
	}
	if single && w.isBroker(ids[0]) && w.isResponsive(ids[0]) {
		w.start(ids[0])
	}
}

func (w *harness) loseDisk(id int32) {
	w.kill(id)
	w.repairDir(id)
	for dir := range w.cluster.logsByDir(id) {
		w.eraseDir(id, dir)
	}
	w.diskless.add(id)
	w.everWiped.add(id)
}

func (w *harness) eraseDir(id int32, dir string) {
	w.mayHaveLostData.add(w.cluster.logsByDir(id)[dir]...)
	w.cluster.eraseDir(id, dir)
}

// failDir takes the first directory that has a log. A broker would not survive the loss of the other, too.
func (w *harness) failDir(id int32) {
	logs := w.cluster.logsByDir(id)
	for _, dir := range slices.Sorted(maps.Keys(logs)) {
		if w.isResponsive(id) && w.failedDir[id] == "" && len(logs[dir]) > 0 {
			w.disturbed.add(id)
			w.failedDir[id] = dir
			w.cluster.failDir(id, dir)
		}
	}
}

func (w *harness) loseDir(id int32) {
	if dir := w.failedDir[id]; dir != "" {
		w.eraseDir(id, dir)
		w.lostDir.add(id)
	}
}

// repairDir stops the broker, and puts its failed directory back with what is left of it.
func (w *harness) repairDir(id int32) {
	w.stop(id)
	if dir := w.failedDir[id]; dir != "" {
		w.cluster.repairDir(id, dir)
	}
	delete(w.failedDir, id)
	delete(w.lostDir, id)
}

// heal undoes every fault that is left, without regard for records.
func (w *harness) heal() {
	for _, id := range w.brokers {
		w.repairLinks(id)
		if w.failedDir[id] != "" {
			w.repairDir(id)
		}
	}
	w.start(w.brokers...)
	w.removeThrottleRates()
	for _, topic := range w.readState().topics {
		w.removeThrottles(model.ConfigTypeTopics, topic)
	}
}
