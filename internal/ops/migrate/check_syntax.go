package migrate

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"kstate/internal/config"
	"kstate/internal/kafka/jaas"
	"kstate/internal/kafka/security"
	"kstate/model"
)

// The settings that a migration makes an operator write.
const (
	rolesSetting               = "process.roles"
	flagSetting                = "zookeeper.metadata.migration.enable"
	votersSetting              = "controller.quorum.voters"
	quorumBootstrapSetting     = "controller.quorum.bootstrap.servers"
	controllerListenersSetting = "controller.listener.names"
	listenersSetting           = "listeners"
	advertisedSetting          = "advertised.listeners"
	clientAuthSetting          = "ssl.client.auth"
)

// A syntax describes the values that Kafka accepts for a setting.
type syntax struct {
	expected string // a description for the user
	accepts  func(value string) bool
}

func matching(expected, pattern string) syntax {
	return syntax{expected, regexp.MustCompile(`^(?:` + pattern + `)$`).MatchString}
}

// commaSeparated is a pattern for a list that has no empty entry. Kafka: ConfigDef.parseType.
func commaSeparated(entry string) string { return entry + `(?:\s*,\s*` + entry + `)*` }

// looselySeparated is the same for a list whose empty entries are dropped. Kafka: CoreUtils.parseCsvList.
func looselySeparated(entry string) string {
	return `[\s,]*` + entry + `(?:\s*,[\s,]*` + entry + `)*[\s,]*`
}

const (
	hostPattern     = `(?:[\w.%-]+|\[[\w:.%]+\])`
	listenerPattern = `[^\s,;:#"']+`
)

var (
	aBoolean = matching("true or false", `(?i)true|false`)
	anID     = syntax{"a number", func(value string) bool {
		_, err := strconv.ParseInt(value, 10, 32)
		return err == nil
	}}
	aVersion = syntax{"a release such as 3.9", func(value string) bool {
		_, err := model.ParseInterBrokerProtocol(value)
		return err == nil
	}}
	endpoints = matching("NAME://HOST:PORT,...", looselySeparated(listenerPattern+`://`+hostPattern+`?:\d+`))
)

// A nodeSetting describes a setting that a node validates at startup. The node won't start if the
// value is invalid or if a required value is missing.
type nodeSetting struct {
	name string
	syntax
	or       string              // an alternative setting that can replace it, if any
	required func(*Process) bool // reports whether a node needs the setting; nil if optional
}

// nodeSettings follow Kafka 3.9: KafkaConfig.validateValues, QuorumConfig.parseVoterConnections, EndPoint.createEndPoint.
var nodeSettings = []nodeSetting{
	{name: rolesSetting, syntax: matching("broker or controller", `|`+commaSeparated(`(?:broker|controller)`))},
	{name: "node.id", syntax: anID, or: "broker.id", required: (*Process).isKRaft},
	{name: "broker.id", syntax: anID, or: "node.id", required: (*Process).isHybridBroker},
	{name: flagSetting, syntax: aBoolean},
	{name: config.ZooKeeperConnect, required: (*Process).usesZooKeeper,
		syntax: matching("HOST:PORT,.../CHROOT", `|`+looselySeparated(hostPattern+`(?::\d+)?`)+`(?:/\S*)?`)},
	{name: config.SetACL, syntax: aBoolean},
	{name: votersSetting, or: quorumBootstrapSetting, required: (*Process).usesQuorum,
		syntax: matching("ID@HOST:PORT,...", `|`+commaSeparated(`\d+@(?:\w+://)?`+hostPattern+`:\d+`))},
	{name: quorumBootstrapSetting, syntax: matching("HOST:PORT,...", `|`+commaSeparated(`(?:\w+://)?`+hostPattern+`:\d+`))},
	{name: controllerListenersSetting, required: (*Process).usesQuorum,
		syntax: matching("names of listeners", `|`+looselySeparated(listenerPattern))},
	{name: listenersSetting, syntax: endpoints, required: (*Process).isController},
	{name: advertisedSetting, syntax: endpoints},
	{name: protocolMapSetting,
		syntax: matching("NAME:PROTOCOL,...", `(?i)`+commaSeparated(listenerPattern+`\s*:\s*(?:`+strings.Join(securityProtocols, "|")+`)`)+`,*`)},
	{name: config.ListenerName, syntax: matching("the name of a listener", listenerPattern)},
	{name: config.ListenerProtocol, syntax: matching("a security protocol", `(?i)`+strings.Join(securityProtocols, "|"))},
	{name: config.Protocol, syntax: aVersion},
	{name: "log.dirs", syntax: matching("directories, without quotes or a comment", `[^"'#][^#]*|\S*[^\s"']#\S*`)},
	{name: authorizerSetting, syntax: matching("the name of a class", `[\w.$]*`)},
	{name: "broker.id.generation.enable", syntax: aBoolean},
	{name: clientAuthSetting, syntax: matching("required, requested or none", `required|requested|none`)},
}

