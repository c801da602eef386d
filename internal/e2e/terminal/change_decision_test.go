//go:build unix

package terminal_test

import (
	"testing"

	"kstate/internal/testkit/clitest"
)

// A real terminal is recognised as one, and has the decision on its screen.
func TestTheQuestionInATerminal(t *testing.T) {
	t.Parallel()
	_, c := clitest.PlainCluster(t)
	topic, _ := clitest.TopicOf(t)
	p := clitest.OpenPane(t, 80, 24, "topics", "delete", topic, "--zookeeper", c.Addr, "--audit-log", c.Log)
	p.Await(clitest.Timeout, "the decision", clitest.Holding("delete topic "+topic, "This will delete", "This will cause data loss.\n! WARNING: all records", "Type "+topic+" to write this deletion."))
}
