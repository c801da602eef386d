package replay

import (
	"fmt"
	"regexp"
	"strings"

	"kstate/internal/logs/logtext"
	"kstate/internal/logs/triage"
	"kstate/model"
)

// This file reads and applies the ISR changes that are logged without the partition's full state.
// A leader logs a proposal in its server.log, and then usually the outcome: a write or a failure.
//
//	[Partition orders-0 broker=1] Shrinking ISR from 1,2,3 to 1,2
//	[Partition orders-0 broker=1] ISR updated to 1,2 and version updated to 7
//
// Kafka 2.7 to 3.2 also log the write in controller.log. See logs_isr_proposals.go for how a
// proposal is kept until its outcome is known.

var (
	// leaderPrefix matches the start of a leader's line, and captures the partition and the broker.
	leaderPrefix = regexp.MustCompile(`^\[?Partition ` + logtext.PartitionName + `(?: broker=| on broker )(\d+)[\]:] *`)

	// isrProposed matches a proposal, and captures the old and the new ISR.
	isrProposed = regexp.MustCompile(`^(?:Shrinking|Expanding) ISR (?:for partition \S+ )?from ([\d,]+) to ([\d,]+)`)

	// isrWritten matches a write, and captures the new ISR and the new partition epoch. Depending on
	// the release, the epoch is called "version" or "zkVersion".
	isrWritten = regexp.MustCompile(`^ISR updated (?:from AlterIsr )?to \[?([\d,]+)\]? .*ersion updated to \[?(\d+)`)
)

// readLeaderLine handles text if it is a leader's line about an ISR change. It reports whether the
// line needs no further handling.
func (c *logCluster) readLeaderLine(text string) (consumed bool) {
	// Avoid running the regexp on most lines.
	if !strings.HasPrefix(strings.TrimPrefix(text, "["), "Partition ") {
		return false
	}
	m := leaderPrefix.FindStringSubmatch(text)
	if m == nil {
		return false
	}

	prefix := m[0]
	partition := m[1]
	broker := m[2]
	c.entry.Who = "broker " + broker
	return c.readLeaderMessage(logtext.Partition(partition), logtext.Number(broker), text[len(prefix):])
}

// readLeaderMessage is readLeaderLine for the part of the line after its prefix.
func (c *logCluster) readLeaderMessage(tp model.TopicPartition, leader int32, message string) (consumed bool) {
	if m := isrProposed.FindStringSubmatch(message); m != nil {
		oldISR := m[1]
		newISR := m[2]
		rest := message[len(m[0]):]
		c.addProposal(c.parseISRProposal(tp, leader, oldISR, newISR, rest))
		return true
	}

	if m := isrWritten.FindStringSubmatch(message); m != nil {
		isr := m[1]
		partitionEpoch := m[2]
		write := c.parseISRWrite(tp, leader, isr, partitionEpoch)
		c.applyISRWrite(write, c.takeProposal(tp, leader))
		return true
	}

	if isZooKeeperRejection(message) {
		c.takeProposal(tp, leader) // discard it
		c.triage.NoteStaleVersion(c.line, tp)
		c.emitISRFailure(tp, "ZooKeeper refused a change of the ISR, because somebody else had written the state")
		return true
	}

	if isControllerRejection(message) {
		if proposal := c.takeProposal(tp, leader); proposal != nil {
			c.emitISRFailure(tp, fmt.Sprintf("%s, and the controller did not accept that: the ISR is still %s",
				proposal.describeProposal(), model.JoinIDs(proposal.oldISR)))
		}
		// A warning or an error must also be handled like any other logged failure.
		return c.line.Level < model.Warn
	}
	return false
}

// isZooKeeperRejection reports whether a leader's message says that its ISR change had a stale znode version.
func isZooKeeperRejection(message string) bool {
	return strings.Contains(message, "not equal to that in zookeeper")
}

// isControllerRejection reports whether a leader's message says that the controller didn't apply
// its ISR change. Kafka: Partition.handleAlterPartitionError.
func isControllerRejection(message string) bool {
	return strings.HasPrefix(message, "Failed to update ISR") ||
		strings.HasPrefix(message, "Failed to alter partition") ||
		strings.HasPrefix(message, "Failed to enqueue")
}

// emitISRFailure emits a remark about an ISR change that didn't take effect. The remark is marked
// as a failure, so that it also appears in tp's leadership history.
func (c *logCluster) emitISRFailure(tp model.TopicPartition, description string) {
	text := tp.String() + ": " + description
	c.entry.failure = &triage.Failure{Partition: tp, Logged: text, Meaning: text, What: text}
	c.emitRemark(text)
}

var controllerISRWriteRule = regexpRule("ISR for partition ",
	`^`+logtext.PartitionName+` updated to \[([\d,]+)\] and zkVersion updated to \[(\d+)`,
	(*logCluster).handleControllerISRWrite)

// handleControllerISRWrite handles the controller's line about a write, which doesn't name the leader:
//
//	ISR for partition orders-0 updated to [1,2] and zkVersion updated to [7]
func (c *logCluster) handleControllerISRWrite(_ string, m []string) {
	tp := logtext.Partition(m[1])
	isr := m[2]
	partitionEpoch := m[3]
	write := c.parseISRWrite(tp, unnamedLeader, isr, partitionEpoch)
	c.applyISRWrite(write, c.proposals.unconfirmed[tp])
}
