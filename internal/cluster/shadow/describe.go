package shadow

import (
	"fmt"

	"kstate/model"
	"kstate/model/znode"
)

// describePath returns the partition's name if path is a partition state znode, and otherwise path.
func describePath(path string) string {
	if ref := znode.ParsePath(path); ref.Kind == znode.PartitionStateKind {
		return ref.TopicPartition().String()
	}
	return path
}

// describeWrite formats a ZooKeeper write for a log message.
func describeWrite(op *model.Op) string {
	if znode.ParsePath(op.Path).Kind == znode.PartitionStateKind && op.Data != nil {
		return describeState(op.Path, op.Data)
	}
	return op.Kind.String() + " " + op.Path
}

// describeState formats the contents of a partition state znode for a log message.
func describeState(path string, data []byte) string {
	state, ok := decodeState(path, data)
	if !ok {
		return "no leader"
	}
	return fmt.Sprintf("leader %d, ISR %s, leader epoch %d", state.Leader, model.JoinIDs(state.ISR), state.LeaderEpoch)
}
