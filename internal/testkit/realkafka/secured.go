package realkafka

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
)

// Security says how to secure a cluster. The settings are in addition to the usual ones.
type Security struct {
	Servers          int // of ZooKeeper; 0 means 1
	ZooKeeper        map[string]string
	ZooKeeperOptions []string // of its JVM
	ZooKeeperTLS     bool     // the broker connects to a second port, with TLS
	Protocol         string   // of the broker's only listener
	Broker           map[string]string
	BrokerOptions    []string
}

// SecuredCluster is ZooKeeper and one broker, which are addressed as localhost. Unlike a Cluster, it
// has no clients of its own, because those could not log in.
type SecuredCluster struct {
	ZooKeepers []*ZooKeeper
	Connect    string // the value of zookeeper.connect
	Bootstrap  string // the broker's address
	Properties string // path of the broker's properties file, once it has started
	DataDir    string // the broker's log.dirs

	t        testing.TB
	jars     *Jars
	security Security
	workDir  string
	broker   *process
}

// StartSecured starts ZooKeeper, but not the broker. Call StartBroker for that.
func StartSecured(t testing.TB, jars *Jars, security Security) *SecuredCluster {
	t.Helper()
	c := &SecuredCluster{t: t, jars: jars, security: security, workDir: t.TempDir(), Bootstrap: localhost(freePort(t))}
	c.DataDir = filepath.Join(c.workDir, "data")

	var addresses []string
	ensembleConf := map[string]string{"initLimit": "60", "syncLimit": "30"}
	for id := 1; id <= max(security.Servers, 1); id++ {
		addresses = append(addresses, c.addZooKeeper(id))
		// Each member has one port for the quorum and one for leader elections.
		ensembleConf[fmt.Sprintf("server.%d", id)] = fmt.Sprintf("%s:%d", loopback(freePort(t)), freePort(t))
	}
	c.Connect = strings.Join(addresses, ",") + "/kafka"

	// Launch all members before waiting for any, because a member serves only once there is a quorum.
	for _, z := range c.ZooKeepers {
		if security.Servers > 1 {
			maps.Copy(z.overrides, ensembleConf)
		}
		z.launch()
	}
	for _, z := range c.ZooKeepers {
		z.awaitServing()
	}
	return c
}

// StartBroker starts broker 1, and waits until it is ready.
func (c *SecuredCluster) StartBroker() {
	c.t.Helper()
	protocol := c.security.Protocol
	conf := map[string]string{
		"broker.id":         "1",
		"zookeeper.connect": c.Connect,
		"log.dirs":          c.DataDir,

		"listeners":                      protocol + "://" + strings.Replace(c.Bootstrap, "localhost", "127.0.0.1", 1),
		"advertised.listeners":           protocol + "://" + c.Bootstrap,
		"security.inter.broker.protocol": protocol,

		"zookeeper.session.timeout.ms":             "60000",
		"auto.leader.rebalance.enable":             "false",
		"log.cleaner.enable":                       "false",
		"offsets.topic.replication.factor":         "1",
		"transaction.state.log.replication.factor": "1",
		"transaction.state.log.min.isr":            "1",
	}
	maps.Copy(conf, c.security.Broker)

	c.broker = launchJava(c.t, c.jars.With(c.security.BrokerOptions...), javaServer{
		name:      "broker",
		mainClass: kafkaMainClass,
		conf:      conf,
		workDir:   c.workDir,
		heap:      "300m",
	})
	c.Properties = filepath.Join(c.workDir, "broker.properties")
	c.AwaitBrokerLog("[KafkaServer id=1] started")
}

