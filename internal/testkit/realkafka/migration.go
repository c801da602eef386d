package realkafka

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

// Mode is how far a broker is on its way to KRaft.
type Mode string

const (
	ZooKeeperMode Mode = ""
	HybridMode    Mode = "hybrid" // ZooKeeper mode with the migration flag
	KRaftMode     Mode = "kraft"
)

const controllerStartTimeout = 3 * time.Minute

// Quorum is three KRaft controllers beside a cluster that still has a ZooKeeper.
type Quorum struct {
	// These apply from the next start on.
	Conf map[string]string // settings in addition to the usual ones; they win
	Jars *Jars

	c     *Cluster
	ports map[int32]int
	procs map[int32]*process // the latest process of each
}

// NewQuorum formats the controllers 3001 to 3003 for this cluster, starts them with the migration flag, and
// waits until they have created /migration.
func (c *Cluster) NewQuorum() *Quorum {
	c.t.Helper()
	q := c.PlanQuorum()
	q.Format()
	q.Start(true, q.IDs()...)
	await(c.t, controllerStartTimeout, "the controllers to begin", slices.Collect(maps.Values(q.procs)), func() error {
		there, _, err := c.Conn.Exists(c.Chroot + "/migration")
		if err == nil && !there {
			err = errors.New("there is no /migration yet")
		}
		return err
	})
	return q
}

// PlanQuorum only chooses the addresses of the controllers.
func (c *Cluster) PlanQuorum() *Quorum {
	q := &Quorum{Jars: c.jars, c: c, ports: map[int32]int{}, procs: map[int32]*process{}}
	for id := int32(3001); id <= 3003; id++ {
		q.ports[id] = freePort(c.t)
	}
	c.quorum = q
	return q
}

// Format prepares the log directories of all controllers.
func (q *Quorum) Format() {
	c := q.c
	c.t.Helper()
	data, _, err := c.Conn.Get(c.Chroot + "/cluster/id")
	var cluster struct{ ID string }
	if err == nil {
		err = json.Unmarshal(data, &cluster)
	}
	if err != nil {
		c.t.Fatalf("read the cluster's id: %v", err)
	}
	q.FormatAs(cluster.ID)
}

// FormatAs is Format with any cluster id. It deletes what the directories had.
func (q *Quorum) FormatAs(clusterID string) {
	c := q.c
	c.t.Helper()
	var formatting sync.WaitGroup
	failures := make([]error, len(q.ports))
	for i, id := range q.IDs() {
		if err := os.RemoveAll(filepath.Join(c.work, controllerName(id))); err != nil {
			c.t.Fatal(err)
		}
		args := []string{"format", "--cluster-id=" + clusterID, "--config", q.File(id)} // the id may begin with a minus
		formatting.Go(func() { _, failures[i] = c.jars.Tool(c.t, "", "kafka.tools.StorageTool", args...) })
	}
	formatting.Wait()
	if err := errors.Join(failures...); err != nil {
		c.t.Fatalf("format the controllers: %v", err)
	}
}

func controllerName(id int32) string { return fmt.Sprintf("controller-%d", id) }

// IDs returns the ids of all controllers in ascending order.
func (q *Quorum) IDs() []int32 { return slices.Sorted(maps.Keys(q.ports)) }

// File writes the settings of a controller with the migration flag, and returns the name of the file.
func (q *Quorum) File(id int32) string {
	return WriteProperties(q.c.t, q.c.work, controllerName(id)+"-migrating.properties", q.settings(id, true))
}

// listenerSettings are those that the controllers and the brokers share.
func (q *Quorum) listenerSettings() map[string]string {
	var voters []string
	for _, id := range q.IDs() {
		voters = append(voters, fmt.Sprintf("%d@%s", id, loopback(q.ports[id])))
	}
	return map[string]string{"controller.quorum.voters": strings.Join(voters, ","), "controller.listener.names": "CONTROLLER",
		"listener.security.protocol.map": fmt.Sprintf("%s:%[1]s,CONTROLLER:%[1]s", q.c.protocol())}
}

