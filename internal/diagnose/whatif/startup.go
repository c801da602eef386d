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

// maxStops is the maximum number of znodes that StartupBlockers returns.
const maxStops = 10

// StartupBlockers returns the znodes that would prevent any broker from becoming the controller,
// each with its error. It finds them by simulating a takeover and removing one offending znode at a
// time until a controller starts. Healthy topics are left out, because they never cause a failure.
// An entry's Path is empty if no single znode is to blame.
//
// It returns nil if there are no brokers, if znodes that a controller needs are unreadable, if the
// controller is a KRaft controller, or if the cluster was parsed from kafka-topics.sh output.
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

// A bisector searches for the znode that breaks a controller takeover by simulating takeovers with
// parts of the tree removed.
type bisector struct {
	snap   *state.Snapshot // with only the topics that matter
	topics []string        // the topics that matter, by name
	at     map[string]int  // their places in that list
	out    map[string]bool // what is left out, with everything below it
	steps  *progress.Task
}

// try simulates a takeover with only the first n topics and returns the reason for its failure. The
// reason (why) is nil if the takeover succeeds or fails for an unknown reason.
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
	c.stepCounter = l.steps
	t, err := c.Start()
	if err != nil || t.Starts {
		return nil, err
	}
	return cmp.Or(c.engine.TakeoverError(), c.firstEventErr), nil
}

// blame returns the path of the znode that makes the takeover fail with the given error. It returns
// "" if no single znode is responsible.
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
