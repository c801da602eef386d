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

// pendingMove returns nil unless a line has the assignment of a running reassignment.
func (k *logCluster) pendingMove(tp model.TopicPartition, text string) *triage.Work {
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

// reassigned reads the line with which a reassignment begins and ends, since Kafka 2.4.
func (k *logCluster) reassigned(text string, m []string) {
	k.remark(text, nil)
	tp := logtext.Partition(m[1])
	f := fieldsIn(text)
	k.assign(tp, f.replicas())
	if w := k.pendingMove(tp, text); w != nil {
		w.Requested = true
	} else {
		k.triage.EndMove(tp)
	}
}

// moveAnnounced reads the only line about a reassignment that a new controller has inherited. It is in state-change.log,
// which need not show the end.
func (k *logCluster) moveAnnounced(text string, m []string) {
	k.leadershipNamed(text, m)
	if strings.Contains(text, " to leader -1 ") { // if a new request removes the last in-sync replica, no election is tried
		k.triage.NoteOffline(k.line, logtext.Partition(m[1]))
	}
	if k.controllerLogs[k.entry.Who] {
		k.pendingMove(logtext.Partition(m[1]), text)
	}
}

// The lines before Kafka 2.4. They are the same for a new request and for one that a new controller resumes.

func (k *logCluster) oldMoveBegun(_ string, m []string) {
	k.triage.PendingMove(k.line, logtext.Partition(m[1])).Target = logtext.Numbers(m[2])
}

func (k *logCluster) oldMoveWaits(_ string, m []string) {
	k.triage.PendingMove(k.line, logtext.Partition(m[2])).Target = logtext.Numbers(m[1])
}

func (k *logCluster) oldMoveLags(_ string, m []string) {
	k.triage.PendingMove(k.line, logtext.Partition(m[1])).Awaited = logtext.Numbers(m[2])
}

var namedPartition = regexp.MustCompile(logtext.PartitionName)

// oldMovesEnded passes over the same line of newer releases, which has a map. They also log it for a request that they
// refuse or replace while a reassignment goes on.
func (k *logCluster) oldMovesEnded(text string, _ []string) {
	if strings.Contains(text, " -> ") {
		return
	}
	for _, name := range namedPartition.FindAllString(text, -1) {
		k.triage.EndMove(logtext.Partition(name))
	}
}

// oldMovesInherited reads what a new controller has found in /admin/reassign_partitions. Any other move was abandoned.
// Kafka 2.3: KafkaController.initializePartitionReassignment.
func (k *logCluster) oldMovesInherited(_ string, m []string) {
	if isCut := strings.Count(m[1], ")") <= strings.Count(m[1], "("); isCut {
		return
	}
	listed := map[model.TopicPartition]bool{}
	for _, name := range namedPartition.FindAllString(m[1], -1) {
		listed[logtext.Partition(name)] = true
	}
	k.triage.EndMoves(func(tp model.TopicPartition) bool { return !listed[tp] })
}
