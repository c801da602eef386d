package triage

import (
	"slices"

	"kstate/model"
)

// The lines that end a problem. A kind without one ends by silence, or with the broker's next start: see judge.hasEnded.

// An endLine is a kind of log line that shows that a problem is over, such as a ZooKeeper
// reconnect. Its value is the explanation shown to the user.
type endLine string

const (
	zooKeeperConnected endLine = "the broker was connected again"
	brokerRegistered   endLine = "the broker registered again"
	peerReached        endLine = "the controller connected"
	fetcherStopped     endLine = "the broker stopped following that leader"
	controllerElected  endLine = "a new controller took over"
	requestAccepted    endLine = "the broker accepted a request from the controller"
	moveAccepted       endLine = "the controller accepted a reassignment"
)

// endProblems takes such a line. If peer is not unknown, it ends only the problems with that broker.
func (b *broker) endProblems(line endLine, peer int32, at int64) {
	for t := range b.awaiting[line] {
		if peer == unknown || peer == t.peer {
			t.endedAt = at
			delete(b.awaiting[line], t)
		}
	}
}

// awaitEndLine is for a problem that has been logged again.
func (b *broker) awaitEndLine(t *tally) {
	line := t.kind.until
	if b.awaiting[line] == nil {
		b.awaiting[line] = map[*tally]bool{}
	}
	b.awaiting[line][t] = true
	t.endedAt = 0
}

// A partitionEnd is a condition under which a problem is over for a single partition. Its value is
// the explanation shown to the user.
type partitionEnd string

const (
	leaderElected  partitionEnd = "a leader was elected later, or the topic is gone or being deleted"
	leaderFollowed partitionEnd = "a leader was elected later, or the replica is gone"
	replicaReset   partitionEnd = "the controller has recreated these replicas, or they are gone"
	followerInSync partitionEnd = "it is in sync again"
	enoughInSync   partitionEnd = "enough replicas are in sync again"
)

// A partitionTally summarizes the log lines that report one problem for one partition.
type partitionTally struct {
	lines           int
	firstAt, lastAt int64
	lastLine        int                                // sequence number of the latest line
	leadership      *model.LeaderIsrAndControllerEpoch // the partition's state at that line; may be nil
	minISR          int                                // in-sync replicas required; 0 or less if not logged
}

// A role describes the latest log line in which a broker became a partition's leader or follower.
// Lines that repeat the recorded epoch without an ISR are ignored.
type role struct {
	line  int
	epoch int32
	isr   []int32 // logged only by leaders in newer releases
}

// hasEndedFor reports whether the lines so far show the end of a problem for a partition.
func (h *history) hasEndedFor(t *tally, tp model.TopicPartition, m partitionTally) bool {
	if h.topicGoneAt[tp.Topic] >= m.lastAt || h.deletions[tp.Topic] != nil {
		return true
	}
	switch t.kind.untilEach {
	case leaderElected:
		return h.hasNewLeader(tp, m)
	case leaderFollowed:
		return h.hasNewLeader(tp, m) || t.broker.resetLines[tp] >= m.lastLine
	case replicaReset:
		return t.broker.resetLines[tp] >= m.lastLine
	case followerInSync:
		return slices.Contains(h.newISR(tp, m), t.peer)
	case enoughInSync:
		return m.minISR > 0 && len(h.newISR(tp, m)) >= m.minISR
	}
	return false
}

// hasNewLeader compares epochs, because a broker may handle an old request late.
func (h *history) hasNewLeader(tp model.TopicPartition, m partitionTally) bool {
	epoch := int32(unknown)
	if m.leadership != nil {
		epoch = m.leadership.LeaderEpoch
	}
	if taken := h.roles[tp]; taken.line >= m.lastLine && taken.epoch > epoch {
		return true
	}
	l := h.cluster.LoggedLeadership(tp)
	return l != nil && l.Leader >= 0 && l.LeaderEpoch > epoch
}

// newISR returns nil unless an ISR was logged since. An older one may lack the controller's changes.
func (h *history) newISR(tp model.TopicPartition, m partitionTally) (isr []int32) {
	if l := h.cluster.LoggedLeadership(tp); l != nil && l != m.leadership {
		isr = l.ISR
	}
	if taken := h.roles[tp]; taken.line >= m.lastLine && len(taken.isr) > len(isr) {
		return taken.isr
	}
	return isr
}

// resolveIfEnded sets aside a partition for which a problem has ended, so that the rest does not inherit its name or its time.
func (h *history) resolveIfEnded(t *tally, tp model.TopicPartition) {
	m, isNamed := t.partitions[tp]
	if !isNamed || t.kind.untilEach == "" || !h.hasEndedFor(t, tp, m) {
		return
	}
	if before, again := t.resolved[tp]; again {
		m.firstAt = before.firstAt
		m.lines += before.lines
	}
	if t.resolved == nil {
		t.resolved = map[model.TopicPartition]partitionTally{}
	}
	t.resolved[tp] = m
	delete(t.partitions, tp)
}

// carryOver moves a partition that is still offline to the newest tally. Each controller logs the same outage again.
func (h *history) carryOver(to *tally, tp model.TopicPartition) {
	from := h.offlineTallies[tp]
	h.offlineTallies[tp] = to
	if from == nil || from == to || from.lines == 0 {
		return
	}
	h.resolveIfEnded(from, tp)
	if m, goesOn := from.partitions[tp]; goesOn {
		delete(from.partitions, tp)
		from.lines -= m.lines
		to.partitions[tp] = m
		to.lines += m.lines
		to.firstAt = min(to.firstAt, m.firstAt)
	}
}
