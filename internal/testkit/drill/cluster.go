package drill

import (
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"kstate/model"
)

// Site is where rounds are played: OnLab or OnKafka.
type Site struct {
	start func(t testing.TB, brokers []int32) cluster
	// A cluster has settled if ZooKeeper shows no change for so long.
	settleTime, busySettleTime time.Duration
	// waits is how often the operator waits in vain before giving up.
	maxWaits int
}

// cluster is all that differs between the lab and Kafka. Each broker has two log directories, and its session
// with ZooKeeper ends only by endSession or stop. What can't be done fails the test.
type cluster interface {
	zooKeeper() (conn *zk.Conn, address, chroot string)
	address(id int32) string
	createTopic(name string, replicas [][]int32, settings map[string]string)
	// tool runs one of Kafka's scripts.
	runTool(argv []string) error
	// busy tells whether the cluster may yet change by itself.
	isBusy(w *harness, t zkState) bool

	isRunning(id int32) bool
	// serverLog is the name of a file, or empty.
	serverLogPath(id int32) string
	start(id int32)
	stop(id int32)
	kill(id int32)
	setPaused(id int32, paused bool)
	// withoutController keeps a controller that is no broker dead while do runs.
	withoutController(do func())
	// holdController lets it take about so many steps of a request, and no more until release. It keeps its session.
	// Without a request, it is held while it is idle.
	holdController(steps int, request func()) (release func())

	// endSession also keeps the broker from getting a new one, until allowSession.
	endSession(id int32)
	allowSession(id int32)
	setCut(l link, setCut bool)

	failDir(id int32, dir string)
	repairDir(id int32, dir string)
	eraseDir(id int32, dir string)
	// logs lists the partitions in each directory, also in a failed one.
	logsByDir(id int32) map[string][]model.TopicPartition

	// write sends one record with acks=all. Any goroutine may call it.
	write(leader int32, tp model.TopicPartition, bytes int) (record, error)
	read(leader int32, tp model.TopicPartition) (set[record], error)
	storedRecords(id int32, tp model.TopicPartition) set[record]
}

// link is the connections of one kind that a broker, or the controller, opens to another.
type link struct {
	from, to int32
	traffic  traffic
}

type traffic uint8

const (
	fetchTraffic      traffic = iota
	controllerTraffic         // requests of the controller, and to it
)

// record differs from all others of a round.
type record struct {
	tp model.TopicPartition
	id string
}

type set[T comparable] map[T]bool

func (s set[T]) add(members ...T) {
	for _, m := range members {
		s[m] = true
	}
}

func (s set[T]) has(member T) bool { return s[member] }

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatalf("the round can't be played: %v", err)
	}
}

const (
	pollInterval = 100 * time.Millisecond
	// hangTimeout only guards against waiting for ever.
	hangTimeout = 2 * time.Minute
)

func waitUntil(t testing.TB, what string, holds func() bool) {
	t.Helper()
	for limit := time.Now().Add(hangTimeout); !holds(); time.Sleep(pollInterval) {
		if time.Now().After(limit) {
			t.Fatalf("the round can't be played: waited %v until %s", hangTimeout, what)
		}
	}
}
