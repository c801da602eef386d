package migrate

import (
	"slices"
	"strings"
)

// This file checks that access control survives a migration. Each node needs the authorizer for its
// mode, and the same super users and principal names as the current brokers, which are those whose
// settings the cluster enforces at present.
//
// A finding starts with the default texts of its kind, and a check replaces those that don't fit.

// Kafka's own authorizers.
const (
	// KRaft's keeps its ACLs in the metadata log, to which the migration copies them.
	standardAuthorizer = "org.apache.kafka.metadata.authorizer.StandardAuthorizer"

	// These keep their ACLs in ZooKeeper.
	aclAuthorizerClass       = "kafka.security.authorizer.AclAuthorizer"
	simpleACLAuthorizerClass = "kafka.security.auth.SimpleAclAuthorizer" // deprecated
)

var zooKeeperAuthorizers = []string{aclAuthorizerClass, simpleACLAuthorizerClass}

// checkAuthorizer checks that p has an authorizer if the cluster enforces ACLs, and that the
// authorizer suits p's mode.
func (c *checker) checkAuthorizer(p *Process, currentBrokers []*Process, all []Process) {
	class := p.authorizer()
	switch {
	case class == "":
		if clusterEnforcesACLs(currentBrokers, all) {
			c.addMissingAuthorizer(p)
		}

	case isMisspelledAuthorizer(class):
		c.addInvalidSetting(p, authorizerSetting, "Kafka has no class %s", class).
			fixBySetting(authorizerSetting, p.suitableAuthorizer())

	case p.isKRaft():
		c.checkKRaftAuthorizer(p, currentBrokers)

	case class == standardAuthorizer:
		// p is in ZooKeeper mode. If its authorizer is a custom one, checkZooKeeperBroker reports that.
		c.add("authorizer-of-other-mode", p.Name).
			because(class).
			atStage(beforeTakeover).
			fixBySetting(authorizerSetting, aclAuthorizerClass)
	}
}

// clusterEnforcesACLs reports whether a current broker has an authorizer. If no current broker is
// known, any node's authorizer counts.
func clusterEnforcesACLs(currentBrokers []*Process, all []Process) bool {
	if len(currentBrokers) == 0 {
		return slices.ContainsFunc(all, func(p Process) bool { return p.usesAnyAuthorizer() })
	}
	return slices.ContainsFunc(currentBrokers, (*Process).usesAnyAuthorizer)
}

func (c *checker) addMissingAuthorizer(p *Process) {
	f := c.add("authorizer-missing", p.Name).fixBySetting(authorizerSetting, p.suitableAuthorizer())
	if p.isController() {
		f.Effect = "Once it is active, every user may create, change and delete every topic and every setting."
	} else {
		f.Effect = "Every user may read and write every topic through it."
	}
}

// checkKRaftAuthorizer checks the authorizer of a node in KRaft mode that has one.
func (c *checker) checkKRaftAuthorizer(p *Process, currentBrokers []*Process) {
	class := p.authorizer()
	brokersHaveNone := len(currentBrokers) > 0 && !slices.ContainsFunc(currentBrokers, (*Process).usesAnyAuthorizer)
	brokersUseIt := slices.ContainsFunc(currentBrokers, func(b *Process) bool { return b.authorizer() == class })

	switch {
	case isZooKeeperAuthorizer(class):
		c.add("authorizer-of-other-mode", p.Name).because(class).fixBySetting(authorizerSetting, standardAuthorizer)

	case brokersHaveNone:
		const fix = "If the brokers enforce ACLs today, it is their file that lacks it. " +
			"Remove authorizer.class.name, unless you want that change."
		s := mustFindCarriedSetting(authorizerSetting)
		c.addCarriedDifference(s, p, s.contrastWithBrokers(class, ""), fix)

	case class != standardAuthorizer && !brokersUseIt:
		// If brokers in ZooKeeper mode use the same custom authorizer, they have this finding already.
		c.add("custom-authorizer", p.Name).because(class)
	}
}

