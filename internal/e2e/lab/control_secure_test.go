package lab_test

import (
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"kstate/internal/kafka/security"
	"kstate/internal/lab"
	"kstate/internal/lab/broker"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/testcert"
	"kstate/internal/testkit/wait"
	"kstate/internal/zk/server"
	"kstate/model"
)

// putUser stores a user's SCRAM password in ZooKeeper.
func putUser(t testing.TB, l *lab.Lab, user, password string) {
	t.Helper()
	c, err := security.DeriveScram(security.ScramSHA512, password, []byte("salt of "+user), security.MinScramIterations)
	if err != nil {
		t.Fatal(err)
	}
	data := model.EncodeConfig(map[string]string{string(security.ScramSHA512): c.Encode()})
	if r, _ := l.Store().Apply(0, server.Create(model.ConfigEntityPath(model.ConfigTypeUsers, user), data, 0)); r.Code != server.OK {
		t.Fatal(r.Code)
	}
}

// Uses one listener with TLS and SASL, and one in plaintext. A client that isn't ours logs
// in with credentials from ZooKeeper and creates a topic. No password may ever be printed.
func TestControlOverSaslSsl(t *testing.T) {
	t.Parallel()
	l := clitest.Keeper(t)
	ca := testcert.NewAuthority(t)
	cert, key := ca.Issue(t, pkix.Name{CommonName: "controller"}, "localhost")
	properties := filepath.Join(t.TempDir(), "server.properties")
	if err := os.WriteFile(properties, fmt.Appendf(nil, `listener.security.protocol.map=PLAINTEXT:PLAINTEXT,OUT:SASL_SSL
ssl.keystore.type=PEM
ssl.keystore.location=%s
ssl.keystore.password=hush
listener.name.out.sasl.enabled.mechanisms=SCRAM-SHA-512,PLAIN
listener.name.out.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required user_bob="hush";
`, clitest.PEMFile(t, cert+key)), 0o600); err != nil {
		t.Fatal(err)
	}
	c := clitest.StartControl(t, "--zookeeper", l.Addr(), "--listener", "127.0.0.1:0", "--listener", "OUT://localhost:0", "--properties", properties)
	address := c.Says(`OUT://(\S+)`)[1]
	c.Says(`anyone who can connect to listener PLAINTEXT can create, change and delete topics`) // and not OUT
	c.Says(`is the controller`)
	putUser(t, l, "ann", "hush")
	brokers := broker.New(broker.Config{ZooKeeper: []string{l.Addr()}})
	t.Cleanup(brokers.Close)
	if _, err := brokers.Add(1, broker.Settings{}); err != nil {
		t.Fatal(err)
	}
	if err := brokers.Start(clitest.Soon(t)); err != nil {
		t.Fatal(err)
	}
	trust := ca.Trust()
	dial := func(password string) *kadm.Client {
		cl, err := kgo.NewClient(kgo.SeedBrokers(address), kgo.DialTLSConfig(trust), kgo.SASL(scram.Auth{User: "ann", Pass: password}.AsSha512Mechanism()))
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(cl.Close)
		return kadm.NewClient(cl)
	}
	clitest.AwaitState(t, l.Addr(), "the broker", func(st *clitest.ClusterState) bool { return len(st.Brokers) == 1 })
	ann := dial("hush")
	wait.For(t, "a topic", func() bool {
		made, err := ann.CreateTopic(clitest.Soon(t), 2, 1, nil, "over-tls")
		return err == nil || errors.Is(made.Err, kerr.TopicAlreadyExists)
	})
	clitest.AwaitState(t, l.Addr(), "the topic", func(st *clitest.ClusterState) bool { return clitest.OnlineIn(st, 2, 2) })
	if a, err := ann.AlterUserSCRAMs(clitest.Soon(t), nil, []kadm.UpsertSCRAM{{User: "ann", Mechanism: kadm.ScramSha512, Iterations: 8192, Password: "hush hush"}}); err != nil || a["ann"].Err != nil {
		t.Errorf("a password: %+v, %v", a, err)
	}
	if _, err := dial("hush hush").Metadata(clitest.Soon(t)); err != nil {
		t.Errorf("with the new password: %v", err)
	}
	if _, err := dial("wrong").Metadata(clitest.Soon(t)); !errors.Is(err, kerr.SaslAuthenticationFailed) {
		t.Errorf("with a wrong password: %v", err)
	}
	c.Says(`connection of \S+: authentication with SCRAM-SHA-512 failed`)
	if said := c.Errs.String() + c.Out.String() + changedOverSaslSsl(t, l.Addr(), address, clitest.PEMFile(t, ca.PEM)); strings.Contains(said, "hush") {
		t.Errorf("a password was said:\n%s", said)
	}
}

