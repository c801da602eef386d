package audit

import (
	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/model"
)

// These changes to healthyCluster (cluster_test.go) each cause a finding that only the brokers' responses
// show. The table in damage_test.go says which. Broker 1 leads t-0, broker 2 leads u-0, and all logs end
// at offset 10.

func withUnreachableBroker(id int32) func(*cluster) {
	return func(c *cluster) { c.response(id).Contact = state.Unreachable }
}

// withDiskNearlyFullOn2 leaves 40 MB of 1 GB free. kstate warns below 5%.
func withDiskNearlyFullOn2(c *cluster) { c.response(2).Dirs[0].Usable = 40_000_000 }

// withFailedLogDirOn3 takes broker 3's replica of t-0 offline.
func withFailedLogDirOn3(c *cluster) {
	c.response(3).Dirs[0].Failed = true
	c.response(3).Offline = map[string][]int32{"t": {0}}
	c.setState("t-0", leader(1), isr(1, 2))
}

// withT0HeldBackBy makes a follower in the ISR of t-0 keep the high watermark below the end of the log.
func withT0HeldBackBy(follower int32) func(*cluster) {
	return func(c *cluster) {
		c.response(1).Stalls = []state.Stall{{Observed: observedT0, HighWatermark: 5, End: 10, Followers: []int32{follower}}}
	}
}

// withHalfDoneUpgrade leaves broker 2 on Kafka 2.8 with stale metadata. The controller, broker 1, runs
// 3.9 with the given inter.broker.protocol.version.
func withHalfDoneUpgrade(protocol string) func(*cluster) {
	setVersions := func(c *cluster) {
		c.setRelease(model.IBP_3_9_IV0, model.IBP_3_9_IV0)
		c.response(1).Newest = model.IBP_3_9_IV0
		c.response(1).Settings = map[string]string{config.Protocol: protocol}
		c.response(2).Oldest = model.IBP_2_8_IV0
		c.response(2).Newest = model.IBP_2_8_IV1
	}
	return allOf(setVersions, withStaleMetadataOn(2))
}

// withTopicOnlyOnBrokers makes the brokers serve a topic that is not in ZooKeeper.
func withTopicOnlyOnBrokers(topic string) func(*cluster) {
	return func(c *cluster) { c.symptoms().MissingTopics = []string{topic} }
}

// withHangingTransaction leaves a transaction open at offset 4 of t-0.
func withHangingTransaction(c *cluster) {
	c.symptoms().Hanging = []state.Transaction{{Observed: observedT0, Producer: 42, Start: 4}}
}

// withEmptyLeaderOfT0 reports that t-0's leader began with an empty log, while broker 3 is down.
func withEmptyLeaderOfT0(c *cluster) {
	withBroker3Down(c)
	c.symptoms().EmptyStarts = []state.Observed{observedT0}
}

// withOffsetBeyondEndOfT0 gives a group an offset that t-0's new leader lacks, while broker 3 is down.
func withOffsetBeyondEndOfT0(c *cluster) {
	withBroker3Down(c)
	c.setState("t-0", leader(1), isr(1, 2), leaderEpoch(1))
	c.symptoms().Overruns = []state.Overrun{{Observed: observedT0, Group: "billing", Committed: 500, End: 10}}
}

// withLeaderOfT0Disputed makes all brokers believe that broker 2 leads t-0, contrary to ZooKeeper.
func withLeaderOfT0Disputed(c *cluster) {
	c.queryBrokers()
	c.Brokers.Disputes = []state.ReportedPartition{
		{Observed: observedT0, Leader: 2, Replicas: []int32{1, 2, 3}, ISR: []int32{1, 2, 3}},
	}
}

// withZombieBroker3 leaves broker 3 running without a registration. It believes that it leads t-0.
func withZombieBroker3(c *cluster) {
	withBroker3Down(c)
	c.symptoms().Zombies = []state.Zombie{{Broker: 3, Address: "a:3", Leads: map[string][]int32{"t": {0}}}}
}

// withZooKeeperRolledBack restores an old backup, in which the dead broker 2 still leads u-0 at leader
// epoch 0. The brokers know that broker 3 has taken over, at leader epoch 7.
func withZooKeeperRolledBack(c *cluster) {
	c.queryBrokers()
	c.removeBrokers(2)
	c.Brokers.Disputes = []state.ReportedPartition{
		{Observed: observedU0, Leader: 3, Epoch: 7, Replicas: []int32{2, 3, 1}, ISR: []int32{3, 1}},
	}
}
