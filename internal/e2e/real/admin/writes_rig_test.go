//go:build real

package admin_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
)

// A toolComparison makes each change twice on one cluster: with Kafka's own tool to the topic
// kafka-NAME, and with kstate to the topic kstate-NAME. Both must end up with the same znodes:
//
//	c.checkSameResult(validChange{
//		name:   "grown",
//		kstate: "topics alter --topic $TOPIC --partitions 7",
//		kafka:  "topics --alter --topic $TOPIC --partitions 7",
//	})
//
// A command for Kafka starts with its tool: topics, elect, reassign or configs. The commands for
// both may contain these placeholders:
//
//	$TOPIC      the topic
//	$BOOTSTRAP  --bootstrap-server and a broker's address, so that kstate sends a request
//	MOVE:0:1,2  --reassignment-json-file and a file that moves partition 0 to brokers 1 and 2;
//	            "+" joins several moves, as in MOVE:0:1,2+1:2,3
type toolComparison struct {
	t           *testing.T
	cluster     *realkafka.Cluster
	version     string
	tools       *realkafka.Toolbox
	auditLog    string
	commandsRun []string // by kstate, so far
}

// A route is a way in which kstate makes a change: by writing znodes, or by sending a request to a
// broker.
type route struct{ name, flag string }

var routes = []route{
	{name: "znode", flag: ""},
	{name: "wire", flag: " $BOOTSTRAP"},
}

// A validChange is one that both kstate and Kafka's tool must accept.
type validChange struct {
	name    string             // of the two topics, without "kafka-" and "kstate-"
	prepare func(topic string) // if set, runs for each topic right before its change

	kstate     string
	kafkaFirst string // runs before kafka, if Kafka's tools need two steps
	kafka      string

	allowedWarnings []string // a substring of each warning that kstate may give
	mayFailPartly   bool     // other partitions can't be changed, because a broker is down
	randomBrokers   bool     // both choose brokers at random, so compare only how many
}

// checkSameResult makes a change with Kafka's tool and then with kstate, and compares the znodes.
func (c *toolComparison) checkSameResult(change validChange) {
	c.t.Helper()
	topic := "kafka-" + change.name
	if change.prepare != nil {
		change.prepare(topic)
	}
	if change.kafkaFirst != "" {
		c.mustRunKafkaTool(change.kafkaFirst, topic)
		c.waitForAdminZnodesToClear()
	}

	// The tool of 2.4 can time out although the election was held. The znodes show whether it was.
	output, ok := c.runKafkaTool(change.kafka, topic)
	timedOut := strings.Contains(output, "Timeout waiting for election")
	if !ok && !timedOut && !change.mayFailPartly {
		c.t.Errorf("Kafka rejects %s:\n%s", change.kafka, output)
		return
	}
	c.waitForAdminZnodesToClear()

	c.checkKstateMatchesKafka(change)
}

// checkKstateMatchesKafka makes kstate's half of a change, after Kafka's half has been made.
func (c *toolComparison) checkKstateMatchesKafka(change validChange) {
	c.t.Helper()
	topic := "kstate-" + change.name
	if change.prepare != nil {
		change.prepare(topic)
	}
	before := c.describeZnodes(topic, exactBrokers)

	output, report := c.runKstate(change.kstate, topic)
	succeeded := output.Code == clitest.ExitOK || (change.mayFailPartly && output.Code == clitest.ExitFound)
	if !succeeded || !report.Written {
		c.t.Errorf("%s: got exit code %d, want a written change\n%s%s", change.kstate, output.Code, output.Out, output.Err)
		return
	}
	for _, warning := range report.Plan.Warnings {
		if !change.allowsWarning(warning) {
			c.t.Errorf("%s: unexpected warning: %s", change.kstate, warning)
		}
	}
	if c.describeZnodes(topic, exactBrokers) == before {
		c.t.Errorf("%s has changed nothing:\n%s", change.kstate, before)
	}

	// Poll, because Kafka's tools don't wait for their change to complete.
	detail := exactBrokers
	if change.randomBrokers {
		detail = brokerCounts
	}
	var got, want string
	for end := time.Now().Add(clitest.Timeout); time.Now().Before(end); time.Sleep(50 * time.Millisecond) {
		got = c.describeZnodes(topic, detail)
		want = c.describeZnodes("kafka-"+change.name, detail)
		if got == want {
			return
		}
	}
	c.t.Errorf("%s: got znodes\n%s\nwant those of Kafka's %s:\n%s", change.kstate, got, change.kafka, want)
}

