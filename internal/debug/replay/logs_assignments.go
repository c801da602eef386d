package replay

import (
	"regexp"
	"slices"

	"kstate/internal/logs/logtext"
	"kstate/model"
)

// listedReplicas captures a partition and its replicas from a map entry in either of these forms:
//
//	orders-0 -> List(1, 2)
//	orders-0 -> ReplicaAssignment(replicas=1,2, addingReplicas=, removingReplicas=)
var listedReplicas = regexp.MustCompile(logtext.PartitionName + ` -> \w+\((?:replicas=)?([\d, ]*\d)(?:\)|, adding)`)

var nonPreferredLeadersRule = regexpRule("Topics not in preferred replica for broker ", `^\d+ \w*\((.+)`,
	(*logCluster).handleNonPreferredLeaders)

// handleNonPreferredLeaders handles the following line, which may be the only one that lists an
// offline partition's replicas:
//
//	Topics not in preferred replica for broker 1 Map(orders-0 -> List(1, 2))
func (c *logCluster) handleNonPreferredLeaders(_ string, m []string) {
	entries := m[1]
	for _, entry := range listedReplicas.FindAllStringSubmatch(entries, -1) {
		tp := logtext.Partition(entry[1])
		replicas := entry[2]
		if c.PartitionState(tp) == model.OfflinePartition && !c.IsQueued(tp.Topic) {
			c.updateReplicas(tp, logtext.Numbers(replicas))
		}
	}
}

// updateReplicas sets tp's replica assignment. It does nothing if replicas is nil.
func (c *logCluster) updateReplicas(tp model.TopicPartition, replicas []int32) {
	if replicas != nil && !slices.Equal(replicas, c.Assignment(tp).Replicas) {
		c.ensurePartition(tp)
		c.UpdateAssignment(tp, model.ReplicaAssignment{Replicas: replicas})
	}
}
