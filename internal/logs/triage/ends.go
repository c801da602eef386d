package triage

import (
	"slices"

	"kstate/model"
)

// This file recognizes that a problem has ended, either as a whole (endLine) or for one partition
// (partitionEnd). A problem with neither ends when Kafka stops repeating it, or when the broker next
// starts. See analysis.hasEnded.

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

// awaitEndLine marks t as unresolved until b logs the line given by t.kind.end.line.
func (b *broker) awaitEndLine(t *tally) {
	line := t.kind.end.line
	if b.awaiting[line] == nil {
		b.awaiting[line] = map[*tally]bool{}
	}
	b.awaiting[line][t] = true
	t.endLineAt = never
}

// anyPeer tells endProblems to ignore which other broker a problem involves.
const anyPeer = unknown

// endProblems ends b's problems with the given peer that were waiting for line.
func (b *broker) endProblems(line endLine, peer int32, at int64) {
	for t := range b.awaiting[line] {
		if peer == anyPeer || peer == t.peer {
			t.endLineAt = at
			delete(b.awaiting[line], t)
		}
	}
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

	// These fields describe the latest line.
	lastLine   int                                // its line number
	leadership *model.LeaderIsrAndControllerEpoch // the partition's state at that line; may be nil
	minISR     int                                // in-sync replicas required; 0 or less if not logged
}

// A role describes the latest log line in which a broker became a partition's leader or follower.
// Lines that repeat the recorded epoch without an ISR are ignored.
type role struct {
	line  int     // the line number
	epoch int32   // the leader epoch
	isr   []int32 // logged only by leaders in newer releases
}

// resolveIfEnded moves tp from t.partitions to t.resolved if the problem has ended for it. This
// keeps the partition's name and times out of the report on the partitions that remain.
func (h *history) resolveIfEnded(t *tally, tp model.TopicPartition) {
	pt, affected := t.partitions[tp]
	if !affected || t.kind.end.perPartition == "" || !h.hasEndedFor(t, tp, pt) {
		return
	}

	if previous, ok := t.resolved[tp]; ok {
		pt.firstAt = previous.firstAt
		pt.lines += previous.lines
	}
	if t.resolved == nil {
		t.resolved = map[model.TopicPartition]partitionTally{}
	}
	t.resolved[tp] = pt
	delete(t.partitions, tp)
}

// hasEndedFor reports whether the lines read so far show that t's problem has ended for tp.
func (h *history) hasEndedFor(t *tally, tp model.TopicPartition, pt partitionTally) bool {
	topicIsGone := h.watched[tp.Topic].goneAt >= pt.lastAt
	if topicIsGone || h.deletions[tp.Topic] != nil {
		return true
	}

	switch t.kind.end.perPartition {
	case leaderElected:
		return h.hasNewLeader(tp, pt)
	case leaderFollowed:
		return h.hasNewLeader(tp, pt) || t.wasResetSince(tp, pt)
	case replicaReset:
		return t.wasResetSince(tp, pt)
	case followerInSync:
		return slices.Contains(h.isrSince(tp, pt), t.peer)
	case enoughInSync:
		return pt.minISR > 0 && len(h.isrSince(tp, pt)) >= pt.minISR
	}
	return false
}

// hasNewLeader reports whether tp got a leader after the lines counted in pt. It compares leader
// epochs, because a broker may handle an old request late.
func (h *history) hasNewLeader(tp model.TopicPartition, pt partitionTally) bool {
	oldEpoch := int32(unknown)
	if pt.leadership != nil {
		oldEpoch = pt.leadership.LeaderEpoch
	}

	if role := h.roles[tp]; role.line >= pt.lastLine && role.epoch > oldEpoch {
		return true
	}
	current := h.cluster.LoggedLeadership(tp)
	return current != nil && current.Leader >= 0 && current.LeaderEpoch > oldEpoch
}

// isrSince returns an ISR of tp that was logged after the lines counted in pt, or nil. An older ISR
// is of no use, because it may lack the controller's changes. If both the cluster and a broker's
// role have a new ISR, the larger one is returned.
func (h *history) isrSince(tp model.TopicPartition, pt partitionTally) []int32 {
	var isr []int32
	if current := h.cluster.LoggedLeadership(tp); current != nil && current != pt.leadership {
		isr = current.ISR
	}
	if role := h.roles[tp]; role.line >= pt.lastLine && len(role.isr) > len(isr) {
		return role.isr
	}
	return isr
}

// carryOver moves the lines about a partition that is still offline from its previous tally to the
// newest one. Each new controller logs the same outage again, but it should be reported once.
func (h *history) carryOver(to *tally, tp model.TopicPartition) {
	from := h.offlineTallies[tp]
	h.offlineTallies[tp] = to
	if from == nil || from == to || from.lines == 0 {
		return
	}

	h.resolveIfEnded(from, tp)
	pt, stillOffline := from.partitions[tp]
	if !stillOffline {
		return
	}

	delete(from.partitions, tp)
	from.lines -= pt.lines

	to.partitions[tp] = pt
	to.lines += pt.lines
	to.firstAt = min(to.firstAt, pt.firstAt)
}
