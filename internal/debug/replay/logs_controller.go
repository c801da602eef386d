package replay

import (
	"slices"
	"strings"

	"kstate/internal/logs/logtext"
	"kstate/model"
)

// This file handles the log lines about the controller's own events, such as its election. A handler
// may show its line in the history (c.emitRemark), update the reconstructed cluster, and inform c.triage,
// which writes the logs' summary.

var (
	liveBrokersRule = regexpRule("all live brokers: ", `^([\d,]*)`,
		(*logCluster).handleActiveBrokers)
	activeBrokersRule = regexpRule("Currently active brokers in the cluster: ", `^\w*\(([\d, ]*)`,
		(*logCluster).handleActiveBrokers)
)

// handleActiveBrokers handles a line that lists all live brokers, such as
// "Currently active brokers in the cluster: Set(1, 2, 3)".
func (c *logCluster) handleActiveBrokers(text string, m []string) {
	ids := logtext.Numbers(m[1])
	c.emitRemark(text)

	for _, id := range c.LiveOrShuttingDown() {
		c.RemoveBroker(id)
	}
	for _, id := range ids {
		c.PutBroker(model.Broker{ID: id})
	}
	c.brokersKnown = true

	live := c.LiveOrShuttingDown()
	c.triage.NoteLiveBrokers(c.line, live)

	// The controller stops retrying its failed connections to brokers that are gone.
	c.forgetFailingLinks(func(conn link) bool { return !slices.Contains(live, conn.broker) })
}

var electedRule = regexpRule("successfully elected as the controller", `^(?:. Epoch incremented to (\d+))?`,
	(*logCluster).handleElected)

// handleElected handles "1 successfully elected as the controller. Epoch incremented to 2".
func (c *logCluster) handleElected(text string, m []string) {
	id := strings.Fields(text)[0]
	epoch := m[1] // empty in old releases
	c.emitRemark(text)

	c.controller = activeController(id, epoch)
	c.triage.NoteElection(c.line, c.controller.Epoch)

	// Former controllers stop retrying their failed connections.
	c.forgetFailingLinks(func(conn link) bool { return conn.controller != c.controller.ID })
}

// The line says "Resigned" or "resigned as the controller", depending on the release.
var resignedRule = regexpRule("esigned", `^(?: as the controller)?$`,
	(*logCluster).handleResigned)

// handleResigned handles "Resigned". Brokers that weren't the controller also log that when they stop or
// lose their session, so the line isn't shown if another broker is known to be the controller.
func (c *logCluster) handleResigned(text string, _ []string) {
	c.triage.NoteResignation(c.line)

	if c.controller.Status != model.ControllerActive {
		c.emitRemark(text)
		return
	}

	authorID := logtext.Number(strings.TrimPrefix(c.entry.Who, "controller ")) // as in "controller 1"
	if authorID != c.controller.ID {
		return
	}
	c.emitRemark(text)
	c.controller = model.ControllerStatus{Status: model.ControllerAbsent, ID: model.NoBroker, Epoch: c.controller.Epoch}
}

var shutdownStartRule = regexpRule("Shutting down broker ", `^\d+`,
	(*logCluster).handleShutdownStart)

// handleShutdownStart handles "Shutting down broker 2", which starts a controlled shutdown.
func (c *logCluster) handleShutdownStart(text string, m []string) {
	broker := logtext.Number(m[0]) // The pattern matches only the ID.
	c.emitRemark(text)
	c.triage.NoteControlledShutdown(broker)
}

var newTopicsRule = regexpRule("New topics: ", `^\[\w*\(([^)]+)`,
	(*logCluster).handleNewTopics)

// handleNewTopics handles "New topics: [Set(orders, payments)], ...". It shows only the names.
func (c *logCluster) handleNewTopics(_ string, m []string) {
	names := m[1]
	c.emitRemark("New topics: " + names)
}

var leaderElectionStartRule = regexpRule("replica leader election ", `^(?:\(\w+\) )?for partitions [\w[]`,
	(*logCluster).handleLeaderElectionStart)

// handleLeaderElectionStart handles "... replica leader election for partitions orders-0". Later lines have
// the results.
func (c *logCluster) handleLeaderElectionStart(text string, _ []string) {
	c.emitRemark(text)
}
