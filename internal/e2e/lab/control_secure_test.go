package lab_test

import (
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"kstate/internal/kafka/security"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/testcert"
	"kstate/internal/zk/server"
	"kstate/model/znode"
)

// Clients log in to a SASL_SSL listener of "kstate control" with SCRAM credentials from ZooKeeper. Every
// valid password here contains "hush", which kstate must not print.
func TestControlOverSaslSsl(t *testing.T) {
	t.Parallel()
	const topic = "over-tls"
	const oldPassword, newPassword = "hush", "hush hush"

	c := startSecureControl(t)
	checkOnlyOpenListenerGetsWarning(t, c)
	createScramUser(t, c.store, "ann", oldPassword)
	startOneBroker(t, c.zooKeeperAddr)

	// A third-party client creates a topic and changes its own password.
	ann := c.logInAsAnn(t, oldPassword)
	const partitions, replicas = 2, 2
	createTopicWithRetries(t, ann, topic, partitions)
	waitForOnline(t, c.zooKeeperAddr, partitions, replicas)
	changeAnnsPassword(t, ann, newPassword)

	tryThirdPartyLogins(t, c, newPassword)
	tryKstateLogins(t, c, topic, oldPassword, newPassword)

	checkOmits(t, "the controller's output", c.control.Errs.String()+c.control.Out.String(), "hush")
}

// A secureControl is a "kstate control" with two listeners: PLAINTEXT, and OUT, which uses SASL_SSL.
type secureControl struct {
	control       *clitest.BackgroundCommand
	secureAddr    string              // the address of OUT
	ca            *testcert.Authority // has issued the certificate of OUT
	zooKeeperAddr string
	store         *server.Store // ZooKeeper's data
}

func startSecureControl(t *testing.T) secureControl {
	zooKeeper := clitest.StartEmptyZooKeeper(t)
	ca := testcert.NewAuthority(t)
	cert, key := ca.Issue(t, pkix.Name{CommonName: "controller"}, "localhost")
	properties := writeProperties(t,
		"listener.security.protocol.map=PLAINTEXT:PLAINTEXT,OUT:SASL_SSL",
		"ssl.keystore.type=PEM",
		"ssl.keystore.location="+clitest.PEMFile(t, cert+key),
		"ssl.keystore.password=hush",
		"listener.name.out.sasl.enabled.mechanisms=SCRAM-SHA-512,PLAIN",
		// bob never logs in. His password is one more secret that must not be printed.
		`listener.name.out.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required user_bob="hush";`,
	)

	control := startControl(t, zooKeeper.Addr(), "--listener", "OUT://localhost:0", "--properties", properties)
	secureAddr := control.AwaitStderr(`OUT://(\S+)`)[1] // the first submatch
	control.AwaitStderr(`is the controller`)
	return secureControl{
		control:       control,
		secureAddr:    secureAddr,
		ca:            ca,
		zooKeeperAddr: zooKeeper.Addr(),
		store:         zooKeeper.Store(),
	}
}

func (c secureControl) logInAsAnn(t *testing.T, password string) *kadm.Client {
	mechanism := scram.Auth{User: "ann", Pass: password}.AsSha512Mechanism()
	return kadm.NewClient(newKafkaClient(t, c.secureAddr, kgo.DialTLSConfig(c.ca.Trust()), kgo.SASL(mechanism)))
}

func checkOnlyOpenListenerGetsWarning(t *testing.T, c secureControl) {
	c.control.AwaitStderr(`anyone who can connect to listener PLAINTEXT can create, change and delete topics`)
	checkOmits(t, "stderr", c.control.Errs.String(), "anyone who can connect to listener OUT")
}

func changeAnnsPassword(t *testing.T, ann *kadm.Client, password string) {
	upsert := kadm.UpsertSCRAM{User: "ann", Mechanism: kadm.ScramSha512, Iterations: 8192, Password: password}
	altered, err := ann.AlterUserSCRAMs(clitest.TimeoutContext(t), nil, []kadm.UpsertSCRAM{upsert})
	if err := errors.Join(err, altered["ann"].Err); err != nil {
		t.Errorf("changing the password: %v", err)
	}
}

// tryThirdPartyLogins logs in with ann's password, and with a wrong one.
func tryThirdPartyLogins(t *testing.T, c secureControl, password string) {
	_, err := c.logInAsAnn(t, password).Metadata(clitest.TimeoutContext(t))
	if err != nil {
		t.Errorf("logging in with the new password: %v", err)
	}

	_, err = c.logInAsAnn(t, "wrong").Metadata(clitest.TimeoutContext(t))
	checkErrorIs(t, "logging in with a wrong password", err, kerr.SaslAuthenticationFailed)
	c.control.AwaitStderr(`connection of \S+: authentication with SCRAM-SHA-512 failed`)
}

// tryKstateLogins has kstate reassign a partition of topic, with good and bad --command-config files.
func tryKstateLogins(t *testing.T, c secureControl, topic, oldPassword, newPassword string) {
	op := newOperator(t, c.zooKeeperAddr)
	reassignWith := func(settings ...string) clitest.Output {
		t.Helper()
		// The brokers have no such listener and can't be queried, so --yes would not go ahead.
		out := op.runAndType("reassign --topic "+topic+" --partition 0 --replicas 1 --timeout 20000"+
			" --bootstrap-server "+c.secureAddr+" --command-config "+writeProperties(t, settings...), "y")
		checkOmits(t, "the command's output", out.Out+out.Err, "hush")
		return out
	}
	const saslSsl = "security.protocol=SASL_SSL\nsasl.mechanism=SCRAM-SHA-512\nssl.truststore.type=PEM"
	truststore := "ssl.truststore.location=" + clitest.PEMFile(t, c.ca.PEM)

	withNewPassword := reassignWith(saslSsl, truststore, annsJAASConfig(newPassword))
	checkStdout(t, withNewPassword, clitest.ExitOK, "1 of 1 partition moved")

	withOldPassword := reassignWith(saslSsl, truststore, annsJAASConfig(oldPassword))
	checkStderr(t, withOldPassword, clitest.ExitUnknown, "SASL")

	withoutLogin := reassignWith(saslSsl, truststore)
	checkStderr(t, withoutLogin, clitest.ExitError, "sasl.jaas.config: it is missing")

	withUnsupportedStore := reassignWith("security.protocol=SSL", truststore, "ssl.truststore.type=BCFKS")
	checkStderr(t, withUnsupportedStore, clitest.ExitError, "Convert the store")
}

func annsJAASConfig(password string) string {
	const module = "org.apache.kafka.common.security.scram.ScramLoginModule"
	return fmt.Sprintf(`sasl.jaas.config=%s required username="ann" password=%q;`, module, password)
}

// writeProperties writes a properties file with the given lines, and returns its path.
func writeProperties(t *testing.T, lines ...string) string {
	t.Helper()
	return writeTempFile(t, "kafka.properties", strings.Join(lines, "\n"))
}

func createScramUser(t *testing.T, store *server.Store, user, password string) {
	t.Helper()
	salt := []byte("salt of " + user)
	credential, err := security.DeriveScram(security.ScramSHA512, password, salt, security.MinScramIterations)
	if err != nil {
		t.Fatal(err)
	}
	config := znode.EncodeConfig(map[string]string{string(security.ScramSHA512): credential.Encode()})
	mustCreateZnode(t, store, znode.ConfigEntityPath(znode.ConfigTypeUsers, user), config)
}
