//go:build real

package remedies_test

import (
	"kstate/model"
	"kstate/model/znode"
)

// This file has the cases of TestRealRemediesSurviveRestarts for damaged topic znodes and admin requests.
// r.applyRemedy(phrase, values...) waits until kstate audit offers a remedy that contains the phrase,
// fills its placeholders with the values, and carries it out. repairs_test.go explains the fields.

var topicRepairs = []repairCase{
	{
		name:       "broken-topic",
		proposedBy: []string{"repairTopic"},
		run: func(r *repairer) {
			original := r.overwriteZnode(znode.TopicPath(r.topic), "{")
			r.applyRemedy("with each partition's replicas", original)
		},
	},
	{
		name:       "lost-id",
		proposedBy: []string{"restoreTopicID"},
		minVersion: "2.8",
		run: func(r *repairer) {
			r.Cluster.CreateTopic("with-id", [][]int32{{1, 2, 3}}, nil) // shows that the cluster uses topic IDs
			original := r.editTopic(func(topic *znode.TopicAssignment) { topic.ID = model.Uuid{} })
			r.applyRemedy("topic_id", original)
		},
	},
	{
		name:       "no-replicas",
		proposedBy: []string{"assignReplicas"},
		run: func(r *repairer) {
			original := r.editTopic(func(topic *znode.TopicAssignment) { topic.Partitions[0].Replicas = nil })
			r.applyRemedy("write replicas", original)
		},
	},
	{
		// A reassignment removes all replicas, and adds none.
		name:       "move-to-nobody",
		proposedBy: []string{"eraseChosenMoves"},
		run: func(r *repairer) {
			r.editTopic(func(topic *znode.TopicAssignment) {
				topic.Partitions[0].Removing = topic.Partitions[0].Replicas
			})
			r.applyRemedy("remove adding_replicas")
		},
	},
	{
		// An orphan is a partition that has a state znode, but is missing from its topic's znode.
		name:       "orphan-in-use",
		proposedBy: []string{"addOrphansBack"},
		assignment: [][]int32{{3, 2, 1}, {3, 2, 1}},
		run: func(r *repairer) {
			r.editTopic(dropSecondPartition)
			r.applyRemedy(r.topic) // the first remedy that names the topic
		},
	},
	{
		// After a failover, the controller doesn't know the orphan either.
		name:       "orphan-forgotten",
		proposedBy: []string{"addOrphansBack"},
		assignment: [][]int32{{3, 2, 1}, {3, 2, 1}},
		run: func(r *repairer) {
			r.editTopic(dropSecondPartition)
			r.moveController()
			r.applyRemedy(r.topic)
		},
	},
	{
		// No broker has ever had this orphan.
		name:       "orphan-unused",
		proposedBy: []string{"settleOrphan"},
		run: func(r *repairer) {
			partitionPath := znode.ParentPath(r.statePath(1))
			r.Cluster.Put(partitionPath, "")
			r.Cluster.Put(r.statePath(1), r.encodeState(model.LeaderAndIsr{Leader: 1, ISR: []int32{1}}))
			r.applyRemedy("delete " + partitionPath)
		},
	},
}

func dropSecondPartition(topic *znode.TopicAssignment) { topic.Partitions = topic.Partitions[:1] }

// In these cases, broker 9 doesn't exist.
var requestRepairs = []repairCase{
	{
		name:       "broken-election",
		proposedBy: []string{"withdrawRequest"},
		run:        createAndRemove(znode.PreferredReplicaElectionPath, `{"version":1}`),
	},
	{
		name:       "broken-reassignment",
		proposedBy: []string{"withdrawRequest"},
		run: func(r *repairer) {
			r.Cluster.Put(znode.ReassignPartitionsPath, "{")
			r.applyRemedy("delete " + znode.ReassignPartitionsPath)

			// The controller must act on the next request.
			r.Cluster.Put(znode.ReassignPartitionsPath,
				`{"version":1,"partitions":[{"topic":"`+r.topic+`","partition":0,"replicas":[3,1,2]}]}`)
			r.AwaitReplicas(r.topic, 3, 1, 2)
		},
	},
	{
		name:       "impossible-election",
		proposedBy: []string{"withdrawRequest"},
		run: func(r *repairer) {
			r.putTopicZnode("nowhere", "9")
			r.Cluster.Put(znode.PreferredReplicaElectionPath,
				`{"version":1,"partitions":[{"topic":"nowhere","partition":0}]}`)
			r.applyRemedy("delete " + znode.PreferredReplicaElectionPath)
			r.RemoveTree(znode.TopicPath("nowhere"))
		},
	},
	{
		// The controller can't remove a deletion marker that has a child.
		name:       "marker-with-child",
		proposedBy: []string{"fixDeleteMarkerNotRemovable"},
		run: func(r *repairer) {
			r.putTopicZnode("marked", "1")
			marker := znode.DeleteTopicPath("marked")
			_, err := r.Cluster.Conn.Multi(r.createRequest(marker, ""), r.createRequest(marker+"/child", ""))
			must(r.T, err)

			r.applyRemedy("delete " + marker + "/child")
			r.applyRemedy("move the controller")
		},
	},
	{
		// A deletion waits for broker 9.
		name:       "retired-broker",
		proposedBy: []string{"removeFromAssignments"},
		run: func(r *repairer) {
			r.putTopicZnode("blocked", "1,9")
			r.Cluster.Put(znode.DeleteTopicPath("blocked"), "")
			r.applyRemedy("remove broker 9 from")
		},
	},
	{
		// A deletion waits for broker 9, and the topic's znode is malformed too.
		name:       "half-deleted",
		proposedBy: []string{"unblockTopic"},
		run: func(r *repairer) {
			r.putTopicZnode("half", "9")
			r.Cluster.Put(znode.DeleteTopicPath("half"), "")
			r.AwaitController()
			r.overwriteZnode(znode.TopicPath("half"), `{"version":1,"partitions":{"0":"x"}}`)
			r.applyRemedy("delete " + znode.TopicPath("half"))
		},
	},
}
