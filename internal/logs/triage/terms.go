package triage

import "kstate/internal/logs/kafkalog"

// Only the controller logs the end of its work and of its problems. That a log lacks an end says nothing once another
// broker is in charge.

// A controllerTerm describes the most recently elected controller, as seen in that controller's own log.
type controllerTerm struct {
	run           *run  // nil if the start of the term wasn't logged
	epoch         int32 // 0 or less if not logged
	beganAt       int64
	completeSince int64 // start of the latest term whose predecessor may be missing from the logs
	newestEpoch   int32 // the highest epoch seen, including in other brokers' lines
}

// NoteElection records that a controller was elected with the given epoch, as logged in l. Pass 0
// or less if the line has no epoch, as in old Kafka releases.
func (r *Reader) NoteElection(l *kafkalog.Line, epoch int32) {
	before := r.history.term
	t := controllerTerm{run: r.history.ensureBroker(l.Writer()).lastRun, epoch: epoch, newestEpoch: epoch, beganAt: l.At, completeSince: l.At}
	if epoch == before.epoch+1 {
		t.completeSince = before.completeSince
	}
	r.history.term = t
	r.history.endProblemsOfAll(controllerElected, l.At)
}

// NoteEpoch records the controller epoch found in the controller's log line l. An epoch higher than
// the known one is treated as a new election.
func (r *Reader) NoteEpoch(l *kafkalog.Line, epoch int32) {
	switch t := &r.history.term; {
	case t.epoch <= 0:
		t.epoch = epoch
	case epoch > t.epoch:
		r.NoteElection(l, epoch)
	}
}

// recordRequestEpoch takes the epoch of a request that a broker has accepted.
func (h *history) recordRequestEpoch(epoch int32, at int64) {
	if before := max(h.term.epoch, h.term.newestEpoch); before > 0 && epoch > before {
		h.endProblemsOfAll(controllerElected, at)
	}
	h.term.newestEpoch = max(h.term.newestEpoch, epoch)
}

func (h *history) endProblemsOfAll(line endLine, at int64) {
	for _, b := range h.brokers {
		b.endProblems(line, unknown, at)
	}
}

const inAnotherLog = "the broker has stopped being the controller, so the end would be in another broker's log"

// coversControllersSince reports whether the logs have every controller from a line of one up to their end.
func (j *analysis) coversControllersSince(r *run, at int64) bool {
	t := j.term
	isReplaced := t.epoch > 0 && t.newestEpoch > t.epoch
	if at < t.completeSince || isReplaced {
		return false
	}
	if at < t.beganAt {
		r = t.run
		at = t.beganAt
	}
	return r.next == nil && r.stoppingAt == 0 && r.resignedAt < at && j.lostAt(r.broker) == 0
}

// whyEndMayBeMissing returns "" unless a controller's problem may have ended without a line in these logs.
func (j *analysis) whyEndMayBeMissing(t *tally) string {
	if !t.kind.endsInControllerLog() || t.broker.lastRun.stoppingAt != 0 {
		return ""
	}
	if !j.coversControllersSince(t.run, t.lastAt) {
		return inAnotherLog
	}
	// Before Kafka 2.6, a successful election is logged only at TRACE. Kafka: KafkaController.onBrokerStartup.
	for _, m := range j.memberships {
		if t.kind.untilEach == leaderElected && m.registeredAt > max(t.lastAt, j.firstListingAt) {
			return "a broker has registered since; the log shows neither a new leader nor another failure"
		}
	}
	return ""
}
