//go:build real

package migration_test

import (
	"bytes"
	"context"
	"encoding/json"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"kstate/internal/ops/migrate"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/drill"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/model"
)

// baseMigration runs kstate on three real brokers and three KRaft controllers, with a login and a steady producer.
type baseMigration struct {
	t *testing.T
	c *realkafka.Cluster
	q *realkafka.Quorum
	p *clitest.Pane // of kstate observe

	logins         map[realkafka.User]string // the files for --command-config
	mistakes       *regexp.Regexp            // matches what the brokers log of them; nil if the test makes none
	zooKeeperLogin []string                  // flags; may be empty
	stopProducer   func() (acknowledged []string)
}

func (m *baseMigration) flags(as realkafka.User) []string {
	return []string{"--zookeeper", m.c.Connect(), "--bootstrap-server", m.c.Bootstrap(), "--command-config", m.logins[as]}
}

// run runs a command line of kstate on the cluster.
func (m *baseMigration) run(as realkafka.User, line string) clitest.Output {
	m.t.Helper()
	ctx, cancel := context.WithTimeout(m.t.Context(), migrationTimeout)
	defer cancel()
	var out, errs bytes.Buffer
	flags := m.flags(as)
	if strings.HasPrefix(line, "topics describe") { // it reads only ZooKeeper
		flags = flags[:2]
	}
	code := clitest.Execute(ctx, slices.Concat(strings.Fields(line), flags, m.zooKeeperLogin), strings.NewReader(""), &out, &errs)
	m.t.Logf("kstate %s, as %s: exit code %d\n%s%s", line, as, code, out.String(), errs.String())
	return clitest.Output{Code: code, Out: out.String(), Err: errs.String()}
}

// await repeats a command until it has this exit code, and its output matches. It returns the submatches.
func (m *baseMigration) await(as realkafka.User, line string, code int, pattern string) []string {
	m.t.Helper()
	for end := time.Now().Add(migrationTimeout); time.Now().Before(end); time.Sleep(2 * time.Second) {
		o := m.run(as, line)
		if o.Code == clitest.ExitUsage {
			m.t.FailNow()
		}
		if match := regexp.MustCompile(pattern).FindStringSubmatch(o.Out); o.Code == code && match != nil {
			return match
		}
	}
	m.t.Fatalf("kstate %s never exited with %d and said %s", line, code, pattern)
	return nil
}

func (m *baseMigration) status(as realkafka.User) (st migrate.Status) {
	m.t.Helper()
	if err := json.Unmarshal([]byte(m.run(as, "migrate status --json").Out), &st); err != nil {
		m.t.Fatal(err)
	}
	return st
}

// shows waits until Home has this phase, and all brokers in this mode.
func (m *baseMigration) shows(phase migrate.Phase, mode migrate.Mode) {
	m.t.Helper()
	boxes := map[migrate.Mode]string{migrate.ZooKeeperMode: `3  brokers.* 0 .* 0 `, migrate.HybridMode: ` 0 .*3  brokers.* 0 `, migrate.KRaftMode: ` 0 .* 0 .*3  brokers`}
	m.p.Await(migrationTimeout, "phase "+string(phase), regexp.MustCompile(`Migration to KRaft ─ `+string(phase)+` (for|─)(?s:.*)`+boxes[mode]).MatchString)
}

// active waits for dual-write, and returns the active controller and the others.
func (m *baseMigration) active() (id int32, followers []int32) {
	m.t.Helper()
	name := m.await(realkafka.BrokerUser, "migrate status", clitest.ExitOK, `(?s)keep ZooKeeper up to date.*Controller (\d+): active`)[1]
	return idsIn(name)[0], model.Without(m.q.IDs(), idsIn(name))
}

// idsIn are the numbers in a text.
func idsIn(text string) (ids []int32) {
	for _, digits := range regexp.MustCompile(`\d+`).FindAllString(text, -1) {
		id, _ := model.ParseID(digits)
		ids = append(ids, id)
	}
	return ids
}

var proofCommand = regexp.MustCompile(`--create --topic (\S+) --partitions 1 --replication-factor (\d)`)

// prove creates the topic that an output asks for, unless that exists. It reports whether there was such a request.
func (m *baseMigration) prove(o clitest.Output) bool {
	match := proofCommand.FindStringSubmatch(o.Out + o.Err)
	if match != nil {
		_, err := kadm.NewClient(m.c.Client()).CreateTopic(clitest.Soon(m.t), 1, int16(idsIn(match[2])[0]), nil, match[1])
		m.t.Logf("created %s: %v", match[1], err)
	}
	return match != nil
}

