package replay

import (
	"slices"
	"strings"

	"kstate/internal/logs/logtext"
	"kstate/model"
)

// This file holds the handlers of lineRules for the controller's own events, such as its election.

// brokersListed handles a line in which the controller lists all live brokers.
func (k *logCluster) brokersListed(text string, m []string) {
	k.remark(text)

	for _, id := range k.LiveOrShuttingDown() {
		k.RemoveBroker(id)
	}
	for _, id := range logtext.Numbers(m[1]) {
		k.PutBroker(model.Broker{ID: id})
	}
	k.brokersKnown = true

	live := k.LiveOrShuttingDown()
	k.triage.NoteLiveBrokers(k.line, live)
	k.forgetUnreached(func(l link) bool { return !slices.Contains(live, l.broker) })
}

// elected handles "1 successfully elected as the controller. Epoch incremented to 2". Old releases
// don't log the epoch.
func (k *logCluster) elected(text string, m []string) {
	k.remark(text)

	id := strings.Fields(text)[0]
	epoch := m[1]
	k.controller = activeController(id, epoch)
	k.triage.NoteElection(k.line, k.controller.Epoch)
	k.forgetUnreached(func(l link) bool { return l.controller != k.controller.ID })
}

// resigned handles the "Resigned" line. Brokers that weren't the controller also log it when they
// stop or lose their session, so it is left out if another broker is known to be the controller.
func (k *logCluster) resigned(text string, _ []string) {
	k.triage.NoteResignation(k.line)

	if k.controller.Status != model.ControllerActive {
		k.remark(text)
		return
	}

	authorID := logtext.Number(strings.TrimPrefix(k.entry.Who, "controller "))
	if authorID == k.controller.ID {
		k.remark(text)
		k.controller = model.ControllerStatus{
			Status: model.ControllerAbsent,
			ID:     model.NoLeader,
			Epoch:  k.controller.Epoch,
		}
	}
}

// shutdownBegun handles "Shutting down broker 2", which starts a controlled shutdown.
func (k *logCluster) shutdownBegun(text string, m []string) {
	k.remark(text)
	k.triage.NoteControlledShutdown(logtext.Number(m[0]))
}

// topicsCreated handles the "New topics" line. It shows only the names, not the rest of the line.
func (k *logCluster) topicsCreated(_ string, m []string) {
	k.remark("New topics: " + m[1])
}

// leaderElectionBegun shows the line that starts a leader election. Later lines have the results.
func (k *logCluster) leaderElectionBegun(text string, _ []string) {
	k.remark(text)
}
