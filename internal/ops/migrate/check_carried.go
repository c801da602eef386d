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

// checkCarriedSettings checks that the KRaft nodes will enforce what the current brokers enforce.
func (c *checker) checkCarriedSettings(all []Process) {
	currentBrokers := currentBrokersAmong(all)
	c.checkBrokersAgree(currentBrokers)
	for i := range all {
		c.checkCarriedSettingsOf(&all[i], currentBrokers, all)
	}

	switch {
	case len(currentBrokers) == 0 && len(all) > 0:
		c.addNotChecked("whether the KRaft nodes have the settings that the brokers enforce today. " +
			"Pass a broker's current file with --properties, or --bootstrap-server")
	case firstController(all) == nil: // no controller's file was given
		c.suggestControllerSettings(currentBrokers)
	}
}

// currentBrokersAmong returns the brokers in ZooKeeper mode or, if there are none, the brokers that
// are already running in KRaft mode.
func currentBrokersAmong(all []Process) []*Process {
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

// checkBrokersAgree warns about brokers that differ from the first one. A KRaft node may have the
// value of any broker, so without this warning a wrong value on one broker would be accepted silently.
func (c *checker) checkBrokersAgree(brokers []*Process) {
	for i := range carriedSettings {
		s := &carriedSettings[i]
		if s.name == authorizerSetting || c.hasClusterDefault(s.name) {
			continue // the authorizer has its own check, and a cluster default overrides the files
		}
		c.checkBrokersAgreeOn(s, brokers)
	}
}

func (c *checker) checkBrokersAgreeOn(s *carriedSetting, brokers []*Process) {
	const fix = "Give all brokers the intended value, and check the KRaft nodes against that."

	var first *Process
	var firstValue string
	for _, broker := range brokers {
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
			c.addCarriedDifference(s, broker, why, fix)
		}
	}
}

// checkCarriedSettingsOf checks one node. The order of the checks matters, because some skip a
// setting that already has a finding.
func (c *checker) checkCarriedSettingsOf(p *Process, currentBrokers []*Process, all []Process) {
	if p.FromFile {
		c.checkValueTypes(p)
	}
	c.checkAuthorizer(p, currentBrokers, all)
	c.compareListenerPrincipals(p, currentBrokers)
	c.checkSuperUsersAreSet(p, currentBrokers)

	for i := range carriedSettings {
		s := &carriedSettings[i]
		if s.name == authorizerSetting {
			continue // checkAuthorizer has compared it
		}
		if s.isReadBy(p) && s.prerequisiteIsMetBy(p) {
			c.compareSetting(s, p, currentBrokers)
		}
	}

	c.checkZooKeeperTLS(p, currentBrokers)
	c.checkProtocolsUnchanged(p, currentBrokers)
	if p.isKRaftBroker() && p.FromFile {
		c.compareBrokerFiles(p, all)
	}

	// Kafka separates super users by semicolons.
	if p.usesAnyAuthorizer() && commaBetweenUsers.MatchString(p.Settings[superUsersSetting]) {
		c.add("super-users-commas", p.Name).about(superUsersSetting)
	}
}

// checkValueTypes reports values in a file with which Kafka doesn't start, such as a number that is
// followed by a comment.
func (c *checker) checkValueTypes(file *Process) {
	for i := range carriedSettings {
		s := &carriedSettings[i]
		if s.name == allowEveryoneSetting {
			continue // KafkaConfig doesn't validate it
		}
		if s.name == superUsersSetting && !s.prerequisiteIsMetBy(file) {
			continue // only an authorizer parses it, and the file has none
		}

		value, known := s.valueIn(file)
		if expected := s.typ.expectationIfInvalid(value); known && expected != "" {
			// For example: num.partitions is "3 # was 1", not a number
			c.addInvalidSetting(file, s.name, "%s is %q, not %s", s.name, value, expected)
		}
	}
}

// compareSetting checks one setting of a KRaft node. If the current brokers differ from each other,
// the value of any of them is accepted.
func (c *checker) compareSetting(s *carriedSetting, p *Process, currentBrokers []*Process) {
	if c.hasClusterDefault(s.name) || c.hasFindingFor(p, s.name) {
		return
	}

	value, known := s.valueIn(p)
	if !known {
		if p.FromFile {
			c.addPlaceholderNotChecked(s, p)
		}
		return
	}

	accepted := s.distinctValuesIn(currentBrokers)
	if len(accepted) == 0 {
		c.addBrokerValueNotChecked(s, currentBrokers)
		return
	}
	if slices.Contains(accepted, value) {
		return
	}

	// Differences that affect access control have kinds of findings of their own.
	expected := accepted[0]
	switch {
	case s.name == superUsersSetting:
		c.compareSuperUsers(p, principals(value), principals(expected))
	case s.name == allowEveryoneSetting && value == "true":
		c.add("acl-default-opened", p.Name).fixBySetting(s.name, expected)
	case s.name == config.SetACL && value != "true":
		c.add("znodes-left-open", p.Name).fixBySetting(s.name, "true")
	default:
		c.addDiffersFromBrokers(s, p, value, expected)
	}
}

// hasClusterDefault reports whether ZooKeeper holds a value of the setting for all brokers. The
// migration copies that value, and it takes precedence over every file.
func (c *checker) hasClusterDefault(name string) bool {
	// The other carried settings can't be given a cluster-wide default in ZooKeeper.
	if name != config.MinISR && name != "unclean.leader.election.enable" {
		return false
	}

	z, _ := c.cluster.Znode(znode.ConfigBrokersPath + "/" + znode.DefaultEntity)
	if z.Err != "" || z.Data == nil {
		return false
	}
	defaults, _ := znode.DecodeConfig(z.Path, z.Data) // addUnparsableConfigs reports the error
	return defaults[name] != ""
}

// addDiffersFromBrokers reports that p has value for s, while the current brokers have expected.
func (c *checker) addDiffersFromBrokers(s *carriedSetting, p *Process, value, expected string) {
	why := s.contrastWithBrokers(value, expected)
	if expected == "" {
		c.addCarriedDifference(s, p, why, fmt.Sprintf("Remove %s, unless you want that change.", s.name))
	} else {
		c.addCarriedDifference(s, p, why, "Set "+s.configLine(expected))
	}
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

// addCarriedDifference adds a finding that reads "<p> differs from the current brokers: <why>".
func (c *checker) addCarriedDifference(s *carriedSetting, p *Process, why, fix string) {
	f := c.add("setting-differs", p.Name).because(why).about(s.name)
	f.Effect = fmt.Sprintf("It controls %s.", s.effect)
	f.Fix = fix
}

// addBrokerValueNotChecked records why s couldn't be compared, if its value is unknown on any of the
// brokers. It gives the reason for the last such broker.
func (c *checker) addBrokerValueNotChecked(s *carriedSetting, brokers []*Process) {
	for _, broker := range slices.Backward(brokers) {
		if _, known := s.valueIn(broker); known || !s.prerequisiteIsMetBy(broker) {
			continue
		}

		// A running broker withholds its authorizer's settings and the secret key for delegation
		// tokens. The delegation-tokens finding already covers the key.
		if broker.FromFile {
			c.addPlaceholderNotChecked(s, broker)
		} else if s.typ != secretValue {
			c.addNotChecked("super.users and allow.everyone.if.no.acl.found, which brokers do not report. " +
				"Pass a broker's current file with --properties")
		}
		return
	}
}

func (c *checker) addPlaceholderNotChecked(s *carriedSetting, file *Process) {
	c.addNotChecked(fmt.Sprintf("%s in %s: it has a placeholder", s.name, file.Name))
}
