package lab

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"kstate/internal/lab/broker"
	"kstate/internal/util/progress"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// A lab can be a copy of another cluster, real or simulated. It then loads that cluster's znodes, and
// replaces each registered broker with a simulated one, its stand-in.

const defaultListener = "PLAINTEXT"

// A standIn holds the details that a simulated broker inherits from the real broker it replaces. It
// never includes a network address.
type standIn struct {
	rack    string
	aliases []string // other names for its only listener
}

// A copiedCluster is what a lab needs to take the place of another cluster.
type copiedCluster struct {
	znodes    []server.Znode // without the registrations and /controller, whose owners don't exist here
	brokerIDs []int32        // of the registered brokers, sorted
	standIns  map[int32]standIn
	listener  string // the name of each simulated broker's only listener
}

// prepareCopy analyzes the znodes of a cluster. If a registration can't be decoded, only its ID is
// kept. If listener is empty, prepareCopy picks one that the brokers share.
func prepareCopy(znodes []server.Znode, listener string) copiedCluster {
	c := copiedCluster{znodes: make([]server.Znode, 0, len(znodes)), standIns: map[int32]standIn{}}
	racks := map[int32]string{}
	listeners := map[int32][]string{} // by broker ID
	for _, z := range znodes {
		ref := znode.ParsePath(z.Path)
		if ref.Kind == znode.ControllerKind {
			continue
		}
		if ref.Kind != znode.BrokerKind {
			c.znodes = append(c.znodes, z)
			continue
		}

		c.brokerIDs = append(c.brokerIDs, ref.Broker)
		registration, err := znode.DecodeBroker(z.Path, z.Data)
		if err != nil {
			continue
		}
		racks[ref.Broker] = registration.Rack
		for _, e := range registration.Endpoints {
			listeners[ref.Broker] = append(listeners[ref.Broker], e.Listener)
		}
	}
	slices.Sort(c.brokerIDs)

	// A simulated broker has one listener. The original's other listener names become its aliases.
	c.listener = cmp.Or(listener, sharedListener(listeners))
	for id, rack := range racks {
		aliases := slices.DeleteFunc(sortedSet(listeners[id]), func(name string) bool { return name == c.listener })
		c.standIns[id] = standIn{rack: rack, aliases: aliases}
	}
	return c
}

// sharedListener picks a listener name that all brokers have: PLAINTEXT if possible,
// otherwise the first in alphabetical order. If they have none in common, it returns
// PLAINTEXT.
func sharedListener(names map[int32][]string) string {
	counts := map[string]int{} // how many brokers have this listener, by name
	for _, own := range names {
		for _, name := range sortedSet(own) {
			counts[name]++
		}
	}

	if counts[defaultListener] == len(names) {
		return defaultListener
	}
	for _, name := range slices.Sorted(maps.Keys(counts)) {
		if counts[name] == len(names) {
			return name
		}
	}
	return defaultListener
}

// sortedSet returns a sorted copy of names without duplicates.
func sortedSet(names []string) []string { return slices.Compact(slices.Sorted(slices.Values(names))) }

// Resume gives the simulated brokers in a copied cluster the epochs and in-memory state of the original
// brokers. Otherwise the copied controller would conclude that they had restarted. Brokers that register
// later get an epoch greater than newestZxid. Resume must be called before any controller sets watches.
func (l *Lab) Resume(ctx context.Context, memories map[int32]*broker.Memory, newestZxid int64) error {
	// A broker's epoch is the czxid of its registration. Reload each registration with the original's
	// czxid, but with the simulated broker's data and session. The first znode advances the zxid.
	znodes := []server.Znode{{Path: znode.BrokerIDsPath, Czxid: newestZxid}}
	for _, z := range l.opt.Znodes {
		if znode.ParsePath(z.Path).Kind == znode.BrokerKind {
			data, stat, _ := l.embedded.store.Get(z.Path)
			z.Data = data
			z.Owner = stat.EphemeralOwner
			znodes = append(znodes, z)
		}
	}
	if err := l.embedded.store.Load(znodes); err != nil {
		return err
	}

	task := progress.Begin(ctx, "restoring the brokers' state", progress.Brokers)
	defer task.End()
	task.Set(0, len(memories))
	return l.brokers.Resume(memories, func() { task.Add(1) }, l.partitionState)
}

// partitionState returns the contents of a partition's state znode, or nil if it can't be read.
func (l *Lab) partitionState(tp model.TopicPartition) *model.LeaderAndIsr {
	path := znode.TopicPartitionStatePath(tp)
	data, stat, _ := l.embedded.store.Get(path)
	state, present, err := znode.DecodePartitionState(path, data)
	if err != nil || !present {
		return nil
	}
	state.PartitionEpoch = stat.Version
	return &state.LeaderAndIsr
}

// OptionsForCopy returns the options that a copy of the lab inherits, which are its timing parameters and broker setup.
func (l *Lab) OptionsForCopy() Options {
	return Options{
		TickTime:       l.opt.TickTime,
		SessionTimeout: l.opt.SessionTimeout,
		BuryAfter:      l.opt.BuryAfter,
		Setup:          l.opt.Setup,
	}
}
