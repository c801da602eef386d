package source

import (
	"kstate/internal/cluster/state"
	"kstate/internal/zk/datadir"
	"kstate/model/znode"
)

// EndedTopics returns the deleted topics that once had the given name. It finds them by scanning
// all the transaction logs up to p.Moment.
func (p *DataDir) EndedTopics(name string) ([]state.Incarnation, error) {
	path := znode.JoinChroot(p.Chroot, znode.TopicPath(name))

	var ended []state.Incarnation
	err := p.Dir.Replay(p.Dir.First.Zxid, p.Moment.Zxid, nil, func(step datadir.Step) error {
		// Skip failed transactions, and those that may not be part of the cluster's history.
		txn := step.Txn
		if txn == nil || txn.Failed || txn.Doubt != "" {
			return nil
		}

		for i := range txn.Ops {
			op := &txn.Ops[i]
			if op.Type != datadir.Delete || op.Path != path {
				continue
			}
			node := step.Before.Tree.Find(path)
			if node == nil {
				continue // the deletion predates the oldest snapshot, so the topic is unknown
			}
			topic, _, _ := znode.DecodeTopic(path, node.Data)
			ended = append(ended, state.Incarnation{Topic: name, ID: topic.ID, Czxid: node.Czxid})
		}
		return nil
	})
	if err != nil {
		return nil, Unknown(err)
	}
	return ended, nil
}