// StartController formats and starts a KRaft controller with the broker's cluster ID. The broker must
// have been started before.
func (c *SecuredCluster) StartController(conf map[string]string) {
	c.t.Helper()
	meta, err := os.ReadFile(filepath.Join(c.DataDir, "meta.properties"))
	if err != nil {
		c.t.Fatal(err)
	}
	_, rest, _ := strings.Cut(string(meta), "cluster.id=")
	clusterID, _, _ := strings.Cut(rest, "\n")

	configFile := WriteProperties(c.t, c.workDir, "format.properties", conf)
	if err := c.jars.formatStorage(c.t, clusterID, configFile); err != nil {
		c.t.Fatal(err)
	}
	launchJava(c.t, c.jars, javaServer{
		name:      "controller",
		mainClass: kafkaMainClass,
		conf:      conf,
		workDir:   c.workDir,
		heap:      controllerHeap,
	})
}

// AwaitBrokerLog waits until the broker has logged a text.
func (c *SecuredCluster) AwaitBrokerLog(text string) {
	c.t.Helper()
	c.broker.awaitLog(c.t, brokerStartTimeout, text)
}

// TermBroker ends the broker with a controlled shutdown.
func (c *SecuredCluster) TermBroker() { c.t.Helper(); c.broker.stop(c.t, sigTerm) }

// Stores are a key store and a trust store that keytool has made. Everybody has the same certificate.
type Stores struct{ Keys, Trust string }

// MakeStores makes stores of a type, JKS or PKCS12, for localhost. As in old days, they have Java 8's
// algorithms, and the host is only in the common name.
func MakeStores(t testing.TB, jars *Jars, storeType, password string, asInOldDays bool) Stores {
	t.Helper()
	dir := t.TempDir()
	s, ca := Stores{filepath.Join(dir, "keys"), filepath.Join(dir, "trust")}, filepath.Join(dir, "ca")
	subject, extensions := "CN=kafka,O=test", []string{"-ext", "san=dns:localhost,ip:127.0.0.1"}
	if asInOldDays {
		jars, subject, extensions = jars.With("-Dkeystore.pkcs12.legacy"), "CN=localhost,O=test", nil
	}
	keytool := func(store, in string, args ...string) string {
		t.Helper()
		out, err := jars.Tool(t, in, "sun.security.tools.keytool.Main", append(args, "-noprompt", "-keystore", store, "-storetype", storeType, "-storepass", password)...)
		if err != nil {
			t.Fatal(err)
		}
		return out
	}
	keytool(ca, "", "-genkeypair", "-keypass", password, "-keyalg", "RSA", "-dname", "CN=ca", "-ext", "bc:c")
	keytool(s.Keys, "", "-genkeypair", "-keypass", password, "-keyalg", "RSA", "-dname", subject)
	issuer := keytool(ca, "", "-exportcert", "-rfc")
	signed := keytool(ca, keytool(s.Keys, "", "-certreq"), append([]string{"-gencert", "-rfc"}, extensions...)...)
	for _, store := range []string{s.Keys, s.Trust} {
		keytool(store, issuer, "-importcert", "-alias", "ca")
	}
	keytool(s.Keys, signed, "-importcert")
	return s
}

// WriteProperties is WriteFile for settings.
func WriteProperties(t testing.TB, dir, name string, settings map[string]string) string {
	t.Helper()
	return WriteFile(t, dir, name, properties(settings))
}

// addZooKeeper prepares a ZooKeeper server, and returns the address at which the broker will reach it.
func (c *SecuredCluster) addZooKeeper(id int) (address string) {
	c.t.Helper()
	z := newZooKeeper(c.t, c.jars.With(c.security.ZooKeeperOptions...), c.security.ZooKeeper)
	c.ZooKeepers = append(c.ZooKeepers, z)
	if err := os.Mkdir(z.DataDir, 0o700); err != nil {
		c.t.Fatal(err)
	}
	WriteFile(c.t, z.DataDir, "myid", strconv.Itoa(id))
	if !c.security.ZooKeeperTLS {
		return localhost(z.port)
	}

	tlsPort := freePort(c.t)
	maps.Copy(z.overrides, map[string]string{
		"secureClientPort":        strconv.Itoa(tlsPort),
		"secureClientPortAddress": "127.0.0.1",
		"serverCnxnFactory":       "org.apache.zookeeper.server.NettyServerCnxnFactory",
	})
	return localhost(tlsPort)
}
