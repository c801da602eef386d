package admin

import (
	"context"
	"maps"
	"slices"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/zkwatch"
)

const (
	fewTopics     = 100 // up to so many are read one by one; for more, the whole tree is cheaper
	sampledTopics = 20  // show in which format the cluster writes topics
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
	whole := len(p.Topics) == 0
	switch {
	case a.Saved != nil:
		f = a.Saved
	case whole || len(topics) > fewTopics:
		f, err = source.ReadSnapshot(a.Ctx, a.Conn, zkwatch.DefaultPaths(), nil)
	default:
		f, err = readTopics(a.Ctx, a.Conn, slices.Sorted(maps.Keys(topics)))
	}
	if err == nil && a.Saved == nil {
		err = source.ReadACLs(a.Ctx, a.Conn, f)
	}
	if err != nil || whole {
		return f, err
	}
	return f.OnlyTopics(func(topic string) bool { return topics[topic] }), nil
}

// readTopics reads a cluster without its other topics. The result is what OnlyTopics makes of
// the whole tree.
func readTopics(ctx context.Context, conn *zkwatch.Conn, topics []string) (*state.Snapshot, error) {
	paths := slices.DeleteFunc(zkwatch.DefaultPaths(), func(path string) bool { return path == model.BrokersPath || path == model.ConfigTopicsPath })
	paths = append(paths, model.BrokerIDsPath)
	for _, topic := range topics {
		if model.CheckPath(model.TopicPath(topic)) == nil { // a request may name anything
			paths = append(paths, model.TopicPath(topic), model.TopicConfigPath(topic))
		}
	}
	f, err := source.ReadSnapshot(ctx, conn, paths, nil)
	if err != nil {
		return nil, err
	}
	// Without these parents, a copy would create them anew, and its controller would lose its watches.
	single := []string{model.BrokersPath, model.TopicsPath, model.ConfigPath, model.ConfigTopicsPath}
	listed := conn.Do(&model.Call{Purpose: "preflight", Ops: []model.Op{{Kind: model.OpChildren, Path: model.TopicsPath}}})
	for i := range listed.Ops {
		names := slices.Sorted(slices.Values(listed.Ops[i].Children))
		for _, name := range names[:min(len(names), sampledTopics)] {
			if !slices.Contains(topics, name) {
				single = append(single, model.TopicPath(name))
			}
		}
	}
	znodes, err := model.ReadZnodes(conn.Do, "preflight", single...)
	if err != nil {
		return nil, source.Unknown(err)
	}
	for _, z := range znodes {
		if !z.Missing {
			z.Err = "" // what can't be read of a parent or a sample does not matter to the change
			f.Apply(z)
		}
	}
	f.Config.Inferred = state.InferTree(&f.Znodes).Inferred
	return f.OnlyTopics(func(topic string) bool { return slices.Contains(topics, topic) }), nil
}
