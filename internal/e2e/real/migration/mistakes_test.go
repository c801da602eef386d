//go:build real

package migration_test

import (
	"errors"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"
	"github.com/twmb/franz-go/pkg/kadm"

	"kstate/internal/ops/migrate"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/internal/testkit/wait"
	"kstate/model/znode"
)

// An operator migrates a cluster with mutual TLS and a ZooKeeper login, and makes one mistake after
// another. "migrate check" must find a mistake that shows in the config files, and "migrate status" must
// name it once it takes effect. Each step starts from the state that the previous one left.
// cluster_test.go and secured_cluster_test.go explain the cluster and its helpers.
func TestRealMigrationWithMistakes(t *testing.T) {
	m := startSecuredMigration(t)
	m.checkConfigFiles(nil, clitest.ExitOK, "The migration goes through")
	m.checkConfigFiles(map[string]string{"zookeeper.set.acl": "false"}, clitest.ExitFound, "lacks zookeeper.set.acl")

	// These mistakes keep the migration from starting.
	formatWithWrongClusterID(m)
	makeControllersRejectEachOther(m)
	migrateWithoutZooKeeperLogin(m)

	// These cut the brokers or ZooKeeper off from the active controller.
	stranger := map[string]string{
		"ssl.keystore.location": m.newKeyStore("stranger"),
		"super.users":           superUsers + ";User:CN=stranger",
	}
	useUserThatBrokersReject(m, stranger)
	omitKeyStoreForBrokers(m)
	failOverToUserThatBrokersReject(m, stranger)
	dropTLSFromKRaftBrokerFile(m)
	failOverWithoutZooKeeperLogin(m)

	checkNewZnodesAreProtected(m)
	rollBack(m)
	retryWithOldMetadataLogs(m)
	m.checkRecordsAndLogs("lacks the ClusterAction ACL")
}

func formatWithWrongClusterID(m *securedMigration) {
	m.quorum.FormatAs("MkU3OEVBNTcwNTJENDM2Qk")
	m.restartQuorumWith(nil)
	m.waitForAlarm(`(?s)another cluster id.*Next: check whether.*format them`)

	m.quorum.Kill(m.quorum.IDs()...)
	m.quorum.Format()
	m.checkKstate(asOperator, "migrate back --clean --yes", clitest.ExitOK, "")
}

// makeControllersRejectEachOther tries two mistakes with which the controllers can't elect a leader.
func makeControllersRejectEachOther(m *securedMigration) {
	notSuperUser := map[string]string{"ssl.keystore.location": m.newKeyStore("stranger")}
	m.checkConfigFiles(notSuperUser, clitest.ExitFound, "would never begin")
	m.restartQuorumWith(notSuperUser)
	m.waitForAlarm(`(?s)none is active.*super\.users`)

	anonymous := map[string]string{"ssl.client.auth": "none"}
	m.checkConfigFiles(anonymous, clitest.ExitFound, "Set ssl.client.auth=required")
	m.restartQuorumWith(anonymous)
	m.waitForAlarm(`(?s)none is active.*ssl\.client\.auth`)
}

// migrateWithoutZooKeeperLogin makes a mistake that shows only when all brokers have the migration flag.
func migrateWithoutZooKeeperLogin(m *securedMigration) {
	m.dropZooKeeperLogin()
	m.restartControllers(m.quorum.IDs()...)
	m.waitForKstate(asOperator, m.statusCommand(), clitest.ExitOK, `Controller \d+: active`)

	m.rollBrokers(realkafka.HybridMode, m.cluster.IDs()...)
	m.waitForAlarm(`ZooKeeper login \(NoAuth\)`)
}

// useUserThatBrokersReject runs the controllers as a user who is a super user only in their own config.
func useUserThatBrokersReject(m *securedMigration, stranger map[string]string) {
	m.checkConfigFiles(stranger, clitest.ExitFound, "super.users lack User:CN=stranger")
	m.restartQuorumWith(stranger)

	m.waitForAlarm(`(?s)brokers 1, 2 and 3 do not hear.*super\.users.*server\.log`)
	m.checkStopNotApproved()
	m.dashboard.Await(migrationTimeout, "the warning", clitest.ContainsAll("Next: stop no broker"))
}

