package realkafka

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"
)

// Mode is a broker's stage in the migration to KRaft.
type Mode string

const (
	ZooKeeperMode Mode = ""
	HybridMode    Mode = "hybrid" // ZooKeeper mode with zookeeper.metadata.migration.enable
	KRaftMode     Mode = "kraft"
)

const (
	controllerStartTimeout = 3 * time.Minute
	firstControllerID      = 3001
	controllerHeap         = "250m"
)

// A Quorum is the KRaft controllers, with IDs from 3001, to which a Cluster is migrated.
type Quorum struct {
	// Changes to these fields take effect when a controller is next started.
	Conf map[string]string // overrides the default controller configs
	Jars *Jars

	// ReleaseVersion is passed to each format as --release-version, unless it is empty.
	ReleaseVersion string

	cluster *Cluster
	ports   map[int32]int
	procs   map[int32]*process // each controller's most recently started process
}

// NewQuorum formats three controllers, starts them with migration enabled, and waits until they have
// created /migration.
func (c *Cluster) NewQuorum() *Quorum {
	c.t.Helper()
	q := c.PlanQuorum(3)
	q.Format()
	q.Start(true, q.IDs()...)

	controllers := slices.Collect(maps.Values(q.procs))
	await(c.t, controllerStartTimeout, "the migration to begin", controllers, func() error {
		exists, _, err := c.Conn.Exists(c.Chroot + "/migration")
		if err == nil && !exists {
			err = errors.New("there is no /migration yet")
		}
		return err
	})
	return q
}

// PlanQuorum chooses the controllers' addresses, but neither formats nor starts them.
func (c *Cluster) PlanQuorum(size int32) *Quorum {
	q := &Quorum{Jars: c.jars, cluster: c, ports: map[int32]int{}, procs: map[int32]*process{}}
	for i := range size {
		q.ports[firstControllerID+i] = FreePort(c.t)
	}
	c.quorum = q
	return q
}

// Format prepares the log directories of all controllers.
func (q *Quorum) Format() {
	c := q.cluster
	c.t.Helper()
	data, _, err := c.Conn.Get(c.Chroot + "/cluster/id")
	if err != nil {
		c.t.Fatalf("read the cluster ID: %v", err)
	}
	var znode struct{ ID string }
	if err := json.Unmarshal(data, &znode); err != nil {
		c.t.Fatalf("decode the cluster ID: %v", err)
	}
	q.FormatAs(znode.ID)
}

// FormatAs is like Format, but with the given cluster ID. It deletes the directories' contents first.
func (q *Quorum) FormatAs(clusterID string) {
	c := q.cluster
	c.t.Helper()
	q.DeleteLogs()

	var options []string
	if q.ReleaseVersion != "" {
		options = []string{"--release-version", q.ReleaseVersion}
	}

	var wg sync.WaitGroup
	errs := make([]error, len(q.ports))
	for i, id := range q.IDs() {
		configFile := q.File(id)
		wg.Go(func() { errs[i] = c.jars.formatStorage(c.t, clusterID, configFile, options...) })
	}
	wg.Wait()

	if err := errors.Join(errs...); err != nil {
		c.t.Fatalf("format the controllers: %v", err)
	}
}

// DeleteLogs deletes the log directories of all controllers.
func (q *Quorum) DeleteLogs() {
	q.cluster.t.Helper()
	for _, id := range q.IDs() {
		if q.IsRunning(id) {
			q.cluster.t.Fatalf("delete the log of controller %d: it is running", id)
		}
		if err := os.RemoveAll(q.logDir(id)); err != nil {
			q.cluster.t.Fatal(err)
		}
	}
}

// formatStorage runs kafka-storage.sh format.
func (j *Jars) formatStorage(t testing.TB, clusterID, configFile string, options ...string) error {
	t.Helper()
	// The ID is attached with "=", because it may begin with a minus sign.
	args := append([]string{"format", "--cluster-id=" + clusterID, "--config", configFile}, options...)
	_, err := j.Tool(t, "", "kafka.tools.StorageTool", args...)
	return err
}

func (q *Quorum) logDir(id int32) string { return filepath.Join(q.cluster.workDir, controllerName(id)) }

func controllerName(id int32) string { return fmt.Sprintf("controller-%d", id) }

// IDs returns the ids of all controllers in ascending order.
func (q *Quorum) IDs() []int32 { return slices.Sorted(maps.Keys(q.ports)) }

// File writes a controller's properties file, with migration enabled, and returns its path.
func (q *Quorum) File(id int32) string {
	name := controllerName(id) + "-migrating.properties"
	return WriteProperties(q.cluster.t, q.cluster.workDir, name, q.settings(id, true))
}

