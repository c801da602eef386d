package migrate

import (
	"fmt"
	"slices"
	"strings"

	"kstate/internal/config"
	"kstate/model"
)

// standardAuthorizer keeps its ACLs in the metadata log, where the migration copies them.
const standardAuthorizer = "org.apache.kafka.metadata.authorizer.StandardAuthorizer"

// zooKeeperAuthorizers keep their ACLs in ZooKeeper.
var zooKeeperAuthorizers = []string{"kafka.security.authorizer.AclAuthorizer", "kafka.security.auth.SimpleAclAuthorizer"}

func (p *Process) authorizer() string { return strings.TrimSpace(p.Settings[authorizerSetting]) }

// checkCarriedSettings checks that the KRaft nodes will enforce what the brokers enforce today.
func (c *checker) checkCarriedSettings(list []Process) {
	today := brokersOfToday(list)
	c.sameAmongBrokers(today)
	for i := range list {
		p := &list[i]
		c.refusedValues(p)
		c.authorizer(p, today, list)
		c.principalsByListener(p, today)
		c.ownSuperUsers(p, today)
		for k := range carriedSettings {
			if s := &carriedSettings[k]; s.name != authorizerSetting && s.isReadBy(p) && s.appliesTo(p) {
				c.compare(s, p, today)
			}
		}
		c.checkZooKeeperTLS(p, today)
		c.checkProtocolsKept(p, today)
		if p.isKRaftBroker() && p.FromFile {
			c.compareBrokerFiles(p, list)
		}
		if p.authorizer() != "" && commaBetweenUsers.MatchString(p.Settings[superUsersSetting]) {
			c.add("super-users-commas", p.Name).Setting = superUsersSetting
		}
	}
	switch {
	case len(today) == 0 && len(list) > 0:
		c.addNotChecked("whether the KRaft nodes have the settings that the brokers enforce today. Pass a broker's current file with --properties, or --bootstrap-server")
	case !slices.ContainsFunc(list, func(p Process) bool { return p.isController() }):
		c.controllersNeed(today)
	}
}

// refusedValues finds values with which Kafka does not start, such as a number with a comment behind it.
func (c *checker) refusedValues(p *Process) {
	for i := range carriedSettings {
		s := &carriedSettings[i]
		value, known := s.valueIn(p)
		expected := s.typ.expectedInstead(value)
		lenient := s.name == allowEveryoneSetting || s.name == superUsersSetting && !s.appliesTo(p) // only the authorizer parses these
		if p.FromFile && known && expected != "" && !lenient {
			c.addInvalidSetting(p, s.name, "%s is %q, not %s", s.name, value, expected)
		}
	}
}

// brokersOfToday are the brokers in ZooKeeper mode or, if there is none, those that run in KRaft mode already.
func brokersOfToday(list []Process) []*Process {
	var old, running []*Process
	for i := range list {
		if p := &list[i]; p.isZooKeeperBroker() {
			old = append(old, p)
		} else if !p.FromFile {
			running = append(running, p)
		}
	}
	if len(old) > 0 {
		return old
	}
	return running
}

// sameAmongBrokers warns of brokers that differ from the first. For a KRaft node, each of their values counts as right,
// so one lax broker would otherwise hide a lax controller.
func (c *checker) sameAmongBrokers(today []*Process) {
	for i := range carriedSettings {
		s := &carriedSettings[i]
		if s.name == authorizerSetting || c.isSetForCluster(s.name) {
			continue
		}
		var first *Process
		var expected string
		for _, b := range today {
			switch values, _ := valuesOf(s, []*Process{b}); {
			case len(values) == 0:
			case first == nil:
				first, expected = b, values[0]
			case values[0] != expected:
				f := c.add("setting-differs", b.Name).because(fmt.Sprintf("%s is %s there, and %s in %s", s.name, s.displayValue(values[0]), s.displayValue(expected), first.Name))
				f.Setting = s.name
				f.Then = "It controls " + s.effect + "."
				f.First = "Give all brokers the intended value, and check the KRaft nodes against that."
			}
		}
	}
}

// principalsByListener compares the settings that name the users, where a broker has them for one listener only.
func (c *checker) principalsByListener(p *Process, today []*Process) {
	if !p.isKRaftBroker() {
		return
	}
	for _, name := range []string{"principal.builder.class", "ssl.principal.mapping.rules", "sasl.kerberos.principal.to.local.rules"} {
		s := carriedNamed(name)
		for _, listener := range p.listenerNames("listeners") {
			i := slices.IndexFunc(today, func(b *Process) bool { return b.Settings[s.forListener(listener).name] != "" })
			if i < 0 || !s.appliesTo(p) {
				continue
			}
			value, known := s.valueForListener(listener, p)
			expected, expectedKnown := s.valueForListener(listener, today[i])
			if known && expectedKnown && value != expected {
				own := *s
				own.name = s.forListener(listener).name
				c.differs(&own, p, value, expected)
			}
		}
	}
}

