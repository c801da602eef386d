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

// OnKafka plays on real brokers. Broker 1 is the controller at first.
func OnKafka(jars *realkafka.Jars) Site {
	return Site{
		start: func(t testing.TB, brokers []int32) cluster { return startKafka(t, jars, brokers) },
		// A leader drops a follower after 4 to 6 seconds. Before Kafka 2.7, it tells the controller 5 to 8 later.
		settleTime: 1500 * time.Millisecond, busySettleTime: 10 * time.Second, maxWaits: 5,
	}
}

// toolCommands are the scripts that a remedy may run, with the main class and first arguments of each.
var toolCommands = map[string][]string{
	"kafka-configs.sh":   {"kafka.admin.ConfigCommand"},
	"zookeeper-shell.sh": {"org.apache.zookeeper.ZooKeeperMain", "-server"},
}

type kafkaCluster struct {
	t        testing.TB
	jars     *realkafka.Jars
	kafka    *realkafka.Cluster
	sessions map[int32]*realkafka.SessionLink
	dirs     map[int32][]string
	written  atomic.Int64
}

func startKafka(t testing.TB, jars *realkafka.Jars, brokers []int32) cluster {
	const sessionMillis, chroot = "3600000", "/kafka"
	c := &kafkaCluster{t: t, jars: jars, sessions: map[int32]*realkafka.SessionLink{}, dirs: map[int32][]string{}}
	server := realkafka.StartZooKeeper(t, jars, map[string]string{"maxSessionTimeout": sessionMillis})
	settings := map[int32]map[string]string{}
	for _, id := range brokers {
		disk := t.TempDir()
		c.dirs[id] = []string{filepath.Join(disk, "0"), filepath.Join(disk, "1")}
		c.sessions[id] = realkafka.StartSessionLink(t, server.Addr)
		settings[id] = map[string]string{
			"zookeeper.connect":            c.sessions[id].Addr + chroot,
			"zookeeper.session.timeout.ms": sessionMillis,
			"log.dirs":                     strings.Join(c.dirs[id], ","),
			"replica.fetch.max.bytes":      "8192", // or the first fetch would get all that a throttle is to hold back

			"replica.high.watermark.checkpoint.interval.ms": "1000", // that is when a failed directory is noticed
		}
	}
	c.kafka = realkafka.StartCluster(t, jars, realkafka.Options{Brokers: len(brokers), ZooKeeper: server.Addr, Chroot: chroot, Links: true,
		Debuggable: true, OfBroker: settings})
	return c
}

func (c *kafkaCluster) zooKeeper() (*zk.Conn, string, string) {
	return c.kafka.Conn, c.kafka.ZKAddr, c.kafka.Chroot
}

func (c *kafkaCluster) address(id int32) string { return strings.Split(c.kafka.Bootstrap(), ",")[id-1] }

func (c *kafkaCluster) createTopic(name string, replicas [][]int32, settings map[string]string) {
	c.kafka.CreateTopic(name, replicas, settings)
}

func (c *kafkaCluster) runTool(argv []string) error {
	words := slices.Concat(toolCommands[argv[0]], argv[1:])
	_, err := c.jars.Tool(c.t, "", words[0], words[1:]...)
	return err
}

// isBusy can't look into the brokers. So it is true unless each is either well or gone, and ZooKeeper and all
// brokers show that.
func (c *kafkaCluster) isBusy(w *harness, t zkState) bool {
	if len(t.live) == 0 {
		return false
	}
	for _, p := range t.partitions {
		up := model.Without(p.replicas, model.Without(p.replicas, t.live))
		if slices.Contains(up, p.leader) && !slices.Equal(sorted(up), p.isr) {
			return true
		}
		if !slices.Contains(up, p.leader) && len(model.Without(p.isr, up)) < len(p.isr) {
			return true
		}
	}
	return len(w.cuts) > 0 || len(t.deleting) > 0 || !w.brokersAgree(t)
}