// listenerSettings returns the configs that both controllers and brokers need to reach the quorum.
func (q *Quorum) listenerSettings() map[string]string {
	var voters []string
	for _, id := range q.IDs() {
		voters = append(voters, fmt.Sprintf("%d@%s", id, loopback(q.ports[id])))
	}
	return map[string]string{
		"controller.quorum.voters":       strings.Join(voters, ","),
		"controller.listener.names":      "CONTROLLER",
		"listener.security.protocol.map": fmt.Sprintf("%[1]s:%[1]s,CONTROLLER:%[1]s", q.cluster.protocol()),
	}
}

// settings returns a controller's configs.
func (q *Quorum) settings(id int32, migrationEnabled bool) map[string]string {
	conf := q.listenerSettings()
	maps.Copy(conf, map[string]string{
		"process.roles": "controller",
		"node.id":       strconv.Itoa(int(id)),
		"listeners":     "CONTROLLER://" + loopback(q.ports[id]),
		"log.dirs":      q.logDir(id),

		"auto.leader.rebalance.enable":          "false",
		"controller.quorum.election.timeout.ms": "3000",
		"controller.quorum.fetch.timeout.ms":    "5000",
	})
	if migrationEnabled {
		maps.Copy(conf, map[string]string{
			"zookeeper.metadata.migration.enable": "true",
			"zookeeper.connect":                   q.cluster.Connect(),
			"inter.broker.listener.name":          q.cluster.protocol(),

			// A controller that has migration disabled then times out first, and wins the election.
			"controller.quorum.fetch.timeout.ms": "10000",
		})
	}
	q.cluster.addLogin(conf)
	maps.Copy(conf, q.Conf)
	return conf
}

// Start starts controllers and waits until they listen. The first controller that becomes active
// with migration disabled finalizes the migration.
func (q *Quorum) Start(migrationEnabled bool, ids ...int32) {
	c := q.cluster
	c.t.Helper()
	for _, id := range ids {
		q.procs[id] = launchJava(c.t, q.Jars, javaServer{
			name:      controllerName(id),
			mainClass: kafkaMainClass,
			conf:      q.settings(id, migrationEnabled),
			workDir:   c.workDir,
			heap:      controllerHeap,
		})
	}
	for _, id := range ids {
		q.procs[id].awaitListening(c.t, controllerStartTimeout, loopback(q.ports[id]))
	}
}

// IsRunning reports whether a controller's process exists.
func (q *Quorum) IsRunning(id int32) bool { return q.procs[id].running() }

// Kill kills controllers (SIGKILL).
func (q *Quorum) Kill(ids ...int32) {
	q.cluster.t.Helper()
	for _, id := range ids {
		q.procs[id].stop(q.cluster.t, sigKill)
	}
}

// Stop shuts down those of the given controllers that are running (SIGTERM), one after the other.
func (q *Quorum) Stop(ids ...int32) {
	q.cluster.t.Helper()
	for _, id := range ids {
		if q.IsRunning(id) {
			q.procs[id].stop(q.cluster.t, sigTerm)
		}
	}
}

// Finalized reports whether a controller has logged that it finalized the migration.
func (q *Quorum) Finalized() bool {
	for _, proc := range q.procs {
		if proc.hasLogged("Completing the ZK migration") {
			return true
		}
	}
	return false
}

// Restart shuts a broker down and starts it in the given mode. It returns before the broker is ready.
func (c *Cluster) Restart(id int32, mode Mode) {
	c.t.Helper()
	c.TermBroker(id)
	c.modes[id] = mode
	c.StartBroker(id)
}

// SetMode chooses the mode in which a broker starts from now on.
func (c *Cluster) SetMode(id int32, mode Mode) { c.modes[id] = mode }

// FileFor writes the properties file that a broker would have in the given mode, and returns its path.
func (c *Cluster) FileFor(id int32, mode Mode) string {
	current := c.modes[id]
	c.modes[id] = mode
	conf := c.settings(id)
	c.modes[id] = current

	return WriteProperties(c.t, c.workDir, fmt.Sprintf("%s-%s.properties", brokerName(id), mode), conf)
}

// addModeSettings adjusts a broker's configs to its Mode.
func (c *Cluster) addModeSettings(id int32, conf map[string]string) {
	switch c.modes[id] {
	case HybridMode:
		maps.Copy(conf, c.quorum.listenerSettings())
		conf["zookeeper.metadata.migration.enable"] = "true"
	case KRaftMode:
		maps.Copy(conf, c.quorum.listenerSettings())
		delete(conf, "zookeeper.connect")
		delete(conf, "broker.id")
		conf["process.roles"] = "broker"
		conf["node.id"] = strconv.Itoa(int(id))
	}
}

// AwaitListening waits until a broker in any mode accepts connections.
func (c *Cluster) AwaitListening(id int32) {
	c.t.Helper()
	c.procs[id].awaitListening(c.t, controllerStartTimeout, c.addr(id))
}

// AwaitLog waits until a running broker has logged a text.
func (c *Cluster) AwaitLog(id int32, text string) {
	c.t.Helper()
	c.procs[id].awaitLog(c.t, controllerStartTimeout, text)
}