// omitKeyStoreForBrokers gives the controllers a key store only for their own listener, so that they
// can't connect to the brokers.
func omitKeyStoreForBrokers(m *securedMigration) {
	mistake := map[string]string{
		"ssl.keystore.location":                          "",
		"listener.name.controller.ssl.keystore.location": m.newKeyStore("controller"),
	}
	m.checkConfigFiles(mistake, clitest.ExitFound, "no key store for SSL")
	m.restartQuorumWith(mistake)

	// kstate gives the new controller some time before it raises the alarm.
	m.waitForKstate(asOperator, m.statusCommand(), clitest.ExitOK, `Next: wait, and stop no broker`)
	m.checkStopNotApproved()
	m.waitForAlarm(`(?s)do not hear.*key store`)

	m.correctMistakes()
}

// failOverToUserThatBrokersReject cuts the brokers off after a working controller has updated them.
// They look up to date until the metadata changes, so kstate must ask for a probe topic.
func failOverToUserThatBrokersReject(m *securedMigration, stranger map[string]string) {
	active, followers := m.waitForActiveController()
	m.configureControllers(stranger)
	m.quorum.Kill(active)
	m.restartControllers(followers...)
	m.waitForActiveController()

	refusal := m.checkStopNotApproved()
	if asked := m.createProbeTopic(refusal); !asked {
		m.t.Error("kstate did not ask for a probe topic")
	}
	m.checkStopNotApproved()
	m.waitForAlarm(`(?s)do not hear.*super\.users`)
	m.checkStopNotApproved()

	m.correctMistakes()
}

// dropTLSFromKRaftBrokerFile checks a broker's future config, in which a listener has lost its TLS.
func dropTLSFromKRaftBrokerFile(m *securedMigration) {
	kraftConf := string(clitest.MustReadFile(m.t, m.cluster.FileFor(1, realkafka.KRaftMode)))
	withoutTLS := strings.Replace(kraftConf, "=SSL:SSL", "=SSL:PLAINTEXT", 1)
	currentFile := m.cluster.FileFor(1, realkafka.HybridMode)
	futureFile := realkafka.WriteFile(m.t, m.dir, "plain.properties", withoutTLS)

	m.checkKstate(asOperator, "migrate check --properties "+currentFile+" --properties "+futureFile,
		clitest.ExitFound, "SSL is PLAINTEXT there")
}

// failOverWithoutZooKeeperLogin activates a controller that can't keep ZooKeeper up to date.
func failOverWithoutZooKeeperLogin(m *securedMigration) {
	active, followers := m.waitForActiveController()
	m.dropZooKeeperLogin()
	m.quorum.Kill(active)
	m.restartControllers(followers...)

	m.waitForAlarm(`(?s)does not advance.*ZooKeeper login \(NoAuth\)`)
	m.checkStopNotApproved()

	m.correctMistakes()
}

// checkNewZnodesAreProtected has the KRaft controller write an ACL, a SCRAM user and a topic to
// ZooKeeper. None of Kafka's znodes may be writable without a login.
func checkNewZnodesAreProtected(m *securedMigration) {
	t := m.t
	admin := kadm.NewClient(m.cluster.Client())
	acl := kadm.NewACLs().Topics("fresh").ResourcePatternType(kadm.ACLPatternLiteral).
		Allow("User:CN=app").AllowHosts().Operations(kadm.OpRead)
	if _, err := admin.CreateACLs(clitest.TimeoutContext(t), acl); err != nil {
		t.Fatal(err)
	}
	user := kadm.UpsertSCRAM{User: "app", Mechanism: kadm.ScramSha256, Iterations: 4096, Password: realtest.LoginSecret}
	if _, err := admin.AlterUserSCRAMs(clitest.TimeoutContext(t), nil, []kadm.UpsertSCRAM{user}); err != nil {
		t.Fatal(err)
	}
	m.cluster.CreateTopic("fresh", [][]int32{{1, 2, 3}}, nil)

	newZnodes := []string{"/kafka-acl/Topic/fresh", "/config/users/app", "/brokers/topics/fresh/partitions/0/state"}
	for _, path := range newZnodes {
		wait.For(t, path+" to exist", func() bool { return !errors.Is(m.tryAnonymousWrite(path), zk.ErrNoNode) })
		m.checkWriteProtected(path)
	}
	for _, root := range znode.SecureRootPaths() {
		m.checkWriteProtected(root)
	}
}

