package triage

import (
	"slices"
	"time"

	"kstate/internal/logs/kafkalog"
	"kstate/internal/util/text"
	"kstate/model"
)

// An endCheck reports whether later log lines show that the problem counted in t is over. It also
// returns the evidence either way, as a phrase for the user, or "" if there is none.
//
// A tally counts the lines about one problem during one run, which is one lifetime of the broker's
// process. Its peer is the other broker that those lines name.
//
// An entry in the table of problems can choose one of the functions in this file as its
// end.check. The default is endedByLine.
type endCheck func(a *analysis, t *tally) (over bool, evidence string)

// endedByLine checks for the line given by t.kind.end.line. It distrusts that line if the problem has
// continued after it many times.
func endedByLine(a *analysis, t *tally) (bool, string) {
	if !t.sawEndLine() || t.burst.relapses >= manyBursts {
		return false, ""
	}
	return true, string(t.kind.end.line) + " at " + a.clock(t.endLineAt)
}

// startedSince checks whether the broker has completed a start after t's last line. That may be the
// same start in which the problem occurred.
func startedSince(a *analysis, t *tally) (bool, string) {
	start := t.run.readyAt
	if start <= t.lastAt {
		start = a.restartTimeAfter(t.run)
	}
	if start == never {
		return false, ""
	}
	return true, a.startText(t.broker, start)
}

// recoveredSince checks an unclean stop. A single one counts as over even during the recovery,
// because the summary's entry on the broker's state already reports that recovery.
func recoveredSince(a *analysis, t *tally) (bool, string) {
	const cause = "the previous run was killed or crashed (see dmesg), or had a failed log directory"
	if started, evidence := startedSince(a, t); started {
		return true, cause + "; " + evidence
	}

	isRepeated := a.stoppedBy[t.run.previous] == t.kind || a.stoppedBy[t.run.next] == t.kind
	if isRepeated {
		return false, "the broker has not finished a start since"
	}
	return true, cause
}

// reconnectedSince checks whether the broker has reconnected to ZooKeeper or completed a start.
func reconnectedSince(a *analysis, t *tally) (bool, string) {
	if t.sawEndLine() {
		return true, string(zooKeeperConnected) + " at " + a.clock(t.endLineAt)
	}
	if started, evidence := startedSince(a, t); started {
		return true, evidence
	}
	return false, "the log does not show a new connection"
}

// registeredSince checks whether the broker has registered again or completed a start. Without a
// start, it must also have run quietly for a while, because a stall that has just ended may return.
func registeredSince(a *analysis, t *tally) (bool, string) {
	started, evidence := startedSince(a, t)
	if t.sawEndLine() {
		over := started || a.uptimeSince(t) >= defaultGracePeriod
		return over, string(brokerRegistered) + " at " + a.clock(t.endLineAt)
	}
	if started {
		return true, evidence
	}
	return false, "the log does not show that the broker registered again; check with kstate why broker"
}

// reachedSince checks whether the controller has connected to the peer, or the peer has restarted.
// A connection proves nothing if the request failed after an earlier one, because the controller
// logs a connection before each retry. Nor does it if the last request got no response, because the
// next may get none either.
// Kafka: RequestSendThread.brokerReady.
func reachedSince(a *analysis, t *tally) (bool, string) {
	if t.sawEndLine() && t.burst.relapses == 0 && !t.lastWasUnanswered {
		return endedByLine(a, t)
	}
	return peerStartedSince(a, t)
}

// fetchedSince checks whether the leader has restarted, or the broker has stopped following it.
func fetchedSince(a *analysis, t *tally) (bool, string) {
	if started, evidence := peerStartedSince(a, t); started {
		return true, evidence
	}
	return endedByLine(a, t)
}

// peerStartedSince checks whether the unreachable broker has restarted. It needs that broker's log.
func peerStartedSince(a *analysis, t *tally) (bool, string) {
	peer := a.brokers[kafkalog.Writer{Broker: t.peer}]
	if t.peer == unknown || peer == nil {
		return false, ""
	}
	if start := a.restartTimeAfter(peer.runAt(t.lastAt)); start != never {
		return true, peer.name() + " started at " + a.clock(start)
	}
	return false, ""
}

// clientGaveUp treats a rejected request as a client's one-off mistake, unless the client keeps
// sending it.
func clientGaveUp(_ *analysis, t *tally) (bool, string) {
	const longestOneOff = 30 * time.Second
	if t.burst.number == 0 && elapsed(t.firstAt, t.lastAt) < longestOneOff {
		return true, "the client was told so"
	}
	return false, ""
}

// The remaining checks are for problems that end separately for each partition. They see only the
// partitions that history.resolveIfEnded has left unresolved.

// stillLeaderless never finds the problem over. Its evidence names the brokers that host the
// partitions, and those of them that are down.
func stillLeaderless(a *analysis, t *tally) (bool, string) {
	var hosts []int32
	for tp := range t.partitions {
		hosts = append(hosts, model.Without(a.cluster.Assignment(tp).Replicas, hosts)...)
	}
	slices.Sort(hosts)

	evidence := "the log shows no new leader"
	if len(hosts) > 0 {
		evidence += ", and replicas on " + brokersText(hosts, "")
	}
	if down := a.downAmong(hosts); len(down) > 0 && a.coversControllersSince(t.run, t.lastAt) {
		evidence += "; down: " + brokersText(down, "")
	}
	return false, evidence
}

// restartedOrLeaderless is like stillLeaderless for a broker's own replicas. Their problem also
// ends with a start, at which the broker sets them up again.
func restartedOrLeaderless(a *analysis, t *tally) (bool, string) {
	if started, evidence := startedSince(a, t); started {
		return true, evidence
	}
	return stillLeaderless(a, t)
}

// inSyncSince checks a follower that dropped out of an ISR. Once the leader has restarted, joining
// any ISR is enough, because a broker's log covers only the partitions that it currently leads.
func inSyncSince(a *analysis, t *tally) (bool, string) {
	follower := a.memberships[t.peer]
	if follower != nil && !t.run.isLatest() && follower.joinedISRAt > t.run.next.launchedAt {
		return true, "it has joined other ISRs since"
	}

	const notBack = "the log does not show it back in sync"
	if t.maxLag > 0 {
		return false, "it was up to " + text.Plural(int(t.maxLag), "offset") +
			" behind when it dropped out, and " + notBack
	}
	return false, notBack
}

// stoppedSince checks whether the run in which the problem occurred has ended.
func stoppedSince(_ *analysis, t *tally) (bool, string) {
	if !t.run.isLatest() || t.run.phase >= stopped {
		return true, "the broker has stopped"
	}
	return false, "the log shows no new state from the controller"
}
