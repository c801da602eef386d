package story

// This file interprets the results of the controller's ZooKeeper calls. A call has one result for
// each of its operations. Each fenced write is paired with a check of /controller_epoch, which fails
// if another controller has taken over.

import (
	"kstate/model"
	"kstate/model/history"
	"kstate/model/znode"
)

// failureOf returns the error of the operation with the given index in a call. It returns
// model.CodeOK if the operation succeeded or if r is nil because ZooKeeper hasn't responded yet.
func failureOf(r *model.Result, op int) model.Code {
	switch {
	case r == nil:
		return model.CodeOK
	case op >= len(r.Ops):
		// The call failed as a whole, so the operation has no result of its own.
		return r.Code
	case r.Ops[op].Check != model.CodeOK:
		return r.Ops[op].Check
	}
	return r.Ops[op].Code
}

// firstFailure returns the first error in a call's result, or model.CodeOK if there is none.
func firstFailure(r *model.Result) model.Code {
	for op := range r.Ops {
		if code := failureOf(r, op); code != model.CodeOK {
			return code
		}
	}
	return r.Code
}

// isExistingParent reports whether op only found that a parent of a partition's state znode exists. Kafka always
// tries to create both parents, and ignores that result.
// Kafka: KafkaZkClient.createTopicPartitionStatesRaw.
func isExistingParent(op *model.Op, code model.Code) bool {
	if op.Kind != model.OpCreate || code != model.CodeNodeExists {
		return false
	}
	kind := znode.ParsePath(op.Path).Kind
	return kind == znode.TopicPartitionsKind || kind == znode.TopicPartitionKind
}

// failureOfWrite is like firstFailure, but doesn't count parents that exist already. The record must have a result.
func failureOfWrite(write *history.Record) model.Code {
	call, ok := write.Step.(*model.Call)
	if !ok {
		return firstFailure(write.Result)
	}

	for i := range call.Ops {
		if code := failureOf(write.Result, i); code != model.CodeOK && !isExistingParent(&call.Ops[i], code) {
			return code
		}
	}
	return write.Result.Code
}

// isConflict reports whether an operation failed because its znode had changed since the controller
// read it. A failed check of the controller epoch doesn't count, because the controller then resigns
// instead of retrying.
func isConflict(result *model.OpResult) bool {
	return result.Check == model.CodeOK && result.Code == model.CodeBadVersion
}

// conflictsOf returns the partitions whose state znode a write could not set because of a conflict.
// The record must have a result.
func conflictsOf(write *history.Record) []model.TopicPartition {
	call, ok := write.Step.(*model.Call)
	if !ok {
		return nil
	}

	var conflicts []model.TopicPartition
	for i := range write.Result.Ops {
		if !isConflict(&write.Result.Ops[i]) {
			continue
		}
		if ref := znode.ParsePath(call.Ops[i].Path); ref.Kind == znode.PartitionStateKind {
			conflicts = append(conflicts, ref.TopicPartition())
		}
	}
	return conflicts
}
