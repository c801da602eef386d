package admin

import (
	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/model"
)

// concerned reads the part of the cluster that a change concerns: its own topics, and those of
// requests that wait, because the next controller handles all of them together.
func (a *Administrator) concerned(p *Plan) (f *state.Snapshot, err error) {
	requests, err := model.ReadZnodes(a.Planner.Source.Do, "preflight", model.ReassignPartitionsPath, model.PreferredReplicaElectionPath)
	if err != nil {
		return nil, source.Unknown(err)
	}
	topics := state.RequestedTopics(requests[0], requests[1])
	for _, topic := range p.Topics {
		topics[topic] = true
	}
	whole, extent := len(p.Topics) == 0, source.ControllerZnodes
	if !whole {
		extent.Topics = func(topic string) bool { return topics[topic] }
	}
	if f = a.Saved; f == nil {
		if f, err = source.ReadSnapshot(a.Ctx, a.Conn, extent); err == nil {
			err = source.ReadACLs(a.Ctx, a.Conn, f)
		}
	}
	if err != nil || whole {
		return f, err
	}
	return f.OnlyTopics(extent.Topics), nil
}
