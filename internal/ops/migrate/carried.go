package migrate

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"kstate/internal/config"
)

// readers is a bit set that says which KRaft nodes (controllers, brokers or both) read a setting
// from their own config file.
type readers int

const (
	byControllers readers = 1 << iota
	byKRaftBrokers
	byBoth = byControllers | byKRaftBrokers
)

// A valueType determines which spellings of a setting's value are equivalent.
type valueType int

const (
	textValue       valueType = iota // compared exactly
	boolValue                        // in any letter case
	numberValue                      // with or without leading zeros or a sign
	listValue                        // separated by commas, in order
	rulesValue                       // separated by commas, in order; a rule may contain commas, too
	principalsValue                  // separated by semicolons, in any order
	secretValue                      // compared exactly, and never shown
)

// A carriedSetting is a setting that the operator must carry over to KRaft by hand. Brokers enforce
// it in ZooKeeper mode, but KRaft nodes read it from their own config files and the migration
// doesn't copy it.
type carriedSetting struct {
	name         string
	typ          valueType
	kafkaDefault string
	readers      readers
	effect       string // completes the sentence "It controls ..."

	requires string // a setting that must be set or true for this one to apply, if any
}

// The settings that have rules of their own.
const (
	authorizerSetting    = "authorizer.class.name"
	superUsersSetting    = "super.users"
	allowEveryoneSetting = "allow.everyone.if.no.acl.found"
	tokenKeySetting      = "delegation.token.secret.key"
	autoCreateSetting    = "auto.create.topics.enable"
	rebalanceSetting     = "auto.leader.rebalance.enable"
)

