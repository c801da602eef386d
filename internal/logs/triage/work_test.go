package triage_test

import (
	"strings"
	"testing"
)

const (
	controller      = "INFO [Controller id=3] "
	deletionManager = "INFO [Topic Deletion Manager 3] "
	assigned        = controller + "Successfully updated assignment of partition a-1 to ReplicaAssignment"
	moveBegins      = assigned + "(replicas=4,2,1, addingReplicas=4, removingReplicas=1)"
)

type workCase struct{ log, want []string }

func checkWorkCases(t *testing.T, cases map[string]workCase) {
	t.Helper()
	for name, c := range cases {
		says(t, name, summaryOf(logOf(c.log...)+once(3600, idleLine)), c.want...)
	}
}

func TestUnfinishedDeletions(t *testing.T) {
	const (
		requested  = controller + "Starting topic deletion for topics a"
		dead       = deletionManager + "Dead Replicas ([Topic=a,Partition=0,Replica=2]) found for topic a"
		halted     = deletionManager + "Halted deletion of topics a"
		queue      = controller + "List of topics to be deleted: "
		ineligible = controller + "List of topics ineligible for deletion: "
		changed    = "TRACE [Controller id=3 epoch=1] Changed "
		begun      = changed + "partition a-0 state from OfflinePartition to NonExistentPartition"
	)
	over := []string{"nothing to act on", "!the deletion of"}
	checkWorkCases(t, map[string]workCase{
		"a broker is down": {[]string{liveBrokers("1,3"), requested, dead, halted}, []string{"To act on:", "a is waiting for broker 2 (since 14:00:01, 60 min", "start broker 2"}},
		"its broker is up": {[]string{liveBrokers("2,3"), requested, dead, halted}, []string{"To act on:", "replicas on broker 2", "!start broker"}},
		"at INFO": {[]string{liveBrokers("2,3"), liveBrokers("3"), requested, halted + " due to offline replicas"},
			[]string{"To act on:", "is waiting for a replica", "has lost broker 2", "!start broker"}},
		"behind a move": {[]string{moveBegins, requested, halted + " due to topic reassignment in progress"},
			[]string{": 1 unfinished deletion and 1 unfinished reassignment.", "a is waiting for a reassignment", "!to act on"}},
		"unanswered": {[]string{requested, deletionManager + "Deletion for replicas 2 for partition a-0 of topic a in progress"}, []string{"To act on:", "a has not ended", "broker 2"}},
		"inherited":  {[]string{electedIn(2), queue + "a", ineligible + "a,b"}, []string{"To act on:", "of a is blocked (since 14:00:01 or earlier"}},
		"inherited, at DEBUG": {[]string{liveBrokers("3"), queue + "a", "DEBUG Started replica state machine with initial state -> Map(" +
			"[Topic=a,Partition=0,Replica=2] -> OfflineReplica, [Topic=b,Partition=0,Replica=1] -> OfflineReplica)"}, []string{"of a is waiting for broker 2 ("}},
		"an old reason": {[]string{halted + " due to topic reassignment in progress", resigned, electedIn(3), queue + "a", ineligible + "a"},
			[]string{"To act on:", "of a is blocked", "!is waiting for a reassignment"}},
		"resigned":   {[]string{requested, dead, resigned}, []string{": 1 unfinished deletion.", "another broker's log", "last waited for broker 2", "!To act on"}},
		"killed":     {[]string{requested, dead, "INFO [ControllerEventThread controllerId=3] Starting"}, []string{": 1 unfinished deletion."}},
		"turned off": {[]string{queue + "a", deletionManager + "Removing Set(a) since delete topic is disabled"}, []string{"dropped the request", "!the deletion of"}},
		"completed": {[]string{requested, dead, deletionManager + "Deletion of topic a successfully completed"},
			[]string{"nothing to act on", "Earlier:", "14:00:00 to 14:00:02): the deletion was completed"}},
		"by another":          {[]string{requested, dead, resigned, electedIn(3), queue}, over},
		"no request":          {[]string{electedIn(2), queue, ineligible + "a"}, over},
		"transitions":         {[]string{begun, changed + "state of replica 2 for partition a-0 from OfflineReplica to ReplicaDeletionIneligible"}, []string{"replicas on broker 2"}},
		"transitions at INFO": {[]string{begun}, []string{"nothing to act on", "Not in these logs", "controller.log"}},
	})
	resumed := logOf(requested, dead) + once(3600, deletionManager+"Deletion of topic a (re)started")
	says(t, "just resumed", summaryOf(resumed), ": 1 unfinished deletion.")
}

func TestUnfinishedReassignments(t *testing.T) {
	const (
		oldBegins = controller + "Handling reassignment of partition a-1 to new replicas 4,2"
		oldLags   = controller + "1/2 replicas have caught up with the leader for partition a-1 being reassigned. Replica(s) 4 still need to catch up"
		removed   = " from the list of reassigned partitions in zookeeper"
	)
	over := []string{"nothing to act on"}
	copying := []string{": 1 unfinished reassignment.", "a-1 is waiting for broker 4 to be in sync", "kstate why partition a-1"}
	checkWorkCases(t, map[string]workCase{
		"copying":            {[]string{moveBegins}, copying},
		"a target is down":   {[]string{moveBegins, liveBrokers("1,3,4")}, []string{"To act on:", "a-1 is waiting for broker 2 ("}},
		"its origin is down": {[]string{moveBegins, liveBrokers("2,3,4")}, copying},
		"offline":            {[]string{moveBegins, goesOffline("a-1")}, []string{"1 problem to act on; 1 unfinished reassignment", "is waiting for a leader"}},
		"its leader was removed": {[]string{moveBegins, "INFO [Controller id=3 epoch=1] Sent LeaderAndIsr request (Leader:-1,ISR:5,LeaderEpoch:8) " +
			"to leader -1 for partition being reassigned a-1"}, []string{"To act on:", "a-1 went offline", "is waiting for a leader"}},
		"completed":         {[]string{moveBegins, assigned + "(replicas=4,2, addingReplicas=, removingReplicas=)"}, over},
		"its znode is gone": {[]string{moveBegins, controller + "Removing partitions Map(a-1 -> List(5))" + removed}, copying},
		"the next term":     {[]string{electedIn(1), moveBegins, resigned, electedIn(2)}, copying},
		"a term is missing": {[]string{electedIn(1), moveBegins, resigned, electedIn(3), liveBrokers("3")}, []string{"a-1 has not ended in these logs", "!To act on"}},
		"by another":        {[]string{moveBegins, resigned, electedIn(3), controller + "List of topics ineligible for deletion: "}, over},
		"before 2.4":        {[]string{oldBegins, oldLags}, copying},
		"completed in 0.11": {[]string{oldBegins, controller + "Removed partition [a,1]" + removed}, over},
		"completed in 2.2":  {[]string{oldBegins, controller + "Removing partitions Set(b-0, a-1)" + removed}, over},
	})
}

func TestAShortenedListNeitherEndsNorInventsWork(t *testing.T) {
	name := strings.Repeat("x", 200)
	list := strings.Repeat(name+",", 1000) + "a"
	checkWorkCases(t, map[string]workCase{
		"a reassignment": {[]string{moveBegins, controller + "List of topics ineligible for deletion: " + list}, []string{"1 unfinished reassignment"}},
		"a deletion": {[]string{deletionManager + "Handling deletion for topics a", controller + "List of topics to be deleted: " + list},
			[]string{"the deletion of a, " + name + " has not ended"}},
	})
}
