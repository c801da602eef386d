package replay

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/logs/kafkalog"
	"kstate/internal/logs/logtext"
	"kstate/internal/logs/triage"
	"kstate/model"
)

// Changes of an ISR that are logged without the leader and its epoch: by the controller of Kafka 2.7 to
// 3.2, and in the server.log of the leader by every release.

var (
	// leaderLine is the head of a line of a leader's Partition.
	leaderLine  = regexp.MustCompile(`^\[?Partition ` + logtext.PartitionName + `(?: broker=| on broker )(\d+)[\]:] *`)
	isrProposed = regexp.MustCompile(`^(?:Shrinking|Expanding) ISR (?:for partition \S+ )?from ([\d,]+) to ([\d,]+)`)
	followerLag = regexp.MustCompile(`^\. Leader: \(highWatermark: \d+, endOffset: (\d+)|brokerId: (\d+), endOffset: (\d+)`)
	isrWritten  = regexp.MustCompile(`^ISR updated (?:from AlterIsr )?to \[?([\d,]+)\]? .*ersion updated to \[?(\d+)`)
)

// staleVersion is how ZooKeeper refuses a leader's own write.
const staleVersion = "not equal to that in zookeeper"

// isRefusal reports whether text is a leader's log message saying that the controller didn't apply
// an ISR change. Kafka: Partition.handleAlterPartitionError.
func isRefusal(text string) bool {
	return strings.HasPrefix(text, "Failed to update ISR") || strings.HasPrefix(text, "Failed to alter partition") ||
		strings.HasPrefix(text, "Failed to enqueue")
}

// noteConfirming adds a broker to the given set if the log line shows that the broker logs the
// outcome of its ISR changes. It is called for each line before playback begins. For brokers in the
// set, playback applies a proposed ISR change only once the log confirms it. Other brokers may run
// Kafka 2.2 or older, which logs no confirmation, or their logs may have been filtered.
func noteConfirming(confirming map[int32]bool, text string) {
	if !strings.HasPrefix(text, "[Partition ") {
		return
	}
	head, rest, _ := strings.Cut(text, "] ")
	if _, id, ok := strings.Cut(head, " broker="); ok && len(confirming) < maxAuthors && (isRefusal(rest) || strings.HasPrefix(rest, "ISR updated ")) {
		confirming[logtext.Number(id)] = true
	}
}

// notLogged stands for an epoch or a version that no line has given.
const notLogged = -1

// unnamedLeader leads a partition of which only the ISR was logged.
const unnamedLeader = -3

// An isrChange is a proposed or completed ISR change parsed from a log line.
type isrChange struct {
	entry     Entry
	line      *kafkalog.Line
	tp        model.TopicPartition
	leader    int32         // or unnamedLeader
	from, to  []int32       // from is nil if the line says that the change was written
	version   int32         // of the state znode afterwards, or unknown
	announced *announcement // nil if the leader's announcement is not in the log
}

// An announcement holds the details that a leader logs when it proposes an ISR change.
type announcement struct {
	from   []int32
	behind map[int32]int64 // by how many offsets, for the followers that it drops; only newer releases log that
}

func announcementIn(from []int32, rest string) *announcement {
	s := &announcement{from: from}
	var leaderEnd int64
	for _, m := range followerLag.FindAllStringSubmatch(rest, -1) {
		end, _ := strconv.ParseInt(m[1]+m[3], 10, 64)
		if m[1] != "" {
			leaderEnd, s.behind = end, map[int32]int64{}
		} else if leaderEnd > end {
			s.behind[logtext.Number(m[2])] = leaderEnd - end
		}
	}
	return s
}

// describe describes an ISR change in the same way as describeLeadershipChange. It adds the lag of each removed
// follower if the leader logged it. If the old state is nil, the previous ISR is taken from s.
func (s *announcement) describe(was, is *model.LeaderIsrAndControllerEpoch) string {
	if was == nil {
		before := *is
		before.ISR = s.from
		was = &before
	}
	text := describeLeadershipChange(was, is)
	for _, id := range model.Without(s.from, is.ISR) {
		if lag := s.behind[id]; lag > 0 {
			text += fmt.Sprintf("; broker %d dropped out, %d offsets behind", id, lag)
		}
	}
	return text
}

