package replay

import (
	"regexp"
	"strings"

	"kstate/internal/logs/logtext"
	"kstate/internal/logs/triage"
	"kstate/model"
)

// Reassignments, as the controller logs them. Kafka: KafkaController.onPartitionReassignment.

var loggedAssignment = regexp.MustCompile(`Assignment\(replicas[=:]([\d, ]*), addingReplicas[=:]([\d, ]*), removingReplicas[=:]([\d, ]*)`)

// trackReassignment checks whether a log line shows a reassignment of tp in progress. If so, it records
// and returns the reassignment. Otherwise it returns nil.
func (k *logCluster) trackReassignment(tp model.TopicPartition, text string) *triage.Work {
	m := loggedAssignment.FindStringSubmatch(text)
	if m == nil {
		return nil
	}
	a := model.ReplicaAssignment{Replicas: logtext.Numbers(m[1]), Adding: logtext.Numbers(m[2]), Removing: logtext.Numbers(m[3])}
	if !a.IsBeingReassigned() {
		return nil
	}
	w := k.triage.PendingMove(k.line, tp)
	w.Target = a.Target()
	w.Awaited = a.Adding
	return w
}

// reassigned handles the line that Kafka 2.4 and later log at both the start and the end of a reassignment.
func (k *logCluster) reassigned(text string, m []string) {
	k.remark(text, nil)
	tp := logtext.Partition(m[1])
	f := fieldsIn(text)
	k.assign(tp, f.replicas())
	if w := k.trackReassignment(tp, text); w != nil {
		w.Requested = true
	} else {
		k.triage.EndMove(tp)
	}
}

// reassignmentAnnounced handles a state-change.log line that shows a reassignment in progress. This is the
// only line logged for a reassignment that a new controller has inherited. The reassignment is
// tracked only if controller.log is also available, because state-change.log may not show its end.
func (k *logCluster) reassignmentAnnounced(text string, m []string) {
	k.leadershipLogged(text, m)
	if strings.Contains(text, " to leader -1 ") { // if a new request removes the last in-sync replica, no election is tried
		k.triage.NoteOffline(k.line, logtext.Partition(m[1]))
	}
	if k.hasControllerLog[k.entry.Who] {
		k.trackReassignment(logtext.Partition(m[1]), text)
	}
}

// The lines before Kafka 2.4. They are the same for a new request and for one that a new controller resumes.

func (k *logCluster) oldReassignmentBegun(_ string, m []string) {
	k.triage.PendingMove(k.line, logtext.Partition(m[1])).Target = logtext.Numbers(m[2])
}

func (k *logCluster) oldReassignmentWaits(_ string, m []string) {
	k.triage.PendingMove(k.line, logtext.Partition(m[2])).Target = logtext.Numbers(m[1])
}

func (k *logCluster) oldReassignmentLags(_ string, m []string) {
	k.triage.PendingMove(k.line, logtext.Partition(m[1])).Awaited = logtext.Numbers(m[2])
}

var namedPartition = regexp.MustCompile(logtext.PartitionName)

// oldReassignmentsEnded handles the log line that marks reassignments as finished in releases before Kafka
// 2.4. It ignores the newer form of the line, which contains a map. That form doesn't prove that a
// reassignment has ended, because it is also logged when a request is rejected or replaced.
func (k *logCluster) oldReassignmentsEnded(text string, _ []string) {
	if strings.Contains(text, " -> ") {
		return
	}
	for _, name := range namedPartition.FindAllString(text, -1) {
		k.triage.EndMove(logtext.Partition(name))
	}
}

// oldReassignmentsInherited handles the log line listing the reassignments that a new controller found in
// /admin/reassign_partitions. Any reassignment not listed was abandoned. Kafka 2.3:
// KafkaController.initializePartitionReassignment.
func (k *logCluster) oldReassignmentsInherited(_ string, m []string) {
	if isCut := strings.Count(m[1], ")") <= strings.Count(m[1], "("); isCut {
		return
	}
	listed := map[model.TopicPartition]bool{}
	for _, name := range namedPartition.FindAllString(m[1], -1) {
		listed[logtext.Partition(name)] = true
	}
	k.triage.EndMoves(func(tp model.TopicPartition) bool { return !listed[tp] })
}