// addInvalidSetting notes that Kafka does not start with a file. setting may be empty.
func (c *checker) addInvalidSetting(p *Process, setting, format string, args ...any) *Finding {
	why := fmt.Sprintf(format, args...) + security.QuotesHint(setting, p.Settings[setting])
	if line := p.lines[setting]; line > 0 {
		why = fmt.Sprintf("line %d: %s", line, why)
	}
	f := c.add("migration-settings-wrong", p.Name).because(why)
	f.Setting = setting
	if p.isKRaftBroker() {
		f.atStage(brokerRestarts)
	}
	return f
}

// parses reads a file as Kafka will. If that fails, comparing it with others would only add effects of the slip.
func (c *checker) parses(p *Process) bool {
	before := len(c.findings)
	for _, x := range p.forgiven {
		var f *Finding
		if x.Line == 0 {
			f = c.addInvalidSetting(p, "", "it is in %s, which Kafka cannot read", x.What)
		} else {
			f = c.addInvalidSetting(p, "", "line %d has %s, which Kafka reads as part of the setting", x.Line, x.What)
		}
		f.Then, f.First = "Kafka misses the setting, or does not start.", "Save the file as plain ASCII or UTF-8, with ordinary spaces and without a byte order mark."
	}
	if role := p.missingRole(); role != "" {
		c.addInvalidSetting(p, rolesSetting, "missing: %s, in what seems to be the file of a KRaft %s", rolesSetting, role).fixBySetting(rolesSetting, role)
	}
	for i := range nodeSettings {
		s := &nodeSettings[i]
		if value, set := p.value(s.name); set && !placeholder.MatchString(value) && !s.accepts(value) {
			c.addInvalidSetting(p, s.name, "%s is %q, not %s", s.name, value, s.expected)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(p.Settings)) {
		value, _ := p.value(name)
		if !strings.HasPrefix(name, "listener.name.") || !strings.HasSuffix(name, ".sasl.jaas.config") || value == "" || placeholder.MatchString(value) {
			continue
		}
		if _, err := jaas.ParseEntry(value, ""); err != nil { // its errors never quote the text
			c.addInvalidSetting(p, name, "%s does not parse: %v", name, err)
		}
	}
	return len(c.findings) == before
}

// missingRole is the role that a file without one is meant for, or empty if it seems to be for ZooKeeper mode.
func (p *Process) missingRole() string {
	own := p.listenerNames(listenersSetting)
	onlyForQuorum := own != nil && len(without(own, p.listenerNames(controllerListenersSetting))) == 0
	switch {
	case p.isKRaft(), p.partial:
	case onlyForQuorum && slices.Contains(p.voters(), p.id()):
		return "controller"
	case p.has("node.id") && p.has(votersSetting) && !p.has(config.ZooKeeperConnect) && !p.hasFlag():
		return "broker"
	}
	return ""
}

// checkRequiredSettings finds the settings that a file lacks. Those of an image or a template may be added later.
func (c *checker) checkRequiredSettings(p *Process) {
	for i := range nodeSettings {
		s := &nodeSettings[i]
		_, isEmpty := p.Settings[s.name]
		switch {
		case s.required == nil || !s.required(p) || p.has(s.name) || p.has(s.or):
		case p.partial && !isEmpty:
			c.add("setting-not-known", p.Name).because(s.name).Setting = s.name
		default:
			c.addInvalidSetting(p, s.name, "missing: %s", s.name)
		}
	}
}

// checkNodeID checks the id of a node against its role. Kafka: KafkaConfig.validateValues.
func (c *checker) checkNodeID(p *Process) {
	ids := map[string]int{}
	for _, name := range []string{"broker.id", "node.id"} {
		value, _ := p.value(name)
		if id, err := strconv.Atoi(value); err == nil {
			ids[name] = id
		}
	}
	names := slices.Sorted(maps.Keys(ids))
	if len(names) == 0 {
		return
	}
	name, voters := names[0], p.voters()
	id := ids[name]
	generates := p.isZooKeeperBroker() && !strings.EqualFold(strings.TrimSpace(p.Settings["broker.id.generation.enable"]), "false")
	switch {
	case len(names) == 2 && id != ids["node.id"]:
		c.addInvalidSetting(p, "node.id", "node.id is %d, and broker.id is %d", ids["node.id"], id)
	case id < 0 && p.usesQuorum():
		c.addInvalidSetting(p, name, "%s is %d, and a migration needs a fixed id", name, id).First = "Set " + name + " to the id that the node has now, or is to have."
	case generates && id > reservedMaxID(p):
		c.addInvalidSetting(p, name, "%s is above reserved.broker.max.id", name).fixBySetting("broker.id.generation.enable", "false")
	case p.isController() && len(voters) > 0 && !slices.Contains(voters, int32(id)):
		c.addInvalidSetting(p, name, "its %s is %d, and %s lists only %s", name, id, votersSetting, model.JoinIDs(voters))
	case p.isKRaftBroker() && slices.Contains(voters, int32(id)):
		c.addInvalidSetting(p, name, "its %s is %d, which %s lists as a controller", name, id, votersSetting)
	}
}

// checkListeners checks the listeners of a node against its role. Kafka: KafkaConfig.validateValues.
func (c *checker) checkListeners(p *Process) {
	for _, name := range []string{listenersSetting, advertisedSetting, controllerListenersSetting, config.ListenerName} {
		if placeholder.MatchString(p.Settings[name]) {
			return
		}
	}
	if p.has(config.ListenerName) && p.has(config.ListenerProtocol) {
		c.addInvalidSetting(p, config.ListenerProtocol, "it has both %s and %s", config.ListenerName, config.ListenerProtocol)
	}
	if p.isKRaft() && p.has(controlPlaneSetting) {
		c.addInvalidSetting(p, controlPlaneSetting, "KRaft has no %s", controlPlaneSetting).First = "Remove that line."
	}
	own := p.listenerNames(listenersSetting)
	ofQuorum := splitList(p.Settings[controllerListenersSetting])                       // Kafka compares these in the case in which they are written
	if own == nil && p.partial || p.isController() && (own == nil || ofQuorum == nil) { // see required
		return
	}
	if own == nil {
		own = []string{"PLAINTEXT"}
	}
	forBrokers := without(own, ofQuorum)
	advertised := forBrokers
	if p.has(advertisedSetting) {
		advertised = without(p.listenerNames(advertisedSetting), ofQuorum)
	}
	switch between := p.interBrokerListener(); {
	case p.isController() && len(without(ofQuorum, own)) > 0:
		c.addInvalidSetting(p, controllerListenersSetting, "%s has %s, and listeners has %s", controllerListenersSetting, strings.Join(ofQuorum, ", "), strings.Join(own, ", "))
	case p.isController() && !p.hasBrokerRole() && len(forBrokers) > 0:
		c.addInvalidSetting(p, listenersSetting, "listeners has %s, and a controller may only have those in %s", strings.Join(forBrokers, ", "), controllerListenersSetting)
	case p.isController():
	case p.isKRaftBroker() && len(forBrokers) < len(own):
		c.addInvalidSetting(p, listenersSetting, "listeners has one of %s, to which a broker only connects", controllerListenersSetting)
	case len(without(advertised, own)) > 0:
		c.addInvalidSetting(p, advertisedSetting, "%s has %s, which listeners lacks", advertisedSetting, strings.Join(without(advertised, own), ", "))
	case strings.Contains(p.Settings[advertisedSetting], "//0.0.0.0:"):
		c.addInvalidSetting(p, advertisedSetting, "%s has 0.0.0.0, at which nobody can reach it", advertisedSetting)
	case !slices.Contains(advertised, between) && (!p.partial || p.has(config.ListenerName)):
		c.addInvalidSetting(p, config.ListenerName, "the inter-broker listener is %s, and the broker has only %s", between, strings.Join(advertised, ", "))
	}
}
