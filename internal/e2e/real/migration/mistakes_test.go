//go:build real

package migration_test

import (
	"crypto/tls"
	"crypto/x509/pkix"
	"errors"
	"maps"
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
	"kstate/internal/testkit/testcert"
	"kstate/internal/testkit/wait"
	"kstate/model"
)

// An operator migrates a cluster with mutual TLS and a ZooKeeper login, and makes one mistake after the other in the
// controllers' file.
func TestRealMigrationWithMistakes(t *testing.T) {
	m := startSecuredMigration(t)
	const operator = realkafka.Operator
	m.mistakes = regexp.MustCompile(`lacks the ClusterAction ACL`)
	m.checks(nil, clitest.ExitOK, "The migration goes through")
	m.checks(map[string]string{"zookeeper.set.acl": "false"}, clitest.ExitFound, "lacks zookeeper.set.acl")

	// A new cluster id.
	m.q.FormatAs("MkU3OEVBNTcwNTJENDM2Qk")
	m.restartControllers(nil)
	m.alarm(`(?s)another cluster id.*Next: check whether.*format them`)
	m.q.Kill(m.q.IDs()...)
	m.q.Format()
	m.run(operator, "migrate back --clean --yes").Check(t, clitest.ExitOK, "", "")

	// No leader.
	noSuperUser := map[string]string{"ssl.keystore.location": m.keyStore("stranger")}
	m.checks(noSuperUser, clitest.ExitFound, "would never begin")
	m.restartControllers(noSuperUser)
	m.alarm(`(?s)none is active.*super\.users`)
	anonymous := map[string]string{"ssl.client.auth": "none"}
	m.checks(anonymous, clitest.ExitFound, "Set ssl.client.auth=required")
	m.restartControllers(anonymous)
	m.alarm(`(?s)none is active.*ssl\.client\.auth`)

	// No ZooKeeper login from the start.
	m.withoutZooKeeperLogin(m.q.IDs()...)
	m.await(operator, m.statusLine(), clitest.ExitOK, `Controller \d+: active`)
	m.roll(realkafka.HybridMode, m.c.IDs()...)
	m.alarm(`ZooKeeper login \(NoAuth\)`)

	// The brokers refuse the controllers' user.
	stranger := map[string]string{"ssl.keystore.location": m.keyStore("stranger"), "super.users": superUsers + ";User:CN=stranger"}
	m.checks(stranger, clitest.ExitFound, "super.users lack User:CN=stranger")
	m.restartControllers(stranger)
	m.alarm(`(?s)brokers 1, 2, 3 do not hear.*super\.users.*server\.log`)
	m.allowsNoStop()
	m.p.Await(migrationTimeout, "the danger", clitest.Holding("Next: stop no broker"))

	// The controllers can't connect to the brokers.
	oneKeyStore := map[string]string{"ssl.keystore.location": "", "listener.name.controller.ssl.keystore.location": m.keyStore("controller")}
	m.checks(oneKeyStore, clitest.ExitFound, "no key store for SSL")
	m.restartControllers(oneKeyStore)
	m.await(operator, m.statusLine(), clitest.ExitOK, `Next: wait, and stop no broker`)
	m.allowsNoStop()
	m.alarm(`(?s)do not hear.*key store`)
	m.mend()

	// The brokers refuse the user, after they have heard from another controller. Until something changes, they are up to date.
	before, followers := m.active()
	m.configure(stranger)
	m.failOverTo(before, followers)
	m.active()
	if !m.prove(m.allowsNoStop()) {
		t.Error("no proof is asked for")
	}
	m.allowsNoStop()
	m.alarm(`(?s)do not hear.*super\.users`)
	m.allowsNoStop()
	m.mend()

	// A broker's file for KRaft mode loses the TLS of a listener.
	plain := strings.Replace(string(clitest.Contents(t, m.c.FileFor(1, realkafka.KRaftMode))), "=SSL:SSL", "=SSL:PLAINTEXT", 1)
	files := " --properties " + m.c.FileFor(1, realkafka.HybridMode) + " --properties " + realkafka.WriteFile(t, m.dir, "plain.properties", plain)
	m.run(operator, "migrate check"+files).Check(t, clitest.ExitFound, "SSL is PLAINTEXT there", "")

	// A controller without the ZooKeeper login becomes active.
	before, followers = m.active()
	m.q.Jars = m.jars
	m.configure(map[string]string{"zookeeper.set.acl": "false"})
	m.failOverTo(before, followers)
	m.alarm(`(?s)does not advance.*ZooKeeper login \(NoAuth\)`)
	m.allowsNoStop()
	m.mend()

	m.createSecrets()
	m.rollBack()
	m.restartControllers(nil) // with their old logs
	m.alarm(`(?s)metadata log of an earlier migration.*format them again`)
	m.q.Kill(m.q.IDs()...)
	m.readBack()
}

const superUsers = "User:CN=broker;User:CN=controller;User:CN=ops"

