package lab_test

import (
	"strings"
	"testing"

	"kstate/internal/app"
	"kstate/internal/cluster/state"
	"kstate/internal/lab"
	"kstate/internal/lab/broker"
	"kstate/internal/lab/script"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/zk/server"
	"kstate/model/frame"
	"kstate/model/znode"
)

// The tests use three kinds of cluster, all of which run in the test's process:
//
//   - A lab (startLab) is a complete simulated cluster: ZooKeeper, brokers and a controller.
//   - A served tree (serveTree) is a ZooKeeper loaded with the znodes of a tree file, which is what
//     "kstate export" writes. No controller or broker runs, so nothing reacts to a write.
//   - An empty ZooKeeper (clitest.StartEmptyZooKeeper), to which a test adds "kstate control" as the controller
//     (startControl) and simulated brokers (startBrokers).

// A labCluster is a running lab. Tests send it commands with Do, and use Await to wait for a
// frame.Frame, a snapshot of the controller's state, that meets a condition.
type labCluster struct{ *labtest.Lab }

// The size of the default topics: orders, clicks and unclean.
const (
	defaultPartitions = 6
	defaultReplicas   = 15
)

// startLab starts a lab with brokers 1 to 3, and waits until its default topics are online.
func startLab(t *testing.T) labCluster {
	t.Helper()
	cluster := startLabWith(t, lab.Options{Brokers: 3})
	cluster.AwaitDefaultTopics()
	return cluster
}

// startLabWith starts a lab without waiting for its topics.
func startLabWith(t *testing.T, options lab.Options) labCluster {
	t.Helper()
	return labCluster{labtest.Start(t, options)}
}

// startScenarioLab starts the lab that a scenario describes, and waits until its setup has run.
func startScenarioLab(t *testing.T, options lab.Options, name, text string) labCluster {
	t.Helper()
	scenario, err := script.Parse(name, text)
	if err != nil {
		t.Fatal(err)
	}

	cluster := labCluster{labtest.Start(t, options, func(o *app.LabOptions) { o.Scenario = scenario })}
	shown := cluster.Await("the scenario's setup has ended", func(f *frame.Frame) bool {
		return f.Scenario.Ready || f.Scenario.Failed != ""
	})
	if shown.Scenario.Failed != "" {
		t.Fatalf("the scenario's setup failed: %s", shown.Scenario.Failed)
	}
	return cluster
}

// builtInScenario returns the text of one of kstate's scenarios, or "" if none has that name.
func builtInScenario(name string) string {
	text, _ := script.Text(name)
	return text
}

// addr returns the ZooKeeper connect string.
func (c labCluster) addr() string { return c.Cluster().Addr() }

// store gives direct access to the znodes.
func (c labCluster) store() *server.Store { return c.Cluster().Store() }

func (c labCluster) brokerIDs() []int32 { return c.Cluster().Cluster().IDs() }

func (c labCluster) broker(id int32) *broker.Broker { return c.Cluster().Cluster().Broker(id) }

// killBroker kills a broker, expires its session and waits until the controller has noticed.
func (c labCluster) killBroker(id int32) {
	c.T.Helper()
	c.KillAndExpire(id)
}

// startBroker starts a stopped broker and waits until the controller has noticed.
func (c labCluster) startBroker(id int32) {
	c.T.Helper()
	c.RestartBroker(id)
}

// Tree files that several tests use, by the number that clitest.TreeFile takes.
const (
	healthyTree          = "52"
	offlinePartitionTree = "20" // payments-0 is offline because its only ISR member is down
)

// loadTree reads the tree file with the given number or name.
func loadTree(t *testing.T, name string) *state.File {
	t.Helper()
	return labtest.LoadTree(t, clitest.TreeFile(t, name))
}

// serveTree loads a tree file into a new ZooKeeper and returns its address.
func serveTree(t *testing.T, name string) string {
	t.Helper()
	return clitest.Serve(t, loadTree(t, name))
}

// encodeTree returns the contents of a tree file.
func encodeTree(t *testing.T, tree *state.File) string {
	t.Helper()
	var text strings.Builder
	if err := state.Write(&text, tree); err != nil {
		t.Fatal(err)
	}
	return text.String()
}

// worldReadable is the ACL of a secured cluster. With it, labtest.ServeTree lets anyone read, but
// only the brokers' user, kafka:secret, write.
var worldReadable = server.ACL{Perms: server.PermRead, Scheme: "world", ID: "anyone"}

// startControl runs "kstate control --take-over" in the background, with a listener on a free port. The result's
// AwaitStderr method waits for a line on standard error that matches a pattern, and returns its submatches.
func startControl(t *testing.T, zooKeeperAddr string, flags ...string) *clitest.BackgroundCommand {
	t.Helper()
	args := []string{"--zookeeper", zooKeeperAddr, "--listener", "127.0.0.1:0"}
	return clitest.StartControl(t, append(args, flags...)...)
}