// isMisspelled tells that a class is meant to be one of Kafka's authorizers, and is not.
func isMisspelled(class string) bool {
	name := strings.ToLower(class)
	ofKafka := strings.HasPrefix(name, "kafka.") || strings.HasPrefix(name, "org.apache.kafka.")
	return ofKafka && class != standardAuthorizer && !slices.Contains(zooKeeperAuthorizers, class)
}

// authorizer checks that a process has one if a broker has one today, and that it suits the mode. Without a broker of
// today, the other files show whether ACLs are enforced.
func (c *checker) authorizer(p *Process, today []*Process, all []Process) {
	enforced := slices.ContainsFunc(today, func(b *Process) bool { return b.authorizer() != "" })
	if len(today) == 0 {
		enforced = slices.ContainsFunc(all, func(other Process) bool { return other.authorizer() != "" })
	}
	fitting := standardAuthorizer
	if p.isZooKeeperBroker() {
		fitting = zooKeeperAuthorizers[0]
	}
	switch class := p.authorizer(); {
	case class == "" && enforced:
		f := c.add("authorizer-missing", p.Name).fixBySetting(authorizerSetting, fitting)
		f.Then = "Every user may read and write every topic through it."
		if p.isController() {
			f.Then = "Once it is active, every user may create, change and delete every topic and every setting."
		}
	case p.isZooKeeperBroker() && class == standardAuthorizer:
		c.add("authorizer-of-other-mode", p.Name).because(class).fixBySetting(authorizerSetting, fitting).atStage(beforeTakeover)
	case isMisspelled(class):
		c.addInvalidSetting(p, authorizerSetting, "Kafka has no class %s", class).fixBySetting(authorizerSetting, fitting)
	case p.isZooKeeperBroker():
	case slices.Contains(zooKeeperAuthorizers, class):
		c.add("authorizer-of-other-mode", p.Name).because(class).fixBySetting(authorizerSetting, fitting)
	case class != "" && !enforced && len(today) > 0:
		c.differs(carriedNamed(authorizerSetting), p, class, "")
	case class != "" && class != standardAuthorizer && !slices.ContainsFunc(today, func(b *Process) bool { return b.authorizer() == class }):
		c.add("custom-authorizer", p.Name).because(class)
	}
}

// ownSuperUsers finds a controller that would refuse its own cluster. Before it has read the metadata log, it
// lets only super users in, so voters elect no leader. And the brokers' ACLs are copied only after the brokers
// have registered. Kafka: StandardAuthorizerData.authorize.
func (c *checker) ownSuperUsers(p *Process, today []*Process) {
	users, known := carriedNamed(superUsersSetting).valueIn(p)
	open, _ := carriedNamed(allowEveryoneSetting).valueIn(p)
	if !p.isController() || p.authorizer() != standardAuthorizer || !known || users != "" || open == "true" && len(p.voters()) <= 1 {
		return
	}
	f := c.add("super-users-missing", p.Name)
	f.Setting = superUsersSetting
	if values, _ := valuesOf(carriedNamed(superUsersSetting), today); len(values) > 0 && values[0] != "" {
		f.fixBySetting(superUsersSetting, values[0])
	}
}

// valuesOf are the known values of a setting on the brokers to which it matters. unknown names a broker whose
// value is not known.
func valuesOf(s *carriedSetting, brokers []*Process) (values []string, unknown *Process) {
	for _, b := range brokers {
		switch value, known := s.valueIn(b); {
		case !s.appliesTo(b), known && s.typ.expectedInstead(value) != "":
		case !known:
			unknown = b
		case !slices.Contains(values, value):
			values = append(values, value)
		}
	}
	return values, unknown
}

// compare checks one setting of a KRaft node. If the brokers differ among themselves, each of their values is right.
func (c *checker) compare(s *carriedSetting, p *Process, today []*Process) {
	if c.isSetForCluster(s.name) || c.hasFindingFor(p, s.name) {
		return
	}
	value, known := s.valueIn(p)
	values, unknown := valuesOf(s, today)
	switch {
	case !known && p.FromFile:
		c.addNotChecked(s.name + " in " + p.Name + ": it has a placeholder")
	case !known, slices.Contains(values, value):
	case len(values) == 0:
		c.notComparable(s, unknown)
	case s.name == superUsersSetting:
		c.superUsers(p, principals(value), principals(values[0]))
	case s.name == allowEveryoneSetting && value == "true":
		c.add("acl-default-opened", p.Name).fixBySetting(s.name, values[0])
	case s.name == config.SetACL && value != "true":
		c.add("znodes-left-open", p.Name).fixBySetting(s.name, "true")
	default:
		c.differs(s, p, value, values[0])
	}
}

