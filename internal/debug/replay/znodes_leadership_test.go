package replay

import (
	"testing"

	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/znode"
)

// The partition epochs tell whether a write is missing from a history, and whether an election was unclean.
func TestPartitionsWithEqualStatesKeepTheirOwnEpochs(t *testing.T) {
	state := []byte(`{"controller_epoch":1,"leader":1,"version":1,"leader_epoch":0,"isr":[1]}`)
	versions := []int32{0, 7} // by partition
	tree := leadershipTree{tree: znodes.New()}
	for partition, version := range versions {
		path := znode.TopicPartitionStatePath(model.TP("t", int32(partition)))
		tree.tree.Apply(&model.Znode{Path: path, Data: state, Stat: model.Stat{Version: version}})
	}

	for partition, want := range versions {
		if got := tree.leadership(model.TP("t", int32(partition))).PartitionEpoch; got != want {
			t.Errorf("t-%d: got the partition epoch %d, want %d", partition, got, want)
		}
	}
}
