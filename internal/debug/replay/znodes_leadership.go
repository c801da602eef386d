package replay

import (
	"bytes"

	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/znode"
)

// A leadershipTree is a znode tree in which a partition's leader and ISR can be looked up. It caches
// the most recently decoded state znode, because the same partition is looked up repeatedly.
type leadershipTree struct {
	tree znodes.Tree

	// The path is no part of the cache's key, because the decoded state doesn't depend on it.
	cachedData    []byte
	cachedVersion int32
	cachedState   *model.LeaderIsrAndControllerEpoch // decoded from cachedData
}

// leadership returns the contents of tp's state znode, or nil if it is missing or malformed.
func (t *leadershipTree) leadership(tp model.TopicPartition) *model.LeaderIsrAndControllerEpoch {
	z := t.tree.Znode(znode.TopicPartitionStatePath(tp))
	if !bytes.Equal(z.Data, t.cachedData) || z.Stat.Version != t.cachedVersion {
		t.cachedData = z.Data
		t.cachedVersion = z.Stat.Version
		t.cachedState = decodeLeadershipZnode(z)
	}
	return t.cachedState
}

// decodeLeadershipZnode decodes a partition's state znode. It returns nil if z is missing or malformed.
func decodeLeadershipZnode(z model.Znode) *model.LeaderIsrAndControllerEpoch {
	state, present, err := znode.DecodePartitionState(z.Path, z.Data)
	if !present || err != nil {
		return nil
	}
	state.PartitionEpoch = z.Stat.Version // Kafka uses the znode's version as the partition epoch
	return &state
}
