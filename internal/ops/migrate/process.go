package migrate

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"kstate/internal/config"
	"kstate/model"
)

// A Process is a broker or KRaft controller and its settings, as reported by the node itself or
// read from its server.properties.
type Process struct {
	Name     string // a display name, e.g. "Broker 3" or the file name
	Settings map[string]string
	FromFile bool // Settings came from a file, so it includes secrets

	lines    map[string]int // each setting's line number; may be nil
	forgiven []config.Forgiven
	partial  bool // a container image or template may add more settings
}

// placeholder is what a template, a shell or a container fills in later.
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
			return nil, fmt.Errorf("%s is a broker's log with its KafkaConfig values, so there is no verdict. Give a server.properties, or --bootstrap-server", name)
		}
		if !p.IsKafka() {
			return nil, fmt.Errorf("%s is not understood, so there is no verdict: it has none of zookeeper.connect, broker.id, node.id and process.roles. %s", name, config.GiveSettings)
		}
		for _, setting := range []string{rolesSetting, "node.id", flagSetting, votersSetting, config.Protocol} {
			if value := p.Values[setting]; placeholder.MatchString(value) || strings.ContainsAny(value, `"'`) {
				return nil, fmt.Errorf("%s is not understood, so there is no verdict: %s=%.60s has a placeholder or quotes. %s", name, setting, model.Printable(value), config.GiveSettings)
			}
		}
		list = append(list, Process{Name: name, Settings: p.Values, FromFile: true,
			lines: p.Lines, forgiven: p.Forgiven, partial: p.Form != config.PropertiesFile || isTemplate(p.Values)})
	}
	return list, nil
}

// isTemplate leaves out the placeholders that Kafka resolves itself, those in rules, and passwords.
func isTemplate(values map[string]string) bool {
	for name, value := range values {
		if placeholder.MatchString(name) || values["config.providers"] == "" && isPlain(name) && !strings.HasSuffix(name, ".rules") && placeholder.MatchString(value) {
			return true
		}
	}
	return false
}

var plainSettings = model.PlainBrokerSettings()

// isPlain tells that a setting is known to be no secret.
func isPlain(name string) bool { return slices.Contains(plainSettings, name) }

// value is a setting without the spaces around it.
func (p *Process) value(name string) (value string, set bool) {
	value, set = p.Settings[name]
	return strings.TrimSpace(value), set
}

// has tells whether a setting has a value.
func (p *Process) has(name string) bool { return strings.TrimSpace(p.Settings[name]) != "" }

// isController tells whether it is to be a KRaft controller.
func (p *Process) isController() bool {
	return strings.Contains(strings.ToLower(p.Settings[rolesSetting]), "controller")
}

func (p *Process) hasBrokerRole() bool { return strings.Contains(p.Settings[rolesSetting], "broker") }

func (p *Process) isKRaft() bool { return p.has(rolesSetting) }

// isKRaftBroker tells whether these are the settings of a broker for after the migration.
func (p *Process) isKRaftBroker() bool { return p.isKRaft() && !p.isController() }

func (p *Process) isZooKeeperBroker() bool { return !p.isKRaft() }

func (p *Process) hasFlag() bool { return isOn(p.Settings, flagSetting) }

func (p *Process) isHybridBroker() bool { return p.isZooKeeperBroker() && p.hasFlag() }

func (p *Process) usesZooKeeper() bool { return p.isZooKeeperBroker() || p.hasFlag() }

func (p *Process) usesQuorum() bool { return p.isKRaft() || p.hasFlag() }

// interBrokerListener is also the one on which a KRaft controller connects to brokers in ZooKeeper mode.
func (p *Process) interBrokerListener() string {
	return strings.ToUpper(strings.TrimSpace(cmp.Or(p.Settings[config.ListenerName], p.Settings[config.ListenerProtocol], "PLAINTEXT")))
}

// id is -1 if it is not set.
func (p *Process) id() int32 {
	if id, ok := model.ParseID(strings.TrimSpace(cmp.Or(p.Settings["node.id"], p.Settings["broker.id"]))); ok {
		return id
	}
	return -1
}

// voters are the ids in controller.quorum.voters, in order.
func (p *Process) voters() (ids []int32) {
	for _, voter := range splitList(p.Settings[votersSetting]) {
		text, _, _ := strings.Cut(voter, "@")
		if id, ok := model.ParseID(text); ok {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return ids
}

// splitList splits a list as Kafka does: empty entries don't count. Kafka: CoreUtils.parseCsvList
func splitList(value string) (out []string) {
	for entry := range strings.SplitSeq(value, ",") {
		if entry = strings.TrimSpace(entry); entry != "" {
			out = append(out, entry)
		}
	}
	return out
}
