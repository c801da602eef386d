//go:build real

package realtest

import (
	"testing"

	"kstate/internal/testkit/realkafka"
)

// LoginSecret is the password of the broker's user and of all key stores. kstate must never print it.
const LoginSecret = "s3cret-of-the-test"

// SecuredSetup configures a secured cluster, together with the files and environment variables that
// its operator would have. Choose a kind of security, and then start the cluster:
//
//	setup := realtest.NewSecuredSetup(t, version)
//	setup.Scram()
//	cluster := setup.Start()
//
// The methods that choose the security are in logins_sasl.go and logins_tls.go.
type SecuredSetup struct {
	realkafka.Security
	T    *testing.T
	Jars *realkafka.Jars
	Dir  string         // holds the generated files
	KDC  *realkafka.KDC // nil without Kerberos

	BrokerJAAS string // path of the broker's JAAS file
	Keytab     string // path of the broker's keytab

	// What the operator uses:
	Client      map[string]string // the contents of client.properties
	Flags       []string          // kstate flags needed besides --properties
	toolOptions []string          // KAFKA_OPTS for Kafka's own tools
}

// NewSecuredSetup returns a setup for a Kafka release, without any security yet.
func NewSecuredSetup(t *testing.T, version string) *SecuredSetup {
	s := &SecuredSetup{
		Security: realkafka.Security{
			Protocol:  "PLAINTEXT",
			ZooKeeper: map[string]string{},
			Broker:    map[string]string{},
		},
		T:      t,
		Jars:   realkafka.Require(t, version),
		Dir:    t.TempDir(),
		Client: map[string]string{},
	}
	t.Setenv("XDG_STATE_HOME", s.Dir)
	return s
}

// Start starts ZooKeeper and the broker.
func (s *SecuredSetup) Start() *realkafka.SecuredCluster {
	c := realkafka.StartSecured(s.T, s.Jars, s.Security)
	if s.Client["sasl.mechanism"] == "SCRAM-SHA-512" {
		// The broker logs in to itself, so its user must exist before it starts.
		s.Tool("org.apache.zookeeper.ZooKeeperMain", "-server", c.ZooKeepers[0].Addr, "create", "/kafka")
		s.Tool("kafka.admin.ConfigCommand", "--zookeeper", c.Connect,
			"--alter", "--entity-type", "users", "--entity-name", "kafka",
			"--add-config", "SCRAM-SHA-512=[password="+LoginSecret+"]")
	}
	c.StartBroker()
	return c
}

// Tool runs one of Kafka's own tools with the operator's JVM options. It must succeed.
func (s *SecuredSetup) Tool(main string, args ...string) {
	s.T.Helper()
	if _, err := s.Jars.With(s.toolOptions...).Tool(s.T, "", main, args...); err != nil {
		s.T.Fatal(err)
	}
}

// ClientFile writes client.properties, and returns its path.
func (s *SecuredSetup) ClientFile() string {
	s.Client["security.protocol"] = s.Protocol
	return realkafka.WriteProperties(s.T, s.Dir, "client.properties", s.Client)
}
