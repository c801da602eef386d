package model

// This file generates random writes to a Cluster for property tests. It draws from only a few topics,
// partitions and brokers, so that the writes often affect one another.

import "pgregory.net/rapid"

// Random brokers are numbered from 1 to randomBrokers.
const randomBrokers = 4

var randomTopics = []string{"a", "b", "c", "d"}

func drawTopic(t *rapid.T) string { return rapid.SampledFrom(randomTopics).Draw(t, "topic") }

func drawPartition(t *rapid.T) TopicPartition {
	// A topic stores 63 and 64 in different pages. Kafka also accepts negative numbers.
	numbers := []int32{0, 1, 2, 63, 64, 1000, -1}
	return TP(drawTopic(t), rapid.SampledFrom(numbers).Draw(t, "partition"))
}

func drawBroker(t *rapid.T) int32 { return rapid.Int32Range(1, randomBrokers).Draw(t, "broker") }

func drawBrokers(t *rapid.T) []int32 {
	return rapid.SliceOfN(rapid.Int32Range(1, randomBrokers), 0, 3).Draw(t, "ids")
}

func drawReplica(t *rapid.T) Replica { return Replica{drawPartition(t), drawBroker(t)} }

func drawTopicID(t *rapid.T) Uuid { return Uuid{rapid.Byte().Draw(t, "id")} }

func drawBool(t *rapid.T) bool { return rapid.Bool().Draw(t, "on") }

// drawReadError returns the reason why a znode is unreadable, or "" for a readable one.
func drawReadError(t *rapid.T) string { return rapid.SampledFrom([]string{"", "x"}).Draw(t, "why") }

// randomWrites returns actions for rapid's T.Repeat. Each makes one kind of change to c.
func randomWrites(c *Cluster) map[string]func(*rapid.T) {
	return map[string]func(*rapid.T){
		// Topics.
		"AddTopic":           func(t *rapid.T) { c.AddTopic(drawTopic(t)) },
		"RemoveTopic":        func(t *rapid.T) { c.RemoveTopic(drawTopic(t)) },
		"DropTopic":          func(t *rapid.T) { c.DropTopic(drawTopic(t)) },
		"PutTopicID":         func(t *rapid.T) { c.PutTopicID(drawTopic(t), drawTopicID(t)) },
		"SetTopicUnreadable": func(t *rapid.T) { c.SetTopicUnreadable(drawTopic(t), drawReadError(t)) },
		"SetTopicID": func(t *rapid.T) {
			_ = c.SetTopicID(drawTopic(t), drawTopicID(t)) // a rejected ID changes nothing
		},

		// Topic deletion.
		"QueueTopicDeletion":   func(t *rapid.T) { c.QueueTopicDeletion(drawTopic(t)) },
		"DequeueTopicDeletion": func(t *rapid.T) { c.DequeueTopicDeletion(drawTopic(t)) },
		"BeginTopicDeletion":   func(t *rapid.T) { c.BeginTopicDeletion(drawTopic(t)) },
		"MarkIneligible":       func(t *rapid.T) { c.MarkIneligible(drawTopic(t), OfflineReplicas) },
		"MarkIneligibleToo":    func(t *rapid.T) { c.MarkIneligible(drawTopic(t), ReassignmentInProgress) },
		"ClearIneligible":      func(t *rapid.T) { c.ClearIneligible(drawTopic(t)) },

		// Partitions.
		"DropPartition":    func(t *rapid.T) { c.DropPartition(drawPartition(t)) },
		"SetReassigning":   func(t *rapid.T) { c.SetReassigning(drawPartition(t), drawBool(t)) },
		"SetUnreadable":    func(t *rapid.T) { c.SetUnreadable(drawPartition(t), drawReadError(t)) },
		"ForgetLeadership": func(t *rapid.T) { c.PutLeadership(drawPartition(t), nil) },
		"ClearLeadership":  func(*rapid.T) { c.ClearLeadership() },
		"PutLeadership": func(t *rapid.T) {
			leaderAndISR := LeaderAndIsr{Leader: drawBroker(t), ISR: drawBrokers(t)}
			c.PutLeadership(drawPartition(t), &LeaderIsrAndControllerEpoch{LeaderAndIsr: leaderAndISR})
		},
		"PutPartitionState": func(t *rapid.T) {
			c.PutPartitionState(drawPartition(t), rapid.SampledFrom(PartitionStates).Draw(t, "state"))
		},
		"UpdateAssignment": func(t *rapid.T) {
			c.UpdateAssignment(drawPartition(t), ReplicaAssignment{Replicas: drawBrokers(t), Adding: drawBrokers(t)})
		},

		// Replicas.
		"RemoveReplicaState": func(t *rapid.T) { c.RemoveReplicaState(drawReplica(t)) },
		"SetOfflineDir":      func(t *rapid.T) { c.SetOfflineDir(drawReplica(t), drawBool(t)) },
		"PutReplicaState": func(t *rapid.T) {
			c.PutReplicaState(drawReplica(t), rapid.SampledFrom(ReplicaStates).Draw(t, "state"))
		},

		// Brokers.
		"RemoveBroker":      func(t *rapid.T) { c.RemoveBroker(drawBroker(t)) },
		"SetShuttingDown":   func(t *rapid.T) { c.SetShuttingDown(drawBroker(t), drawBool(t)) },
		"ClearShuttingDown": func(*rapid.T) { c.ClearShuttingDown() },
		"ClearOfflineDirs":  func(t *rapid.T) { c.ClearOfflineDirs(drawBroker(t)) },
		"PutBroker": func(t *rapid.T) {
			c.PutBroker(Broker{ID: drawBroker(t), Epoch: rapid.Int64().Draw(t, "epoch")})
		},

		// The controller.
		"Epoch": func(*rapid.T) {
			c.Epoch++
			c.EpochZkVersion++
		},
		"ResetOnceInAHundredOps": func(t *rapid.T) {
			if rapid.IntRange(0, 99).Draw(t, "reset") == 0 {
				c.Reset()
			}
		},
	}
}
