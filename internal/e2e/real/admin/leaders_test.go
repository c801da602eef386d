//go:build real

package admin_test

import (
	"bytes"
	"encoding/json"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/model"
	"kstate/model/znode"
)

// maintenancePartitions is the size of the topic "kept", which has three replicas per partition.
const maintenancePartitions = 1000

// An operator drains a broker's leaders, restarts it, restores the leaders and balances them, while
// a producer writes with acks=all. No record may be lost, and no replica may be copied.
func TestRealLeadersMoveDuringMaintenance(t *testing.T) {
	tests := []struct {
		version   string
		viaBroker bool // whether drain and balance send requests; restore writes znodes in both cases
	}{
		{version: "3.9.2", viaBroker: true},
		{version: "2.4.1", viaBroker: false},
	}
	for _, tt := range tests {
		t.Run(tt.version, func(t *testing.T) { testMaintenance(t, tt.version, tt.viaBroker) })
	}
}

func testMaintenance(t *testing.T, version string, viaBroker bool) {
	cluster := realkafka.StartCluster(t, realkafka.Require(t, version), realkafka.Options{
		Heap: "600m",
		BrokerConf: map[string]string{
			"auto.leader.rebalance.enable": "false",
			"log.index.size.max.bytes":     "4096",
			// With these, no broker drops out on a busy machine.
			"zookeeper.session.timeout.ms": "40000",
			"replica.lag.time.max.ms":      "120000",
		},
	})
	m := &maintenance{t: t, cluster: cluster, kstate: clitest.NewChanger(t, cluster.Connect())}
	route := " --ask-brokers"
	if viaBroker {
		route = " --bootstrap-server " + cluster.Bootstrap()
	}

	m.createTopic()
	m.waitForAllReplicas()
	originalAssignment := mustSnapshot(t, cluster).Topics["kept"].Partitions
	originalLogDirs := m.logDirs()
	stopProducing, acknowledged := realtest.KeepProducing(realtest.MinutesContext(t, 20), t, m.newProducer())

	orderFile := filepath.Join(t.TempDir(), "order.json")
	m.moveLeaders("elect drain --broker 1 --save "+orderFile+route, leaderCounts{0, 500, 500})

	cluster.TermBroker(1)
	cluster.StartBroker(1)
	cluster.WaitBrokers(1, 2, 3)
	m.waitForAllReplicas()

	m.moveLeaders("elect restore "+orderFile+" --ask-brokers", leaderCounts{500, 250, 250})
	restoredAssignment := mustSnapshot(t, cluster).Topics["kept"].Partitions
	if !maps.EqualFunc(restoredAssignment, originalAssignment, slices.Equal) {
		t.Error("elect restore did not restore the original order of the replicas")
	}

	m.moveLeaders("elect balance --save "+orderFile+"2"+route, leaderCounts{334, 333, 333})

	stopProducing()
	checkNoRecordLost(t, cluster, *acknowledged)
	if !maps.EqualFunc(originalLogDirs, m.logDirs(), os.SameFile) {
		t.Error("a replica was copied or removed")
	}
}

// leaderCounts is how many partitions brokers 1, 2 and 3 lead.
type leaderCounts [3]int

type maintenance struct {
	t       *testing.T
	cluster *realkafka.Cluster
	kstate  *clitest.Changer
}

// createTopic creates "kept", with half of its leaders on broker 1. It writes znodes, because a
// request to create so many partitions would time out on a busy machine.
func (m *maintenance) createTopic() {
	config := znode.EncodeConfig(map[string]string{"min.insync.replicas": "2"})
	m.cluster.Put(znode.TopicConfigPath("kept"), string(config))

	topic := znode.TopicAssignment{Version: 2}
	assignment := slices.Repeat([][]int32{{1, 2, 3}, {1, 3, 2}, {2, 3, 1}, {3, 1, 2}}, maintenancePartitions/4)
	for n, replicas := range assignment {
		topic.Partitions = append(topic.Partitions, znode.PartitionAssignment{
			Partition:         int32(n),
			ReplicaAssignment: model.ReplicaAssignment{Replicas: replicas},
		})
	}
	m.cluster.Put(znode.TopicPath("kept"), string(znode.EncodeTopic(topic)))
}

