package migrate

import (
	"strings"
)

// This file looks up a node's value of a carriedSetting, which is a setting that the operator must
// carry over from the brokers to the KRaft nodes by hand. The settings are listed in carried.go.

// valueIn returns the normalized value of s in p, or Kafka's default if it isn't set. The value is
// unknown if it has a placeholder such as ${NAME}, or if p is a running broker that withholds it.
func (s *carriedSetting) valueIn(p *Process) (value string, known bool) {
	text, set := p.Settings[s.name]
	if !set && s.name == tokenKeySetting {
		text, set = p.Settings[oldTokenKeySetting]
	}
	if !set {
		// A running broker reports neither secrets nor the settings of its authorizer.
		withheldByBrokers := s.typ == secretValue || s.name == superUsersSetting || s.name == allowEveryoneSetting
		return s.kafkaDefault, p.FromFile || !withheldByBrokers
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

// isEnabledIn reports whether p has enabled the setting that s requires, if there is one.
func (s *carriedSetting) isEnabledIn(p *Process) bool {
	if s.requires == "" {
		return true
	}
	prerequisite, _ := mustFindCarriedSetting(s.requires).valueIn(p)
	return prerequisite != "" && prerequisite != "false"
}

// isReadBy reports whether p is a KRaft node that reads s from its file. A node may have both roles.
func (s *carriedSetting) isReadBy(p *Process) bool {
	switch {
	case p.isController() && s.readers&byControllers != 0:
		// A controller connects to ZooKeeper only while it has the migration flag.
		isForZooKeeper := strings.HasPrefix(s.name, "zookeeper.")
		return !isForZooKeeper || p.hasMigrationFlag()

	case p.hasBrokerRole() && s.readers&byKRaftBrokers != 0:
		// A broker uses the defaults for new topics only for those that it creates automatically.
		isTopicDefault := s.name == "default.replication.factor" || s.name == "num.partitions"
		autoCreate, _ := mustFindCarriedSetting(autoCreateSetting).valueIn(p)
		return !isTopicDefault || autoCreate != "false"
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

// configLine returns the line of a config file that gives s a value. It masks secrets.
func (s *carriedSetting) configLine(value string) string {
	if s.typ == secretValue && value != "" {
		return s.name + "=(that of the brokers)"
	}
	return s.name + "=" + value
}
