package source

import (
	"kstate/internal/cluster/state"
	"kstate/internal/zk/datadir"
	"kstate/model"
)

// EndedTopics returns the deleted topics that once had the given name. It finds them by scanning
// all the transaction logs up to p.Moment.
func (p *DataDir) EndedTopics(name string) (ended []state.Incarnation, err error) {
	path := model.JoinChroot(p.Chroot, model.TopicPath(name))
	err = p.Dir.Replay(p.Dir.First.Zxid, p.Moment.Zxid, nil, func(s datadir.Step) error {
		if s.Txn == nil || s.Txn.Failed || s.Txn.Doubt != "" {
			return nil
		}
		for i := range s.Txn.Ops {
			if op := &s.Txn.Ops[i]; op.Type != datadir.Delete || op.Path != path {
				continue
			}
			if n := s.Before.Tree.Find(path); n != nil { // or else it is older than the oldest snapshot
				topic, _, _ := model.DecodeTopic(path, n.Data)
				ended = append(ended, state.Incarnation{Topic: name, ID: topic.ID, Czxid: n.Czxid})
			}
		}
		return nil
	})
	if err != nil {
		return nil, Unknown(err)
	}
	return ended, nil
}