// leadership returns tp's leader and ISR as found in the logs. Unlike the exported Leadership method, it also
// works if the logs show an ISR but no leader. A model.View can't represent that case.
func (k *logCluster) leadership(tp model.TopicPartition) *model.LeaderIsrAndControllerEpoch {
	return cmp.Or(k.Leadership(tp), k.isrOnly[tp])
}

func (k *logCluster) isrUpdated(_ string, m []string) {
	c := &isrChange{entry: k.entry, line: k.line, tp: logtext.Partition(m[1]), leader: unnamedLeader, to: logtext.Numbers(m[2]), version: logtext.Number(m[3])}
	if p := k.unconfirmed[c.tp]; p != nil && sameMembers(p.to, c.to) {
		c.announced = p.announced
	}
	k.changeISR(c)
}

// readLeaderLine handles a leader's log line about an ISR change and reports whether it consumed
// the line. For a rejection logged at WARN or above, it returns false so that the caller also
// treats the line as an ordinary failure.
//
// A leader logs a change before trying to write it, and older releases log nothing more unless the write
// fails. A change logged by such a release therefore stays pending until the next relevant line.
func (k *logCluster) readLeaderLine(text string) bool {
	if !strings.HasPrefix(strings.TrimPrefix(text, "["), "Partition ") {
		return false
	}
	head := leaderLine.FindStringSubmatch(text)
	if head == nil {
		return false
	}
	text, k.entry.Who = text[len(head[0]):], "broker "+head[2]
	c := &isrChange{entry: k.entry, line: k.line, tp: logtext.Partition(head[1]), leader: logtext.Number(head[2]), version: notLogged}
	proposed, written := isrProposed.FindStringSubmatch(text), isrWritten.FindStringSubmatch(text)
	if proposed != nil {
		c.from, c.to = logtext.Numbers(proposed[1]), logtext.Numbers(proposed[2])
		c.announced = announcementIn(c.from, text[len(proposed[0]):])
		k.propose(c)
		return true
	}
	stale := strings.Contains(text, staleVersion)
	if written == nil && !stale && !isRefusal(text) {
		return false
	}
	answered := k.takeProposal(c)
	switch {
	case written != nil:
		c.to, c.version = logtext.Numbers(written[1]), logtext.Number(written[2])
		if answered != nil && sameMembers(answered.to, c.to) {
			c.announced = answered.announced
		}
		k.changeISR(c)
	case stale:
		k.triage.NoteStaleVersion(k.line, c.tp)
		k.remarkOnFailure(c.tp, "ZooKeeper refused a change of the ISR, because somebody else had written the state")
	case answered != nil:
		k.remarkOnFailure(c.tp, answered.request()+", and the controller did not accept that: the ISR is still "+model.JoinIDs(answered.from))
	}
	return written != nil || stale || k.line.Level < model.Warn
}

// request describes the proposed change in words.
func (c *isrChange) request() string {
	if dropped := model.Without(c.from, c.to); len(dropped) > 0 {
		return fmt.Sprintf("leader %d asked to drop %s from the ISR", c.leader, state.NameBrokers(dropped))
	}
	return fmt.Sprintf("leader %d asked for the ISR %s", c.leader, model.JoinIDs(c.to))
}

// remarkOnFailure emits a remark about tp and flags it as a failure so that it also appears in the
// partition's leadership history.
func (k *logCluster) remarkOnFailure(tp model.TopicPartition, text string) {
	what := tp.String() + ": " + text
	k.entry.failure = &triage.Failure{Logged: what, Partition: tp, What: what, Meaning: what}
	k.remark(what)
}

func (k *logCluster) propose(c *isrChange) {
	k.applyAssumedChange()
	if k.confirming[c.leader] {
		k.unconfirmed[c.tp] = c
	} else {
		k.assumed = c
	}
}

// takeProposal removes and returns the pending ISR change that has the same partition and leader as
// the given response. It returns nil if there is none.
func (k *logCluster) takeProposal(answer *isrChange) (c *isrChange) {
	if p := k.assumed; p != nil && p.tp == answer.tp && p.leader == answer.leader {
		c, k.assumed = p, nil
	} else if p := k.unconfirmed[answer.tp]; p != nil && p.leader == answer.leader {
		c = p
		delete(k.unconfirmed, answer.tp)
	}
	k.applyAssumedChange()
	return c
}

