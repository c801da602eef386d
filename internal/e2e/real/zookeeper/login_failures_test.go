//go:build real

package zookeeper_test

import (
	"os"
	"regexp"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/model/znode"
)

// These tests check that kstate explains why a real ZooKeeper rejects a login. A login is the body of
// the Client section of a JAAS file. A KDC is a Kerberos server that the test runs.

// Up to 3.5, ZooKeeper rejects a login by closing the connection, and later with an error code.
func TestRealDigestLoginFailuresAreExplained(t *testing.T) {
	realkafka.ForEachZooKeeper(t, func(t *testing.T, _ string, jars *realkafka.Jars) {
		c := startWithDigestLogins(t, jars, "-Dfile.encoding=UTF-8", "-Dzookeeper.fips-mode=false")

		nonASCII := clitest.PasswordLogin(clitest.DigestModule, "ann", "päss")
		c.checkWorks("non-ASCII password", nonASCII)

		wrongPassword := clitest.PasswordLogin(clitest.DigestModule, "kafka", realtest.LoginSecret+"x")
		c.checkFails(wrongPassword, "as kafka with DIGEST-MD5", "the password is wrong")

		// A valid Kerberos login is the wrong mechanism for this server.
		kdc := realkafka.StartKDC(t)
		kdc.AddPrincipal("zookeeper/localhost")
		t.Setenv("KRB5_CONFIG", kdc.Config)
		kerberos := realtest.KeytabLogin("ann", kdc.AddPrincipal("ann"))
		c.checkFails(kerberos, "the server wants DIGEST-MD5")
	})
}

// ZooKeeper 3.10 is in FIPS mode by default, in which it refuses DIGEST-MD5 even with the right password.
func TestRealDigestLoginInFIPSModeIsExplained(t *testing.T) {
	c := startWithDigestLogins(t, realkafka.Require(t, realkafka.Versions[0]).WithZooKeeper("3.10.0"))

	login := clitest.PasswordLogin(clitest.DigestModule, "kafka", realtest.LoginSecret)
	c.checkFails(login, "zookeeper.fips-mode=false")
}

func startWithDigestLogins(t *testing.T, jars *realkafka.Jars, javaOptions ...string) loginChecker {
	setup := realtest.NewSecuredSetup(t, jars.Version)
	setup.Jars = jars
	setup.Digest()
	setup.ZooKeeperOptions = append(setup.ZooKeeperOptions, javaOptions...)
	return loginChecker{SecuredSetup: setup, zooKeeper: startZooKeeperWithTopic(t, setup).Connect}
}

func TestRealKerberosLoginFailuresAreExplained(t *testing.T) {
	setup := realtest.NewSecuredSetup(t, realkafka.Versions[0])
	setup.Kerberos()
	ticketCache := setup.UseTicketCache() // points the environment at a cache that is still empty
	cluster := startZooKeeperWithTopic(t, setup)
	c := loginChecker{SecuredSetup: setup, zooKeeper: cluster.Connect}

	brokerLogin := realtest.KeytabLogin("kafka/localhost", setup.Keytab)
	byIPAddress := loginChecker{SecuredSetup: setup, zooKeeper: cluster.ZooKeepers[0].Addr + "/kafka"}
	byIPAddress.checkWorks("server given by IP address", brokerLogin)
	c.checkWorks("empty ticket cache and a keytab", brokerLogin+" useTicketCache=true")

	// A password is the wrong mechanism for this server.
	digestLogin := clitest.PasswordLogin(clitest.DigestModule, "kafka", realtest.LoginSecret)
	c.checkFails(digestLogin, "If it wants Kerberos")

	annsKeytab := setup.KDC.AddPrincipal("ann")
	testOutdatedKeytab(c, annsKeytab)
	testExpiredTicket(c, annsKeytab, ticketCache)
	testListenerWithoutKeys(c)
	testWrongService(c)
}

// testOutdatedKeytab changes ann's password to realtest.LoginSecret. That invalidates her keytab, until
// the new key is added to it.
func testOutdatedKeytab(c loginChecker, keytab string) {
	login := realtest.KeytabLogin("ann", keytab)

	changePassword(c.KDC, "ann", realtest.LoginSecret)
	c.checkFails(login, "as ann@KSTATE.TEST with the keytab "+keytab, "the keytab is out of date")

	addCurrentKey(c.KDC, "ann", keytab)
	c.checkWorks("keytab with an old and a new key", login)
}

// testExpiredTicket runs the kinit command that kstate prints for an expired ticket, which must fix it.
func testExpiredTicket(c loginChecker, keytab, ticketCache string) {
	login := clitest.KerberosModule + " useTicketCache=true"
	getOneSecondTicket(c.KDC, "ann", keytab, ticketCache)
	time.Sleep(2 * time.Second)

	message := c.checkFails(login, "as ann@KSTATE.TEST with the ticket cache", "the ticket expired")
	match := regexp.MustCompile(`Run: (kinit .*)`).FindStringSubmatch(message)
	if match == nil {
		c.T.Fatalf("the error suggests no kinit command: %s", message)
	}

	kinit := match[1] // asks for the password
	c.KDC.Run("sh", "-c", "echo "+realtest.LoginSecret+" | "+kinit)
	c.checkWorks("after the suggested kinit", login)
}

