package replay

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"kstate/model"
)

// Changes of an ISR that are logged without the leader and its epoch: by the controller of Kafka 2.7 to
// 3.2, and in the server.log of the leader by every release.

var (
	// leaderLine is the head of a line of a leader's Partition.
	leaderLine  = regexp.MustCompile(`^\[?Partition ` + partitionName + `(?: broker=| on broker )(\d+)[\]:] *`)
	isrProposed = regexp.MustCompile(`^(?:Shrinking|Expanding) ISR (?:for partition \S+ )?from ([\d,]+) to ([\d,]+)`)
	isrWritten  = regexp.MustCompile(`^ISR updated (?:from AlterIsr )?to \[?([\d,]+)\]? .*ersion updated to \[?(\d+)`)
)

const isrRefused = "not equal to that in zookeeper"

// unknown stands for an epoch or a version that no line has given.
const unknown = -1

// unnamedLeader leads a partition of which only the ISR was logged.
const unnamedLeader = -3

// isrChange is a new ISR.
type isrChange struct {
	entry    Entry
	tp       model.TopicPartition
	leader   int32   // or unnamedLeader
	from, to []int32 // from is nil if the line says that the change was written
	version  int32   // of the state znode afterwards, or unknown
}

// leadership includes partitions whose leader no line has named. The view can't have those.
func (k *kafka) leadership(tp model.TopicPartition) *model.LeaderIsrAndControllerEpoch {
	return cmp.Or(k.Leadership(tp), k.isrOnly[tp])
}

func (k *kafka) isrUpdated(_ string, m []string) {
	k.changeISR(&isrChange{entry: k.entry, tp: partitionOf(m[1]), leader: unnamedLeader, to: numbers(m[2]), version: number(m[3])})
}

// readLeaderLine is false for any other line. A leader announces a change before it tries to write
// it, and older ones say nothing more unless that fails. So the change waits for the next line that
// matters.
func (k *kafka) readLeaderLine(text string) bool {
	if !strings.HasPrefix(strings.TrimPrefix(text, "["), "Partition ") {
		return false
	}
	head := leaderLine.FindStringSubmatch(text)
	if head == nil {
		return false
	}
	text, k.entry.Who = text[len(head[0]):], "broker "+head[2]
	c := &isrChange{entry: k.entry, tp: partitionOf(head[1]), leader: number(head[2]), version: unknown}
	proposed, written, refused := isrProposed.FindStringSubmatch(text), isrWritten.FindStringSubmatch(text), strings.Contains(text, isrRefused)
	if proposed == nil && written == nil && !refused {
		return false
	}
	if p := k.proposed; proposed == nil && p != nil && p.tp == c.tp && p.leader == c.leader {
		k.proposed = nil // this line says what has become of it
	}
	k.settleProposal()
	switch {
	case proposed != nil:
		c.from, c.to, k.proposed = numbers(proposed[1]), numbers(proposed[2]), c
	case written != nil:
		c.to, c.version = numbers(written[1]), number(written[2])
		k.changeISR(c)
	default:
		what := c.tp.String() + ": ZooKeeper refused a change of the ISR, because somebody else had written the state"
		k.entry.failure = &failure{logged: what, what: what, meaning: what}
		k.remark(what, nil)
	}
	return true
}

// settleProposal takes a change that no line has denied as written.
func (k *kafka) settleProposal() {
	if c := k.proposed; c != nil {
		k.proposed = nil
		k.changeISR(c)
	}
}

func (k *kafka) changeISR(c *isrChange) {
	known := k.leadership(c.tp)
	l := c.after(known)
	if l == nil || k.deleted[c.tp.Topic] && !k.KnowsTopic(c.tp.Topic) {
		return
	}
	if known == nil || l.Leader != known.Leader || !sameMembers(l.ISR, known.ISR) {
		c.entry.Step = &model.Log{Logger: "kafka", Level: model.Info, Text: c.tp.String() + ": " + leadershipChange(known, l)}
		k.take(k.p, c.entry)
	} else {
		l.ISR = known.ISR // the same change again, perhaps with its version now
	}
	if k.meet(c.tp, l.ISR...); l.Leader == unnamedLeader {
		k.isrOnly[c.tp] = l
		return
	}
	if k.PutLeadership(c.tp, l); !k.IsQueued(c.tp.Topic) {
		k.PutPartitionState(c.tp, model.OnlinePartition)
	}
}

// after is the leadership that follows from a change; nil if the change is outdated.
func (c *isrChange) after(known *model.LeaderIsrAndControllerEpoch) *model.LeaderIsrAndControllerEpoch {
	l := &model.LeaderIsrAndControllerEpoch{ControllerEpoch: unknown,
		LeaderAndIsr: model.LeaderAndIsr{Leader: c.leader, LeaderEpoch: unknown, ISR: c.to, PartitionEpoch: c.version}}
	if l.Leader == unnamedLeader && len(c.to) == 1 {
		l.Leader = c.to[0]
	}
	switch {
	case known == nil:
	case c.version != unknown && c.version <= known.PartitionEpoch:
		return nil
	case l.Leader == known.Leader || l.Leader == unnamedLeader && slices.Contains(c.to, known.Leader):
		l.Leader, l.LeaderEpoch, l.ControllerEpoch = known.Leader, known.LeaderEpoch, known.ControllerEpoch
		if c.from != nil && sameMembers(c.to, known.ISR) {
			return nil
		}
		if c.from != nil && sameMembers(c.from, known.ISR) && known.PartitionEpoch != unknown {
			l.PartitionEpoch = known.PartitionEpoch + 1
		}
	case c.from != nil && known.LeaderEpoch != unknown: // it has lost the lead without knowing, so the write fails
		return nil
	}
	return l
}

func sameMembers(a, b []int32) bool { return len(a) == len(b) && len(model.Without(a, b)) == 0 }