// awaitWithProof is await for exit code 0, by an operator who does what kstate asks for meanwhile.
func (m *baseMigration) awaitWithProof(line, text string) {
	m.t.Helper()
	for end := time.Now().Add(migrationTimeout); time.Now().Before(end); time.Sleep(2 * time.Second) {
		o := m.run(realkafka.Operator, line)
		if !m.prove(o) && o.Code == clitest.ExitOK && strings.Contains(o.Out, text) {
			return
		}
	}
	m.t.Fatalf("kstate %s never exited with 0 and said %s", line, text)
}

// roll restarts brokers one after the other, each when kstate allows it, and waits until it is in sync again.
func (m *baseMigration) roll(mode realkafka.Mode, ids ...int32) {
	m.t.Helper()
	for _, id := range ids {
		m.awaitWithProof("check --override min.insync.replicas=2 --if-down "+strconv.Itoa(int(id)), "")
		m.c.Restart(id, mode)
		m.c.AwaitListening(id)
		m.await(realkafka.Operator, "topics describe orders", clitest.ExitOK, `(?s)(Isr: \d,\d,\d.*){3}`)
	}
}

// toDualWrite starts the quorum, and gives each broker the migration flag.
func (m *baseMigration) toDualWrite() {
	m.t.Helper()
	m.q = m.c.NewQuorum()
	m.shows(migrate.Waiting, migrate.ZooKeeperMode)
	m.roll(realkafka.HybridMode, m.c.IDs()...)
	m.run(realkafka.Operator, "migrate status --until dual-write").Check(m.t, clitest.ExitOK, "", "")
	m.shows(migrate.DualWrite, migrate.HybridMode)
}

// produce writes numbered records with acks=all until stopProducer is called.
func (m *baseMigration) produce() {
	cl, err := kgo.NewClient(append(m.c.ClientOptions(), kgo.RecordPartitioner(kgo.ManualPartitioner()))...)
	if err != nil {
		m.t.Fatal(err)
	}
	var acknowledged []string
	var mu sync.Mutex
	var producing sync.WaitGroup
	ctx, stop := context.WithCancel(context.Background())
	producing.Go(func() {
		for n := 0; ctx.Err() == nil; n++ {
			record := &kgo.Record{Topic: "orders", Partition: int32(n % 3), Value: []byte(strconv.Itoa(n))}
			cl.TryProduce(context.Background(), record, func(r *kgo.Record, err error) {
				mu.Lock()
				defer mu.Unlock()
				if err == nil {
					acknowledged = append(acknowledged, string(r.Value))
				}
			})
			time.Sleep(100 * time.Millisecond)
		}
	})
	m.t.Cleanup(func() { stop(); producing.Wait(); cl.Close() })
	m.stopProducer = func() []string {
		stop()
		producing.Wait()
		ctx, cancel := context.WithTimeout(m.t.Context(), migrationTimeout)
		defer cancel()
		for n := range int32(3) { // these follow all others
			if err := cl.ProduceSync(ctx, &kgo.Record{Topic: "orders", Partition: n, Value: []byte("last")}).FirstErr(); err != nil {
				m.t.Fatalf("orders-%d takes no record with acks=all: %v", n, err)
			}
		}
		mu.Lock()
		defer mu.Unlock()
		return slices.Clone(acknowledged)
	}
}

// readBack checks that every partition takes writes, and that every acknowledged record is there.
func (m *baseMigration) readBack() {
	m.t.Helper()
	acknowledged := m.stopProducer()
	m.checkLogs()
	cl, err := kgo.NewClient(append(m.c.ClientOptions(), kgo.ConsumeTopics("orders"))...)
	if err != nil {
		m.t.Fatal(err)
	}
	defer cl.Close()
	ctx, cancel := context.WithTimeout(m.t.Context(), migrationTimeout)
	defer cancel()
	read := map[string]int{}
	for read["last"] < 3 && ctx.Err() == nil {
		cl.PollFetches(ctx).EachRecord(func(r *kgo.Record) { read[string(r.Value)]++ })
	}
	m.t.Logf("%d records were acknowledged", len(acknowledged))
	if len(acknowledged) == 0 {
		m.t.Error("the producer has written nothing")
	}
	if lost := slices.DeleteFunc(acknowledged, func(value string) bool { return read[value] > 0 }); len(lost) > 0 {
		m.t.Errorf("acknowledged records are lost: %v", lost)
	}
}

// checkLogs holds that the brokers' logs blame nothing but the test's stops, its quick restarts and its mistakes.
func (m *baseMigration) checkLogs() {
	m.t.Helper()
	for _, id := range m.c.IDs() {
		for _, claim := range drill.Claims(clitest.Kstate(m.t, "replay", m.c.LogPath(id)).Out) {
			done := strings.Contains(claim, "started again and again") || m.mistakes != nil && m.mistakes.MatchString(claim)
			if !done && !realtest.Lasting.MatchString(claim) {
				m.t.Errorf("the log of broker %d: %s", id, claim)
			}
		}
	}
}
