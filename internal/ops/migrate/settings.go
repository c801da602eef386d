package migrate

import (
	"cmp"
	"slices"
	"strings"

	"kstate/internal/config"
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
	// A file with a syntax error isn't checked further, because the findings would only be
	// consequences of that error.
	var readable []Process
	for i := range all {
		if p := &all[i]; !p.FromFile || c.passesSyntaxCheck(p) {
			readable = append(readable, *p)
		}
	}

	c.dropDisprovedSecretWarnings(all)
	c.dropDisprovedIDWarnings(readable)
	c.needsZooKeeperLogin = slices.ContainsFunc(readable, writesSecuredZnodes)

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

// passesSyntaxCheck adds a finding for each syntax error in p's file, and reports whether there were none.
func (c *checker) passesSyntaxCheck(p *Process) bool {
	findingsBefore := len(c.findings)
	c.checkSyntax(p)
	return len(c.findings) == findingsBefore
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
		c.checkProtocolVersion(p)
		c.checkForCustomAuthorizer(p)
		c.checkFlagOfBroker(p)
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
	expected := cmp.Or(c.snapshot.Chroot, "/")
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

	switch {
	case p.hasMigrationFlag():
		c.add("kraft-broker-too-early", p.Name).because("with the migration flag, it seems to be for the first restart")
	case p.has(config.ZooKeeperConnect) && mayBeForFirstRestart(p, all):
		c.add("kraft-broker-too-early", p.Name).because("with zookeeper.connect, it seems to be for the first restart")
	default:
		c.add("kraft-broker-for-later", p.Name)
	}
}

// mayBeForFirstRestart reports whether the KRaft broker p could be meant for the first restart. It isn't
// if the operator has passed another file for that restart, unless p is a controller as well.
func mayBeForFirstRestart(p *Process, all []Process) bool {
	isFileForFirstRestart := func(other Process) bool { return other.FromFile && other.isHybridBroker() }
	return p.isController() || !slices.ContainsFunc(all, isFileForFirstRestart)
}

// checkForCustomAuthorizer reports a broker's authorizer that doesn't come with Kafka.
func (c *checker) checkForCustomAuthorizer(p *Process) {
	if class := p.authorizer(); class != "" && !isKafkaAuthorizer(class) && !isMisspelledAuthorizer(class) {
		c.add("custom-authorizer", p.Name).because(class)
	}
}

// checkFlagOfBroker checks that p, a broker in ZooKeeper mode, has the migration flag.
func (c *checker) checkFlagOfBroker(p *Process) {
	if p.hasMigrationFlag() {
		return
	}
	c.add("no-migration-flag", p.Name)
	if p.has(controllerListenersSetting) {
		c.addInvalidSetting(p, controllerListenersSetting,
			"%s is set, but %s is not true", controllerListenersSetting, migrationFlagSetting)
	}
}
