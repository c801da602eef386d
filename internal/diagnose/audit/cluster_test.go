package audit

import (
	"crypto/md5"
	"fmt"
	"strings"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/model"
	"kstate/model/znode"
)

// This file defines the cluster that most tests start from, and the methods that break it. For
// example, this takes t-0 offline because its last in-sync replica is down:
//
//	c := healthyCluster()
//	c.removeBrokers(3)
//	c.setState("t-0", noLeader, isr(3))
//	text := auditText(t, c.Snapshot)
//
// The methods only edit the snapshot. No controller reacts to them.

// A cluster is a snapshot that a test is building.
type cluster struct{ *state.Snapshot }

// healthyCluster returns a cluster without findings. Brokers 1, 2 and 3 are up, and broker 1 is the
// controller. The brokers have not been queried, and their static configs are unknown.
//
//	partition  replicas  leader  ISR
//	t-0        1,2,3     1       1,2,3
//	u-0        2,3,1     2       2,3,1
func healthyCluster() *cluster {
	c := &cluster{state.NewSnapshot("")}
	for _, path := range znode.PersistentPaths() {
		c.put(path, "")
	}
	for id := int32(1); id <= 3; id++ {
		c.addBroker(id)
	}
	c.setController(1)
	c.put(znode.ControllerEpochPath, "1")

	c.setTopic("t", replicas(1, 2, 3), leader(1), isr(1, 2, 3))
	c.setTopic("u", replicas(2, 3, 1), leader(2), isr(2, 3, 1))
	return c
}

// put writes a persistent znode, created at zxid 1 and modified at time 5.
func (c *cluster) put(path, data string) {
	c.Apply(model.Znode{Path: path, Data: []byte(data), Stat: model.Stat{Czxid: 1, Mtime: 5}})
}

// putEphemeral is like put, but the znode belongs to session 1.
func (c *cluster) putEphemeral(path, data string) {
	c.Apply(model.Znode{Path: path, Data: []byte(data), Stat: model.Stat{Czxid: 1, Mtime: 5, EphemeralOwner: 1}})
}

// registration returns the content of a broker's znode. The port is the broker's ID.
func registration(id int32) string {
	endpoint := model.Endpoint{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "a", Port: id}
	return encodeBroker(&model.Broker{Endpoints: []model.Endpoint{endpoint}})
}

func encodeBroker(broker *model.Broker) string {
	const version, noJMXPort, timestamp = 5, -1, 0
	return string(znode.EncodeBroker(broker, version, noJMXPort, timestamp))
}

func (c *cluster) addBroker(id int32) { c.putEphemeral(znode.BrokerIDPath(id), registration(id)) }

// removeBrokers deletes the brokers' registrations, but leaves them in their ISRs.
func (c *cluster) removeBrokers(ids ...int32) {
	for _, id := range ids {
		c.Znodes.Remove(znode.BrokerIDPath(id))
	}
}

// setHosts registers a broker with a PLAINTEXT listener on the first host, and an SSL listener on
// the second if there is one. For broker 3, their ports are 9030 and 9031.
func (c *cluster) setHosts(id int32, hosts ...string) {
	c.putEphemeral(znode.BrokerIDPath(id), encodeBroker(&model.Broker{Endpoints: endpointsOn(id, hosts...)}))
}

// setRacks registers brokers 1, 2 and so on in the given racks.
func (c *cluster) setRacks(racks ...string) {
	for i, rack := range racks {
		id := int32(i + 1)
		c.putEphemeral(znode.BrokerIDPath(id), encodeBroker(&model.Broker{Rack: rack, Endpoints: endpointsOn(id, "a")}))
	}
}

func endpointsOn(id int32, hosts ...string) []model.Endpoint {
	listeners := []string{"PLAINTEXT", "SSL"}
	var endpoints []model.Endpoint
	for i, host := range hosts {
		port := 9000 + 10*id + int32(i)
		endpoints = append(endpoints, model.Endpoint{Listener: listeners[i], Protocol: listeners[i], Host: host, Port: port})
	}
	return endpoints
}

func (c *cluster) setController(id int32) {
	const version, timestamp, noKRaftEpoch = 2, 1, -1
	c.putEphemeral(znode.ControllerPath, string(znode.EncodeController(version, id, timestamp, noKRaftEpoch)))
}

// topicID returns the ID that a topic gets by default.
func topicID(topic string) model.Uuid { return md5.Sum([]byte(topic)) }

// setTopic gives a topic a single partition with the given replicas and state.
func (c *cluster) setTopic(topic string, assigned []int32, fields ...stateField) {
	c.setReplicas(topic, assigned)
	c.setState(topic+"-0", fields...)
}

// setReplicas writes a topic's znode, with a partition for each list. It writes no state znodes.
func (c *cluster) setReplicas(topic string, lists ...[]int32) {
	var partitions []string
	for n, list := range lists {
		partitions = append(partitions, fmt.Sprintf(`"%d":[%s]`, n, model.JoinIDs(list)))
	}
	c.putTopic(topic, topicID(topic), strings.Join(partitions, ","))
}

// putTopic is like setReplicas but takes the topic's ID, and its partitions as JSON: "0":[1,2,3].
func (c *cluster) putTopic(topic string, id model.Uuid, partitions string) {
	const format = `{"version":3,"topic_id":"%s","partitions":{%s},"adding_replicas":{},"removing_replicas":{}}`
	c.put(znode.TopicPath(topic), fmt.Sprintf(format, id, partitions))
}

// putTopicJSON writes a topic's znode with its default ID and the given JSON fields.
func (c *cluster) putTopicJSON(topic, fields string) {
	c.put(znode.TopicPath(topic), fmt.Sprintf(`{"version":3,"topic_id":"%s",%s}`, topicID(topic), fields))
}

