package triage_test

import (
	"strings"
	"testing"

	"kstate/internal/testkit/texttest"
)

// These tests check how a summary reports topic deletions and reassignments that the controller,
// broker 3, has begun. logOf puts lines one second apart, from 14:00:00. See helpers_test.go for
// that, and for the controller's common lines.

// runCasesAnHourLater checks each case's summary after the broker has run for another hour.
func runCasesAnHourLater(t *testing.T, tests []summaryCase) {
	t.Helper()
	for i := range tests {
		tests[i].log += lineAt(3600, idleLine)
	}
	runSummaryCases(t, tests)
}

const (
	deletionRequested = controllerPrefix + "Starting topic deletion for topics a"
	replicaOn2IsDead  = deletionPrefix + "Dead Replicas ([Topic=a,Partition=0,Replica=2]) found for topic a"

	// A new controller lists these topics when it takes over.
	topicsToDelete   = controllerPrefix + "List of topics to be deleted: "
	topicsIneligible = controllerPrefix + "List of topics ineligible for deletion: "
)

func TestUnfinishedDeletions(t *testing.T) {
	const (
		deletionHalted   = deletionPrefix + "Halted deletion of topics a"
		deletingOn1And2  = deletionPrefix + "Deletion for replicas 1,2 for partition a-0 of topic a in progress"
		stateChanged     = "TRACE [Controller id=3 epoch=1] Changed "
		partitionRemoved = stateChanged + "partition a-0 state from OfflinePartition to NonExistentPartition"
	)
	runCasesAnHourLater(t, []summaryCase{
		{
			name: "replica's broker is down",
			log:  logOf(liveBrokers("1,3"), deletionRequested, replicaOn2IsDead, deletionHalted),
			want: []string{"To act on:", "a is waiting for broker 2 (since 14:00:01, 60 min", "start broker 2"},
		},
		{
			name:       "replica is dead but its broker is up",
			log:        logOf(liveBrokers("2,3"), deletionRequested, replicaOn2IsDead, deletionHalted),
			want:       []string{"To act on:", "replicas on broker 2"},
			wantAbsent: []string{"start broker"},
		},
		{
			name: "log does not name the dead replica",
			log: logOf(
				liveBrokers("2,3"),
				liveBrokers("3"),
				deletionRequested,
				deletionHalted+" due to offline replicas",
			),
			want:       []string{"To act on:", "is waiting for a replica", "has lost broker 2"},
			wantAbsent: []string{"start broker"},
		},
		{
			name: "waiting for a reassignment",
			log: logOf(
				reassignmentBegins,
				deletionRequested,
				deletionHalted+" due to topic reassignment in progress",
			),
			want: []string{
				": 1 unfinished deletion and 1 unfinished reassignment.",
				"a is waiting for a reassignment",
			},
			wantAbsent: []string{"to act on"},
		},
		{
			name: "broker never responds",
			log: logOf(
				deletionRequested,
				deletionPrefix+"Deletion for replicas 2 for partition a-0 of topic a in progress",
			),
			want: []string{"To act on:", "a has not ended", "broker 2"},
		},
		{
			name:       "halted while two brokers are deleting, and the log blames neither",
			log:        logOf(liveBrokers("1,2,3"), deletionRequested, deletingOn1And2, deletionHalted+" due to replica deletion failure"),
			want:       []string{"To act on:", "is waiting for a replica"},
			wantAbsent: []string{"replicas on broker"},
		},
		{
			name: "halted while two brokers are deleting, and the log then blames one",
			log:  logOf(liveBrokers("1,2,3"), deletionRequested, deletingOn1And2, deletionHalted, replicaOn2IsDead),
			want: []string{"To act on:", "replicas on broker 2 ("},
		},
		{
			name: "halted while two brokers are deleting, and one of them is down",
			log:  logOf(deletionRequested, deletingOn1And2, liveBrokers("1,3"), deletionHalted),
			want: []string{"To act on:", "a is waiting for broker 2 (", "start broker 2"},
		},
		{
			name: "the log blames one of two brokers, and then the other goes down",
			log: logOf(liveBrokers("1,2,3"), deletionRequested, deletingOn1And2, deletionHalted, replicaOn2IsDead,
				liveBrokers("2,3")),
			want: []string{"To act on:", "a is waiting for broker 1 (", "start broker 1"},
		},
		{
			name: "inherited from an earlier controller",
			log:  logOf(electedIn(2), topicsToDelete+"a", topicsIneligible+"a,b"),
			want: []string{"To act on:", "of a is blocked (since 14:00:01 or earlier"},
		},
		{
			name: "inherited, with the replica states at DEBUG",
			log: logOf(
				liveBrokers("3"),
				topicsToDelete+"a",
				"DEBUG Started replica state machine with initial state -> Map("+
					"[Topic=a,Partition=0,Replica=2] -> OfflineReplica, [Topic=b,Partition=0,Replica=1] -> OfflineReplica)",
			),
			want: []string{"of a is waiting for broker 2 ("},
		},
		{
			name: "reason from an earlier term no longer applies",
			log: logOf(
				deletionHalted+" due to topic reassignment in progress",
				resigned,
				electedIn(3),
				topicsToDelete+"a",
				topicsIneligible+"a",
			),
			want:       []string{"To act on:", "of a is blocked"},
			wantAbsent: []string{"is waiting for a reassignment"},
		},
		{
			name:       "controller resigns",
			log:        logOf(deletionRequested, replicaOn2IsDead, resigned),
			want:       []string{": 1 unfinished deletion.", "another broker's log", "last waited for broker 2"},
			wantAbsent: []string{"To act on"},
		},
		{
			name: "controller restarts without resigning",
			log:  logOf(deletionRequested, replicaOn2IsDead, "INFO [ControllerEventThread controllerId=3] Starting"),
			want: []string{": 1 unfinished deletion."},
		},
		{
			name:       "deletion is disabled",
			log:        logOf(topicsToDelete+"a", deletionPrefix+"Removing Set(a) since delete topic is disabled"),
			want:       []string{"dropped the request"},
			wantAbsent: []string{"the deletion of"},
		},
		{
			name: "completed",
			log: logOf(
				deletionRequested,
				replicaOn2IsDead,
				deletionPrefix+"Deletion of topic a successfully completed",
			),
			want: []string{"nothing to act on", "Earlier:", "14:00:00 to 14:00:02): the deletion was completed"},
		},
		{
			name:       "completed by another controller",
			log:        logOf(deletionRequested, replicaOn2IsDead, resigned, electedIn(3), topicsToDelete),
			want:       []string{"nothing to act on"},
			wantAbsent: []string{"the deletion of"},
		},
		{
			name:       "ineligible topic was never requested",
			log:        logOf(electedIn(2), topicsToDelete, topicsIneligible+"a"),
			want:       []string{"nothing to act on"},
			wantAbsent: []string{"the deletion of"},
		},
		{
			name: "only state transitions are logged",
			log: logOf(
				partitionRemoved,
				stateChanged+"state of replica 2 for partition a-0 from OfflineReplica to ReplicaDeletionIneligible",
			),
			want: []string{"replicas on broker 2"},
		},
		{
			name: "only the partition's transition is logged",
			log:  logOf(partitionRemoved),
			want: []string{"nothing to act on", "Not in these logs", "controller.log"},
		},
	})
}

