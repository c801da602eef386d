package cli

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"

	"kstate/internal/testkit/clitest"
	"kstate/model"
	"kstate/model/znode"
)

// A damagedTree is a small cluster that is damaged at random. Broker 1 is its controller.
type damagedTree struct {
	random *rand.Rand
	topics map[string]*znode.TopicAssignment
	znodes map[string]string // by path

	mayLoseAllReplicas bool // some partition has no replicas, or is to have none
}

const damagedTreeBrokers = 4

func newHealthyTree(random *rand.Rand) *damagedTree {
	d := &damagedTree{random: random, topics: map[string]*znode.TopicAssignment{}, znodes: map[string]string{}}
	d.znodes[znode.ControllerPath] = string(clitest.ControllerData())
	d.znodes[znode.ControllerEpochPath] = "7"
	for id := int32(1); id <= damagedTreeBrokers; id++ {
		d.znodes[znode.BrokerIDPath(id)] = string(clitest.BrokerRegistration(id))
	}

	for i, name := range []string{"a", "b"} {
		topic := &znode.TopicAssignment{ID: model.Uuid{0: 1, 15: byte(i)}}
		for n := range 2 + random.Int32N(2) {
			replicas := []int32{n + 1, n + 2}
			assignment := model.ReplicaAssignment{Replicas: replicas}
			topic.Partitions = append(topic.Partitions, znode.PartitionAssignment{Partition: n, ReplicaAssignment: assignment})
			d.setState(model.TP(name, n), replicas[random.IntN(2)], replicas)
		}
		d.topics[name] = topic
		d.znodes[znode.TopicPath(name)] = string(znode.EncodeTopic(*topic))
		d.znodes[znode.TopicConfigPath(name)] = string(znode.EncodeConfig(nil))
	}
	return d
}

func newDamagedTree(random *rand.Rand) *damagedTree {
	d := newHealthyTree(random)
	damages := []func(model.TopicPartition){
		d.markForDeletion, d.markForDeletion, d.reassignToNobody, d.scrambleReassignment, d.scrambleReplicas,
		d.scrambleState, d.requestReassignment, d.requestElection, d.stopBroker, d.removeZnode, d.corruptZnode,
	}
	for range 1 + random.IntN(5) {
		// Most damage hits one topic, because it is combinations that go wrong.
		topic := []string{"a", "a", "a", "b"}[random.IntN(4)]
		damages[random.IntN(len(damages))](model.TP(topic, random.Int32N(2)))
	}
	return d
}

func (d *damagedTree) encode() string {
	var tree rawTree
	for _, path := range slices.Sorted(maps.Keys(d.znodes)) {
		if path == znode.ControllerPath || znode.ParentPath(path) == znode.BrokerIDsPath {
			tree.addEphemeral(path, d.znodes[path])
		} else {
			tree.add(path, d.znodes[path])
		}
	}
	return tree.encode()
}

// someBrokers returns up to three IDs. They may repeat, and one belongs to no broker.
func (d *damagedTree) someBrokers() []int32 {
	ids := []int32{}
	for range d.random.IntN(4) {
		ids = append(ids, 1+d.random.Int32N(damagedTreeBrokers+1))
	}
	return ids
}

func (d *damagedTree) somePath() string {
	paths := slices.Sorted(maps.Keys(d.znodes))
	return paths[d.random.IntN(len(paths))]
}

func (d *damagedTree) setState(tp model.TopicPartition, leader int32, isr []int32) {
	d.znodes[znode.TopicPartitionStatePath(tp)] = string(znode.EncodePartitionState(model.LeaderIsrAndControllerEpoch{
		LeaderAndIsr:    model.LeaderAndIsr{Leader: leader, LeaderEpoch: 3, ISR: isr},
		ControllerEpoch: 7,
	}))
}

func (d *damagedTree) editAssignment(tp model.TopicPartition, edit func(*model.ReplicaAssignment)) {
	topic := d.topics[tp.Topic]
	assignment := &topic.Partitions[tp.Partition].ReplicaAssignment
	edit(assignment)

	d.znodes[znode.TopicPath(tp.Topic)] = string(znode.EncodeTopic(*topic))
	d.mayLoseAllReplicas = d.mayLoseAllReplicas || len(assignment.Target()) == 0
}

// The kinds of damage. Some of them ignore the partition.

func (d *damagedTree) markForDeletion(tp model.TopicPartition) {
	d.znodes[znode.DeleteTopicPath(tp.Topic)] = ""
}

func (d *damagedTree) reassignToNobody(tp model.TopicPartition) {
	d.editAssignment(tp, func(a *model.ReplicaAssignment) { a.Removing = a.Replicas })
}

func (d *damagedTree) scrambleReassignment(tp model.TopicPartition) {
	d.editAssignment(tp, func(a *model.ReplicaAssignment) {
		a.Adding = d.someBrokers()
		a.Removing = d.someBrokers()
		a.Replicas = slices.Concat(a.Adding, a.Replicas)
	})
}

func (d *damagedTree) scrambleReplicas(tp model.TopicPartition) {
	d.editAssignment(tp, func(a *model.ReplicaAssignment) { a.Replicas = d.someBrokers() })
}

func (d *damagedTree) scrambleState(tp model.TopicPartition) {
	d.setState(tp, d.random.Int32N(damagedTreeBrokers+2)-1, d.someBrokers())
}

func (d *damagedTree) requestReassignment(tp model.TopicPartition) {
	move := znode.PartitionReassignment{TopicPartition: tp, Replicas: d.someBrokers()}
	d.znodes[znode.ReassignPartitionsPath] = string(znode.EncodeReassignPartitions([]znode.PartitionReassignment{move}))
	d.mayLoseAllReplicas = d.mayLoseAllReplicas || len(move.Replicas) == 0
}

func (d *damagedTree) requestElection(tp model.TopicPartition) {
	d.znodes[znode.PreferredReplicaElectionPath] = string(znode.EncodePreferredReplicaElection([]model.TopicPartition{tp}))
}

func (d *damagedTree) stopBroker(model.TopicPartition) {
	delete(d.znodes, znode.BrokerIDPath(1+d.random.Int32N(damagedTreeBrokers)))
}

func (d *damagedTree) removeZnode(model.TopicPartition) { delete(d.znodes, d.somePath()) }

func (d *damagedTree) corruptZnode(model.TopicPartition) {
	path := d.somePath()
	data := d.znodes[path]
	d.znodes[path] = []string{"", "{}", "null", data[:len(data)/2], fmt.Sprint(d.random.IntN(9))}[d.random.IntN(5)]
}
