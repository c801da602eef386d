package debugger_test

import (
	"fmt"

	"kstate/model"
	"kstate/model/znode"
)

// These methods give a controller of the twin test (see twin_test.go) the work in which it is paused, or prepare
// its cluster for that. Most concern one random partition, tw.partition, or its topic. tw.apply makes a change
// to the cluster, and lets the controller react.

// Requests.

// sendRequest has an admin client send a request, whose response is checked at the end of the round.
func (tw *twin) sendRequest(request model.Request) {
	text := fmt.Sprintf("a client asks for %+v", request)
	tw.apply(newChange(text, func(c *twinCluster) { tw.clientCall = c.sendAdminRequest(request) }))
}

func (tw *twin) requestPreferredElection() {
	tw.sendRequest(&model.ElectLeaders{Type: model.PreferredElection})
}

func (tw *twin) requestUncleanElection() {
	tw.sendRequest(&model.ElectLeaders{Type: model.UncleanElection})
}

func (tw *twin) requestReassignment() {
	target := model.ReassignmentTarget{TopicPartition: tw.partition, Target: randomReplicas(tw.random)}
	tw.sendRequest(reassignmentRequest(target))
}

// createAndReassign reassigns a new partition, which may not have had a leader yet.
func (tw *twin) createAndReassign() {
	tw.partition = model.TP(newTopic, 0)
	tw.apply(topicCreation(newTopic, tw.originalReplicas))
	tw.stepRandomly()
	tw.requestReassignment()
}

// requestByZnode requests a reassignment or a preferred election through ZooKeeper.
func (tw *twin) requestByZnode() { tw.applyRandom(genRequestByZnode) }

func (tw *twin) requestDeletion() { tw.sendRequest(deleteTopicRequest(tw.partition.Topic)) }

func (tw *twin) deleteByZnode() {
	tw.apply(znodeCreation(znode.DeleteTopicPath(tw.partition.Topic), nil))
}

func (tw *twin) deleteAsOperator() { tw.deleteTopicAsOperator(tw.partition.Topic) }

func (tw *twin) deleteBetweenClientRequests() {
	tw.applyRandom(genClientRequest)
	tw.deleteAsOperator()
	tw.applyRandom(genClientRequest)
}

func genClientRequest(args changeArgs) clusterChange {
	gen := pick(args.random, clientRequests...)
	return gen(args)
}

func (tw *twin) deleteAndRecreate() {
	tw.deleteAsOperator()
	for tw.tryStepOverPhase() {
		// Step to the end of the deletion.
	}
	tw.apply(topicCreation(tw.partition.Topic, tw.originalReplicas))
}

// applyRandom makes the change that gen draws from random arguments.
func (tw *twin) applyRandom(gen generator) { tw.apply(gen(tw.randomArgs())) }

// Changes to the brokers.

func (tw *twin) letFollowersCatchUp() { tw.apply(replicateLogs) }

func (tw *twin) shutDownAnyBroker() { tw.applyRandom(genShutdown) }

func (tw *twin) startAllBrokers() {
	for id := range int32(twinBrokers) {
		tw.apply(brokerStart(id))
	}
}

// killBroker stops a broker abruptly, with or without the loss of its latest records.
func (tw *twin) killBroker(id int32) {
	tw.apply(pick(tw.random, brokerKill(id), brokerPowerLoss(id)))
}

// toggleAnyBroker kills a random broker, or starts it if it is down.
func (tw *twin) toggleAnyBroker() {
	id := tw.randomArgs().broker
	if tw.cluster.isUp(id) {
		tw.killBroker(id)
	} else {
		tw.apply(brokerStart(id))
	}
}

func (tw *twin) killLeader() {
	tw.apply(newChange("the leader is killed", func(c *twinCluster) {
		if state := c.state(tw.partition); state != nil && state.Leader != model.NoLeader {
			c.kill(state.Leader)
		}
	}))
}

// isolateLeader leaves the leader alone in the ISR, with a record that the followers lack.
func (tw *twin) isolateLeader() {
	tw.apply(newChange("all followers leave the ISRs", func(c *twinCluster) {
		c.setAllLagging(true)
		c.replicate()
	}))
	tw.apply(produceRecords)
	tw.cluster.withLock(func() { tw.cluster.setAllLagging(false) })
}

func (c *twinCluster) setAllLagging(lagging bool) {
	for id := range c.brokers {
		c.brokers[id].lagging = lagging
	}
}

func (tw *twin) takePartitionOffline() {
	tw.apply(topicUncleanSetting(tw.partition.Topic, false))
	tw.isolateLeader()
	tw.killLeader()
}

func (tw *twin) prepareUncleanFailover() {
	tw.apply(topicUncleanSetting(tw.partition.Topic, true))
	tw.isolateLeader()
}
