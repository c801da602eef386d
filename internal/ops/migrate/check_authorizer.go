package migrate

import (
	"slices"
	"strings"
)

// This file checks that access control survives a migration. Each node needs the authorizer for its
// mode, and the same super users and principal names as the current brokers (see currentBrokers).

// standardAuthorizer keeps its ACLs in the metadata log, to which the migration copies them.
const standardAuthorizer = "org.apache.kafka.metadata.authorizer.StandardAuthorizer"

// zooKeeperAuthorizers keep their ACLs in ZooKeeper. The first is the one to recommend.
var zooKeeperAuthorizers = []string{"kafka.security.authorizer.AclAuthorizer", "kafka.security.auth.SimpleAclAuthorizer"}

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

// authorizer returns the class of p's authorizer, or "" if it has none.
func (p *Process) authorizer() string { return strings.TrimSpace(p.Settings[authorizerSetting]) }

// suitableAuthorizer returns the authorizer to recommend for p's mode.
func (p *Process) suitableAuthorizer() string {
	if p.isZooKeeperBroker() {
		return zooKeeperAuthorizers[0]
	}
	return standardAuthorizer
}

// enforcesACLs reports whether one of the current brokers has an authorizer. If none of their files
// was given, it goes by all the other files.
func enforcesACLs(current []*Process, all []Process) bool {
	if len(current) == 0 {
		return slices.ContainsFunc(all, func(p Process) bool { return p.authorizer() != "" })
	}
	return slices.ContainsFunc(current, func(b *Process) bool { return b.authorizer() != "" })
}

// checkAuthorizer checks that p has an authorizer if the cluster enforces ACLs, and that the
// authorizer suits p's mode.
func (c *checker) checkAuthorizer(p *Process, current []*Process, all []Process) {
	class := p.authorizer()

	switch {
	case class == "":
		if enforcesACLs(current, all) {
			c.addMissingAuthorizer(p)
		}

	case isMisspelledAuthorizer(class):
		f := c.addInvalidSetting(p, authorizerSetting, "Kafka has no class %s", class)
		f.fixBySetting(authorizerSetting, p.suitableAuthorizer())

	case p.isZooKeeperBroker():
		// A custom authorizer in this mode is reported by checkZooKeeperBroker.
		if class == standardAuthorizer {
			f := c.add("authorizer-of-other-mode", p.Name).because(class).atStage(beforeTakeover)
			f.fixBySetting(authorizerSetting, p.suitableAuthorizer())
		}

	default:
		c.checkKRaftAuthorizer(p, current)
	}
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
func (c *checker) checkKRaftAuthorizer(p *Process, current []*Process) {
	class := p.authorizer()
	brokersHaveNone := len(current) > 0 && !enforcesACLs(current, nil)
	brokersUseIt := slices.ContainsFunc(current, func(b *Process) bool { return b.authorizer() == class })

	switch {
	case isZooKeeperAuthorizer(class):
		f := c.add("authorizer-of-other-mode", p.Name).because(class)
		f.fixBySetting(authorizerSetting, standardAuthorizer)
	case brokersHaveNone:
		c.addSettingDiffers(mustFindCarriedSetting(authorizerSetting), p, class, "")
	case class != standardAuthorizer && !brokersUseIt:
		c.add("custom-authorizer", p.Name).because(class)
	}
}

// checkSuperUsersAreSet reports a controller that would reject its own cluster for lack of
// super users. Until it has read the metadata log it admits only super users, so the voters can't
// elect a leader. Also, the brokers' ACLs aren't copied until the brokers have registered.
// Kafka: StandardAuthorizerData.authorize.
func (c *checker) checkSuperUsersAreSet(p *Process, current []*Process) {
	if !p.isController() || p.authorizer() != standardAuthorizer {
		return
	}
	superUsers := mustFindCarriedSetting(superUsersSetting)
	if users, known := superUsers.valueIn(p); !known || users != "" {
		return
	}

	// A single voter needs no votes from others, and this setting admits the brokers.
	allowEveryone, _ := mustFindCarriedSetting(allowEveryoneSetting).valueIn(p)
	if allowEveryone == "true" && len(p.voters()) <= 1 {
		return
	}

	f := c.add("super-users-missing", p.Name).about(superUsersSetting)
	if values, _ := distinctValues(superUsers, current); len(values) > 0 && values[0] != "" {
		f.fixBySetting(superUsersSetting, values[0])
	}
}

const kindMoreSuperUsers = "more-super-users"

// compareSuperUsers compares p's super users with those of the current brokers.
func (c *checker) compareSuperUsers(p *Process, users, expected []string) {
	missing := without(expected, users)
	extra := without(users, expected)

	// The suggested value keeps p's users, because the controllers may need their own.
	suggested := strings.Join(slices.Concat(users, missing), ";")
	switch {
	case len(missing) > 0 && len(missing) == len(expected):
		f := c.add("super-users-missing", p.Name).fixBySetting(superUsersSetting, suggested)
		if !p.isController() {
			f.atStage(brokerRestarts)
		}
	case len(missing) > 0:
		why := superUsersSetting + " lacks " + strings.Join(missing, ", ")
		f := c.add("setting-differs", p.Name).because(why).fixBySetting(superUsersSetting, suggested)
		f.Effect = "It controls " + mustFindCarriedSetting(superUsersSetting).effect + "."
	}

	if len(extra) > 0 {
		c.add(kindMoreSuperUsers, p.Name).because(strings.Join(extra, ", ")).about(superUsersSetting)
	}
}

// principalSettings decide which principal a client's login or certificate maps to.
var principalSettings = []string{"principal.builder.class", "ssl.principal.mapping.rules", "sasl.kerberos.principal.to.local.rules"}

// compareListenerPrincipals compares a KRaft broker's principalSettings with those that a current
// broker overrides for a single listener. compareSetting sees only the general values.
func (c *checker) compareListenerPrincipals(p *Process, current []*Process) {
	if !p.isKRaftBroker() {
		return
	}

	for _, name := range principalSettings {
		s := mustFindCarriedSetting(name)
		if !s.isEnabledIn(p) {
			continue
		}
		for _, listener := range p.listenerNames(listenersSetting) {
			override := s.listenerOverride(listener)
			i := slices.IndexFunc(current, func(b *Process) bool { return b.Settings[override.name] != "" })
			if i < 0 {
				continue
			}

			value, known := s.valueForListener(listener, p)
			expected, expectedKnown := s.valueForListener(listener, current[i])
			if known && expectedKnown && value != expected {
				c.addSettingDiffers(override, p, value, expected)
			}
		}
	}
}
