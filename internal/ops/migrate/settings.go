package migrate

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"kstate/internal/config"
	"kstate/model"
)

// Inputs holds the information for Check that isn't in the znodes.
type Inputs struct {
	Processes  []Process
	Overrides  *config.Broker        // take precedence over each ZooKeeper-mode broker's settings; may be nil
	TopicIDs   map[string]model.Uuid // the topic IDs that the brokers use; nil if they weren't queried
	Identities []string              // who may change znodes, as scheme:id, if the snapshot doesn't say
}

// processesWithOverrides are the processes with the overrides.
func (k *Inputs) processesWithOverrides() []Process {
	list := slices.Clone(k.Processes)
	for i := range list {
		if p := &list[i]; p.isZooKeeperBroker() {
			settings := map[string]string{}
			maps.Copy(settings, p.Settings)
			maps.Copy(settings, k.Overrides.Texts())
			p.Settings = settings
		}
	}
	return list
}

// brokerSettings are the settings of the brokers on which the rules for znodes depend. If they
// differ, the last broker wins.
func (k *Inputs) brokerSettings() (b *config.Broker) {
	for i := range k.Processes {
		p := &k.Processes[i]
		if p.isController() {
			continue
		}
		if v := cmp.Or(p.Settings[config.ListenerName], p.Settings[config.ListenerProtocol]); v != "" {
			b = b.With(p.Name, config.ListenerName, v)
		}
		if v := p.Settings[config.DeleteTopicEnable]; v != "" {
			b = b.With(p.Name, config.DeleteTopicEnable, v)
		}
	}
	return k.Overrides.Over(b)
}

// controllersListener is the inter-broker listener in a controller's file. If no broker's settings are given, that is
// a better guess than Kafka's default. Otherwise, or if no file names one, it is nil.
func (k *Inputs) controllersListener() (b *config.Broker) {
	for i := range k.Processes {
		p := &k.Processes[i]
		if !p.isController() {
			return nil
		}
		if name := p.Settings[config.ListenerName]; name != "" {
			b = b.With(p.Name, config.ListenerName, name)
		}
	}
	return b
}

// checkProcesses checks the settings of all processes, one by one and against each other.
func (c *checker) checkProcesses(list []Process) {
	protocols := map[string]string{} // name of a broker by its protocol
	c.dropIfSecretIsShared(list, "password.encoder.secret", "encoded-secret")
	c.dropIfSecretIsShared(list, "delegation.token.secret.key", "delegation-tokens")
	given := len(list)
	list = slices.DeleteFunc(list, func(p Process) bool {
		findingsBefore := len(c.findings)
		if p.FromFile {
			c.checkSyntax(&p)
		}
		return len(c.findings) > findingsBefore
	})
	for i := range list {
		p := &list[i]
		c.checkChroot(p)
		if p.FromFile { // a running broker has started, and reports defaults as if they were set
			c.checkRequiredSettings(p)
			c.checkNodeID(p)
			c.checkListeners(p)
			c.checkProtocolMap(p)
		}
		c.checkEarlyBrokerRole(p, list)
		if p.isController() {
			c.checkKRaftController(p)
			c.checkControllerListener(p)
		} else if p.isZooKeeperBroker() {
			c.checkZooKeeperBroker(p)
			if v, err := model.ParseInterBrokerProtocol(strings.TrimSpace(p.Settings["inter.broker.protocol.version"])); err == nil {
				protocols[v.String()] = p.Name
			}
		}
		for _, id := range p.voters() {
			if c.takenIDs[id] && c.isBroker(id) {
				c.addOnce("controller-id-taken", strconv.Itoa(int(id)))
			}
			c.takenIDs[id] = true
		}
	}
	if len(list) < given {
		c.addNotChecked("how the files fit together, until Kafka can read each")
		return
	}
	c.checkSameVoters(list)
	c.checkVoterPorts(list)
	c.checkSameProtocols(list)
	c.checkCarriedSettings(list)
	c.checkLinks(list)
	if len(protocols) > 1 {
		c.findings = slices.DeleteFunc(c.findings, func(f Finding) bool { return f.Kind == "protocol-below-release" })
		for _, v := range slices.Sorted(maps.Keys(protocols)) {
			c.add("protocols-differ", protocols[v]).because(v)
		}
	}
}

func (c *checker) isBroker(id int32) bool { return c.registered[id] || c.view.Hosts(id) > 0 }

// checkProtocolVersion checks the inter-broker protocol of a broker in ZooKeeper mode.
func (c *checker) checkProtocolVersion(p *Process) {
	version, err := model.ParseInterBrokerProtocol(strings.TrimSpace(p.Settings["inter.broker.protocol.version"]))
	directories := splitList(cmp.Or(p.Settings["log.dirs"], p.Settings["log.dir"]))
	switch {
	case err != nil: // not set: the newest that the broker knows
	case version < model.IBP_3_4_IV0:
		c.add("protocol-too-old", p.Name).because(version.String() + ", but 3.4 is needed")
	case len(directories) > 1 && version < model.IBP_3_7_IV2:
		c.add("protocol-too-old", p.Name).because(version.String() + ", but 3.7-IV2 is needed with several log directories")
	case version < model.IBP_3_9_IV0 && !c.begun:
		c.addOnce("protocol-below-release", releaseVersion(version))
	}
}

