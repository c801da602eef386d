package audit

import "time"

// In a cold start, all brokers of a watchedCluster (watched_cluster_test.go) go down and start again. Those
// that have yet to start wait in w.starting. They leave that queue in two ways: coldStart starts the next
// whenever the controller is idle, and maybeRegisterStartingBroker may do so before any of its writes.

// coldStart either shuts down or kills all brokers, and starts them again in a random order.
func (w *watchedCluster) coldStart() {
	if isClean := flipCoin(w.random); isClean {
		for _, id := range w.view().Live() {
			w.shutDown(id)
		}
	} else {
		w.stopController()
		for _, id := range w.view().Live() {
			w.unregister(id)
		}
	}
	w.wait(time.Minute)

	for _, i := range w.random.Perm(len(watchedBrokers)) {
		w.starting = append(w.starting, watchedBrokers[i])
	}
	for len(w.starting) > 0 {
		id := w.nextStartingBroker()
		w.logEvent("%d registers", id)
		w.start(id)
		w.wait(w.randomDelay(15 * time.Second))
	}
}

// maybeRegisterStartingBroker is called while the controller is busy. During a cold start, it registers the
// next broker half of the time.
func (w *watchedCluster) maybeRegisterStartingBroker() {
	if len(w.starting) == 0 || !flipCoin(w.random) {
		return
	}
	id := w.nextStartingBroker()

	// The controller must react to this broker in time too, which may bring its deadline forward.
	timeAllowed := longestTakeover
	if w.isLeader(id) {
		timeAllowed = longestReaction // the partitions that it is listed as leading are unavailable
	}
	if due := w.now.Add(timeAllowed); due.Before(w.deadline) {
		w.deadline = due
	}

	w.logEvent("%d registers meanwhile", id)
	w.register(id)
}

func (w *watchedCluster) nextStartingBroker() int32 {
	id := w.starting[0]
	w.starting = w.starting[1:]
	return id
}
