//go:build real

package control_test

import (
	"crypto/x509/pkix"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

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
	"kstate/model/znode"
)

const (
	// scramPassword is the password of both users, admin and ann.
	scramPassword = "hush"

	adminJAASConfig = `org.apache.kafka.common.security.scram.ScramLoginModule required username="admin" password="hush";`
)

// kstate must work as the controller of a broker that uses SASL_SSL with SCRAM, and enforces ACLs.
// The clients also use SASL_SSL, with kstate as their only bootstrap server.
func TestRealControlOverSaslSsl(t *testing.T) {
	jars := realkafka.Require(t, realkafka.Versions[0])
	authority := testcert.NewAuthority(t)
	cert, key := authority.Issue(t, pkix.Name{CommonName: "broker"}, "localhost")
	truststore := clitest.PEMFile(t, authority.PEM)
	config := map[string]string{
		"listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,SECURE:SASL_SSL",
		"inter.broker.listener.name":     "SECURE",

		"sasl.enabled.mechanisms":                             "SCRAM-SHA-512",
		"sasl.mechanism.inter.broker.protocol":                "SCRAM-SHA-512",
		"listener.name.secure.scram-sha-512.sasl.jaas.config": adminJAASConfig,

		"authorizer.class.name": "kafka.security.authorizer.AclAuthorizer",
		"super.users":           "User:admin",

		"ssl.keystore.type":       "PEM",
		"ssl.keystore.location":   clitest.PEMFile(t, key+cert),
		"ssl.truststore.type":     "PEM",
		"ssl.truststore.location": truststore,
	}

	// Start kstate, and then the broker, with the same config.
	cluster := realkafka.StartCluster(t, jars, realkafka.Options{
		NoAutoStart: true,
		Brokers:     1,
		BrokerConf:  config,
		Listener:    "SECURE://localhost:" + clitest.FreePort(t),
	})
	properties := writeProperties(t, "server.properties", config)
	kstate := realtest.TakeControl(t, cluster, "--listener", "SECURE://localhost:0", "--properties", properties)
	kstate.AwaitStderr(time.Minute, "is the controller")
	storeScramCredential(t, cluster, "admin")
	cluster.StartAll()

	address := regexp.MustCompile(`SECURE://(\S+)`).FindStringSubmatch(kstate.Errs.String())[1]
	dialAs := func(user string, opts ...kgo.Opt) *kgo.Client {
		login := scram.Auth{User: user, Pass: scramPassword}.AsSha512Mechanism()
		return realtest.DialKafka(t, address, append(opts, kgo.DialTLSConfig(authority.Trust()), kgo.SASL(login))...)
	}

	checkRoundTrip(t, dialAs("admin", kgo.ConsumeTopics("secure"), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart())))
	checkPartitionsLedByBrokers(t, cluster)

	configureAsAdmin(t, jars, address, truststore)
	checkAnnMayAlterOnlyHerTopic(t, dialAs("ann").SeedBrokers()[0])

	cluster.TermBroker(1) // a controlled shutdown must also work over SASL_SSL
	checkLacks(t, "kstate's output", kstate.Errs.String(), scramPassword)
}

// writeProperties writes a Java properties file, and returns its path.
func writeProperties(t *testing.T, name string, properties map[string]string) string {
	var content strings.Builder
	for key, value := range properties {
		fmt.Fprintf(&content, "%s=%s\n", key, value)
	}
	return mustWriteFile(t, name, content.String())
}

// storeScramCredential creates a user directly in ZooKeeper, which works before anyone can log in.
func storeScramCredential(t *testing.T, cluster *realkafka.Cluster, user string) {
	credential, err := security.DeriveScram(security.ScramSHA512, scramPassword, []byte("salt"), security.MinScramIterations)
	if err != nil {
		t.Fatal(err)
	}
	config := znode.EncodeConfig(map[string]string{string(security.ScramSHA512): credential.Encode()})
	cluster.Put(znode.ConfigEntityPath(znode.ConfigTypeUsers, user), string(config))
}

