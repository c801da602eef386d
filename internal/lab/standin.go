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

// adoptBrokers prepares a copied tree for the lab. It returns the ids of the registered
// brokers, and the znodes without the registrations and without /controller: the
// processes that own these are not here. The simulated brokers keep the ids, racks and
// listener names. If a registration cannot be read, only its id is kept.
func (l *Lab) adoptBrokers(znodes []server.Znode) (ids []int32, kept []server.Znode) {
	kept = make([]server.Znode, 0, len(znodes))
	names := map[int32][]string{}
	l.standIns = map[int32]standIn{}
	for _, z := range znodes {
		switch ref := model.ParsePath(z.Path); ref.Kind {
		case model.BrokerZnode:
			ids = append(ids, ref.Broker)
			reg, err := model.DecodeBroker(z.Path, z.Data)
			if err != nil {
				continue
			}
			l.standIns[ref.Broker] = standIn{rack: reg.Rack}
			for _, e := range reg.Endpoints {
				names[ref.Broker] = append(names[ref.Broker], e.Listener)
			}
		case model.ControllerZnode:
		default:
			kept = append(kept, z)
		}
	}
	slices.Sort(ids)
	l.listener = cmp.Or(l.opt.Listener, sharedListener(names))
	for id, own := range l.standIns {
		own.aliases = slices.DeleteFunc(names[id], func(name string) bool { return name == l.listener })
		l.standIns[id] = own
	}
	return ids, kept
}

// sharedListener picks a listener name that all brokers have: PLAINTEXT if possible,
// otherwise the first in alphabetical order. If they have none in common, it returns
// PLAINTEXT.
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
	same := []server.Znode{{Path: model.BrokerIDsPath, Czxid: newest}}
	for _, z := range l.opt.Znodes {
		if model.ParsePath(z.Path).Kind == model.BrokerZnode {
			data, st, _ := l.store.Get(z.Path)
			z.Data, z.Owner = data, st.EphemeralOwner
			same = append(same, z)
		}
	}
	if err := l.store.Load(same); err != nil {
		return err
	}
	task := progress.Begin(ctx, "restoring the brokers' state", progress.Brokers)
	defer task.End()
	task.Set(0, len(memories))
	return l.brokers.Resume(memories, func() { task.Add(1) }, func(tp model.TopicPartition) *model.LeaderAndIsr {
		path := model.TopicPartitionStatePath(tp)
		data, st, _ := l.store.Get(path)
		s, present, err := model.DecodePartitionState(path, data)
		if err != nil || !present {
			return nil
		}
		s.PartitionEpoch = st.Version
		return &s.LeaderAndIsr
	})
}

// RivalSession opens a ZooKeeper session for a competing controller and returns its ID. The
// RivalLeaves command ends the session.
func (l *Lab) RivalSession() int64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.rivalSession, _ = l.store.CreateSession(0)
	return l.rivalSession
}

// Like returns the options that a copy of the lab inherits, which are its timing parameters and broker setup.
func (l *Lab) Like() Options {
	return Options{TickTime: l.opt.TickTime, SessionTimeout: l.opt.SessionTimeout, BuryAfter: l.opt.BuryAfter, Setup: l.opt.Setup}
}

// lifecycleCommands are the commands for a stand-in whose original is not what its registration says.
func (l *Lab) lifecycleCommands(b broker.Status) []model.Command {
	if b.Up {
		return nil
	}
	if b.Session == 0 {
		return []model.Command{model.KillBroker{Broker: b.ID}}
	}
	if z := l.Peek(model.BrokerIDPath(b.ID)); !z.Missing && z.Stat.EphemeralOwner != b.Session { // it waits for that to go
		return []model.Command{model.KillBroker{Broker: b.ID}, model.StartBroker{Broker: b.ID}}
	}
	return nil
}