// securedMigration has a certificate for each kind of node.
type securedMigration struct {
	*baseMigration
	jars, withLogin *realkafka.Jars // of the JVMs, without and with the ZooKeeper login
	authority       *testcert.Authority
	dir             string
	controllerConf  map[string]string // the correct one
}

func startSecuredMigration(t *testing.T) *securedMigration {
	s := realtest.NewSecuredSetup(t, "3.9.2")
	m := &securedMigration{baseMigration: &baseMigration{t: t}, jars: s.Jars, authority: testcert.NewAuthority(t), dir: s.Dir}
	serverJAAS := s.JAAS("zookeeper.jaas", "Server", clitest.DigestModule+` user_kafka="`+realtest.LoginSecret+`"`)
	clientJAAS := s.JAAS("kafka.jaas", "Client", clitest.ByPassword(clitest.DigestModule, "kafka", realtest.LoginSecret))
	m.withLogin, m.zooKeeperLogin = s.Jars.With(clitest.JaasOption+clientJAAS), []string{"--jaas", clientJAAS}
	server := realkafka.StartZooKeeper(t, s.Jars.With(clitest.JaasOption+serverJAAS), map[string]string{"authProvider.1": clitest.SaslProvider})

	stores := map[string]string{"ssl.keystore.type": "PEM", "ssl.truststore.type": "PEM",
		"ssl.truststore.location": realkafka.WriteFile(t, s.Dir, "ca.pem", m.authority.PEM)}
	common := merged(stores, map[string]string{"ssl.client.auth": "required", "super.users": superUsers, "zookeeper.set.acl": "true", "inter.broker.listener.name": "SSL"})
	m.controllerConf = merged(common, map[string]string{"ssl.keystore.location": m.keyStore("controller"),
		"authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer"})
	cert, key := m.authority.Issue(t, pkix.Name{CommonName: "ops"}, "localhost")
	pair, err := tls.X509KeyPair([]byte(cert), []byte(key))
	if err != nil {
		t.Fatal(err)
	}
	clientTLS := m.authority.Trust()
	clientTLS.Certificates = []tls.Certificate{pair}
	m.c = realkafka.StartCluster(t, m.withLogin, realkafka.Options{ZooKeeper: server.Addr, ClientTLS: clientTLS, BrokerConf: merged(common, map[string]string{
		"ssl.keystore.location": m.keyStore("broker"), "authorizer.class.name": "kafka.security.authorizer.AclAuthorizer",
		"min.insync.replicas": "2", "replica.lag.time.max.ms": "15000", "zookeeper.session.timeout.ms": "18000"})})

	login := realkafka.WriteProperties(t, s.Dir, "ops.properties", merged(stores, map[string]string{"security.protocol": "SSL", "ssl.keystore.location": m.keyStore("ops")}))
	m.logins = map[realkafka.User]string{realkafka.Operator: login, realkafka.BrokerUser: login}
	m.q = m.c.PlanQuorum()
	m.configure(nil)
	m.p = clitest.OpenPane(t, 80, 24, append([]string{"observe"}, m.flags(realkafka.Operator)...)...)
	m.c.CreateTopic("orders", [][]int32{{1, 2, 3}, {2, 3, 1}, {3, 1, 2}}, nil)
	m.produce()
	return m
}

// merged leaves out the settings that changes makes empty.
func merged(settings, changes map[string]string) map[string]string {
	out := maps.Clone(settings)
	maps.Copy(out, changes)
	maps.DeleteFunc(out, func(_, value string) bool { return value == "" })
	return out
}

func (m *securedMigration) keyStore(user string) string {
	cert, key := m.authority.Issue(m.t, pkix.Name{CommonName: user}, "localhost")
	return realkafka.WriteFile(m.t, m.t.TempDir(), user+".pem", key+cert)
}

func (m *securedMigration) configure(mistake map[string]string) {
	m.q.Conf = merged(m.controllerConf, mistake)
}

// checks holds what migrate check says of the files, with a mistake in that of the controllers.
func (m *securedMigration) checks(mistake map[string]string, code int, text string) {
	m.t.Helper()
	defer func(conf map[string]string) { m.q.Conf = conf }(m.q.Conf)
	m.configure(mistake)
	files := " --properties " + m.c.FileFor(1, realkafka.HybridMode) + " --properties " + m.q.File(3001)
	m.run(realkafka.Operator, "migrate check"+files).Check(m.t, code, text, "")
}

func (m *securedMigration) statusLine() string {
	return "migrate status --properties " + m.q.File(3001)
}

func (m *securedMigration) restart(ids ...int32) {
	for _, id := range ids {
		if m.q.Runs(id) {
			m.q.Kill(id)
		}
	}
	m.q.Start(true, ids...)
}

func (m *securedMigration) restartControllers(mistake map[string]string) {
	m.q.Jars = m.withLogin
	m.configure(mistake)
	m.restart(m.q.IDs()...)
}

