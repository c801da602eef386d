//go:build real

package zookeeper_test

import (
	"archive/zip"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/go-zookeeper/zk"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/internal/testkit/wait"
)

// On each kind of secured cluster, kstate must work with the config files that Kafka already has. It
// must be able to read, query the broker, make changes and act as the controller, and it must never
// reveal a password.
func TestRealLogins(t *testing.T) {
	type setup = realtest.SecuredSetup
	const currentAlgorithms, legacyAlgorithms = false, true
	tests := []struct {
		name      string
		configure func(*setup)
	}{
		{"digest", func(s *setup) { s.Digest() }},
		{"required", (*setup).RequireSASL}, // ZooKeeper rejects anonymous sessions
		{"keytab", (*setup).Kerberos},
		{"ticket", (*setup).KerberosWithTicket}, // Kerberos with a ticket cache
		{"jks", func(s *setup) { s.Certificates("JKS", currentAlgorithms) }},
		{"old-pkcs12", func(s *setup) { s.Certificates("PKCS12", legacyAlgorithms) }},
		{"providers", (*setup).ConfigProviders}, // passwords come from config providers
		{"scram", (*setup).Scram},
		{"pem", (*setup).EncryptedPEM},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := realtest.NewSecuredSetup(t, realkafka.Versions[0])
			tt.configure(s)
			c := &securedCluster{SecuredCluster: s.Start(), t: t, setup: s}

			c.createTopicWithKafkaTool(referenceTopic)
			checkReadCommands(c)
			checkWriteCommands(c)
			checkControl(c)
		})
	}
}

// referenceTopic is created by Kafka itself, so its znodes show which ACLs are correct.
const referenceTopic = "proof"

func checkReadCommands(c *securedCluster) {
	c.checkKstate("healthy", "check", "--zookeeper-only")
	c.checkKstate("healthy", "check", "--command-config", c.setup.ClientFile())

	// An operator who has only a ticket cache can't use the broker's own login.
	hasOnlyTicketCache := c.setup.KDC != nil && c.setup.Client["sasl.jaas.config"] == ""
	if !hasOnlyTicketCache {
		c.checkKstate("healthy", "check")
	}

	c.checkKstate(`"1": "zookeeper"`,
		"migrate", "status", "--json", "--bootstrap-server", c.Bootstrap, "--command-config", c.setup.ClientFile())
}

// checkWriteCommands runs the commands that write to the cluster or to files.
func checkWriteCommands(c *securedCluster) {
	auditLog := filepath.Join(c.setup.Dir, "audit.log")
	c.checkKstate("written",
		"topics", "create", "--topic", "made", "--replica-assignment", "1", "--yes", "--audit-log", auditLog)
	c.waitForReplica("made")
	c.checkACLsMatchKafkas("made")
	c.checkKstate("written", "topics", "delete", "--topic", "made", "--yes", "--audit-log", auditLog)

	export := filepath.Join(c.setup.Dir, "tree.json")
	bundle := filepath.Join(c.setup.Dir, "bundle.zip")
	c.checkKstate("", "export", "--out", export)
	c.checkKstate("", "bundle", "--out", bundle)

	for _, file := range []string{auditLog, export, bundle} {
		checkNoPassword(c.t, file, string(clitest.MustReadFile(c.t, file)))
	}
	checkNoPassword(c.t, "the files in "+bundle, unzipAll(c.t, bundle))
}

// checkControl makes kstate the controller, which needs logins in both directions.
func checkControl(c *securedCluster) {
	t := c.t
	journal := filepath.Join(c.setup.Dir, "control.journal")
	args := []string{
		"--id", "1000",
		"--properties", c.Properties,
		"--listener", c.setup.Protocol + "://localhost:0",
		"--journal", journal,
	}
	if c.setup.BrokerJAAS != "" {
		args = append(args, "--jaas", c.setup.BrokerJAAS)
	}

	// kstate logs in to the broker.
	controller := clitest.StartControl(t, args...)
	controller.AwaitStderr("is the controller")
	c.AwaitBrokerLog("from controller 1000")

	// Kafka's tool logs in to kstate.
	c.createTopicWithKafkaTool("served")
	c.checkACLsMatchKafkas("served")

	// The broker logs in to kstate, for its controlled shutdown.
	c.TermBroker()
	c.AwaitBrokerLog("Controlled shutdown request returned successfully")

	controller.Cancel()
	if code := controller.Wait(); code != clitest.ExitOK {
		t.Errorf("kstate control: exit code %d, want 0\n%s", code, controller.Errs.String())
	}
	checkNoPassword(t, "the output of kstate control", controller.Errs.String())

	replay := clitest.Kstate(t, "replay", journal, "--json")
	replay.Check(t, clitest.ExitOK, "served", "")
	checkNoPassword(t, "the journal", replay.Out)
}

