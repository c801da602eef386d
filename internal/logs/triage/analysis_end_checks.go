package triage

import (
	"slices"

	"kstate/internal/logs/kafkalog"
	"kstate/model"
)

// An endCheck reports whether later log lines show that a problem is over. It also returns a
// description of the evidence, or "" if there is none.
type endCheck func(j *analysis, t *tally) (over bool, text string)

// endedByLine is the usual outcome. It does not trust a line after which the problem has gone on many times.
func endedByLine(j *analysis, t *tally) (bool, string) {
	if t.endedAt == 0 || t.burst.relapses >= manyBursts {
		return false, ""
	}
	return true, string(t.kind.until) + " at " + j.clock(t.endedAt)
}

// startedSince is for a problem of a start, which that same start may still overcome.
func startedSince(j *analysis, t *tally) (bool, string) {
	start := t.run.readyAt
	if start <= t.lastAt {
		start = j.readyAfter(t.run)
	}
	if start == 0 {
		return false, ""
	}
	return true, j.startText(t.broker, start)
}

// recoveredSince leaves a single recovery to the line that says how the log ends.
func recoveredSince(j *analysis, t *tally) (bool, string) {
	const cause = "the previous run was killed or crashed (see dmesg), or had a failed log directory"
	if started, text := startedSince(j, t); started {
		return true, cause + "; " + text
	}
	if j.stoppedBy[t.run.previous] == t.kind || j.stoppedBy[t.run.next] == t.kind {
		return false, "the broker has not finished a start since"
	}
	return true, cause
}

func reconnectedSince(j *analysis, t *tally) (bool, string) {
	if t.endedAt != 0 {
		return true, string(zooKeeperConnected) + " at " + j.clock(t.endedAt)
	}
	if started, text := startedSince(j, t); started {
		return true, text
	}
	return false, "the log does not show a new connection"
}

// registeredSince waits a little, because a stall that has just ended may come again.
func registeredSince(j *analysis, t *tally) (bool, string) {
	started, text := startedSince(j, t)
	if t.endedAt != 0 {
		return started || j.quietAfter(t) >= defaultGracePeriod, string(brokerRegistered) + " at " + j.clock(t.endedAt)
	}
	if started {
		return true, text
	}
	return false, "the log does not show that the broker registered again; check with kstate why broker"
}

// reachedSince does not trust a connection after which the request has failed before: the controller logs one before
// each retry. Nor does it trust one after a request got no answer, as the next may get none either.
// Kafka: RequestSendThread.brokerReady.
func reachedSince(j *analysis, t *tally) (bool, string) {
	if t.endedAt != 0 && t.burst.relapses == 0 && !t.endsUnanswered {
		return endedByLine(j, t)
	}
	return peerStartedSince(j, t)
}

func fetchedSince(j *analysis, t *tally) (bool, string) {
	if started, text := peerStartedSince(j, t); started {
		return true, text
	}
	return endedByLine(j, t)
}

// peerStartedSince looks into the log of the broker that could not be reached, if that was given.
func peerStartedSince(j *analysis, t *tally) (bool, string) {
	peer := j.brokers[kafkalog.Writer{Broker: t.peer}]
	if t.peer == unknown || peer == nil {
		return false, ""
	}
	if start := j.readyAfter(peer.runAt(t.lastAt)); start != 0 {
		return true, peer.name() + " started at " + j.clock(start)
	}
	return false, ""
}

// stillLeaderless and the next outcomes are for the partitions that remain, see history.retire.
func stillLeaderless(j *analysis, t *tally) (bool, string) {
	var hosts []int32
	for tp := range t.partitions {
		hosts = append(hosts, model.Without(j.cluster.Assignment(tp).Replicas, hosts)...)
	}
	slices.Sort(hosts)
	text := "the log shows no new leader"
	if len(hosts) > 0 {
		text += ", and replicas on " + brokersText(hosts, "")
	}
	if down := j.downAmong(hosts); len(down) > 0 && j.coversControllersSince(t.run, t.lastAt) {
		text += "; down: " + brokersText(down, "")
	}
	return false, text
}

// restartedOrLeaderless is for a broker's own replica, which it sets up anew at a start.
func restartedOrLeaderless(j *analysis, t *tally) (bool, string) {
	if started, text := startedSince(j, t); started {
		return true, text
	}
	return stillLeaderless(j, t)
}

// inSyncSince also accepts another ISR once the leader has restarted: its log has only the partitions that it leads.
func inSyncSince(j *analysis, t *tally) (bool, string) {
	if m := j.memberships[t.peer]; m != nil && t.run.next != nil && m.joinedISRAt > t.run.next.launchedAt {
		return true, "it has joined other ISRs since"
	}
	const notBack = "the log does not show it back in sync"
	if t.maxLag > 0 {
		return false, "it was up to " + model.Plural(int(t.maxLag), "offset") + " behind when it dropped out, and " + notBack
	}
	return false, notBack
}

// mayHaveNewLeaders reports whether the controller has sent a new state for each partition. The return of a follower
// is only in the log of the leader.
func (t *tally) mayHaveNewLeaders() bool {
	for tp, m := range t.partitions {
		if t.broker.resetLines[tp] < m.lastLine {
			return false
		}
	}
	return len(t.partitions) > 0
}

func stoppedSince(_ *analysis, t *tally) (bool, string) {
	if t.run.next != nil || t.run.phase >= stopped {
		return true, "the broker has stopped"
	}
	return false, "the log shows no new state from the controller"
}

// clientGaveUp takes a refused request for a client's mistake, unless the client keeps asking.
func clientGaveUp(_ *analysis, t *tally) (bool, string) {
	if t.burst.number == 0 && millis(t.lastAt-t.firstAt) < timeoutInterval/2 {
		return true, "the client was told so"
	}
	return false, ""
}
