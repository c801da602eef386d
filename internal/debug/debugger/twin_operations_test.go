package debugger_test

import (
	"fmt"

	"kstate/model"
)

// This file has the operations of the twin test (see twin_test.go): the work in which the controller is
// paused. Most of them are about one partition, twin.partition, or about its topic. In their names, a move is
// a reassignment, a stepped deletion is one that the operator requests during the pause, and a marker is a
// topic's znode under /admin/delete_topics.

type operation struct {
	name           string
	prepare        func(*twin) // runs before the pause; may be nil
	begin          func(*twin) // gives the paused controller its work
	favoredChanges []generator // the changes most likely to affect that work
}

// An action that is listed several times is that much more likely.
var (
	brokerActions  = []generator{genKill, genStart, genPowerCycle}
	isrActions     = []generator{genBehavior, genBehavior, genBehavior, genPowerCycle}
	clientRequests = []generator{genDeletion, genReassignment, genCancellation, genElection, genRequestByZnode}
)

// Each seed selects an operation by its index.
var operations = []operation{
	{
		name:           "a move",
		begin:          (*twin).requestReassignment,
		favoredChanges: brokerActions,
	},
	{
		name:           "a move of an offline partition",
		prepare:        (*twin).takePartitionOffline,
		begin:          (*twin).requestReassignment,
		favoredChanges: []generator{genSetUnclean, genStart},
	},
	{
		name:           "the end of a move",
		prepare:        (*twin).requestReassignment,
		begin:          (*twin).letFollowersCatchUp,
		favoredChanges: brokerActions,
	},
	{
		name:           "a preferred election",
		prepare:        (*twin).letFollowersCatchUp,
		begin:          func(tw *twin) { tw.sendRequest(&model.ElectLeaders{Type: model.PreferredElection}) },
		favoredChanges: brokerActions,
	},
	{
		name:           "an unclean election",
		prepare:        (*twin).takePartitionOffline,
		begin:          func(tw *twin) { tw.sendRequest(&model.ElectLeaders{Type: model.UncleanElection}) },
		favoredChanges: brokerActions,
	},
	{
		name:           "a deletion",
		prepare:        (*twin).letFollowersCatchUp,
		begin:          func(tw *twin) { tw.sendRequest(deleteTopicRequest(tw.partition.Topic)) },
		favoredChanges: isrActions,
	},
	{
		name:           "a deletion by znode",
		begin:          (*twin).deleteByZnode,
		favoredChanges: isrActions,
	},
	{
		name:           "a stepped deletion",
		prepare:        (*twin).letFollowersCatchUp,
		begin:          (*twin).deleteAsOperator,
		favoredChanges: isrActions,
	},
	{
		name:           "a stepped deletion in an outage",
		begin:          (*twin).deleteAsOperator,
		favoredChanges: brokerActions,
	},
	{
		name:           "a stepped deletion among clients",
		prepare:        (*twin).letFollowersCatchUp,
		begin:          (*twin).deleteBetweenClientRequests,
		favoredChanges: clientRequests,
	},
	{
		name:           "a deletion of a topic that comes back",
		prepare:        (*twin).startAllBrokers,
		begin:          (*twin).deleteAndRecreate,
		favoredChanges: clientRequests,
	},
	{
		name:           "a deletion after a cancelled one",
		prepare:        (*twin).cancelBlockedDeletion,
		begin:          (*twin).deleteUntilLogsErased,
		favoredChanges: isrActions,
	},
	{
		name:           "a deletion whose marker was removed",
		prepare:        (*twin).unmarkBlockedDeletion,
		begin:          (*twin).deleteAsOperator,
		favoredChanges: brokerActions,
	},
	{
		name:           "an inherited deletion",
		prepare:        (*twin).failOverDuringDeletion,
		begin:          (*twin).deleteAnotherTopic,
		favoredChanges: brokerActions,
	},
	{
		name:           "an inherited, blocked deletion",
		prepare:        (*twin).failOverDuringBlockedDeletion,
		begin:          (*twin).deleteAnotherTopic,
		favoredChanges: clientRequests,
	},
	{
		name:           "a move of a new topic",
		begin:          (*twin).createAndReassign,
		favoredChanges: clientRequests,
	},
	{
		name:           "a request by znode",
		begin:          func(tw *twin) { tw.apply(genRequestByZnode(tw.randomArgs())) },
		favoredChanges: brokerActions,
	},
	{
		name:           "a shutdown",
		begin:          func(tw *twin) { tw.apply(genShutdown(tw.randomArgs())) },
		favoredChanges: brokerActions,
	},
	{
		name:           "a failover",
		begin:          (*twin).toggleAnyBroker,
		favoredChanges: brokerActions,
	},
	{
		name:           "an unclean failover",
		prepare:        (*twin).prepareUncleanFailover,
		begin:          (*twin).killLeader,
		favoredChanges: []generator{genUnsetUnclean, genStart, genPowerCycle},
	},
}

