package shadow

// This file holds what brokers, tools and operators can do to the cluster of a testRig (see
// rig_test.go). Except for makeBroker3Controller, an action only changes znodes or queues a request.
// The controller and the tracker react when they next run.

import (
	"fmt"
	"slices"
	"time"

	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// noSession is the session ID for writes that create no ephemeral znode.
const noSession = 0

// create creates a znode and its parents. It leaves an existing znode unchanged.
func (r *testRig) create(path string, data []byte) {
	r.t.Helper()
	for i := 1; i < len(path); i++ {
		if path[i] == '/' {
			r.store.Apply(noSession, server.Create(path[:i], nil, server.Persistent))
		}
	}

	result, _ := r.store.Apply(noSession, server.Create(path, data, server.Persistent))
	if result.Code != server.OK && result.Code != server.NodeExists {
		r.t.Fatalf("create %s: %s", path, result.Code)
	}
}

func (r *testRig) set(path string, data []byte) {
	r.t.Helper()
	result, _ := r.store.Apply(noSession, server.Set(path, data, server.AnyVersion))
	if result.Code != server.OK {
		r.t.Fatalf("set %s: %s", path, result.Code)
	}
}

func (r *testRig) remove(path string) {
	r.t.Helper()
	result, _ := r.store.Apply(noSession, server.Delete(path, server.AnyVersion))
	if result.Code != server.OK {
		r.t.Fatalf("delete %s: %s", path, result.Code)
	}
}

func (r *testRig) read(path string) model.Znode {
	data, stat, code := r.store.Get(path)
	return model.Znode{Path: path, Data: data, Stat: stat.Stat, Missing: code == server.NoNode}
}

func (r *testRig) exists(path string) bool { return !r.read(path).Missing }

// startBroker registers a broker as Kafka does, with a create and a set in one transaction.
func (r *testRig) startBroker(id int32) {
	session, _ := r.store.CreateSession(time.Hour)
	r.sessions[id] = session

	path := znode.BrokerIDPath(id)
	endpoint := model.Endpoint{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "h", Port: 9092}
	data := encodeRegistration(&model.Broker{ID: id, Endpoints: []model.Endpoint{endpoint}}, latestRegistrationVersion)
	r.store.Multi(session, []server.Op{server.Create(path, nil, server.Ephemeral), server.Set(path, data, 0)})
}

// Versions of a broker's registration.
const (
	oldRegistrationVersion    = 4 // before Kafka 2.7
	latestRegistrationVersion = 5
)

func encodeRegistration(broker *model.Broker, version int32) []byte {
	const noJMXPort, timestampMillis = -1, 1
	return znode.EncodeBroker(broker, version, noJMXPort, timestampMillis)
}

func (r *testRig) killBroker(id int32) { r.store.Expire(r.sessions[id]) }

// expireControllerSession leaves the cluster without a controller, until renewControllerSession.
func (r *testRig) expireControllerSession() { r.world.Expire() }

// renewControllerSession reconnects the controller, which is then elected again in a new epoch.
func (r *testRig) renewControllerSession() { r.world.Renew() }

// failLogDir makes a broker lose its replicas of the given partitions, and notify the controller.
func (r *testRig) failLogDir(broker int32, partitions ...model.TopicPartition) {
	for _, tp := range partitions {
		r.inFailedDir[model.Replica{TopicPartition: tp, Broker: broker}] = true
	}
	r.lastRequestID++
	r.create(znode.LogDirEventPath(fmt.Sprintf("%010d", r.lastRequestID)), znode.EncodeLogDirEvent(broker))
}

// createTopic creates a topic with one partition for each list of replicas.
func (r *testRig) createTopic(name string, replicas ...[]int32) {
	topic := znode.TopicAssignment{Version: 3}
	copy(topic.ID[:], name) // a different ID for each topic
	for _, ids := range replicas {
		appendPartition(&topic, ids)
	}
	r.create(znode.TopicPath(name), znode.EncodeTopic(topic))
}

func (r *testRig) addPartition(name string, replicas []int32) {
	r.t.Helper()
	path := znode.TopicPath(name)
	topic, _, err := znode.DecodeTopic(path, r.read(path).Data)
	if err != nil {
		r.t.Fatal(err)
	}
	appendPartition(&topic, replicas)
	r.set(path, znode.EncodeTopic(topic))
}

func appendPartition(topic *znode.TopicAssignment, replicas []int32) {
	topic.Partitions = append(topic.Partitions, znode.PartitionAssignment{
		Partition:         int32(len(topic.Partitions)),
		ReplicaAssignment: model.ReplicaAssignment{Replicas: replicas},
	})
}

func (r *testRig) requestDeletion(topic string) { r.create(znode.DeleteTopicPath(topic), nil) }

// removeTopicByHand removes the znodes of a topic that has one partition.
func (r *testRig) removeTopicByHand(topic string) {
	r.t.Helper()
	tp := model.TP(topic, 0)
	r.remove(znode.TopicPartitionStatePath(tp))
	r.remove(znode.TopicPartitionPath(tp))
	r.remove(znode.TopicPartitionsPath(topic))
	r.remove(znode.TopicPath(topic))
}

// reassignByZnode requests the same replicas for each of the partitions, in /admin/reassign_partitions.
func (r *testRig) reassignByZnode(replicas []int32, partitions ...model.TopicPartition) {
	var entries []znode.PartitionReassignment
	for _, tp := range partitions {
		entries = append(entries, znode.PartitionReassignment{TopicPartition: tp, Replicas: replicas})
	}
	r.create(znode.ReassignPartitionsPath, znode.EncodeReassignPartitions(entries))
}

// writeState writes the state znode of a topic's partition 0, in the controller's place.
func (r *testRig) writeState(topic string, state model.LeaderAndIsr) {
	r.t.Helper()
	data := znode.EncodePartitionState(model.LeaderIsrAndControllerEpoch{LeaderAndIsr: state, ControllerEpoch: r.tracker.epoch})
	r.set(znode.TopicPartitionStatePath(model.TP(topic, 0)), data)
}

// oldControllerZnode names broker 3, in the format of an old release.
const oldControllerZnode = `{"version":1,"brokerid":3,"timestamp":"1"}`

// makeBroker3Controller makes broker 3 the controller, with two separate writes as before Kafka 2.1. No
// controller actually runs there. It then lets the tracker react.
func (r *testRig) makeBroker3Controller() {
	r.remove(znode.ControllerPath)
	r.deliverChanges()

	session, _ := r.store.CreateSession(time.Hour)
	r.store.Apply(session, server.Create(znode.ControllerPath, []byte(oldControllerZnode), server.Ephemeral))
	r.set(znode.ControllerEpochPath, znode.EncodeControllerEpoch(r.tracker.epoch+1))
	r.letReact()
}

// sendRequest gives the controller a request of the Kafka protocol. The tracker can't see it. The
// remaining actions are all such requests.
func (r *testRig) sendRequest(request model.Request) {
	r.lastRequestID++
	r.world.Push(&model.Asked{ID: r.lastRequestID, Request: request})
}

// alterISR sends an AlterPartition request from tp's leader.
func (r *testRig) alterISR(tp model.TopicPartition, isr []int32) {
	r.t.Helper()
	view := r.controller.View()
	current := view.Leadership(tp)
	if current == nil || view.Broker(current.Leader) == nil {
		r.t.Fatalf("%s has no leader", tp)
	}

	r.sendRequest(&model.AlterPartition{
		Version:     1,
		BrokerID:    current.Leader,
		BrokerEpoch: view.Broker(current.Leader).Epoch,
		Partitions: []model.AlterPartitionEntry{{
			TopicPartition: tp,
			ISR:            isr,
			LeaderEpoch:    current.LeaderEpoch,
			PartitionEpoch: current.PartitionEpoch,
		}},
	})
}

// joinISR has the leaders of the partitions add a broker that has caught up to their ISRs.
func (r *testRig) joinISR(broker int32, partitions ...model.TopicPartition) {
	r.t.Helper()
	for _, tp := range partitions {
		r.alterISR(tp, append(slices.Clone(r.controller.View().Partition(tp).ISR()), broker))
	}
}

// leaveISR has tp's leader drop a slow follower from the ISR.
func (r *testRig) leaveISR(broker int32, tp model.TopicPartition) {
	r.t.Helper()
	r.alterISR(tp, model.Without(r.controller.View().Partition(tp).ISR(), []int32{broker}))
}

func (r *testRig) requestShutdown(broker int32) {
	r.sendRequest(&model.ControlledShutdown{BrokerID: broker, BrokerEpoch: r.controller.View().Broker(broker).Epoch})
}

func (r *testRig) requestElection(kind model.ElectionType, partitions ...model.TopicPartition) {
	r.sendRequest(&model.ElectLeaders{Type: kind, Partitions: partitions})
}

// reassign requests new replicas for tp. An empty list cancels its reassignment.
func (r *testRig) reassign(tp model.TopicPartition, replicas []int32) {
	target := model.ReassignmentTarget{TopicPartition: tp, Target: replicas, Cancel: len(replicas) == 0}
	r.sendRequest(&model.AlterPartitionReassignments{Partitions: []model.ReassignmentTarget{target}})
}