// releaseVersion is the short name of a version, if that means the same: 3.6 for 3.6-IV2.
func releaseVersion(v model.InterBrokerProtocol) string {
	short, _, _ := strings.Cut(v.String(), "-")
	if meant, err := model.ParseInterBrokerProtocol(short); err == nil && meant == v {
		return short
	}
	return v.String()
}

// checkZooKeeperBroker checks a broker that still runs in ZooKeeper mode.
func (c *checker) checkZooKeeperBroker(p *Process) {
	c.checkProtocolVersion(p)
	if id := p.id(); id >= 0 && (p.Settings["broker.id.generation.enable"] == "false" || reservedMaxID(p) >= int(id)) {
		c.dropFinding("generated-broker-id", strconv.Itoa(int(id)))
	}
	if class := p.authorizer(); class != "" && class != standardAuthorizer && !slices.Contains(zooKeeperAuthorizers, class) && !isMisspelledAuthorizer(class) {
		c.add("custom-authorizer", p.Name).because(class)
	}
	if !p.hasFlag() {
		c.add("no-migration-flag", p.Name)
		if p.has(controllerListenersSetting) {
			c.addInvalidSetting(p, controllerListenersSetting, "%s is set, but %s is not true", controllerListenersSetting, flagSetting)
		}
	}
}

// checkEarlyBrokerRole finds a KRaft broker before its time. With the flag, the file is meant for the first restart. So it is
// with zookeeper.connect, unless another one is given for that. Kafka: ClusterControlManager.registerBroker.
func (c *checker) checkEarlyBrokerRole(p *Process, list []Process) {
	switch {
	case c.begun || !p.hasBrokerRole():
	case p.hasFlag():
		c.add("kraft-broker-too-early", p.Name).because("with the migration flag, it seems to be for the first restart")
	case p.has(config.ZooKeeperConnect) && (p.isController() || !slices.ContainsFunc(list, func(old Process) bool { return old.FromFile && old.isHybridBroker() })):
		c.add("kraft-broker-too-early", p.Name).because("with zookeeper.connect, it seems to be for the first restart")
	default:
		c.add("kraft-broker-for-later", p.Name)
	}
}

// checkSameVoters compares all with the first that names the voters. Controllers come first.
func (c *checker) checkSameVoters(list []Process) {
	var first *Process
	for _, controllers := range []bool{true, false} {
		for i := range list {
			p := &list[i]
			voters := p.voters()
			switch {
			case len(voters) == 0 || p.isController() != controllers:
				continue
			case first == nil:
				first = p
			case !slices.Equal(voters, first.voters()):
				c.add("migration-settings-wrong", p.Name).because(fmt.Sprintf("the ids in controller.quorum.voters are %s, but %s in %s", model.JoinIDs(voters), model.JoinIDs(first.voters()), first.Name))
			}
		}
	}
}

// checkChroot checks whether a process looks for this cluster.
func (c *checker) checkChroot(p *Process) {
	connect := strings.TrimSpace(p.Settings["zookeeper.connect"])
	if _, chroot, _ := strings.Cut(connect, "/"); connect != "" && "/"+strings.Trim(chroot, "/ ") != max("/", c.snapshot.Chroot) {
		c.add("controller-other-chroot", p.Name).because("its zookeeper.connect ends in /" + chroot)
	}
}

func reservedMaxID(p *Process) int {
	if n, err := strconv.Atoi(strings.TrimSpace(p.Settings["reserved.broker.max.id"])); err == nil {
		return n
	}
	return maxStaticID
}

// checkKRaftController checks a controller of the new quorum.
func (c *checker) checkKRaftController(p *Process) {
	switch {
	case p.hasFlag():
		c.needsZooKeeperLogin = c.needsZooKeeperLogin || isOn(p.Settings, config.SetACL)
	case c.begun:
		c.add("controller-finalizes", p.Name)
	default:
		c.addInvalidSetting(p, flagSetting, "missing: %s=true", flagSetting)
	}
	if id := p.id(); c.isBroker(id) {
		c.addOnce("controller-id-taken", strconv.Itoa(int(id)))
	} else {
		c.takenIDs[id] = true
	}
}

// checkControllerListener checks that each broker has the listener on which a KRaft controller wants to reach it.
// Kafka: ClusterControlManager.registerBroker.
func (c *checker) checkControllerListener(p *Process) {
	expected := p.interBrokerListener()
	used := strings.ToUpper(c.cluster.Config().Listener())
	if expected == used { // registrations reports a broker without it
		return
	}
	for _, z := range c.cluster.Children(model.BrokerIDsPath) {
		if names := registeredListeners(&z); len(names) > 0 && !slices.Contains(names, expected) {
			c.add("controller-expects-other-listener", p.Name).because(fmt.Sprintf("%s. Set %s=%s", expected, config.ListenerName, used))
			return
		}
	}
}

// dropIfSecretIsShared drops a warning if all brokers and controllers have the same secret. It needs at least
// one of each.
func (c *checker) dropIfSecretIsShared(list []Process, setting, kind string) {
	values := map[string]bool{}
	roles := map[bool]bool{}
	for i := range list {
		if list[i].FromFile {
			values[list[i].Settings[setting]] = true
			roles[list[i].isController()] = true
		}
	}
	if len(roles) == 2 && len(values) == 1 && !values[""] {
		c.findings = slices.DeleteFunc(c.findings, func(f Finding) bool { return f.Kind == kind })
	}
}
