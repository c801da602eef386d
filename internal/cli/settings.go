package cli

import (
	"fmt"
	"strings"

	"kstate/engine"
	"kstate/internal/config"
	"kstate/internal/kafka/security"
)

// This file reads broker settings from --properties and --override. They serve three purposes:
//
//   - analysisSettings supplies the configs that ZooKeeper doesn't store, for analyzing a cluster.
//   - connectionSettings supplies the ZooKeeper address, and the TLS and SASL settings.
//   - controllerSettings configures kstate's own controller.
//
// A nil *config.Broker is valid, and stands for no settings.

var (
	propertiesFlag = fileFlag("properties", "FILE",
		"a broker's server.properties, which supplies the ZooKeeper address, TLS settings and broker configs "+
			"not stored in ZooKeeper, such as min.insync.replicas, unclean.leader.election.enable, delete.topic.enable and "+
			"inter.broker.protocol.version")
	overrideFlag = repeated(stringFlag("override", "KEY=VALUE", "set a broker config, overriding --properties"))

	// propertiesFilesFlag reads every file in --properties. Only some commands accept more than one.
	propertiesFilesFlag = repeated(propertiesFlag)
)

// Every command that analyzes a cluster has the settingsFlags.
var settingsFlags = flags{propertiesFlag, overrideFlag}

// The messages for a file in --properties that lacks what kstate needs.
const (
	msgNoRelevantSettings = "--properties %s is not a broker's server.properties: it has none of the configs that affect the result, so those are still unknown"
	msgKRaftProperties    = "--properties %s is for a KRaft node: it sets process.roles and has no zookeeper.connect. " +
		"kstate can't read a live cluster without ZooKeeper, but audit, why and state accept the output of kafka-topics --describe with --tree FILE. " +
		"If the cluster is still migrating, pass --zookeeper"
	msgNoConnectSetting = "which cluster? --properties %s has no zookeeper.connect. Pass a broker's server.properties, or --zookeeper"
)

// analysisSettings returns the settings for analyzing a cluster, or nil without the flags. It warns
// if --properties has none of the settings that matter.
func analysisSettings(inv *invocation) (*config.Broker, error) {
	broker, err := mergedSettings(inv)
	if err != nil || !inv.has(propertiesFlag) {
		return broker, err
	}

	name := inv.get(propertiesFlag)
	fileValues := inv.fileCache.properties[name][0].Values // mergedSettings has cached the file
	warning := fmt.Sprintf(msgNoRelevantSettings, name)
	if !config.HasSettings(fileValues) {
		// The file may have the settings in a format that kstate can't read.
		inv.reportDoubt(warning + ". " + config.GiveSettings)
	} else if !broker.HasAnalysisSettings() {
		inv.notify(warning)
	}
	return broker, nil
}

// connectionSettings returns the settings with which a broker connects, and their TLS and SASL
// part. They consist of --override and one file from --properties: the first that has
// zookeeper.connect, or else the very first.
func connectionSettings(inv *invocation) (*config.Broker, security.Settings, error) {
	var broker *config.Broker
	var origins []string
	for _, name := range inv.get(propertiesFilesFlag) {
		inFile, err := settingsInFile(inv, propertiesFlag, name)
		if err != nil {
			return nil, security.Settings{}, err
		}
		_, hasAddress := inFile.Lookup(config.ZooKeeperConnect)
		isFirstFile := broker == nil
		if hasAddress || isFirstFile {
			broker = inFile
			origins = []string{name}
		}
		if hasAddress {
			break
		}
	}

	if inv.has(overrideFlag) {
		origins = append(origins, config.OverrideSource)
	}
	broker, err := addOverrides(inv, broker)

	settings := broker.Security()
	settings.Origin = strings.Join(origins, " or ")
	settings.Java = inv.java()
	return broker, settings, err
}

// controllerSettings returns the configuration for kstate control.
func controllerSettings(inv *invocation) (*config.Controller, error) {
	broker, err := mergedSettings(inv)
	if err != nil {
		return nil, err
	}
	settings, err := broker.Controller()
	if err != nil {
		return nil, invalidSettingError(inv, err)
	}

	if _, settings.Security, err = connectionSettings(inv); err != nil {
		return nil, err
	}
	if settings.Engine.Fix, err = readFixes(inv, controlFixFlag); err != nil {
		return nil, err
	}
	if protocol := inv.get(interBrokerProtocolFlag); protocol != "" {
		if err := settings.Set("inter.broker.protocol.version", protocol); err != nil {
			return nil, inv.usageErrorf("--inter-broker-protocol: %v", err)
		}
	}
	return settings, nil
}

// securitySettingsInFile returns the TLS and SASL settings in the file that a flag names.
func securitySettingsInFile(inv *invocation, flag *flagHandle[string]) (security.Settings, error) {
	name := inv.get(flag)
	inFile, err := settingsInFile(inv, flag, name)

	settings := inFile.Security()
	settings.Origin = name
	settings.Java = inv.java()
	return settings, err
}

// addAddressFromSettings sets --zookeeper to zookeeper.connect, unless it already has a value.
func (inv *invocation) addAddressFromSettings() error {
	if inv.has(zookeeperFlag) {
		return nil
	}
	broker, _, err := connectionSettings(inv)
	if err != nil {
		return err
	}
	connect, err := broker.Resolved(config.ZooKeeperConnect)
	if err != nil {
		return invalidSettingError(inv, err)
	}

	if connect != "" {
		setting, _ := broker.Lookup(config.ZooKeeperConnect)
		inv.set(zookeeperFlag, trimServerComma(connect))
		inv.flagOrigins[zookeeperFlag.Name()] = setting.Source
		inv.addressInSettings = true
		return nil
	}

	// There is no address. Without --properties, it is up to the command to ask for one.
	if !inv.has(propertiesFlag) {
		return nil
	}
	if broker.IsKRaft() {
		return inv.usageErrorf(msgKRaftProperties, inv.get(propertiesFlag))
	}
	return inv.usageErrorf(msgNoConnectSetting, inv.get(propertiesFlag))
}

// mergedSettings merges the files in --properties and then --override. Later values win.
func mergedSettings(inv *invocation) (*config.Broker, error) {
	var merged *config.Broker
	for _, name := range inv.get(propertiesFilesFlag) {
		inFile, err := settingsInFile(inv, propertiesFlag, name)
		if err != nil {
			return nil, err
		}
		merged = inFile.Over(merged)
	}
	return addOverridesAndValidate(inv, merged)
}

// fixFlag selects which known bugs of Kafka's controller to fix. readFixes reads it.
var fixFlag = stringFlag("fix", "NAME[,NAME]",
	fmt.Sprintf("also fix these known bugs in Kafka's controller: %s; or %s, to behave as Kafka does (default: {default})",
		strings.Join(engine.FixNames, ", "), engine.NoFixes)).
	withDefault(engine.NoFixes)

// readFixes returns the fixes in f, a variant of fixFlag. They add to its default instead of replacing it.
func readFixes(inv *invocation, f *flagHandle[string]) (engine.Fixes, error) {
	fixes, err := engine.ParseFixes(f.byDefault + "," + inv.get(f))
	if err != nil {
		return fixes, inv.usageErrorf("--fix %s: %v", inv.get(f), err)
	}
	return fixes, nil
}