// newProducer returns a client that writes to all partitions in turn.
func (m *maintenance) newProducer() *kgo.Client {
	servers := strings.Split(m.cluster.Bootstrap(), ",")
	return realtest.DialKafka(m.t, servers[0],
		kgo.SeedBrokers(servers...),
		kgo.RequiredAcks(kgo.AllISRAcks()),
		kgo.RecordPartitioner(kgo.RoundRobinPartitioner()),
		kgo.ProducerLinger(time.Second))
}

// moveLeaders runs a command. It checks that each partition is then as planned, or unchanged if the
// plan omits it, and that each elected broker has confirmed its leadership.
func (m *maintenance) moveLeaders(command string, wantCounts leaderCounts) {
	m.t.Helper()
	before := mustSnapshot(m.t, m.cluster)
	report := m.mustRun(command)
	after := mustSnapshot(m.t, m.cluster)

	var counts leaderCounts
	for n := range maintenancePartitions {
		number := strconv.Itoa(n)
		name := "kept-" + number
		wantReplicas := before.Topics["kept"].Partitions[number]
		wantLeader := before.Partitions[name].Leader
		if planned, ok := report.Partitions[name]; ok {
			wantReplicas = planned.Replicas
			wantLeader = *planned.Leader
		}

		if got := after.Topics["kept"].Partitions[number]; !slices.Equal(got, wantReplicas) {
			m.t.Fatalf("%s: %s has replicas %v, want %v", command, name, got, wantReplicas)
		}
		if got := after.Partitions[name].Leader; got != wantLeader {
			m.t.Fatalf("%s: %s has leader %d, want %d", command, name, got, wantLeader)
		}
		if election := report.Elections[name]; election != nil && !election.Verified {
			m.t.Fatalf("%s: got election %+v of %s, want it verified by the new leader", command, election, name)
		}
		counts[wantLeader-1]++
	}

	if counts != wantCounts {
		m.t.Errorf("%s: the brokers lead %v partitions, want %v", command, counts, wantCounts)
	}
}

// mustRun runs a command with more time than clitest.Kstate allows, which a busy machine may need.
func (m *maintenance) mustRun(command string) clitest.ChangeOutput {
	m.t.Helper()
	args := append(strings.Fields(command), "--timeout", "180000", "--json", "--yes",
		"--zookeeper", m.kstate.Addr, "--audit-log", m.kstate.Log)

	start := time.Now()
	var stdout, stderr bytes.Buffer
	code := clitest.Execute(realtest.MinutesContext(m.t, 10), args, strings.NewReader(""), &stdout, &stderr)
	if code != clitest.ExitOK {
		m.t.Fatalf("%s: got exit code %d, want 0\n%s", command, code, &stderr)
	}

	var report clitest.ChangeOutput
	if err := json.Unmarshal(stdout.Bytes(), &report); err != nil {
		m.t.Fatalf("%s: %v\n%s", command, err, &stderr)
	}
	m.t.Logf("%s: %s in %v", report.Plan.What, report.Outcome.Text, elapsed(start))
	return report
}

// logDirs returns the directories of all replicas, by path. A copied replica gets a new directory.
func (m *maintenance) logDirs() map[string]fs.FileInfo {
	dirs := map[string]fs.FileInfo{}
	for _, id := range m.cluster.IDs() {
		paths, _ := filepath.Glob(filepath.Join(m.cluster.DataDir(id), "kept-*"))
		for _, path := range paths {
			if info, err := os.Stat(path); err == nil {
				dirs[path] = info
			}
		}
	}
	return dirs
}

// waitForAllReplicas waits until each replica is in sync and has its directory.
func (m *maintenance) waitForAllReplicas() {
	const want = 3 * maintenancePartitions
	deadline := time.Now().Add(5 * clitest.Timeout)
	for {
		inSync := 0
		for _, partition := range mustSnapshot(m.t, m.cluster).Partitions {
			inSync += len(partition.ISR)
		}
		if inSync == want && len(m.logDirs()) == want {
			return
		}
		if time.Now().After(deadline) {
			m.t.Fatalf("got %d in-sync replicas and %d log directories, want %d of each", inSync, len(m.logDirs()), want)
		}
		time.Sleep(time.Second)
	}
}