// withoutZooKeeperLogin also drops zookeeper.set.acl, with which a controller would not start.
func (m *securedMigration) withoutZooKeeperLogin(ids ...int32) {
	m.q.Jars = m.jars
	m.configure(map[string]string{"zookeeper.set.acl": "false"})
	m.restart(ids...)
}

// failOverTo kills the active controller, and restarts the others with the present settings.
func (m *securedMigration) failOverTo(active int32, followers []int32) {
	m.q.Kill(active)
	m.restart(followers...)
}

// alarm holds that the status exits with 2 within two minutes, and that nothing advises a restart meanwhile.
func (m *securedMigration) alarm(pattern string) {
	m.t.Helper()
	for began := time.Now(); time.Since(began) < 2*time.Minute; time.Sleep(2 * time.Second) {
		o := m.run(realkafka.Operator, m.statusLine())
		if o.Code == clitest.ExitFound && regexp.MustCompile(pattern).MatchString(o.Out) {
			return
		}
		if strings.Contains(o.Out, "Next: restart broker") {
			m.t.Error("a restart is advised")
		}
	}
	m.t.Fatalf("the status did not exit with 2 and say %s", pattern)
}

func (m *securedMigration) allowsNoStop() clitest.Output {
	m.t.Helper()
	o := m.run(realkafka.Operator, "check --override min.insync.replicas=2 --if-down 1")
	if o.Code == clitest.ExitOK {
		m.t.Error("broker 1 may be stopped")
	}
	return o
}

// mend gives the controllers the correct file, after which nothing may raise an alarm.
func (m *securedMigration) mend() {
	m.t.Helper()
	m.restartControllers(nil)
	m.awaitWithProof(m.statusLine(), "Next: restart broker 1 in KRaft mode")
	// The status may have read ZooKeeper just before the new controller took over, which needs a proof of its own.
	m.awaitWithProof("check --override min.insync.replicas=2 --if-down 1", "")
	m.shows(migrate.DualWrite, migrate.HybridMode)
}

// createSecrets has the KRaft controller create znodes, none of which may be open to everybody.
func (m *securedMigration) createSecrets() {
	m.t.Helper()
	admin := kadm.NewClient(m.c.Client())
	_, aclErr := admin.CreateACLs(clitest.Soon(m.t), kadm.NewACLs().Allow("User:CN=app").AllowHosts().Topics("fresh").
		Operations(kadm.OpRead).ResourcePatternType(kadm.ACLPatternLiteral))
	_, userErr := admin.AlterUserSCRAMs(clitest.Soon(m.t), nil, []kadm.UpsertSCRAM{{User: "app", Mechanism: kadm.ScramSha256, Iterations: 4096, Password: realtest.LoginSecret}})
	if err := errors.Join(aclErr, userErr); err != nil {
		m.t.Fatal(err)
	}
	m.c.CreateTopic("fresh", [][]int32{{1, 2, 3}}, nil)
	for _, path := range []string{"/kafka-acl/Topic/fresh", "/config/users/app", "/brokers/topics/fresh/partitions/0/state"} {
		wait.For(m.t, path+" is there", func() bool { return !errors.Is(m.tryToWrite(path), zk.ErrNoNode) })
		m.isProtected(path)
	}
	for _, root := range model.SecureRootPaths() {
		m.isProtected(root)
	}
}

// tryToWrite changes nothing, because the version never fits. ZooKeeper checks the ACL first.
func (m *securedMigration) tryToWrite(path string) error {
	_, err := m.c.Conn.Set(m.c.Chroot+path, nil, 1<<30)
	return err
}

// isProtected holds that a client without a login may write neither a znode nor any that it can see below it.
func (m *securedMigration) isProtected(path string) {
	m.t.Helper()
	if err := m.tryToWrite(path); !errors.Is(err, zk.ErrNoAuth) && !errors.Is(err, zk.ErrNoNode) {
		m.t.Errorf("anybody may write %s: %v", path, err)
	}
	children, _, _ := m.c.Conn.Children(m.c.Chroot + path) // it may be closed to readers, too
	for _, child := range children {
		m.isProtected(path + "/" + child)
	}
}

// rollBack is first tried without the ZooKeeper login.
func (m *securedMigration) rollBack() {
	m.t.Helper()
	login := m.zooKeeperLogin
	m.zooKeeperLogin = nil
	m.run(realkafka.Operator, "migrate status").Check(m.t, clitest.ExitOK, "only with the brokers' ZooKeeper login", "")
	m.q.Kill(m.q.IDs()...)
	m.run(realkafka.Operator, "migrate back --dry-run").Check(m.t, clitest.ExitError, "", "kstate is not authenticated")
	m.zooKeeperLogin = login
	m.run(realkafka.Operator, "migrate back --yes").Check(m.t, clitest.ExitOK, "every partition has a leader", "")
	m.run(realkafka.Operator, "migrate status").Check(m.t, clitest.ExitOK, "Next: restart broker 1 without the migration flag", "")
}
