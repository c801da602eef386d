package realkafka

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"time"
)

// Mode is how far a broker is on its way to KRaft.
type Mode string

const (
	ZooKeeperMode Mode = ""
	HybridMode    Mode = "hybrid" // ZooKeeper mode with the migration flag
	KRaftMode     Mode = "kraft"
)

// ControllerID is the id of the KRaft controller.
const ControllerID = 3000

const controllerStartTimeout = time.Minute

// Quorum is one KRaft controller beside a cluster that still has a ZooKeeper.
type Quorum struct {
	c    *Cluster
	name string
	port int
	proc *process
}

// NewQuorum formats a KRaft controller for this cluster, starts it with the migration flag, and
// waits until it has created /migration.
func (c *Cluster) NewQuorum() *Quorum {
	c.t.Helper()
	c.quorums++
	q := &Quorum{c: c, name: fmt.Sprintf("controller-%d", c.quorums), port: freePort(c.t)}
	c.quorum = q
	data, _, err := c.Conn.Get(c.Chroot + "/cluster/id")
	var cluster struct{ ID string }
	if err == nil {
		err = json.Unmarshal(data, &cluster)
	}
	if err != nil {
		c.t.Fatalf("read the cluster's id: %v", err)
	}
	file := filepath.Join(c.work, q.name+"-format.properties")
	if err := os.WriteFile(file, []byte(properties(q.settings(true))), 0o644); err != nil {
		c.t.Fatalf("format %s: write its settings: %v", q.name, err)
	}
	if _, err := c.jars.Tool(c.t, "", "kafka.tools.StorageTool", "format", "--cluster-id="+cluster.ID, "--config", file); err != nil { // the id may begin with a minus
		c.t.Fatalf("format %s: %v", q.name, err)
	}
	q.Start(true)
	await(c.t, controllerStartTimeout, q.name+" to begin", []*process{q.proc}, func() error {
		there, _, err := c.Conn.Exists(c.Chroot + "/migration")
		if err == nil && !there {
			err = errors.New("there is no /migration yet")
		}
		return err
	})
	return q
}

func (q *Quorum) voters() string { return fmt.Sprintf("%d@%s", ControllerID, loopback(q.port)) }

func (q *Quorum) settings(migrate bool) map[string]string {
	conf := map[string]string{"process.roles": "controller", "node.id": strconv.Itoa(ControllerID), "controller.quorum.voters": q.voters(),
		"controller.listener.names": "CONTROLLER", "listeners": "CONTROLLER://" + loopback(q.port),
		"listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT", "log.dirs": filepath.Join(q.c.work, q.name)}
	if migrate {
		maps.Copy(conf, map[string]string{"zookeeper.metadata.migration.enable": "true", "zookeeper.connect": q.c.Connect(), "inter.broker.listener.name": "PLAINTEXT"})
	}
	return conf
}

// Start starts the controller, and waits until it listens. Without migrate, that finalizes the
// migration.
func (q *Quorum) Start(migrate bool) {
	q.c.t.Helper()
	q.proc = launchJava(q.c.t, q.c.jars, q.name, q.c.work, q.c.opts.Heap, "kafka.Kafka", q.settings(migrate), false)
	await(q.c.t, controllerStartTimeout, q.name, []*process{q.proc}, func() error { return listens(loopback(q.port)) })
}

// Stop ends the controller.
func (q *Quorum) Stop() { q.c.t.Helper(); q.proc.stop(q.c.t, sigTerm) }

// Restart ends a broker, and starts it in this mode, with the newest quorum. It returns before the
// broker is ready.
func (c *Cluster) Restart(id int32, mode Mode) {
	c.t.Helper()
	c.TermBroker(id)
	c.modes[id] = mode
	c.StartBroker(id)
}

// migrating adds the settings for the broker's mode.
func (c *Cluster) migrating(id int32, conf map[string]string) {
	mode := c.modes[id]
	if mode == ZooKeeperMode {
		return
	}
	maps.Copy(conf, map[string]string{"controller.quorum.voters": c.quorum.voters(), "controller.listener.names": "CONTROLLER",
		"listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT"})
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