// addOfflineTopic adds a topic whose only replica is on a broker that died at the given time.
func (c *cluster) addOfflineTopic(topic string, broker int32, diedAt int64) {
	c.setTopic(topic, replicas(broker), noLeader, isr(broker))
	c.Znodes.Edit(statePath(topic + "-0")).Mtime = diedAt
}

func (c *cluster) removeTopic(topic string) { c.Znodes.Remove(znode.TopicPath(topic)) }

func (c *cluster) requestDeletion(topic string) { c.put(znode.DeleteTopicPath(topic), "") }

// replicas labels a list of brokers in a call.
func replicas(ids ...int32) []int32 { return ids }

// A stateField sets one field of a partition's state znode.
type stateField func(*model.LeaderIsrAndControllerEpoch)

func leader(id int32) stateField {
	return func(s *model.LeaderIsrAndControllerEpoch) { s.Leader = id }
}

func isr(ids ...int32) stateField {
	return func(s *model.LeaderIsrAndControllerEpoch) { s.ISR = ids }
}

func leaderEpoch(epoch int32) stateField {
	return func(s *model.LeaderIsrAndControllerEpoch) { s.LeaderEpoch = epoch }
}

func controllerEpoch(epoch int32) stateField {
	return func(s *model.LeaderIsrAndControllerEpoch) { s.ControllerEpoch = epoch }
}

func noLeader(s *model.LeaderIsrAndControllerEpoch) { s.Leader = model.NoLeader }

// recovering marks a leader that was elected uncleanly.
func recovering(s *model.LeaderIsrAndControllerEpoch) { s.Recovery = model.Recovering }

// setState writes the state znode of a partition such as "t-0". By default, the controller epoch
// is 1 and the leader epoch is 0.
func (c *cluster) setState(partition string, fields ...stateField) {
	c.put(statePath(partition), string(encodeState(fields...)))
}

func encodeState(fields ...stateField) []byte {
	s := model.LeaderIsrAndControllerEpoch{ControllerEpoch: 1}
	for _, set := range fields {
		set(&s)
	}
	return znode.EncodePartitionState(s)
}

// statePath returns the path of the state znode of a partition such as "t-0".
func statePath(partition string) string {
	dash := strings.LastIndex(partition, "-")
	return znode.TopicPartitionsPath(partition[:dash]) + "/" + partition[dash+1:] + "/state"
}

// setTopicConfig replaces a topic's configs with a single one.
func (c *cluster) setTopicConfig(topic, key, value string) {
	c.put(znode.TopicConfigPath(topic), string(znode.EncodeConfig(map[string]string{key: value})))
}

// setBrokerConfig replaces the dynamic configs of a broker, or of "<default>", with a single one.
func (c *cluster) setBrokerConfig(broker, key, value string) {
	c.put(znode.ConfigBrokersPath+"/"+broker, string(znode.EncodeConfig(map[string]string{key: value})))
}

// throttleBroker3 limits how many bytes per second broker 3 fetches for the given topics.
func (c *cluster) throttleBroker3(rate int64, topics ...string) {
	for _, topic := range topics {
		c.setTopicConfig(topic, "follower.replication.throttled.replicas", "*")
	}
	c.setBrokerConfig("3", "follower.replication.throttled.rate", fmt.Sprint(rate))
}

// override returns static broker configs with one entry, as if given with kstate's --override.
func override(key, value string) *config.Broker {
	return new(config.Broker).With(config.OverrideSource, key, value)
}

// setStaticMinISR tells kstate the two static broker configs that decide whether a broker can stop
// safely: min.insync.replicas is n, and unclean leader election is disabled.
func (c *cluster) setStaticMinISR(n int) {
	configs := override(config.MinISR, fmt.Sprint(n)).With(config.OverrideSource, model.UncleanSetting, "false")
	c.Snapshot = c.With(configs)
}

// setRelease sets the range of Kafka releases that the brokers may be running.
func (c *cluster) setRelease(oldest, newest model.InterBrokerProtocol) {
	c.Config.Inferred.Releases = model.ReleaseRange{}.Since(oldest).Until(newest)
}

// freeze returns a snapshot that later edits to c's znodes don't affect. A Monitor needs that, because
// it compares each snapshot with the previous one.
func (c *cluster) freeze() *state.Snapshot {
	frozen := c.Snapshot
	c.Snapshot = frozen.Fork()
	return frozen
}

// writtenAt is the time of the znodes that snapshotAfter returns, in Unix milliseconds.
const writtenAt = 1_700_000_000_000

// snapshotAfter returns the cluster as kstate would read it live, if every znode had the given age
// and the controller made no progress. In contrast, c.Snapshot has no clock, like a saved file.
func (c *cluster) snapshotAfter(age time.Duration) *state.Snapshot {
	snap := c.Fork()
	for node := range c.All {
		node.Stat.Ctime = writtenAt
		node.Stat.Mtime = writtenAt
		snap.Apply(node)
	}
	snap.Timing = state.Timing{Timeouts: state.DefaultTimeouts, Now: writtenAt + age.Milliseconds(), Watched: true}
	return snap
}

// liveSnapshot returns the cluster as kstate would read it right after all its znodes were written.
func (c *cluster) liveSnapshot() *state.Snapshot { return c.snapshotAfter(0) }

// busySnapshotAfter is like snapshotAfter, but the controller finished other work a second ago.
func (c *cluster) busySnapshotAfter(age time.Duration) *state.Snapshot {
	snap := c.snapshotAfter(age)
	snap.Timing.Advanced = snap.Timing.Now - time.Second.Milliseconds()
	return snap
}