// testListenerWithoutKeys has kstate control refuse a listener on a host for which it has no keys.
func testListenerWithoutKeys(c loginChecker) {
	result := clitest.Kstate(c.T, "control", "--headless", "--zookeeper", c.zooKeeper, "--jaas", c.BrokerJAAS,
		"--listener", "SASL_PLAINTEXT://other:0", "--override", "security.inter.broker.protocol=SASL_PLAINTEXT")
	result.Check(c.T, clitest.ExitUsage, anyOutput, "kstate has the keys of kafka/localhost@KSTATE.TEST")
}

// testWrongService sets Java properties that make kstate request a ticket for the wrong service.
func testWrongService(c loginChecker) {
	tests := []struct{ property, wantError string }{
		{"zookeeper.sasl.client.username=other", "does not know the service other/localhost@KSTATE.TEST"},
		{"zookeeper.server.principal=kafka/localhost", "the ticket is for kafka/localhost@KSTATE.TEST"},
	}
	for _, tt := range tests {
		result := c.listTopicsWithKafkaOpts("-D"+tt.property, "--jaas", c.BrokerJAAS)
		result.Check(c.T, clitest.ExitUnknown, anyOutput, tt.wantError)
	}
}

// anyOutput is the expectation for a stream that Output.Check should ignore.
const anyOutput = ""

const existingTopic = "there"

// startZooKeeperWithTopic starts a ZooKeeper without brokers, and creates just enough world-readable
// znodes for "kstate topics list" to print existingTopic.
func startZooKeeperWithTopic(t *testing.T, setup *realtest.SecuredSetup) *realkafka.SecuredCluster {
	c := realkafka.StartSecured(t, setup.Jars, setup.Security)
	conn := realkafka.Dial(t, c.ZooKeepers[0].Addr)

	topicData := []byte(`{"version":1,"partitions":{"0":[1]}}`) // ignored in the parent znodes
	paths := []string{"", znode.BrokersPath, znode.BrokerIDsPath, znode.TopicsPath, znode.TopicPath(existingTopic)}
	for _, path := range paths {
		if _, err := conn.Create("/kafka"+path, topicData, zk.FlagPersistent, zk.WorldACL(zk.PermAll)); err != nil {
			t.Fatal(err)
		}
	}
	return c
}

// A loginChecker tries logins on one ZooKeeper, with "kstate topics list".
type loginChecker struct {
	*realtest.SecuredSetup
	zooKeeper string // its address and chroot
}

// checkWorks checks that a login succeeds without a warning.
func (c loginChecker) checkWorks(name, login string) {
	c.T.Helper()
	result := c.listTopics("--jaas", c.JAAS("works.jaas", "Client", login))
	if result.Code != clitest.ExitOK || result.Err != "" {
		c.T.Errorf("%s: got exit code %d and stderr %q, want 0 and no stderr", name, result.Code, result.Err)
	}
}

// checkFails tries a bad login in two ways. With --jaas, its failure is an error. From KAFKA_OPTS, it is
// only a warning, and the command continues without a login. Both messages must contain wantTexts and
// name the JAAS file. checkFails returns the error message.
func (c loginChecker) checkFails(login string, wantTexts ...string) string {
	c.T.Helper()
	jaasFile := c.JAAS("tried.jaas", "Client", login)
	fromFlag := c.listTopics("--jaas", jaasFile)
	fromEnv := c.listTopicsWithKafkaOpts(clitest.JaasOption + jaasFile)

	for _, want := range append(wantTexts, "section Client of "+jaasFile) {
		fromFlag.Check(c.T, clitest.ExitUnknown, anyOutput, want)
		fromEnv.Check(c.T, clitest.ExitOK, existingTopic, want)
	}
	checkNoPassword(c.T, "an error message", fromFlag.Err+fromEnv.Err)
	return fromFlag.Err
}

func (c loginChecker) listTopics(flags ...string) clitest.Output {
	c.T.Helper()
	return clitest.Kstate(c.T, append([]string{"topics", "list", "--zookeeper", c.zooKeeper}, flags...)...)
}

// listTopicsWithKafkaOpts sets KAFKA_OPTS for this one command.
func (c loginChecker) listTopicsWithKafkaOpts(javaOptions string, flags ...string) clitest.Output {
	c.T.Helper()
	previous := os.Getenv("KAFKA_OPTS")
	c.T.Setenv("KAFKA_OPTS", javaOptions)
	defer c.T.Setenv("KAFKA_OPTS", previous)
	return c.listTopics(flags...)
}
