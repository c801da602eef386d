package clitest

import (
	"fmt"

	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// ClusterZnodes returns the znodes of a cluster without /controller, parents first. place chooses each
// partition's replicas and leader. All replicas are in sync.
func ClusterZnodes(
	brokers int32, topics, partitions int, place func(topic, partition int) (replicas []int32, leader int32),
) []server.Znode {
	znodes := []server.Znode{
		{Path: "/brokers"},
		{Path: znode.BrokerIDsPath},
		{Path: znode.TopicsPath},
		{Path: "/admin"},
		{Path: znode.DeleteTopicsPath},
		{Path: znode.ControllerEpochPath, Data: []byte("1")},
	}
	for id := int32(1); id <= brokers; id++ {
		znodes = append(znodes, server.Znode{Path: znode.BrokerIDPath(id), Data: BrokerRegistration(id)})
	}

	for i := range topics {
		name := fmt.Sprintf("orders-of-the-day-%04d", i)
		topic := znode.TopicAssignment{Version: 2}
		descendants := []server.Znode{{Path: znode.TopicPath(name) + "/partitions"}}
		for n := range int32(partitions) {
			replicas, leader := place(i, int(n))
			topic.Partitions = append(topic.Partitions, znode.PartitionAssignment{
				Partition:         n,
				ReplicaAssignment: model.ReplicaAssignment{Replicas: replicas},
			})
			descendants = append(descendants, partitionZnodes(model.TP(name, n), leader, replicas)...)
		}
		znodes = append(znodes, server.Znode{Path: znode.TopicPath(name), Data: znode.EncodeTopic(topic)})
		znodes = append(znodes, descendants...)
	}
	return znodes
}

// partitionZnodes returns a partition's znode and its state znode.
func partitionZnodes(tp model.TopicPartition, leader int32, isr []int32) []server.Znode {
	leadership := model.LeaderIsrAndControllerEpoch{
		LeaderAndIsr:    model.LeaderAndIsr{Leader: leader, ISR: isr},
		ControllerEpoch: 1,
	}
	return []server.Znode{
		{Path: znode.TopicPartitionPath(tp)},
		{Path: znode.TopicPartitionStatePath(tp), Data: znode.EncodePartitionState(leadership)},
	}
}

// BrokerRegistration returns the data of /brokers/ids/ID for a broker on loopback port 9090+id.
func BrokerRegistration(id int32) []byte {
	const version, noJMXPort, timestamp = 5, -1, 0
	endpoint := model.Endpoint{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "127.0.0.1", Port: 9090 + id}
	return znode.EncodeBroker(&model.Broker{Endpoints: []model.Endpoint{endpoint}}, version, noJMXPort, timestamp)
}

// ControllerData returns the data of /controller when broker 1 is the controller.
func ControllerData() []byte {
	const version, broker, timestamp, noKRaftEpoch = 2, 1, 1, -1
	return znode.EncodeController(version, broker, timestamp, noKRaftEpoch)
}
