package cli

import (
	"crypto/x509/pkix"
	"fmt"
	"maps"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	. "kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/testcert"
)

// loginSecret is every password of a secured cluster. kstate must never show it.
const loginSecret = "s3cret-of-the-test"

// securedSetup is a kind of secured cluster, and the files that its operator has.
type securedSetup struct {
	realkafka.Security
	t    *testing.T
	jars *realkafka.Jars
	dir  string
	kdc  *realkafka.KDC

	client      map[string]string // client.properties
	toolOptions []string          // KAFKA_OPTS of Kafka's tools
	flags       []string          // what the operator adds to --properties
	brokerJAAS  string
	keytab      string // the broker's
}

func newSecuredSetup(t *testing.T, version string) *securedSetup {
	s := &securedSetup{t: t, jars: realkafka.Require(t, version), dir: t.TempDir(), client: map[string]string{}}
	s.Protocol, s.ZooKeeper, s.Broker = "PLAINTEXT", map[string]string{}, map[string]string{}
	t.Setenv("XDG_STATE_HOME", s.dir)
	return s
}

// jaas writes a file with pairs of section and login module.
func (s *securedSetup) jaas(name string, sections ...string) string {
	var text strings.Builder
	for i := 0; i < len(sections); i += 2 {
		fmt.Fprintf(&text, "%s {\n  %s;\n};\n", sections[i], sections[i+1])
	}
	return realkafka.WriteFile(s.t, s.dir, name, text.String())
}

func byKeytab(principal, keytab string) string {
	return fmt.Sprintf(`%s useKeyTab=true storeKey=true keyTab="%s" principal="%s@%s"`, KerberosModule, keytab, principal, realkafka.Realm)
}

// digest has DIGEST-MD5 for ZooKeeper, with the JAAS file in KAFKA_OPTS.
func (s *securedSetup) digest(forBroker ...string) {
	s.ZooKeeper["authProvider.sasl"], s.Broker["zookeeper.set.acl"] = SaslProvider, "true"
	s.ZooKeeperOptions = []string{JaasOption + s.jaas("zk.jaas", "Server", fmt.Sprintf(`%s user_kafka="%s" user_ann="päss"`, DigestModule, loginSecret))}
	s.brokerJAAS = s.jaas("kafka.jaas", append(forBroker, "Client", ByPassword(DigestModule, "kafka", loginSecret))...)
	s.BrokerOptions = []string{JaasOption + s.brokerJAAS}
	s.toolOptions = s.BrokerOptions
	s.t.Setenv("KAFKA_OPTS", "-Xss1m "+s.BrokerOptions[0])
}

// required has a ZooKeeper that serves nobody else, PLAIN for the broker, and all logins in --jaas.
func (s *securedSetup) required() {
	login := ByPassword("org.apache.kafka.common.security.plain.PlainLoginModule required", "kafka", loginSecret)
	s.digest("KafkaServer", fmt.Sprintf(`%s user_kafka="%s"`, login, loginSecret), "KafkaClient", login)
	s.ZooKeeper["sessionRequireClientSASLAuth"] = "true"
	s.Protocol, s.client["sasl.mechanism"] = "SASL_PLAINTEXT", "PLAIN"
	s.Broker["sasl.enabled.mechanisms"], s.Broker["sasl.mechanism.inter.broker.protocol"] = "PLAIN", "PLAIN"
	s.t.Setenv("KAFKA_OPTS", "")
	s.flags = []string{"--jaas", s.brokerJAAS}
}

// kerberos has keytabs for ZooKeeper and the broker, with all files in KAFKA_OPTS.
func (s *securedSetup) kerberos() {
	s.kdc = realkafka.StartKDC(s.t)
	s.keytab = s.kdc.AddPrincipal("kafka/localhost")
	login, krb5 := byKeytab("kafka/localhost", s.keytab), "-Djava.security.krb5.conf="+s.kdc.Config
	maps.Copy(s.ZooKeeper, map[string]string{"authProvider.sasl": SaslProvider, "kerberos.removeHostFromPrincipal": "true", "kerberos.removeRealmFromPrincipal": "true"})
	s.ZooKeeperOptions = []string{krb5, JaasOption + s.jaas("zk.jaas", "Server", byKeytab("zookeeper/localhost", s.kdc.AddPrincipal("zookeeper/localhost")))}
	s.Protocol, s.brokerJAAS = "SASL_PLAINTEXT", s.jaas("kafka.jaas", "KafkaServer", login, "Client", login)
	maps.Copy(s.Broker, map[string]string{"sasl.kerberos.service.name": "kafka", "zookeeper.set.acl": "true",
		"authorizer.class.name": "kafka.security.authorizer.AclAuthorizer", "super.users": "User:kafka"}) // that needs the short name
	s.client = map[string]string{"sasl.kerberos.service.name": "kafka", "sasl.jaas.config": login + ";"}
	s.BrokerOptions = []string{krb5, JaasOption + s.brokerJAAS}
	s.toolOptions = s.BrokerOptions
	s.t.Setenv("KAFKA_OPTS", strings.Join(s.BrokerOptions, " "))
}

