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

// This file checks whether Kafka can read a node's config file, and whether the file has the
// settings that the node requires. Both checks are driven by the table nodeSettings.

// The settings that an operator has to write for a migration.
const (
	rolesSetting               = "process.roles"
	flagSetting                = "zookeeper.metadata.migration.enable" // the "migration flag"
	votersSetting              = "controller.quorum.voters"
	quorumBootstrapSetting     = "controller.quorum.bootstrap.servers"
	controllerListenersSetting = "controller.listener.names"
	listenersSetting           = "listeners"
	advertisedSetting          = "advertised.listeners"
	clientAuthSetting          = "ssl.client.auth"
)

// checkSyntax reports everything that keeps Kafka from reading p's file as it is meant.
func (c *checker) checkSyntax(p *Process) {
	c.checkEncoding(p)

	if role := p.missingRole(); role != "" {
		f := c.addInvalidSetting(p, rolesSetting, "missing: %s, in what seems to be the file of a KRaft %s", rolesSetting, role)
		f.fixBySetting(rolesSetting, role)
	}

	for _, s := range nodeSettings {
		value, set := p.value(s.name)
		if set && !placeholder.MatchString(value) && !s.syntax.accepts(value) {
			c.addInvalidSetting(p, s.name, "%s is %q, not %s", s.name, value, s.syntax.expected)
		}
	}

	for _, name := range slices.Sorted(maps.Keys(p.Settings)) {
		value, _ := p.value(name)
		isJAAS := strings.HasPrefix(name, "listener.name.") && strings.HasSuffix(name, ".sasl.jaas.config")
		if !isJAAS || value == "" || placeholder.MatchString(value) {
			continue
		}
		// The error is safe to show, because ParseEntry never quotes the text.
		if _, err := jaas.ParseEntry(value, ""); err != nil {
			c.addInvalidSetting(p, name, "%s does not parse: %v", name, err)
		}
	}
}

// checkEncoding reports the encodings and invisible characters that kstate's parser has tolerated,
// but Kafka's doesn't.
func (c *checker) checkEncoding(p *Process) {
	const wholeFile = 0 // see config.EncodingProblem.Line
	for _, flaw := range p.encodingFlaws {
		var f *Finding
		if flaw.Line == wholeFile {
			f = c.addInvalidSetting(p, noSetting, "it is in %s, which Kafka cannot read", flaw.What)
		} else {
			f = c.addInvalidSetting(p, noSetting, "line %d has %s, which Kafka reads as part of the setting", flaw.Line, flaw.What)
		}
		f.Effect = "Kafka misses the setting, or does not start."
		f.Fix = "Save the file as plain ASCII or UTF-8, with ordinary spaces and without a byte order mark."
	}
}

// missingRole returns the KRaft role for which a file without process.roles seems to be meant. It
// returns "" if the file has a role, may still be given one, or seems to be for ZooKeeper mode.
func (p *Process) missingRole() string {
	if p.isKRaft() || p.mayBeIncomplete {
		return ""
	}

	listeners := p.listenerNames(listenersSetting)
	brokerListeners := without(listeners, p.listenerNames(controllerListenersSetting))
	if len(listeners) > 0 && len(brokerListeners) == 0 && slices.Contains(p.voters(), p.id()) {
		return "controller"
	}

	mentionsZooKeeper := p.has(config.ZooKeeperConnect) || p.hasMigrationFlag()
	if p.has("node.id") && p.has(votersSetting) && !mentionsZooKeeper {
		return "broker"
	}
	return ""
}

// checkRequiredSettings reports the settings that p's file lacks.
func (c *checker) checkRequiredSettings(p *Process) {
	for _, s := range nodeSettings {
		isRequired := s.requiredIf != nil && s.requiredIf(p)
		if !isRequired || p.has(s.name) || p.has(s.alternative) {
			continue
		}

		// An image or a template may still add the setting, unless the file sets it to nothing.
		_, setToEmpty := p.Settings[s.name]
		if p.mayBeIncomplete && !setToEmpty {
			c.add("setting-not-known", p.Name).because(s.name).about(s.name)
		} else {
			c.addInvalidSetting(p, s.name, "missing: %s", s.name)
		}
	}
}

// noSetting is passed to addInvalidSetting for a fault that isn't in a particular setting.
const noSetting = ""

// addInvalidSetting reports that Kafka doesn't start with p's file because of a setting. The format
// and args give the reason.
func (c *checker) addInvalidSetting(p *Process, setting, format string, args ...any) *Finding {
	why := fmt.Sprintf(format, args...) + security.QuotesHint(setting, p.Settings[setting])
	if line := p.lines[setting]; line > 0 {
		why = fmt.Sprintf("line %d: %s", line, why)
	}

	f := c.add("migration-settings-wrong", p.Name).because(why).about(setting)
	if p.isKRaftBroker() {
		f.atStage(brokerRestarts)
	}
	return f
}

// A nodeSetting describes a setting that a node validates at startup. The node won't start if the
// value is invalid or if a required value is missing.
type nodeSetting struct {
	name        string
	syntax      syntax
	requiredIf  func(*Process) bool // reports whether a node needs the setting; nil if it is optional
	alternative string              // another setting that meets the requirement, if any
}

