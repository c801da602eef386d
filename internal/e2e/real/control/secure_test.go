//go:build real

package control_test

import (
	"crypto/tls"
	"crypto/x509/pkix"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"kstate/internal/kafka/security"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/internal/testkit/testcert"
	"kstate/internal/testkit/wait"
	"kstate/model"
)

// The brokers use SASL_SSL with SCRAM among themselves, and must work with kstate as their
// controller. A client does everything over SASL_SSL, and kstate is its only bootstrap
// server. Access control lists are on.
func TestRealControlOverSaslSsl(t *testing.T) {
	jars := realkafka.Require(t, realkafka.Versions[0])
	ca := testcert.NewAuthority(t)
	cert, key := ca.Issue(t, pkix.Name{CommonName: "broker"}, "localhost")
	conf := map[string]string{
		"listener.security.protocol.map":                      "PLAINTEXT:PLAINTEXT,SECURE:SASL_SSL",
		"inter.broker.listener.name":                          "SECURE",
		"sasl.enabled.mechanisms":                             "SCRAM-SHA-512",
		"sasl.mechanism.inter.broker.protocol":                "SCRAM-SHA-512",
		"listener.name.secure.scram-sha-512.sasl.jaas.config": `org.apache.kafka.common.security.scram.ScramLoginModule required username="admin" password="hush";`,
		"authorizer.class.name":                               "kafka.security.authorizer.AclAuthorizer",
		"super.users":                                         "User:admin",
		"ssl.keystore.type":                                   "PEM",
		"ssl.keystore.location":                               clitest.PEMFile(t, key+cert),
		"ssl.truststore.type":                                 "PEM",
		"ssl.truststore.location":                             clitest.PEMFile(t, ca.PEM),
	}
	var properties strings.Builder
	for k, v := range conf {
		fmt.Fprintf(&properties, "%s=%s\n", k, v)
	}
	file := filepath.Join(t.TempDir(), "server.properties")
	if err := os.WriteFile(file, []byte(properties.String()), 0o600); err != nil {
		t.Fatal(err)
	}
	c := realkafka.StartCluster(t, jars, realkafka.Options{Hold: true, Brokers: 1, BrokerConf: conf, Listener: "SECURE://localhost:" + clitest.FreePort(t)})
	r := realtest.TakeControl(t, c, "--listener", "SECURE://localhost:0", "--properties", file)
	r.Says(time.Minute, "is the controller")
	credential, err := security.DeriveScram(security.ScramSHA512, "hush", []byte("salt"), security.MinScramIterations)
	if err != nil {
		t.Fatal(err)
	}
	data := model.EncodeConfig(map[string]string{string(security.ScramSHA512): credential.Encode()})
	if _, err := c.Conn.Create(c.Chroot+model.ConfigEntityPath(model.ConfigTypeUsers, "admin"), data, 0, zk.WorldACL(zk.PermAll)); err != nil {
		t.Fatal(err)
	}
	c.StartAll()
	trust := ca.Trust()
	address := regexp.MustCompile(`SECURE://(\S+)`).FindStringSubmatch(r.Errs.String())[1]
	cl := realtest.DialKafka(t, address, kgo.DialTLSConfig(trust), kgo.SASL(scram.Auth{User: "admin", Pass: "hush"}.AsSha512Mechanism()),
		kgo.ConsumeTopics("secure"), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()))
	ctx := realtest.Minutes(t, 2)
	if made, err := kadm.NewClient(cl).CreateTopic(ctx, 2, 1, nil, "secure"); err != nil || made.Err != nil {
		t.Fatalf("created %+v, %v", made, err)
	}
	if err := cl.ProduceSync(ctx, &kgo.Record{Topic: "secure", Value: []byte("one")}).FirstErr(); err != nil {
		t.Fatal(err)
	}
	if seen := realtest.Consume(ctx, t, cl, func(seen map[string]int) bool { return seen["one"] > 0 }); seen["one"] != 1 {
		t.Errorf("read %v", seen)
	}
	noneOnController(t, c)
	configuresWithACLs(t, jars, address, conf["ssl.truststore.location"], trust)
	c.TermBroker(1) // a controlled shutdown must also work over SASL_SSL
	if strings.Contains(r.Errs.String(), "hush") {
		t.Errorf("a password was said:\n%s", r.Errs.String())
	}
}

