package realkafka

import (
	"cmp"
	"fmt"
	"maps"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/plain"
)

// User logs in to a cluster with Options.Login. Both are super users, unless Options.BrokerConf has super.users.
type User string

const (
	BrokerUser User = "kafka" // the brokers and the controllers accept it
	Operator   User = "ops"   // only the brokers accept it
)

func (u User) password() string { return string(u) + "-secret" }

// jaas logs in as this user, and accepts the others.
func (u User) jaas(accepted ...User) string {
	text := fmt.Sprintf(`org.apache.kafka.common.security.plain.PlainLoginModule required username="%s" password="%s"`, u, u.password())
	for _, other := range accepted {
		text += fmt.Sprintf(` user_%s="%s"`, other, other.password())
	}
	return text + ";"
}

// protocol is the security protocol of every listener, and the name of the brokers'.
func (c *Cluster) protocol() string {
	switch {
	case c.opts.Login:
		return "SASL_PLAINTEXT"
	case c.opts.ClientTLS != nil:
		return "SSL"
	}
	return "PLAINTEXT"
}

// addLogin adds what a broker or a controller needs for Options.Login.
func (c *Cluster) addLogin(conf map[string]string) {
	if !c.opts.Login {
		return
	}
	authorizer := "kafka.security.authorizer.AclAuthorizer"
	if conf["process.roles"] != "" {
		authorizer = "org.apache.kafka.metadata.authorizer.StandardAuthorizer"
	}
	maps.Copy(conf, map[string]string{
		"inter.broker.listener.name":           c.protocol(),
		"sasl.enabled.mechanisms":              "PLAIN",
		"sasl.mechanism.inter.broker.protocol": "PLAIN",
		"sasl.mechanism.controller.protocol":   "PLAIN",
		"authorizer.class.name":                authorizer,
		"super.users":                          cmp.Or(conf["super.users"], fmt.Sprintf("User:%s;User:%s", BrokerUser, Operator)),

		"listener.name.sasl_plaintext.plain.sasl.jaas.config": BrokerUser.jaas(BrokerUser, Operator),
		"listener.name.controller.plain.sasl.jaas.config":     BrokerUser.jaas(BrokerUser),
	})
}

// ClientOptions let a Kafka client reach the brokers, and log in if they ask for that.
func (c *Cluster) ClientOptions() []kgo.Opt {
	options := []kgo.Opt{kgo.SeedBrokers(c.addrs()...), kgo.ClientID("kstate-test")}
	if c.opts.Login {
		options = append(options, kgo.SASL(plain.Auth{User: string(Operator), Pass: Operator.password()}.AsMechanism()))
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
