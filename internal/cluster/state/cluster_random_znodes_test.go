package state

import (
	"pgregory.net/rapid"

	"kstate/model"
	"kstate/model/znode"
)

// This file generates random znode changes for the property tests of Cluster.

// drawFrom returns one of the choices. Listing a choice twice makes it more likely.
func drawFrom[T any](t *rapid.T, choices []T, label string) T {
	return choices[rapid.IntRange(0, len(choices)-1).Draw(t, label)]
}

func drawOneIn(t *rapid.T, n int, label string) bool {
	return rapid.IntRange(0, n-1).Draw(t, label) == 0
}

type znodeDamage int

const (
	damageNone znodeDamage = iota
	damageDeleted
	damageNotJSON
	damageEmptyJSON
	damageUnreadable
)

var znodeDamages = []znodeDamage{
	damageDeleted, damageDeleted, damageDeleted,
	damageNotJSON, damageEmptyJSON, damageUnreadable,
	damageNone, damageNone, damageNone, damageNone,
}

// drawZnode returns a random change. Six in ten delete the znode, damage it or make it unreadable.
func drawZnode(t *rapid.T) model.Znode {
	z := drawValidZnode(t)
	z.Stat.Version = rapid.Int32Range(0, 3).Draw(t, "version")

	switch drawFrom(t, znodeDamages, "damage") {
	case damageDeleted:
		return model.Znode{Path: z.Path, Missing: true}
	case damageNotJSON:
		z.Data = []byte("{not json")
	case damageEmptyJSON:
		z.Data = []byte("{}")
	case damageUnreadable:
		return model.Znode{Path: z.Path, Err: "NOAUTH", Code: model.CodeNoAuth}
	}
	return z
}

type randomZnodeKind int

const (
	kindAssignment randomZnodeKind = iota
	kindPartitionState
	kindRegistration
	kindDeletionMarker
	kindPartition
	kindPartitionList
	kindTopicConfig
)

var randomZnodeKinds = []randomZnodeKind{
	kindAssignment, kindAssignment,
	kindPartitionState, kindPartitionState,
	kindRegistration, kindDeletionMarker, kindPartition, kindPartitionList, kindTopicConfig,
}

// drawValidZnode returns a znode of a topic or a broker. There are only two topics and three brokers,
// so that the znodes affect each other. Replica lists may also name broker 4, which never registers.
func drawValidZnode(t *rapid.T) model.Znode {
	topic := rapid.SampledFrom([]string{"a", "b"}).Draw(t, "topic")
	tp := model.TP(topic, rapid.Int32Range(0, 2).Draw(t, "partition"))
	broker := rapid.Int32Range(1, 3).Draw(t, "broker")
	brokerLists := rapid.SliceOfN(rapid.Int32Range(1, 4), 0, 3)

	switch drawFrom(t, randomZnodeKinds, "kind") {
	case kindAssignment:
		return model.Znode{Path: znode.TopicPath(topic), Data: znode.EncodeTopic(drawAssignment(t, brokerLists))}
	case kindPartitionState:
		var leadership model.LeaderIsrAndControllerEpoch
		leadership.Leader = rapid.Int32Range(model.NoLeader, 4).Draw(t, "leader")
		leadership.ISR = brokerLists.Draw(t, "isr")
		return model.Znode{Path: znode.TopicPartitionStatePath(tp), Data: znode.EncodePartitionState(leadership)}
	case kindRegistration:
		return model.Znode{Path: znode.BrokerIDPath(broker), Data: encodeRegistration("h", broker)}
	case kindDeletionMarker:
		return model.Znode{Path: znode.DeleteTopicPath(topic)}
	case kindPartition:
		return model.Znode{Path: znode.TopicPartitionPath(tp)}
	case kindPartitionList:
		return model.Znode{Path: znode.TopicPartitionsPath(topic)}
	default: // kindTopicConfig
		unclean := rapid.SampledFrom([]string{"true", "false"}).Draw(t, "unclean")
		config := znode.EncodeConfig(map[string]string{model.UncleanSetting: unclean})
		return model.Znode{Path: znode.TopicConfigPath(topic), Data: config}
	}
}

// drawAssignment returns a topic with some of the partitions 0 to 2, a few of them being reassigned.
func drawAssignment(t *rapid.T, brokerLists *rapid.Generator[[]int32]) znode.TopicAssignment {
	topic := znode.TopicAssignment{ID: model.Uuid{rapid.Byte().Draw(t, "id")}}
	for n := range int32(3) {
		if !rapid.Bool().Draw(t, "listed") {
			continue
		}
		partition := znode.PartitionAssignment{Partition: n}
		partition.Replicas = brokerLists.Draw(t, "replicas")
		if drawOneIn(t, 4, "moving") {
			partition.Adding = brokerLists.Draw(t, "adding")
		}
		topic.Partitions = append(topic.Partitions, partition)
	}
	return topic
}
