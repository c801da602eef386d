//go:build real

package migration_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"kstate/internal/ops/migrate"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
)

// These tests take a real cluster to KRaft, and back, and check kstate's advice at each step.
// cluster_test.go explains the cluster and its helpers.

// A cluster goes all the way to KRaft, and loses its quorum once on the way.
func TestRealMigration(t *testing.T) {
	m := startMigration(t)
	m.checkKstate(asOperator, "migrate check", clitest.ExitOK,
		"authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer\n")

	m.enterDualWrite()
	m.checkKstate(asOperator, "migrate check --properties "+m.quorum.File(3001), clitest.ExitOK, "0 errors, 0 warnings")
	m.checkRefused(asOperator, "migrate back --yes", "a KRaft controller is running")

	loseAndRestoreQuorum(m)

	m.rollBrokers(realkafka.KRaftMode, m.cluster.IDs()...)
	m.checkKstate(asOperator, "migrate status --until finalizable", clitest.ExitOK, "Finalize: yes")
	m.waitForDashboard(migrate.DualWrite, migrate.KRaftMode)

	finalizeByFailover(m)
	m.checkRecordsAndLogs()
}

// loseAndRestoreQuorum kills two of the three controllers, and starts those that kstate names.
func loseAndRestoreQuorum(m *migration) {
	active, followers := m.waitForActiveController()
	m.quorum.Kill(active, followers[0])

	toStart := m.waitForKstate(asBroker, "migrate status", clitest.ExitFound,
		`(?s)^The KRaft controllers have lost their quorum.*Next: if .*?, start controllers ([\d, ]+) with`)
	m.dashboard.Await(migrationTimeout, "the lost quorum", clitest.ContainsAll("Next: if", "start controllers"))
	m.checkRefused(asOperator, "migrate back --yes", "a KRaft controller is running")
	m.checkKstate(asOperator, "check --if-down 1", clitest.ExitUnknown, "")

	m.quorum.Start(withMigrationFlag, parseIDs(toStart)...)
	m.waitForApproval("migrate status", "Next: restart broker 1 in KRaft mode")
	m.waitForKstate(asOperator, "check", clitest.ExitOK, "")
}

// finalizeByFailover restarts a single controller without the migration flag. The migration is final
// as soon as that controller becomes active, and kstate must then refuse to go back.
func finalizeByFailover(m *migration) {
	_, followers := m.waitForActiveController()
	unflagged := followers[0]
	m.quorum.Kill(unflagged)
	m.quorum.Start(withoutMigrationFlag, unflagged)
	m.waitForKstate(asOperator, "migrate status", clitest.ExitOK,
		fmt.Sprintf("Go back: .*restart controller %d with the migration flag", unflagged))

	failOverUntilFinalized(m)
	m.waitForKstate(asBroker, "migrate status", clitest.ExitOK, `(?s)^The migration is finalized.*Go back:  no,`)
	m.checkRefused(asBroker, "migrate back --yes", "there is no way back")

	// The proof is in the metadata log, which the operator can't read.
	m.waitForKstate(asOperator, "migrate status", clitest.ExitUnknown,
		`(?s)^The migration may be finalized.*Go back:  not known`)
	m.checkRefused(asOperator, "migrate back --yes", "may be finalized already")

	m.waitForDashboard(migrate.Finalized, migrate.KRaftMode)
	m.checkKstate(asBroker, "migrate check", clitest.ExitOK, "is finalized, so there is nothing to check")

	// The migration stays final when a controller with the flag takes over again.
	m.quorum.Kill(unflagged)
	m.waitForKstate(asBroker, "migrate status", clitest.ExitOK,
		`(?s)^The migration is finalized.*active, with the migration flag`)
	if back := m.status(asOperator).Back; *back.Safe {
		m.t.Errorf("status calls going back safe (%s), want it unsafe", back.Reason)
	}
}

// failOverUntilFinalized restarts the active controller until the one without the flag wins an election.
func failOverUntilFinalized(m *migration) {
	m.t.Helper()
	const attempts = 6
	for range attempts {
		active, _ := m.waitForActiveController()
		m.quorum.Kill(active)

		// Wait for the election. Its winner either finalizes the migration or resumes dual-write.
		deadline := time.Now().Add(migrationTimeout)
		for !m.quorum.Finalized() && time.Now().Before(deadline) {
			if status := m.status(asBroker); status.Is(migrate.DualWrite) {
				break
			}
			time.Sleep(time.Second)
		}

		finalized := m.quorum.Finalized()
		m.quorum.Start(withMigrationFlag, active)
		if finalized {
			return
		}
	}
	m.t.Fatalf("the controller without the flag won none of %d elections", attempts)
}

// An operator goes back from brokers in KRaft mode, doing only what kstate prints. The cluster must
// then survive the death of its controller.
func TestRealMigrationRolledBack(t *testing.T) {
	const goBack = `Go back:  (?:yes,|only with kstate:) `
	m := startMigration(t)
	m.enterDualWrite()
	m.rollBrokers(realkafka.KRaftMode, m.cluster.IDs()...)

	// Return the brokers to ZooKeeper mode.
	m.waitForKstate(asOperator, "migrate status", clitest.ExitOK,
		goBack+`restart broker 1 in ZooKeeper mode, with the migration flag, once kstate check`)
	m.rollBrokers(realkafka.HybridMode, m.cluster.IDs()...)

	// Stop the KRaft controllers, and let a broker become the controller.
	backCommand := m.waitForKstate(asOperator, "migrate status", clitest.ExitOK,
		goBack+`stop controllers [\d, ]+ the active one last. Then run kstate (.*)`)
	m.quorum.Kill(m.quorum.IDs()...)
	m.waitForKstate(asOperator, "migrate status", clitest.ExitUnknown,
		`(?s)^No KRaft controller answers.*Next: if you are rolling back.*run kstate migrate back`)
	back := m.kstate(asOperator, backCommand+" --yes")
	back.Check(t, clitest.ExitOK, "every partition has a leader", "")
	back.Check(t, clitest.ExitOK, "the brokers must lose the migration flag", "")
	back.Check(t, clitest.ExitOK, "wait a minute before the first restart", "")

	// That minute lets the new controller reach every broker. The brokers' logs show when it has.
	match := regexp.MustCompile(`broker (\d+) is the controller, epoch (\d+)`).FindStringSubmatch(back.Out)
	if match == nil {
		t.Fatal("migrate back does not name the new controller")
	}
	controller, epoch := match[1], match[2]
	for _, id := range m.cluster.IDs() {
		m.cluster.AwaitLog(id, fmt.Sprintf("UpdateMetadata request sent by controller %s epoch %s ", controller, epoch))
	}

	// Remove the migration flag. The cluster must then be ready for another attempt.
	m.waitForKstate(asOperator, "migrate status", clitest.ExitOK, `restart broker 1 without the migration flag`)
	m.rollBrokers(realkafka.ZooKeeperMode, m.cluster.IDs()...)
	m.waitForKstate(asOperator, "migrate status", clitest.ExitOK, `delete the log directories of the KRaft controllers`)
	m.dashboard.Await(migrationTimeout, "no migration", func(screen string) bool {
		return !strings.Contains(screen, "Migration")
	})
	m.waitForKstate(asOperator, "migrate check", clitest.ExitOK, "The migration goes through")

	m.producer.checkNoWriteFailed()
	m.cluster.KillBroker(m.cluster.ControllerID())
	time.Sleep(time.Second) // so that some records are sent to the dead broker
	m.producer.forgiveFailures()
	m.checkRecordsAndLogs()
}
