//go:build real

package admin_test

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
)

// This test runs each kstate command that writes, with valid and invalid input, and compares the
// result with that of Kafka's own tool (see toolComparison in writes_rig_test.go). A producer runs
// throughout. Afterwards, brokers must still start, and controllers must still take over.
func TestRealWritesBesideKafkasTools(t *testing.T) {
	for _, version := range []string{"3.9.2", "2.4.1"} {
		t.Run(version, func(t *testing.T) { testWritesBesideKafkasTools(t, version) })
	}
}

func testWritesBesideKafkasTools(t *testing.T, version string) {
	jars := realkafka.Require(t, version)
	tools := jars.StartToolbox(t)
	cluster := realkafka.StartCluster(t, jars, realkafka.Options{BrokerConf: map[string]string{
		"offsets.topic.num.partitions":         "1",
		"transaction.state.log.num.partitions": "1",
		// With these, no broker drops out on a busy machine.
		"zookeeper.session.timeout.ms": "30000",
		"replica.lag.time.max.ms":      "60000",
	}})
	c := &toolComparison{
		t:        t,
		cluster:  cluster,
		version:  version,
		tools:    tools,
		auditLog: filepath.Join(t.TempDir(), "audit.log"),
	}

	// Produce to the topic "kept" throughout.
	ctx := realtest.MinutesContext(t, 15)
	cluster.CreateTopic("kept", [][]int32{{1, 2, 3}, {2, 3, 1}, {3, 1, 2}}, nil)
	producer := realtest.DialKafka(t, c.bootstrapServer(), kgo.RequiredAcks(kgo.AllISRAcks()))
	stopProducing, acknowledged := realtest.KeepProducing(ctx, t, producer)

	// Each phase starts from the cluster that the previous one has left.
	c.compareTopicCommands()             // writes_topics_test.go
	c.compareReassignmentsAndElections() // writes_reassign_test.go
	c.stopBroker3()                      // writes_broker_down_test.go
	c.compareWithBroker3Down()
	c.checkCommandsWithoutKafkaTool()
	c.checkEveryCommandWasRun()

	// After all these changes, the cluster must still recover and fail over.
	c.restartBroker3()
	controller := cluster.ControllerID()
	c.checkCausesOneFailover("after-stop", func() { cluster.TermBroker(controller) })

	stopProducing()
	checkNoRecordLost(t, cluster, *acknowledged)

	c.checkConfigThatBreaksStartup(controller) // writes_fatal_config_test.go
}

// checkCommandsWithoutKafkaTool runs the commands for which Kafka has no tool to compare with.
func (c *toolComparison) checkCommandsWithoutKafkaTool() {
	c.checkDeletionCancellation()
	c.checkCausesOneFailover("after-move", func() {
		c.mustWrite("controller move --accept-data-loss", clitest.ExitOK)
	})

	// There is no migration to roll back here. TestRealMigration has one.
	output, report := c.runKstate("migrate back", noTopic)
	if report.Written || report.Plan == nil {
		c.t.Errorf("migrate back without a migration: got %+v, want a plan that writes nothing", output)
	}
}

// checkCausesOneFailover checks that action ends the controller's term, and that the next controller
// keeps the role and can create newTopic.
func (c *toolComparison) checkCausesOneFailover(newTopic string, action func()) {
	c.t.Helper()
	oldEpoch := c.snapshot().ControllerEpoch

	action()
	realtest.AwaitController(c.t, c.cluster, func(int32) bool { return c.snapshot().ControllerEpoch > oldEpoch })
	c.mustWrite("topics create --partitions 1 --replication-factor 2 --topic "+newTopic, clitest.ExitOK)

	got := c.snapshot()
	if got.ControllerEpoch != oldEpoch+1 {
		c.t.Errorf("%s: got controller epoch %d, want %d", newTopic, got.ControllerEpoch, oldEpoch+1)
	}
	if got.Controller == nil {
		c.t.Errorf("%s: there is no controller", newTopic)
	}
	if got.Preferred != nil {
		c.t.Errorf("%s: got pending election %v, want none", newTopic, got.Preferred)
	}
}

// checkEveryCommandWasRun fails for a new command that writes, until this test covers it. The
// commands that write are those with --dry-run.
func (c *toolComparison) checkEveryCommandWasRun() {
	for _, name := range commandsWithFlag(c.t, "--dry-run") {
		wasRun := slices.ContainsFunc(c.commandsRun, func(command string) bool {
			return strings.HasPrefix(command, name)
		})
		if !wasRun {
			c.t.Errorf("kstate %s was not run", name)
		}
	}
}

// commandsWithFlag looks up a flag in clitest.CommandList, whose lines read "kstate COMMAND FLAG".
func commandsWithFlag(t *testing.T, flag string) []string {
	var names []string
	for line := range strings.Lines(string(clitest.MustReadFile(t, clitest.CommandList))) {
		if name, ok := strings.CutSuffix(line, " "+flag+"\n"); ok {
			names = append(names, strings.TrimPrefix(name, "kstate "))
		}
	}
	if len(names) == 0 {
		t.Fatalf("no command has %s", flag)
	}
	return names
}
