package probe

// This file builds the cluster for rolling_restart_test.go.

import (
	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

// A restartedLeader is a cluster in which broker 0 has restarted, and is alone in the ISR of t0-0.
// A round (see helpers_test.go) reads /brokers/ids at its start, and may read it again later.
type restartedLeader struct {
	round      *round
	brokerList model.Stat // of /brokers/ids, at the second read
	tp         model.TopicPartition
}

// newRestartedLeader returns a cluster in which no broker has joined or left since the restart.
// Broker 1 is down, and the ISR was last written well after the restart.
func newRestartedLeader() *restartedLeader {
	r := newTestRound(&Prober{}, clusterSize{brokers: 1})
	r.indexBrokers()
	registration := r.snap.Znodes.Edit(znode.BrokerIDPath(0))
	registration.Mtime = restartMillis
	registration.Czxid = restartZxid

	c := &restartedLeader{round: r, brokerList: model.Stat{Pzxid: restartZxid, NumChildren: 1}, tp: model.TP("t0", 0)}
	c.assign(0, 1)
	c.writeStateAt(restartMillis + 20_000)
	return c
}

func (c *restartedLeader) assign(replicas ...int32) {
	c.apply(model.Znode{Path: znode.TopicPath(c.tp.Topic), Data: encodeAssignment(1, replicas)})
}

// writeStateAt writes the state in which broker 0 is alone in the ISR, with the given timestamp.
func (c *restartedLeader) writeStateAt(unixMillis int64) {
	node := stateZnode(c.tp, model.LeaderAndIsr{Leader: 0, ISR: []int32{0}})
	node.Stat.Mtime = unixMillis
	c.apply(node)
}

func (c *restartedLeader) apply(node model.Znode) {
	c.round.snap.Apply(node)
	c.round.view = state.ClusterOf(c.round.snap).View()
}

// brokerLeftAt records a departure that only the second read shows.
func (c *restartedLeader) brokerLeftAt(zxid int64) { c.brokerList.Pzxid = zxid }

// brokerLeftBeforeRound records a departure that both reads show.
func (c *restartedLeader) brokerLeftBeforeRound(zxid int64) {
	c.round.snap.Znodes.Edit(znode.BrokerIDsPath).Pzxid = zxid
	c.brokerLeftAt(zxid)
}

// brokerJoinedDuringRound records a registration that only the second read shows.
func (c *restartedLeader) brokerJoinedDuringRound(zxid int64) {
	c.brokerList.Pzxid = zxid
	c.brokerList.NumChildren++
}

// kstateJoinedAt registers kstate's own controller as a broker, which the round doesn't query.
func (c *restartedLeader) kstateJoinedAt(zxid int64) {
	const kstateID = 1000
	c.round.snap.Znodes.Make(znode.BrokerIDPath(kstateID)).Czxid = zxid
	c.brokerList.Pzxid = max(c.brokerList.Pzxid, zxid)
	c.brokerList.NumChildren++
}

// addFollower makes broker 1 one of the brokers that the round has queried.
func (c *restartedLeader) addFollower(response state.BrokerAnswer) {
	c.round.byID[1] = &broker{BrokerAnswer: response}
}

// isRollingRestart returns the round's verdict on t0-0.
func (c *restartedLeader) isRollingRestart() bool {
	found := &suspects{underReplicated: []model.TopicPartition{c.tp}}
	rereadBrokerList := func() model.Stat { return c.brokerList }
	oneBrokerLeftLast := func() bool { return c.round.oneBrokerLeftLast(found, rereadBrokerList) }
	return c.round.isRollingRestart(c.tp, oneBrokerLeftLast)
}
