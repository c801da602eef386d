package terminal_test

import (
	"testing"

	. "kstate/internal/testkit/clitest"
)

// The same in a real terminal, which also shows that it is taken for one.
func TestTheQuestionInATerminal(t *testing.T) {
	t.Parallel()
	_, c := PlainCluster(t)
	topic, _ := TopicOf(t)
	p := OpenPane(t, 80, 24, "topics", "delete", topic, "--zookeeper", c.Addr, "--audit-log", c.Log)
	p.Await(Timeout, "the decision", Holding("delete topic "+topic, "This deletes", "This loses data.\n! WARNING: all records", "Type "+topic+" to write this deletion."))
}