// carriedSettings drives the comparison of the files, and the table in docs/migration-reference.md.
// It follows Kafka 3.9: ControllerServer.startup, ControllerApis.deleteTopics,
// ConfigurationControlManager.getTopicConfig, ControllerConfigurationValidator,
// StandardAuthorizer.configure, QuotaFactory.instantiate, DefaultAutoTopicCreationManager.creatableTopic.
//
// A controller reads min.insync.replicas only for eligible leader replicas, which 3.9 doesn't have yet.
var carriedSettings = []carriedSetting{
	{name: authorizerSetting, readers: byBoth,
		effect: "whether ACLs are enforced"},
	{name: superUsersSetting, typ: principalsValue, readers: byBoth, requires: authorizerSetting,
		effect: "which users bypass ACLs"},
	{name: allowEveryoneSetting, typ: boolValue, kafkaDefault: "false", readers: byBoth, requires: authorizerSetting,
		effect: "whether anyone can access a resource that has no ACL"},
	{name: "principal.builder.class", kafkaDefault: "org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder", readers: byBoth,
		effect: "which principal a request is attributed to, including forwarded requests"},
	{name: "ssl.principal.mapping.rules", typ: rulesValue, kafkaDefault: "DEFAULT", readers: byBoth, requires: authorizerSetting,
		effect: "which user a certificate maps to"},
	{name: "sasl.kerberos.principal.to.local.rules", typ: listValue, kafkaDefault: "DEFAULT", readers: byBoth, requires: authorizerSetting,
		effect: "which user a Kerberos principal maps to"},
	{name: config.SetACL, typ: boolValue, kafkaDefault: "false", readers: byControllers,
		effect: "whether anyone can modify the znodes that the controller creates, including those for ACLs and SCRAM users"},
	{name: zooKeeperTLSSetting, typ: boolValue, kafkaDefault: "false", readers: byControllers,
		effect: "whether the controller connects to ZooKeeper using TLS and the other zookeeper.ssl.* settings"},

	{name: "default.replication.factor", typ: numberValue, kafkaDefault: "1", readers: byBoth,
		effect: "how many replicas a new topic gets by default"},
	{name: "num.partitions", typ: numberValue, kafkaDefault: "1", readers: byBoth,
		effect: "how many partitions a new topic gets by default"},
	{name: autoCreateSetting, typ: boolValue, kafkaDefault: "true", readers: byKRaftBrokers,
		effect: "whether topics are created automatically on first use"},
	{name: config.DeleteTopicEnable, typ: boolValue, kafkaDefault: "true", readers: byControllers,
		effect: "whether topics can be deleted"},
	{name: config.MinISR, typ: numberValue, kafkaDefault: "1", readers: byKRaftBrokers,
		effect: "how many replicas must be in sync to accept an acks=all write"},

	{name: "unclean.leader.election.enable", typ: boolValue, kafkaDefault: "false", readers: byControllers,
		effect: "whether an out-of-sync replica can become the leader, which loses records"},
	{name: rebalanceSetting, typ: boolValue, kafkaDefault: "true", readers: byControllers,
		effect: "whether leadership moves back to preferred replicas automatically"},
	{name: "leader.imbalance.check.interval.seconds", typ: numberValue, kafkaDefault: "300", readers: byControllers, requires: rebalanceSetting,
		effect: "how often leadership is moved back to preferred replicas"},

	{name: "create.topic.policy.class.name", readers: byControllers,
		effect: "which new topics are rejected"},
	{name: "alter.config.policy.class.name", readers: byControllers,
		effect: "which config changes are rejected"},
	{name: "remote.log.storage.system.enable", typ: boolValue, kafkaDefault: "false", readers: byBoth,
		effect: "whether topics may use tiered storage"},

	{name: "client.quota.callback.class", readers: byBoth,
		effect: "which quota applies to a client"},
	{name: "controller.quota.window.num", typ: numberValue, kafkaDefault: "11", readers: byControllers,
		effect: "how many samples the controller mutation quota uses"},
	{name: "controller.quota.window.size.seconds", typ: numberValue, kafkaDefault: "1", readers: byControllers,
		effect: "how long each sample of the controller mutation quota lasts"},

	{name: tokenKeySetting, typ: secretValue, readers: byBoth,
		effect: "whether delegation tokens can be created, and which are valid"},
	{name: "delegation.token.max.lifetime.ms", typ: numberValue, kafkaDefault: "604800000", readers: byControllers,
		effect: "how long a delegation token can be renewed for"},
	{name: "delegation.token.expiry.time.ms", typ: numberValue, kafkaDefault: "86400000", readers: byControllers,
		effect: "how soon a delegation token must be renewed"},
	{name: "delegation.token.expiry.check.interval.ms", typ: numberValue, kafkaDefault: "3600000", readers: byControllers,
		effect: "how often expired delegation tokens are removed"},
}

// mustFindCarriedSetting returns the entry of carriedSettings with the given name, which must exist.
func mustFindCarriedSetting(name string) *carriedSetting {
	i := slices.IndexFunc(carriedSettings, func(s carriedSetting) bool { return s.name == name })
	return &carriedSettings[i]
}

// valueIn returns the normalized value of s in p, or Kafka's default if it isn't set. The value is
// unknown if it has a placeholder, or if p is a running broker that withholds it.
func (s *carriedSetting) valueIn(p *Process) (value string, known bool) {
	text, set := p.Settings[s.name]
	if !set && s.name == tokenKeySetting {
		text, set = p.Settings["delegation.token.master.key"] // its name before Kafka 2.8
	}
	if !set {
		// A running broker reports neither secrets nor the settings of its authorizer.
		withheld := s.typ == secretValue || s.name == superUsersSetting || s.name == allowEveryoneSetting
		return s.kafkaDefault, p.FromFile || !withheld
	}

	hasPlaceholder := placeholder.MatchString(text) && !holdsRules(s.name)
	return s.typ.normalize(strings.TrimSpace(text)), !hasPlaceholder
}

// valueForListener is like valueIn, but prefers p's override for the given listener.
func (s *carriedSetting) valueForListener(listener string, p *Process) (value string, known bool) {
	override := s.listenerOverride(listener)
	if _, set := p.Settings[override.name]; set {
		return override.valueIn(p)
	}
	return s.valueIn(p)
}

