package triage

import "kstate/internal/logs/kafkalog"

// Only the controller logs the end of its work and of its problems. Once another broker has taken
// over, the lack of such a line proves nothing unless that broker's log was read too. This file
// therefore follows the controller elections, to determine whether any controller's log is missing.

// A controllerTerm describes the most recently elected controller, as seen in that controller's own log.
type controllerTerm struct {
	run     *run  // nil if the start of the term wasn't logged
	epoch   int32 // 0 or less if not logged
	beganAt int64

	// completeSince is the start of the latest term whose predecessor may be missing from the logs.
	// The epochs of the terms since then are consecutive.
	completeSince int64
	// newestEpoch is the highest epoch seen, including in other brokers' lines.
	newestEpoch int32
}

func (t *controllerTerm) hasEpoch() bool { return t.epoch > 0 }

// NoteElection records that a controller was elected with the given epoch, as logged in l. Pass 0
// or less if the line has no epoch, as in old Kafka releases.
func (r *Reader) NoteElection(l *kafkalog.Line, epoch int32) {
	previous := r.history.term
	term := controllerTerm{
		run:           r.history.ensureBroker(l.Writer()).lastRun,
		epoch:         epoch,
		beganAt:       l.At,
		completeSince: l.At,
		newestEpoch:   epoch,
	}
	if epoch == previous.epoch+1 {
		term.completeSince = previous.completeSince
	}

	r.history.term = term
	r.history.endProblemsOfAll(controllerElected, l.At)
}

// NoteEpoch records the controller epoch found in the controller's log line l. An epoch higher than
// the known one is treated as a new election.
func (r *Reader) NoteEpoch(l *kafkalog.Line, epoch int32) {
	term := &r.history.term
	switch {
	case !term.hasEpoch():
		term.epoch = epoch
	case epoch > term.epoch:
		r.NoteElection(l, epoch)
	}
}

// recordRequestEpoch records the controller epoch of a request that a broker has accepted. A higher
// epoch than any before shows an election, even without the new controller's log.
func (h *history) recordRequestEpoch(epoch int32, at int64) {
	highest := max(h.term.epoch, h.term.newestEpoch)
	if highest > 0 && epoch > highest {
		h.endProblemsOfAll(controllerElected, at)
	}
	h.term.newestEpoch = max(h.term.newestEpoch, epoch)
}

func (h *history) endProblemsOfAll(line endLine, at int64) {
	for _, b := range h.brokers {
		b.endProblems(line, anyPeer, at)
	}
}

// coversControllersSince reports whether the logs include every controller from the given time, at
// which r was the controller, to their end.
func (a *analysis) coversControllersSince(r *run, at int64) bool {
	term := a.term
	successorIsMissing := term.hasEpoch() && term.newestEpoch > term.epoch
	if at < term.completeSince || successorIsMissing {
		return false
	}

	// No term is missing in between. The last controller must also still be in office.
	if at < term.beganAt {
		r = term.run
		at = term.beganAt
	}
	return r.isOngoing() && r.resignedAt < at && a.lostAt(r.broker) == never
}

const inAnotherLog = "the broker has stopped being the controller, so the end would be in another broker's log"

// whyEndMayBeMissing explains how a controller's problem may have ended without a line in these
// logs. It returns "" if there is no such reason.
func (a *analysis) whyEndMayBeMissing(t *tally) string {
	if !t.kind.endsInControllerLog() || t.broker.lastRun.beganToStop() {
		return ""
	}
	if !a.coversControllersSince(t.run, t.lastAt) {
		return inAnotherLog
	}

	// A broker that registers triggers an election. Before Kafka 2.6, a successful election is
	// logged only at TRACE. Kafka: KafkaController.onBrokerStartup.
	if t.kind.end.perPartition == leaderElected {
		for _, m := range a.memberships {
			if m.registeredAt > max(t.lastAt, a.firstListingAt) {
				return "a broker has registered since; the log shows neither a new leader nor another failure"
			}
		}
	}
	return ""
}
