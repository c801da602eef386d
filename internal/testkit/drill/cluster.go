package drill

import (
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"kstate/model"
)

// A Site supplies the clusters on which rounds are played. See OnLab and OnKafka.
type Site struct {
	start func(t testing.TB, brokers []int32, initial software) cluster

	// initial is what simulated brokers run at first. The zero value is the latest release.
	initial software

	// A cluster has settled once ZooKeeper has shown no change for settleTime. While the cluster
	// seems busy, the longer busySettleTime applies.
	settleTime     time.Duration
	busySettleTime time.Duration

	// maxWaits is how many times in a row the drill waits in vain for a cluster to recover by itself.
	maxWaits int

	zooKeeperOnly bool
	onDashboard   bool
}

// OnDashboard returns a site whose operator takes the advice of a dashboard that has watched the whole round.
func (s Site) OnDashboard() Site {
	s.onDashboard = true
	return s
}

// WithZooKeeperOnly returns a site whose operator passes --zookeeper-only, except when kstate's advice is to
// query the brokers.
func (s Site) WithZooKeeperOnly() Site {
	s.zooKeeperOnly = true
	return s
}

// A cluster hides the differences between the lab's simulated brokers and real Kafka.
//
// Each broker has two log directories. Its ZooKeeper session doesn't time out, and ends only through
// endSession or stop. Methods without an error result fail the test if they can't do their job.
type cluster interface {
	zooKeeper() (conn *zk.Conn, address, chroot string)
	// address returns a broker's host and port.
	address(id int32) string
	// serverLogPath returns the path of a broker's server log, or "" if it doesn't write one.
	serverLogPath(id int32) string
	// isBusy reports whether the cluster may still change by itself.
	isBusy(h *harness, state zkState) bool

	createTopic(name string, assignment [][]int32, config map[string]string)
	// runTool runs one of Kafka's scripts, such as kafka-configs.sh.
	runTool(argv []string) error

	// Broker processes.
	isRunning(id int32) bool
	start(id int32)
	stop(id int32)
	kill(id int32)
	setPaused(id int32, paused bool)

	// withoutController calls do. The lab's controller, which isn't a broker, is dead meanwhile.
	withoutController(do func())
	// holdController calls request, lets the controller take roughly the given number of steps, and
	// then suspends it until release is called. The controller keeps its ZooKeeper session. If
	// request is nil, the controller is suspended while it is idle.
	holdController(steps int, request func()) (release func())

	// endSession expires a broker's ZooKeeper session and blocks new ones until allowSession.
	endSession(id int32)
	allowSession(id int32)
	// setCut blocks or unblocks a link.
	setCut(l link, cut bool)

	// Log directories.
	failDir(id int32, dir string)
	repairDir(id int32, dir string)
	eraseDir(id int32, dir string)
	// logsByDir returns the partitions in each of a broker's log directories, including a failed one.
	logsByDir(id int32) map[string][]model.TopicPartition

	// write produces one record with acks=all. It is safe for concurrent use.
	write(leader int32, tp model.TopicPartition, bytes int) (record, error)
	// read returns the records that a consumer can fetch from the leader.
	read(leader int32, tp model.TopicPartition) (set[record], error)
	// storedRecords returns the records on a broker's disk, even if the broker is down.
	storedRecords(id int32, tp model.TopicPartition) set[record]
}

// A simulatedCluster can do what real brokers can't do within a test. On a cluster that isn't one, the actions that
// need these methods do nothing.
type simulatedCluster interface {
	// install replaces the software of a broker that is down.
	install(id int32, s software)
	// setUnreachable makes a broker's address refuse connections, or accept them again. Its process runs on.
	setUnreachable(id int32, unreachable bool)
	// setDiskBytes sets the size of each of a broker's disks. With 0, they are large.
	setDiskBytes(id int32, bytes int64)
	// fullestDirBytes returns the size of the logs in a broker's fullest log directory.
	fullestDirBytes(id int32) int64
}

// A link stands for the connections of one kind that a broker or the controller opens to another.
type link struct {
	from, to int32
	traffic  traffic
}

type traffic uint8

const (
	fetchTraffic      traffic = iota // a follower's fetches from its leader
	controllerTraffic                // requests from or to the controller
)

// A record identifies one produced record within a round.
type record struct {
	tp model.TopicPartition
	id string
}
