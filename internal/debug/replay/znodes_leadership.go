package replay

import (
	"bytes"

	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/znode"
)

// A leadershipTree wraps a znode tree and caches the most recently decoded partition state, because
// the same partition is looked up repeatedly.
type leadershipTree struct {
	tree        znodes.Tree
	cachedData  []byte
	cachedState *model.LeaderIsrAndControllerEpoch // decoded from cachedData
}

// leadership returns the contents of tp's state znode, or nil if it is missing or malformed.
func (t *leadershipTree) leadership(tp model.TopicPartition) *model.LeaderIsrAndControllerEpoch {
	z := t.tree.Znode(znode.TopicPartitionStatePath(tp))
	if bytes.Equal(z.Data, t.cachedData) {
		return t.cachedState
	}

	t.cachedData = z.Data
	t.cachedState = nil
	if l, present, err := znode.DecodePartitionState(z.Path, z.Data); present && err == nil {
		l.PartitionEpoch = z.Stat.Version
		t.cachedState = &l
	}
	return t.cachedState
}
