package shadow

import (
	"bytes"
	"strings"

	"kstate/internal/zk/znodes"
	"kstate/model/znode"
)

// ZooKeeper does not record who has changed a znode. The functions in this file deduce the author
// from the kind of znode and from the change itself.

// isControllerWrite reports whether p is the kind of change that the controller makes, as opposed
// to a broker, an administrator or a tool. before is the znode before the change, or nil if it
// didn't exist.
func isControllerWrite(p *pendingChange, before *znodes.Node) bool {
	deleted := p.Znode.Missing
	existed := before != nil

	switch p.ref.Kind {
	case znode.PartitionStateKind, znode.TopicPartitionKind, znode.TopicPartitionsKind, znode.FeatureKind:
		return true

	case znode.TopicKind:
		// Others create topics and add partitions. The controller reassigns and deletes them.
		return deleted || (existed && !addsPartitions(p.Znode.Path, before.Data, p.Znode.Data))

	case znode.DeleteTopicKind, znode.IsrChangeKind, znode.LogDirEventKind, znode.PreferredReplicaElectionKind:
		// Others create these requests and notifications, and the controller deletes them.
		return deleted

	case znode.ReassignPartitionsKind:
		// A tool creates the request. The controller removes finished partitions from it.
		return deleted || existed

	case znode.ConfigEntityKind:
		// The controller deletes a topic's config together with the topic.
		return deleted && p.ref.Topic != ""
	}
	return false
}

// addsPartitions reports whether a change to a topic znode adds partitions or can't be decoded.
// Such changes come from tools, not from the controller.
func addsPartitions(path string, before, after []byte) bool {
	if bytes.Equal(before, after) {
		return false
	}

	oldTopic, _, oldErr := znode.DecodeTopic(path, before)
	newTopic, _, newErr := znode.DecodeTopic(path, after)
	return oldErr != nil || newErr != nil || len(newTopic.Partitions) > len(oldTopic.Partitions)
}

// isISRUpdate reports whether a change to a partition's state was made or requested by its leader.
// A leader's ISR update leaves the leader and leader epoch unchanged.
func isISRUpdate(path string, before, after []byte) bool {
	if !strings.HasSuffix(path, "/state") {
		return false
	}
	change, ok := decodeStateChange(path, before, after)
	return ok && change.keepsLeaderAndEpoch()
}
