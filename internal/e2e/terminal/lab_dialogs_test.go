//go:build unix

package terminal_test

import (
	"strconv"

	"kstate/internal/testkit/clitest"
)

// These helpers fill in and confirm the dialogs of kstate lab. Tab moves to a dialog's next field, and
// erase empties a field.

const erase = clitest.ClearLine

func createTopicInLab(pane *clitest.Pane, name string, partitions, replicationFactor int) {
	pane.T.Helper()
	press(pane, "C").waitFor("Create a topic")
	pane.Keys(name, "Tab", erase, strconv.Itoa(partitions), "Tab", erase, strconv.Itoa(replicationFactor), "Enter", "y")
}

func growTopic(pane *clitest.Pane, topic string, totalPartitions int) {
	pane.T.Helper()
	press(pane, "A").waitFor("Add partitions")
	pane.Keys(erase, topic, "Tab", erase, strconv.Itoa(totalPartitions), "Enter", "y")
}

func deleteTopic(pane *clitest.Pane, topic string) {
	pane.T.Helper()
	press(pane, "D").waitFor("Delete a topic")
	pane.Keys(topic, "Enter", "y")
}

func reassignPartition(pane *clitest.Pane, partition, replicas string) {
	pane.T.Helper()
	press(pane, "R").waitFor("Reassign a partition")
	pane.Keys(erase, partition, "Tab", erase, replicas, "Enter", "y")
}

func shutDownBroker(pane *clitest.Pane, id string) {
	pane.T.Helper()
	press(pane, "d").waitFor("Shut down a broker")
	pane.Keys(erase, id, "y")
}

func resetLab(pane *clitest.Pane) {
	pane.T.Helper()
	press(pane, "X").waitFor("Reset the lab")
	pane.Keys("y")
}