func (change validChange) allowsWarning(warning string) bool {
	// Kafka's tools don't wait, so their reassignment may still be running.
	if strings.Contains(warning, "will add to the load: kafka-"+change.name) {
		return true
	}
	return slices.ContainsFunc(change.allowedWarnings, func(allowed string) bool {
		return strings.Contains(warning, allowed)
	})
}

// An invalidChange is one that Kafka's tool rejects, or that would do harm. Exactly one of wantErr
// and wantWarning is set.
type invalidChange struct {
	topic  string
	kstate string
	kafka  string // empty if Kafka's tool must not be run, because it would do the harm

	wantErr     string // a substring of kstate's error
	wantWarning string // a substring of a warning, if kstate only warns; it then gets --dry-run
}

// checkRejected checks that kstate rejects a change or warns of it, that Kafka's tool rejects it,
// and that the topic's znodes stay the same.
func (c *toolComparison) checkRejected(change invalidChange) {
	c.t.Helper()
	before := c.describeZnodes(change.topic, exactBrokers)

	if change.wantWarning != "" {
		c.checkKstateWarns(change)
	} else {
		c.checkKstateRejects(change)
	}
	if change.kafka != "" {
		output, ok := c.runKafkaTool(change.kafka, change.topic)
		if ok {
			c.t.Errorf("Kafka accepts %s on %s, want a rejection:\n%s", change.kafka, change.topic, output)
		}
	}

	if after := c.describeZnodes(change.topic, exactBrokers); after != before {
		c.t.Errorf("%s or %s has changed\n%s\nto\n%s", change.kstate, change.kafka, before, after)
	}
}

func (c *toolComparison) checkKstateWarns(change invalidChange) {
	c.t.Helper()
	output, report := c.runKstate(change.kstate+" --dry-run", change.topic)
	if report.Plan == nil || !strings.Contains(strings.Join(report.Plan.Warnings, "\n"), change.wantWarning) {
		c.t.Errorf("%s on %s: want a warning with %q, got:\n%s%s",
			change.kstate, change.topic, change.wantWarning, output.Out, output.Err)
	}
}

func (c *toolComparison) checkKstateRejects(change invalidChange) {
	c.t.Helper()
	what := change.kstate + " on " + change.topic
	output, report := c.runKstate(change.kstate, change.topic)
	if report.Written {
		c.t.Errorf("%s: the change was written, want it rejected", what)
	}
	if output.Code != clitest.ExitError && output.Code != clitest.ExitUsage {
		c.t.Errorf("%s: got exit code %d, want %d or %d", what, output.Code, clitest.ExitError, clitest.ExitUsage)
	}
	checkContains(c.t, what, output.Err, change.wantErr)
}

// runKstate runs a command that writes. The report is empty if the command line was invalid.
func (c *toolComparison) runKstate(command, topic string) (clitest.Output, clitest.ChangeOutput) {
	c.t.Helper()
	c.commandsRun = append(c.commandsRun, command)
	args := append(c.expand(command, topic), "--zookeeper", c.cluster.Connect(), "--audit-log", c.auditLog, "--json", "--yes")
	output := clitest.Kstate(c.t, args...)

	var report clitest.ChangeOutput
	if output.Out != "" {
		if err := json.Unmarshal([]byte(output.Out), &report); err != nil {
			c.t.Fatalf("%s: %v in\n%s", command, err, output.Out)
		}
	}
	return output, report
}