// configuresWithACLs uses Kafka's own tools to create a user, allow her to alter one topic,
// and change settings and quotas. She must not be able to alter anything else.
func configuresWithACLs(t *testing.T, jars *realkafka.Jars, address, truststore string, trust *tls.Config) {
	properties := filepath.Join(t.TempDir(), "admin.properties")
	if err := os.WriteFile(properties, fmt.Appendf(nil, `security.protocol=SASL_SSL
sasl.mechanism=SCRAM-SHA-512
sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="admin" password="hush";
ssl.truststore.type=PEM
ssl.truststore.location=%s
`, truststore), 0o600); err != nil {
		t.Fatal(err)
	}
	run := func(main string, args ...string) {
		t.Helper()
		if _, err := jars.Tool(t, "", main, append([]string{"--bootstrap-server", address, "--command-config", properties}, args...)...); err != nil {
			t.Fatal(err)
		}
	}
	const configs = "kafka.admin.ConfigCommand"
	run(configs, "--alter", "--entity-type", "users", "--entity-name", "ann", "--add-config", "SCRAM-SHA-512=[iterations=8192,password=hush]")
	run("kafka.admin.AclCommand", "--add", "--allow-principal", "User:ann", "--operation", "AlterConfigs", "--topic", "secure")
	run(configs, "--alter", "--entity-type", "topics", "--entity-name", "secure", "--add-config", "retention.ms=200000")
	run(configs, "--alter", "--entity-type", "brokers", "--entity-default", "--add-config", "message.max.bytes=2000000")
	run(configs, "--alter", "--entity-type", "clients", "--entity-name", "tool", "--add-config", "producer_byte_rate=1024")

	kstate := realtest.DialKafka(t, address, kgo.DialTLSConfig(trust), kgo.SASL(scram.Auth{User: "ann", Pass: "hush"}.AsSha512Mechanism())).SeedBrokers()[0]
	value := "300000"
	q := kmsg.NewPtrIncrementalAlterConfigsRequest()
	for _, kind := range []kmsg.ConfigResourceType{kmsg.ConfigResourceTypeTopic, kmsg.ConfigResourceTypeBroker} {
		q.Resources = append(q.Resources, kmsg.IncrementalAlterConfigsRequestResource{ResourceType: kind})
	}
	q.Resources[0].ResourceName = "secure"
	q.Resources[0].Configs = []kmsg.IncrementalAlterConfigsRequestResourceConfig{{Name: "retention.ms", Value: &value}}
	wait.For(t, "her rule holds", func() bool {
		a, err := q.RequestWith(clitest.Soon(t), kstate)
		if err != nil || len(a.Resources) != 2 {
			t.Fatalf("settings: %+v, %v", a, err)
		}
		return a.Resources[0].ErrorCode == 0 && a.Resources[1].ErrorCode == kerr.ClusterAuthorizationFailed.Code
	})
	quotas := kmsg.NewPtrAlterClientQuotasRequest()
	quotas.Entries = []kmsg.AlterClientQuotasRequestEntry{{Entity: []kmsg.AlterClientQuotasRequestEntryEntity{{Type: "user"}}}}
	if a, err := quotas.RequestWith(clitest.Soon(t), kstate); err != nil || a.Entries[0].ErrorCode != kerr.ClusterAuthorizationFailed.Code {
		t.Errorf("quotas: %+v, %v", a, err)
	}
}

// heldInDeletion pauses a deletion on real brokers, and then presses no key. The screen
// must show the time that is left, and the deletion must then finish.
func heldInDeletion(t *testing.T, c *realkafka.Cluster) {
	c.CreateTopic("held", [][]int32{{1, 2}, {2, 3}}, nil)
	p := clitest.OpenPane(t, 120, 40, "control", "--zookeeper", c.Connect(), "--listener", "127.0.0.1:"+clitest.FreePort(t), "--take-over", "--id", "1001", "--journal", filepath.Join(t.TempDir(), "held.journal"),
		"--override", "auto.leader.rebalance.enable=false", "--override", "zookeeper.session.timeout.ms=6000")
	p.Await(time.Minute, "that it is the controller", clitest.Holding("CONTROL", "kstate epoch", "RUNNING"))
	p.Idle()
	p.Keys("Space")
	p.Await(clitest.Timeout, "that it is paused", clitest.Holding("PAUSED"))
	c.Put(model.DeleteTopicPath("held"), "")
	seen := "" // the takeover may not be finished yet, so step through it first
	p.Await(time.Minute, "the event, held", func(text string) bool {
		if strings.Contains(text, "next: Handle event: the deletion requests changed") {
			return true
		}
		if strings.Contains(text, "next: ") && text != seen {
			seen = text
			p.Keys("Right")
		}
		return false
	})
	p.Keys("Right")
	p.Await(clitest.Timeout, "the time that is left", func(text string) bool { return regexp.MustCompile(`resuming in (20|1?[0-9]) s`).MatchString(text) })
	stopped := time.Now()
	if there, _, err := c.Conn.Exists(c.Chroot + model.TopicPath("held")); err != nil || !there {
		t.Errorf("it did not hold: %v, %v", there, err)
	}
	goneFrom(t, c, "held")
	if waited := time.Since(stopped); waited < 15*time.Second { // the timer has 20 s
		t.Errorf("it went on after %v", waited)
	}
	p.Await(clitest.Timeout, "that it went on by itself", clitest.Holding("RUNNING", "without a command"))
}
