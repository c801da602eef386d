package drill

import (
	"fmt"
	"maps"
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// This file injects and undoes faults in processes, the network and disks. It records each fault in
// the harness, so that the oracles know what really happened.

// start brings brokers back, whether they are down, suspended or cut off from ZooKeeper, and waits
// until they are registered.
func (h *harness) start(ids ...int32) {
	for _, id := range ids {
		h.cluster.allowSession(id)
		h.makeReachable(id)
		if h.paused[id] {
			h.cluster.setPaused(id, false)
		}
		if !h.cluster.isRunning(id) {
			h.cluster.start(id)
		}
		delete(h.paused, id)
		delete(h.diskless, id)
	}

	for _, id := range ids {
		waitUntil(h.t, fmt.Sprintf("broker %d is registered and responds", id), func() bool {
			_, err := fetchMetadata(h.cluster.address(id))
			return err == nil && h.isRegistered(id)
		})
	}
}

// kill kills brokers. It ends all their processes before any of their ZooKeeper sessions, so that
// none of them can react to the death of another.
func (h *harness) kill(ids ...int32) {
	for _, id := range ids {
		if h.cluster.isRunning(id) {
			h.cluster.kill(id)
		}
		h.makeReachable(id)
		delete(h.paused, id)
	}
	for _, id := range ids {
		h.endSession(id)
	}
}

// stop shuts a broker down cleanly if it is responsive and registered, and kills it otherwise.
func (h *harness) stop(id int32) {
	if h.isResponsive(id) && h.isRegistered(id) {
		h.cluster.stop(id)
	}
	h.kill(id) // after a clean shutdown, this only ends the session
}

// killController kills the controller, whether it is a broker or the lab's separate controller.
func (h *harness) killController() {
	id := h.readState().controller
	h.cluster.withoutController(func() {
		if h.isBroker(id) {
			h.kill(id)
		}
	})
	h.standIn = noBroker
	h.controllerHangs = false
}

// blackout kills the whole cluster and then restarts the given brokers.
func (h *harness) blackout(restarted []int32) {
	h.cluster.withoutController(func() {
		h.kill(h.brokers...)
		h.start(restarted...)
	})
}

// hang suspends a broker's process. The broker keeps its ZooKeeper session.
func (h *harness) hang(id int32) {
	if h.isResponsive(id) {
		h.disturbed.add(id)
		h.paused.add(id)
		h.cluster.setPaused(id, true)
	}
}

// makeUnreachable makes a simulated broker refuse all connections. It keeps its session, and its own
// connections to others work.
func (h *harness) makeUnreachable(id int32) {
	simulated, isSimulated := h.cluster.(simulatedCluster)
	if !isSimulated || !h.isResponsive(id) {
		return
	}

	h.disturbed.add(id)
	h.unreachable.add(id)
	h.reachedInEpoch = h.controllerEpoch()
	simulated.setUnreachable(id, true)
	for _, follower := range model.Without(h.brokers, []int32{id}) {
		h.cluster.setCut(link{from: follower, to: id, traffic: fetchTraffic}, true)
	}
}

func (h *harness) makeReachable(id int32) {
	if !h.unreachable[id] {
		return
	}

	delete(h.unreachable, id)
	h.cluster.(simulatedCluster).setUnreachable(id, false)
	for _, follower := range model.Without(h.brokers, []int32{id}) {
		fetches := link{from: follower, to: id, traffic: fetchTraffic}
		h.cluster.setCut(fetches, h.cuts[fetches])
	}

	// The lab advertises a wrong address, and a controller keeps the one that it first saw until the broker restarts.
	if h.controllerEpoch() != h.reachedInEpoch && h.isRegistered(id) {
		h.stop(id)
		h.start(id)
	}
}

// endSession expires a broker's ZooKeeper session and keeps it from opening another.
func (h *harness) endSession(id int32) {
	h.disturbed.add(id)
	h.cluster.endSession(id)
}

func (h *harness) cutLink(l link) {
	h.cuts.add(l)
	h.cluster.setCut(l, true)
}

// cutBetween blocks the given kinds of traffic from the first broker of a pair to the second.
func (h *harness) cutBetween(pair []int32, kinds ...traffic) {
	h.disturbed.add(pair...)
	for _, kind := range kinds {
		h.cutLink(link{from: pair[0], to: pair[1], traffic: kind})
	}
}

// cutFromController makes a broker unreachable for the controller, and for any other broker that may
// become the controller later.
func (h *harness) cutFromController(id int32) {
	h.disturbed.add(id)
	possibleControllers := append([]int32{h.readState().controller}, h.brokers...)
	for _, from := range possibleControllers {
		if from != id && from != noBroker {
			h.cutLink(link{from: from, to: id, traffic: controllerTraffic})
		}
	}
}

// repairLinks repairs the links among the given brokers. Given a single broker, it reconnects that
// broker to everything.
func (h *harness) repairLinks(ids ...int32) {
	if len(ids) == 1 {
		h.reconnect(ids[0])
		return
	}

	for _, id := range ids {
		h.makeReachable(id)
	}
	for l := range h.cuts {
		if slices.Contains(ids, l.from) && slices.Contains(ids, l.to) {
			h.repairLink(l)
		}
	}
}

// reconnect repairs all links of a broker. If the broker is responsive, it also lets it register again.
func (h *harness) reconnect(id int32) {
	h.makeReachable(id)
	for l := range h.cuts {
		if l.from == id || l.to == id {
			h.repairLink(l)
		}
	}
	if h.isBroker(id) && h.isResponsive(id) {
		h.start(id)
	}
}

func (h *harness) repairLink(l link) {
	h.cluster.setCut(l, false)
	delete(h.cuts, l)
}

// loseDisk kills a broker and erases all of its log directories.
func (h *harness) loseDisk(id int32) {
	h.kill(id)
	h.repairDir(id) // the replacement disk has no failed directory
	for dir := range h.cluster.logsByDir(id) {
		h.eraseDir(id, dir)
	}
	h.diskless.add(id)
	h.everWiped.add(id)
}

func (h *harness) eraseDir(id int32, dir string) {
	h.mayHaveLostData.add(h.cluster.logsByDir(id)[dir]...)
	h.cluster.eraseDir(id, dir)
}

// failDir fails the broker's first log directory that contains a log. A broker has two directories
// and wouldn't survive losing both, so failDir does nothing if one has already failed.
func (h *harness) failDir(id int32) {
	if !h.isResponsive(id) || h.failedDir[id] != "" {
		return
	}

	logs := h.cluster.logsByDir(id)
	for _, dir := range slices.Sorted(maps.Keys(logs)) {
		if len(logs[dir]) > 0 {
			h.disturbed.add(id)
			h.failedDir[id] = dir
			h.cluster.failDir(id, dir)
			return
		}
	}
}

// loseDir erases the broker's failed log directory, if it has one.
func (h *harness) loseDir(id int32) {
	if dir := h.failedDir[id]; dir != "" {
		h.eraseDir(id, dir)
		h.lostDir.add(id)
	}
}

// repairDir stops the broker and restores its failed log directory with whatever data is left in it.
func (h *harness) repairDir(id int32) {
	h.stop(id)
	if dir := h.failedDir[id]; dir != "" {
		h.cluster.repairDir(id, dir)
	}
	delete(h.failedDir, id)
	delete(h.lostDir, id)
}

// heal undoes all remaining faults and throttles, even if that loses records.
func (h *harness) heal() {
	for _, id := range h.brokers {
		h.reconnect(id)
		if h.failedDir[id] != "" {
			h.repairDir(id)
		}
	}
	h.start(h.brokers...)
	h.restartWith(pinnedUpgrade, h.unpinnedBrokers()...)

	h.removeThrottleRates()
	for _, topic := range h.readState().topics {
		h.removeThrottles(znode.ConfigTypeTopics, topic)
	}
}
