package migrate

import (
	"slices"
	"strings"
)

// This file checks that access control survives a migration. Each node needs the authorizer for its
// mode, and the same principal names as the current brokers, which are those whose settings the cluster
// enforces at present. These are "carried" settings: the operator must copy them to the KRaft nodes by hand.
//
// c.add takes a finding's kind, which supplies default texts (see kinds.go), and its subject.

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
func (c *carriedChecker) checkAuthorizer(p *Process) {
	class := p.authorizer()
	switch {
	case class == "":
		if c.clusterEnforcesACLs() {
			c.add("authorizer-missing", p.Name).
				withEffect(p.effectOfNoAuthorizer()).
				fixBySetting(authorizerSetting, p.suitableAuthorizer())
		}

	case isMisspelledAuthorizer(class):
		c.addInvalidSetting(p, authorizerSetting, "Kafka has no class %s", class).
			fixBySetting(authorizerSetting, p.suitableAuthorizer())

	case p.hasAuthorizerOfOtherMode():
		f := c.add("authorizer-of-other-mode", p.Name).
			because(class).
			fixBySetting(authorizerSetting, p.suitableAuthorizer())
		if p.isZooKeeperBroker() {
			f.atStage(beforeTakeover)
		}

	case p.isKRaft():
		c.compareAuthorizerWithBrokers(p)
	}
}

// clusterEnforcesACLs reports whether a current broker has an authorizer. If no current broker is
// known, any node's authorizer counts.
func (c *carriedChecker) clusterEnforcesACLs() bool {
	if len(c.currentBrokers) == 0 {
		return slices.ContainsFunc(c.nodes, func(p Process) bool { return p.usesAnyAuthorizer() })
	}
	return slices.ContainsFunc(c.currentBrokers, (*Process).usesAnyAuthorizer)
}

func (p *Process) effectOfNoAuthorizer() string {
	if p.isController() {
		return "Once it is active, every user may create, change and delete every topic and every setting."
	}
	return "Every user may read and write every topic through it."
}

// compareAuthorizerWithBrokers checks a KRaft node that has StandardAuthorizer or a custom authorizer.
func (c *carriedChecker) compareAuthorizerWithBrokers(p *Process) {
	class := p.authorizer()

	// Either the node starts to enforce ACLs, or the given broker files aren't those in use.
	if !c.clusterEnforcesACLs() {
		const brokersClass = ""
		s := mustFindCarriedSetting(authorizerSetting)
		c.addSettingDiffers(p, s).
			because(s.contrastWithBrokers(class, brokersClass)).
			withFix("If the brokers enforce ACLs today, it is their file that lacks it. " +
				"Remove authorizer.class.name, unless you want that change.")
		return
	}

	// A custom authorizer that the brokers use too is reported for them, by checkForCustomAuthorizer.
	brokersUseIt := slices.ContainsFunc(c.currentBrokers, func(b *Process) bool { return b.authorizer() == class })
	if class != standardAuthorizer && !brokersUseIt {
		c.add("custom-authorizer", p.Name).because(class)
	}
}

// principalSettings decide which principal a client's login or certificate maps to.
var principalSettings = []string{
	"principal.builder.class",
	"ssl.principal.mapping.rules",
	"sasl.kerberos.principal.to.local.rules",
}

// checkListenerPrincipals compares a KRaft broker's principalSettings with those that a current
// broker overrides for a single listener. compareSetting sees only the general values.
func (c *carriedChecker) checkListenerPrincipals(p *Process) {
	if !p.isKRaftBroker() {
		return
	}

	for _, name := range principalSettings {
		s := mustFindCarriedSetting(name)
		if !s.prerequisiteIsMetBy(p) {
			continue
		}
		for _, listener := range p.listenerNames(listenersSetting) {
			c.compareListenerOverride(p, s, listener)
		}
	}
}

// compareListenerOverride compares p with the first current broker that overrides s for the listener.
func (c *carriedChecker) compareListenerOverride(p *Process, s *carriedSetting, listener string) {
	override := s.listenerOverride(listener)
	i := slices.IndexFunc(c.currentBrokers, func(b *Process) bool { return b.Settings[override.name] != "" })
	if i < 0 {
		return
	}

	value, known := s.valueForListener(listener, p)
	expected, expectedKnown := s.valueForListener(listener, c.currentBrokers[i])
	if known && expectedKnown && value != expected {
		c.addWrongValue(p, override, value, expected)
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

// hasAuthorizerOfOtherMode reports whether p has one of Kafka's authorizers that can't work in p's mode.
func (p *Process) hasAuthorizerOfOtherMode() bool {
	if p.isKRaft() {
		return isZooKeeperAuthorizer(p.authorizer())
	}
	return p.authorizer() == standardAuthorizer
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
