package shadow

import (
	"bytes"
	"strings"

	"kstate/internal/zk/znodes"
	"kstate/model"
)

// ZooKeeper does not record who has changed a znode. The functions of this file tell it from the change itself.

// isControllerWrite reports whether p is the kind of change that the controller makes, as opposed to a
// broker, an administrator or a tool. The second argument is the znode before the change, or nil if
// it didn't exist.
func isControllerWrite(p *pendingChange, before *znodes.Node) bool {
	switch p.ref.Kind {
	case model.PartitionStateZnode, model.TopicPartitionZnode, model.TopicPartitionsZnode:
		return true
	case model.TopicZnode:
		return p.Znode.Missing || before != nil && !addsPartitions(p.Znode.Path, before.Data, p.Znode.Data)
	case model.DeleteTopicZnode, model.IsrChangeZnode, model.LogDirEventZnode, model.PreferredReplicaElectionZnode:
		return p.Znode.Missing
	case model.ReassignPartitionsZnode:
		return p.Znode.Missing || before != nil
	case model.FeatureZnode:
		return true
	case model.ConfigEntityZnode: // a topic's config goes with the topic
		return p.Znode.Missing && p.ref.Topic != ""
	}
	return false
}

// addsPartitions reports whether a change to a topic znode adds partitions or can't be decoded.
// Such changes come from tools, not from the controller.
func addsPartitions(path string, before, after []byte) bool {
	if bytes.Equal(before, after) {
		return false
	}
	old, _, errOld := model.DecodeTopic(path, before)
	now, _, errNow := model.DecodeTopic(path, after)
	return errOld != nil || errNow != nil || len(now.Partitions) > len(old.Partitions)
}

// isISRUpdate reports whether a change to a partition's state was made or requested by its leader. A
// leader's ISR update leaves the leader and leader epoch unchanged.
func isISRUpdate(path string, before, after []byte) bool {
	if !strings.HasSuffix(path, "/state") {
		return false
	}
	a, okA, errA := model.DecodePartitionState(path, before)
	b, okB, errB := model.DecodePartitionState(path, after)
	return errA == nil && errB == nil && okA && okB && a.Leader == b.Leader && a.LeaderEpoch == b.LeaderEpoch
}
