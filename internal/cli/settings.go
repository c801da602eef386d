package cli

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"kstate/engine"
	"kstate/internal/cluster/source"
	"kstate/internal/config"
	"kstate/internal/kafka/security"
)

// settingsFlags give what ZooKeeper does not show. Every command that judges a cluster has them.
func settingsFlags() flags {
	return slices.Concat(
		fileFlag("properties", "FILE", "a broker's server.properties, which supplies the ZooKeeper address, TLS settings and broker configs "+
			"not stored in ZooKeeper, such as min.insync.replicas, unclean.leader.election.enable, delete.topic.enable and "+
			"inter.broker.protocol.version"),
		overrideFlag())
}

func overrideFlag() flags {
	return repeated(stringFlag("override", "KEY=VALUE", "set a broker config, overriding --properties"))
}

// properties reads a properties file that a flag names. That of --properties may instead have the
// variables of containers. There is at least one process.
func (inv *invocation) properties(flag, name string) ([]config.Process, error) {
	if list, ok := inv.fileCache.properties[name]; ok {
		return list, nil
	}
	file, err := config.ParseProperties(inv.file(name))
	list := []config.Process{{Values: file.Values}}
	if err == nil && flag == "properties" {
		list, err = file.Processes()
	}
	if err != nil {
		return nil, source.Tag(errBadFile, fmt.Errorf("--%s %s: %w", flag, name, err))
	}
	if inv.fileCache.properties == nil {
		inv.fileCache.properties = map[string][]config.Process{}
	}
	inv.fileCache.properties[name] = list
	for _, s := range file.Swallowed {
		inv.notify(fmt.Sprintf("--%s %s: %s in line %d has no effect, in Kafka either: the line before it ends with a backslash, which joins the two", flag, name, s.Name, s.Line))
	}
	for _, p := range list {
		for _, key := range slices.Sorted(maps.Keys(p.Values)) {
			meant := config.Meant(key)
			if _, alsoThere := p.Values[meant]; meant != "" && !alsoThere {
				inv.notify(fmt.Sprintf("--%s %s: %s is not a known setting, so it has no effect; did you mean %s?", flag, name, key, meant))
			}
		}
	}
	return list, nil
}

// settingsIn reads the file that a flag names, and resolves its providers.
func settingsIn(inv *invocation, flag, name string) (*config.Broker, error) {
	list, err := inv.properties(flag, name)
	if err != nil {
		return nil, err
	}
	origin := "--" + flag + " " + name
	broker, err := config.OneBroker(list)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", origin, err)
	}
	return config.OfFile(origin, broker.Values), nil
}

// securitySettings are those for TLS and SASL in the file that a flag names.
func securitySettings(inv *invocation, flag string) (security.Settings, error) {
	b, err := settingsIn(inv, flag, inv.text(flag))
	s := b.Security()
	s.Origin, s.Java = inv.text(flag), inv.java()
	return s, err
}

// connectionSettings are those by which a broker connects: --override, and the first file of --properties
// that has zookeeper.connect, or else the first. b may be nil.
func connectionSettings(inv *invocation) (b *config.Broker, s security.Settings, err error) {
	var origins []string
	for _, name := range inv.flagValues["properties"] {
		file, err := settingsIn(inv, "properties", name)
		if err != nil {
			return nil, s, err
		}
		_, connects := file.Lookup(config.ZooKeeperConnect)
		if connects || b == nil {
			b, origins = file, []string{name}
		}
		if connects {
			break
		}
	}
	if inv.has("override") {
		origins = append(origins, config.OverrideSource)
	}
	b, err = addOverrides(inv, b)
	s = b.Security()
	s.Origin, s.Java = strings.Join(origins, " or "), inv.java()
	return b, s, err
}

