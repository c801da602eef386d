//go:build real

package realtest

import (
	"crypto/x509/pkix"
	"fmt"
	"maps"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/testcert"
)

// LoginSecret is every password of a secured cluster. kstate must never show it.
const LoginSecret = "s3cret-of-the-test"

// SecuredSetup is a kind of secured cluster, and the files that its operator has.
type SecuredSetup struct {
	realkafka.Security
	T    *testing.T
	Jars *realkafka.Jars
	Dir  string
	KDC  *realkafka.KDC

	Client      map[string]string // client.properties
	toolOptions []string          // KAFKA_OPTS of Kafka's tools
	Flags       []string          // what the operator adds to --properties
	BrokerJAAS  string
	Keytab      string // the broker's
}

func NewSecuredSetup(t *testing.T, version string) *SecuredSetup {
	s := &SecuredSetup{T: t, Jars: realkafka.Require(t, version), Dir: t.TempDir(), Client: map[string]string{}}
	s.Protocol, s.ZooKeeper, s.Broker = "PLAINTEXT", map[string]string{}, map[string]string{}
	t.Setenv("XDG_STATE_HOME", s.Dir)
	return s
}

// JAAS writes a file with pairs of section and login module.
func (s *SecuredSetup) JAAS(name string, sections ...string) string {
	var text strings.Builder
	for i := 0; i < len(sections); i += 2 {
		fmt.Fprintf(&text, "%s {\n  %s;\n};\n", sections[i], sections[i+1])
	}
	return realkafka.WriteFile(s.T, s.Dir, name, text.String())
}

func ByKeytab(principal, keytab string) string {
	return fmt.Sprintf(`%s useKeyTab=true storeKey=true keyTab="%s" principal="%s@%s"`, clitest.KerberosModule, keytab, principal, realkafka.Realm)
}

// Digest has DIGEST-MD5 for ZooKeeper, with the JAAS file in KAFKA_OPTS.
func (s *SecuredSetup) Digest(forBroker ...string) {
	s.ZooKeeper["authProvider.sasl"], s.Broker["zookeeper.set.acl"] = clitest.SaslProvider, "true"
	s.ZooKeeperOptions = []string{clitest.JaasOption + s.JAAS("zk.jaas", "Server", fmt.Sprintf(`%s user_kafka="%s" user_ann="päss"`, clitest.DigestModule, LoginSecret))}
	s.BrokerJAAS = s.JAAS("kafka.jaas", append(forBroker, "Client", clitest.ByPassword(clitest.DigestModule, "kafka", LoginSecret))...)
	s.BrokerOptions = []string{clitest.JaasOption + s.BrokerJAAS}
	s.toolOptions = s.BrokerOptions
	s.T.Setenv("KAFKA_OPTS", "-Xss1m "+s.BrokerOptions[0])
}

// Required has a ZooKeeper that serves nobody else, PLAIN for the broker, and all logins in --jaas.
func (s *SecuredSetup) Required() {
	login := clitest.ByPassword("org.apache.kafka.common.security.plain.PlainLoginModule required", "kafka", LoginSecret)
	s.Digest("KafkaServer", fmt.Sprintf(`%s user_kafka="%s"`, login, LoginSecret), "KafkaClient", login)
	s.ZooKeeper["sessionRequireClientSASLAuth"] = "true"
	s.Protocol, s.Client["sasl.mechanism"] = "SASL_PLAINTEXT", "PLAIN"
	s.Broker["sasl.enabled.mechanisms"], s.Broker["sasl.mechanism.inter.broker.protocol"] = "PLAIN", "PLAIN"
	s.T.Setenv("KAFKA_OPTS", "")
	s.Flags = []string{"--jaas", s.BrokerJAAS}
}

