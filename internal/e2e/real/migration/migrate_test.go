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

// A cluster goes all the way to KRaft. It loses its quorum once, and the first controller that is restarted without
// the flag finalizes the migration.
func TestRealMigration(t *testing.T) {
	m := startMigration(t)
	const operator, broker = realkafka.Operator, realkafka.BrokerUser
	m.run(operator, "migrate check").Check(t, clitest.ExitOK, "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer\n", "")
	m.toDualWrite()
	m.run(operator, "migrate check --properties "+m.q.File(3001)).Check(t, clitest.ExitOK, "0 errors, 0 warnings", "")
	m.run(operator, "migrate back --yes").Check(t, clitest.ExitError, "", "a KRaft controller is running")

	active, followers := m.active()
	m.q.Kill(active, followers[0])
	start := m.await(broker, "migrate status", clitest.ExitFound, `(?s)^The KRaft controllers have lost their quorum.*Next: start controllers ([\d, ]+), which`)[1]
	m.p.Await(migrationTimeout, "the lost quorum", func(text string) bool { return strings.Contains(text, "Next: start controllers") })
	m.run(operator, "migrate back --yes").Check(t, clitest.ExitError, "", "a KRaft controller is running")
	m.run(operator, "check --if-down 1").Check(t, clitest.ExitUnknown, "", "")
	m.q.Start(true, idsIn(start)...)
	m.awaitWithProof("migrate status", "Next: restart broker 1 in KRaft mode")
	m.await(operator, "check", clitest.ExitOK, "")

	m.roll(realkafka.KRaftMode, m.c.IDs()...)
	m.run(operator, "migrate status --until finalizable").Check(t, clitest.ExitOK, "Finalize: yes", "")
	m.shows(migrate.DualWrite, migrate.KRaftMode)

	_, followers = m.active()
	first := followers[0]
	m.q.Kill(first)
	m.q.Start(false, first)
	m.await(operator, "migrate status", clitest.ExitOK, fmt.Sprintf("Go back: .*but first restart controller %d with the migration flag", first))
	m.failOverUntilFinalized()
	for _, as := range []realkafka.User{operator, broker} {
		m.await(as, "migrate status", clitest.ExitOK, `(?s)^The migration is finalized.*Go back:  no`)
		m.run(as, "migrate back --yes").Check(t, clitest.ExitError, "", "there is no way back")
	}
	m.shows(migrate.Finalized, migrate.KRaftMode)
	m.run(broker, "migrate check").Check(t, clitest.ExitOK, "is finalized, so there is nothing to check", "")

	m.q.Kill(first) // now one with the flag takes over, which does not undo it
	m.await(broker, "migrate status", clitest.ExitOK, `(?s)^The migration is finalized.*active, with the migration flag`)
	if st := m.status(operator); *st.Back.Safe {
		t.Errorf("there is a way back: %s", st.Back.Reason)
	}
	m.readBack()
}

// failOverUntilFinalized kills the active controller and starts it again, until one without the flag has won.
func (m *migration) failOverUntilFinalized() {
	m.t.Helper()
	for range 6 {
		active, _ := m.active()
		m.q.Kill(active)
		for end := time.Now().Add(migrationTimeout); !m.q.Finalized() && time.Now().Before(end); time.Sleep(time.Second) {
			if st := m.status(realkafka.BrokerUser); st.Is(migrate.DualWrite) {
				break
			}
		}
		finalized := m.q.Finalized()
		m.q.Start(true, active)
		if finalized {
			return
		}
	}
	m.t.Fatal("the controller without the flag never won an election")
}

// An operator goes back from brokers in KRaft mode, and does only what kstate prints. The cluster then survives
// the death of a broker.
func TestRealMigrationRolledBack(t *testing.T) {
	m := startMigration(t)
	const operator = realkafka.Operator
	m.toDualWrite()
	m.roll(realkafka.KRaftMode, m.c.IDs()...)

	const goBack = `Go back:  (?:yes,|only with kstate:) `
	brokers := m.await(operator, "migrate status", clitest.ExitOK, goBack+`restart brokers ([\d, ]+) in ZooKeeper mode first, with the migration flag, one at a time`)[1]
	m.roll(realkafka.HybridMode, idsIn(brokers)...)
	command := m.await(operator, "migrate status", clitest.ExitOK, goBack+`stop the KRaft controllers, then run kstate (.*)`)[1]
	m.q.Kill(m.q.IDs()...)
	m.await(operator, "migrate status", clitest.ExitUnknown, `(?s)^No KRaft controller answers.*Next: kstate migrate back, `)
	back := m.run(operator, command+" --yes")
	back.Check(t, clitest.ExitOK, "every partition has a leader", "")
	back.Check(t, clitest.ExitOK, "restart each broker without zookeeper.metadata.migration.enable", "")
	back.Check(t, clitest.ExitOK, "wait a minute before the first restart", "")
	elected := regexp.MustCompile(`broker (\d+) is the controller, epoch (\d+)`).FindStringSubmatch(back.Out)
	if elected == nil {
		t.Fatal("no controller is named")
	}
	for _, id := range m.c.IDs() { // that is what the minute is for
		m.c.AwaitLog(id, fmt.Sprintf("UpdateMetadata request sent by controller %s epoch %s ", elected[1], elected[2]))
	}
	m.await(operator, "migrate status", clitest.ExitOK, `Next: restart broker 1 without the migration flag`)
	m.roll(realkafka.ZooKeeperMode, m.c.IDs()...)
	m.await(operator, "migrate status", clitest.ExitOK, `delete the log directories of the KRaft controllers`)
	m.p.Await(migrationTimeout, "no migration", func(text string) bool { return !strings.Contains(text, "Migration") })
	m.await(operator, "migrate check", clitest.ExitOK, "The migration goes through")

	m.c.KillBroker(m.c.ControllerID())
	m.readBack()
}
