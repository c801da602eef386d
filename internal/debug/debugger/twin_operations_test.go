package debugger_test

import (
	"fmt"

	"kstate/model"
)

// operation is work for the controller, which is asked for during the pause.
type operation struct {
	name           string
	prepare        func(*twin) // before the pause; may be nil
	begin          func(*twin)
	favoredActions []string // the actions that change what it is decided on, which are drawn more often
}

var (
	onBrokers = []string{"kill", "start", "restart"}
	onISRs    = []string{"make", "make", "make", "restart"}
	byClients = []string{"delete", "reassign", "cancel", "elect", "write"}
	onSetting = []string{"unset", "start", "restart"}
)

var operations = []operation{
	{"a move", nil, (*twin).move, onBrokers},
	{"a move of an offline partition", (*twin).takeOffline, (*twin).move, []string{"set", "start"}},
	{"the end of a move", (*twin).move, (*twin).catchUp, onBrokers},
	{"a preferred election", (*twin).catchUp, func(w *twin) { w.makeRequest(&model.ElectLeaders{Type: model.PreferredElection}) }, onBrokers},
	{"an unclean election", (*twin).takeOffline, func(w *twin) { w.makeRequest(&model.ElectLeaders{Type: model.UncleanElection}) }, onBrokers},
	{"a deletion", (*twin).catchUp, func(w *twin) { w.makeRequest(deleteTopicRequest(w.partition.Topic)) }, onISRs},
	{"a deletion by znode", nil, func(w *twin) { w.apply(znodeCreation(model.DeleteTopicPath(w.partition.Topic), nil)) }, onISRs},
	{"a stepped deletion", (*twin).catchUp, func(w *twin) { w.requestSteppedDeletion(w.partition.Topic) }, onISRs},
	{"a stepped deletion in an outage", nil, func(w *twin) { w.requestSteppedDeletion(w.partition.Topic) }, onBrokers},
	{"a stepped deletion among clients", (*twin).catchUp, (*twin).stepAmongClients, byClients},
	{"a deletion of a topic that comes back", (*twin).startAllBrokers, (*twin).deleteAndCreate, byClients},
	{"a deletion after a cancelled one", (*twin).cancelBlockedDeletion, (*twin).stepUntilLogsErased, onISRs},
	{"a deletion whose marker was removed", (*twin).unmarkBlockedDeletion, func(w *twin) { w.requestSteppedDeletion(w.partition.Topic) }, onBrokers},
	{"an inherited deletion", (*twin).inheritDeletion, (*twin).deleteAnotherTopic, onBrokers},
	{"an inherited, blocked deletion", (*twin).inheritBlockedDeletion, (*twin).deleteAnotherTopic, byClients},
	{"a move of a new topic", nil, (*twin).createAndMove, byClients},
	{"a request by znode", nil, func(w *twin) { w.apply(actions["write"](w.randomArgs())) }, onBrokers},
	{"a shutdown", nil, func(w *twin) { w.apply(actions["shut"](w.randomArgs())) }, onBrokers},
	{"a failover", nil, (*twin).toggleAnyBroker, onBrokers},
	{"an unclean failover", (*twin).allowUnclean, (*twin).killLeader, onSetting},
}

func (w *twin) catchUp() { w.apply(replicateLogs) }

func (w *twin) startAllBrokers() {
	for id := range int32(twinBrokers) {
		w.apply(actions["start"](changeArgs{broker: id}))
	}
}

func (w *twin) stepAmongClients() {
	w.hasOtherRequests = true
	w.apply(drawFrom(w.randomArgs(), byClients, actions))
	w.requestSteppedDeletion(w.partition.Topic)
	w.apply(drawFrom(w.randomArgs(), byClients, actions))
}

func (w *twin) deleteAndCreate() {
	w.requestSteppedDeletion(w.partition.Topic)
	for w.tryStep(model.EffectGrain) {
	}
	w.apply(topicCreation(w.partition.Topic, w.originalReplicas))
}

func (w *twin) createAndMove() {
	w.partition = model.TP("d", 0)
	w.apply(topicCreation("d", w.originalReplicas))
	w.stepRandomly()
	w.move()
}

// doubleFailure are those of a follower that leads nothing and returns, and then of its leader. It is nil unless some ISR
// consists of two such brokers.
func (c *twinCluster) doubleFailure() []clusterChange {
	leaders := map[int32]bool{}
	c.eachLeader(func(_ model.TopicPartition, id int32, _ *activeReplica) { leaders[id] = true })
	for _, tp := range c.partitions {
		s := c.state(tp)
		if s == nil || s.Leader == model.NoLeader || len(s.ISR) != 2 {
			continue
		}
		leader := changeArgs{broker: s.Leader}
		follower := changeArgs{broker: model.Without(s.ISR, []int32{s.Leader})[0]}
		if !leaders[follower.broker] {
			return []clusterChange{actions["expire"](follower), leader.ofBroker("broker %d loses power", (*twinCluster).cutPower)}
		}
	}
	return nil
}

func (w *twin) move() {
	w.makeRequest(reassignmentRequest(model.ReassignmentTarget{TopicPartition: w.partition, Target: randomReplicas(w.random)}))
}

// isolateLeader leaves the leader of the subject alone in its ISR, with a record that the others lack.
func (w *twin) isolateLeader(unclean string) {
	w.apply(clusterChange{"unclean election is set to " + unclean, func(c *twinCluster) { c.setUnclean(w.partition.Topic, unclean) }})
	setLag := func(lags bool) {
		for id := range w.brokers {
			w.brokers[id].lagging = lags
		}
	}
	w.apply(clusterChange{"all followers leave the ISRs", func(c *twinCluster) {
		setLag(true)
		c.replicate()
	}})
	w.apply(produceRecords)
	w.update(func() { setLag(false) })
}

func (w *twin) allowUnclean() { w.isolateLeader("true") }

func (w *twin) takeOffline() {
	w.isolateLeader("false")
	w.killLeader()
}

func (w *twin) killLeader() {
	w.apply(clusterChange{"the leader is killed", func(c *twinCluster) {
		if s := c.state(w.partition); s != nil && s.Leader != model.NoLeader {
			c.kill(s.Leader)
		}
	}})
}

func (w *twin) makeRequest(r model.Request) {
	w.apply(clusterChange{fmt.Sprintf("a client asks for %+v", r), func(c *twinCluster) { w.clientCall = c.sendAdminRequest(r) }})
}
