package migrate

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"kstate/internal/config"
	"kstate/model"
)

// This file checks inter.broker.protocol.version, which must be new enough for a migration and the
// same on all brokers in ZooKeeper mode.

// checkProtocolVersion checks the inter-broker protocol version of a broker in ZooKeeper mode.
func (c *checker) checkProtocolVersion(p *Process) {
	version, ok := p.protocolVersion()
	if !ok {
		return // without the setting, the broker uses the newest version that it knows
	}

	directories := splitList(cmp.Or(p.Settings["log.dirs"], p.Settings["log.dir"]))
	switch {
	case version < model.IBP_3_4_IV0:
		c.add("protocol-too-old", p.Name).because(version.String() + ", but 3.4 is needed")
	case len(directories) > 1 && version < model.IBP_3_7_IV2:
		c.add("protocol-too-old", p.Name).because(version.String() + ", but 3.7-IV2 is needed with several log directories")
	case version < model.IBP_3_9_IV0 && !c.begun:
		c.addOnce("protocol-below-release", releaseVersion(version))
	}
}

// checkOverriddenVersion checks a version that was given with --override, if there is no broker to
// which the override applies.
func (c *checker) checkOverriddenVersion(inputs Inputs) {
	_, isOverridden := inputs.Overrides.Lookup(config.Protocol)
	hasBroker := slices.ContainsFunc(inputs.Processes, func(p Process) bool { return p.isZooKeeperBroker() })
	if isOverridden && !hasBroker {
		c.checkProtocolVersion(&Process{Name: "--override", Settings: inputs.Overrides.Texts()})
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

	// The disagreement supersedes the finding that a version is merely older than the release.
	c.dropFindingsOfKind("protocol-below-release")
	for _, version := range slices.Sorted(maps.Keys(brokerByVersion)) {
		c.add("protocols-differ", brokerByVersion[version]).because(version)
	}
}

// protocolVersion returns p's inter.broker.protocol.version, if it has a valid one.
func (p *Process) protocolVersion() (version model.InterBrokerProtocol, ok bool) {
	text, _ := p.value("inter.broker.protocol.version")
	version, err := model.ParseInterBrokerProtocol(text)
	return version, err == nil
}

// releaseVersion returns the short name of v if that means the same, such as 3.6 for 3.6-IV2, and
// otherwise the full name.
func releaseVersion(v model.InterBrokerProtocol) string {
	short, _, _ := strings.Cut(v.String(), "-")
	if meant, err := model.ParseInterBrokerProtocol(short); err == nil && meant == v {
		return short
	}
	return v.String()
}
