package main

import (
	"bytes"
	"context"
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kstate/internal/cluster/report"
	"kstate/internal/ops/migrate"
	"kstate/internal/testkit/realkafka"
	"kstate/model"
)

// migration runs kstate migrate on a real cluster.
type migration struct {
	t *testing.T
	c *realkafka.Cluster
	p *pane // of kstate observe
}

func (m *migration) run(command string, args ...string) output {
	m.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Minute)
	defer cancel()
	args = append([]string{"migrate", command, "--zookeeper", m.c.Connect(), "--bootstrap-server", m.c.Bootstrap()}, args...)
	var out, errs bytes.Buffer
	code := run(ctx, args, console{strings.NewReader(""), &out, &errs})
	m.t.Logf("kstate %s: exit code %d\n%s%s", strings.Join(args, " "), code, out.String(), errs.String())
	return output{code, out.String(), errs.String()}
}

// status is what the migration looks like now.
func (m *migration) status() migrate.Status {
	m.t.Helper()
	var st migrate.Status
	if err := json.Unmarshal([]byte(m.run("status", "--json").out), &st); err != nil {
		m.t.Fatal(err)
	}
	return st
}

// is checks the phase, the mode of all brokers, and whether one may finalize.
func (m *migration) is(phase migrate.Phase, mode migrate.Mode, finalizable bool) {
	m.t.Helper()
	st := m.status()
	if len(st.Phases) != 1 || st.Phases[0] != phase || len(st.Brokers(mode)) != 3 || *st.Finalize.Safe != finalizable || len(st.Dangers) > 0 {
		m.t.Errorf("%+v, want %s, all brokers in mode %s, finalizable %v", st, phase, mode, finalizable)
	}
	boxes := map[migrate.Mode]string{migrate.ZooKeeperMode: `3  brokers.* 0 .* 0 `, migrate.HybridMode: ` 0 .*3  brokers.* 0 `, migrate.KRaftMode: ` 0 .* 0 .*3  brokers`}
	m.p.await(time.Minute, "the same on the screen", regexp.MustCompile(`Migration to KRaft ─ `+string(phase)+` (for|─)(?s:.*)`+boxes[mode]).MatchString)
}

// shows checks how kstate state shows the brokers and the partitions of orders. A broker that has
// just started is not in sync yet.
func (m *migration) shows(code int, broker model.BrokerState, partition string) {
	m.t.Helper()
	var st struct {
		Brokers    []report.Broker
		Partitions []struct{ Topic, State string }
	}
	wrong := func() bool {
		o := kstate(m.t, "state", "--json", "--zookeeper", m.c.Connect())
		if err := json.Unmarshal([]byte(o.out), &st); err != nil {
			m.t.Fatal(err, o.err)
		}
		return o.code != code || len(st.Brokers) != 3 || slices.ContainsFunc(st.Brokers, func(b report.Broker) bool { return b.State != broker }) ||
			slices.ContainsFunc(st.Partitions, func(p struct{ Topic, State string }) bool { return p.Topic == "orders" && p.State != partition })
	}
	for end := time.Now().Add(time.Minute); wrong(); {
		if time.Now().After(end) {
			m.t.Errorf("%+v, want exit code %d, brokers %s, partitions %s", st, code, broker, partition)
			return
		}
	}
}

// until waits for a step.
func (m *migration) until(step string) {
	m.t.Helper()
	m.run("status", "--until", step, "--timeout", "240000").check(m.t, exitOK, "", "")
}

// restart restarts the brokers one after the other.
func (m *migration) restart(mode realkafka.Mode) {
	m.t.Helper()
	for _, id := range m.c.IDs() {
		m.c.Restart(id, mode)
		if mode != realkafka.KRaftMode {
			m.c.WaitBrokers(id)
		}
	}
}

// writes checks that every partition takes a record that all in-sync replicas have.
func (m *migration) writes() {
	m.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	cl, err := kgo.NewClient(kgo.SeedBrokers(strings.Split(m.c.Bootstrap(), ",")...), kgo.RequiredAcks(kgo.AllISRAcks()), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	if err != nil {
		m.t.Fatal(err)
	}
	defer cl.Close()
	for n := range int32(2) {
		if err := cl.ProduceSync(ctx, &kgo.Record{Topic: "orders", Partition: n, Value: []byte("x")}).FirstErr(); err != nil {
			m.t.Errorf("orders-%d: %v", n, err)
		}
	}
}

// Three brokers go to dual write, back to ZooKeeper mode, and then all the way to KRaft.
func TestRealMigration(t *testing.T) {
	c := realkafka.StartCluster(t, realkafka.Require(t, "3.9.2"), realkafka.Options{})
	m := &migration{t, c, openPane(t, 80, 24, "observe", "--zookeeper", c.Connect(), "--bootstrap-server", c.Bootstrap())}
	c.CreateTopic("orders", [][]int32{{1, 2, 3}, {2, 3, 1}}, nil)
	m.run("check").check(t, exitOK, "The migration goes through.\n", "")

	q := c.NewQuorum()
	m.is(migrate.Waiting, migrate.ZooKeeperMode, false)
	m.restart(realkafka.HybridMode)
	m.until("dual-write")
	m.is(migrate.DualWrite, migrate.HybridMode, false)
	m.shows(exitOK, model.BrokerLive, "OnlinePartition")
	m.run("back", "--yes").check(t, exitError, "", "a KRaft controller is running")
	q.Stop()
	m.run("back", "--yes").check(t, exitOK, "every partition has a leader", "")
	m.writes()
	m.p.await(time.Minute, "no migration", func(text string) bool { return !strings.Contains(text, "Migration") })
	m.restart(realkafka.ZooKeeperMode)
	m.writes()
	m.run("check").check(t, exitOK, "The migration goes through.\n", "")

	q = c.NewQuorum()
	m.restart(realkafka.HybridMode)
	m.until("dual-write")
	m.restart(realkafka.KRaftMode)
	m.until("finalizable")
	m.writes()
	m.shows(exitOK, model.BrokerLive, "OnlinePartition")
	q.Stop()
	q.Start(false)
	m.is(migrate.Finalized, migrate.KRaftMode, false)
	m.shows(exitUnknown, model.BrokerUnknown, "unknown")
	m.run("back", "--yes").check(t, exitError, "", "there is no way back")
	m.writes()
}