// A securedCluster is a running ZooKeeper and one broker, together with their operator's files.
type securedCluster struct {
	*realkafka.SecuredCluster
	t     *testing.T
	setup *realtest.SecuredSetup
}

// checkKstate runs a command with the broker's server.properties and the operator's flags. The command
// must succeed and print wantText, without a warning about logins and without a password.
func (c *securedCluster) checkKstate(wantText string, args ...string) {
	c.t.Helper()
	result := clitest.Kstate(c.t, slices.Concat(args, []string{"--properties", c.Properties}, c.setup.Flags)...)
	result.Check(c.t, clitest.ExitOK, wantText, "")
	if strings.Contains(result.Err, "log in") || strings.Contains(result.Err, "cannot authenticate") {
		c.t.Errorf("kstate %s warns about a login: %s", args, result.Err)
	}
	checkNoPassword(c.t, "the output of kstate "+args[0], result.Out+result.Err)
}

func (c *securedCluster) createTopicWithKafkaTool(topic string) {
	c.t.Helper()
	c.setup.Tool("org.apache.kafka.tools.TopicCommand",
		"--bootstrap-server", c.Bootstrap, "--command-config", c.setup.ClientFile(),
		"--create", "--topic", topic, "--replica-assignment", "1")
	c.waitForReplica(topic)
}

func (c *securedCluster) waitForReplica(topic string) {
	c.t.Helper()
	wait.For(c.t, "the broker to create a log for "+topic, func() bool {
		_, err := os.Stat(filepath.Join(c.DataDir, topic+"-0"))
		return err == nil
	})
}

// checkACLsMatchKafkas checks that a topic's znodes have the same ACLs as those of referenceTopic.
func (c *securedCluster) checkACLsMatchKafkas(topic string) {
	c.t.Helper()
	if c.setup.ZooKeeper["sessionRequireClientSASLAuth"] != "" {
		return // ZooKeeper would reject the test's anonymous session
	}

	conn := realkafka.Dial(c.t, c.ZooKeepers[0].Addr)
	pathFormats := []string{
		"/kafka/config/topics/%s",
		"/kafka/brokers/topics/%s",
		"/kafka/brokers/topics/%s/partitions/0/state",
	}
	for _, format := range pathFormats {
		path := fmt.Sprintf(format, topic)
		got, _, err := conn.GetACL(path)
		if err != nil {
			c.t.Errorf("reading the ACL of %s: %v", path, err)
			continue
		}
		want, _, _ := conn.GetACL(fmt.Sprintf(format, referenceTopic))
		if !sameInAnyOrder(got, want) {
			c.t.Errorf("ACL of %s = %v, want %v", path, got, want)
		}
	}
}

func sameInAnyOrder(got, want []zk.ACL) bool {
	for _, entry := range got {
		if !slices.Contains(want, entry) {
			return false
		}
	}
	return len(got) == len(want)
}

func checkNoPassword(t *testing.T, where, text string) {
	t.Helper()
	if strings.Contains(text, realtest.LoginSecret) {
		t.Errorf("the password appears in %s", where)
	}
}

// unzipAll returns the concatenated contents of all files in a zip archive.
func unzipAll(t *testing.T, path string) string {
	t.Helper()
	archive, err := zip.OpenReader(path)
	if err != nil {
		t.Fatal(err)
	}
	defer archive.Close()

	var contents strings.Builder
	for _, file := range archive.File {
		reader, err := file.Open()
		if err != nil {
			t.Fatal(err)
		}
		if _, err := io.Copy(&contents, reader); err != nil {
			t.Fatal(err)
		}
	}
	return contents.String()
}