// Kerberos has keytabs for ZooKeeper and the broker, with all files in KAFKA_OPTS.
func (s *SecuredSetup) Kerberos() {
	s.KDC = realkafka.StartKDC(s.T)
	s.Keytab = s.KDC.AddPrincipal("kafka/localhost")
	login, krb5 := ByKeytab("kafka/localhost", s.Keytab), "-Djava.security.krb5.conf="+s.KDC.Config
	maps.Copy(s.ZooKeeper, map[string]string{"authProvider.sasl": clitest.SaslProvider, "kerberos.removeHostFromPrincipal": "true", "kerberos.removeRealmFromPrincipal": "true"})
	s.ZooKeeperOptions = []string{krb5, clitest.JaasOption + s.JAAS("zk.jaas", "Server", ByKeytab("zookeeper/localhost", s.KDC.AddPrincipal("zookeeper/localhost")))}
	s.Protocol, s.BrokerJAAS = "SASL_PLAINTEXT", s.JAAS("kafka.jaas", "KafkaServer", login, "Client", login)
	maps.Copy(s.Broker, map[string]string{"sasl.kerberos.service.name": "kafka", "zookeeper.set.acl": "true",
		"authorizer.class.name": "kafka.security.authorizer.AclAuthorizer", "super.users": "User:kafka"}) // that needs the short name
	s.Client = map[string]string{"sasl.kerberos.service.name": "kafka", "sasl.jaas.config": login + ";"}
	s.BrokerOptions = []string{krb5, clitest.JaasOption + s.BrokerJAAS}
	s.toolOptions = s.BrokerOptions
	s.T.Setenv("KAFKA_OPTS", strings.Join(s.BrokerOptions, " "))
}

// UseCache gives the operator a ticket cache, which is still empty, instead of the broker's files.
func (s *SecuredSetup) UseCache() (cache string) {
	cache = "FILE:" + filepath.Join(s.Dir, "tickets")
	login := clitest.KerberosModule + " useTicketCache=true"
	s.toolOptions = []string{s.BrokerOptions[0], clitest.JaasOption + s.JAAS("operator.jaas", "KafkaClient", login, "Client", login)}
	delete(s.Client, "sasl.jaas.config")
	s.T.Setenv("KAFKA_OPTS", s.toolOptions[1])
	s.T.Setenv("KRB5_CONFIG", s.KDC.Config)
	s.T.Setenv("KRB5CCNAME", cache)
	return cache
}

func (s *SecuredSetup) Ticket() {
	s.Kerberos()
	s.KDC.Run("kinit", "-c", s.UseCache(), "-k", "-t", s.Keytab, "kafka/localhost")
}

func (s *SecuredSetup) stores(storeType string, asInOldDays bool) map[string]string {
	made := realkafka.MakeStores(s.T, s.Jars, storeType, LoginSecret, asInOldDays)
	return map[string]string{"ssl.keystore.location": made.Keys, "ssl.keystore.password": LoginSecret, "ssl.keystore.type": storeType,
		"ssl.truststore.location": made.Trust, "ssl.truststore.password": LoginSecret, "ssl.truststore.type": storeType}
}

// Certificates has client certificates for ZooKeeper and the broker.
func (s *SecuredSetup) Certificates(storeType string, asInOldDays bool) {
	s.Protocol, s.ZooKeeperTLS, s.Client = "SSL", true, s.stores(storeType, asInOldDays)
	for name, value := range s.Client {
		s.ZooKeeper[strings.Replace(name, "store.", "Store.", 1)], s.Broker[name], s.Broker["zookeeper."+name] = value, value, value
	}
	s.ZooKeeper["authProvider.x509"] = "org.apache.zookeeper.server.auth.X509AuthenticationProvider"
	maps.Copy(s.Broker, map[string]string{"ssl.client.auth": "required", "zookeeper.set.acl": "true",
		"zookeeper.ssl.client.enable": "true", "zookeeper.clientCnxnSocket": "org.apache.zookeeper.ClientCnxnSocketNetty"})
}

