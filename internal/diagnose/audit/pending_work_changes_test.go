package audit

import (
	"maps"

	"kstate/model/znode"
)

// These changes give the controller of healthyCluster (cluster_test.go) work that it has yet to do.

// workOnExistingTopics has a change for each kind of work that only the controller can finish, except
// for creating a topic.
var workOnExistingTopics = map[string]func(*cluster){
	"deletion":                           withDeletionOf("t"),
	"election":                           withElectionRequestForU,
	"requested reassignment":             withReassignmentRequestForU,
	"reassignment has caught up":         withReassignmentAdding3,
	"reassignment is removing a replica": withReassignmentRemoving3,
	"ISR notification":                   withISRNotificationForU,
}

// pendingWork returns workOnExistingTopics and the creation of a topic.
func pendingWork() map[string]func(*cluster) {
	all := maps.Clone(workOnExistingTopics)
	all["new topic"] = withNewTopicV
	return all
}

const requestForU = `{"version":1,"partitions":[{"topic":"u","partition":0,"replicas":[3,2,1]}]}`

func withElectionRequestForU(c *cluster) { c.put(znode.PreferredReplicaElectionPath, requestForU) }

func withReassignmentRequestForU(c *cluster) { c.put(znode.ReassignPartitionsPath, requestForU) }

func withISRNotificationForU(c *cluster) {
	c.put(znode.IsrChangeNotificationPath+"/isr_change_0000000001", requestForU)
}

// withNewTopicV adds a topic whose partition has no state znode yet.
func withNewTopicV(c *cluster) { c.setReplicas("v", replicas(1, 2)) }

func withReassignmentRemoving3(c *cluster) {
	c.putTopicJSON("t", `"partitions":{"0":[1,2,3]},"adding_replicas":{},"removing_replicas":{"0":[3]}`)
	c.setState("t-0", leader(1), isr(1, 2))
}
