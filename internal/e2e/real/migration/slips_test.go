//go:build real

package migration_test

import (
	"time"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
)

// These functions make the slips of advice_test.go. To save restarts, the brokers have the migration flag from
// their first start.

func (m *migration) formatAndStartControllers() {
	m.quorum.Format()
	m.quorum.Start(withMigrationFlag, m.quorum.IDs()...)
}

// startInDualWrite starts all servers, and waits until the migration has reached the brokers.
func (m *migration) startInDualWrite() {
	m.startBrokers(realkafka.HybridMode)
	m.formatAndStartControllers()
	m.checkKstate(asBroker, "migrate status --until dual-write", clitest.ExitOK, "")
}

// awaitBrokersCopyLog waits until each broker has committed records of the metadata log.
func (m *migration) awaitBrokersCopyLog() {
	for _, id := range m.cluster.IDs() {
		m.cluster.AwaitLog(id, "High watermark set to")
	}
}

func startControllersWithoutFlag(o *operator) {
	o.startBrokers(realkafka.HybridMode)
	o.quorum.Format()
	o.quorum.Start(withoutMigrationFlag, o.quorum.IDs()...)
	o.awaitBrokersCopyLog()
}

func formatWithoutReleaseVersion(o *operator) {
	o.setProtocol("3.7", o.cluster.IDs()...)
	o.startBrokers(realkafka.HybridMode)
	o.formatAndStartControllers()
	o.awaitBrokersCopyLog()
}

func giveOneBrokerAnotherProtocol(o *operator) {
	o.setProtocol("3.8", 3)
	o.startBrokers(realkafka.HybridMode)
	o.formatAndStartControllers()
	o.awaitBrokersCopyLog()
}

// migrateAndResetZnodes leaves a broker as the controller, and the migration flag on every broker.
func migrateAndResetZnodes(o *operator) {
	o.startInDualWrite()

	// The brokers then know a higher epoch than that of a new quorum.
	o.rollControllers(withMigrationFlag, o.quorum.IDs()...)
	o.checkKstate(asBroker, "migrate status --until dual-write", clitest.ExitOK, "")

	o.quorum.Stop(o.quorum.IDs()...)
	o.checkKstate(asBroker, "migrate back --yes", clitest.ExitOK, "every partition has a leader")
}

func reuseLogAfterRollback(o *operator) {
	migrateAndResetZnodes(o)
	o.quorum.Start(withMigrationFlag, o.quorum.IDs()...)
}

func formatBesideFlaggedBrokers(o *operator) {
	migrateAndResetZnodes(o)
	o.formatAndStartControllers()
	o.logReplaced = true
}

func stopLastZooKeeperBroker(o *operator) {
	o.startInDualWrite()
	o.rollBrokers(realkafka.KRaftMode, 1, 2)
	o.waitForApproval(mayStopCommand(3), "")
	o.cluster.TermBroker(3)
	o.checkRefused(asBroker, "migrate back --yes", "Start broker 3")
}

func stopControllersTooEarly(o *operator) {
	o.startInDualWrite()
	o.rollBrokers(realkafka.KRaftMode, 1, 2)
	o.quorum.Stop(o.quorum.IDs()...)
	o.checkRefused(asBroker, "migrate back --yes", "start controller 3001")
}

func formatInDualWrite(o *operator) {
	o.startInDualWrite()
	o.rollBrokers(realkafka.KRaftMode, 1)
	replaceLog(o)
}

// replaceLog formats the controllers, and waits until kstate reports the danger.
func replaceLog(o *operator) {
	o.quorum.Stop(o.quorum.IDs()...)
	o.formatAndStartControllers()
	o.logReplaced = true
	o.lostController = true
	o.waitForKstate(asBroker, "migrate status --json --properties "+o.quorum.File(3001), clitest.ExitFound, `"copy-skipped"`)
}

// restartBrokersAfterFormat restarts the brokers against kstate's advice. No controller reaches them then, so
// they list no brokers.
func restartBrokersAfterFormat(o *operator) {
	o.startInDualWrite()

	// Each election raises the epoch. A new quorum with a higher one would delete the topics once the brokers are back.
	for range 3 {
		active, _ := o.waitForActiveController()
		o.rollControllers(withMigrationFlag, active)
	}
	o.waitForActiveController()
	replaceLog(o)

	o.killBrokers(o.cluster.IDs())
	for _, id := range o.cluster.IDs() {
		o.cluster.StartBroker(id)
	}
	for _, id := range o.cluster.IDs() {
		o.cluster.AwaitListening(id)
	}
	o.checkKstate(asBroker, "migrate status --json", clitest.ExitFound, `"copy-skipped"`)
}

// hangBrokerAndKillController leaves broker 3 registered in ZooKeeper for a while, but out of the ISRs.
func hangBrokerAndKillController(o *operator) {
	o.startInDualWrite()
	o.cluster.PauseBroker(3)
	time.Sleep(time.Second) // so that some records are sent to it
	o.producer.forgiveFailures()

	active, _ := o.waitForActiveController()
	o.quorum.Kill(active)
}
