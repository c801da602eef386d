//go:build real

package migration_test

import (
	"crypto/tls"
	"crypto/x509/pkix"
	"maps"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/internal/testkit/testcert"
)

const superUsers = "User:CN=broker;User:CN=controller;User:CN=ops"

// A securedMigration is a migration (see cluster_test.go) with mutual TLS, ACLs and a ZooKeeper login.
// Brokers, controllers and the operator each have their own certificate.
type securedMigration struct {
	*migration
	authority      *testcert.Authority
	dir            string
	controllerConf map[string]string // the correct config for the KRaft controllers

	// A JVM gets its ZooKeeper login from the options that come with its jars.
	jarsWithLogin    *realkafka.Jars
	jarsWithoutLogin *realkafka.Jars
}

// startSecuredMigration starts ZooKeeper and the brokers. It configures the KRaft controllers, but
// neither formats nor starts them.
func startSecuredMigration(t *testing.T) *securedMigration {
	setup := realtest.NewSecuredSetup(t, "3.9.2")

	// ZooKeeper accepts a DIGEST-MD5 login.
	serverJAAS := setup.JAAS("zookeeper.jaas", "Server", clitest.DigestModule+` user_kafka="`+realtest.LoginSecret+`"`)
	clientLogin := clitest.PasswordLogin(clitest.DigestModule, "kafka", realtest.LoginSecret)
	clientJAAS := setup.JAAS("kafka.jaas", "Client", clientLogin)
	zooKeeper := realkafka.StartZooKeeper(t, setup.Jars.With(clitest.JaasOption+serverJAAS),
		map[string]string{"authProvider.1": clitest.SaslProvider})

	m := &securedMigration{
		migration:        &migration{t: t, zooKeeperLogin: []string{"--jaas", clientJAAS}},
		authority:        testcert.NewAuthority(t),
		dir:              setup.Dir,
		jarsWithLogin:    setup.Jars.With(clitest.JaasOption + clientJAAS),
		jarsWithoutLogin: setup.Jars,
	}

	tlsConf := map[string]string{
		"ssl.keystore.type":       "PEM",
		"ssl.truststore.type":     "PEM",
		"ssl.truststore.location": realkafka.WriteFile(t, m.dir, "ca.pem", m.authority.PEM),
	}
	serverConf := withOverrides(tlsConf, map[string]string{
		"ssl.client.auth":            "required",
		"super.users":                superUsers,
		"zookeeper.set.acl":          "true",
		"inter.broker.listener.name": "SSL",
	})
	m.controllerConf = withOverrides(serverConf, map[string]string{
		"ssl.keystore.location": m.newKeyStore("controller"),
		"authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
	})
	brokerConf := withOverrides(serverConf, map[string]string{
		"ssl.keystore.location":        m.newKeyStore("broker"),
		"authorizer.class.name":        "kafka.security.authorizer.AclAuthorizer",
		"min.insync.replicas":          "2",
		"replica.lag.time.max.ms":      "15000",
		"zookeeper.session.timeout.ms": "18000",
	})
	operatorConf := withOverrides(tlsConf, map[string]string{
		"security.protocol":     "SSL",
		"ssl.keystore.location": m.newKeyStore("ops"),
	})

	m.cluster = realkafka.StartCluster(t, m.jarsWithLogin, realkafka.Options{
		ZooKeeper:  zooKeeper.Addr,
		ClientTLS:  m.newClientTLS("ops"),
		BrokerConf: brokerConf,
	})
	m.quorum = m.cluster.PlanQuorum(3)
	m.configureControllers(nil)

	// The operator is a super user, so the same login works for brokers and controllers.
	operatorFile := realkafka.WriteProperties(t, m.dir, "ops.properties", operatorConf)
	m.commandConfigs = map[realkafka.User]string{asOperator: operatorFile, asBroker: operatorFile}
	m.openDashboard(asOperator)
	m.producer = startSteadyProducer(t, m.cluster)
	return m
}

// withOverrides returns a copy of conf with overrides applied. An empty value removes its key.
func withOverrides(conf, overrides map[string]string) map[string]string {
	result := maps.Clone(conf)
	maps.Copy(result, overrides)
	maps.DeleteFunc(result, func(_, value string) bool { return value == "" })
	return result
}

// newKeyStore issues a certificate for User:CN=user, and returns the path of its PEM key store.
func (m *securedMigration) newKeyStore(user string) string {
	cert, key := m.authority.Issue(m.t, pkix.Name{CommonName: user}, "localhost")
	return realkafka.WriteFile(m.t, m.t.TempDir(), user+".pem", key+cert)
}

// newClientTLS issues a certificate for User:CN=user, for the test's own Kafka clients.
func (m *securedMigration) newClientTLS(user string) *tls.Config {
	cert, key := m.authority.Issue(m.t, pkix.Name{CommonName: user}, "localhost")
	pair, err := tls.X509KeyPair([]byte(cert), []byte(key))
	if err != nil {
		m.t.Fatal(err)
	}
	config := m.authority.Trust()
	config.Certificates = []tls.Certificate{pair}
	return config
}

// configureControllers gives the controllers the correct config with the given mistake, which may be
// nil. It applies when they next start.
func (m *securedMigration) configureControllers(mistake map[string]string) {
	m.quorum.Conf = withOverrides(m.controllerConf, mistake)
}

// dropZooKeeperLogin takes the ZooKeeper login away from controllers that start from now on. It also
// turns off zookeeper.set.acl, or they would refuse to start.
func (m *securedMigration) dropZooKeeperLogin() {
	m.quorum.Jars = m.jarsWithoutLogin
	m.configureControllers(map[string]string{"zookeeper.set.acl": "false"})
}

// restartQuorumWith restarts all controllers with the ZooKeeper login and the given mistake, which may be nil.
func (m *securedMigration) restartQuorumWith(mistake map[string]string) {
	m.quorum.Jars = m.jarsWithLogin
	m.configureControllers(mistake)
	m.restartControllers(m.quorum.IDs()...)
}

// restartControllers kills the given controllers if they are running, and starts them with their
// current config.
func (m *securedMigration) restartControllers(ids ...int32) {
	for _, id := range ids {
		if m.quorum.IsRunning(id) {
			m.quorum.Kill(id)
		}
	}
	m.quorum.Start(withMigrationFlag, ids...)
}
