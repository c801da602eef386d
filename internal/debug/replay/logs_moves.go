package replay

import (
	"regexp"
	"strings"

	"kstate/internal/logs/logtext"
	"kstate/internal/logs/triage"
	"kstate/model"
)

// This file follows reassignments through the controller's log lines, so that the summary can list
// those that never finished. Package triage, which keeps that list, calls them moves. The methods
// that take a line's text and its submatches are the handlers of lineRules.
// Kafka: KafkaController.onPartitionReassignment.

// loggedAssignment captures an assignment's replicas, and those that are being added and removed.
var loggedAssignment = regexp.MustCompile(
	`Assignment\(replicas[=:]([\d, ]*), addingReplicas[=:]([\d, ]*), removingReplicas[=:]([\d, ]*)`)

// reassignmentIn returns the assignment in a log line, and reports whether it is that of a
// reassignment in progress.
func reassignmentIn(text string) (model.ReplicaAssignment, bool) {
	m := loggedAssignment.FindStringSubmatch(text)
	if m == nil {
		return model.ReplicaAssignment{}, false
	}

	assignment := model.ReplicaAssignment{
		Replicas: logtext.Numbers(m[1]),
		Adding:   logtext.Numbers(m[2]),
		Removing: logtext.Numbers(m[3]),
	}
	return assignment, assignment.IsBeingReassigned()
}

// trackReassignment records that tp is being reassigned, and returns the record.
func (k *logCluster) trackReassignment(tp model.TopicPartition, assignment model.ReplicaAssignment) *triage.Work {
	move := k.triage.PendingMove(k.line, tp)
	move.Target = assignment.Target()
	move.Awaited = assignment.Adding
	return move
}

// reassigned handles the line that Kafka 2.4 and later log at both the start and the end of a reassignment.
func (k *logCluster) reassigned(text string, m []string) {
	tp := logtext.Partition(m[1])
	fields := fieldsIn(text)
	k.remark(text)
	k.assign(tp, fields.replicas())

	if assignment, inProgress := reassignmentIn(text); inProgress {
		move := k.trackReassignment(tp, assignment)
		move.Requested = true
	} else {
		k.triage.EndMove(tp)
	}
}

// reassignmentAnnounced handles a state-change.log line that shows a reassignment in progress. This
// is the only line logged for a reassignment that a new controller has inherited.
func (k *logCluster) reassignmentAnnounced(text string, m []string) {
	tp := logtext.Partition(m[1])
	k.leadershipLogged(text, m)

	// If a new request removes the last in-sync replica, the controller attempts no election.
	if strings.Contains(text, " to leader -1 ") {
		k.triage.NoteOffline(k.line, tp)
	}

	// Without controller.log, the reassignment's end might not show, and it would seem to be stuck.
	if !k.hasControllerLog[k.entry.Who] {
		return
	}
	if assignment, inProgress := reassignmentIn(text); inProgress {
		k.trackReassignment(tp, assignment)
	}
}

// The remaining handlers are for releases before Kafka 2.4. Those log the same lines for a new
// request as for one that a new controller resumes.

// oldReassignmentBegun handles "Handling reassignment of partition t-0 to new replicas 1,2".
func (k *logCluster) oldReassignmentBegun(_ string, m []string) {
	tp, target := logtext.Partition(m[1]), logtext.Numbers(m[2])
	k.triage.PendingMove(k.line, tp).Target = target
}

// oldReassignmentWaits handles "Waiting for new replicas 1,2 for partition t-0".
func (k *logCluster) oldReassignmentWaits(_ string, m []string) {
	target, tp := logtext.Numbers(m[1]), logtext.Partition(m[2])
	k.triage.PendingMove(k.line, tp).Target = target
}

// oldReassignmentLags handles the line that lists the replicas that still have to catch up.
func (k *logCluster) oldReassignmentLags(_ string, m []string) {
	tp, lagging := logtext.Partition(m[1]), logtext.Numbers(m[2])
	k.triage.PendingMove(k.line, tp).Awaited = lagging
}

var namedPartition = regexp.MustCompile(logtext.PartitionName)

// oldReassignmentsEnded handles the line that marks reassignments as finished. It ignores the newer
// form of the line, which contains a map. That form doesn't prove that a reassignment has ended,
// because it is also logged when a request is rejected or replaced.
func (k *logCluster) oldReassignmentsEnded(text string, _ []string) {
	if strings.Contains(text, " -> ") {
		return
	}
	for _, name := range namedPartition.FindAllString(text, -1) {
		k.triage.EndMove(logtext.Partition(name))
	}
}

// oldReassignmentsInherited handles the line listing the reassignments that a new controller found in
// /admin/reassign_partitions. Any reassignment not listed was abandoned. Kafka 2.3:
// KafkaController.initializePartitionReassignment.
func (k *logCluster) oldReassignmentsInherited(_ string, m []string) {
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
	k.triage.EndMoves(func(tp model.TopicPartition) bool { return !listed[tp] })
}
