//go:build real

package migration_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"kstate/internal/ops/migrate"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/drill"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/model"
	"kstate/model/znode"
)

// migrationTimeout keeps any single wait from hanging.
const migrationTimeout = 5 * time.Minute

// These are the users as which kstate can log in to Kafka.
const (
	asOperator = realkafka.Operator   // only the brokers accept this user
	asBroker   = realkafka.BrokerUser // the KRaft controllers accept this one too
)

// These are the values for the first argument of Quorum.Start. The migration flag is
// zookeeper.metadata.migration.enable.
const (
	withMigrationFlag    = true
	withoutMigrationFlag = false
)

// A migration is a real cluster on its way from ZooKeeper to KRaft. It has brokers 1 to 3 and KRaft
// controllers 3001 to 3003. A producer writes to it throughout, and kstate's dashboard watches it.
// A test acts as the operator:
//
//	m := startMigration(t)
//	m.enterDualWrite()
//	m.rollBrokers(realkafka.KRaftMode, 1, 2, 3)
//	m.waitForKstate(asOperator, "migrate status", clitest.ExitOK, `Finalize: yes`)
//	m.checkRecordsAndLogs()
type migration struct {
	t         *testing.T
	cluster   *realkafka.Cluster
	quorum    *realkafka.Quorum // the KRaft controllers
	dashboard *clitest.Pane
	producer  *steadyProducer

	commandConfigs map[realkafka.User]string // each user's file for --command-config
	zooKeeperLogin []string                  // kstate's flags for logging in to ZooKeeper, if any
}

func startMigration(t *testing.T) *migration {
	m := planMigration(t)
	m.startBrokers(realkafka.ZooKeeperMode)
	m.openDashboard(asBroker)
	return m
}

// planMigration starts only ZooKeeper.
func planMigration(t *testing.T) *migration {
	cluster := realkafka.StartCluster(t, realkafka.Require(t, "3.9.2"), realkafka.Options{
		Login:       true,
		NoAutoStart: true,
		BrokerConf: map[string]string{
			"min.insync.replicas":          "2",
			"replica.lag.time.max.ms":      "15000",
			"zookeeper.session.timeout.ms": "18000",
		},
	})
	return &migration{
		t:       t,
		cluster: cluster,
		commandConfigs: map[realkafka.User]string{
			asOperator: cluster.CommandConfig(asOperator),
			asBroker:   cluster.CommandConfig(asBroker),
		},
	}
}

// startBrokers starts the brokers and the producer.
func (m *migration) startBrokers(mode realkafka.Mode) {
	for _, id := range m.cluster.IDs() {
		m.cluster.SetMode(id, mode)
	}
	m.cluster.StartAll()
	m.producer = startSteadyProducer(m.t, m.cluster)
}

func (m *migration) openDashboard(user realkafka.User) {
	args := []string{"observe", "--zookeeper", m.cluster.Connect()}
	m.dashboard = clitest.OpenPane(m.t, 80, 24, append(args, m.brokerFlags(user)...)...)
}

func (m *migration) brokerFlags(user realkafka.User) []string {
	return []string{"--bootstrap-server", m.cluster.Bootstrap(), "--command-config", m.commandConfigs[user]}
}

// kstate runs a command on the cluster, and logs its output.
func (m *migration) kstate(user realkafka.User, command string) clitest.Output {
	m.t.Helper()
	args := append(strings.Fields(command), "--zookeeper", m.cluster.Connect())
	if !strings.HasPrefix(command, "topics describe") { // that command reads only ZooKeeper
		args = append(args, m.brokerFlags(user)...)
	}
	args = append(args, m.zooKeeperLogin...)

	ctx, cancel := context.WithTimeout(m.t.Context(), migrationTimeout)
	defer cancel()
	var stdout, stderr bytes.Buffer
	code := clitest.Execute(ctx, args, strings.NewReader(""), &stdout, &stderr)
	m.t.Logf("kstate %s, as %s: exit code %d\n%s%s", command, user, code, &stdout, &stderr)
	return clitest.Output{Code: code, Out: stdout.String(), Err: stderr.String()}
}

// checkKstate runs a command once. It checks the exit code, and that stdout contains wantText.
func (m *migration) checkKstate(user realkafka.User, command string, wantCode int, wantText string) {
	m.t.Helper()
	m.kstate(user, command).Check(m.t, wantCode, wantText, "")
}

// checkRefused checks that a command fails with an error that contains wantError.
func (m *migration) checkRefused(user realkafka.User, command, wantError string) {
	m.t.Helper()
	m.kstate(user, command).Check(m.t, clitest.ExitError, "", wantError)
}

// waitForKstate repeats a command until it exits with wantCode and its stdout matches wantPattern.
// It returns the text of the pattern's first group, if it has one.
func (m *migration) waitForKstate(user realkafka.User, command string, wantCode int, wantPattern string) string {
	m.t.Helper()
	want := regexp.MustCompile(wantPattern)
	for deadline := time.Now().Add(migrationTimeout); time.Now().Before(deadline); time.Sleep(2 * time.Second) {
		result := m.kstate(user, command)
		if result.Code == clitest.ExitUsage {
			m.t.Fatalf("kstate %s: usage error", command)
		}
		match := want.FindStringSubmatch(result.Out)
		if result.Code != wantCode || match == nil {
			continue
		}
		if len(match) > 1 {
			return match[1]
		}
		return ""
	}
	m.t.Fatalf("kstate %s never exited with %d and printed a match for %s", command, wantCode, wantPattern)
	return ""
}

