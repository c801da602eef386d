//go:build unix

package terminal_test

import (
	"testing"

	"kstate/internal/testkit/clitest"
)

// A command must recognize a real terminal and prompt in it. Even in a small one, the plan's outcome and
// risk must still be visible at the prompt.
func TestDeleteCommandPromptsInTerminal(t *testing.T) {
	t.Parallel()
	_, cluster := clitest.PlainCluster(t)
	topic, _ := clitest.PlainClusterTopic(t)

	pane := clitest.OpenPane(t, 80, 24, "topics", "delete", topic, "--zookeeper", cluster.Addr, "--audit-log", cluster.Log)

	waitForText(pane,
		"delete topic "+topic,
		"This will delete",
		"This will cause data loss.\n! WARNING: all records",
		"Type "+topic+" to write this deletion.",
	)
}
