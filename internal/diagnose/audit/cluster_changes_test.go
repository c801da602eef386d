package audit

import (
	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/model"
	"kstate/model/znode"
)

// A change is a func(*cluster) that edits healthyCluster (see cluster_test.go). Tables use changes
// to describe each case's cluster:
//
//	change: allOf(withBroker3Down, withDeletionOf("t"))
//
// This file has the changes that several files share.

// clusterWith returns healthyCluster after the given changes.
func clusterWith(changes ...func(*cluster)) *cluster {
	c := healthyCluster()
	allOf(changes...)(c)
	return c
}

// configuredSnapshot returns healthyCluster after a change, with the brokers' static configs known as if
// given with --override: min.insync.replicas is 1, and unclean leader election is disabled.
func configuredSnapshot(change func(*cluster)) *state.Snapshot {
	return clusterWith(withStaticMinISR(1), change).Snapshot
}

// allOf returns a change that applies the given ones in order.
func allOf(changes ...func(*cluster)) func(*cluster) {
	return func(c *cluster) {
		for _, change := range changes {
			change(c)
		}
	}
}

func noChange(*cluster) {}

// These changes wrap the cluster method of a similar name.

func withZnode(path, data string) func(*cluster) {
	return func(c *cluster) { c.put(path, data) }
}

func withBroker(id int32) func(*cluster) {
	return func(c *cluster) { c.addBroker(id) }
}

func withTopic(topic string, assigned []int32, fields ...stateField) func(*cluster) {
	return func(c *cluster) { c.setTopic(topic, assigned, fields...) }
}

func withReplicas(topic string, lists ...[]int32) func(*cluster) {
	return func(c *cluster) { c.setReplicas(topic, lists...) }
}

func withState(partition string, fields ...stateField) func(*cluster) {
	return func(c *cluster) { c.setState(partition, fields...) }
}

func withDeletionOf(topic string) func(*cluster) {
	return func(c *cluster) { c.requestDeletion(topic) }
}

func withTopicConfig(topic, key, value string) func(*cluster) {
	return func(c *cluster) { c.setTopicConfig(topic, key, value) }
}

func withStaticMinISR(n int) func(*cluster) {
	return func(c *cluster) { c.setStaticMinISR(n) }
}

func withBrokersQueried(c *cluster) { c.queryBrokers() }

// These changes are about configs, and about where the snapshot came from.

func withMinISR(topic, value string) func(*cluster) {
	return withTopicConfig(topic, config.MinISR, value)
}

func withUncleanElection(topic string) func(*cluster) {
	return withTopicConfig(topic, model.UncleanSetting, "true")
}

func withoutStaticConfigs(c *cluster) { c.Config.Settings = nil }

// asPaste marks the snapshot as parsed from a tool's pasted output instead of read from ZooKeeper.
func asPaste(c *cluster) { c.Config.Paste = state.Paste{Tool: "kafka-topics --describe"} }

// inDualWrite hands control to KRaft controller 3000, which keeps ZooKeeper up to date.
func inDualWrite(c *cluster) {
	const version, id, timestamp, kraftEpoch = 2, 3000, 1, 5
	c.put(znode.ControllerPath, string(znode.EncodeController(version, id, timestamp, kraftEpoch)))
	c.Config.DualWrite = true
}

// withNoAuth denies kstate access to a znode and everything below it.
func withNoAuth(path string) func(*cluster) {
	return func(c *cluster) {
		c.Znodes.Remove(path)
		c.Apply(model.Znode{Path: path, Err: model.CodeNoAuth.String(), Code: model.CodeNoAuth})
	}
}

// withUnstable marks a znode as one that kept changing while kstate was reading the cluster.
func withUnstable(path string) func(*cluster) {
	return func(c *cluster) { c.UnstablePaths = state.UnstablePaths{path} }
}

// These changes are about brokers and topics.

// withBroker3Down stops broker 3 and shrinks the ISRs, as the controller would.
func withBroker3Down(c *cluster) {
	c.removeBrokers(3)
	withBroker3InNoISR(c)
}

func withBroker3InNoISR(c *cluster) {
	c.setState("t-0", leader(1), isr(1, 2))
	c.setState("u-0", leader(2), isr(2, 1))
}

// withRestartOf gives a broker a registration that is newer than its response to kstate's query.
func withRestartOf(id int32) func(*cluster) {
	return func(c *cluster) { c.Znodes.Edit(znode.BrokerIDPath(id)).Czxid++ }
}

