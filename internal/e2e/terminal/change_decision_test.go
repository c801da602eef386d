//go:build unix

package terminal_test

import (
	"testing"

	. "kstate/internal/testkit/clitest"
)

// A real terminal is recognised as one, and has the decision on its screen.
func TestTheQuestionInATerminal(t *testing.T) {
	t.Parallel()
	_, c := PlainCluster(t)
	topic, _ := TopicOf(t)
	p := OpenPane(t, 80, 24, "topics", "delete", topic, "--zookeeper", c.Addr, "--audit-log", c.Log)
	p.Await(Timeout, "the decision", Holding("delete topic "+topic, "This deletes", "This loses data.\n! WARNING: all records", "Type "+topic+" to write this deletion."))
}