// reportUnconfirmed emits a remark for each proposed ISR change that is still unconfirmed when the logs end.
func (k *logCluster) reportUnconfirmed() {
	for _, tp := range slices.SortedFunc(maps.Keys(k.unconfirmed), model.TopicPartition.Compare) {
		c, known := k.unconfirmed[tp], k.leadership(tp)
		if !k.isGone(tp.Topic) && (known == nil || (known.Leader == c.leader && sameMembers(known.ISR, c.from))) {
			k.entry = Entry{Record: model.Record{At: max(k.player.now, c.entry.At)}, Who: c.entry.Who}
			k.remarkOnFailure(tp, c.request()+" at "+k.extent.Clock(c.entry.At)+", and the logs do not show that the controller accepted that")
		}
	}
}

// applyAssumedChange applies the pending ISR change, if any, assuming that it succeeded because no
// failure was logged.
func (k *logCluster) applyAssumedChange() {
	if c := k.assumed; c != nil {
		k.assumed = nil
		k.changeISR(c)
	}
}

func (k *logCluster) changeISR(c *isrChange) {
	known := k.leadership(c.tp)
	l := c.after(known)
	if l == nil || k.isGone(c.tp.Topic) {
		return
	}
	if known == nil || l.Leader != known.Leader || !sameMembers(l.ISR, known.ISR) {
		text := describeLeadershipChange(known, l)
		if c.announced != nil {
			text, c.entry.announced = c.announced.describe(known, l), c.announced
		}
		c.entry.Step = &model.Log{Logger: "kafka", Level: model.Info, Text: c.tp.String() + ": " + text}
		k.playAndTrackDeletions(k.player, c.entry)
		if c.announced != nil {
			k.triage.NoteISRChange(c.line, c.tp, c.announced.from, c.to, c.announced.behind)
		} else if known != nil && len(model.Without(known.ISR, c.to)) == 0 { // newer leaders announce no expansion
			k.triage.NoteISRChange(c.line, c.tp, known.ISR, c.to, nil)
		}
	} else {
		l.ISR = known.ISR // the same change again, perhaps with its version now
	}
	if k.ensurePartition(c.tp, l.ISR...); l.Leader == unnamedLeader {
		k.isrOnly[c.tp] = l
		return
	}
	if k.PutLeadership(c.tp, l); !k.IsQueued(c.tp.Topic) {
		k.PutPartitionState(c.tp, model.OnlinePartition)
	}
}

// after returns the result of applying c to the last known partition state. It returns nil if c is outdated.
func (c *isrChange) after(known *model.LeaderIsrAndControllerEpoch) *model.LeaderIsrAndControllerEpoch {
	l := &model.LeaderIsrAndControllerEpoch{ControllerEpoch: notLogged,
		LeaderAndIsr: model.LeaderAndIsr{Leader: c.leader, LeaderEpoch: notLogged, ISR: c.to, PartitionEpoch: c.version}}
	if l.Leader == unnamedLeader && len(c.to) == 1 {
		l.Leader = c.to[0]
	}
	switch {
	case known == nil:
	case c.version != notLogged && c.version <= known.PartitionEpoch:
		return nil
	case l.Leader == known.Leader || l.Leader == unnamedLeader && slices.Contains(c.to, known.Leader):
		l.Leader, l.LeaderEpoch, l.ControllerEpoch = known.Leader, known.LeaderEpoch, known.ControllerEpoch
		if c.from != nil && sameMembers(c.to, known.ISR) {
			return nil
		}
		if c.from != nil && sameMembers(c.from, known.ISR) && known.PartitionEpoch != notLogged {
			l.PartitionEpoch = known.PartitionEpoch + 1
		}
	case c.from != nil && known.LeaderEpoch != notLogged: // it has lost the lead without knowing, so the write fails
		return nil
	}
	return l
}

func sameMembers(a, b []int32) bool { return len(a) == len(b) && len(model.Without(a, b)) == 0 }
