package migrate

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"kstate/internal/config"
	"kstate/model"
)

// Process is a broker or a KRaft controller with its settings, from itself or from its
// server.properties.
type Process struct {
	Name     string // for people: Broker 3, or the name of the file
	Settings map[string]string
	Secrets  bool // Settings is from a file, and has the secrets, too
}

// placeholder is what a template, a shell or a container fills in later.
var placeholder = regexp.MustCompile(`\$[{(A-Z]|\{\{|<%`)

// ProcessesOf takes those of a file. It fails unless it understands enough of them for a verdict.
func ProcessesOf(file string, found []config.Process) (list []Process, err error) {
	for _, p := range found {
		name := file
		if len(found) > 1 {
			name += " (" + p.Name + ")"
		}
		if !p.IsKafka() {
			return nil, fmt.Errorf("%s is not understood, so there is no verdict: it has none of zookeeper.connect, broker.id, node.id and process.roles. %s", name, config.GiveSettings)
		}
		for _, setting := range []string{"process.roles", "node.id", "zookeeper.metadata.migration.enable", "controller.quorum.voters", config.Protocol} {
			if value := p.Values[setting]; placeholder.MatchString(value) || strings.ContainsAny(value, `"'`) {
				return nil, fmt.Errorf("%s is not understood, so there is no verdict: %s=%.60s has a placeholder or quotes. %s", name, setting, model.Printable(value), config.GiveSettings)
			}
		}
		list = append(list, Process{Name: name, Settings: p.Values, Secrets: true})
	}
	return list, nil
}

// Inputs is what the znodes don't show.
type Inputs struct {
	Processes  []Process
	Overrides  *config.Broker        // win over the settings of each broker in ZooKeeper mode; may be nil
	TopicIDs   map[string]model.Uuid // the ids that brokers use; nil if nobody asked
	Identities []string              // who may change znodes, as scheme:id, if the file does not say so
}

// isController tells whether it is to be a KRaft controller.
func (p *Process) isController() bool {
	return strings.Contains(p.Settings["process.roles"], "controller")
}

// isKRaftBroker tells whether these are the settings of a broker for after the migration.
func (p *Process) isKRaftBroker() bool {
	return !p.isController() && strings.TrimSpace(p.Settings["process.roles"]) != ""
}

func (p *Process) isZooKeeperBroker() bool { return !p.isController() && !p.isKRaftBroker() }

