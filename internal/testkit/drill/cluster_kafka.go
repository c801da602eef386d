package drill

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"kstate/internal/testkit/realkafka"
	"kstate/model"
)

// OnKafka returns a Site with real brokers. Broker 1 is the first controller.
func OnKafka(jars *realkafka.Jars) Site {
	return Site{
		start:      func(t testing.TB, brokers []int32, _ software) cluster { return startKafka(t, jars, brokers) },
		settleTime: 1500 * time.Millisecond,
		// A leader drops a follower from the ISR after 4 to 6 seconds. Before Kafka 2.7, it notifies
		// the controller another 5 to 8 seconds later.
		busySettleTime: 10 * time.Second,
		maxWaits:       5,
	}
}

// toolCommands maps each script that a remedy may run to its Java main class and initial arguments.
var toolCommands = map[string][]string{
	"kafka-configs.sh":   {"kafka.admin.ConfigCommand"},
	"zookeeper-shell.sh": {"org.apache.zookeeper.ZooKeeperMain", "-server"},
}

// kafkaCluster implements cluster with real Kafka and ZooKeeper processes. The methods are
// documented on that interface.
type kafkaCluster struct {
	t            testing.TB
	jars         *realkafka.Jars
	kafka        *realkafka.Cluster
	sessions     map[int32]*realkafka.SessionLink // a proxy between each broker and ZooKeeper
	logDirs      map[int32][]string
	lastRecordID atomic.Int64
}

func startKafka(t testing.TB, jars *realkafka.Jars, brokers []int32) cluster {
	const (
		sessionMillis = "3600000" // long enough that no session times out during a round
		chroot        = "/kafka"
	)
	c := &kafkaCluster{t: t, jars: jars, sessions: map[int32]*realkafka.SessionLink{}, logDirs: map[int32][]string{}}
	zkServer := realkafka.StartZooKeeper(t, jars, map[string]string{"maxSessionTimeout": sessionMillis})

	brokerConfigs := map[int32]map[string]string{}
	for _, id := range brokers {
		disk := t.TempDir()
		c.logDirs[id] = []string{filepath.Join(disk, "0"), filepath.Join(disk, "1")}
		c.sessions[id] = realkafka.StartSessionLink(t, zkServer.Addr)
		brokerConfigs[id] = map[string]string{
			"zookeeper.connect":            c.sessions[id].Addr + chroot,
			"zookeeper.session.timeout.ms": sessionMillis,
			"log.dirs":                     strings.Join(c.logDirs[id], ","),
			// With larger fetches, the first one would copy everything before a throttle took effect.
			"replica.fetch.max.bytes": "8192",
			// A broker notices a failed log directory when it writes this checkpoint.
			"replica.high.watermark.checkpoint.interval.ms": "1000",
		}
	}

	c.kafka = realkafka.StartCluster(t, jars, realkafka.Options{
		Brokers:       len(brokers),
		ZooKeeper:     zkServer.Addr,
		Chroot:        chroot,
		Links:         true, // for setCut
		Debuggable:    true, // for holdController
		PerBrokerConf: brokerConfigs,
	})
	return c
}

func (c *kafkaCluster) zooKeeper() (conn *zk.Conn, address, chroot string) {
	return c.kafka.Conn, c.kafka.ZKAddr, c.kafka.Chroot
}

func (c *kafkaCluster) address(id int32) string {
	addresses := strings.Split(c.kafka.Bootstrap(), ",") // ordered by broker ID
	return addresses[id-1]
}

func (c *kafkaCluster) serverLogPath(id int32) string { return c.kafka.LogPath(id) }

// isBusy can't look inside real brokers, so it assumes that they are busy unless ZooKeeper and their
// metadata show that nothing is left to do.
func (c *kafkaCluster) isBusy(h *harness, state zkState) bool {
	if len(state.live) == 0 {
		return false
	}

	for _, p := range state.partitions {
		liveReplicas := state.onlyLive(p.replicas)
		if slices.Contains(liveReplicas, p.leader) {
			if !slices.Equal(sorted(liveReplicas), p.isr) {
				return true // the ISR has yet to shrink or expand
			}
		} else if slices.ContainsFunc(liveReplicas, p.isInSync) {
			return true // a new leader has yet to be elected
		}
	}
	return len(h.cuts) > 0 || len(state.deleting) > 0 || !h.brokersAgree(state)
}

func (c *kafkaCluster) createTopic(name string, assignment [][]int32, config map[string]string) {
	c.kafka.CreateTopic(name, assignment, config)
}

func (c *kafkaCluster) runTool(argv []string) error {
	command := slices.Concat(toolCommands[argv[0]], argv[1:])
	_, err := c.jars.Tool(c.t, "", command[0], command[1:]...)
	return err
}