func TestJustResumedDeletionNeedsNoAction(t *testing.T) {
	log := logOf(deletionRequested, replicaOn2IsDead) + lineAt(3600, deletionPrefix+"Deletion of topic a (re)started")

	texttest.CheckInOrder(t, summaryOf(log), ": 1 unfinished deletion.")
}

// The reassignment moves a-1 from brokers 2 and 1 to brokers 4 and 2.
func TestUnfinishedReassignments(t *testing.T) {
	const (
		beginsBefore24 = controllerPrefix + "Handling reassignment of partition a-1 to new replicas 4,2"
		lagsBefore24   = controllerPrefix + "1/2 replicas have caught up with the leader for partition a-1 being reassigned. Replica(s) 4 still need to catch up"
		fromZnode      = " from the list of reassigned partitions in zookeeper"
	)
	stillReplicating := []string{
		": 1 unfinished reassignment.",
		"a-1 is waiting for broker 4 to be in sync",
		"kstate why partition a-1",
	}
	runCasesAnHourLater(t, []summaryCase{
		{
			name: "new replica is catching up",
			log:  logOf(reassignmentBegins),
			want: stillReplicating,
		},
		{
			name: "inherited, in a line that also shows a leader's change to the ISR",
			log: logOf(
				electedIn(2),
				"INFO [Controller id=3 epoch=2] Changed partition a-1 from OfflinePartition to OnlinePartition with state "+
					"LeaderAndIsr(leader=2, leaderEpoch=8, isr=List(2, 1), zkVersion=8)",
				"INFO [Controller id=3 epoch=2] Sent LeaderAndIsr request (Leader:2,ISR:2,LeaderEpoch:8,ZkVersion:9) "+
					"with new replica assignment ReplicaAssignment(replicas=4,2,1, addingReplicas=4, removingReplicas=1) "+
					"to leader 2 for partition being reassigned a-1",
			),
			want: stillReplicating,
		},
		{
			name: "target broker is down",
			log:  logOf(reassignmentBegins, liveBrokers("1,3,4")),
			want: []string{"To act on:", "a-1 is waiting for broker 2 ("},
		},
		{
			name: "broker that is being removed is down",
			log:  logOf(reassignmentBegins, liveBrokers("2,3,4")),
			want: stillReplicating,
		},
		{
			name: "partition goes offline",
			log:  logOf(reassignmentBegins, goesOffline("a-1")),
			want: []string{"1 problem to act on; 1 unfinished reassignment", "is waiting for a leader"},
		},
		{
			name: "partition has no leader",
			log: logOf(
				reassignmentBegins,
				"INFO [Controller id=3 epoch=1] Sent LeaderAndIsr request (Leader:-1,ISR:5,LeaderEpoch:8) "+
					"to leader -1 for partition being reassigned a-1",
			),
			want: []string{"To act on:", "a-1 went offline", "is waiting for a leader"},
		},
		{
			name: "completed",
			log:  logOf(reassignmentBegins, assignmentUpdated+"(replicas=4,2, addingReplicas=, removingReplicas=)"),
			want: []string{"nothing to act on"},
		},
		{
			name: "removal from the znode does not end it",
			log:  logOf(reassignmentBegins, controllerPrefix+"Removing partitions Map(a-1 -> List(5))"+fromZnode),
			want: stillReplicating,
		},
		{
			name: "same controller is elected for the next epoch",
			log:  logOf(electedIn(1), reassignmentBegins, resigned, electedIn(2)),
			want: stillReplicating,
		},
		{
			name:       "another controller had an epoch in between",
			log:        logOf(electedIn(1), reassignmentBegins, resigned, electedIn(3), liveBrokers("3")),
			want:       []string{"a-1 has not ended in these logs"},
			wantAbsent: []string{"To act on"},
		},
		{
			name: "completed by another controller",
			log: logOf(
				reassignmentBegins,
				resigned,
				electedIn(3),
				controllerPrefix+"List of topics ineligible for deletion: ",
			),
			want: []string{"nothing to act on"},
		},
		{
			name: "catching up before 2.4",
			log:  logOf(beginsBefore24, lagsBefore24),
			want: stillReplicating,
		},
		{
			name: "completed in 0.11",
			log:  logOf(beginsBefore24, controllerPrefix+"Removed partition [a,1]"+fromZnode),
			want: []string{"nothing to act on"},
		},
		{
			name: "completed in 2.2",
			log:  logOf(beginsBefore24, controllerPrefix+"Removing partitions Set(b-0, a-1)"+fromZnode),
			want: []string{"nothing to act on"},
		},
	})
}

// Very long lines are truncated. Here that cuts topic a from the list, and leaves a part of another name.
func TestTruncatedTopicListNeitherEndsNorInventsWork(t *testing.T) {
	longName := strings.Repeat("x", 200)
	longList := strings.Repeat(longName+",", 1000) + "a"
	runCasesAnHourLater(t, []summaryCase{
		{
			name: "reassignment",
			log:  logOf(reassignmentBegins, topicsIneligible+longList),
			want: []string{"1 unfinished reassignment"},
		},
		{
			name: "deletion",
			log:  logOf(deletionPrefix+"Handling deletion for topics a", topicsToDelete+longList),
			want: []string{"the deletion of a, " + longName + " has not ended"},
		},
	})
}
