package shadow

import (
	"testing"

	"kstate/model"
	"kstate/model/history"
)

// These checks of deletion_order_test.go verify that the tracker has reported a whole deletion of topic t.

// checkPartitionsDeleted checks that all partition transitions are valid, and that each partition of
// topic t reaches NonExistentPartition.
func checkPartitionsDeleted(t *testing.T, records []history.Record, assignment [][]int32) {
	t.Helper()
	deleted := map[model.TopicPartition]bool{}
	for _, record := range records {
		move, ok := record.Step.(*model.MovePartition)
		if !ok {
			continue
		}
		if !model.PartitionGraph.Allows(move.From, move.To) {
			t.Errorf("invalid transition: %s", move)
		}
		if move.To == model.NonExistentPartition {
			deleted[move.TopicPartition] = true
		}
	}

	for n := range assignment {
		if tp := model.TP("t", int32(n)); !deleted[tp] {
			t.Errorf("%s never reaches NonExistentPartition", tp)
		}
	}
}

// checkReplicasDeleted checks that all replica transitions are valid, and that each replica of topic t
// passes through the stages of a deletion in order and is removed only once.
func checkReplicasDeleted(t *testing.T, records []history.Record, assignment [][]int32) {
	t.Helper()
	stages := []model.ReplicaState{
		model.OfflineReplica,
		model.ReplicaDeletionStarted,
		model.ReplicaDeletionSuccessful,
		model.NonExistentReplica,
	}

	stagesReached := map[model.Replica]int{}
	for _, record := range records {
		move, ok := record.Step.(*model.MoveReplica)
		if !ok {
			continue
		}
		if !model.ReplicaGraph.Allows(move.From, move.To) {
			t.Errorf("invalid transition: %s", move)
		}

		reached := stagesReached[move.Replica]
		if reached == 0 && move.From == model.OfflineReplica {
			reached++ // it has been offline since before the deletion
		}
		switch {
		case reached < len(stages) && move.To == stages[reached]:
			reached++
		case reached == len(stages) && move.To == model.NonExistentReplica:
			t.Errorf("repeated transition: %s", move)
		}
		stagesReached[move.Replica] = reached
	}

	for n, brokers := range assignment {
		for _, broker := range brokers {
			replica := model.Replica{TopicPartition: model.TP("t", int32(n)), Broker: broker}
			if reached := stagesReached[replica]; reached < len(stages) {
				t.Errorf("%s never reaches %s", replica, stages[reached])
			}
		}
	}
}