func (c *kafkaCluster) isRunning(id int32) bool { return c.kafka.IsRunning(id) }
func (c *kafkaCluster) start(id int32)          { c.kafka.StartBroker(id) }
func (c *kafkaCluster) stop(id int32)           { c.kafka.StopBroker(id, 20*time.Second) }
func (c *kafkaCluster) kill(id int32)           { c.kafka.KillBroker(id) }

func (c *kafkaCluster) setPaused(id int32, paused bool) {
	if paused {
		c.kafka.PauseBroker(id)
	} else {
		c.kafka.ResumeBroker(id)
	}
}

// withoutController has nothing extra to do, because Kafka's controller is one of the brokers.
func (c *kafkaCluster) withoutController(do func()) { do() }

// holdController can't count a real controller's steps, so it allows a fixed time for each.
func (c *kafkaCluster) holdController(steps int, request func()) (release func()) {
	const timePerStep = 2 * time.Millisecond
	return c.kafka.HoldController(func() {
		if request != nil {
			request()
		}
		time.Sleep(time.Duration(steps) * timePerStep)
	})
}

func (c *kafkaCluster) endSession(id int32)   { must(c.t, c.sessions[id].Cut()) }
func (c *kafkaCluster) allowSession(id int32) { c.sessions[id].Repair() }

func (c *kafkaCluster) setCut(l link, cut bool) {
	proxy := c.kafka.Link(l.to)
	switch {
	case !cut:
		proxy.Admit(l.from)
	case l.traffic == fetchTraffic:
		proxy.CutFollower(l.from)
	default:
		proxy.CutController(l.from)
	}
}

// failedSuffix is appended to the name of a log directory while it is failed.
const failedSuffix = ".failed"

// failDir moves the directory away and puts a plain file in its place, so that the broker's I/O fails.
func (c *kafkaCluster) failDir(id int32, dir string) {
	must(c.t, os.Rename(dir, dir+failedSuffix))
	must(c.t, os.WriteFile(dir, nil, 0o600))
	waitUntil(c.t, dir+" has failed", func() bool { return hasFailedDir(c.address(id)) })
}

func (c *kafkaCluster) repairDir(_ int32, dir string) {
	must(c.t, os.Remove(dir))
	must(c.t, os.Rename(dir+failedSuffix, dir))
}

func (c *kafkaCluster) eraseDir(_ int32, dir string) {
	path := currentPath(dir)
	must(c.t, os.RemoveAll(path))
	must(c.t, os.Mkdir(path, 0o700))
}

// currentPath returns the location of a log directory's data, which failDir may have moved.
func currentPath(dir string) string {
	if _, err := os.Stat(dir + failedSuffix); err == nil {
		return dir + failedSuffix
	}
	return dir
}

func (c *kafkaCluster) logsByDir(id int32) map[string][]model.TopicPartition {
	logs := map[string][]model.TopicPartition{}
	for _, dir := range c.logDirs[id] {
		entries, err := os.ReadDir(currentPath(dir))
		must(c.t, err)

		var partitions []model.TopicPartition
		for _, entry := range entries {
			if tp, err := model.ParseTopicPartition(entry.Name()); err == nil {
				partitions = append(partitions, tp)
			}
		}
		logs[dir] = partitions
	}
	return logs
}

// write uses the record's ID as its value, padded with spaces, so that findRecords can recognize it.
func (c *kafkaCluster) write(leader int32, tp model.TopicPartition, bytes int) (record, error) {
	id := fmt.Sprintf("(drill %d)", c.lastRecordID.Add(1))
	value := fmt.Appendf(nil, "%-*s", bytes, id)
	return record{tp: tp, id: id}, produce(c.address(leader), tp, value)
}

func (c *kafkaCluster) read(leader int32, tp model.TopicPartition) (set[record], error) {
	batches, err := fetch(c.address(leader), tp)
	return findRecords(tp, batches), err
}

// storedRecords reads only the first segment, because no log grows beyond it during a round.
func (c *kafkaCluster) storedRecords(id int32, tp model.TopicPartition) set[record] {
	var batches []byte
	for _, dir := range c.logDirs[id] {
		segment, err := os.ReadFile(filepath.Join(currentPath(dir), tp.String(), "00000000000000000000.log"))
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		must(c.t, err)
		batches = append(batches, segment...)
	}
	return findRecords(tp, batches)
}

var recordIDPattern = regexp.MustCompile(`\(drill \d+\)`)

// findRecords searches uncompressed record batches for the IDs that write put in the values.
func findRecords(tp model.TopicPartition, batches []byte) set[record] {
	records := set[record]{}
	for _, id := range recordIDPattern.FindAll(batches, -1) {
		records.add(record{tp: tp, id: string(id)})
	}
	return records
}
