//go:build real

package admin_test

import (
	"bytes"
	"encoding/json"
	"fmt"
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
)

// TestRealLeadersOfAMaintenance drains a broker, restarts it, restores and balances, while a producer writes to
// 1,000 partitions with acks=all.
func TestRealLeadersOfAMaintenance(t *testing.T) {
	for _, x := range []struct {
		version  string
		requests bool // drain and balance use them; restore always writes znodes
	}{{"3.9.2", true}, {"2.4.1", false}} {
		t.Run(x.version, func(t *testing.T) {
			c := realkafka.StartCluster(t, realkafka.Require(t, x.version), realkafka.Options{Heap: "600m", BrokerConf: map[string]string{
				"zookeeper.session.timeout.ms": "40000", "replica.lag.time.max.ms": "120000", // no broker drops out on a busy machine
				"auto.leader.rebalance.enable": "false", "log.index.size.max.bytes": "4096"}})
			m := &maintenance{t: t, c: c, changer: clitest.NewChanger(t, c.Connect())}
			way := " --ask-brokers"
			if x.requests {
				way = " --bootstrap-server " + c.Bootstrap()
			}
			m.run(way)
		})
	}
}

type maintenance struct {
	t       *testing.T
	c       *realkafka.Cluster
	changer *clitest.Changer
}

const maintained = 1000 // partitions

func (m *maintenance) run(way string) {
	t, c := m.t, m.c
	assignment := slices.Repeat([][]int32{{1, 2, 3}, {1, 3, 2}, {2, 3, 1}, {3, 1, 2}}, maintained/4)
	c.Put(model.TopicConfigPath("kept"), string(model.EncodeConfig(map[string]string{"min.insync.replicas": "2"})))
	topic := model.TopicAssignment{Version: 2} // a request to create so many would time out on a busy machine
	for n, replicas := range assignment {
		topic.Partitions = append(topic.Partitions, model.PartitionAssignment{Partition: int32(n), ReplicaAssignment: model.ReplicaAssignment{Replicas: replicas}})
	}
	c.Put(model.TopicPath("kept"), string(model.EncodeTopic(topic)))
	m.awaitWhole()
	original, logs := m.snapshot().Topics["kept"].Partitions, m.logs()
	nothingLost := m.produce()

	file := filepath.Join(t.TempDir(), "order.json")
	m.change("elect drain --broker 1 --save "+file+way, "[0 500 500]")
	c.TermBroker(1)
	c.StartBroker(1)
	c.WaitBrokers(1, 2, 3)
	m.awaitWhole()
	m.change("elect restore "+file+" --ask-brokers", "[500 250 250]")
	if !maps.EqualFunc(m.snapshot().Topics["kept"].Partitions, original, slices.Equal) {
		t.Error("the order is not the original one")
	}
	m.change("elect balance --save "+file+"2"+way, "[334 333 333]")

	nothingLost()
	if !maps.EqualFunc(logs, m.logs(), os.SameFile) {
		t.Error("a replica was copied or removed")
	}
}

func (m *maintenance) snapshot() realkafka.Step {
	s, err := realkafka.Snapshot(m.c.Conn, m.c.Chroot)
	if err != nil {
		m.t.Fatal(err)
	}
	return s
}

// change runs a command, and checks that each partition is as planned and that its leader has said that it leads.
func (m *maintenance) change(line, leaders string) {
	m.t.Helper()
	before, began := m.snapshot(), time.Now()
	var out, errs bytes.Buffer
	var r clitest.ChangeOutput
	args := append(strings.Fields(line), "--timeout", "180000", "--json", "--yes", "--zookeeper", m.changer.Addr, "--audit-log", m.changer.Log)
	code := clitest.Execute(realtest.Minutes(m.t, 10), args, strings.NewReader(""), &out, &errs) // on a busy machine, this outlasts testTimeout
	if err := json.Unmarshal(out.Bytes(), &r); err != nil || code != clitest.ExitOK {
		m.t.Fatalf("%s: exit code %d, %v\n%s", line, code, err, &errs)
	}
	m.t.Logf("%s: %s in %v", r.Plan.What, r.Outcome.Text, time.Since(began).Round(100*time.Millisecond))
	now, leads := m.snapshot(), make([]int, 3)
	for n := range maintained {
		number, name := strconv.Itoa(n), fmt.Sprint("kept-", n)
		replicas, leader := before.Topics["kept"].Partitions[number], before.Partitions[name].Leader
		if planned, changes := r.Partitions[name]; changes {
			replicas, leader = planned.Replicas, *planned.Leader
		}
		if have := now.Topics["kept"].Partitions[number]; !slices.Equal(have, replicas) || now.Partitions[name].Leader != leader {
			m.t.Fatalf("%s: %s is on %v and led by %d, want %v and %d", line, name, have, now.Partitions[name].Leader, replicas, leader)
		}
		if e := r.Elections[name]; e != nil && !e.Verified {
			m.t.Fatalf("%s: the leader of %s has not answered as one: %+v", line, name, e)
		}
		leads[leader-1]++
	}
	if fmt.Sprint(leads) != leaders {
		m.t.Errorf("%s: the brokers lead %v, want %s", line, leads, leaders)
	}
}

// logs are the directories of all replicas. One that is copied gets a new directory.
func (m *maintenance) logs() map[string]fs.FileInfo {
	all := map[string]fs.FileInfo{}
	for _, id := range m.c.IDs() {
		paths, _ := filepath.Glob(filepath.Join(m.c.DataDir(id), "kept-*"))
		for _, path := range paths {
			if info, err := os.Stat(path); err == nil {
				all[path] = info
			}
		}
	}
	return all
}

// awaitWhole waits until each replica has its log, and is in sync.
func (m *maintenance) awaitWhole() {
	for deadline := time.Now().Add(5 * clitest.Timeout); ; time.Sleep(time.Second) {
		inSync := 0
		for _, p := range m.snapshot().Partitions {
			inSync += len(p.ISR)
		}
		if inSync == 3*maintained && len(m.logs()) == inSync {
			return
		}
		if time.Now().After(deadline) {
			m.t.Fatalf("%d replicas are in sync, and %d have a log", inSync, len(m.logs()))
		}
	}
}

// produce writes to all partitions in turn until the result is called, which then reads all that was acknowledged.
func (m *maintenance) produce() (nothingLost func()) {
	t, servers := m.t, strings.Split(m.c.Bootstrap(), ",")
	stop, acknowledged := realtest.KeepProducing(realtest.Minutes(t, 20), t, realtest.DialKafka(t, servers[0], kgo.SeedBrokers(servers...),
		kgo.RequiredAcks(kgo.AllISRAcks()), kgo.RecordPartitioner(kgo.RoundRobinPartitioner()), kgo.ProducerLinger(time.Second)))
	return func() {
		stop()
		readsAll(t, m.c, *acknowledged)
	}
}