// addAddressFromSettings takes ZooKeeper's address from the settings, if nothing else has given one.
func (inv *invocation) addAddressFromSettings() error {
	if inv.has("zookeeper") {
		return nil
	}
	b, _, err := connectionSettings(inv)
	if err != nil {
		return err
	}
	connect, err := b.Resolved(config.ZooKeeperConnect)
	switch from, _ := b.Lookup(config.ZooKeeperConnect); {
	case err != nil:
		return err
	case connect != "":
		inv.flagValues["zookeeper"], inv.flagOrigins["zookeeper"] = []string{trimServerComma(connect)}, from.Source
		inv.addressInSettings = true
	case inv.has("properties") && b.IsKRaft():
		return inv.usageErrorf("--properties %s is for a KRaft node: it sets process.roles and has no zookeeper.connect. "+
			"kstate can't read a live cluster without ZooKeeper, but audit, why and state accept the output of kafka-topics --describe with --tree FILE. "+
			"If the cluster is still migrating, pass --zookeeper", inv.text("properties"))
	case inv.has("properties"):
		return inv.usageErrorf("which cluster? --properties %s has no zookeeper.connect. Pass a broker's server.properties, or --zookeeper", inv.text("properties"))
	}
	return nil
}

// brokerSettings reads --properties and --override for a command that judges a cluster. It is nil
// without these flags.
func brokerSettings(inv *invocation) (*config.Broker, error) {
	b, err := readSettings(inv)
	if err != nil || !inv.has("properties") {
		return b, err
	}
	name := inv.text("properties")
	text := "--properties " + name + " is not a broker's server.properties: it has none of the configs that affect the result, so those are still unknown"
	if !config.HasSettings(inv.fileCache.properties[name][0].Values) { // it may have them in a form that kstate does not read
		inv.reportDoubt(text + ". " + config.GiveSettings)
	} else if !b.Says() {
		inv.notify(text)
	}
	return b, nil
}

// readSettings reads --properties, and then --override, which wins.
func readSettings(inv *invocation) (b *config.Broker, err error) {
	for _, name := range inv.flagValues["properties"] {
		inFile, err := settingsIn(inv, "properties", name)
		if err != nil {
			return nil, err
		}
		b = inFile.Over(b)
	}
	return withOverrides(inv, b)
}

// withOverrides adds --override to settings, which may be nil, and checks them all.
func withOverrides(inv *invocation, b *config.Broker) (*config.Broker, error) {
	b, err := addOverrides(inv, b)
	if err != nil {
		return nil, err
	}
	if err := b.Check(); err != nil {
		return nil, inv.usageErrorf("%v", err)
	}
	return b, nil
}

// warnUnknownOverrides only warns, because a plugin may have such a setting.
func (inv *invocation) warnUnknownOverrides() {
	for _, o := range inv.flagValues["override"] {
		key, _, isPair := strings.Cut(o, "=")
		if key = strings.TrimSpace(key); !isPair || key == "" || config.Knows(key) || strings.ContainsAny(key, ": ") { // the last may hold a password
			continue
		}
		text := "--override " + key + ": not a known broker setting, so it has no effect"
		if meant := config.Meant(key); meant != "" {
			text += "; did you mean " + meant + "?"
		}
		inv.notify(text)
	}
}

func addOverrides(inv *invocation, b *config.Broker) (*config.Broker, error) {
	for _, o := range inv.flagValues["override"] {
		k, v, ok := strings.Cut(o, "=")
		if k = strings.TrimSpace(k); !ok || k == "" { // don't repeat the text, because it may contain a password
			k, _, _ = strings.Cut(strings.ReplaceAll(k, ":", " "), " ")
			return nil, inv.usageErrorf("--override %s...: must be KEY=VALUE", k)
		}
		b = b.With(config.OverrideSource, k, v)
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
		return nil, inv.usageErrorf("%v", err)
	}
	if _, s.Security, err = connectionSettings(inv); err != nil {
		return nil, err
	}
	if s.Engine.Fix, err = readFixes(inv); err != nil {
		return nil, err
	}
	if v := inv.text("inter-broker-protocol"); v != "" {
		if err := s.Set("inter.broker.protocol.version", v); err != nil {
			return nil, inv.usageErrorf("--inter-broker-protocol: %v", err)
		}
	}
	return s, nil
}

// fixFlag says which known bugs of Kafka's controller to fix.
func fixFlag() flags {
	return stringFlag("fix", "NAME[,NAME]", "fix these known bugs in Kafka's controller (default: behave as Kafka does): "+strings.Join(engine.FixNames, ", "))
}

// readFixes reads --fix.
func readFixes(inv *invocation) (engine.Fixes, error) {
	m, err := engine.ParseFixes(inv.text("fix"))
	if err != nil {
		return m, inv.usageErrorf("--fix %s: %v", inv.text("fix"), err)
	}
	return m, nil
}
