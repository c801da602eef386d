package realkafka

import (
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

const (
	brokerStartTimeout = 120 * time.Second
	// askTimeout is how long one request to one broker may take while we wait for the
	// broker.
	askTimeout = 5 * time.Second
)

// Options say which cluster to start. The zero value is three brokers under /kafka, with
// their own ZooKeeper.
type Options struct {
	Brokers    int                         // ids 1 to Brokers; 0 means 3
	Chroot     string                      // "" means /kafka, and "/" none
	BrokerConf map[string]string           // broker settings in addition to the usual ones; they win
	OfBroker   map[int32]map[string]string // settings of single brokers; they win over BrokerConf
	Heap       string                      // of each broker, as Java's -Xmx; "" means 400m
	ZooKeeper  string                      // host:port of a running ZooKeeper, or several with commas; "" starts one
	Hold       bool                        // don't start the brokers; the test calls StartBroker
	Listener   string                      // a second listener as NAME://HOST:PORT, only for a single broker
	Links      bool                        // clients use the listener CLIENT, and brokers INTERNAL, behind a Link
	Login      bool                        // every listener asks for a User, and ACLs are enforced; not with Listener or Links
	ClientTLS  *tls.Config                 // if set, every listener has TLS, by the settings in BrokerConf; not with Login
	Debuggable bool                        // for HoldController
	// AsInProduction starts the brokers with the options and log levels of Kafka's own
	// start script, for measurements. Otherwise they start fast and log everything.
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
		ZKAddr:  opts.ZooKeeper,
		Chroot:  strings.TrimSuffix(opts.Chroot, "/"),
		t:       t,
		jars:    jars,
		opts:    opts,
		workDir: t.TempDir(),
		ports:   map[int32]int{},
		procs:   map[int32]*process{},
		links:   map[int32]*Link{},
		modes:   map[int32]Mode{},
	}
	for id := int32(1); id <= int32(opts.Brokers); id++ {
		c.ports[id] = freePort(t)
		if opts.Links {
			c.links[id] = startLink(t)
		}
	}

	if c.ZKAddr == "" {
		c.ZooKeeper = StartZooKeeper(t, jars)
		c.ZKAddr = c.ZooKeeper.Addr
	}
	c.Conn = Dial(t, c.ZKAddr)

	if !opts.Hold {
		c.StartAll()
	}
	return c
}

// StartAll starts all brokers and waits until each knows all others. If there is no
// controller yet, the first broker starts alone and becomes the controller.
func (c *Cluster) StartAll() {
	c.t.Helper()
	ids := c.IDs()
	rest := ids
	if _, err := c.controller(); err != nil {
		c.StartBroker(ids[0])
		c.WaitBrokers(ids[0])
		rest = ids[1:]
	}
	for _, id := range rest {
		c.StartBroker(id)
	}
	c.WaitBrokers(ids...)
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
	var out []string
	for _, id := range c.IDs() {
		out = append(out, loopback(c.ports[id]))
	}
	return out
}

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
	maps.Copy(conf, c.opts.OfBroker[id])
	c.addModeSettings(id, conf)
	c.addLogin(conf)
	return conf
}

// PID returns the process id of a running broker.
func (c *Cluster) PID(id int32) int {
	c.t.Helper()
	if !c.procs[id].running() {
		c.t.Fatalf("the process id of broker %d: it does not run", id)
	}
	return c.procs[id].cmd.Process.Pid
}

// KillBroker kills a broker (SIGKILL). The broker stays registered until its ZooKeeper
// session expires.
func (c *Cluster) KillBroker(id int32) { c.t.Helper(); c.procs[id].stop(c.t, sigKill) }

// TermBroker ends a broker with SIGTERM, which starts a controlled shutdown, and waits
// until the process has ended.
func (c *Cluster) TermBroker(id int32) { c.t.Helper(); c.procs[id].stop(c.t, sigTerm) }

// StopBroker is what a service manager does: SIGTERM, and SIGKILL if the broker still runs after some time.
func (c *Cluster) StopBroker(id int32, grace time.Duration) {
	c.t.Helper()
	p := c.procs[id]
	kill := time.AfterFunc(grace, func() { _ = signalGroup(p.cmd.Process.Pid, sigKill) }) // it may have just ended
	defer kill.Stop()
	p.stop(c.t, sigTerm)
}

// Runs tells whether a broker's process is there, even if it is paused.
func (c *Cluster) Runs(id int32) bool { return c.procs[id].running() }

// WaitBrokerExit waits until a broker ends by itself, as one does that fails to start.
func (c *Cluster) WaitBrokerExit(id int32) {
	c.t.Helper()
	select {
	case <-c.procs[id].exited:
	case <-time.After(brokerStartTimeout):
		c.t.Fatalf("broker %d still runs after %v", id, brokerStartTimeout)
	}
}

// PauseBroker stops a broker's process (SIGSTOP). Its connections stay open, but it
// answers nothing, and its session expires.
func (c *Cluster) PauseBroker(id int32) { c.t.Helper(); c.procs[id].pause(c.t) }

// ResumeBroker lets a paused broker continue.
func (c *Cluster) ResumeBroker(id int32) { c.t.Helper(); c.procs[id].signal(c.t, sigCont) }

// WaitBrokers waits until these brokers are registered, there is a controller, and it has
// told each broker about all of them.
func (c *Cluster) WaitBrokers(ids ...int32) {
	c.t.Helper()
	var ps []*process
	for _, id := range ids {
		if c.procs[id].running() {
			ps = append(ps, c.procs[id])
		}
	}
	await(c.t, brokerStartTimeout, fmt.Sprintf("brokers %v", ids), ps, func() error {
		registered, _, err := c.Conn.Children(c.Chroot + "/brokers/ids")
		if err != nil {
			return fmt.Errorf("list %s/brokers/ids: %w", c.Chroot, err)
		}
		for _, id := range ids {
			if !slices.Contains(registered, strconv.Itoa(int(id))) {
				return fmt.Errorf("registered are %v", registered)
			}
		}
		if _, err := c.controller(); err != nil {
			return err
		}
		for _, id := range ids {
			if err := c.knows(id, ids); err != nil {
				return fmt.Errorf("metadata of broker %d: %w", id, err)
			}
		}
		return nil
	})
}

// knows returns an error unless the broker's metadata, which comes from the controller,
// contains all ids.
func (c *Cluster) knows(id int32, ids []int32) error {
	ctx, cancel := context.WithTimeout(context.Background(), askTimeout)
	defer cancel()
	seeds := c.Client().SeedBrokers()
	req := kmsg.NewPtrMetadataRequest()
	req.Topics = []kmsg.MetadataRequestTopic{} // brokers only
	resp, err := req.RequestWith(ctx, seeds[slices.Index(c.IDs(), id)])
	if err != nil {
		return err
	}
	for _, want := range ids {
		if !slices.ContainsFunc(resp.Brokers, func(b kmsg.MetadataResponseBroker) bool { return b.NodeID == want }) {
			return fmt.Errorf("no broker %d yet", want)
		}
	}
	return nil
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
	var who struct {
		ID *int32 `json:"brokerid"`
	}
	if err := json.Unmarshal(data, &who); err != nil {
		return 0, fmt.Errorf("read %s: %q: %w", path, data, err)
	}
	if who.ID == nil {
		return 0, fmt.Errorf("read %s: %q has no brokerid", path, data)
	}
	return *who.ID, nil
}

// addr returns the address at which a broker listens for clients.
func (c *Cluster) addr(id int32) string { return loopback(c.ports[id]) }