// Providers has every password in another file, or in the environment.
func (s *SecuredSetup) Providers() {
	s.Certificates("PKCS12", false)
	s.T.Setenv("STORE_PASSWORD", LoginSecret)
	inFile := "${file:" + realkafka.WriteFile(s.T, s.Dir, "secrets", "store="+LoginSecret) + ":store}"
	for _, settings := range []map[string]string{s.Broker, s.Client} {
		for name := range settings {
			if strings.HasSuffix(name, "keystore.password") {
				settings[name] = inFile
			} else if strings.HasSuffix(name, ".password") {
				settings[name] = "${env:STORE_PASSWORD}"
			}
		}
		const classes = "org.apache.kafka.common.config.provider."
		maps.Copy(settings, map[string]string{"config.providers": "file,env", "config.providers.file.class": classes + "FileConfigProvider", "config.providers.env.class": classes + "EnvVarConfigProvider"})
	}
}

// Scram has SASL_SSL for the broker, and an open ZooKeeper.
func (s *SecuredSetup) Scram() {
	s.Protocol, s.Broker = "SASL_SSL", s.stores("PKCS12", false)
	login := clitest.ByPassword("org.apache.kafka.common.security.scram.ScramLoginModule required", "kafka", LoginSecret) + ";"
	s.Client = map[string]string{"sasl.mechanism": "SCRAM-SHA-512", "sasl.jaas.config": login,
		"ssl.truststore.location": s.Broker["ssl.truststore.location"], "ssl.truststore.password": LoginSecret}
	maps.Copy(s.Broker, map[string]string{"sasl.enabled.mechanisms": "SCRAM-SHA-512", "sasl.mechanism.inter.broker.protocol": "SCRAM-SHA-512",
		"listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config": login})
}

// EncryptedPEM has client certificates for the broker, and an open ZooKeeper.
func (s *SecuredSetup) EncryptedPEM() {
	ca := testcert.NewAuthority(s.T)
	cert, key := ca.Issue(s.T, pkix.Name{CommonName: "kafka"}, "localhost")
	encrypted, err := exec.Command("openssl", "pkcs8", "-topk8", "-in", clitest.PEMFile(s.T, key), "-v1", "PBE-SHA1-3DES", "-passout", "pass:"+LoginSecret).Output()
	if err != nil {
		s.T.Fatal("openssl: ", err)
	}
	s.Protocol = "SSL"
	s.Client = map[string]string{"ssl.keystore.type": "PEM", "ssl.keystore.location": clitest.PEMFile(s.T, string(encrypted)+cert), "ssl.key.password": LoginSecret,
		"ssl.truststore.type": "PEM", "ssl.truststore.location": clitest.PEMFile(s.T, ca.PEM)}
	maps.Copy(s.Broker, s.Client)
	s.Broker["ssl.client.auth"] = "required"
}

// Start starts ZooKeeper and the broker.
func (s *SecuredSetup) Start() *realkafka.SecuredCluster {
	c := realkafka.StartSecured(s.T, s.Jars, s.Security)
	if s.Client["sasl.mechanism"] == "SCRAM-SHA-512" { // the broker's own user must be there first
		s.Tool("org.apache.zookeeper.ZooKeeperMain", "-server", c.ZooKeepers[0].Addr, "create", "/kafka")
		s.Tool("kafka.admin.ConfigCommand", "--zookeeper", c.Connect, "--alter", "--entity-type", "users", "--entity-name", "kafka", "--add-config", "SCRAM-SHA-512=[password="+LoginSecret+"]")
	}
	c.StartBroker()
	return c
}

func (s *SecuredSetup) Tool(main string, args ...string) {
	s.T.Helper()
	if _, err := s.Jars.With(s.toolOptions...).Tool(s.T, "", main, args...); err != nil {
		s.T.Fatal(err)
	}
}

// ClientFile writes client.properties.
func (s *SecuredSetup) ClientFile() string {
	s.Client["security.protocol"] = s.Protocol
	return realkafka.WriteProperties(s.T, s.Dir, "client.properties", s.Client)
}
