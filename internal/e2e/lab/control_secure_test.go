package lab_test

import (
	"crypto/x509/pkix"
	"errors"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"kstate/internal/kafka/security"
	"kstate/internal/lab/broker"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/testcert"
	"kstate/internal/testkit/wait"
	"kstate/internal/zk/server"
	"kstate/model"
)

// These tests cover authentication and authorization on the listeners of "kstate control".
// control.AwaitStderr waits for a line on its standard error, and returns the pattern's submatches.

// Clients log in to a SASL_SSL listener with SCRAM credentials from ZooKeeper. Every valid password
// here contains "hush", which kstate must not print.
func TestControlOverSaslSsl(t *testing.T) {
	t.Parallel()
	zooKeeper := clitest.StartEmptyZooKeeper(t)
	ca := testcert.NewAuthority(t)
	cert, key := ca.Issue(t, pkix.Name{CommonName: "controller"}, "localhost")
	properties := writeTempFile(t, "server.properties", `listener.security.protocol.map=PLAINTEXT:PLAINTEXT,OUT:SASL_SSL
ssl.keystore.type=PEM
ssl.keystore.location=`+clitest.PEMFile(t, cert+key)+`
ssl.keystore.password=hush
listener.name.out.sasl.enabled.mechanisms=SCRAM-SHA-512,PLAIN
listener.name.out.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required user_bob="hush";
`)

	// Of the two listeners, only the unauthenticated one gets a warning.
	control := startControl(t, zooKeeper.Addr(), "--listener", "OUT://localhost:0", "--properties", properties)
	secureAddr := control.AwaitStderr(`OUT://(\S+)`)[1]
	control.AwaitStderr(`anyone who can connect to listener PLAINTEXT can create, change and delete topics`)
	control.AwaitStderr(`is the controller`)
	checkOmits(t, "stderr", control.Errs.String(), "anyone who can connect to listener OUT")

	createScramUser(t, zooKeeper.Store(), "ann", "hush")
	startBrokers(t, newBrokers(t, zooKeeper.Addr(), "", 1, broker.Settings{}))
	waitForBrokerCount(t, zooKeeper.Addr(), 1)
	logInAsAnn := func(password string) *kadm.Client {
		mechanism := scram.Auth{User: "ann", Pass: password}.AsSha512Mechanism()
		return kadm.NewClient(newKafkaClient(t, secureAddr, kgo.DialTLSConfig(ca.Trust()), kgo.SASL(mechanism)))
	}

	// A third-party client creates a topic and changes its own password.
	ann := logInAsAnn("hush")
	waitForTopicCreation(t, ann, "over-tls", 2)
	waitForOnline(t, zooKeeper.Addr(), 2, 2)
	newPassword := kadm.UpsertSCRAM{User: "ann", Mechanism: kadm.ScramSha512, Iterations: 8192, Password: "hush hush"}
	altered, err := ann.AlterUserSCRAMs(clitest.TimeoutContext(t), nil, []kadm.UpsertSCRAM{newPassword})
	if err := errors.Join(err, altered["ann"].Err); err != nil {
		t.Errorf("changing the password: %v", err)
	}

	// The new password works, and a wrong one doesn't.
	if _, err := logInAsAnn("hush hush").Metadata(clitest.TimeoutContext(t)); err != nil {
		t.Errorf("logging in with the new password: %v", err)
	}
	_, err = logInAsAnn("wrong").Metadata(clitest.TimeoutContext(t))
	checkErrorIs(t, "logging in with a wrong password", err, kerr.SaslAuthenticationFailed)
	control.AwaitStderr(`connection of \S+: authentication with SCRAM-SHA-512 failed`)

	checkCommandsOverSaslSsl(t, newOperator(t, zooKeeper.Addr()), secureAddr, clitest.PEMFile(t, ca.PEM))
	checkOmits(t, "the controller's output", control.Errs.String()+control.Out.String(), "hush")
}

// checkCommandsOverSaslSsl uses kstate as the client, with good and bad --command-config files.
func checkCommandsOverSaslSsl(t *testing.T, op operator, secureAddr, caFile string) {
	reassignWith := func(settings ...string) clitest.Output {
		t.Helper()
		configFile := writeTempFile(t, "client.properties", strings.Join(settings, "\n"))
		out := op.run("reassign --topic over-tls --partition 0 --replicas 1 --yes --timeout 20000" +
			" --bootstrap-server " + secureAddr + " --command-config " + configFile)
		checkOmits(t, "the command's output", out.Out+out.Err, "hush")
		return out
	}
	saslSsl := `security.protocol=SASL_SSL
sasl.mechanism=SCRAM-SHA-512
ssl.truststore.type=PEM
ssl.truststore.location=` + caFile
	const jaas = `sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="ann" `

	currentPassword := reassignWith(saslSsl, jaas+`password="hush hush";`)
	checkStdout(t, currentPassword, clitest.ExitOK, "1 of 1 partition moved")

	oldPassword := reassignWith(saslSsl, jaas+`password="hush";`)
	checkStderr(t, oldPassword, clitest.ExitUnknown, "SASL")

	noLogin := reassignWith(saslSsl)
	checkStderr(t, noLogin, clitest.ExitError, "sasl.jaas.config: it is missing")

	unsupportedStore := reassignWith("security.protocol=SSL", "ssl.truststore.location="+caFile, "ssl.truststore.type=BCFKS")
	checkStderr(t, unsupportedStore, clitest.ExitError, "Convert the store")
}

