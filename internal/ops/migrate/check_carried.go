package migrate

import (
	"fmt"
	"slices"

	"kstate/internal/config"
	"kstate/model/znode"
)

// A migration doesn't copy server.properties, so the operator must carry some settings over to the
// KRaft nodes by hand. This file checks these "carried" settings, by comparing each KRaft node with
// the current brokers, which are those whose settings the cluster enforces at present. A Process is
// a node's config file, or the config that a running broker reports.

// A carriedChecker checks the carried settings of all nodes.
type carriedChecker struct {
	*checker
	nodes          []Process
	currentBrokers []*Process        // a subset of nodes
	compared       []*carriedSetting // the settings whose values must match those of currentBrokers
}

// checkCarriedSettings checks that the KRaft nodes will enforce what the current brokers enforce.
func (c *checker) checkCarriedSettings(nodes []Process) {
	carried := &carriedChecker{
		checker:        c,
		nodes:          nodes,
		currentBrokers: currentBrokersAmong(nodes),
		compared:       c.settingsToCompare(),
	}
	for _, s := range carried.compared {
		carried.checkBrokersAgreeOn(s)
	}
	for i := range nodes {
		carried.checkNode(&nodes[i])
	}

	switch {
	case len(carried.currentBrokers) == 0 && len(nodes) > 0:
		c.addNotChecked("whether the KRaft nodes have the settings that the brokers enforce today. " +
			"Pass a broker's current file with --properties, or --bootstrap-server")
	case firstController(nodes) == nil: // no controller's file was given
		c.suggestControllerSettings(carried.currentBrokers)
	}
}

// currentBrokersAmong returns the brokers in ZooKeeper mode or, if there are none, the brokers that
// are already running in KRaft mode.
func currentBrokersAmong(nodes []Process) []*Process {
	var inZooKeeperMode, runningInKRaftMode []*Process
	for i := range nodes {
		if p := &nodes[i]; p.isZooKeeperBroker() {
			inZooKeeperMode = append(inZooKeeperMode, p)
		} else if !p.FromFile {
			runningInKRaftMode = append(runningInKRaftMode, p)
		}
	}

	if len(inZooKeeperMode) > 0 {
		return inZooKeeperMode
	}
	return runningInKRaftMode
}

// settingsToCompare returns the carried settings that need the same value in every node's config. The
// authorizer isn't among them, because each mode has its own (see checkAuthorizer).
func (c *checker) settingsToCompare() []*carriedSetting {
	var settings []*carriedSetting
	for i := range carriedSettings {
		s := &carriedSettings[i]
		if s.name != authorizerSetting && !c.hasClusterDefault(s) {
			settings = append(settings, s)
		}
	}
	return settings
}

// hasClusterDefault reports whether ZooKeeper holds a value of s for all brokers. The
// migration copies that value, and it takes precedence over every file.
func (c *checker) hasClusterDefault(s *carriedSetting) bool {
	if !s.isDynamic {
		return false
	}

	z, _ := c.cluster.Znode(znode.ConfigBrokersPath + "/" + znode.DefaultEntity)
	if z.Err != "" || z.Data == nil {
		return false
	}
	defaults, _ := znode.DecodeConfig(z.Path, z.Data) // addUnparsableConfigs reports the error
	return defaults[s.name] != ""
}

// checkBrokersAgreeOn warns about current brokers that differ from the first one. A KRaft node may have
// the value of any broker, so without this warning a wrong value on one broker would be accepted silently.
func (c *carriedChecker) checkBrokersAgreeOn(s *carriedSetting) {
	const fix = "Give all brokers the intended value, and check the KRaft nodes against that."

	var first *Process
	var firstValue string
	for _, broker := range c.currentBrokers {
		value, ok := s.comparableValueIn(broker)
		if !ok {
			continue
		}
		if first == nil {
			first = broker
			firstValue = value
		}
		if value != firstValue {
			why := fmt.Sprintf("%s is %s there, and %s in %s",
				s.name, s.displayValue(value), s.displayValue(firstValue), first.Name)
			c.addSettingDiffers(broker, s).because(why).withFix(fix)
		}
	}
}

// checkNode checks the carried settings of one node.
func (c *carriedChecker) checkNode(p *Process) {
	// The specific faults come first, because the comparisons skip a setting that has a finding.
	c.checkValueTypes(p)
	c.checkAuthorizer(p)
	c.checkListenerPrincipals(p)
	c.checkSuperUsersAreSet(p)

	for _, s := range c.compared {
		if s.isReadBy(p) && s.prerequisiteIsMetBy(p) && !c.hasFindingFor(p, s.name) {
			c.compareSetting(p, s)
		}
	}
	c.checkZooKeeperTLS(p, c.currentBrokers)
	c.checkProtocolsUnchanged(p, c.currentBrokers)
	if p.isKRaftBroker() && p.FromFile {
		c.compareBrokerFiles(p, c.nodes)
	}

	// This comes last, so that it doesn't suppress the comparison of super.users.
	c.checkSuperUsersSeparator(p)
}

// compareSetting checks one setting of a KRaft node. If the current brokers differ from each other,
// the value of any of them is accepted.
func (c *carriedChecker) compareSetting(p *Process, s *carriedSetting) {
	value, known := s.valueIn(p)
	if !known {
		if p.FromFile {
			c.addPlaceholderNotChecked(p, s)
		}
		return
	}

	accepted := s.distinctValuesIn(c.currentBrokers)
	switch {
	case len(accepted) == 0:
		c.addBrokerValueNotChecked(c.currentBrokers, s)
	case !slices.Contains(accepted, value):
		c.addWrongValue(p, s, value, accepted[0])
	}
}

// addWrongValue reports that p has value for s, while the current brokers have expected. Differences
// that affect access control have kinds of findings of their own.
func (c *checker) addWrongValue(p *Process, s *carriedSetting, value, expected string) {
	switch {
	case s.name == superUsersSetting:
		c.compareSuperUsers(p, principals(value), principals(expected))
	case s.name == allowEveryoneSetting && value == "true":
		c.add("acl-default-opened", p.Name).fixBySetting(s.name, expected)
	case s.name == config.SetACL && value != "true":
		c.add("znodes-left-open", p.Name).fixBySetting(s.name, "true")
	default:
		c.addSettingDiffers(p, s).because(s.contrastWithBrokers(value, expected)).withFix(s.adviceToMatch(expected))
	}
}

// addSettingDiffers adds a finding that reads "<p> differs from the current brokers", and returns it.
func (c *checker) addSettingDiffers(p *Process, s *carriedSetting) *Finding {
	return c.add("setting-differs", p.Name).about(s.name).withEffect(fmt.Sprintf("It controls %s.", s.effect))
}

// contrastWithBrokers returns a clause such as "num.partitions is 1 there, and 6 on the brokers".
func (s *carriedSetting) contrastWithBrokers(value, brokersValue string) string {
	shown := s.displayValue(value)
	brokersShown := s.displayValue(brokersValue)
	if shown == brokersShown { // two different secrets, both masked
		return s.name + " is not that of the brokers"
	}
	return fmt.Sprintf("%s is %s there, and %s on the brokers", s.name, shown, brokersShown)
}

// adviceToMatch returns the fix that gives a node the brokers' value of s.
func (s *carriedSetting) adviceToMatch(brokersValue string) string {
	if brokersValue == "" {
		return fmt.Sprintf("Remove %s, unless you want that change.", s.name)
	}
	return "Set " + s.configLine(brokersValue)
}
