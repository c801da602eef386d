package migrate

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"kstate/internal/config"
	"kstate/model/znode"
)

// This file runs all checks of the nodes' settings. The larger checks have check_*.go files of their
// own. A Process is a broker or a KRaft controller, as its config file or the running node describes it.

// checkProcesses checks the settings of all nodes, first one by one and then against each other.
func (c *checker) checkProcesses(all []Process) {
	// The checks of the znodes warn that the controllers need these secrets. The files may show that
	// they have them.
	c.dropIfSecretIsShared(all, "password.encoder.secret", "encoded-secret")
	c.dropIfSecretIsShared(all, "delegation.token.secret.key", "delegation-tokens")

	// A file with a syntax error isn't checked further, because the findings would only be
	// consequences of that error.
	var readable []Process
	for i := range all {
		p := &all[i]
		findingsBefore := len(c.findings)
		if p.FromFile {
			c.checkSyntax(p)
		}
		if len(c.findings) == findingsBefore {
			readable = append(readable, *p)
		}
	}

	for i := range readable {
		c.checkProcess(&readable[i], readable)
	}
	if len(readable) < len(all) {
		c.addNotChecked("how the files fit together, until Kafka can read each")
		return
	}

	c.checkSameVoters(all)
	c.checkVoterPorts(all)
	c.checkSameSecurityProtocols(all)
	c.checkCarriedSettings(all)
	c.checkLinks(all)
	c.checkSameProtocolVersion(all)
}

// checkProcess checks one node's settings, and records the IDs of its voters in c.takenIDs.
func (c *checker) checkProcess(p *Process, all []Process) {
	c.checkChroot(p)

	// A running broker has passed Kafka's own validation, and reports defaults as if they were set.
	if p.FromFile {
		c.checkRequiredSettings(p)
		c.checkNodeID(p)
		c.checkListeners(p)
		c.checkProtocolMap(p)
	}

	c.checkEarlyBrokerRole(p, all)
	if p.isController() {
		c.checkKRaftController(p)
		c.checkInterBrokerListener(p)
	} else if p.isZooKeeperBroker() {
		c.checkZooKeeperBroker(p)
	}

	for _, id := range p.voters() {
		if c.takenIDs[id] && c.isBroker(id) {
			c.addOnce("controller-id-taken", strconv.Itoa(int(id)))
		}
		c.takenIDs[id] = true
	}
}

// isBroker reports whether id belongs to a broker that is registered or has replicas.
func (c *checker) isBroker(id int32) bool { return c.registered[id] || c.view.Hosts(id) > 0 }

// checkZooKeeperBroker checks a broker that still runs in ZooKeeper mode.
func (c *checker) checkZooKeeperBroker(p *Process) {
	c.checkProtocolVersion(p)

	// checkRegistrations suspects any high ID of being generated. The settings may disprove that.
	id := int(p.id())
	generationIsOff := p.Settings["broker.id.generation.enable"] == "false"
	if id >= 0 && (generationIsOff || id <= reservedMaxID(p)) {
		c.dropFinding("generated-broker-id", strconv.Itoa(id))
	}

	if class := p.authorizer(); class != "" && !isKafkaAuthorizer(class) && !isMisspelledAuthorizer(class) {
		c.add("custom-authorizer", p.Name).because(class)
	}

	if !p.hasMigrationFlag() {
		c.add("no-migration-flag", p.Name)
		if p.has(controllerListenersSetting) {
			c.addInvalidSetting(p, controllerListenersSetting, "%s is set, but %s is not true", controllerListenersSetting, flagSetting)
		}
	}
}

// checkEarlyBrokerRole reports a KRaft broker before the migration has begun. That is an error if
// the file seems to be meant for the broker's first restart, which must be in ZooKeeper mode.
// Kafka: ClusterControlManager.registerBroker.
func (c *checker) checkEarlyBrokerRole(p *Process, all []Process) {
	if c.begun || !p.hasBrokerRole() {
		return
	}

	hasFileForFirstRestart := slices.ContainsFunc(all, func(other Process) bool {
		return other.FromFile && other.isHybridBroker()
	})
	switch {
	case p.hasMigrationFlag():
		c.add("kraft-broker-too-early", p.Name).because("with the migration flag, it seems to be for the first restart")
	case p.has(config.ZooKeeperConnect) && (p.isController() || !hasFileForFirstRestart):
		c.add("kraft-broker-too-early", p.Name).because("with zookeeper.connect, it seems to be for the first restart")
	default:
		c.add("kraft-broker-for-later", p.Name)
	}
}

// checkChroot checks that p's zookeeper.connect has this cluster's chroot.
func (c *checker) checkChroot(p *Process) {
	connect, _ := p.value("zookeeper.connect")
	if connect == "" {
		return
	}

	_, chroot, _ := strings.Cut(connect, "/")
	expected := max("/", c.snapshot.Chroot) // "/" if the cluster has no chroot
	if "/"+strings.Trim(chroot, "/ ") != expected {
		c.add("controller-other-chroot", p.Name).because("its zookeeper.connect ends in /" + chroot)
	}
}

// reservedMaxID returns p's reserved.broker.max.id, above which broker IDs are generated.
func reservedMaxID(p *Process) int {
	if n, ok := p.intValue("reserved.broker.max.id"); ok {
		return n
	}
	return maxStaticID
}

// checkKRaftController checks the migration flag and the ID of a controller of the new quorum.
func (c *checker) checkKRaftController(p *Process) {
	switch {
	case p.hasMigrationFlag():
		if isOn(p.Settings, config.SetACL) {
			c.needsZooKeeperLogin = true
		}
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

// checkInterBrokerListener checks that each broker has the listener on which the KRaft controller p
// wants to reach it. Kafka: ClusterControlManager.registerBroker.
func (c *checker) checkInterBrokerListener(p *Process) {
	expected := p.interBrokerListener()
	used := strings.ToUpper(c.cluster.Config().Listener())
	if expected == used {
		return // checkRegistrations reports a broker without it
	}

	for _, z := range c.cluster.Children(znode.BrokerIDsPath) {
		if names := registeredListeners(&z); len(names) > 0 && !slices.Contains(names, expected) {
			why := fmt.Sprintf("%s. Set %s=%s", expected, config.ListenerName, used)
			c.add("controller-expects-other-listener", p.Name).because(why)
			return
		}
	}
}

// dropIfSecretIsShared drops the findings of a kind if all files have the same secret in a setting.
// It takes at least one broker's and one controller's file to show that.
func (c *checker) dropIfSecretIsShared(all []Process, setting, kind string) {
	secrets := map[string]bool{}
	var hasBroker, hasController bool
	for _, p := range all {
		if !p.FromFile {
			continue
		}
		secrets[p.Settings[setting]] = true
		if p.isController() {
			hasController = true
		} else {
			hasBroker = true
		}
	}

	if hasBroker && hasController && len(secrets) == 1 && !secrets[""] {
		c.dropFindingsOfKind(kind)
	}
}
