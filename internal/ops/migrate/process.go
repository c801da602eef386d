package migrate

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"kstate/internal/config"
	"kstate/model/znode"
)

// A Process is a broker or KRaft controller and its settings, as reported by the node itself or
// read from its server.properties.
type Process struct {
	Name     string // a display name, e.g. "Broker 3" or the file name
	Settings map[string]string

	// FromFile is true for a config file, which includes secrets. It is false for a running broker,
	// which withholds its secrets and reports defaults as if they were set.
	FromFile bool

	// These are set only for a file.
	lines           map[string]int           // each setting's line number; may be nil
	encodingFlaws   []config.EncodingProblem // flaws in the encoding that kstate tolerates, but Kafka doesn't
	mayBeIncomplete bool                     // a container image or template may add more settings
}

// value returns a setting's value without the spaces around it.
func (p *Process) value(name string) (value string, set bool) {
	value, set = p.Settings[name]
	return strings.TrimSpace(value), set
}

// intValue returns a setting's value if it is a number.
func (p *Process) intValue(name string) (n int, ok bool) {
	value, _ := p.value(name)
	n, err := strconv.Atoi(value)
	return n, err == nil
}

// has reports whether a setting has a value that isn't blank.
func (p *Process) has(name string) bool { return strings.TrimSpace(p.Settings[name]) != "" }

// isKRaft reports whether p runs in KRaft mode, which it does if it has process.roles.
func (p *Process) isKRaft() bool { return p.has(rolesSetting) }

// isController reports whether p is a KRaft controller. It may be a broker as well.
func (p *Process) isController() bool {
	return strings.Contains(strings.ToLower(p.Settings[rolesSetting]), "controller")
}

// hasBrokerRole reports whether p is a KRaft broker. It may be a controller as well.
func (p *Process) hasBrokerRole() bool { return strings.Contains(p.Settings[rolesSetting], "broker") }

// isKRaftBroker reports whether p is a KRaft broker that isn't also a controller.
func (p *Process) isKRaftBroker() bool { return p.isKRaft() && !p.isController() }

// isZooKeeperBroker reports whether p is a broker in ZooKeeper mode, whether it is migrating or not.
func (p *Process) isZooKeeperBroker() bool { return !p.isKRaft() }

// hasMigrationFlag reports whether p has zookeeper.metadata.migration.enable=true.
func (p *Process) hasMigrationFlag() bool { return isOn(p.Settings, migrationFlagSetting) }

// isOn reports whether a boolean setting is true.
func isOn(settings map[string]string, name string) bool {
	return strings.EqualFold(strings.TrimSpace(settings[name]), "true")
}

// isHybridBroker reports whether p takes part in a migration, but still runs in ZooKeeper mode.
func (p *Process) isHybridBroker() bool { return p.isZooKeeperBroker() && p.hasMigrationFlag() }

// usesZooKeeper and usesQuorum report whether p connects to ZooKeeper, and to the KRaft controllers.
// A node with the migration flag connects to both.
func (p *Process) usesZooKeeper() bool { return p.isZooKeeperBroker() || p.hasMigrationFlag() }
func (p *Process) usesQuorum() bool    { return p.isKRaft() || p.hasMigrationFlag() }

// interBrokerListener returns the name of the listener on which brokers connect to each other. A
// KRaft controller uses it too, to connect to brokers in ZooKeeper mode.
func (p *Process) interBrokerListener() string {
	name := cmp.Or(p.Settings[config.ListenerName], p.Settings[config.ListenerProtocol], "PLAINTEXT")
	return strings.ToUpper(strings.TrimSpace(name))
}

// listenerNames returns the upper-case names in a setting whose entries have the form NAME,
// NAME:PROTOCOL or NAME://ADDRESS.
func (p *Process) listenerNames(setting string) (names []string) {
	for _, entry := range splitList(p.Settings[setting]) {
		name, _, _ := strings.Cut(entry, ":")
		names = append(names, strings.ToUpper(strings.TrimSpace(name)))
	}
	return names
}

// id returns p's node.id or broker.id, or unknownID if it has neither.
func (p *Process) id() int32 {
	value := cmp.Or(p.Settings["node.id"], p.Settings["broker.id"])
	if id, ok := znode.ParseID(strings.TrimSpace(value)); ok {
		return id
	}
	return unknownID
}

// voters returns the sorted IDs in controller.quorum.voters, whose entries are ID@HOST:PORT.
func (p *Process) voters() (ids []int32) {
	for _, voter := range splitList(p.Settings[votersSetting]) {
		idText, _, _ := strings.Cut(voter, "@")
		if id, ok := znode.ParseID(idText); ok {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return ids
}

// firstController returns the first KRaft controller in processes, or nil.
func firstController(processes []Process) *Process {
	for i := range processes {
		if processes[i].isController() {
			return &processes[i]
		}
	}
	return nil
}

// listenerPrefix returns the prefix of the settings that apply to only one listener.
func listenerPrefix(listener string) string {
	return "listener.name." + strings.ToLower(listener) + "."
}

// splitList splits a comma-separated list and drops its empty entries. Kafka: CoreUtils.parseCsvList
func splitList(value string) (entries []string) {
	for entry := range strings.SplitSeq(value, ",") {
		entry = strings.TrimSpace(entry)
		if entry != "" {
			entries = append(entries, entry)
		}
	}
	return entries
}

// without returns a copy of names that lacks those in unwanted.
func without(names, unwanted []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return slices.Contains(unwanted, name) })
}