func (c *kafkaCluster) serverLogPath(id int32) string { return c.kafka.LogPath(id) }

func (c *kafkaCluster) isRunning(id int32) bool { return c.kafka.Runs(id) }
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

func (c *kafkaCluster) withoutController(do func()) { do() }
func (c *kafkaCluster) endSession(id int32)         { must(c.t, c.sessions[id].Cut()) }
func (c *kafkaCluster) allowSession(id int32)       { c.sessions[id].Repair() }

func (c *kafkaCluster) holdController(steps int, request func()) (release func()) {
	return c.kafka.HoldController(func() {
		if request != nil {
			request()
		}
		time.Sleep(time.Duration(steps) * 2 * time.Millisecond)
	})
}

func (c *kafkaCluster) setCut(l link, setCut bool) {
	switch to := c.kafka.Link(l.to); {
	case !setCut:
		to.Admit(l.from)
	case l.traffic == fetchTraffic:
		to.CutFollower(l.from)
	default:
		to.CutController(l.from)
	}
}

// aside is added to the name of a failed directory. A file takes its place.
const aside = ".failed"

func (c *kafkaCluster) failDir(id int32, dir string) {
	must(c.t, os.Rename(dir, dir+aside))
	must(c.t, os.WriteFile(dir, nil, 0o600))
	waitUntil(c.t, dir+" has failed", func() bool { return hasFailedDir(c.address(id)) })
}

func (c *kafkaCluster) repairDir(_ int32, dir string) {
	must(c.t, os.Remove(dir))
	must(c.t, os.Rename(dir+aside, dir))
}

// dataOf is where the logs of a directory are now.
func dataOf(dir string) string {
	if _, err := os.Stat(dir + aside); err == nil {
		return dir + aside
	}
	return dir
}

func (c *kafkaCluster) eraseDir(_ int32, dir string) {
	dir = dataOf(dir)
	must(c.t, os.RemoveAll(dir))
	must(c.t, os.Mkdir(dir, 0o700))
}

func (c *kafkaCluster) logsByDir(id int32) map[string][]model.TopicPartition {
	logs := map[string][]model.TopicPartition{}
	for _, dir := range c.dirs[id] {
		entries, err := os.ReadDir(dataOf(dir))
		must(c.t, err)
		logs[dir] = nil
		for _, entry := range entries {
			if tp, err := model.ParseTopicPartition(entry.Name()); err == nil {
				logs[dir] = append(logs[dir], tp)
			}
		}
	}
	return logs
}

func (c *kafkaCluster) write(leader int32, tp model.TopicPartition, bytes int) (record, error) {
	id := fmt.Sprintf("(drill %d)", c.written.Add(1))
	return record{tp, id}, produce(c.address(leader), tp, fmt.Appendf(nil, "%-*s", bytes, id))
}

func (c *kafkaCluster) read(leader int32, tp model.TopicPartition) (set[record], error) {
	batches, err := fetch(c.address(leader), tp)
	return recordsIn(tp, batches), err
}

// storedRecords reads the first segment: no log of a round grows beyond it.
func (c *kafkaCluster) storedRecords(id int32, tp model.TopicPartition) set[record] {
	var batches []byte
	for _, dir := range c.dirs[id] {
		segment, err := os.ReadFile(filepath.Join(dataOf(dir), tp.String(), "00000000000000000000.log"))
		if !errors.Is(err, fs.ErrNotExist) {
			must(c.t, err)
		}
		batches = append(batches, segment...)
	}
	return recordsIn(tp, batches)
}

// recordsIn finds the values in batches that are not compressed.
func recordsIn(tp model.TopicPartition, batches []byte) set[record] {
	records := set[record]{}
	for _, id := range regexp.MustCompile(`\(drill \d+\)`).FindAll(batches, -1) {
		records.add(record{tp, string(id)})
	}
	return records
}