// checkSuperUsersAreSet reports a controller that would reject its own cluster for lack of
// super users. Until it has read the metadata log it admits only super users, so the voters can't
// elect a leader. Also, the brokers' ACLs aren't copied until the brokers have registered.
// Kafka: StandardAuthorizerData.authorize.
func (c *checker) checkSuperUsersAreSet(p *Process, currentBrokers []*Process) {
	if !p.isController() || p.authorizer() != standardAuthorizer {
		return
	}
	superUsers := mustFindCarriedSetting(superUsersSetting)
	if users, known := superUsers.valueIn(p); !known || users != "" {
		return
	}

	// A single voter needs no votes from others, and allow.everyone.if.no.acl.found admits the brokers.
	allowEveryone, _ := mustFindCarriedSetting(allowEveryoneSetting).valueIn(p)
	if allowEveryone == "true" && len(p.voters()) <= 1 {
		return
	}

	// The fix suggests the first broker's super users, if it has any.
	f := c.add("super-users-missing", p.Name).about(superUsersSetting)
	if onBrokers := superUsers.distinctValuesIn(currentBrokers); len(onBrokers) > 0 && onBrokers[0] != "" {
		f.fixBySetting(superUsersSetting, onBrokers[0])
	}
}

// kindMoreSuperUsers is the kind of finding for super users that the current brokers don't have.
const kindMoreSuperUsers = "more-super-users"

// compareSuperUsers compares p's super users with those of the current brokers.
func (c *checker) compareSuperUsers(p *Process, ownUsers, brokersUsers []string) {
	if missing := without(brokersUsers, ownUsers); len(missing) > 0 {
		// The suggested value keeps p's users, because the controllers may need their own.
		suggested := strings.Join(slices.Concat(ownUsers, missing), ";")

		if lacksAll := len(missing) == len(brokersUsers); lacksAll {
			f := c.add("super-users-missing", p.Name).fixBySetting(superUsersSetting, suggested)
			if !p.isController() {
				f.atStage(brokerRestarts) // a broker's file takes effect later than a controller's
			}
		} else {
			s := mustFindCarriedSetting(superUsersSetting)
			c.addCarriedDifference(s, p, "super.users lacks "+strings.Join(missing, ", "), "Set super.users="+suggested)
		}
	}

	if extra := without(ownUsers, brokersUsers); len(extra) > 0 {
		c.add(kindMoreSuperUsers, p.Name).because(strings.Join(extra, ", ")).about(superUsersSetting)
	}
}

// principalSettings decide which principal a client's login or certificate maps to.
var principalSettings = []string{
	"principal.builder.class",
	"ssl.principal.mapping.rules",
	"sasl.kerberos.principal.to.local.rules",
}

// compareListenerPrincipals compares a KRaft broker's principalSettings with those that a current
// broker overrides for a single listener. compareSetting sees only the general values.
func (c *checker) compareListenerPrincipals(p *Process, currentBrokers []*Process) {
	if !p.isKRaftBroker() {
		return
	}

	for _, name := range principalSettings {
		s := mustFindCarriedSetting(name)
		if !s.prerequisiteIsMetBy(p) {
			continue
		}
		for _, listener := range p.listenerNames(listenersSetting) {
			c.compareListenerOverride(s, listener, p, currentBrokers)
		}
	}
}

// compareListenerOverride compares p with the first current broker that overrides s for the listener.
func (c *checker) compareListenerOverride(s *carriedSetting, listener string, p *Process, currentBrokers []*Process) {
	override := s.listenerOverride(listener)
	i := slices.IndexFunc(currentBrokers, func(b *Process) bool { return b.Settings[override.name] != "" })
	if i < 0 {
		return
	}

	value, known := s.valueForListener(listener, p)
	expected, expectedKnown := s.valueForListener(listener, currentBrokers[i])
	if known && expectedKnown && value != expected {
		c.addDiffersFromBrokers(override, p, value, expected)
	}
}

// authorizer returns the class of p's authorizer, or "" if it has none.
func (p *Process) authorizer() string { return strings.TrimSpace(p.Settings[authorizerSetting]) }

func (p *Process) usesAnyAuthorizer() bool { return p.authorizer() != "" }

// suitableAuthorizer returns the authorizer to recommend for p's mode.
func (p *Process) suitableAuthorizer() string {
	if p.isZooKeeperBroker() {
		return aclAuthorizerClass
	}
	return standardAuthorizer
}

func isZooKeeperAuthorizer(class string) bool { return slices.Contains(zooKeeperAuthorizers, class) }

func isKafkaAuthorizer(class string) bool {
	return class == standardAuthorizer || isZooKeeperAuthorizer(class)
}

// isMisspelledAuthorizer reports whether class is in one of Kafka's packages, but isn't one of
// Kafka's authorizers.
func isMisspelledAuthorizer(class string) bool {
	name := strings.ToLower(class)
	inKafkaPackage := strings.HasPrefix(name, "kafka.") || strings.HasPrefix(name, "org.apache.kafka.")
	return inKafkaPackage && !isKafkaAuthorizer(class)
}