// waitForApproval repeats a command until it succeeds and prints wantText. Meanwhile it creates any
// probe topic that kstate asks for.
func (m *migration) waitForApproval(command, wantText string) {
	m.t.Helper()
	for deadline := time.Now().Add(migrationTimeout); time.Now().Before(deadline); time.Sleep(2 * time.Second) {
		result := m.kstate(asOperator, command)
		askedForProbe := m.createProbeTopic(result)
		if !askedForProbe && result.Code == clitest.ExitOK && strings.Contains(result.Out, wantText) {
			return
		}
	}
	m.t.Fatalf("kstate %s never exited with 0 and printed %q", command, wantText)
}

var createTopicCommand = regexp.MustCompile(`--create --topic (\S+) --partitions 1 --replication-factor (\d)`)

// createProbeTopic creates the topic that kstate's output asks for, and reports whether it asked for
// one. kstate does so when it needs evidence that the brokers receive the active controller's updates.
func (m *migration) createProbeTopic(output clitest.Output) (asked bool) {
	match := createTopicCommand.FindStringSubmatch(output.Out + output.Err)
	if match == nil {
		return false
	}
	topic := match[1]
	replicationFactor, _ := strconv.Atoi(match[2])

	admin := kadm.NewClient(m.cluster.Client())
	_, err := admin.CreateTopic(clitest.TimeoutContext(m.t), 1, int16(replicationFactor), nil, topic)
	m.t.Logf("creating %s: %v", topic, err) // it may exist already
	return true
}

func (m *migration) status(user realkafka.User) migrate.Status {
	m.t.Helper()
	var status migrate.Status
	if err := json.Unmarshal([]byte(m.kstate(user, "migrate status --json").Out), &status); err != nil {
		m.t.Fatal(err)
	}
	return status
}

// waitForDashboard waits until the dashboard shows the given phase, with all brokers in the given mode.
func (m *migration) waitForDashboard(phase migrate.Phase, mode migrate.Mode) {
	m.t.Helper()
	// Below the phase, three boxes side by side count the brokers in each mode.
	brokerCounts := map[migrate.Mode]string{
		migrate.ZooKeeperMode: `3  brokers.* 0 .* 0 `,
		migrate.HybridMode:    ` 0 .*3  brokers.* 0 `,
		migrate.KRaftMode:     ` 0 .* 0 .*3  brokers`,
	}
	want := regexp.MustCompile(`Migration to KRaft ─ ` + string(phase) + ` (for|─)(?s:.*)` + brokerCounts[mode])
	m.dashboard.Await(migrationTimeout, "phase "+string(phase), want.MatchString)
}

// waitForActiveController waits until the cluster is in dual-write, and returns the active KRaft
// controller and the others.
func (m *migration) waitForActiveController() (active int32, followers []int32) {
	m.t.Helper()
	id := m.waitForKstate(asBroker, "migrate status", clitest.ExitOK,
		`(?s)keep ZooKeeper up to date.*Controller (\d+): active`)
	active = parseIDs(id)[0]
	return active, model.Without(m.quorum.IDs(), []int32{active})
}

// parseIDs returns the numbers in a text such as "1, 2, 3".
func parseIDs(text string) (ids []int32) {
	for _, digits := range regexp.MustCompile(`\d+`).FindAllString(text, -1) {
		id, _ := znode.ParseID(digits)
		ids = append(ids, id)
	}
	return ids
}

// mayStopCommand returns the command that asks kstate whether a broker can be stopped safely.
func mayStopCommand(id int32) string {
	return fmt.Sprint("check --override min.insync.replicas=2 --if-down ", id)
}

// rollBrokers restarts brokers in the given mode, one at a time. It waits for kstate's approval before
// each restart, and for full ISRs after it.
func (m *migration) rollBrokers(mode realkafka.Mode, ids ...int32) {
	m.t.Helper()
	for _, id := range ids {
		m.waitForApproval(mayStopCommand(id), "")
		m.cluster.Restart(id, mode)
		m.cluster.AwaitListening(id)
		m.waitForFullISRs()
	}
}

func (m *migration) waitForFullISRs() {
	m.t.Helper()
	m.waitForKstate(asOperator, "topics describe orders", clitest.ExitOK, `(?s)(Isr: \d,\d,\d.*){3}`)
}

// enterDualWrite starts the KRaft controllers, and restarts each broker with the migration flag.
func (m *migration) enterDualWrite() {
	m.t.Helper()
	m.quorum = m.cluster.NewQuorum()
	m.waitForDashboard(migrate.Waiting, migrate.ZooKeeperMode)

	m.rollBrokers(realkafka.HybridMode, m.cluster.IDs()...)
	m.checkKstate(asOperator, "migrate status --until dual-write", clitest.ExitOK, "")
	m.waitForDashboard(migrate.DualWrite, migrate.HybridMode)
}

// checkRecordsAndLogs ends a test. It checks that every partition accepts writes, that none has failed, and
// that no acknowledged record was lost. The brokers' logs may show only problems that come from the test's
// stops and restarts, or that contain one of the expected texts.
func (m *migration) checkRecordsAndLogs(expectedProblems ...string) {
	m.t.Helper()
	m.producer.checkNoWriteFailed()
	acknowledged := m.producer.finish()

	expectedProblems = append(expectedProblems, "started again and again")
	for _, id := range m.cluster.IDs() {
		summary := clitest.Kstate(m.t, "replay", m.cluster.LogPath(id)).Out
		for _, problem := range drill.ProblemsToActOn(summary) {
			isExpected := slices.ContainsFunc(expectedProblems, func(text string) bool {
				return strings.Contains(problem, text)
			})
			if !isExpected && !realtest.TransientProblem.MatchString(problem) {
				m.t.Errorf("unexpected problem in the log of broker %d: %s", id, problem)
			}
		}
	}

	checkRecordsKept(m.t, m.cluster, acknowledged)
}
