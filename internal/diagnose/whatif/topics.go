package whatif

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

// This file finds the topics that matter to a starting controller, so that a simulation of a
// failover can leave out the rest.

// SuspectTopics returns the sorted names of the topics that might prevent a controller from starting.
func SuspectTopics(cluster *state.Cluster) (topics []string) {
	v := cluster.View()
	requested := RequestedTopics(cluster)
	sharesID := map[string]bool{}
	for _, name := range slices.Concat(cluster.SharedIDs()...) {
		sharesID[name] = true
	}

	for status := range cluster.Topics() {
		name := status.Name
		t := v.Topic(name)
		if !isHealthy(t, status) || requested[name] || sharesID[name] || hasStateFromLaterEpoch(t, v.Epoch) {
			topics = append(topics, name)
		}
	}
	return topics
}

// UnsettledTopics returns the topics that a new controller would act on. For all other topics, it would
// only send the current leaders to the brokers.
func UnsettledTopics(cluster *state.Cluster) map[string]bool {
	topics := RequestedTopics(cluster)
	for status := range cluster.Topics() {
		t := cluster.View().Topic(status.Name)
		if !isHealthy(t, status) || t.PartitionCounts[model.OfflinePartition] > 0 || t.Reassigning > 0 {
			topics[status.Name] = true
		}
	}
	return topics
}

// RequestedTopics returns the topics named in a pending reassignment or preferred election request under /admin.
func RequestedTopics(cluster *state.Cluster) map[string]bool {
	reassignments, _ := cluster.Znode(znode.ReassignPartitionsPath)
	elections, _ := cluster.Znode(znode.PreferredReplicaElectionPath)
	return state.RequestedTopics(reassignments, elections)
}

// isHealthy reports whether a topic is well formed and not being deleted, so that a starting
// controller can load it safely. A leaderless partition doesn't make a topic unhealthy, because the
// controller merely tries to elect a leader.
func isHealthy(t *model.Topic, status state.TopicStatus) bool {
	if !status.Exists || status.Deleting || status.Why != "" || t.PartitionCount() == 0 {
		return false
	}

	for _, p := range t.Partitions() {
		if p.Leadership == nil || len(p.Assignment.Target()) == 0 || model.Repeats(p.Assignment.Replicas) {
			return false
		}
	}
	return true
}

// hasStateFromLaterEpoch reports whether any of t's partition states was written with a controller
// epoch higher than the given one.
func hasStateFromLaterEpoch(t *model.Topic, controllerEpoch int32) bool {
	for _, p := range t.Partitions() {
		if p.Leadership != nil && p.Leadership.ControllerEpoch > controllerEpoch {
			return true
		}
	}
	return false
}