// nodeSettings follows Kafka 3.9: KafkaConfig.validateValues, QuorumConfig.parseVoterConnections,
// EndPoint.createEndPoint.
var nodeSettings = []nodeSetting{
	{name: rolesSetting, syntax: rolesSyntax},
	{name: "node.id", syntax: idSyntax, requiredIf: (*Process).isKRaft, alternative: "broker.id"},
	{name: "broker.id", syntax: idSyntax, requiredIf: (*Process).isHybridBroker, alternative: "node.id"},
	{name: flagSetting, syntax: booleanSyntax},
	{name: config.ZooKeeperConnect, syntax: zooKeeperConnectSyntax, requiredIf: (*Process).usesZooKeeper},
	{name: config.SetACL, syntax: booleanSyntax},
	{name: votersSetting, syntax: votersSyntax, requiredIf: (*Process).usesQuorum, alternative: quorumBootstrapSetting},
	{name: quorumBootstrapSetting, syntax: addressesSyntax},
	{name: controllerListenersSetting, syntax: listenerNamesSyntax, requiredIf: (*Process).usesQuorum},
	{name: listenersSetting, syntax: endpointsSyntax, requiredIf: (*Process).isController},
	{name: advertisedSetting, syntax: endpointsSyntax},
	{name: protocolMapSetting, syntax: protocolMapSyntax},
	{name: config.ListenerName, syntax: matching("the name of a listener", listenerPattern)},
	{name: config.ListenerProtocol, syntax: matching("a security protocol", `(?i)`+protocolPattern)},
	{name: config.Protocol, syntax: versionSyntax},
	{name: "log.dirs", syntax: directoriesSyntax},
	{name: authorizerSetting, syntax: matching("the name of a class", `[\w.$]*`)},
	{name: "broker.id.generation.enable", syntax: booleanSyntax},
	{name: clientAuthSetting, syntax: matching("required, requested or none", `required|requested|none`)},
}

// A syntax describes the values that Kafka accepts for a setting.
type syntax struct {
	expected string // a description for the user
	accepts  func(value string) bool
}

// The parts of the patterns below.
const (
	hostPattern     = `(?:[\w.%-]+|\[[\w:.%]+\])`          // kafka-1.example.com, 10.0.0.1 or [::1]
	addressPattern  = `(?:\w+://)?` + hostPattern + `:\d+` // host:9093 or CONTROLLER://host:9093
	listenerPattern = `[^\s,;:#"']+`                       // INTERNAL
)

var protocolPattern = `(?:` + strings.Join(securityProtocols, "|") + `)`

var (
	booleanSyntax = matching("true or false", `(?i)true|false`)
	idSyntax      = syntax{expected: "a number", accepts: isInt32}
	versionSyntax = syntax{expected: "a release such as 3.9", accepts: isProtocolVersion}

	// broker,controller
	rolesSyntax = matching("broker or controller", orEmpty(strictList(`(?:broker|controller)`)))

	// zk1:2181,zk2/kafka
	zooKeeperConnectSyntax = matching("HOST:PORT,.../CHROOT", orEmpty(looseList(hostPattern+`(?::\d+)?`)+`(?:/\S*)?`))

	// 3000@host1:9093,3001@host2:9093
	votersSyntax = matching("ID@HOST:PORT,...", orEmpty(strictList(`\d+@`+addressPattern)))

	// host1:9093,host2:9093
	addressesSyntax = matching("HOST:PORT,...", orEmpty(strictList(addressPattern)))

	// CONTROLLER,CONTROLLER_SSL
	listenerNamesSyntax = matching("names of listeners", orEmpty(looseList(listenerPattern)))

	// INTERNAL://host:9092,CONTROLLER://:9093
	endpointsSyntax = matching("NAME://HOST:PORT,...", looseList(listenerPattern+`://`+hostPattern+`?:\d+`))

	// INTERNAL:SSL,CONTROLLER:plaintext, perhaps with commas at the end
	protocolMapSyntax = matching("NAME:PROTOCOL,...", `(?i)`+strictList(listenerPattern+`\s*:\s*`+protocolPattern)+`,*`)

	// /data/kafka or /data/disk#1, but neither "/data" in quotes nor /data # comment
	directoriesSyntax = matching("directories, without quotes or a comment", `[^"'#][^#]*|\S*[^\s"']#\S*`)
)

// matching returns the syntax of the values that match pattern as a whole.
func matching(expected, pattern string) syntax {
	return syntax{expected: expected, accepts: regexp.MustCompile(`^(?:` + pattern + `)$`).MatchString}
}

func orEmpty(pattern string) string { return `(?:` + pattern + `)?` }

// strictList returns a pattern for a comma-separated list without empty entries, such as "a, b".
// Kafka: ConfigDef.parseType.
func strictList(entry string) string { return entry + `(?:\s*,\s*` + entry + `)*` }

// looseList is like strictList, but for a list whose empty entries Kafka drops, such as "a,,b,".
// Kafka: CoreUtils.parseCsvList.
func looseList(entry string) string {
	return `[\s,]*` + entry + `(?:\s*,[\s,]*` + entry + `)*[\s,]*`
}

func isInt32(value string) bool {
	_, err := strconv.ParseInt(value, 10, 32)
	return err == nil
}

func isProtocolVersion(value string) bool {
	_, err := model.ParseInterBrokerProtocol(value)
	return err == nil
}
