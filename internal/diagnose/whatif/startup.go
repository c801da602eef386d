package whatif

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sort"

	"kstate/internal/cluster/state"
	"kstate/internal/util/progress"
	"kstate/model"
)

// maxStops is how many znodes Stops looks for.
const maxStops = 10

// StartupBlockers finds the znodes that would keep every broker from becoming the controller, and why.
// It lets a controller take over a copy, without the topics that are healthy: those never
// stop one. Then it leaves out one thing after the other, until a controller starts. If no
// single znode is to blame, Path is empty. Without a broker or the permission to read what a
// controller needs, under a KRaft controller and in a paste, it finds nothing.
func StartupBlockers(ctx context.Context, f *state.Snapshot, s *state.Cluster) ([]state.ZnodeError, error) {
	known := s.Coverage()
	if len(s.View().Brokers()) == 0 && len(s.ZnodeErrors()) == 0 || known.CheckTopicFacts("", ControllerReads&^state.ControllerID) != nil {
		return nil, nil
	}
	l := &bisector{at: map[string]int{}, out: map[string]bool{model.ControllerPath: true}}
	l.steps = progress.Begin(ctx, "checking whether a controller could start", progress.Steps)
	defer l.steps.End()
	l.topics = slices.DeleteFunc(Doubtful(s), func(topic string) bool { return known.CheckTopicFacts(topic, state.States) != nil })
	for i, name := range l.topics {
		l.at[name] = i
	}
	l.snap = f.OnlyTopics(func(topic string) bool { _, matters := l.at[topic]; return matters })
	for _, b := range s.View().Brokers() {
		if state.VendorProtocol(&b) != "" && s.RunsVendorRelease() { // its controllers can read that
			l.out[model.BrokerIDPath(b.ID)] = true
		}
	}
	var stops []state.ZnodeError
	for len(stops) < maxStops {
		why, err := l.try(len(l.topics))
		if why == nil || err != nil {
			return stops, err
		}
		path, err := l.blame(why)
		if err != nil {
			return stops, err
		}
		stops = append(stops, state.NewZnodeError(path, why))
		if path == "" {
			break
		}
		l.out[path] = true
	}
	return stops, nil
}

// bisector lets controllers take over a tree from which something is left out.
type bisector struct {
	snap   *state.Snapshot // with only the topics that matter
	topics []string        // the topics that matter, by name
	at     map[string]int  // their places in that list
	out    map[string]bool // what is left out, with everything below it
	steps  *progress.Task
}

// try lets a controller take over with the first n topics. why is nil if it starts, or if
// nobody can tell.
func (l *bisector) try(n int) (why, err error) {
	snap := l.snap.OnlyTopics(func(topic string) bool { return l.at[topic] < n })
	for path := range l.out {
		snap.Znodes.Remove(path)
	}
	c, err := NewFailover(snap)
	if err != nil {
		return nil, err
	}
	defer c.Close()
	c.steps = l.steps
	t, err := c.Start()
	if err != nil || t.Starts {
		return nil, err
	}
	return cmp.Or(c.engine.TakeoverError(), c.failed), nil
}

// blame finds the znode without which the controller would get further. It is empty if there
// is no single one.
func (l *bisector) blame(why error) (string, error) {
	if bad, ok := errors.AsType[*model.DecodeError](why); ok {
		return bad.Path, nil
	}
	for _, request := range []string{model.PreferredReplicaElectionPath, model.ReassignPartitionsPath} {
		l.out[request] = true
		other, err := l.try(len(l.topics))
		delete(l.out, request)
		if err != nil {
			return "", err
		}
		if other == nil {
			return request, nil
		}
	}
	var failed error
	n := sort.Search(len(l.topics)+1, func(n int) bool {
		why, err := l.try(n)
		failed = cmp.Or(failed, err)
		return why != nil
	})
	if n == 0 || n > len(l.topics) || failed != nil {
		return "", failed
	}
	return model.TopicPath(l.topics[n-1]), nil
}
