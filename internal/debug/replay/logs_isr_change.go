package replay

import (
	"fmt"
	"slices"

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
	leader         int32   // unnamedLeader if the controller logged the change
	oldISR         []int32 // nil in a write
	newISR         []int32
	partitionEpoch int32               // after the write; notLogged in a proposal
	details        *isrProposalDetails // nil in a write whose proposal isn't in the logs
}

// parseISRProposal returns the proposal in the current line. The text after the new ISR is in rest.
func (c *logCluster) parseISRProposal(tp model.TopicPartition, leader int32, oldISR, newISR, rest string) *isrChange {
	oldMembers := logtext.Numbers(oldISR)
	return &isrChange{
		line:           c.line,
		entry:          c.entry,
		tp:             tp,
		leader:         leader,
		oldISR:         oldMembers,
		newISR:         logtext.Numbers(newISR),
		partitionEpoch: notLogged,
		details:        &isrProposalDetails{oldISR: oldMembers, lagByFollower: parseFollowerLags(rest)},
	}
}

// parseISRWrite returns the completed write in the current line.
func (c *logCluster) parseISRWrite(tp model.TopicPartition, leader int32, isr, partitionEpoch string) *isrChange {
	return &isrChange{
		line:           c.line,
		entry:          c.entry,
		tp:             tp,
		leader:         leader,
		newISR:         logtext.Numbers(isr),
		partitionEpoch: logtext.Number(partitionEpoch),
	}
}

func (c *isrChange) isProposal() bool { return c.oldISR != nil }

// isOutdated reports whether the partition's last known state, which may be nil, supersedes c.
func (c *isrChange) isOutdated(known *model.LeaderIsrAndControllerEpoch) bool {
	if known == nil {
		return false
	}
	if !c.isProposal() {
		return c.partitionEpoch != notLogged && c.partitionEpoch <= known.PartitionEpoch
	}

	// A proposal has no partition epoch, so its leader and its ISR have to decide.
	if c.keepsLeader(known.Leader) {
		return sameMembers(c.newISR, known.ISR)
	}

	// If another leader was logged along with its epoch, the proposing broker doesn't know yet that
	// it has been replaced. Its write will fail.
	return known.LeaderEpoch != notLogged
}

// stateAfter returns the result of applying c to the partition's last known state, which may be nil.
func (c *isrChange) stateAfter(known *model.LeaderIsrAndControllerEpoch) *model.LeaderIsrAndControllerEpoch {
	state := &model.LeaderIsrAndControllerEpoch{
		ControllerEpoch: notLogged,
		LeaderAndIsr: model.LeaderAndIsr{
			Leader:         c.impliedLeader(),
			LeaderEpoch:    notLogged,
			ISR:            c.newISR,
			PartitionEpoch: c.partitionEpoch,
		},
	}
	if known == nil || !c.keepsLeader(known.Leader) {
		return state
	}

	// Under the same leader, the known state supplies what the line leaves out.
	state.Leader = known.Leader
	state.LeaderEpoch = known.LeaderEpoch
	state.ControllerEpoch = known.ControllerEpoch

	isNextWrite := c.isProposal() && sameMembers(c.oldISR, known.ISR)
	if isNextWrite && known.PartitionEpoch != notLogged {
		state.PartitionEpoch = known.PartitionEpoch + 1
	}
	return state
}

// keepsLeader reports whether knownLeader is still the leader after c. If c doesn't show who the
// leader is, knownLeader is assumed to remain the leader as long as it is in the ISR.
func (c *isrChange) keepsLeader(knownLeader int32) bool {
	leader := c.impliedLeader()
	if leader == knownLeader {
		return true
	}
	return leader == unnamedLeader && slices.Contains(c.newISR, knownLeader)
}

// impliedLeader returns the leader as far as c alone shows it, or unnamedLeader.
func (c *isrChange) impliedLeader() int32 {
	if c.leader == unnamedLeader && len(c.newISR) == 1 {
		return c.newISR[0] // The only member of an ISR must be the leader.
	}
	return c.leader
}

// describeProposal returns a clause such as "leader 1 asked to drop broker 3 from the ISR".
func (c *isrChange) describeProposal() string {
	if dropped := model.Without(c.oldISR, c.newISR); len(dropped) > 0 {
		return fmt.Sprintf("leader %d asked to drop %s from the ISR", c.leader, model.NameBrokers(dropped))
	}
	return fmt.Sprintf("leader %d asked for the ISR %s", c.leader, model.JoinIDs(c.newISR))
}

// sameMembers reports whether two ISRs have the same brokers, in any order.
func sameMembers(a, b []int32) bool { return len(a) == len(b) && len(model.Without(a, b)) == 0 }