// overridden are the processes with the overrides.
func (k *Inputs) overridden() []Process {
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

// id is -1 if it is not set.
func (p *Process) id() int32 {
	if id, ok := model.ParseID(strings.TrimSpace(cmp.Or(p.Settings["node.id"], p.Settings["broker.id"]))); ok {
		return id
	}
	return -1
}

// voters are the ids in controller.quorum.voters, in order.
func (p *Process) voters() (ids []int32) {
	for _, voter := range listed(p.Settings["controller.quorum.voters"]) {
		text, _, _ := strings.Cut(voter, "@")
		if id, ok := model.ParseID(text); ok {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return ids
}

// listed splits a list as Kafka does: empty entries don't count. Kafka: CoreUtils.parseCsvList
func listed(value string) (out []string) {
	for entry := range strings.SplitSeq(value, ",") {
		if entry = strings.TrimSpace(entry); entry != "" {
			out = append(out, entry)
		}
	}
	return out
}

// missing are the settings of a list that have no value.
func (p *Process) missing(names ...string) (out []string) {
	for _, name := range names {
		if strings.TrimSpace(p.Settings[name]) == "" {
			out = append(out, name)
		}
	}
	return out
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

// processes checks the settings of all processes, one by one and against each other.
func (c *checker) processes(list []Process) {
	protocols := map[string]string{} // name of a broker by its protocol
	for i := range list {
		p := &list[i]
		c.chroot(p)
		c.protocolMap(p)
		c.earlyBrokerRole(p)
		if p.isController() {
			c.kraftController(p)
			c.controllerListener(p)
		} else if p.isKRaftBroker() {
			c.quorumSettings(p)
		} else {
			c.broker(p)
			if v, err := model.ParseInterBrokerProtocol(strings.TrimSpace(p.Settings["inter.broker.protocol.version"])); err == nil {
				protocols[v.String()] = p.Name
			}
		}
		for _, id := range p.voters() {
			if c.taken[id] && c.isBroker(id) {
				c.once("controller-id-taken", strconv.Itoa(int(id)))
			}
			c.taken[id] = true
		}
	}
	c.sameVoters(list)
	c.sameProtocols(list)
	c.carriedOver(list)
	if len(protocols) > 1 {
		c.list = slices.DeleteFunc(c.list, func(f Finding) bool { return f.Kind == "protocol-below-release" })
		for _, v := range slices.Sorted(maps.Keys(protocols)) {
			c.add("protocols-differ", protocols[v]).because(v)
		}
	}
	c.secrets(list, "password.encoder.secret", "encoded-secret")
	c.secrets(list, "delegation.token.secret.key", "delegation-tokens")
}

func (c *checker) isBroker(id int32) bool { return c.brokers[id] || c.v.Hosts(id) > 0 }

// protocol checks the inter-broker protocol of a broker in ZooKeeper mode.
func (c *checker) protocol(p *Process) {
	version, err := model.ParseInterBrokerProtocol(strings.TrimSpace(p.Settings["inter.broker.protocol.version"]))
	directories := listed(cmp.Or(p.Settings["log.dirs"], p.Settings["log.dir"]))
	switch {
	case err != nil: // not set: the newest that the broker knows
	case version < model.IBP_3_4_IV0:
		c.add("protocol-too-old", p.Name).because(version.String() + ", but 3.4 is needed")
	case len(directories) > 1 && version < model.IBP_3_7_IV2:
		c.add("protocol-too-old", p.Name).because(version.String() + ", but 3.7-IV2 is needed with several log directories")
	case version < model.IBP_3_9_IV0 && !c.begun:
		c.once("protocol-below-release", releaseVersion(version))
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

// broker checks a broker that still runs in ZooKeeper mode.
func (c *checker) broker(p *Process) {
	c.protocol(p)
	if id := p.id(); id >= 0 && (p.Settings["broker.id.generation.enable"] == "false" || reserved(p) >= int(id)) {
		c.drop("generated-broker-id", strconv.Itoa(int(id)))
	}
	if class := p.authorizer(); class != "" && class != standardAuthorizer && !slices.Contains(zooKeeperAuthorizers, class) {
		c.add("custom-authorizer", p.Name).because(class)
	}
	if !isOn(p.Settings, "zookeeper.metadata.migration.enable") {
		c.add("no-migration-flag", p.Name)
		if p.Settings["controller.listener.names"] != "" {
			c.add("migration-settings-wrong", p.Name).because("controller.listener.names is set, but zookeeper.metadata.migration.enable is not true")
		}
		return
	}
	c.quorumSettings(p)
}

// earlyBrokerRole finds a KRaft broker before its time. With the settings for ZooKeeper, the file is meant
// for the first restart. Kafka: ClusterControlManager.registerBroker.
func (c *checker) earlyBrokerRole(p *Process) {
	switch {
	case c.begun || !strings.Contains(p.Settings["process.roles"], "broker"):
	case isOn(p.Settings, "zookeeper.metadata.migration.enable") || p.Settings["zookeeper.connect"] != "":
		c.add("kraft-broker-too-early", p.Name)
	default:
		c.add("kraft-broker-for-later", p.Name)
	}
}

// quorumSettings checks whether a broker can find the KRaft controllers.
func (c *checker) quorumSettings(p *Process) {
	if missing := p.missing("controller.listener.names"); missing != nil || noQuorum(p) {
		c.add("migration-settings-wrong", p.Name).because("controller.quorum.voters and controller.listener.names must be set")
	}
}

// sameVoters compares all with the first that names the voters. Controllers come first.
func (c *checker) sameVoters(list []Process) {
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

// chroot checks whether a process looks for this cluster.
func (c *checker) chroot(p *Process) {
	connect := strings.TrimSpace(p.Settings["zookeeper.connect"])
	if _, chroot, _ := strings.Cut(connect, "/"); connect != "" && "/"+strings.Trim(chroot, "/ ") != max("/", c.f.Chroot) {
		c.add("controller-other-chroot", p.Name).because("its zookeeper.connect ends in /" + chroot)
	}
}

func reserved(p *Process) int {
	if n, err := strconv.Atoi(strings.TrimSpace(p.Settings["reserved.broker.max.id"])); err == nil {
		return n
	}
	return maxStaticID
}

func noQuorum(p *Process) bool {
	return len(p.missing("controller.quorum.voters", "controller.quorum.bootstrap.servers")) == 2
}

// kraftController checks a controller of the new quorum.
func (c *checker) kraftController(p *Process) {
	missing := p.missing("zookeeper.connect", "controller.listener.names")
	switch {
	case isOn(p.Settings, "zookeeper.metadata.migration.enable"):
	case c.dualWrite:
		c.add("controller-finalizes", p.Name)
		missing = p.missing("controller.listener.names")
	default:
		missing = append(missing, "zookeeper.metadata.migration.enable=true")
	}
	if noQuorum(p) {
		missing = append(missing, "controller.quorum.voters")
	}
	if missing != nil {
		c.add("migration-settings-wrong", p.Name).because("missing: " + strings.Join(missing, ", "))
	}
	if voters := p.voters(); len(voters) > 0 && !slices.Contains(voters, p.id()) {
		c.add("migration-settings-wrong", p.Name).because(fmt.Sprintf("its node.id is %d, and controller.quorum.voters lists only %s", p.id(), model.JoinIDs(voters)))
	}
	if id := p.id(); c.isBroker(id) {
		c.once("controller-id-taken", strconv.Itoa(int(id)))
	} else {
		c.taken[id] = true
	}
}

// controllerListener checks that each broker has the listener on which a KRaft controller wants to reach it.
// Kafka: ClusterControlManager.registerBroker.
func (c *checker) controllerListener(p *Process) {
	expected := strings.ToUpper(strings.TrimSpace(cmp.Or(p.Settings[config.ListenerName], p.Settings[config.ListenerProtocol], "PLAINTEXT")))
	used := strings.ToUpper(c.s.Config().Listener())
	if expected == used { // registrations reports a broker without it
		return
	}
	for _, z := range c.s.Children(model.BrokerIDsPath) {
		if names := listeners(&z); len(names) > 0 && !slices.Contains(names, expected) {
			c.add("controller-expects-other-listener", p.Name).because(fmt.Sprintf("%s. Set %s=%s", expected, config.ListenerName, used))
			return
		}
	}
}

// secrets drops a warning if all brokers and controllers have the same secret. It needs at least
// one of each.
func (c *checker) secrets(list []Process, setting, kind string) {
	values := map[string]bool{}
	roles := map[bool]bool{}
	for i := range list {
		if list[i].Secrets {
			values[list[i].Settings[setting]] = true
			roles[list[i].isController()] = true
		}
	}
	if len(roles) == 2 && len(values) == 1 && !values[""] {
		c.list = slices.DeleteFunc(c.list, func(f Finding) bool { return f.Kind == kind })
	}
}

func (c *checker) drop(kind, subject string) {
	c.list = slices.DeleteFunc(c.list, func(f Finding) bool { return f.Kind == kind && f.Subject == subject })
}
