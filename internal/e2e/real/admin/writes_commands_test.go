//go:build real

package admin_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"kstate/internal/testkit/clitest"
)

// These methods of toolComparison run the commands of kstate and of Kafka's tools. writes_rig_test.go
// explains their placeholders.

// noTopic is the topic for a command without $TOPIC.
const noTopic = ""

// runKstate runs a command that writes. The report is empty if the command line was invalid.
func (c *toolComparison) runKstate(command, topic string, moves ...move) (clitest.Output, clitest.ChangeOutput) {
	c.t.Helper()
	c.commandsRun = append(c.commandsRun, command)
	args := append(c.expand(command, topic, moves), "--zookeeper", c.cluster.Connect(), "--audit-log", c.auditLog, "--json", "--yes")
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
	output, report := c.runKstate(command, noTopic)
	if output.Code != wantCode {
		c.t.Fatalf("%s: exit code %d, want %d\n%s%s", command, output.Code, wantCode, output.Out, output.Err)
	}
	if !report.Written {
		c.t.Fatalf("%s has written nothing:\n%s%s", command, output.Out, output.Err)
	}
}

// hasOldTools reports whether the tools are those of Kafka 2.4, some of which write znodes themselves.
func (c *toolComparison) hasOldTools() bool { return c.version == "2.4.1" }

// onlyOn returns command if the cluster runs the given release, and notRun otherwise.
func (c *toolComparison) onlyOn(version, command string) string {
	if c.version != version {
		return notRun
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
func (c *toolComparison) runKafkaTool(command, topic string, moves ...move) (output string, ok bool) {
	c.t.Helper()
	words := c.expand(command, topic, moves)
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

func (c *toolComparison) mustRunKafkaTool(command, topic string, moves ...move) {
	c.t.Helper()
	output, ok := c.runKafkaTool(command, topic, moves...)
	if !ok {
		c.t.Fatalf("Kafka rejects %s:\n%s", command, output)
	}
}

// bootstrapServer returns the address of broker 1, which runs until the last comparison is made.
func (c *toolComparison) bootstrapServer() string { return brokerAddress(c.cluster, 1) }

// expand replaces the placeholders in a command, and splits it into arguments.
func (c *toolComparison) expand(command, topic string, moves []move) []string {
	command = strings.NewReplacer("$TOPIC", topic, "$BOOTSTRAP", "--bootstrap-server "+c.bootstrapServer()).Replace(command)
	var args []string
	for word := range strings.SplitSeq(command, " ") {
		if word == "$MOVES" {
			args = append(args, "--reassignment-json-file", c.writeReassignmentFile(topic, moves))
		} else {
			args = append(args, word)
		}
	}
	return args
}

// writeReassignmentFile writes moves as JSON, and returns the file's path.
func (c *toolComparison) writeReassignmentFile(topic string, moves []move) string {
	var entries []string
	for _, m := range moves {
		entries = append(entries, fmt.Sprintf(`{"topic":%q,"partition":%d,"replicas":[%s]}`, topic, m.partition, m.to))
	}
	content := `{"version":1,"partitions":[` + strings.Join(entries, ",") + `]}`

	path := filepath.Join(c.t.TempDir(), "moves.json")
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		c.t.Fatal(err)
	}
	return path
}
