package migrate

import (
	"slices"
	"strings"
)

// This file looks up the values of a carriedSetting, which is a setting that the operator must carry
// over from the brokers to the KRaft nodes by hand. The values come from a Process, which is either a
// node's config file or the config that a running broker reports.

// valueIn returns the normalized value of s in p, or Kafka's default if it isn't set. The value is
// unknown if it has a placeholder such as ${NAME}, or if p is a running broker that withholds it.
func (s *carriedSetting) valueIn(p *Process) (value string, known bool) {
	raw, set := p.Settings[s.name]
	if !set && s.name == tokenKeySetting { // Kafka still accepts its former name
		raw, set = p.Settings[oldTokenKeySetting]
	}
	if !set {
		isWithheld := !p.FromFile && s.isWithheldByBrokers()
		return s.kafkaDefault, !isWithheld
	}

	// Principal mapping rules are regular expressions, in which a $ starts no placeholder.
	hasPlaceholder := placeholder.MatchString(raw) && !holdsRegexps(s.name)
	return s.typ.normalize(strings.TrimSpace(raw)), !hasPlaceholder
}

// isWithheldByBrokers reports whether s is missing from the config that a running broker reports.
// That is true of secrets, and of the settings that only the authorizer reads.
func (s *carriedSetting) isWithheldByBrokers() bool {
	return s.typ == secretValue || s.name == superUsersSetting || s.name == allowEveryoneSetting
}

// comparableValueIn is like valueIn, but ok is also false if the value is invalid or has no effect.
func (s *carriedSetting) comparableValueIn(p *Process) (value string, ok bool) {
	value, known := s.valueIn(p)
	return value, known && s.typ.isValid(value) && s.prerequisiteIsMetBy(p)
}

// distinctValuesIn returns the comparable values of s on the given brokers, in the brokers' order.
func (s *carriedSetting) distinctValuesIn(brokers []*Process) []string {
	var values []string
	for _, broker := range brokers {
		if value, ok := s.comparableValueIn(broker); ok && !slices.Contains(values, value) {
			values = append(values, value)
		}
	}
	return values
}

// valueForListener is like valueIn, but prefers p's override for the given listener.
func (s *carriedSetting) valueForListener(listener string, p *Process) (value string, known bool) {
	override := s.listenerOverride(listener)
	if _, set := p.Settings[override.name]; set {
		return override.valueIn(p)
	}
	return s.valueIn(p)
}

// listenerOverride returns the variant of s for one listener, such as
// listener.name.external.principal.builder.class.
func (s *carriedSetting) listenerOverride(listener string) *carriedSetting {
	override := *s
	override.name = listenerPrefix(listener) + s.name
	return &override
}

// prerequisiteIsMetBy reports whether p has enabled the prerequisite of s, or s has none. For example,
// super.users has no effect without an authorizer.
func (s *carriedSetting) prerequisiteIsMetBy(p *Process) bool {
	if s.prerequisite == "" {
		return true
	}
	value, _ := mustFindCarriedSetting(s.prerequisite).valueIn(p)
	return value != "" && value != "false"
}

// isReadBy reports whether p is a KRaft node that reads s from its file. A node may have both roles.
func (s *carriedSetting) isReadBy(p *Process) bool {
	if p.isController() && s.readBy&kraftControllerNodes != 0 {
		if strings.HasPrefix(s.name, "zookeeper.") {
			return p.hasMigrationFlag() // a controller connects to ZooKeeper only during the migration
		}
		return true
	}

	if p.hasBrokerRole() && s.readBy&kraftBrokerNodes != 0 {
		if s.name == "default.replication.factor" || s.name == "num.partitions" {
			// A broker applies these defaults only to the topics that it creates automatically.
			autoCreate, _ := mustFindCarriedSetting(autoCreateSetting).valueIn(p)
			return autoCreate != "false"
		}
		return true
	}
	return false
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

// secretInConfigLine stands for a secret in the lines that kstate suggests for a config file.
const secretInConfigLine = "(that of the brokers)"

// configLine returns the line of a config file that gives s a value. It masks secrets.
func (s *carriedSetting) configLine(value string) string {
	if s.typ == secretValue && value != "" {
		return s.name + "=" + secretInConfigLine
	}
	return s.name + "=" + value
}