// listenerOverride returns a copy of s that has the name of its override for one listener.
func (s *carriedSetting) listenerOverride(listener string) *carriedSetting {
	override := *s
	override.name = listenerPrefix(listener) + s.name
	return &override
}

// normalize returns the canonical spelling of a value.
func (t valueType) normalize(text string) string {
	switch t {
	case boolValue:
		return strings.ToLower(text)
	case numberValue:
		if n, err := strconv.ParseInt(text, 10, 64); err == nil {
			return strconv.FormatInt(n, 10)
		}
	case listValue:
		return strings.Join(splitList(text), ",")
	case rulesValue:
		return betweenRules.ReplaceAllString(text, ",$1")
	case principalsValue:
		return strings.Join(principals(text), ";")
	}
	return text
}

// betweenRules matches the comma before a rule, with the spaces that Kafka ignores, as in
// "RULE:^CN=(.*)$/$1/ , DEFAULT". Kafka: SslPrincipalMapper.splitRules.
var betweenRules = regexp.MustCompile(`\s*,\s*(RULE:|DEFAULT)`)

// expectationIfInvalid describes what Kafka expects in place of an invalid value. It returns "" if the
// normalized value is valid. Kafka: ConfigDef.parseType.
func (t valueType) expectationIfInvalid(value string) string {
	_, err := strconv.ParseInt(value, 10, 64)
	switch {
	case t == boolValue && value != "true" && value != "false":
		return "true or false"
	case t == numberValue && err != nil:
		return "a number"
	case t == principalsValue && slices.ContainsFunc(principals(value), lacksType):
		return "names such as User:kafka"
	}
	return ""
}

// lacksType reports whether a principal lacks a type such as "User:", without which an authorizer
// can't parse it. Kafka: SecurityUtils.parseKafkaPrincipal.
func lacksType(principal string) bool { return !strings.Contains(principal, ":") }

// commaBetweenUsers matches the comma in "User:a, User:b", but not the one within a certificate's
// name, as in "User:CN=a,OU=b".
var commaBetweenUsers = regexp.MustCompile(`,\s*User:`)

// principals splits and sorts a list of users. It leaves out users that are joined by commas,
// because Kafka reads them as one name that nobody has.
// Kafka: StandardAuthorizer.getConfiguredSuperUsers.
func principals(text string) (out []string) {
	for name := range strings.SplitSeq(text, ";") {
		name = strings.TrimSpace(name)
		if name != "" && !commaBetweenUsers.MatchString(name) {
			out = append(out, name)
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// isEnabledIn reports whether p has enabled the setting that s requires, if there is one.
func (s *carriedSetting) isEnabledIn(p *Process) bool {
	if s.requires == "" {
		return true
	}
	other, _ := mustFindCarriedSetting(s.requires).valueIn(p)
	return other != "" && other != "false"
}

// isReadBy reports whether p is a KRaft node that reads s from its file.
func (s *carriedSetting) isReadBy(p *Process) bool {
	if p.isController() && s.readers&byControllers != 0 {
		// A controller connects to ZooKeeper only while it has the migration flag.
		return p.hasMigrationFlag() || !strings.HasPrefix(s.name, "zookeeper.")
	}
	if !p.hasBrokerRole() || s.readers&byKRaftBrokers == 0 {
		return false
	}

	// A broker uses these two only for the topics that it creates automatically.
	if s.name == "default.replication.factor" || s.name == "num.partitions" {
		autoCreate, _ := mustFindCarriedSetting(autoCreateSetting).valueIn(p)
		return autoCreate != "false"
	}
	return true
}

// displayValue returns a value for use in a sentence. It masks secrets.
func (s *carriedSetting) displayValue(value string) string {
	switch {
	case value == "":
		return "not set"
	case s.typ == secretValue:
		return "a secret"
	}
	return value
}

// configLine returns the line of a config file that gives s a value. It masks secrets.
func (s *carriedSetting) configLine(value string) string {
	if s.typ == secretValue && value != "" {
		return s.name + "=(that of the brokers)"
	}
	return s.name + "=" + value
}
