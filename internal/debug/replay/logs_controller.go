package replay

import (
	"slices"
	"strings"

	"kstate/internal/logs/logtext"
	"kstate/model"
)

// This file handles the log lines about the controller's own events, such as its election. Each method
// gets a line's text and the submatches of its pattern in lineRules. It may show the line in the history
// (k.remark), update the reconstructed cluster, and inform k.triage, which writes the logs' summary.

// handleActiveBrokers handles a line that lists all live brokers, such as
// "Currently active brokers in the cluster: Set(1, 2, 3)".
func (k *logCluster) handleActiveBrokers(text string, match []string) {
	ids := logtext.Numbers(match[1])
	k.remark(text)

	for _, id := range k.LiveOrShuttingDown() {
		k.RemoveBroker(id)
	}
	for _, id := range ids {
		k.PutBroker(model.Broker{ID: id})
	}
	k.brokersKnown = true

	live := k.LiveOrShuttingDown()
	k.triage.NoteLiveBrokers(k.line, live)

	// The controller stops retrying its failed connections to brokers that are gone.
	k.forgetFailingLinks(func(conn link) bool { return !slices.Contains(live, conn.broker) })
}

// handleElected handles "1 successfully elected as the controller. Epoch incremented to 2".
func (k *logCluster) handleElected(text string, match []string) {
	id := strings.Fields(text)[0]
	epoch := match[1] // empty in old releases
	k.remark(text)

	k.controller = activeController(id, epoch)
	k.triage.NoteElection(k.line, k.controller.Epoch)

	// Former controllers stop retrying their failed connections.
	k.forgetFailingLinks(func(conn link) bool { return conn.controller != k.controller.ID })
}

// handleResigned handles "Resigned". Brokers that weren't the controller also log that when they stop or
// lose their session, so the line isn't shown if another broker is known to be the controller.
func (k *logCluster) handleResigned(text string, _ []string) {
	k.triage.NoteResignation(k.line)

	if k.controller.Status != model.ControllerActive {
		k.remark(text)
		return
	}

	authorID := logtext.Number(strings.TrimPrefix(k.entry.Who, "controller ")) // as in "controller 1"
	if authorID != k.controller.ID {
		return
	}
	k.remark(text)
	k.controller = model.ControllerStatus{Status: model.ControllerAbsent, ID: model.NoBroker, Epoch: k.controller.Epoch}
}

// handleShutdownStart handles "Shutting down broker 2", which starts a controlled shutdown.
func (k *logCluster) handleShutdownStart(text string, match []string) {
	broker := logtext.Number(match[0]) // The pattern matches only the ID.
	k.remark(text)
	k.triage.NoteControlledShutdown(broker)
}

// handleNewTopics handles "New topics: [Set(orders, payments)], ...". It shows only the names.
func (k *logCluster) handleNewTopics(_ string, match []string) {
	names := match[1]
	k.remark("New topics: " + names)
}

// handleLeaderElectionStart handles "... replica leader election for partitions orders-0". Later lines have
// the results.
func (k *logCluster) handleLeaderElectionStart(text string, _ []string) {
	k.remark(text)
}
