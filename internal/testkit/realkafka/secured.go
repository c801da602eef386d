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

// Security describes how to secure a cluster. Its configs override the default ones.
type Security struct {
	Servers          int               // number of ZooKeeper servers; 0 means 1
	ZooKeeper        map[string]string // ZooKeeper's configs
	ZooKeeperOptions []string          // ZooKeeper's JVM options
	ZooKeeperTLS     bool              // the broker connects to a second ZooKeeper port, which uses TLS

	Protocol      string            // the security protocol of the broker's only listener
	Broker        map[string]string // the broker's configs
	BrokerOptions []string          // the broker's JVM options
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
	c := &SecuredCluster{t: t, jars: jars, security: security, workDir: t.TempDir(), Bootstrap: localhost(FreePort(t))}
	c.DataDir = filepath.Join(c.workDir, "data")

	var addresses []string
	ensembleConf := map[string]string{"initLimit": "60", "syncLimit": "30"}
	for id := 1; id <= max(security.Servers, 1); id++ {
		addresses = append(addresses, c.addZooKeeper(id))
		// Each member has one port for the quorum and one for leader elections.
		ensembleConf[fmt.Sprintf("server.%d", id)] = fmt.Sprintf("%s:%d", loopback(FreePort(t)), FreePort(t))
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

	tlsPort := FreePort(c.t)
	maps.Copy(z.overrides, map[string]string{
		"secureClientPort":        strconv.Itoa(tlsPort),
		"secureClientPortAddress": "127.0.0.1",
		"serverCnxnFactory":       "org.apache.zookeeper.server.NettyServerCnxnFactory",
	})
	return localhost(tlsPort)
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

// BrokerLogPath returns the path of the broker's log. The broker must have been started.
func (c *SecuredCluster) BrokerLogPath() string { return c.broker.logPath }

// AwaitBrokerLog waits until the broker has logged a text.
func (c *SecuredCluster) AwaitBrokerLog(text string) {
	c.t.Helper()
	c.broker.awaitLog(c.t, brokerStartTimeout, text)
}

// TermBroker ends the broker with a controlled shutdown.
func (c *SecuredCluster) TermBroker() {
	c.t.Helper()
	c.broker.stop(c.t, sigTerm)
}