// useCache gives the operator a ticket cache, which is still empty, instead of the broker's files.
func (s *securedSetup) useCache() (cache string) {
	cache = "FILE:" + filepath.Join(s.dir, "tickets")
	login := KerberosModule + " useTicketCache=true"
	s.toolOptions = []string{s.BrokerOptions[0], JaasOption + s.jaas("operator.jaas", "KafkaClient", login, "Client", login)}
	delete(s.client, "sasl.jaas.config")
	s.t.Setenv("KAFKA_OPTS", s.toolOptions[1])
	s.t.Setenv("KRB5_CONFIG", s.kdc.Config)
	s.t.Setenv("KRB5CCNAME", cache)
	return cache
}

func (s *securedSetup) ticket() {
	s.kerberos()
	s.kdc.Run("kinit", "-c", s.useCache(), "-k", "-t", s.keytab, "kafka/localhost")
}

func (s *securedSetup) stores(storeType string, asInOldDays bool) map[string]string {
	made := realkafka.MakeStores(s.t, s.jars, storeType, loginSecret, asInOldDays)
	return map[string]string{"ssl.keystore.location": made.Keys, "ssl.keystore.password": loginSecret, "ssl.keystore.type": storeType,
		"ssl.truststore.location": made.Trust, "ssl.truststore.password": loginSecret, "ssl.truststore.type": storeType}
}

// certificates has client certificates for ZooKeeper and the broker.
func (s *securedSetup) certificates(storeType string, asInOldDays bool) {
	s.Protocol, s.ZooKeeperTLS, s.client = "SSL", true, s.stores(storeType, asInOldDays)
	for name, value := range s.client {
		s.ZooKeeper[strings.Replace(name, "store.", "Store.", 1)], s.Broker[name], s.Broker["zookeeper."+name] = value, value, value
	}
	s.ZooKeeper["authProvider.x509"] = "org.apache.zookeeper.server.auth.X509AuthenticationProvider"
	maps.Copy(s.Broker, map[string]string{"ssl.client.auth": "required", "zookeeper.set.acl": "true",
		"zookeeper.ssl.client.enable": "true", "zookeeper.clientCnxnSocket": "org.apache.zookeeper.ClientCnxnSocketNetty"})
}

// providers has every password in another file, or in the environment.
func (s *securedSetup) providers() {
	s.certificates("PKCS12", false)
	s.t.Setenv("STORE_PASSWORD", loginSecret)
	inFile := "${file:" + realkafka.WriteFile(s.t, s.dir, "secrets", "store="+loginSecret) + ":store}"
	for _, settings := range []map[string]string{s.Broker, s.client} {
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

// scram has SASL_SSL for the broker, and an open ZooKeeper.
func (s *securedSetup) scram() {
	s.Protocol, s.Broker = "SASL_SSL", s.stores("PKCS12", false)
	login := ByPassword("org.apache.kafka.common.security.scram.ScramLoginModule required", "kafka", loginSecret) + ";"
	s.client = map[string]string{"sasl.mechanism": "SCRAM-SHA-512", "sasl.jaas.config": login,
		"ssl.truststore.location": s.Broker["ssl.truststore.location"], "ssl.truststore.password": loginSecret}
	maps.Copy(s.Broker, map[string]string{"sasl.enabled.mechanisms": "SCRAM-SHA-512", "sasl.mechanism.inter.broker.protocol": "SCRAM-SHA-512",
		"listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config": login})
}

// encryptedPEM has client certificates for the broker, and an open ZooKeeper.
func (s *securedSetup) encryptedPEM() {
	ca := testcert.NewAuthority(s.t)
	cert, key := ca.Issue(s.t, pkix.Name{CommonName: "kafka"}, "localhost")
	encrypted, err := exec.Command("openssl", "pkcs8", "-topk8", "-in", PEMFile(s.t, key), "-v1", "PBE-SHA1-3DES", "-passout", "pass:"+loginSecret).Output()
	if err != nil {
		s.t.Fatal("openssl: ", err)
	}
	s.Protocol = "SSL"
	s.client = map[string]string{"ssl.keystore.type": "PEM", "ssl.keystore.location": PEMFile(s.t, string(encrypted)+cert), "ssl.key.password": loginSecret,
		"ssl.truststore.type": "PEM", "ssl.truststore.location": PEMFile(s.t, ca.PEM)}
	maps.Copy(s.Broker, s.client)
	s.Broker["ssl.client.auth"] = "required"
}

// start starts ZooKeeper and the broker.
func (s *securedSetup) start() *realkafka.SecuredCluster {
	c := realkafka.StartSecured(s.t, s.jars, s.Security)
	if s.client["sasl.mechanism"] == "SCRAM-SHA-512" { // the broker's own user must be there first
		s.tool("org.apache.zookeeper.ZooKeeperMain", "-server", c.ZooKeepers[0].Addr, "create", "/kafka")
		s.tool("kafka.admin.ConfigCommand", "--zookeeper", c.Connect, "--alter", "--entity-type", "users", "--entity-name", "kafka", "--add-config", "SCRAM-SHA-512=[password="+loginSecret+"]")
	}
	c.StartBroker()
	return c
}

func (s *securedSetup) tool(main string, args ...string) {
	s.t.Helper()
	if _, err := s.jars.With(s.toolOptions...).Tool(s.t, "", main, args...); err != nil {
		s.t.Fatal(err)
	}
}

// clientFile writes client.properties.
func (s *securedSetup) clientFile() string {
	s.client["security.protocol"] = s.Protocol
	return realkafka.WriteProperties(s.t, s.dir, "client.properties", s.client)
}
