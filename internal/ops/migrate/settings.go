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
// Its "migration flag" is the setting zookeeper.metadata.migration.enable.
//
// A check reports a finding by its kind and subject. The kind supplies the text (see kinds.go), and the
// method because appends a detail. So c.add("controller-other-chroot", name).because(detail) reads:
//
//	<name> is for another cluster in the same ZooKeeper: <detail>

// checkProcesses checks the settings of all nodes, first one by one and then against each other.
func (c *checker) checkProcesses(all []Process) {
	// The checks of the znodes have warned that the controllers need these secrets. The files may show
	// that they have them.
	if filesShareSecret(all, "password.encoder.secret") {
		c.dropFindingsOfKind("encoded-secret")
	}
	if filesShareSecret(all, "delegation.token.secret.key") {
		c.dropFindingsOfKind("delegation-tokens")
	}

	// A file with a syntax error isn't checked further, because the findings would only be
	// consequences of that error.
	readable := c.checkSyntaxOfFiles(all)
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

// filesShareSecret reports whether all config files have the same secret in a setting. It takes at
// least one broker's and one controller's file to show that.
func filesShareSecret(all []Process, setting string) bool {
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

	allHaveSameSecret := len(secrets) == 1 && !secrets[""]
	return hasBroker && hasController && allHaveSameSecret
}

// checkSyntaxOfFiles reports the syntax errors in the config files, and returns the processes without any.
func (c *checker) checkSyntaxOfFiles(all []Process) (readable []Process) {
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
	return readable
}

// checkProcess checks one node's settings.
func (c *checker) checkProcess(p *Process, all []Process) {
	c.checkChroot(p)

	// Only files need these checks. A running broker has passed Kafka's own validation, and reports
	// defaults as if they were set.
	if p.FromFile {
		c.checkRequiredSettings(p)
		c.checkNodeID(p)
		c.checkListeners(p)
		c.checkProtocolMap(p)
	}

	c.checkEarlyBrokerRole(p, all)
	switch {
	case p.isController():
		c.checkFlagOfController(p)
		c.checkIDOfController(p)
		c.checkInterBrokerListener(p)
	case p.isZooKeeperBroker():
		c.checkZooKeeperBroker(p)
	}
	c.checkIDsOfVoters(p)
}

// checkChroot checks that p's zookeeper.connect has this cluster's chroot.
func (c *checker) checkChroot(p *Process) {
	connect, _ := p.value(config.ZooKeeperConnect)
	if connect == "" {
		return
	}

	_, chroot, _ := strings.Cut(connect, "/")
	normalized := "/" + strings.Trim(chroot, "/ ")
	expected := max("/", c.snapshot.Chroot) // turns an empty chroot into "/"
	if normalized != expected {
		c.add("controller-other-chroot", p.Name).because("its zookeeper.connect ends in /" + chroot)
	}
}

// checkEarlyBrokerRole reports a KRaft broker before the migration has begun. A migration restarts each
// broker first in ZooKeeper mode, and only later in KRaft mode. So p is an error if it seems to be meant
// for the first restart, and otherwise only a warning.
// Kafka: ClusterControlManager.registerBroker.
func (c *checker) checkEarlyBrokerRole(p *Process, all []Process) {
	if c.migrationBegun || !p.hasBrokerRole() {
		return
	}

	otherFileIsForFirstRestart := slices.ContainsFunc(all, func(other Process) bool {
		return other.FromFile && other.isHybridBroker()
	})
	mayBeForLater := otherFileIsForFirstRestart && !p.isController()
	switch {
	case p.hasMigrationFlag():
		c.add("kraft-broker-too-early", p.Name).because("with the migration flag, it seems to be for the first restart")
	case p.has(config.ZooKeeperConnect) && !mayBeForLater:
		c.add("kraft-broker-too-early", p.Name).because("with zookeeper.connect, it seems to be for the first restart")
	default:
		c.add("kraft-broker-for-later", p.Name)
	}
}

// checkFlagOfController checks that the KRaft controller p has the migration flag.
func (c *checker) checkFlagOfController(p *Process) {
	switch {
	case p.hasMigrationFlag():
		// With the flag, it writes znodes, and needs a login to give them ACLs.
		if isOn(p.Settings, config.SetACL) {
			c.needsZooKeeperLogin = true
		}
	case c.migrationBegun: // removing the flag is how a running migration is finalized
		c.add("controller-finalizes", p.Name)
	default:
		c.addInvalidSetting(p, migrationFlagSetting, "missing: %s=true", migrationFlagSetting)
	}
}

// checkIDOfController checks that the KRaft controller p doesn't have a broker's ID. It records a
// valid ID in c.takenIDs, so that the report doesn't suggest it as a free one.
func (c *checker) checkIDOfController(p *Process) {
	id := p.id()
	if c.isBroker(id) {
		c.addOnce("controller-id-taken", strconv.Itoa(int(id)))
		return
	}
	c.takenIDs[id] = true
}

// checkIDsOfVoters checks that no voter in p's controller.quorum.voters has a broker's ID, and records
// their IDs in c.takenIDs.
func (c *checker) checkIDsOfVoters(p *Process) {
	for _, id := range p.voters() {
		if c.takenIDs[id] && c.isBroker(id) {
			c.addOnce("controller-id-taken", strconv.Itoa(int(id)))
		}
		c.takenIDs[id] = true
	}
}

// isBroker reports whether id belongs to a broker that is registered or has replicas.
func (c *checker) isBroker(id int32) bool { return c.registered[id] || c.view.Hosts(id) > 0 }

// checkInterBrokerListener checks that each broker has the listener on which the KRaft controller p
// wants to reach it. Kafka: ClusterControlManager.registerBroker. The finding reads:
//
//	<name> expects an inter-broker listener that brokers lack: PLAINTEXT. Set inter.broker.listener.name=INTERNAL
func (c *checker) checkInterBrokerListener(p *Process) {
	expected := p.interBrokerListener()
	usedByBrokers := strings.ToUpper(c.cluster.Config().Listener())
	if expected == usedByBrokers {
		return // checkRegistrations reports a broker without it
	}

	for _, registration := range c.cluster.Children(znode.BrokerIDsPath) {
		listeners := registeredListeners(&registration)
		if len(listeners) > 0 && !slices.Contains(listeners, expected) {
			detail := fmt.Sprintf("%s. Set %s=%s", expected, config.ListenerName, usedByBrokers)
			c.add("controller-expects-other-listener", p.Name).because(detail)
			return
		}
	}
}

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
			c.addInvalidSetting(p, controllerListenersSetting,
				"%s is set, but %s is not true", controllerListenersSetting, migrationFlagSetting)
		}
	}
}

// reservedMaxID returns p's reserved.broker.max.id, above which broker IDs are generated.
func reservedMaxID(p *Process) int {
	if n, ok := p.intValue("reserved.broker.max.id"); ok {
		return n
	}
	return defaultReservedMaxID
}