// mustWrite runs a kstate command that has no counterpart in Kafka's tools.
func (c *toolComparison) mustWrite(command string, wantCode int) {
	c.t.Helper()
	output, report := c.runKstate(command, "")
	if output.Code != wantCode {
		c.t.Fatalf("%s: exit code %d, want %d\n%s%s", command, output.Code, wantCode, output.Out, output.Err)
	}
	if !report.Written {
		c.t.Fatalf("%s has written nothing:\n%s%s", command, output.Out, output.Err)
	}
}

// hasOldTools reports whether the tools are those of Kafka 2.4, some of which write znodes themselves.
func (c *toolComparison) hasOldTools() bool { return c.version == "2.4.1" }

// onlyOn returns command if the cluster runs the given release, and "" otherwise.
func (c *toolComparison) onlyOn(version, command string) string {
	if c.version != version {
		return ""
	}
	return command
}

// kafkaTools has the main class of each tool, in Kafka 2.4 and in 3.9.
var kafkaTools = map[string]struct{ oldClass, newClass string }{
	"topics":   {"kafka.admin.TopicCommand", "org.apache.kafka.tools.TopicCommand"},
	"elect":    {"kafka.admin.LeaderElectionCommand", "org.apache.kafka.tools.LeaderElectionCommand"},
	"reassign": {"kafka.admin.ReassignPartitionsCommand", "org.apache.kafka.tools.reassign.ReassignPartitionsCommand"},
	"configs":  {"kafka.admin.ConfigCommand", "kafka.admin.ConfigCommand"},
}

// runKafkaTool runs one of Kafka's tools, and reports whether it succeeded.
func (c *toolComparison) runKafkaTool(command, topic string) (output string, ok bool) {
	c.t.Helper()
	words := c.expand(command, topic)
	tool, args := words[0], words[1:]

	class := kafkaTools[tool].newClass
	target := []string{"--bootstrap-server", c.bootstrapServer()}
	if c.hasOldTools() {
		class = kafkaTools[tool].oldClass
		if tool == "topics" || tool == "reassign" {
			target = []string{"--zookeeper", c.cluster.Connect()}
		}
	}
	code, output := c.tools.Run(class, append(target, args...)...)

	// These two failures end with exit code 0.
	failed := strings.Contains(output, "reassignment failed") || strings.Contains(output, "Failed to reassign")
	return output, code == 0 && !failed
}

func (c *toolComparison) mustRunKafkaTool(command, topic string) {
	c.t.Helper()
	output, ok := c.runKafkaTool(command, topic)
	if !ok {
		c.t.Fatalf("Kafka rejects %s:\n%s", command, output)
	}
}

// bootstrapServer returns the address of broker 1, which runs until the last comparison is made.
func (c *toolComparison) bootstrapServer() string { return brokerAddress(c.cluster, 1) }

// expand replaces the placeholders in a command, and splits it into arguments.
func (c *toolComparison) expand(command, topic string) []string {
	command = strings.NewReplacer("$TOPIC", topic, "$BOOTSTRAP", "--bootstrap-server "+c.bootstrapServer()).Replace(command)
	var args []string
	for word := range strings.SplitSeq(command, " ") {
		if moves, ok := strings.CutPrefix(word, "MOVE:"); ok {
			args = append(args, "--reassignment-json-file", c.writeReassignmentFile(topic, moves))
		} else {
			args = append(args, word)
		}
	}
	return args
}

// writeReassignmentFile writes moves such as "0:1,2+1:2,3" as JSON, and returns the file's path.
func (c *toolComparison) writeReassignmentFile(topic, moves string) string {
	var entries []string
	for move := range strings.SplitSeq(moves, "+") {
		partition, replicas, _ := strings.Cut(move, ":")
		entries = append(entries, fmt.Sprintf(`{"topic":%q,"partition":%s,"replicas":[%s]}`, topic, partition, replicas))
	}
	content := `{"version":1,"partitions":[` + strings.Join(entries, ",") + `]}`

	path := filepath.Join(c.t.TempDir(), "moves.json")
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		c.t.Fatal(err)
	}
	return path
}