func withoutController(c *cluster) { c.Znodes.Remove(znode.ControllerPath) }

// withKstateAsController makes kstate's own controller, which is not a broker, hold /controller.
func withKstateAsController(id int32) func(*cluster) {
	return func(c *cluster) { c.putEphemeral(znode.ControllerPath, string(znode.EncodeBrokerless(id, 0))) }
}

// withoutIDOfU removes the topic ID from u's znode, so the next controller would assign a new one.
func withoutIDOfU(c *cluster) {
	c.put(znode.TopicPath("u"), `{"version":1,"partitions":{"0":[2,3,1]}}`)
}

// withReassignmentAdding3 marks broker 3 as a replica that is being added to t-0.
func withReassignmentAdding3(c *cluster) {
	c.putTopicJSON("t", `"partitions":{"0":[1,2,3]},"adding_replicas":{"0":[3]},"removing_replicas":{}`)
}

// These changes are about what the brokers report.

// withSilentBroker makes a broker accept kstate's connection but not respond.
func withSilentBroker(id int32) func(*cluster) {
	return func(c *cluster) { c.response(id).Contact = state.Silent }
}

// withWrongControllerOn makes the brokers believe that broker 3 is the controller.
func withWrongControllerOn(ids ...int32) func(*cluster) {
	return func(c *cluster) {
		for _, id := range ids {
			c.response(id).OtherController = new(int32(3))
		}
	}
}

// withLeaderRejectingT0 makes broker 1 reject requests for t-0, although it is the leader.
func withLeaderRejectingT0(c *cluster) {
	c.response(1).Refusals = []state.Refusal{{Observed: observedT0, Code: model.ErrNotLeaderOrFollower}}
}

// withUnservedLeaderLog is like withLeaderRejectingT0, and broker 1 has a log that it doesn't serve.
func withUnservedLeaderLog(c *cluster) {
	withLeaderRejectingT0(c)
	c.response(1).Logs["t"] = unservedLog(1000)
}

// withT0UnknownToBrokers leaves t-0 out of every broker's metadata.
func withT0UnknownToBrokers(c *cluster) {
	c.queryBrokers()
	c.Brokers.Disputes = []state.ReportedPartition{
		{Observed: observedT0, Missing: true, Leader: model.NoLeader, Epoch: state.Unknown},
	}
}

// withStaleMetadataOn makes a broker believe that broker 3 leads t-0.
func withStaleMetadataOn(id int32) func(*cluster) {
	return func(c *cluster) {
		c.response(id).Stale = []state.ReportedPartition{{Observed: observedT0, Leader: 3}}
	}
}

// withBroker3StalledOnU keeps broker 3 out of the ISR of u-0, which broker 2 leads.
func withBroker3StalledOnU(kind state.StallKind) func(*cluster) {
	return func(c *cluster) {
		c.setState("u-0", leader(2), isr(2, 1))
		c.addStalledFollower(observedU0, 3, kind)
	}
}

// withSlowBroker3 lets broker 3's log for u-0 grow, but too slowly to catch up.
func withSlowBroker3(c *cluster) {
	withBroker3StalledOnU(state.FetchesNothing)(c)
	c.response(3).Logs["u"][0].Growth = 200
}

// withStrayLogOn gives a broker a log for old-0, a partition that is not in ZooKeeper.
func withStrayLogOn(id int32) func(*cluster) {
	return func(c *cluster) {
		c.response(id).Logs["old"] = unservedLog(5000)
		c.response(id).Strays = map[string][]int32{"old": {0}}
	}
}

// withBroker3ReplicasOffline makes the metadata list all of broker 3's replicas as offline, while
// the broker is still registered. contact and dirs are the result of querying it.
func withBroker3ReplicasOffline(contact state.Contact, dirs ...state.LogDir) func(*cluster) {
	return func(c *cluster) {
		withBroker3InNoISR(c)
		c.Brokers = state.BrokerAnswers{ControllerEpoch: 1, Brokers: map[int32]*state.BrokerAnswer{
			1: {Epoch: 1, Contact: state.Answered},
			2: {Epoch: 1, Contact: state.Answered},
			3: {Epoch: 1, Contact: contact, Dirs: dirs, Offline: map[string][]int32{"t": {0}, "u": {0}}},
		}}
	}
}
