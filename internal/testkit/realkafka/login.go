package realkafka

import (
	"cmp"
	"fmt"
	"maps"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/plain"
)

// A User is a SASL/PLAIN account in a cluster with Options.Login. Both users are super users, unless
// Options.BrokerConf sets super.users.
type User string

const (
	BrokerUser User = "kafka" // accepted by brokers and KRaft controllers
	Operator   User = "ops"   // accepted only by brokers
)

func (u User) password() string { return string(u) + "-secret" }

// jaas returns a JAAS config that logs in as u. On a server, it also lets the accepted users log in.
func (u User) jaas(accepted ...User) string {
	const module = "org.apache.kafka.common.security.plain.PlainLoginModule"
	text := fmt.Sprintf(`%s required username="%s" password="%s"`, module, u, u.password())
	for _, other := range accepted {
		text += fmt.Sprintf(` user_%s="%s"`, other, other.password())
	}
	return text + ";"
}

// protocol returns the security protocol of every listener. It is also the name of the brokers' listener.
func (c *Cluster) protocol() string {
	switch {
	case c.opts.Login:
		return "SASL_PLAINTEXT"
	case c.opts.ClientTLS != nil:
		return "SSL"
	}
	return "PLAINTEXT"
}

// addLogin adds the configs that a broker or KRaft controller needs for Options.Login.
func (c *Cluster) addLogin(conf map[string]string) {
	if !c.opts.Login {
		return
	}

	authorizer := "kafka.security.authorizer.AclAuthorizer"
	if isKRaft := conf["process.roles"] != ""; isKRaft {
		authorizer = "org.apache.kafka.metadata.authorizer.StandardAuthorizer"
	}
	defaultSuperUsers := fmt.Sprintf("User:%s;User:%s", BrokerUser, Operator)

	maps.Copy(conf, map[string]string{
		"inter.broker.listener.name":           c.protocol(),
		"sasl.enabled.mechanisms":              "PLAIN",
		"sasl.mechanism.inter.broker.protocol": "PLAIN",
		"sasl.mechanism.controller.protocol":   "PLAIN",
		"authorizer.class.name":                authorizer,
		"super.users":                          cmp.Or(conf["super.users"], defaultSuperUsers),

		"listener.name.sasl_plaintext.plain.sasl.jaas.config": BrokerUser.jaas(BrokerUser, Operator),
		"listener.name.controller.plain.sasl.jaas.config":     BrokerUser.jaas(BrokerUser),
	})
}

// ClientOptions returns the options with which a Kafka client reaches the brokers. With Options.Login,
// the client logs in as Operator.
func (c *Cluster) ClientOptions() []kgo.Opt {
	options := []kgo.Opt{kgo.SeedBrokers(c.addrs()...), kgo.ClientID("kstate-test")}
	if c.opts.Login {
		auth := plain.Auth{User: string(Operator), Pass: Operator.password()}
		options = append(options, kgo.SASL(auth.AsMechanism()))
	}
	if c.opts.ClientTLS != nil {
		options = append(options, kgo.DialTLSConfig(c.opts.ClientTLS))
	}
	return options
}

// CommandConfig writes a file for --command-config that logs in as u, and returns its path.
func (c *Cluster) CommandConfig(u User) string {
	c.t.Helper()
	return WriteProperties(c.t, c.workDir, string(u)+"-client.properties", map[string]string{
		"security.protocol": c.protocol(),
		"sasl.mechanism":    "PLAIN",
		"sasl.jaas.config":  u.jaas(),
	})
}
