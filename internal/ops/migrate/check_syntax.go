package migrate

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"kstate/internal/config"
	"kstate/internal/kafka/jaas"
	"kstate/internal/kafka/security"
)

// This file checks whether Kafka can read a node's config file, and whether the file has the
// settings that the node requires. Both checks are driven by the table nodeSettings. A Process holds
// the settings of one file.

// The settings that an operator has to write for a migration.
const (
	rolesSetting               = "process.roles"
	migrationFlagSetting       = "zookeeper.metadata.migration.enable" // the "migration flag"
	votersSetting              = "controller.quorum.voters"
	quorumBootstrapSetting     = "controller.quorum.bootstrap.servers"
	controllerListenersSetting = "controller.listener.names"
	listenersSetting           = "listeners"
	advertisedSetting          = "advertised.listeners"
	clientAuthSetting          = "ssl.client.auth"
)

// A nodeSetting describes a setting that a node validates at startup. The node won't start if the
// value is invalid or if a required value is missing.
type nodeSetting struct {
	name        string
	syntax      valueSyntax
	requiredIf  func(*Process) bool // reports whether a node needs the setting; nil if it is optional
	alternative string              // another setting that meets the requirement, if any
}

// nodeSettings follows Kafka 3.9: KafkaConfig.validateValues, QuorumConfig.parseVoterConnections,
// EndPoint.createEndPoint.
var nodeSettings = []nodeSetting{
	{name: rolesSetting, syntax: rolesSyntax},
	{name: "node.id", syntax: idSyntax, requiredIf: (*Process).isKRaft, alternative: "broker.id"},
	{name: "broker.id", syntax: idSyntax, requiredIf: (*Process).isHybridBroker, alternative: "node.id"},
	{name: migrationFlagSetting, syntax: booleanSyntax},
	{name: config.ZooKeeperConnect, syntax: zooKeeperConnectSyntax, requiredIf: (*Process).usesZooKeeper},
	{name: config.SetACL, syntax: booleanSyntax},
	{name: votersSetting, syntax: votersSyntax, requiredIf: (*Process).usesQuorum, alternative: quorumBootstrapSetting},
	{name: quorumBootstrapSetting, syntax: addressesSyntax},
	{name: controllerListenersSetting, syntax: listenerListSyntax, requiredIf: (*Process).usesQuorum},
	{name: listenersSetting, syntax: endpointsSyntax, requiredIf: (*Process).isController},
	{name: advertisedSetting, syntax: endpointsSyntax},
	{name: protocolMapSetting, syntax: protocolMapSyntax},
	{name: config.ListenerName, syntax: listenerNameSyntax},
	{name: config.ListenerProtocol, syntax: securityProtocolSyntax},
	{name: config.Protocol, syntax: versionSyntax},
	{name: "log.dirs", syntax: directoriesSyntax},
	{name: authorizerSetting, syntax: classNameSyntax},
	{name: "broker.id.generation.enable", syntax: booleanSyntax},
	{name: clientAuthSetting, syntax: clientAuthSyntax},
}

// checkSyntax reports everything that keeps Kafka from reading p's file as it is meant.
func (c *checker) checkSyntax(p *Process) {
	c.checkEncoding(p)
	c.checkRoleIsSet(p)
	c.checkValueSyntax(p)
	c.checkJAASSyntax(p)
}

// checkEncoding reports the encodings and invisible characters that kstate's parser has tolerated,
// but Kafka's doesn't.
func (c *checker) checkEncoding(p *Process) {
	for _, flaw := range p.encodingFlaws {
		why := fmt.Sprintf("line %d has %s, which Kafka reads as part of the setting", flaw.Line, flaw.What)
		if flaw.Line == 0 { // the flaw is the encoding of the whole file
			why = fmt.Sprintf("it is in %s, which Kafka cannot read", flaw.What)
		}

		f := c.addInvalidSetting(p, noSetting, "%s", why)
		f.Effect = "Kafka misses the setting, or does not start."
		f.Fix = "Save the file as plain ASCII or UTF-8, with ordinary spaces and without a byte order mark."
	}
}

// checkRoleIsSet reports a file that seems to be meant for a KRaft node, but lacks process.roles.
func (c *checker) checkRoleIsSet(p *Process) {
	if p.isKRaft() || p.mayBeIncomplete {
		return // it has a role, or a container image or a template may add one
	}
	if role := p.intendedKRaftRole(); role != "" {
		f := c.addInvalidSetting(p, rolesSetting,
			"missing: process.roles, in what seems to be the file of a KRaft %s", role)
		f.fixBySetting(rolesSetting, role)
	}
}

// intendedKRaftRole guesses the role of a file without process.roles from its other settings. It
// returns "" if the file seems to be for ZooKeeper mode.
func (p *Process) intendedKRaftRole() string {
	listeners := p.listenerNames(listenersSetting)
	brokerListeners := without(listeners, p.listenerNames(controllerListenersSetting))
	hasOnlyControllerListeners := len(listeners) > 0 && len(brokerListeners) == 0
	isVoter := slices.Contains(p.voters(), p.id())
	if hasOnlyControllerListeners && isVoter {
		return "controller"
	}

	mentionsKRaft := p.has("node.id") && p.has(votersSetting)
	mentionsZooKeeper := p.has(config.ZooKeeperConnect) || p.hasMigrationFlag()
	if mentionsKRaft && !mentionsZooKeeper {
		return "broker"
	}
	return ""
}

// checkValueSyntax checks p's values for nodeSettings, except those with a placeholder such as ${PORT}.
func (c *checker) checkValueSyntax(p *Process) {
	for _, s := range nodeSettings {
		value, set := p.value(s.name)
		if set && !placeholder.MatchString(value) && !s.syntax.accepts(value) {
			c.addInvalidSetting(p, s.name, "%s is %q, not %s", s.name, value, s.syntax.expected)
		}
	}
}

// checkJAASSyntax checks that the sasl.jaas.config of each listener parses.
func (c *checker) checkJAASSyntax(p *Process) {
	for _, name := range slices.Sorted(maps.Keys(p.Settings)) {
		value, _ := p.value(name)
		isJAAS := strings.HasPrefix(name, "listener.name.") && strings.HasSuffix(name, ".sasl.jaas.config")
		if !isJAAS || value == "" || placeholder.MatchString(value) {
			continue
		}

		// The value may hold a password. The error is safe to show, because ParseEntry never quotes it.
		if _, err := jaas.ParseEntry(value, ""); err != nil {
			c.addInvalidSetting(p, name, "%s does not parse: %v", name, err)
		}
	}
}

// checkRequiredSettings reports the settings that p's file lacks.
func (c *checker) checkRequiredSettings(p *Process) {
	for _, s := range nodeSettings {
		isRequired := s.requiredIf != nil && s.requiredIf(p)
		if !isRequired || p.has(s.name) || p.has(s.alternative) {
			continue
		}

		// A container image or a template may still add the setting, unless the file sets it to nothing.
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
// and args give the reason, to which it adds the line number and any hint about stray quotes:
//
//	line 2: node.id is "one", not a number
func (c *checker) addInvalidSetting(p *Process, setting, format string, args ...any) *Finding {
	why := fmt.Sprintf(format, args...) + security.QuotesHint(setting, p.Settings[setting])
	if line := p.lines[setting]; line > 0 {
		why = fmt.Sprintf("line %d: %s", line, why)
	}

	f := c.add("migration-settings-wrong", p.Name).because(why).about(setting)
	if p.isKRaftBroker() {
		f.atStage(brokerRestarts) // the file isn't used until the broker restarts in KRaft mode
	}
	return f
}
