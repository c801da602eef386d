package migrate

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"kstate/internal/config"
	"kstate/model"
)

// This file checks inter.broker.protocol.version, which must be new enough for a migration and the
// same on all brokers in ZooKeeper mode.

// checkProtocolVersion checks that the version of a broker in ZooKeeper mode is new enough.
func (c *checker) checkProtocolVersion(p *Process) {
	version, ok := p.protocolVersion()
	if !ok {
		return // without the setting, the broker uses the newest version that it knows
	}

	logDirs := splitList(cmp.Or(p.Settings["log.dirs"], p.Settings["log.dir"]))
	switch {
	case version < model.IBP_3_4_IV0:
		why := fmt.Sprintf("%s, but 3.4 is needed", version)
		c.add("protocol-too-old", p.Name).because(why)
	case version < model.IBP_3_7_IV2 && len(logDirs) > 1:
		why := fmt.Sprintf("%s, but 3.7-IV2 is needed with several log directories", version)
		c.add("protocol-too-old", p.Name).because(why)
	case version < model.IBP_3_9_IV0 && !c.migrationBegun:
		// The controllers must be formatted with this older version. Once the migration has begun,
		// they already are.
		c.addOnce("protocol-below-release", releaseVersion(version))
	}
}

// checkOverriddenVersion checks a version that the operator gave with --override. Overrides are
// normally checked as part of each ZooKeeper-mode broker's settings. If the inputs have no such
// broker, the overrides stand in for one.
func (c *checker) checkOverriddenVersion(inputs Inputs) {
	_, isOverridden := inputs.Overrides.Lookup(config.Protocol)
	hasBroker := slices.ContainsFunc(inputs.Processes, func(p Process) bool { return p.isZooKeeperBroker() })
	if isOverridden && !hasBroker {
		standIn := &Process{Name: "--override", Settings: inputs.Overrides.Texts()}
		c.checkProtocolVersion(standIn)
	}
}

// checkSameProtocolVersion checks that the brokers in ZooKeeper mode agree on the protocol version.
// If they don't, it names one broker for each version.
func (c *checker) checkSameProtocolVersion(all []Process) {
	brokerByVersion := map[string]string{}
	for i := range all {
		p := &all[i]
		if version, ok := p.protocolVersion(); ok && p.isZooKeeperBroker() {
			brokerByVersion[version.String()] = p.Name
		}
	}
	if len(brokerByVersion) <= 1 {
		return
	}

	// Withdraw the advice on which version to format the controllers with: there is no single one.
	c.dropFindingsOfKind("protocol-below-release")

	for _, version := range slices.Sorted(maps.Keys(brokerByVersion)) {
		c.add("protocols-differ", brokerByVersion[version]).because(version)
	}
}

// protocolVersion returns p's inter.broker.protocol.version, if it has a valid one.
func (p *Process) protocolVersion() (version model.InterBrokerProtocol, ok bool) {
	value, _ := p.value(config.Protocol)
	version, err := model.ParseInterBrokerProtocol(value)
	return version, err == nil
}

// releaseVersion formats v for the flag --release-version of kafka-storage.sh. A short name such as
// "3.6" stands for the last version of that release, so 3.6-IV2 is shortened, but 3.6-IV1 is not.
func releaseVersion(v model.InterBrokerProtocol) string {
	short, _, _ := strings.Cut(v.String(), "-")
	if parsed, err := model.ParseInterBrokerProtocol(short); err == nil && parsed == v {
		return short
	}
	return v.String()
}
