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
)

const defaultListener = "PLAINTEXT"

// A standIn holds the details that a simulated broker inherits from the real broker it replaces. It
// never includes a network address.
type standIn struct {
	rack    string
	aliases []string // other names for its only listener
}

// adoptBrokers prepares a copied tree for the lab. It returns the IDs of the registered brokers, and
// the znodes without the registrations and /controller, whose owners don't exist in the lab.
//
// It also sets l.standIns and l.listener, so that the simulated brokers keep the racks and listener
// names. If a registration can't be decoded, only its ID is kept.
func (l *Lab) adoptBrokers(znodes []server.Znode) (ids []int32, kept []server.Znode) {
	kept = make([]server.Znode, 0, len(znodes))
	listeners := map[int32][]string{} // by broker ID
	l.standIns = map[int32]standIn{}
	for _, z := range znodes {
		ref := model.ParsePath(z.Path)
		if ref.Kind == model.ControllerZnode {
			continue
		}
		if ref.Kind != model.BrokerZnode {
			kept = append(kept, z)
			continue
		}

		ids = append(ids, ref.Broker)
		registration, err := model.DecodeBroker(z.Path, z.Data)
		if err != nil {
			continue
		}
		l.standIns[ref.Broker] = standIn{rack: registration.Rack}
		for _, e := range registration.Endpoints {
			listeners[ref.Broker] = append(listeners[ref.Broker], e.Listener)
		}
	}
	slices.Sort(ids)

	// A simulated broker has one listener. The original's other listener names become its aliases.
	shared := sharedListener(listeners)
	l.listener = cmp.Or(l.opt.Listener, shared)
	for id, s := range l.standIns {
		s.aliases = slices.DeleteFunc(listeners[id], func(name string) bool { return name == l.listener })
		l.standIns[id] = s
	}
	return ids, kept
}

// sharedListener picks a listener name that all brokers have: PLAINTEXT if possible,
// otherwise the first in alphabetical order. If they have none in common, it returns
// PLAINTEXT. It sorts each broker's names in place.
func sharedListener(names map[int32][]string) string {
	brokers := map[string]int{} // how many brokers have this listener, by name
	for _, own := range names {
		slices.Sort(own)
		for _, name := range slices.Compact(own) {
			brokers[name]++
		}
	}

	if brokers[defaultListener] == len(names) {
		return defaultListener
	}
	for _, name := range slices.Sorted(maps.Keys(brokers)) {
		if brokers[name] == len(names) {
			return name
		}
	}
	return defaultListener
}

// Listener returns the name of the listener that the controller and the brokers use to communicate.
// Every broker has a listener with this name.
func (l *Lab) Listener() string { return l.listener }

// ClusterID returns the ID stored in /cluster/id or, if there is none yet, the ID that the lab's
// brokers will write there.
func (l *Lab) ClusterID() string {
	if data, _, code := l.zk.Get(model.ClusterIDPath); code == server.OK {
		if id, err := model.DecodeClusterID(model.ClusterIDPath, data); err == nil {
			return id
		}
	}
	return cmp.Or(l.opt.ClusterID, ClusterID)
}

// Resume gives the simulated brokers in a copied cluster the epochs and in-memory state of the original
// brokers. Otherwise the copied controller would conclude that they had restarted. Brokers that register
// later get an epoch greater than newest. Resume must be called before any controller sets watches.
func (l *Lab) Resume(ctx context.Context, memories map[int32]*broker.Memory, newest int64) error {
	// A broker's epoch is the czxid of its registration. Reload each registration with the original's
	// czxid, but with the simulated broker's data and session. The first znode advances the zxid.
	znodes := []server.Znode{{Path: model.BrokerIDsPath, Czxid: newest}}
	for _, z := range l.opt.Znodes {
		if model.ParsePath(z.Path).Kind == model.BrokerZnode {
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
	path := model.TopicPartitionStatePath(tp)
	data, stat, _ := l.embedded.store.Get(path)
	state, present, err := model.DecodePartitionState(path, data)
	if err != nil || !present {
		return nil
	}
	state.PartitionEpoch = stat.Version
	return &state.LeaderAndIsr
}

// Like returns the options that a copy of the lab inherits, which are its timing parameters and broker setup.
func (l *Lab) Like() Options {
	return Options{
		TickTime:       l.opt.TickTime,
		SessionTimeout: l.opt.SessionTimeout,
		BuryAfter:      l.opt.BuryAfter,
		Setup:          l.opt.Setup,
	}
}

// lifecycleCommands returns the commands that put b's stand-in into the same state as b, in a copy of
// the lab. They are needed because a broker that isn't up may still be registered.
func (l *Lab) lifecycleCommands(b broker.Status) []model.Command {
	if b.Up {
		return nil
	}
	if b.Session == noSession {
		return []model.Command{model.KillBroker{Broker: b.ID}}
	}

	// The broker may have restarted and be waiting for its old registration to expire.
	registration := l.Peek(model.BrokerIDPath(b.ID))
	if !registration.Missing && registration.Stat.EphemeralOwner != b.Session {
		return []model.Command{model.KillBroker{Broker: b.ID}, model.StartBroker{Broker: b.ID}}
	}
	return nil
}