// checkRoundTrip creates the topic "secure", writes a record, and reads it back.
func checkRoundTrip(t *testing.T, client *kgo.Client) {
	const partitions, replicationFactor = 2, 1
	ctx := realtest.MinutesContext(t, 2)
	created, err := kadm.NewClient(client).CreateTopic(ctx, partitions, replicationFactor, nil, "secure")
	if err != nil || created.Err != nil {
		t.Fatalf("CreateTopic: %+v, %v", created, err)
	}

	if err := client.ProduceSync(ctx, &kgo.Record{Topic: "secure", Value: []byte("one")}).FirstErr(); err != nil {
		t.Fatal(err)
	}

	consumed := realtest.Consume(ctx, t, client, func(consumed map[string]int) bool { return consumed["one"] > 0 })
	if consumed["one"] != 1 {
		t.Errorf("consumed %v, want the record once", consumed)
	}
}

// configureAsAdmin uses Kafka's own tools to create the user ann, to allow her to alter the topic
// "secure", and to change configs and quotas.
func configureAsAdmin(t *testing.T, jars *realkafka.Jars, address, truststore string) {
	properties := writeProperties(t, "admin.properties", map[string]string{
		"security.protocol":       "SASL_SSL",
		"sasl.mechanism":          "SCRAM-SHA-512",
		"sasl.jaas.config":        adminJAASConfig,
		"ssl.truststore.type":     "PEM",
		"ssl.truststore.location": truststore,
	})
	mustRun := func(tool, args string) {
		t.Helper()
		common := []string{"--bootstrap-server", address, "--command-config", properties}
		if _, err := jars.Tool(t, "", tool, append(common, strings.Fields(args)...)...); err != nil {
			t.Fatal(err)
		}
	}

	mustRun(configsTool,
		"--alter --entity-type users --entity-name ann --add-config SCRAM-SHA-512=[iterations=8192,password=hush]")
	mustRun(aclsTool, "--add --allow-principal User:ann --operation AlterConfigs --topic secure")
	mustRun(configsTool, "--alter --entity-type topics --entity-name secure --add-config retention.ms=200000")
	mustRun(configsTool, "--alter --entity-type brokers --entity-default --add-config message.max.bytes=2000000")
	mustRun(configsTool, "--alter --entity-type clients --entity-name tool --add-config producer_byte_rate=1024")
}

// checkAnnMayAlterOnlyHerTopic sends ann's requests straight to kstate, which must enforce her ACL.
func checkAnnMayAlterOnlyHerTopic(t *testing.T, kstate *kgo.Broker) {
	denied := kerr.ClusterAuthorizationFailed.Code

	// Retry, because the ACL takes effect asynchronously.
	alterConfigs := kmsg.NewPtrIncrementalAlterConfigsRequest()
	alterConfigs.Resources = []kmsg.IncrementalAlterConfigsRequestResource{
		{
			ResourceType: kmsg.ConfigResourceTypeTopic,
			ResourceName: "secure",
			Configs:      []kmsg.IncrementalAlterConfigsRequestResourceConfig{{Name: "retention.ms", Value: new("300000")}},
		},
		{ResourceType: kmsg.ConfigResourceTypeBroker},
	}
	wait.For(t, "that ann may alter the topic, but not the brokers", func() bool {
		response, err := alterConfigs.RequestWith(clitest.TimeoutContext(t), kstate)
		if err != nil || len(response.Resources) != 2 {
			t.Fatalf("IncrementalAlterConfigs: got %+v, %v; want two results", response, err)
		}
		topic, brokers := response.Resources[0], response.Resources[1]
		return topic.ErrorCode == 0 && brokers.ErrorCode == denied
	})

	alterQuotas := kmsg.NewPtrAlterClientQuotasRequest()
	alterQuotas.Entries = []kmsg.AlterClientQuotasRequestEntry{
		{Entity: []kmsg.AlterClientQuotasRequestEntryEntity{{Type: "user"}}},
	}
	response, err := alterQuotas.RequestWith(clitest.TimeoutContext(t), kstate)
	if err != nil || response.Entries[0].ErrorCode != denied {
		t.Errorf("AlterClientQuotas: got %+v, %v; want CLUSTER_AUTHORIZATION_FAILED", response, err)
	}
}