// startStandby is like startControl, but without --take-over.
func startStandby(t *testing.T, zooKeeperAddr string, flags ...string) *clitest.BackgroundCommand {
	t.Helper()
	args := []string{"--zookeeper", zooKeeperAddr, "--listener", "127.0.0.1:0"}
	return clitest.StartStandby(t, append(args, flags...)...)
}

// newBrokers returns count simulated brokers, numbered from 1, that have not been started yet.
func newBrokers(t *testing.T, zooKeeperAddr, chroot string, count int32, settings broker.Settings) *broker.Cluster {
	t.Helper()
	brokers := broker.New(broker.Config{ZooKeeper: []string{zooKeeperAddr}, Chroot: chroot})
	t.Cleanup(brokers.Close)
	for id := int32(1); id <= count; id++ {
		if _, err := brokers.Add(id, settings); err != nil {
			t.Fatal(err)
		}
	}
	return brokers
}

// startBrokers starts the brokers with the given IDs, or all stopped brokers if there are no IDs.
func startBrokers(t *testing.T, brokers *broker.Cluster, ids ...int32) {
	t.Helper()
	if err := brokers.Start(clitest.TimeoutContext(t), ids...); err != nil {
		t.Fatal(err)
	}
}

// startOneBroker starts broker 1, and waits until it has registered.
func startOneBroker(t *testing.T, zooKeeperAddr string) {
	t.Helper()
	const noChroot = ""
	startBrokers(t, newBrokers(t, zooKeeperAddr, noChroot, 1, broker.Settings{}))
	waitForBrokerCount(t, zooKeeperAddr, 1)
}

// killAndExpire kills a broker and expires its session, so that its registration goes at once.
func killAndExpire(store *server.Store, b *broker.Broker) {
	session := b.SessionID()
	b.Kill()
	store.Expire(session)
}

// waitForBrokerCount waits until "kstate state" lists count brokers.
func waitForBrokerCount(t *testing.T, addr string, count int) {
	t.Helper()
	clitest.AwaitState(t, addr, "that the brokers have registered", func(st *clitest.ClusterState) bool {
		return len(st.Brokers) == count
	})
}

// waitForOnline waits until "kstate state" reports this many online partitions and replicas.
func waitForOnline(t *testing.T, addr string, partitions, replicas int) {
	t.Helper()
	clitest.AwaitState(t, addr, "that all partitions are online", func(st *clitest.ClusterState) bool {
		return clitest.HasOnline(st, partitions, replicas)
	})
}

// assignmentOf returns a topic assignment with one partition for each replica list.
func assignmentOf(replicaLists ...[]int32) []znode.PartitionAssignment {
	partitions := make([]znode.PartitionAssignment, len(replicaLists))
	for i, replicas := range replicaLists {
		partitions[i].Partition = int32(i)
		partitions[i].Replicas = replicas
	}
	return partitions
}

// noSession is the session ID with which tests write to a store directly.
const noSession = 0

// mustCreateZnode creates a persistent znode, whose parent must exist.
func mustCreateZnode(t *testing.T, store *server.Store, path string, data []byte) {
	t.Helper()
	result, _ := store.Apply(noSession, server.Create(path, data, server.Persistent))
	if result.Code != server.OK {
		t.Fatalf("creating %s: %v", path, result.Code)
	}
}

// mustCreateZnodeWithParents is like mustCreateZnode, but first creates any missing parents.
func mustCreateZnodeWithParents(t *testing.T, store *server.Store, path string, data []byte) {
	t.Helper()
	for i := 1; i < len(path); i++ {
		if path[i] == '/' && !znodeExists(store, path[:i]) {
			mustCreateZnode(t, store, path[:i], nil)
		}
	}
	mustCreateZnode(t, store, path, data)
}

// deleteZnode deletes a znode if it exists.
func deleteZnode(store *server.Store, path string) {
	store.Apply(noSession, server.Delete(path, server.AnyVersion))
}

func znodeExists(store *server.Store, path string) bool {
	_, code := store.Exists(path)
	return code == server.OK
}

func checkZnodeExists(t *testing.T, store *server.Store, path string) {
	t.Helper()
	if _, code := store.Exists(path); code != server.OK {
		t.Errorf("Exists(%s) = %v, want %v", path, code, server.OK)
	}
}

func checkNoZnode(t *testing.T, store *server.Store, path string) {
	t.Helper()
	if _, code := store.Exists(path); code != server.NoNode {
		t.Errorf("Exists(%s) = %v, want %v", path, code, server.NoNode)
	}
}
