package whatif

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sort"

	"kstate/internal/cluster/state"
	"kstate/internal/util/progress"
	"kstate/model/znode"
)

// maxBlockers is the maximum number of znodes that StartupBlockers returns.
const maxBlockers = 10

// StartupBlockers returns the znodes that would prevent any broker from becoming the controller,
// each with its error. It finds them by simulating a takeover and removing one offending znode at a
// time until a controller starts. Healthy topics are left out, because they never cause a failure.
// An entry's Path is empty if no single znode is to blame.
//
// It returns nil if there are no brokers, if znodes that a controller needs are unreadable, if the
// controller is a KRaft controller, or if the cluster was parsed from kafka-topics.sh output.
func StartupBlockers(ctx context.Context, snap *state.Snapshot, cluster *state.Cluster) ([]state.ZnodeError, error) {
	if !canSimulateStartup(cluster) {
		return nil, nil
	}

	task := progress.Begin(ctx, "checking whether a controller could start", progress.Steps)
	defer task.End()
	b := newBisector(snap, cluster, task)

	var blockers []state.ZnodeError
	for len(blockers) < maxBlockers {
		failure, err := b.tryTakeover(len(b.suspects))
		if failure == nil || err != nil {
			return blockers, err
		}

		path, err := b.blame(failure)
		if err != nil {
			return blockers, err
		}
		blockers = append(blockers, state.NewZnodeError(path, failure))
		if path == "" {
			break
		}
		b.removed[path] = true
	}
	return blockers, nil
}

// canSimulateStartup reports whether the cluster may have a broker that could start a controller,
// and enough is known about it to simulate that.
func canSimulateStartup(cluster *state.Cluster) bool {
	// A znode that can't be decoded may be a broker's registration.
	mayHaveBrokers := len(cluster.View().Brokers()) > 0 || len(cluster.ZnodeErrors()) > 0

	// The empty topic name selects the cluster-wide facts.
	missing := cluster.Coverage().CheckTopicFacts("", ControllerReads&^state.ControllerID)
	return mayHaveBrokers && missing == nil
}

// A bisector searches for the znode that breaks a controller takeover by simulating takeovers with
// parts of the tree removed.
type bisector struct {
	snap         *state.Snapshot // holds no topics but the suspects
	suspects     []string        // the topics that might break a takeover, sorted
	suspectIndex map[string]int  // each topic's position in suspects
	removed      map[string]bool // the paths to leave out, with everything below them
	stepCounter  *progress.Task
}

func newBisector(snap *state.Snapshot, cluster *state.Cluster, stepCounter *progress.Task) *bisector {
	coverage := cluster.Coverage()
	isUnreadable := func(topic string) bool { return coverage.CheckTopicFacts(topic, state.States) != nil }

	b := &bisector{
		suspects:     slices.DeleteFunc(SuspectTopics(cluster), isUnreadable),
		suspectIndex: map[string]int{},
		removed:      map[string]bool{znode.ControllerPath: true},
		stepCounter:  stepCounter,
	}
	for i, topic := range b.suspects {
		b.suspectIndex[topic] = i
	}
	b.snap = snap.OnlyTopics(func(topic string) bool {
		_, isSuspect := b.suspectIndex[topic]
		return isSuspect
	})

	// The simulated controller can't parse a registration with a vendor's own security protocol, but
	// that vendor's controller can. Such a znode must not be blamed.
	for _, broker := range cluster.View().Brokers() {
		if state.VendorProtocol(&broker) != "" && cluster.RunsVendorRelease() {
			b.removed[znode.BrokerIDPath(broker.ID)] = true
		}
	}
	return b
}

// tryTakeover simulates a takeover with only the first n suspects and returns the reason for its
// failure. That is nil if the takeover succeeds or fails for an unknown reason. In contrast, err
// means that the simulation itself went wrong.
func (b *bisector) tryTakeover(n int) (failure, err error) {
	snap := b.snap.OnlyTopics(func(topic string) bool { return b.suspectIndex[topic] < n })
	for path := range b.removed {
		snap.Znodes.Remove(path)
	}

	c, err := NewFailover(snap)
	if err != nil {
		return nil, err
	}
	defer c.Close()
	c.stepCounter = b.stepCounter

	if c.Start().Starts {
		return nil, nil
	}
	return cmp.Or(c.engine.TakeoverError(), c.firstEventErr), nil
}

// blame returns the path of the znode that causes the given takeover failure. It returns "" if no
// single znode is responsible.
func (b *bisector) blame(failure error) (string, error) {
	if decodeErr, ok := errors.AsType[*znode.DecodeError](failure); ok {
		return decodeErr.Path, nil
	}

	// A request under /admin is to blame if the takeover succeeds without it.
	for _, request := range []string{znode.PreferredReplicaElectionPath, znode.ReassignPartitionsPath} {
		b.removed[request] = true
		failureWithout, err := b.tryTakeover(len(b.suspects))
		delete(b.removed, request)

		if err != nil {
			return "", err
		}
		if failureWithout == nil {
			return request, nil
		}
	}

	return b.blameTopic()
}

// blameTopic returns the path of the first suspect that breaks the takeover, or "" if none does. It
// uses a binary search for the shortest prefix of the suspects with which the takeover fails.
func (b *bisector) blameTopic() (string, error) {
	var firstErr error
	prefixLen := sort.Search(len(b.suspects)+1, func(n int) bool {
		failure, err := b.tryTakeover(n)
		firstErr = cmp.Or(firstErr, err)
		return failure != nil
	})
	if firstErr != nil {
		return "", firstErr
	}

	failsWithoutTopics := prefixLen == 0
	neverFails := prefixLen > len(b.suspects)
	if failsWithoutTopics || neverFails {
		return "", nil
	}
	return znode.TopicPath(b.suspects[prefixLen-1]), nil
}