// With a rule file, forbidden requests must fail with Kafka's error code, without creating
// a deletion marker. With AclAuthorizer, the rules come from ZooKeeper, and changes of them
// must count.
func TestControlAuthorizes(t *testing.T) {
	t.Parallel()
	rules := filepath.Join(t.TempDir(), "rules")
	if err := os.WriteFile(rules, []byte("--allow-principal User:ANONYMOUS --operation Create --cluster\n--allow-principal User:ANONYMOUS --operation Describe --topic *\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for name, args := range map[string][]string{
		"a file":    {"--authorization", rules},
		"ZooKeeper": {"--override", "authorizer.class.name=kafka.security.authorizer.AclAuthorizer", "--override", "super.users=User:root;User:admin"},
	} {
		t.Run(name, func(t *testing.T) {
			l := clitest.Keeper(t)
			put := func(path, data string) {
				t.Helper()
				if r, _ := l.Store().Apply(0, server.Create(path, []byte(data), 0)); r.Code != server.OK {
					t.Fatal(path, r.Code)
				}
			}
			brokers := broker.New(broker.Config{ZooKeeper: []string{l.Addr()}})
			t.Cleanup(brokers.Close)
			if _, err := brokers.Add(1, broker.Settings{}); err != nil {
				t.Fatal(err)
			}
			c := clitest.StartControl(t, append([]string{"--zookeeper", l.Addr(), "--listener", "127.0.0.1:0"}, args...)...)
			address := c.Says(`listening on PLAINTEXT://(\S+)`)[1]
			c.Says(`is the controller`)
			if said := c.Errs.String(); strings.Contains(said, "anyone who can connect") {
				t.Errorf("there are rules, but it said:\n%s", said)
			}
			if name == "ZooKeeper" {
				for _, path := range []string{"/kafka-acl", "/kafka-acl/Topic", "/kafka-acl/Cluster", "/kafka-acl-changes"} {
					put(path, "")
				}
				put("/kafka-acl/Cluster/kafka-cluster", `{"version":1,"acls":[{"principal":"User:ANONYMOUS","permissionType":"Allow","operation":"Create","host":"*"},{"principal":"User:ANONYMOUS","permissionType":"Allow","operation":"ClusterAction","host":"*"}]}`)
				put("/kafka-acl/Topic/*", `{"version":1,"acls":[{"principal":"User:*","permissionType":"Allow","operation":"Describe","host":"127.0.0.1"}]}`)
				put("/kafka-acl-changes/acl_changes_0000000000", "Topic:*")
			}
			if err := brokers.Start(clitest.Soon(t)); err != nil {
				t.Fatal(err)
			}
			clitest.AwaitState(t, l.Addr(), "the broker", func(st *clitest.ClusterState) bool { return len(st.Brokers) == 1 })
			cl, err := kgo.NewClient(kgo.SeedBrokers(address))
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(cl.Close)
			adm := kadm.NewClient(cl)
			wait.For(t, "a topic", func() bool {
				made, err := adm.CreateTopic(clitest.Soon(t), 1, 1, nil, "kept")
				return err == nil && made.Err == nil || errors.Is(made.Err, kerr.TopicAlreadyExists)
			})
			if a, err := adm.DeleteTopic(clitest.Soon(t), "kept"); !errors.Is(a.Err, kerr.TopicAuthorizationFailed) {
				t.Errorf("deletion: %+v, %v", a, err)
			}
			if a, err := adm.CreatePartitions(clitest.Soon(t), 1, "kept"); err != nil || !errors.Is(a["kept"].Err, kerr.TopicAuthorizationFailed) {
				t.Errorf("growth: %+v, %v", a, err)
			}
			if a, err := adm.ElectLeaders(clitest.Soon(t), kadm.ElectPreferredReplica, nil); !errors.Is(err, kerr.ClusterAuthorizationFailed) {
				t.Errorf("election: %+v, %v", a, err)
			}
			if _, code := l.Store().Exists(model.DeleteTopicPath("kept")); code != server.NoNode {
				t.Errorf("a marker: %v", code)
			}
			if name == "ZooKeeper" {
				put("/kafka-acl/Topic/kept", `{"version":1,"acls":[{"principal":"User:ANONYMOUS","permissionType":"Allow","operation":"Delete","host":"*"}]}`)
				put("/kafka-acl-changes/acl_changes_0000000001", "Topic:kept")
				wait.For(t, "the deletion, which is allowed now", func() bool {
					a, err := adm.DeleteTopic(clitest.Soon(t), "kept")
					return err == nil && a.Err == nil
				})
			}
		})
	}
}
