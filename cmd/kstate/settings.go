package main

import (
	"slices"
	"strings"

	"kstate/engine"
	"kstate/internal/config"
)

// settingsFlags give what ZooKeeper does not show. Every command that judges a cluster has them.
func settingsFlags() flags {
	return slices.Concat(
		file("properties", "FILE", "a broker's server.properties, for settings that ZooKeeper does not show, such as min.insync.replicas, unclean.leader.election.enable, delete.topic.enable and inter.broker.protocol.version"),
		overrideFlag())
}

func overrideFlag() flags {
	return repeated(text("override", "KEY=VALUE", "one setting; it wins over --properties"))
}

// propertiesOf reads the properties file that a flag names. Without the flag it returns
// nothing.
func propertiesOf(inv *invocation, flag string) (map[string]string, error) {
	if !inv.has(flag) {
		return map[string]string{}, nil
	}
	return readFile(inv, flag, config.ReadProperties)
}

// brokerSettings reads --properties and --override for a command that judges a cluster. It is nil
// without these flags.
func brokerSettings(inv *invocation) (*config.Broker, error) {
	b, err := readSettings(inv)
	if err == nil && inv.has("properties") && !b.Says() {
		inv.say("--properties " + inv.text("properties") + " is not a broker's server.properties, so the brokers' settings are still not known")
	}
	return b, err
}

// readSettings reads --properties, and then --override, which wins.
func readSettings(inv *invocation) (b *config.Broker, err error) {
	if inv.has("properties") {
		values, err := propertiesOf(inv, "properties")
		if err != nil {
			return nil, err
		}
		b = config.OfFile("--properties "+inv.text("properties"), values)
	}
	return withOverrides(inv, b)
}

// withOverrides adds --override to settings, which may be nil, and checks them all.
func withOverrides(inv *invocation, b *config.Broker) (*config.Broker, error) {
	for _, o := range inv.given["override"] {
		k, v, ok := strings.Cut(o, "=")
		if k = strings.TrimSpace(k); !ok || k == "" { // don't repeat the text, because it may contain a password
			k, _, _ = strings.Cut(strings.ReplaceAll(k, ":", " "), " ")
			return nil, inv.misuse("--override %s...: must be KEY=VALUE", k)
		}
		b = b.With(config.OverrideSource, k, v)
	}
	if err := b.Check(); err != nil {
		return nil, inv.misuse("%v", err)
	}
	return b, nil
}

// controllerSettings reads the same flags for a controller of kstate's.
func controllerSettings(inv *invocation) (*config.Controller, error) {
	b, err := readSettings(inv)
	if err != nil {
		return nil, err
	}
	s, err := b.Controller()
	if err != nil {
		return nil, inv.misuse("%v", err)
	}
	if s.Engine.Fix, err = fixes(inv); err != nil {
		return nil, err
	}
	if v := inv.text("inter-broker-protocol"); v != "" {
		if err := s.Set("inter.broker.protocol.version", v); err != nil {
			return nil, inv.misuse("--inter-broker-protocol: %v", err)
		}
	}
	return s, nil
}

// fixFlag says which known bugs of Kafka's controller to fix.
func fixFlag() flags {
	return text("fix", "NAME[,NAME]", "fix these known bugs of Kafka's controller (default: behave as Kafka does): "+strings.Join(engine.FixNames, ", "))
}

// fixes reads --fix.
func fixes(inv *invocation) (engine.Fixes, error) {
	m, err := engine.ParseFixes(inv.text("fix"))
	if err != nil {
		return m, inv.misuse("--fix %s: %v", inv.text("fix"), err)
	}
	return m, nil
}
