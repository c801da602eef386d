package migrate

import (
	"fmt"
	"slices"

	"kstate/internal/config"
	"kstate/model/znode"
)

// A migration doesn't copy server.properties, so the operator must carry some settings over to the
// KRaft nodes by hand (see carriedSettings). This file checks that, by comparing each KRaft node
// with the current brokers, which are the brokers whose settings the cluster enforces at present.
// The authorizer and the super users have rules of their own, in check_authorizer.go.

// Entries of Report.NotChecked.
const (
	noCurrentBroker = "whether the KRaft nodes have the settings that the brokers enforce today. " +
		"Pass a broker's current file with --properties, or --bootstrap-server"
	withheldByRunningBrokers = "super.users and allow.everyone.if.no.acl.found, which brokers do not report. " +
		"Pass a broker's current file with --properties"
)

// checkCarriedSettings checks that the KRaft nodes will enforce what the current brokers enforce.
func (c *checker) checkCarriedSettings(all []Process) {
	current := currentBrokers(all)
	c.checkBrokersAgree(current)
	for i := range all {
		c.checkCarriedSettingsOf(&all[i], current, all)
	}

	switch {
	case len(current) == 0 && len(all) > 0:
		c.addNotChecked(noCurrentBroker)
	case firstController(all) == nil:
		c.suggestControllerSettings(current)
	}
}

// checkCarriedSettingsOf checks one node. The order of the checks matters, because some skip a
// setting that already has a finding.
func (c *checker) checkCarriedSettingsOf(p *Process, current []*Process, all []Process) {
	c.checkValueTypes(p)
	c.checkAuthorizer(p, current, all)
	c.compareListenerPrincipals(p, current)
	c.checkSuperUsersAreSet(p, current)

	for i := range carriedSettings {
		s := &carriedSettings[i]
		if s.name == authorizerSetting {
			continue // checkAuthorizer has compared it
		}
		if s.isReadBy(p) && s.isEnabledIn(p) {
			c.compareSetting(s, p, current)
		}
	}

	c.checkZooKeeperTLS(p, current)
	c.checkProtocolsKept(p, current)
	if p.isKRaftBroker() && p.FromFile {
		c.compareBrokerFiles(p, all)
	}

	// Kafka separates super users by semicolons.
	if p.authorizer() != "" && commaBetweenUsers.MatchString(p.Settings[superUsersSetting]) {
		c.add("super-users-commas", p.Name).about(superUsersSetting)
	}
}

