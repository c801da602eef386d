package migrate

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"kstate/internal/config"
	"kstate/internal/util/text"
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

// placeholder matches the start of a value that a template, a shell or a container fills in later:
// ${name}, $(command), $NAME, {{ name }}, {% ... %} or <%= name %>.
var placeholder = regexp.MustCompile(`\$[{(A-Z]|\{[{%]|<%`)

// ProcessesOf returns a Process for each configuration found in the named file. It returns an error
// if a configuration can't be checked reliably, for example because it contains placeholders.
func ProcessesOf(file string, found []config.Process) (list []Process, err error) {
	for _, p := range found {
		name := file
		if len(found) > 1 {
			name += " (" + p.Name + ")"
		}

		if p.Form == config.BrokersLog {
			return nil, fmt.Errorf(isLogError, name)
		}
		if !p.IsKafka() {
			return nil, fmt.Errorf(notKafkaError, name, config.GiveSettings)
		}
		for _, setting := range []string{rolesSetting, "node.id", flagSetting, votersSetting, config.Protocol} {
			if value := p.Values[setting]; placeholder.MatchString(value) || strings.ContainsAny(value, `"'`) {
				return nil, fmt.Errorf(placeholderError, name, setting, text.Printable(value), config.GiveSettings)
			}
		}

		list = append(list, Process{
			Name:            name,
			Settings:        p.Values,
			FromFile:        true,
			lines:           p.Lines,
			encodingFlaws:   p.EncodingProblems,
			mayBeIncomplete: p.Form != config.PropertiesFile || isTemplate(p.Values),
		})
	}
	return list, nil
}

// The reasons why a file can't be checked.
const (
	isLogError = "%s is a broker's log with its KafkaConfig values, so there is no verdict. " +
		"Give a server.properties, or --bootstrap-server"
	notKafkaError = "%s is not understood, so there is no verdict: " +
		"it has none of zookeeper.connect, broker.id, node.id and process.roles. %s"
	placeholderError = "%s is not understood, so there is no verdict: %s=%.60s has a placeholder or quotes. %s"
)

// isTemplate reports whether a file has placeholders that must be filled in before Kafka reads it.
func isTemplate(values map[string]string) bool {
	kafkaResolvesValues := values["config.providers"] != ""
	for name, value := range values {
		if placeholder.MatchString(name) {
			return true
		}
		// A password or a rule may look like a placeholder without being one.
		if !kafkaResolvesValues && isNonSecret(name) && !holdsRules(name) && placeholder.MatchString(value) {
			return true
		}
	}
	return false
}

// holdsRules reports whether a setting holds regular expressions, whose $ starts no placeholder.
func holdsRules(name string) bool { return strings.HasSuffix(name, ".rules") }

// firstController returns the first KRaft controller in all, or nil.
func firstController(all []Process) *Process {
	for i := range all {
		if all[i].isController() {
			return &all[i]
		}
	}
	return nil
}

var nonSecretSettings = znode.PlainBrokerSettings()

// isNonSecret reports whether a setting is known not to be a secret.
func isNonSecret(name string) bool { return slices.Contains(nonSecretSettings, name) }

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

// isController reports whether p is a KRaft controller. It may be a broker as well.
func (p *Process) isController() bool {
	return strings.Contains(strings.ToLower(p.Settings[rolesSetting]), "controller")
}

func (p *Process) hasBrokerRole() bool { return strings.Contains(p.Settings[rolesSetting], "broker") }

func (p *Process) isKRaft() bool { return p.has(rolesSetting) }

// isKRaftBroker reports whether p is a KRaft broker that isn't also a controller.
func (p *Process) isKRaftBroker() bool { return p.isKRaft() && !p.isController() }

func (p *Process) isZooKeeperBroker() bool { return !p.isKRaft() }

// hasMigrationFlag reports whether p has the migration flag.
func (p *Process) hasMigrationFlag() bool { return isOn(p.Settings, flagSetting) }

func (p *Process) isHybridBroker() bool { return p.isZooKeeperBroker() && p.hasMigrationFlag() }

func (p *Process) usesZooKeeper() bool { return p.isZooKeeperBroker() || p.hasMigrationFlag() }

func (p *Process) usesQuorum() bool { return p.isKRaft() || p.hasMigrationFlag() }

// interBrokerListener returns the name of the listener on which brokers connect to each other. A
// KRaft controller uses it too, to connect to brokers in ZooKeeper mode.
func (p *Process) interBrokerListener() string {
	name := cmp.Or(p.Settings[config.ListenerName], p.Settings[config.ListenerProtocol], "PLAINTEXT")
	return strings.ToUpper(strings.TrimSpace(name))
}

// listenerPrefix returns the prefix of the settings that apply to only one listener.
func listenerPrefix(listener string) string {
	return "listener.name." + strings.ToLower(listener) + "."
}

// id returns p's node.id or broker.id, or unknownID if it has neither.
func (p *Process) id() int32 {
	value := cmp.Or(p.Settings["node.id"], p.Settings["broker.id"])
	if id, ok := znode.ParseID(strings.TrimSpace(value)); ok {
		return id
	}
	return unknownID
}

// voters returns the sorted IDs in controller.quorum.voters.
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
