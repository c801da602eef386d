package replay

import (
	"regexp"
	"strings"

	"kstate/internal/logs/logtext"
	"kstate/internal/logs/triage"
	"kstate/model"
)

// This file follows reassignments through the controller's log lines, so that the summary can list
// those that never finished. Package triage keeps that list, and calls a reassignment a move: its
// PendingMove returns a partition's record, and creates the record if necessary.
//
// Kafka: KafkaController.onPartitionReassignment.

var assignmentUpdateRule = regexpRule("updated assignment of partition ", `^`+logtext.PartitionName,
	(*logCluster).handleAssignmentUpdate)

// handleAssignmentUpdate handles the line that Kafka 2.4 and later log at both the start and the
// end of a reassignment:
//
//	Successfully updated assignment of partition orders-0 to ReplicaAssignment(replicas=1,2, ...)
func (c *logCluster) handleAssignmentUpdate(text string, m []string) {
	tp := logtext.Partition(m[1])
	fields := scanStateFields(text)
	c.emitRemark(text)
	c.updateReplicas(tp, fields.replicas())

	if assignment, inProgress := parseReassignment(text); inProgress {
		move := c.trackReassignment(tp, assignment)
		move.Requested = true // This line shows when the reassignment began.
	} else {
		c.triage.EndMove(tp)
	}
}

var reassignmentInProgressRule = formatRule("for partition ", "being reassigned %p",
	(*logCluster).handleReassignmentInProgress)

// handleReassignmentInProgress handles a state-change.log line that shows a reassignment in
// progress. It is the only line logged for a reassignment that a new controller has inherited:
//
//	Sent LeaderAndIsr request ... to leader 1 for partition being reassigned orders-0
func (c *logCluster) handleReassignmentInProgress(text string, m []string) {
	tp := logtext.Partition(m[1])
	c.handlePartitionState(text, m)

	// If a new request removes the last in-sync replica, the controller attempts no election. So
	// there is no failed election to show that the partition is offline.
	if strings.Contains(text, " to leader -1 ") {
		c.triage.NoteOffline(c.line, tp)
	}

	// Without this controller's controller.log, the reassignment's end might not show, and it would
	// seem to be stuck.
	if !c.authorHasControllerLog() {
		return
	}
	if assignment, inProgress := parseReassignment(text); inProgress {
		c.trackReassignment(tp, assignment)
	}
}

// loggedAssignment captures an assignment's replicas, and those that are being added and removed.
var loggedAssignment = regexp.MustCompile(
	`Assignment\(replicas[=:]([\d, ]*), addingReplicas[=:]([\d, ]*), removingReplicas[=:]([\d, ]*)`)

// parseReassignment returns the assignment in a log line, and reports whether it shows a
// reassignment in progress.
func parseReassignment(text string) (assignment model.ReplicaAssignment, inProgress bool) {
	m := loggedAssignment.FindStringSubmatch(text)
	if m == nil {
		return model.ReplicaAssignment{}, false
	}

	assignment = model.ReplicaAssignment{
		Replicas: logtext.Numbers(m[1]),
		Adding:   logtext.Numbers(m[2]),
		Removing: logtext.Numbers(m[3]),
	}
	return assignment, assignment.IsBeingReassigned()
}

// trackReassignment records that tp is being reassigned, and returns the record.
func (c *logCluster) trackReassignment(tp model.TopicPartition, assignment model.ReplicaAssignment) *triage.Work {
	move := c.triage.PendingMove(c.line, tp)
	move.Target = assignment.Target()
	move.Awaited = assignment.Adding // These have to catch up.
	return move
}

// The remaining handlers are for releases before Kafka 2.4. Those log the same lines for a new
// request as for one that a new controller resumes.

var oldReassignmentStartRule = regexpRule("Handling reassignment of partition ",
	`^`+logtext.PartitionName+` to new replicas ([\d,]+)`,
	(*logCluster).handleOldReassignmentStart)

// handleOldReassignmentStart handles:
//
//	Handling reassignment of partition orders-0 to new replicas 1,2
func (c *logCluster) handleOldReassignmentStart(_ string, m []string) {
	tp := logtext.Partition(m[1])
	target := logtext.Numbers(m[2])
	c.triage.PendingMove(c.line, tp).Target = target
}

var oldReassignmentWaitRule = regexpRule("Waiting for new replicas ",
	`^([\d,]+) for partition `+logtext.PartitionName,
	(*logCluster).handleOldReassignmentWait)

// handleOldReassignmentWait handles:
//
//	Waiting for new replicas 1,2 for partition orders-0 ...
func (c *logCluster) handleOldReassignmentWait(_ string, m []string) {
	target := logtext.Numbers(m[1])
	tp := logtext.Partition(m[2])
	c.triage.PendingMove(c.line, tp).Target = target
}

var oldReassignmentLagRule = regexpRule("caught up with the leader for partition ",
	`^`+logtext.PartitionName+`.*Replica\(s\) ([\d,]+)`,
	(*logCluster).handleOldReassignmentLag)

// handleOldReassignmentLag handles:
//
//	1/2 replicas have caught up with the leader for partition orders-0 ... Replica(s) 2 still need to catch up
func (c *logCluster) handleOldReassignmentLag(_ string, m []string) {
	tp := logtext.Partition(m[1])
	lagging := logtext.Numbers(m[2])
	c.triage.PendingMove(c.line, tp).Awaited = lagging
}

var namedPartition = regexp.MustCompile(logtext.PartitionName)

var oldReassignmentsEndRule = literalRule(" from the list of reassigned partitions",
	(*logCluster).handleOldReassignmentsEnd)

// handleOldReassignmentsEnd handles:
//
//	Removing partitions Set(orders-0) from the list of reassigned partitions in zookeeper
func (c *logCluster) handleOldReassignmentsEnd(text string, _ []string) {
	// Newer releases log a map instead of a set. That form doesn't prove that a reassignment has
	// ended, because it is also logged when a request is rejected or replaced.
	if strings.Contains(text, " -> ") {
		return
	}

	for _, name := range namedPartition.FindAllString(text, -1) {
		c.triage.EndMove(logtext.Partition(name))
	}
}

var oldReassignmentsInheritedRule = regexpRule("Partitions being reassigned: ", `^\w*Map\((.*)`,
	(*logCluster).handleOldReassignmentsInherited)

// handleOldReassignmentsInherited handles the line in which a new controller lists what it found
// in /admin/reassign_partitions. Any reassignment that isn't listed was abandoned.
//
//	Partitions being reassigned: Map(orders-0 -> ...)
//
// Kafka 2.3: KafkaController.initializePartitionReassignment.
func (c *logCluster) handleOldReassignmentsInherited(_ string, m []string) {
	// The list is everything after "Map(", so a complete one has an extra closing parenthesis.
	list := m[1]
	isTruncated := strings.Count(list, ")") <= strings.Count(list, "(")
	if isTruncated {
		return
	}

	listed := map[model.TopicPartition]bool{}
	for _, name := range namedPartition.FindAllString(list, -1) {
		listed[logtext.Partition(name)] = true
	}
	c.triage.EndMoves(func(tp model.TopicPartition) bool { return !listed[tp] })
}
