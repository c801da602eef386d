package lab

import (
	"maps"
	"slices"

	"kstate/internal/lab/broker"
	"kstate/internal/lab/zkserver"
	"kstate/model"
)

const defaultListener = "PLAINTEXT"

// standIn is what a simulated broker keeps of the real registration that it replaces. It
// never keeps an address.
type standIn struct {
	rack    string
	aliases []string // other names for its only listener
}

// takeOver prepares a copied tree for the lab. It returns the ids of the registered
// brokers, and the znodes without the registrations and without /controller: the
// processes that own these are not here. The simulated brokers keep the ids, racks and
// listener names. If a registration cannot be read, only its id is kept.
func (l *Lab) takeOver(znodes []zkserver.Znode) (ids []int32, kept []zkserver.Znode) {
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
	l.listener = sharedListener(names)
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

// Listener is the name of the listener through which the controller and the brokers reach
// each other. Every broker has one of that name.
func (l *Lab) Listener() string { return l.listener }

// ClusterID is the id in /cluster/id, or the one that the lab's brokers will write there.
func (l *Lab) ClusterID() string {
	if data, _, code := l.store.Get(model.ClusterIDPath); code == zkserver.OK {
		if id, err := model.DecodeClusterID(model.ClusterIDPath, data); err == nil {
			return id
		}
	}
	return ClusterID
}

// DisksOf is an Options.Setup. It gives brokers the failed log directories that a controller knows of.
func DisksOf(v *model.View) func(int32, *broker.Settings) {
	return func(id int32, s *broker.Settings) {
		if v.OnOfflineDirs(id) == 0 {
			return
		}
		s.Logs = map[model.TopicPartition]bool{}
		for t := range v.Topics() {
			for n, p := range t.Partitions() {
				if r, ok := p.Replica(id); ok {
					s.Logs[model.TP(t.Name, n)] = !r.OfflineDir
				}
			}
		}
	}
}
