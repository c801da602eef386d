//go:build real

package realtest

import (
	"fmt"
	"maps"
	"path/filepath"
	"strings"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
)

// These methods configure a SecuredSetup (see logins.go) for one kind of SASL login.

const (
	plainModule = "org.apache.kafka.common.security.plain.PlainLoginModule required"
	scramModule = "org.apache.kafka.common.security.scram.ScramLoginModule required"
)

// JAAS writes a JAAS file and returns its path. sections alternates between a section's name and its
// login module.
func (s *SecuredSetup) JAAS(name string, sections ...string) string {
	var text strings.Builder
	for i := 0; i < len(sections); i += 2 {
		fmt.Fprintf(&text, "%s {\n  %s;\n};\n", sections[i], sections[i+1])
	}
	return realkafka.WriteFile(s.T, s.Dir, name, text.String())
}

// KeytabLogin returns a JAAS login module that logs in with a keytab.
func KeytabLogin(principal, keytab string) string {
	return fmt.Sprintf(`%s useKeyTab=true storeKey=true keyTab="%s" principal="%s@%s"`,
		clitest.KerberosModule, keytab, principal, realkafka.Realm)
}

// Digest secures ZooKeeper with DIGEST-MD5. The operator has the broker's JAAS file in KAFKA_OPTS.
// brokerSections are further sections for that file.
func (s *SecuredSetup) Digest(brokerSections ...string) {
	users := fmt.Sprintf(`%s user_kafka="%s" user_ann="päss"`, clitest.DigestModule, LoginSecret)
	s.ZooKeeper["authProvider.sasl"] = clitest.SaslProvider
	s.ZooKeeperOptions = []string{clitest.JaasOption + s.JAAS("zk.jaas", "Server", users)}

	login := clitest.PasswordLogin(clitest.DigestModule, "kafka", LoginSecret)
	s.Broker["zookeeper.set.acl"] = "true"
	s.BrokerJAAS = s.JAAS("kafka.jaas", append(brokerSections, "Client", login)...)
	s.BrokerOptions = []string{clitest.JaasOption + s.BrokerJAAS}

	s.toolOptions = s.BrokerOptions
	s.T.Setenv("KAFKA_OPTS", "-Xss1m "+clitest.JaasOption+s.BrokerJAAS)
}

// RequireSASL makes ZooKeeper reject clients that don't log in with DIGEST-MD5, and secures the broker
// with SASL/PLAIN. The operator passes both logins with --jaas.
func (s *SecuredSetup) RequireSASL() {
	login := clitest.PasswordLogin(plainModule, "kafka", LoginSecret)
	serverLogin := fmt.Sprintf(`%s user_kafka="%s"`, login, LoginSecret)
	s.Digest("KafkaServer", serverLogin, "KafkaClient", login)
	s.ZooKeeper["sessionRequireClientSASLAuth"] = "true"

	s.Protocol = "SASL_PLAINTEXT"
	s.Broker["sasl.enabled.mechanisms"] = "PLAIN"
	s.Broker["sasl.mechanism.inter.broker.protocol"] = "PLAIN"

	s.Client["sasl.mechanism"] = "PLAIN"
	s.T.Setenv("KAFKA_OPTS", "")
	s.Flags = []string{"--jaas", s.BrokerJAAS}
}

// Scram secures the broker with SCRAM-SHA-512 over TLS, and leaves ZooKeeper open.
func (s *SecuredSetup) Scram() {
	login := clitest.PasswordLogin(scramModule, "kafka", LoginSecret) + ";"

	s.Protocol = "SASL_SSL"
	s.Broker = s.makeStores("PKCS12", false)
	maps.Copy(s.Broker, map[string]string{
		"sasl.enabled.mechanisms":                               "SCRAM-SHA-512",
		"sasl.mechanism.inter.broker.protocol":                  "SCRAM-SHA-512",
		"listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config": login,
	})

	s.Client = map[string]string{
		"sasl.mechanism":          "SCRAM-SHA-512",
		"sasl.jaas.config":        login,
		"ssl.truststore.location": s.Broker["ssl.truststore.location"],
		"ssl.truststore.password": LoginSecret,
	}
}

// Kerberos starts a KDC, and secures ZooKeeper and the broker with keytabs. The operator has the
// broker's JAAS file and krb5.conf in KAFKA_OPTS.
func (s *SecuredSetup) Kerberos() {
	s.KDC = realkafka.StartKDC(s.T)
	s.Keytab = s.KDC.AddPrincipal("kafka/localhost")
	login := KeytabLogin("kafka/localhost", s.Keytab)
	zooKeeperLogin := KeytabLogin("zookeeper/localhost", s.KDC.AddPrincipal("zookeeper/localhost"))

	maps.Copy(s.ZooKeeper, map[string]string{
		"authProvider.sasl":                 clitest.SaslProvider,
		"kerberos.removeHostFromPrincipal":  "true",
		"kerberos.removeRealmFromPrincipal": "true",
	})
	s.ZooKeeperOptions = []string{s.krb5Option(), clitest.JaasOption + s.JAAS("zk.jaas", "Server", zooKeeperLogin)}

	s.Protocol = "SASL_PLAINTEXT"
	maps.Copy(s.Broker, map[string]string{
		"sasl.kerberos.service.name": "kafka",
		"zookeeper.set.acl":          "true",
		"authorizer.class.name":      "kafka.security.authorizer.AclAuthorizer",
		"super.users":                "User:kafka", // the principal's short name
	})
	s.BrokerJAAS = s.JAAS("kafka.jaas", "KafkaServer", login, "Client", login)
	s.BrokerOptions = []string{s.krb5Option(), clitest.JaasOption + s.BrokerJAAS}

	s.Client = map[string]string{"sasl.kerberos.service.name": "kafka", "sasl.jaas.config": login + ";"}
	s.toolOptions = s.BrokerOptions
	s.T.Setenv("KAFKA_OPTS", strings.Join(s.BrokerOptions, " "))
}

func (s *SecuredSetup) krb5Option() string { return "-Djava.security.krb5.conf=" + s.KDC.Config }

// UseTicketCache changes a Kerberos setup so that the operator logs in with a ticket cache instead of the
// broker's keytab. It returns the name of the cache, which is still empty.
func (s *SecuredSetup) UseTicketCache() (cache string) {
	login := clitest.KerberosModule + " useTicketCache=true"
	jaasOption := clitest.JaasOption + s.JAAS("operator.jaas", "KafkaClient", login, "Client", login)
	s.toolOptions = []string{s.krb5Option(), jaasOption}
	delete(s.Client, "sasl.jaas.config")

	cache = "FILE:" + filepath.Join(s.Dir, "tickets")
	s.T.Setenv("KAFKA_OPTS", jaasOption)
	s.T.Setenv("KRB5_CONFIG", s.KDC.Config)
	s.T.Setenv("KRB5CCNAME", cache)
	return cache
}

// KerberosWithTicket sets up Kerberos for an operator who has run kinit.
func (s *SecuredSetup) KerberosWithTicket() {
	s.Kerberos()
	cache := s.UseTicketCache()
	s.KDC.Run("kinit", "-c", cache, "-k", "-t", s.Keytab, "kafka/localhost")
}