func (q *Quorum) settings(id int32, flag bool) map[string]string {
	conf := q.listenerSettings()
	maps.Copy(conf, map[string]string{
		"process.roles": "controller",
		"node.id":       strconv.Itoa(int(id)),
		"listeners":     "CONTROLLER://" + loopback(q.ports[id]),
		"log.dirs":      filepath.Join(q.c.work, controllerName(id)),

		"auto.leader.rebalance.enable":          "false",
		"controller.quorum.election.timeout.ms": "3000",
		"controller.quorum.fetch.timeout.ms":    "5000",
	})
	if flag {
		maps.Copy(conf, map[string]string{
			"zookeeper.metadata.migration.enable": "true",
			"zookeeper.connect":                   q.c.Connect(),
			"inter.broker.listener.name":          q.c.protocol(),
			"controller.quorum.fetch.timeout.ms":  "10000", // so that one without the flag misses a leader first, and wins
		})
	}
	q.c.addLogin(conf)
	maps.Copy(conf, q.Conf)
	return conf
}

// Start starts controllers with or without the migration flag, and waits until they listen. The first that
// becomes active without it finalizes the migration.
func (q *Quorum) Start(flag bool, ids ...int32) {
	q.c.t.Helper()
	for _, id := range ids {
		q.procs[id] = launchJava(q.c.t, q.Jars, controllerName(id), q.c.work, "250m", "kafka.Kafka", q.settings(id, flag), false)
	}
	for _, id := range ids {
		await(q.c.t, controllerStartTimeout, controllerName(id), []*process{q.procs[id]}, func() error { return listens(loopback(q.ports[id])) })
	}
}

// Runs tells whether a controller's process is there.
func (q *Quorum) Runs(id int32) bool { return q.procs[id].running() }

// Kill kills controllers (SIGKILL).
func (q *Quorum) Kill(ids ...int32) {
	q.c.t.Helper()
	for _, id := range ids {
		q.procs[id].stop(q.c.t, sigKill)
	}
}

// Finalized tells whether a controller has logged that it has finalized the migration.
func (q *Quorum) Finalized() bool {
	for _, p := range q.procs {
		if log, _ := os.ReadFile(p.log); bytes.Contains(log, []byte("Completing the ZK migration")) { // it may not have logged yet
			return true
		}
	}
	return false
}

// Restart ends a broker, and starts it in this mode. It returns before the
// broker is ready.
func (c *Cluster) Restart(id int32, mode Mode) {
	c.t.Helper()
	c.TermBroker(id)
	c.modes[id] = mode
	c.StartBroker(id)
}

// FileFor writes the settings that a broker would have in a mode, and returns the name of the file.
func (c *Cluster) FileFor(id int32, mode Mode) string {
	defer func(now Mode) { c.modes[id] = now }(c.modes[id])
	c.modes[id] = mode
	return WriteProperties(c.t, c.work, fmt.Sprintf("%s-%s.properties", brokerName(id), mode), c.settings(id))
}

// migrating adds the settings for the broker's mode.
func (c *Cluster) migrating(id int32, conf map[string]string) {
	mode := c.modes[id]
	if mode == ZooKeeperMode {
		return
	}
	maps.Copy(conf, c.quorum.listenerSettings())
	if mode == HybridMode {
		conf["zookeeper.metadata.migration.enable"] = "true"
		return
	}
	delete(conf, "zookeeper.connect")
	delete(conf, "broker.id")
	conf["process.roles"], conf["node.id"] = "broker", strconv.Itoa(int(id))
}

// listens returns an error unless something accepts connections there.
func listens(address string) error {
	conn, err := net.DialTimeout("tcp", address, time.Second)
	if err != nil {
		return err
	}
	return conn.Close()
}

// AwaitListening waits until a broker in any mode accepts connections.
func (c *Cluster) AwaitListening(id int32) {
	c.t.Helper()
	await(c.t, controllerStartTimeout, brokerName(id), []*process{c.procs[id]}, func() error { return listens(loopback(c.ports[id])) })
}

// AwaitLog waits until a running broker has logged a text.
func (c *Cluster) AwaitLog(id int32, text string) {
	c.t.Helper()
	await(c.t, controllerStartTimeout, brokerName(id)+" to log "+text, []*process{c.procs[id]}, func() error {
		log, err := os.ReadFile(c.procs[id].log)
		if err == nil && !bytes.Contains(log, []byte(text)) {
			err = errors.New("it has not")
		}
		return err
	})
}
