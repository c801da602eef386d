package engine

import (
	"fmt"
	"slices"

	"kstate/model"
)

// This file injects the ZooKeeper faults that the JSON cases ask for. A case names a kind of call and an error:
//
//	{"zk_op": "update_state", "error": "BADVERSION"}
//
// The kind is a Call.Purpose, or anyFencedCall. The error is a ZooKeeper code, which every operation of the
// call returns, or one of the two special errors below.

// anyFencedCall is the kind for all calls that check the version of /controller_epoch before they write.
const anyFencedCall = "controller_epoch"

const (
	faultException       = "EXCEPTION"        // the call as a whole fails, without results
	faultControllerMoved = "CONTROLLER_MOVED" // the check of the controller epoch fails
)

// EpochCheckFailure is the result of a fenced write after another controller has been elected. The check
// finds another version of /controller_epoch, so ZooKeeper skips the write, which it reports as
// RUNTIMEINCONSISTENCY.
var EpochCheckFailure = model.OpResult{Check: model.CodeBadVersion, Code: model.CodeRuntimeInconsistency}

// ValidateFault returns an error if a case can't inject this fault.
func ValidateFault(zkOp, errorName string) error {
	supported := []string{"get_state", "create_state", "update_state", "get_config", anyFencedCall}
	if !slices.Contains(supported, zkOp) {
		return fmt.Errorf("unknown zk_op %q", zkOp)
	}
	if errorName == faultException || errorName == faultControllerMoved {
		return nil
	}
	_, err := model.ParseCode(errorName)
	return err
}

// FaultResult returns the result of call under the given fault, or nil if the fault is for another
// kind of call.
func FaultResult(call *model.Call, zkOp, errorName string) *model.Result {
	failsEpochCheck := zkOp == anyFencedCall && call.Fenced
	if call.Purpose != zkOp && !failsEpochCheck {
		return nil
	}

	switch {
	case errorName == faultException:
		return &model.Result{Code: model.CodeRuntimeInconsistency}
	case errorName == faultControllerMoved || failsEpochCheck:
		return sameResultForEachOp(call, EpochCheckFailure)
	default:
		code, _ := model.ParseCode(errorName)
		return sameResultForEachOp(call, model.OpResult{Code: code})
	}
}

func sameResultForEachOp(call *model.Call, result model.OpResult) *model.Result {
	return &model.Result{Ops: slices.Repeat([]model.OpResult{result}, len(call.Ops))}
}
