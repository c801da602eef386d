//go:build real

package admin_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
)

// A toolComparison makes each change twice on one cluster: with Kafka's own tool to the topic
// kafka-SUFFIX, and with kstate to the topic kstate-SUFFIX. Both must end up with the same znodes:
//
//	c.checkSameResult(validChange{
//		topicSuffix: "grown",
//		kstate:      "topics alter --topic $TOPIC --partitions 7",
//		kafka:       "topics --alter --topic $TOPIC --partitions 7",
//	})
//
// A command for Kafka starts with its tool: topics, elect, reassign or configs. The commands for
// both may contain these placeholders:
//
//	$TOPIC      the topic
//	$BOOTSTRAP  --bootstrap-server and a broker's address, so that kstate sends a request
//	$MOVES      --reassignment-json-file and a file with the change's moves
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

// A move reassigns a partition of the change's topic.
type move struct {
	partition int
	to        string // the new replicas, such as "2,3"
}

// A validChange is one that both kstate and Kafka's tool must accept.
type validChange struct {
	topicSuffix string             // follows "kafka-" and "kstate-" in the names of the two topics
	prepare     func(topic string) // if set, runs for each topic right before its change

	kstate     string
	kafkaFirst string // runs before kafka, if Kafka's tools need two steps
	kafka      string
	moves      []move // for $MOVES

	allowedWarnings []string // a substring of each warning that kstate may give
	mayFailPartly   bool     // other partitions can't be changed, because a broker is down
	randomBrokers   bool     // both choose brokers at random, so compare only how many
}

// checkSameResult makes a change with Kafka's tool and then with kstate, and compares the znodes.
func (c *toolComparison) checkSameResult(change validChange) {
	c.t.Helper()
	topic := "kafka-" + change.topicSuffix
	if change.prepare != nil {
		change.prepare(topic)
	}
	if change.kafkaFirst != "" {
		c.mustRunKafkaTool(change.kafkaFirst, topic, change.moves...)
		c.waitForAdminZnodesToClear()
	}

	// The tool of 2.4 can time out although the election was held. The znodes show whether it was.
	output, ok := c.runKafkaTool(change.kafka, topic, change.moves...)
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
	topic := "kstate-" + change.topicSuffix
	if change.prepare != nil {
		change.prepare(topic)
	}
	before := c.describeZnodes(topic, exactBrokers)

	output, report := c.runKstate(change.kstate, topic, change.moves...)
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
		want = c.describeZnodes("kafka-"+change.topicSuffix, detail)
		if got == want {
			return
		}
	}
	c.t.Errorf("%s: got znodes\n%s\nwant those of Kafka's %s:\n%s", change.kstate, got, change.kafka, want)
}

func (change validChange) allowsWarning(warning string) bool {
	// Kafka's tools don't wait, so their reassignment may still be running.
	if strings.Contains(warning, "will add to the load: kafka-"+change.topicSuffix) {
		return true
	}
	return slices.ContainsFunc(change.allowedWarnings, func(allowed string) bool {
		return strings.Contains(warning, allowed)
	})
}

// An invalidChange is one that kstate must reject.
type invalidChange struct {
	topic  string
	kstate string
	kafka  string // a command that Kafka's tool must reject too, or notRun
	moves  []move // for $MOVES

	wantErr string // a substring of kstate's error
}

// notRun replaces the command for Kafka's tool if that has no such command, or might do the harm.
const notRun = ""

// checkRejected checks that kstate and Kafka's tool reject a change, and that the topic's znodes stay
// the same.
func (c *toolComparison) checkRejected(change invalidChange) {
	c.t.Helper()
	what := fmt.Sprintf("%s on %s with moves %v", change.kstate, change.topic, change.moves)
	before := c.describeZnodes(change.topic, exactBrokers)

	output, report := c.runKstate(change.kstate, change.topic, change.moves...)
	if report.Written {
		c.t.Errorf("%s: the change was written, want it rejected", what)
	}
	if output.Code != clitest.ExitError && output.Code != clitest.ExitUsage {
		c.t.Errorf("%s: got exit code %d, want %d or %d", what, output.Code, clitest.ExitError, clitest.ExitUsage)
	}
	checkContains(c.t, what, output.Err, change.wantErr)

	c.checkKafkaRejects(change.kafka, change.topic, change.moves)
	c.checkZnodesUnchanged(what, change.topic, before)
}

// A riskyChange is one that Kafka's tool rejects, but of which kstate only warns.
type riskyChange struct {
	topic  string
	kstate string // runs with --dry-run
	kafka  string // or notRun
	moves  []move // for $MOVES

	wantWarning string // a substring of one of kstate's warnings
}

// checkWarned checks that kstate warns of a change, that Kafka's tool rejects it, and that the topic's
// znodes stay the same.
func (c *toolComparison) checkWarned(change riskyChange) {
	c.t.Helper()
	what := fmt.Sprintf("%s on %s with moves %v", change.kstate, change.topic, change.moves)
	before := c.describeZnodes(change.topic, exactBrokers)

	output, report := c.runKstate(change.kstate+" --dry-run", change.topic, change.moves...)
	if report.Plan == nil || !strings.Contains(strings.Join(report.Plan.Warnings, "\n"), change.wantWarning) {
		c.t.Errorf("%s: want a warning with %q, got:\n%s%s", what, change.wantWarning, output.Out, output.Err)
	}

	c.checkKafkaRejects(change.kafka, change.topic, change.moves)
	c.checkZnodesUnchanged(what, change.topic, before)
}

func (c *toolComparison) checkKafkaRejects(command, topic string, moves []move) {
	c.t.Helper()
	if command == notRun {
		return
	}
	output, ok := c.runKafkaTool(command, topic, moves...)
	if ok {
		c.t.Errorf("Kafka accepts %s on %s with moves %v, want a rejection:\n%s", command, topic, moves, output)
	}
}

func (c *toolComparison) checkZnodesUnchanged(what, topic, before string) {
	c.t.Helper()
	if after := c.describeZnodes(topic, exactBrokers); after != before {
		c.t.Errorf("%s, or Kafka's counterpart, has changed\n%s\nto\n%s", what, before, after)
	}
}