// rollBack returns to ZooKeeper mode. The operator first forgets to give kstate the ZooKeeper login.
func rollBack(m *securedMigration) {
	login := m.zooKeeperLogin
	m.zooKeeperLogin = nil
	m.checkKstate(asOperator, "migrate status", clitest.ExitOK, "only with the brokers' ZooKeeper login")
	m.quorum.Kill(m.quorum.IDs()...)
	m.checkRefused(asOperator, "migrate back --dry-run", "kstate is not authenticated")

	m.zooKeeperLogin = login
	m.checkKstate(asOperator, "migrate back --yes", clitest.ExitOK, "every partition has a leader")
	m.checkKstate(asOperator, "migrate status", clitest.ExitOK, "restart broker 1 without the migration flag")
}

// retryWithOldMetadataLogs starts the controllers after a rollback, without formatting them again.
func retryWithOldMetadataLogs(m *securedMigration) {
	m.restartQuorumWith(nil)
	m.waitForAlarm(`(?s)metadata log of an earlier migration.*format them`)
	m.quorum.Kill(m.quorum.IDs()...)
}

// checkConfigFiles runs "migrate check" on a broker's file and on a controller's file that has the given
// mistake. The running controllers are not affected.
func (m *securedMigration) checkConfigFiles(mistake map[string]string, wantCode int, wantText string) {
	m.t.Helper()
	current := m.quorum.Conf
	defer func() { m.quorum.Conf = current }()
	m.configureControllers(mistake)

	brokerFile := m.cluster.FileFor(1, realkafka.HybridMode)
	controllerFile := m.quorum.File(3001)
	command := "migrate check --properties " + brokerFile + " --properties " + controllerFile
	m.checkKstate(asOperator, command, wantCode, wantText)
}

// statusCommand returns "migrate status" with a controller's current config file.
func (m *securedMigration) statusCommand() string {
	return "migrate status --properties " + m.quorum.File(3001)
}

// waitForAlarm waits until "migrate status" reports a problem that matches wantPattern. In the meantime
// it must not advise restarting a broker.
func (m *securedMigration) waitForAlarm(wantPattern string) {
	m.t.Helper()
	const limit = 2 * time.Minute
	want := regexp.MustCompile(wantPattern)
	for start := time.Now(); time.Since(start) < limit; time.Sleep(2 * time.Second) {
		status := m.kstate(asOperator, m.statusCommand())
		if status.Code == clitest.ExitFound && want.MatchString(status.Out) {
			return
		}
		if strings.Contains(status.Out, "Next: restart broker") {
			m.t.Error("migrate status advises restarting a broker despite the mistake")
		}
	}
	m.t.Fatalf("migrate status reported no problem matching %s within %v", wantPattern, limit)
}

// checkStopNotApproved checks that kstate doesn't call it safe to stop broker 1, and returns its output.
func (m *securedMigration) checkStopNotApproved() clitest.Output {
	m.t.Helper()
	result := m.kstate(asOperator, mayStopCommand(1))
	if result.Code == clitest.ExitOK {
		m.t.Error("kstate approves stopping broker 1 despite the mistake")
	}
	return result
}

// correctMistakes restarts the controllers with the correct config, and waits until kstate lets the
// migration continue.
func (m *securedMigration) correctMistakes() {
	m.t.Helper()
	m.restartQuorumWith(nil)
	m.waitForApproval(m.statusCommand(), "Next: restart broker 1 in KRaft mode")

	// The status may have read ZooKeeper just before the new controller took over. That controller then
	// needs its own probe topic.
	m.waitForApproval(mayStopCommand(1), "")
	m.waitForDashboard(migrate.DualWrite, migrate.HybridMode)
}

// tryAnonymousWrite returns ZooKeeper's response to a write without a login. It changes nothing,
// because the version never matches, but ZooKeeper checks the ACL first.
func (m *securedMigration) tryAnonymousWrite(path string) error {
	const wrongVersion = 1 << 30
	_, err := m.cluster.Conn.Set(m.cluster.Chroot+path, nil, wrongVersion)
	return err
}

// checkWriteProtected checks that a client without a login can't write to a znode, or to any descendant
// that it can see.
func (m *securedMigration) checkWriteProtected(path string) {
	m.t.Helper()
	if err := m.tryAnonymousWrite(path); !errors.Is(err, zk.ErrNoAuth) && !errors.Is(err, zk.ErrNoNode) {
		m.t.Errorf("anonymous write to %s: got %v, want %v", path, err, zk.ErrNoAuth)
	}
	children, _, _ := m.cluster.Conn.Children(m.cluster.Chroot + path) // reading may be denied too
	for _, child := range children {
		m.checkWriteProtected(path + "/" + child)
	}
}
