package admin

import (
	"context"
	"maps"
	"slices"
	"strings"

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
func (a *Administrator) concerned(p *Plan) (f *state.File, err error) {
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
		f = new(*a.Saved)
	case whole || len(topics) > fewTopics:
		f, err = source.ReadFile(a.Ctx, a.Conn, zkwatch.DefaultPaths(), nil)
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

// readTopics reads a cluster without its other topics. The result is what File.OnlyTopics makes of
// the whole tree.
func readTopics(ctx context.Context, conn *zkwatch.Conn, topics []string) (*state.File, error) {
	paths := slices.DeleteFunc(zkwatch.DefaultPaths(), func(path string) bool { return path == model.BrokersPath || path == model.ConfigTopicsPath })
	paths = append(paths, model.BrokerIDsPath)
	for _, topic := range topics {
		if model.CheckPath(model.TopicPath(topic)) == nil { // a request may name anything
			paths = append(paths, model.TopicPath(topic), model.TopicConfigPath(topic))
		}
	}
	f, err := source.ReadFile(ctx, conn, paths, nil)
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
			f.Znodes = append(f.Znodes, state.Znode{Path: model.JoinChroot(f.Chroot, z.Path), Data: z.Data, Version: z.Stat.Version, Czxid: z.Stat.Czxid})
		}
	}
	slices.SortFunc(f.Znodes, func(a, b state.Znode) int { return strings.Compare(a.Path, b.Path) })
	f.Config = state.Infer(f.Data())
	return f.OnlyTopics(func(topic string) bool { return slices.Contains(topics, topic) }), nil
}
