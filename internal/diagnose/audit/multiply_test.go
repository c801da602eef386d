package audit

import (
	"fmt"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

// This file enlarges a snapshot by copying its topics or their partitions, problems included.

// multiplyTopics returns a snapshot with factor times as many topics. The copies of t are named t_1,
// t_2 and so on. They have their own topic IDs, and t's states, configs and deletion request.
func multiplyTopics(snap *state.Snapshot, factor int) *state.Snapshot {
	larger := snap.Fork()
	for node := range snap.All {
		topic := znode.ParsePath(node.Path).Topic
		if topic == "" {
			continue
		}

		for i := 1; i < factor; i++ {
			duplicate := node
			duplicate.Path = pathForTopic(node.Path, fmt.Sprint(topic, "_", i))

			if assignment, ok := assignmentIn(node); ok && !assignment.ID.IsZero() {
				assignment.ID = topicIDOfCopy(assignment.ID, i)
				duplicate.Data = znode.EncodeTopic(assignment)
			}
			larger.Apply(duplicate)
		}
	}
	return larger
}

// pathForTopic replaces the topic in a path. It is always the third name, as in /config/topics/t.
func pathForTopic(path, topic string) string {
	names := strings.Split(strings.TrimPrefix(path, "/"), "/")
	names[2] = topic
	return "/" + strings.Join(names, "/")
}

// topicIDOfCopy gives each copy of a topic its own ID, by mixing the copy's number into two of the bytes.
func topicIDOfCopy(id model.Uuid, copyNumber int) model.Uuid {
	id[13] ^= byte(copyNumber)
	id[14] ^= byte(copyNumber >> 8)
	return id
}

// multiplyPartitions returns a snapshot in which each topic has factor times as many partitions.
// The new partitions repeat the replicas and states of the original ones.
func multiplyPartitions(snap *state.Snapshot, factor int) *state.Snapshot {
	larger := snap.Fork()
	for node := range snap.All {
		assignment, ok := assignmentIn(node)
		if !ok || len(assignment.Partitions) == 0 {
			continue
		}

		topic := znode.ChildName(node.Path)
		originals := assignment.Partitions
		firstUnusedNumber := originals[len(originals)-1].Partition + 1 // the numbers may have gaps
		for i := 1; i < factor; i++ {
			for _, original := range originals {
				duplicate := original
				duplicate.Partition += int32(i) * firstUnusedNumber
				assignment.Partitions = append(assignment.Partitions, duplicate)

				stateZnode := snap.Znodes.Znode(znode.TopicPartitionStatePath(model.TP(topic, original.Partition)))
				stateZnode.Path = znode.TopicPartitionStatePath(model.TP(topic, duplicate.Partition))
				larger.Apply(stateZnode)
			}
		}
		node.Data = znode.EncodeTopic(assignment)
		larger.Apply(node)
	}
	return larger
}

// assignmentIn decodes a topic's znode. ok is false if it is malformed or another kind of znode.
func assignmentIn(node model.Znode) (assignment znode.TopicAssignment, ok bool) {
	assignment, ok, err := znode.DecodeTopic(node.Path, node.Data)
	return assignment, ok && err == nil && znode.ParsePath(node.Path).Kind == znode.TopicKind
}