// Requests.

// sendRequest has an admin client send the operation's request.
func (tw *twin) sendRequest(request model.Request) {
	text := fmt.Sprintf("a client asks for %+v", request)
	tw.apply(clusterChange{text: text, do: func(c *twinCluster) { tw.clientCall = c.sendAdminRequest(request) }})
}

func (tw *twin) requestReassignment() {
	target := model.ReassignmentTarget{TopicPartition: tw.partition, Target: randomReplicas(tw.random)}
	tw.sendRequest(reassignmentRequest(target))
}

// createAndReassign reassigns a new partition, which may not have had a leader yet.
func (tw *twin) createAndReassign() {
	tw.partition = model.TP("d", 0)
	tw.apply(topicCreation("d", tw.originalReplicas))
	tw.stepRandomly()
	tw.requestReassignment()
}

func (tw *twin) deleteByZnode() {
	tw.apply(znodeCreation(model.DeleteTopicPath(tw.partition.Topic), nil))
}

func (tw *twin) deleteAsOperator() { tw.deleteTopicAsOperator(tw.partition.Topic) }

func (tw *twin) deleteBetweenClientRequests() {
	tw.hasOtherRequests = true
	tw.apply(genClientRequest(tw.randomArgs()))
	tw.deleteAsOperator()
	tw.apply(genClientRequest(tw.randomArgs()))
}

func (tw *twin) deleteAndRecreate() {
	tw.deleteAsOperator()
	for tw.tryStep(model.EffectGrain) {
		// Step to the end of the deletion.
	}
	tw.apply(topicCreation(tw.partition.Topic, tw.originalReplicas))
}

// Changes to the brokers.

func (tw *twin) letFollowersCatchUp() { tw.apply(replicateLogs) }

func (tw *twin) startAllBrokers() {
	for id := range int32(twinBrokers) {
		tw.apply(brokerStart(id))
	}
}

// toggleAnyBroker kills a random broker, or starts it if it is down.
func (tw *twin) toggleAnyBroker() {
	args := tw.randomArgs()
	if tw.isUp(args.broker) {
		tw.apply(genKill(args))
	} else {
		tw.apply(genStart(args))
	}
}

func (tw *twin) killLeader() {
	tw.apply(clusterChange{text: "the leader is killed", do: func(c *twinCluster) {
		if state := c.state(tw.partition); state != nil && state.Leader != model.NoLeader {
			c.kill(state.Leader)
		}
	}})
}

func (tw *twin) setUncleanElectionEnable(value string) {
	tw.apply(clusterChange{text: "unclean election is set to " + value, do: func(c *twinCluster) {
		c.setUnclean(tw.partition.Topic, value)
	}})
}

// isolateLeader leaves the leader alone in the ISR, with a record that the followers lack.
func (tw *twin) isolateLeader() {
	tw.apply(clusterChange{text: "all followers leave the ISRs", do: func(c *twinCluster) {
		c.setAllLagging(true)
		c.replicate()
	}})
	tw.apply(produceRecords)
	tw.withLock(func() { tw.setAllLagging(false) })
}

func (c *twinCluster) setAllLagging(lagging bool) {
	for id := range c.brokers {
		c.brokers[id].lagging = lagging
	}
}

func (tw *twin) takePartitionOffline() {
	tw.setUncleanElectionEnable("false")
	tw.isolateLeader()
	tw.killLeader()
}

func (tw *twin) prepareUncleanFailover() {
	tw.setUncleanElectionEnable("true")
	tw.isolateLeader()
}

// doubleFailure returns two changes that are dangerous if the controller misses the first. A follower that
// leads no partition loses its session, and then its leader, the only other ISR member, loses power.
// It returns nil if no ISR consists of two such brokers.
func (c *twinCluster) doubleFailure() []clusterChange {
	isLeader := map[int32]bool{}
	c.forEachLeader(func(_ model.TopicPartition, replica *activeReplica) { isLeader[replica.Leader] = true })

	for _, tp := range c.partitions {
		state := c.state(tp)
		if state == nil || state.Leader == model.NoLeader || len(state.ISR) != 2 {
			continue
		}
		follower := model.Without(state.ISR, []int32{state.Leader})[0]
		if !isLeader[follower] {
			return []clusterChange{
				brokerSessionExpiry(follower),
				brokerPowerLoss(state.Leader),
			}
		}
	}
	return nil
}

func genClientRequest(args changeArgs) clusterChange {
	gen := pick(args.random, clientRequests...)
	return gen(args)
}

// killBroker stops a broker abruptly, with or without the loss of its latest records.
func (tw *twin) killBroker(id int32) {
	tw.apply(pick(tw.random, brokerKill(id), brokerPowerLoss(id)))
}
