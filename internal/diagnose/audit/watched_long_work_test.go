package audit

import (
	"time"

	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// On a large cluster, a takeover or a broker's return keeps the controller writing for minutes. A watchedCluster
// (watched_cluster_test.go) imitates that with a few partitions, by letting seconds pass before each state is written.

const (
	longestWork = 2 * time.Minute
	longestGap  = 9 * time.Second // between two writes of that work
)

// longWork describes how the controller spreads its writes. The zero value delays none.
type longWork struct {
	endsBy    time.Time
	nextDelay time.Duration // the longest wait before the next write
	isSlowest bool          // each wait takes that long
}

// makeLarge adds a topic with enough partitions for the longest work, and lets half of the takeovers
// and elections be long from now on.
func (w *watchedCluster) makeLarge() {
	const partitions = 14
	var lists [][]int32
	for n := range int32(partitions) {
		lists = append(lists, replicas(n%4+1, (n+1)%4+1, (n+2)%4+1, (n+3)%4+1))
	}
	c := healthyCluster()
	c.setReplicas("large", lists...)

	topic := c.Znodes.Znode(znode.TopicPath("large"))
	w.write(server.Create(topic.Path, topic.Data, server.Persistent))
	w.letControllerWorkInstantly()
	w.isLarge = true
}

// letControllerElectLeaders is like letControllerWork. But on a large cluster, the given time may be
// only that until the first write.
func (w *watchedCluster) letControllerElectLeaders(longest time.Duration) {
	if !w.isLarge || flipCoin(w.random) {
		w.letControllerWork(longest)
		return
	}
	w.longWork = longWork{endsBy: w.now.Add(longestWork), nextDelay: longest}
	w.letControllerWorkInstantly()
}

// runLongestTakeover starts all brokers and kills the controller's. Its successor takes two minutes.
func (w *watchedCluster) runLongestTakeover() {
	w.logEvent("the longest takeover")
	for _, id := range model.Without(watchedBrokers, w.view().Live()) {
		w.register(id)
	}
	if w.controller == nil {
		w.electIdleController()
	}
	w.letControllerWorkInstantly()

	w.unregister(w.controllerID())
	w.stopController()
	w.electIdleController()

	electedAt := w.now
	w.longWork = longWork{endsBy: w.now.Add(longestWork), nextDelay: longestTakeover, isSlowest: true}
	w.letControllerWorkInstantly()
	wantEqual(w.t, "duration of the longest takeover", w.now.Sub(electedAt), longestWork)
}

// delayState lets time pass before the controller writes a partition's state during long work. It is the
// hook with which a world.World checks each write's permission, and allows them all.
func (w *watchedCluster) delayState(op *model.Op) (isAllowed bool) {
	work := &w.longWork
	writesState := op.Data != nil && znode.ParsePath(op.Path).Kind == znode.PartitionStateKind
	if !writesState || !w.now.Before(work.endsBy) {
		return true
	}

	delay := min(work.nextDelay, work.endsBy.Sub(w.now))
	if !work.isSlowest {
		delay = w.randomDelay(delay)
	}
	work.nextDelay = longestGap
	w.wait(delay)
	return true
}
