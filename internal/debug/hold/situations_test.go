package hold_test

import (
	"testing"
	"time"

	"kstate/internal/debug/hold"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// This file has the ways in which tests change a rig's cluster (see rig_test.go), and the situations
// that many of them start from. Unless a method calls run, the controller has yet to react to it.

// The partitions t-0, t-1 and u-0. A new rig has only the first.
var (
	t0 = model.TP("t", 0)
	t1 = model.TP("t", 1)
	u0 = model.TP("u", 0)
)

// putZnode creates or sets a znode. It creates the parent too, if that is missing.
func (r *rig) putZnode(path string, data []byte) {
	if parent := znode.ParentPath(path); parent != "/" {
		r.store.Apply(0, server.Create(parent, nil, 0))
	}
	created, _ := r.store.Apply(0, server.Create(path, data, 0))
	if created.Code != server.OK {
		r.store.Apply(0, server.Set(path, data, server.AnyVersion))
	}
}

func (r *rig) deleteZnode(path string) { r.store.Apply(0, server.Delete(path, server.AnyVersion)) }

// Brokers and the controller.

func (r *rig) startBroker(brokers ...int32) {
	const version, noJMXPort, timestamp = 5, -1, 1
	for _, id := range brokers {
		endpoint := model.Endpoint{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "127.0.0.1", Port: 9092 + id}
		broker := &model.Broker{ID: id, Endpoints: []model.Endpoint{endpoint}}
		registration := znode.EncodeBroker(broker, version, noJMXPort, timestamp)
		r.sessions[id], _ = r.store.CreateSession(time.Hour)
		r.store.Multi(r.sessions[id], []server.Op{server.Create(znode.BrokerIDPath(id), registration, server.Ephemeral)})
	}
}

func (r *rig) killBroker(brokers ...int32) {
	for _, id := range brokers {
		r.store.Expire(r.sessions[id])
	}
}

func (r *rig) restartBroker(broker int32) {
	r.killBroker(broker)
	r.startBroker(broker)
}

// fireRegistrationWatch reports that a broker's registration was deleted, but queues no BrokerChange event.
func (r *rig) fireRegistrationWatch(broker int32) {
	r.inject(&model.WatchFired{Kind: model.NodeDeleted, Path: znode.BrokerIDPath(broker)})
}

// triggerFailover makes the rig's controller resign and win the next election.
func (r *rig) triggerFailover() { r.deleteZnode(znode.ControllerPath) }

// makeBroker2Controller takes the role away from the rig's controller, and fences its writes with a later epoch.
func (r *rig) makeBroker2Controller() {
	r.putZnode(znode.ControllerPath, controllerZnodeOf(2))
	r.putZnode(znode.ControllerEpochPath, znode.EncodeControllerEpoch(9))
}

// controllerZnodeOf returns the data of a /controller znode that names broker.
func controllerZnodeOf(broker int32) []byte {
	const version, timestamp, noKRaftEpoch = 1, 1, -1
	return znode.EncodeController(version, broker, timestamp, noKRaftEpoch)
}

// Topics.

func onBrokers(replicas ...int32) []int32 { return replicas }

// writeTopicT writes the znode of topic t, with one list of replicas for each partition.
func (r *rig) writeTopicT(partitions ...[]int32) {
	r.putZnode(znode.TopicPath("t"), encodeTopic(model.Uuid{1}, partitions...))
}

// addPartitionT1 gives topic t a second partition.
func (r *rig) addPartitionT1(replicas []int32) { r.writeTopicT(onBrokers(1, 2, 3), replicas) }

// createTopic adds a topic with one partition on the given brokers, and lets the controller run.
func (r *rig) createTopic(topic string, replicas []int32) {
	var id model.Uuid
	copy(id[:], topic)
	r.putZnode(znode.TopicPath(topic), encodeTopic(id, replicas))
	r.run()
}

func encodeTopic(id model.Uuid, partitions ...[]int32) []byte {
	topic := znode.TopicAssignment{Version: 3, ID: id}
	for n, replicas := range partitions {
		topic.Partitions = append(topic.Partitions, znode.PartitionAssignment{
			Partition:         int32(n),
			ReplicaAssignment: model.ReplicaAssignment{Replicas: replicas},
		})
	}
	return znode.EncodeTopic(topic)
}

// configure replaces the config of topic t with one setting.
func (r *rig) configure(name, value string) {
	r.putZnode(znode.TopicConfigPath("t"), znode.EncodeConfig(map[string]string{name: value}))
}

// Requests. A method that sends one returns its ID.

func (r *rig) clientSends(request model.Request) uint64 {
	r.lastRequestID++
	r.world.Push(&model.Asked{ID: r.lastRequestID, Request: request})
	return r.lastRequestID
}

// brokerSends is the same as clientSends. Only the kind of request shows that it comes from a broker.
func (r *rig) brokerSends(request model.Request) { r.clientSends(request) }

func (r *rig) operatorSends(request model.Request) uint64 {
	r.lastRequestID++
	id := r.lastRequestID | hold.OperatorRequestBit
	r.world.Push(&model.Asked{ID: id, Request: request})
	return id
}

func moveTo(tp model.TopicPartition, brokers ...int32) model.ReassignmentTarget {
	return model.ReassignmentTarget{TopicPartition: tp, Target: brokers}
}

func reassignment(targets ...model.ReassignmentTarget) model.Request {
	return &model.AlterPartitionReassignments{Partitions: targets}
}

// clientReassignsT0To asks, as a client, for t-0 to move to the given brokers.
func (r *rig) clientReassignsT0To(brokers ...int32) uint64 {
	return r.clientSends(reassignment(moveTo(t0, brokers...)))
}

// clientReassignsT0ByZnodeTo makes the same request through /admin/reassign_partitions.
func (r *rig) clientReassignsT0ByZnodeTo(brokers ...int32) {
	request := []znode.PartitionReassignment{{TopicPartition: t0, Replicas: brokers}}
	r.putZnode(znode.ReassignPartitionsPath, znode.EncodeReassignPartitions(request))
}

func (r *rig) clientRequestsElection(kind model.ElectionType, partitions ...model.TopicPartition) uint64 {
	return r.clientSends(&model.ElectLeaders{Type: kind, Partitions: partitions})
}

// clientMarksForDeletion creates the topics' znodes under /admin/delete_topics, as a client.
func (r *rig) clientMarksForDeletion(topics ...string) {
	for _, topic := range topics {
		r.putZnode(znode.DeleteTopicPath(topic), nil)
	}
}

// operatorRequestsSteppedDeletion requests a deletion without that znode, in order to step through it.
func (r *rig) operatorRequestsSteppedDeletion(topic string) {
	r.hold.RequestStepped(topic)
	r.world.Push(&model.WatchFired{Path: znode.DeleteTopicsPath, Kind: model.NodeChildrenChanged})
}

// operatorConfirms confirms the erasure to which the pending step belongs, and writes the markers that are due.
func (r *rig) operatorConfirms() {
	if topics := r.hold.PermitErasure(); len(topics) > 0 {
		r.world.Perform(r.hold.MarkersCall(topics))
		r.hold.FinishMarkers(topics)
	}
}

// clientSendsDeleteTopics asks for the deletion of a topic as a client that waits for the response.
func (r *rig) clientSendsDeleteTopics(topic string) uint64 {
	return r.clientSends(&model.DeleteTopics{
		Version:  5,
		Mutation: model.Mutation{TimeoutMillis: 60_000},
		Topics:   []model.TopicOrID{{Topic: topic}},
	})
}

// leaderProposesISR sends the AlterPartition request with which broker 1 changes the ISR of t-0.
func (r *rig) leaderProposesISR(isr ...int32) {
	view := r.engine.View()
	current := view.Leadership(t0)
	r.brokerSends(&model.AlterPartition{
		BrokerID:    1,
		BrokerEpoch: view.Broker(1).Epoch,
		Partitions: []model.AlterPartitionEntry{
			{TopicPartition: t0, ISR: isr, LeaderEpoch: current.LeaderEpoch, PartitionEpoch: current.PartitionEpoch},
		},
	})
}

// leaderWritesISRToZooKeeper changes the ISR of t-0 behind the controller's back, as broker 1 would before Kafka 2.7.
func (r *rig) leaderWritesISRToZooKeeper(isr ...int32) {
	state := model.LeaderIsrAndControllerEpoch{LeaderAndIsr: model.LeaderAndIsr{Leader: 1, ISR: isr}, ControllerEpoch: 1}
	r.putZnode(znode.TopicPartitionStatePath(t0), znode.EncodePartitionState(state))
}

// States of the cluster. Each leaves the controller idle.

// makeBroker2Preferred makes broker 2 the preferred replica of t-0. Broker 1 still leads.
func (r *rig) makeBroker2Preferred() {
	r.clientReassignsT0To(2, 1, 3)
	r.run()
}

// shrinkISRToLeader leaves broker 1 alone in the ISR of t-0. Brokers 2 and 3 are up.
func (r *rig) shrinkISRToLeader() {
	r.killBroker(2, 3)
	r.run()
	r.startBroker(2, 3)
	r.run()
}

// takeOffline leaves t-0 without a leader: broker 1 is down, and the others are up but out of sync.
func (r *rig) takeOffline() {
	r.shrinkISRToLeader()
	r.killBroker(1)
	r.run()
}

// newOfflineUncleanRig returns a rig in which all replicas of t-0 are down and t allows unclean elections.
// Broker 1 was the last in the ISR.
func newOfflineUncleanRig(t *testing.T) *rig {
	r := newRig(t)
	r.killBroker(2, 3)
	r.run()
	r.killBroker(1)
	r.run()
	r.configure(model.UncleanSetting, "true")
	return r
}

// Work for the controller. Each of these functions leaves it with an event to handle.

func requestPreferredElection(r *rig) {
	r.makeBroker2Preferred()
	r.clientRequestsElection(model.PreferredElection, t0)
}

func requestPreferredElectionByZnode(r *rig) {
	r.makeBroker2Preferred()
	r.putZnode(znode.PreferredReplicaElectionPath, []byte(`{"version":1,"partitions":[{"topic":"t","partition":0}]}`))
}

func requestUncleanElection(r *rig) {
	r.takeOffline()
	r.clientRequestsElection(model.UncleanElection, t0)
}

func requestReassignment(r *rig) { r.clientReassignsT0To(4, 2) }
func requestDeletion(r *rig)     { r.clientMarksForDeletion("t") }
func killLeader(r *rig)          { r.killBroker(1) }

// killLastInSync causes an unclean election, which the topic's config allows.
func killLastInSync(r *rig) {
	r.configure(model.UncleanSetting, "true")
	r.shrinkISRToLeader()
	r.killBroker(1)
}

// completeReassignment starts moving t-0 to brokers 1 and 4, and reports that broker 4 has caught up.
func completeReassignment(r *rig) {
	r.clientReassignsT0To(1, 4)
	r.run()
	r.leaderProposesISR(1, 2, 3, 4)
}