func TestControlAuthorizesWithRuleFile(t *testing.T) {
	t.Parallel()
	rules := writeTempFile(t, "rules", `--allow-principal User:ANONYMOUS --operation Create --cluster
--allow-principal User:ANONYMOUS --operation Describe --topic *
`)
	zooKeeper := clitest.StartEmptyZooKeeper(t)
	controllerAddr := startAuthorizingControl(t, zooKeeper.Addr(), "--authorization", rules)
	startBrokers(t, newBrokers(t, zooKeeper.Addr(), "", 1, broker.Settings{}))
	waitForBrokerCount(t, zooKeeper.Addr(), 1)

	admin := kadm.NewClient(newKafkaClient(t, controllerAddr))
	checkMayOnlyCreateTopics(t, admin, zooKeeper.Store())
}

func TestControlAuthorizesWithACLsInZooKeeper(t *testing.T) {
	t.Parallel()
	zooKeeper := clitest.StartEmptyZooKeeper(t)
	controllerAddr := startAuthorizingControl(t, zooKeeper.Addr(),
		"--override", "authorizer.class.name=kafka.security.authorizer.AclAuthorizer",
		"--override", "super.users=User:root;User:admin")
	put := func(path, data string) {
		t.Helper()
		mustCreateZnodeWithParents(t, zooKeeper.Store(), path, []byte(data))
	}
	put("/kafka-acl/Cluster/kafka-cluster", `{"version":1,"acls":[`+
		`{"principal":"User:ANONYMOUS","permissionType":"Allow","operation":"Create","host":"*"},`+
		`{"principal":"User:ANONYMOUS","permissionType":"Allow","operation":"ClusterAction","host":"*"}]}`)
	put("/kafka-acl/Topic/*", `{"version":1,"acls":[`+
		`{"principal":"User:*","permissionType":"Allow","operation":"Describe","host":"127.0.0.1"}]}`)
	put("/kafka-acl-changes/acl_changes_0000000000", "Topic:*")
	startBrokers(t, newBrokers(t, zooKeeper.Addr(), "", 1, broker.Settings{}))
	waitForBrokerCount(t, zooKeeper.Addr(), 1)

	admin := kadm.NewClient(newKafkaClient(t, controllerAddr))
	checkMayOnlyCreateTopics(t, admin, zooKeeper.Store())

	// A new ACL takes effect without a restart.
	put("/kafka-acl/Topic/kept", `{"version":1,"acls":[`+
		`{"principal":"User:ANONYMOUS","permissionType":"Allow","operation":"Delete","host":"*"}]}`)
	put("/kafka-acl-changes/acl_changes_0000000001", "Topic:kept")
	wait.For(t, "permission to delete the topic", func() bool {
		deleted, err := admin.DeleteTopic(clitest.TimeoutContext(t), "kept")
		return err == nil && deleted.Err == nil
	})
}

// startAuthorizingControl starts a controller, checks that it doesn't warn about an open listener, and
// returns the listener's address.
func startAuthorizingControl(t *testing.T, zooKeeperAddr string, flags ...string) string {
	t.Helper()
	control := startControl(t, zooKeeperAddr, flags...)
	addr := control.AwaitStderr(`listening on PLAINTEXT://(\S+)`)[1]
	control.AwaitStderr(`is the controller`)
	checkOmits(t, "stderr", control.Errs.String(), "anyone who can connect")
	return addr
}

// checkMayOnlyCreateTopics creates the topic "kept", and checks that other changes fail with Kafka's
// authorization errors.
func checkMayOnlyCreateTopics(t *testing.T, admin *kadm.Client, store *server.Store) {
	waitForTopicCreation(t, admin, "kept", 1)

	deleted, _ := admin.DeleteTopic(clitest.TimeoutContext(t), "kept")
	checkErrorIs(t, "DeleteTopic", deleted.Err, kerr.TopicAuthorizationFailed)

	added, err := admin.CreatePartitions(clitest.TimeoutContext(t), 1, "kept")
	if err != nil {
		t.Errorf("CreatePartitions: %v", err)
	}
	checkErrorIs(t, "CreatePartitions", added["kept"].Err, kerr.TopicAuthorizationFailed)

	_, err = admin.ElectLeaders(clitest.TimeoutContext(t), kadm.ElectPreferredReplica, nil)
	checkErrorIs(t, "ElectLeaders", err, kerr.ClusterAuthorizationFailed)

	checkNoZnode(t, store, model.DeleteTopicPath("kept"))
}

// waitForTopicCreation tries to create a topic with one replica per partition until it exists.
func waitForTopicCreation(t *testing.T, admin *kadm.Client, topic string, partitions int32) {
	t.Helper()
	wait.For(t, "the creation of "+topic, func() bool {
		created, err := admin.CreateTopic(clitest.TimeoutContext(t), partitions, 1, nil, topic)
		return errors.Join(err, created.Err) == nil || errors.Is(created.Err, kerr.TopicAlreadyExists)
	})
}

func createScramUser(t *testing.T, store *server.Store, user, password string) {
	t.Helper()
	salt := []byte("salt of " + user)
	credential, err := security.DeriveScram(security.ScramSHA512, password, salt, security.MinScramIterations)
	if err != nil {
		t.Fatal(err)
	}
	config := model.EncodeConfig(map[string]string{string(security.ScramSHA512): credential.Encode()})
	mustCreateZnode(t, store, model.ConfigEntityPath(model.ConfigTypeUsers, user), config)
}

func checkErrorIs(t *testing.T, action string, got, want error) {
	t.Helper()
	if !errors.Is(got, want) {
		t.Errorf("%s: got error %v, want %v", action, got, want)
	}
}
