package realkafka

import (
	"cmp"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/go-zookeeper/zk"
	"github.com/twmb/franz-go/pkg/kgo"
)

// Options describe the cluster to start. The zero value is three brokers under /kafka, with their
// own ZooKeeper.
type Options struct {
	Brokers       int                         // number of brokers, with IDs from 1; 0 means 3
	Chroot        string                      // "" means /kafka, and "/" means no chroot
	BrokerConf    map[string]string           // overrides the default broker configs
	PerBrokerConf map[int32]map[string]string // overrides BrokerConf for single brokers
	Heap          string                      // each broker's heap, as for Java's -Xmx; "" means 400m
	ZooKeeper     string                      // comma-separated addresses of a running ZooKeeper; "" starts one
	NoAutoStart   bool                        // don't start the brokers; the test calls StartBroker

	// Listener adds a second listener, as NAME://HOST:PORT. It works only with a single broker.
	Listener string
	// Links gives each broker two listeners: CLIENT for clients, and INTERNAL, behind a Link, for brokers.
	Links bool
	// Login requires a SASL login on every listener, and enforces ACLs. It excludes Listener and Links.
	Login bool
	// ClientTLS, if set, enables TLS on every listener. BrokerConf must provide the stores. It excludes Login.
	ClientTLS *tls.Config

	// Debuggable lets a Java debugger attach to the brokers, which HoldController needs.
	Debuggable bool
	// AsInProduction starts the brokers with the JVM options and log levels of Kafka's own start
	// script, for measurements. Otherwise they start fast and log everything.
	AsInProduction bool
}

// Cluster is a ZooKeeper and some real brokers, all on loopback.
type Cluster struct {
	ZooKeeper *ZooKeeper // nil if Options named a running one
	ZKAddr    string     // host:port of ZooKeeper
	Chroot    string     // such as /kafka
	Conn      *zk.Conn   // the test's own ZooKeeper session

	t       testing.TB
	jars    *Jars
	opts    Options
	workDir string
	client  *kgo.Client // created by the first call of Client
	quorum  *Quorum     // nil until a migration is planned

	// By broker ID:
	ports           map[int32]int
	procs           map[int32]*process // the most recently started process
	links           map[int32]*Link
	modes           map[int32]Mode   // absent means ZooKeeperMode
	unusedAddresses map[int32]string // see AdvertiseUnusedPort
	installed       map[int32]installation
}

// StartCluster starts ZooKeeper and the brokers, and waits until each broker knows all
// others. Broker 1 starts first, so it becomes the controller, unless there is a
// /controller already.
func StartCluster(t testing.TB, jars *Jars, opts Options) *Cluster {
	t.Helper()
	opts.Brokers = cmp.Or(opts.Brokers, 3)
	opts.Chroot = cmp.Or(opts.Chroot, "/kafka")
	opts.Heap = cmp.Or(opts.Heap, "400m")

	c := &Cluster{
		ZKAddr: opts.ZooKeeper,
		Chroot: strings.TrimSuffix(opts.Chroot, "/"),
		t:      t,
		jars:   jars,

		installed: map[int32]installation{},
		opts:      opts,
		workDir:   t.TempDir(),
		ports:     map[int32]int{},
		procs:     map[int32]*process{},
		links:     map[int32]*Link{},
		modes:     map[int32]Mode{},
	}
	for id := int32(1); id <= int32(opts.Brokers); id++ {
		c.ports[id] = FreePort(t)
		if opts.Links {
			c.links[id] = startLink(t)
		}
	}

	if c.ZKAddr == "" {
		c.ZooKeeper = StartZooKeeper(t, jars)
		c.ZKAddr = c.ZooKeeper.Addr
	}
	c.Conn = Dial(t, c.ZKAddr)

	if !opts.NoAutoStart {
		c.StartAll()
	}
	return c
}

// IDs returns all broker ids in ascending order, including those of dead brokers.
func (c *Cluster) IDs() []int32 { return slices.Sorted(maps.Keys(c.ports)) }

// Connect returns ZooKeeper's address with the chroot, as in the setting
// zookeeper.connect.
func (c *Cluster) Connect() string { return c.ZKAddr + c.Chroot }

// Bootstrap returns host:port of all brokers in the order of their ids, separated by
// commas.
func (c *Cluster) Bootstrap() string { return strings.Join(c.addrs(), ",") }

func (c *Cluster) addrs() []string {
	var addrs []string
	for _, id := range c.IDs() {
		addrs = append(addrs, c.addr(id))
	}
	return addrs
}

// addr returns the address at which a broker listens for clients.
func (c *Cluster) addr(id int32) string { return loopback(c.ports[id]) }

// LogPath returns the file with a broker's output. It contains everything that the broker
// logs, including the controller's log and all state changes.
func (c *Cluster) LogPath(id int32) string {
	return fmt.Sprintf("%s/%s.log", c.workDir, brokerName(id))
}

// PropertiesPath returns the server.properties of a broker that has been started.
func (c *Cluster) PropertiesPath(id int32) string {
	return fmt.Sprintf("%s/%s.properties", c.workDir, brokerName(id))
}

// DataDir returns a broker's log.dirs.
func (c *Cluster) DataDir(id int32) string { return fmt.Sprintf("%s/data-%d", c.workDir, id) }

func brokerName(id int32) string { return fmt.Sprintf("broker-%d", id) }

// settings returns a broker's configs: those with which the recordings were made, adjusted for the
// cluster's Options and the broker's Mode.
func (c *Cluster) settings(id int32) map[string]string {
	conf := map[string]string{
		"broker.id":         strconv.Itoa(int(id)),
		"zookeeper.connect": c.Connect(),
		"listeners":         c.protocol() + "://" + c.addr(id),
		"log.dirs":          c.DataDir(id),

		"auto.create.topics.enable":      "false",
		"auto.leader.rebalance.enable":   "false",
		"replica.lag.time.max.ms":        "4000",
		"zookeeper.session.timeout.ms":   "6000",
		"log.cleaner.dedupe.buffer.size": "2000000",
		"num.io.threads":                 "4",
		"num.network.threads":            "2",

		"offsets.topic.replication.factor": "1",
	}

	if c.opts.Listener != "" {
		conf["listeners"] += "," + c.opts.Listener
	}
	if link := c.links[id]; link != nil {
		advertised := cmp.Or(c.unusedAddresses[id], c.addr(id))
		link.addListeners(conf, c.addr(id), advertised)
	}

	maps.Copy(conf, c.opts.BrokerConf)
	maps.Copy(conf, c.opts.PerBrokerConf[id])
	maps.Copy(conf, c.installed[id].conf)
	c.addModeSettings(id, conf)
	c.addLogin(conf)
	return conf
}

// ControllerID returns the id in /controller. If there is no controller, the test fails.
func (c *Cluster) ControllerID() int32 {
	c.t.Helper()
	id, err := c.controller()
	if err != nil {
		c.t.Fatal(err)
	}
	return id
}

func (c *Cluster) controller() (int32, error) {
	path := c.Chroot + "/controller"
	data, _, err := c.Conn.Get(path)
	if err != nil {
		return 0, fmt.Errorf("read %s: %w", path, err)
	}

	var znode struct {
		ID *int32 `json:"brokerid"`
	}
	if err := json.Unmarshal(data, &znode); err != nil {
		return 0, fmt.Errorf("read %s: %q: %w", path, data, err)
	}
	if znode.ID == nil {
		return 0, fmt.Errorf("read %s: %q has no brokerid", path, data)
	}
	return *znode.ID, nil
}
