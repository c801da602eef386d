package replay

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"

	"kstate/internal/logs/kafkalog"
	"kstate/internal/logs/logtext"
	"kstate/model"
)

// Placeholders for the parts of a partition's state that a log line doesn't give.
const (
	notLogged     = -1 // an epoch
	unnamedLeader = -3 // a leader; Kafka itself uses -1 and -2
)

// An isrChange is an ISR change parsed from a log line. It is either a leader's proposal, as in
// "Shrinking ISR from 1,2,3 to 1,2", or a completed write, as in "ISR updated to 1,2".
type isrChange struct {
	// Where the change was logged. A proposal is applied only after later lines have been read.
	line  *kafkalog.Line
	entry Entry

	tp             model.TopicPartition
	leader         int32         // unnamedLeader in a controller's line
	from           []int32       // the old ISR; only a proposal has it
	to             []int32       // the new ISR
	partitionEpoch int32         // after the write; notLogged in a proposal
	announced      *announcement // nil if the logs don't have the proposal
}

func (c *isrChange) isProposal() bool { return c.from != nil }

// setWritten sets the result of a completed write from its logged text.
func (c *isrChange) setWritten(isr, partitionEpoch string) {
	c.to = logtext.Numbers(isr)
	c.partitionEpoch = logtext.Number(partitionEpoch)
}

// adoptAnnouncement copies the details of a proposal, which may be nil, if it asked for c's new ISR.
func (c *isrChange) adoptAnnouncement(proposal *isrChange) {
	if proposal != nil && sameMembers(proposal.to, c.to) {
		c.announced = proposal.announced
	}
}

// describeRequest describes a proposal in words.
func (c *isrChange) describeRequest() string {
	if dropped := model.Without(c.from, c.to); len(dropped) > 0 {
		return fmt.Sprintf("leader %d asked to drop %s from the ISR", c.leader, model.NameBrokers(dropped))
	}
	return fmt.Sprintf("leader %d asked for the ISR %s", c.leader, model.JoinIDs(c.to))
}

// stateAfter returns the result of applying c to the last known partition state, which may be nil.
// It returns nil if c is outdated.
func (c *isrChange) stateAfter(known *model.LeaderIsrAndControllerEpoch) *model.LeaderIsrAndControllerEpoch {
	result := c.loggedState()
	if known == nil {
		return result
	}
	if c.partitionEpoch != notLogged && c.partitionEpoch <= known.PartitionEpoch {
		return nil
	}

	// If the line doesn't name the leader, assume that the known one stays while it is in the ISR.
	assumeSameLeader := result.Leader == unnamedLeader && slices.Contains(c.to, known.Leader)
	if result.Leader != known.Leader && !assumeSameLeader {
		if c.isProposal() && known.LeaderEpoch != notLogged {
			// The broker doesn't know yet that it is no longer the leader, so its write will fail.
			return nil
		}
		return result
	}

	result.Leader = known.Leader
	result.LeaderEpoch = known.LeaderEpoch
	result.ControllerEpoch = known.ControllerEpoch
	if !c.isProposal() {
		return result
	}

	// A proposal has no partition epoch, so its ISRs have to show where it fits in.
	if sameMembers(c.to, known.ISR) {
		return nil
	}
	if sameMembers(c.from, known.ISR) && known.PartitionEpoch != notLogged {
		result.PartitionEpoch = known.PartitionEpoch + 1
	}
	return result
}

// loggedState returns the partition's new state as far as c alone shows it.
func (c *isrChange) loggedState() *model.LeaderIsrAndControllerEpoch {
	// The only member of an ISR must be the leader.
	leader := c.leader
	if leader == unnamedLeader && len(c.to) == 1 {
		leader = c.to[0]
	}

	return &model.LeaderIsrAndControllerEpoch{
		ControllerEpoch: notLogged,
		LeaderAndIsr: model.LeaderAndIsr{
			Leader:         leader,
			LeaderEpoch:    notLogged,
			ISR:            c.to,
			PartitionEpoch: c.partitionEpoch,
		},
	}
}

func sameMembers(a, b []int32) bool { return len(a) == len(b) && len(model.Without(a, b)) == 0 }

// An announcement holds the details that a leader logs when it proposes an ISR change.
type announcement struct {
	from          []int32         // the old ISR
	lagByFollower map[int32]int64 // in offsets, for the dropped followers; only newer releases log it
}

// endOffsets captures either the leader's end offset, or a follower's ID and end offset.
var endOffsets = regexp.MustCompile(
	`^\. Leader: \(highWatermark: \d+, endOffset: (\d+)|brokerId: (\d+), endOffset: (\d+)`)

// parseAnnouncement parses the details that follow the ISRs in a proposal. They give the leader's
// end offset first, and then those of the followers that are out of sync.
func parseAnnouncement(from []int32, details string) *announcement {
	a := &announcement{from: from}

	var leaderEnd int64
	for _, m := range endOffsets.FindAllStringSubmatch(details, -1) {
		leaderOffset, follower, followerOffset := m[1], m[2], m[3]
		if leaderOffset != "" {
			leaderEnd, _ = strconv.ParseInt(leaderOffset, 10, 64)
			a.lagByFollower = map[int32]int64{}
			continue
		}

		followerEnd, _ := strconv.ParseInt(followerOffset, 10, 64)
		if followerEnd < leaderEnd {
			a.lagByFollower[logtext.Number(follower)] = leaderEnd - followerEnd
		}
	}
	return a
}

// describe is like describeLeadershipChange, but adds the lag of each dropped follower if the leader
// logged it. If the old state is nil, the old ISR is taken from a.
func (a *announcement) describe(before, after *model.LeaderIsrAndControllerEpoch) string {
	if before == nil {
		before = new(*after)
		before.ISR = a.from
	}

	text := describeLeadershipChange(before, after)
	for _, id := range model.Without(a.from, after.ISR) {
		if lag := a.lagByFollower[id]; lag > 0 {
			text += fmt.Sprintf("; broker %d dropped out, %d offsets behind", id, lag)
		}
	}
	return text
}