// currentBrokers returns the brokers in ZooKeeper mode or, if there are none, the brokers that are
// already running in KRaft mode.
func currentBrokers(all []Process) []*Process {
	var inZooKeeperMode, runningInKRaftMode []*Process
	for i := range all {
		if p := &all[i]; p.isZooKeeperBroker() {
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

// checkBrokersAgree warns about brokers that differ from the first one. compareSetting accepts the
// value of any broker, so without this warning one lax broker would hide a lax controller.
func (c *checker) checkBrokersAgree(current []*Process) {
	for i := range carriedSettings {
		s := &carriedSettings[i]
		if s.name != authorizerSetting && !c.hasClusterDefault(s.name) {
			c.checkBrokersAgreeOn(s, current)
		}
	}
}

func (c *checker) checkBrokersAgreeOn(s *carriedSetting, current []*Process) {
	var first *Process
	var expected string
	for _, broker := range current {
		value, known := s.valueIn(broker)
		if !s.isEnabledIn(broker) || !known || !s.typ.isValid(value) {
			continue
		}

		if first == nil {
			first = broker
			expected = value
		}
		if value != expected {
			why := fmt.Sprintf("%s is %s there, and %s in %s",
				s.name, s.displayValue(value), s.displayValue(expected), first.Name)
			f := c.add("setting-differs", broker.Name).because(why).about(s.name)
			f.Effect = "It controls " + s.effect + "."
			f.Fix = "Give all brokers the intended value, and check the KRaft nodes against that."
		}
	}
}

// checkValueTypes reports values with which Kafka doesn't start, such as a number that is followed
// by a comment.
func (c *checker) checkValueTypes(p *Process) {
	if !p.FromFile {
		return
	}

	for i := range carriedSettings {
		s := &carriedSettings[i]

		// KafkaConfig doesn't validate these two, because only the authorizer parses them. The super
		// users are still checked on a node that has an authorizer.
		if s.name == allowEveryoneSetting || (s.name == superUsersSetting && !s.isEnabledIn(p)) {
			continue
		}
		value, known := s.valueIn(p)
		if expected := s.typ.expectationIfInvalid(value); known && expected != "" {
			c.addInvalidSetting(p, s.name, "%s is %q, not %s", s.name, value, expected)
		}
	}
}

// compareSetting checks one setting of a KRaft node. If the current brokers differ from each other,
// the value of any of them is accepted.
func (c *checker) compareSetting(s *carriedSetting, p *Process, current []*Process) {
	if c.hasClusterDefault(s.name) || c.hasFindingFor(p, s.name) {
		return
	}

	value, known := s.valueIn(p)
	if !known {
		if p.FromFile {
			c.addNotChecked(s.name + " in " + p.Name + ": it has a placeholder")
		}
		return
	}

	accepted, unknownOn := distinctValues(s, current)
	if len(accepted) == 0 {
		c.addUnknownBrokerValue(s, unknownOn)
		return
	}
	if slices.Contains(accepted, value) {
		return
	}

	expected := accepted[0]
	switch {
	case s.name == superUsersSetting:
		c.compareSuperUsers(p, principals(value), principals(expected))
	case s.name == allowEveryoneSetting && value == "true":
		c.add("acl-default-opened", p.Name).fixBySetting(s.name, expected)
	case s.name == config.SetACL && value != "true":
		c.add("znodes-left-open", p.Name).fixBySetting(s.name, "true")
	default:
		c.addSettingDiffers(s, p, value, expected)
	}
}

// suggestControllerSettings lists the lines that a controller's file needs. It is for the case that
// no such file was given.
func (c *checker) suggestControllerSettings(current []*Process) {
	var lines []string
	for i := range carriedSettings {
		s := &carriedSettings[i]
		if s.readers&byControllers == 0 || c.hasClusterDefault(s.name) {
			continue
		}

		values, unknownOn := distinctValues(s, current)
		if len(values) == 0 {
			c.addUnknownBrokerValue(s, unknownOn)
		}

		// Kafka's default needs no line, except that a controller with an authorizer must have
		// super users (see checkSuperUsersAreSet). The authorizer precedes them in carriedSettings.
		nonDefault := without(values, []string{s.kafkaDefault})
		hasAuthorizerLine := slices.Contains(lines, authorizerSetting+"="+standardAuthorizer)
		switch {
		case len(nonDefault) > 0:
			lines = append(lines, controllerLines(s, nonDefault[0], current)...)
		case s.name == superUsersSetting && hasAuthorizerLine:
			lines = append(lines, s.configLine("<USERS_OF_THE_CONTROLLERS_AND_BROKERS>"))
		}
	}

	if len(lines) > 0 {
		f := c.add("controllers-need-settings", "controllers")
		f.Fix = "Add these lines to their file and check it with --properties:"
		f.Lines = lines
	}
}

// controllerLines returns the lines that a controller's file needs to match the brokers' value of s.
func controllerLines(s *carriedSetting, value string, current []*Process) []string {
	switch {
	case s.name == zooKeeperTLSSetting:
		return zooKeeperTLSLines(brokerWithZooKeeperTLS(current))
	case s.name == authorizerSetting && isZooKeeperAuthorizer(value):
		return []string{s.configLine(standardAuthorizer)}
	}
	return []string{s.configLine(value)}
}

// distinctValues returns the valid values of s on the brokers to which it applies. If the value is
// unknown on any of them, unknownOn is the last such broker.
func distinctValues(s *carriedSetting, brokers []*Process) (values []string, unknownOn *Process) {
	for _, broker := range brokers {
		if !s.isEnabledIn(broker) {
			continue
		}
		value, known := s.valueIn(broker)
		if !known {
			unknownOn = broker
			continue
		}
		if s.typ.isValid(value) && !slices.Contains(values, value) {
			values = append(values, value)
		}
	}
	return values, unknownOn
}

// hasClusterDefault reports whether ZooKeeper holds a value of the setting for all brokers. The
// migration copies that value, and it takes precedence over every file.
func (c *checker) hasClusterDefault(name string) bool {
	// The other carried settings can't be given a cluster-wide default in ZooKeeper.
	if name != config.MinISR && name != "unclean.leader.election.enable" {
		return false
	}

	z, _ := c.cluster.Znode(znode.ConfigBrokersPath + "/" + znode.DefaultEntity)
	readable := z.Err == "" && z.Data != nil
	defaults, _ := decodeConfig(z.Path, z.Data, readable) // addUnparsableConfig reports the error
	return defaults[name] != ""
}

// addUnknownBrokerValue records that s couldn't be compared because broker's value is unknown. It
// does nothing if broker is nil.
func (c *checker) addUnknownBrokerValue(s *carriedSetting, broker *Process) {
	if broker == nil {
		return
	}

	// A running broker withholds its authorizer's settings and the secret key for delegation
	// tokens. The delegation-tokens finding already covers the key.
	if broker.FromFile {
		c.addNotChecked(s.name + " in " + broker.Name + ": it has a placeholder")
	} else if s.typ != secretValue {
		c.addNotChecked(withheldByRunningBrokers)
	}
}

// addSettingDiffers reports that p has value for s, while the current brokers have expected.
func (c *checker) addSettingDiffers(s *carriedSetting, p *Process, value, expected string) {
	why := fmt.Sprintf("%s is %s there, and %s on the brokers", s.name, s.displayValue(value), s.displayValue(expected))
	if s.displayValue(value) == s.displayValue(expected) { // two different secrets
		why = s.name + " is not that of the brokers"
	}

	f := c.add("setting-differs", p.Name).because(why).about(s.name)
	f.Effect = "It controls " + s.effect + "."
	f.Fix = "Set " + s.configLine(expected)
	if expected == "" {
		f.Fix = "Remove " + s.name + ", unless you want that change."
	}
	if s.name == authorizerSetting {
		f.Fix = "If the brokers enforce ACLs today, it is their file that lacks it. " + f.Fix
	}
}