// notComparable notes that a broker's value is not known. broker may be nil.
func (c *checker) notComparable(s *carriedSetting, broker *Process) {
	switch {
	case broker == nil:
	case broker.FromFile:
		c.addNotChecked(s.name + " in " + broker.Name + ": it has a placeholder")
	case s.typ != secretValue: // the finding on delegation tokens stands for that
		c.addNotChecked(superUsersSetting + " and " + allowEveryoneSetting + ", which brokers do not report. Pass a broker's current file with --properties")
	}
}

// isSetForCluster tells whether ZooKeeper has a value for all brokers. That is copied, and wins over every file.
func (c *checker) isSetForCluster(name string) bool {
	if name != config.MinISR && name != "unclean.leader.election.enable" { // the others cannot be set there
		return false
	}
	z, _ := c.cluster.Znode(model.ConfigBrokersPath + "/" + model.DefaultEntity)
	defaults, _ := decodeConfig(z.Path, z.Data, z.Err == "" && z.Data != nil) // addUnparsableConfig reports the error
	return defaults[name] != ""
}

func (c *checker) differs(s *carriedSetting, p *Process, value, today string) {
	what := fmt.Sprintf("%s is %s there, and %s on the brokers", s.name, s.displayValue(value), s.displayValue(today))
	if s.displayValue(value) == s.displayValue(today) {
		what = s.name + " is not that of the brokers"
	}
	f := c.add("setting-differs", p.Name).because(what)
	f.Setting, f.Then, f.First = s.name, "It controls "+s.effect+".", "Set "+s.line(today)
	if today == "" {
		f.First = "Remove " + s.name + ", unless you want that change."
	}
	if s.name == authorizerSetting {
		f.First = "If the brokers enforce ACLs today, it is their file that lacks it. " + f.First
	}
}

// superUsers compares two sets. The line to add keeps those of the file: the controllers may need their own.
func (c *checker) superUsers(p *Process, has, today []string) {
	missing, more := without(today, has), without(has, today)
	both := strings.Join(slices.Concat(has, missing), ";")
	switch {
	case len(missing) > 0 && len(missing) == len(today):
		f := c.add("super-users-missing", p.Name).fixBySetting(superUsersSetting, both)
		if !p.isController() {
			f.atStage(brokerRestarts)
		}
	case len(missing) > 0:
		f := c.add("setting-differs", p.Name).because(superUsersSetting+" lacks "+strings.Join(missing, ", ")).fixBySetting(superUsersSetting, both)
		f.Then = "It controls " + carriedNamed(superUsersSetting).effect + "."
	}
	if len(more) > 0 {
		c.add("more-super-users", p.Name).because(strings.Join(more, ", ")).Setting = superUsersSetting
	}
}

// controllersNeed lists the lines that a controller's file needs, if no such file was given.
func (c *checker) controllersNeed(today []*Process) {
	var lines []string
	for i := range carriedSettings {
		s := &carriedSettings[i]
		if s.readers&byControllers == 0 || c.isSetForCluster(s.name) {
			continue
		}
		values, unknown := valuesOf(s, today)
		if len(values) == 0 {
			c.notComparable(s, unknown)
		}
		values = slices.DeleteFunc(values, func(value string) bool { return value == s.kafkaDefault })
		switch {
		case len(values) == 0 && s.name == superUsersSetting && slices.Contains(lines, authorizerSetting+"="+standardAuthorizer):
			lines = append(lines, s.line("<USERS_OF_THE_CONTROLLERS_AND_BROKERS>")) // see ownSuperUsers
		case len(values) == 0:
		case s.name == zooKeeperTLSSetting:
			lines = append(lines, zooKeeperTLSLines(brokerWithZooKeeperTLS(today))...)
		case s.name == authorizerSetting && slices.Contains(zooKeeperAuthorizers, values[0]):
			lines = append(lines, s.line(standardAuthorizer))
		default:
			lines = append(lines, s.line(values[0]))
		}
	}
	if len(lines) > 0 {
		f := c.add("controllers-need-settings", "controllers")
		f.Lines, f.First = lines, "Add these lines to their file and check it with --properties:"
	}
}
