package engine

import (
	"kstate/model"
	"kstate/model/znode"
)

// This file injects the faults that a case of a state machine may list (see cases_machines_test.go).

// A transitionFault disturbs a state machine. Its error is one of the three below, or makes a ZooKeeper call
// fail (see cases_faults_test.go). For example:
//
//	{"zk_op": "update_state", "error": "CONCURRENT_WRITE", "partition": "t-0", "isr": [6, 7]}
type transitionFault struct {
	ZkOp  string `json:"zk_op"` // the kind of ZooKeeper call that it affects
	Error string `json:"error"`
	Times *int   `json:"times"` // how many calls it affects; 1 by default

	Partition       string  `json:"partition"`
	ISR             []int32 `json:"isr"`              // the ISR that a concurrent write stores, if set
	ControllerEpoch *int32  `json:"controller_epoch"` // the epoch that a concurrent write stores, if set
}

const (
	faultConcurrentWrite  = "CONCURRENT_WRITE"   // another client changes Partition's state znode before the call
	faultConcurrentDelete = "CONCURRENT_DELETE"  // another client deletes that znode before the call
	faultUnsentRequest    = "BROKER_BATCH_DIRTY" // an earlier event has left a request in the machine's batch
)

func (fault transitionFault) inject(f *fixture) {
	switch fault.Error {
	case faultUnsentRequest:
		f.partitions.batch.metadataRecipients[transitionControllerID] = true
		f.replicas.batch.metadataRecipients[transitionControllerID] = true
	case faultConcurrentWrite:
		fault.runBeforeCalls(f, func() { f.editStateZnode(f.parsePartition(fault.Partition), fault.editState) })
	case faultConcurrentDelete:
		fault.runBeforeCalls(f, func() { f.deleteZnode(znode.TopicPartitionStatePath(f.parsePartition(fault.Partition))) })
	default:
		fault.failCalls(f)
	}
}

func (fault transitionFault) times() int {
	if fault.Times == nil {
		return 1
	}
	return *fault.Times
}

func (fault transitionFault) editState(stored *model.LeaderIsrAndControllerEpoch) {
	if fault.ISR != nil {
		stored.ISR = fault.ISR
	}
	if fault.ControllerEpoch != nil {
		stored.ControllerEpoch = *fault.ControllerEpoch
	}
}

// runBeforeCalls runs action before each call that the fault affects. The call then proceeds.
func (fault transitionFault) runBeforeCalls(f *fixture, action func()) {
	remaining := fault.times()
	f.addInterceptor(func(call *model.Call) *model.Result {
		if remaining > 0 && call.Purpose == fault.ZkOp {
			remaining--
			action()
		}
		return nil
	})
}

func (fault transitionFault) failCalls(f *fixture) {
	remaining := fault.times()
	f.addInterceptor(func(call *model.Call) *model.Result {
		failure := FaultResult(call, fault.ZkOp, fault.Error)
		if remaining == 0 || failure == nil {
			return nil
		}
		remaining--
		return failure
	})
}

// addInterceptor lets next see the calls for which the earlier interceptors return no result.
func (f *fixture) addInterceptor(next func(*model.Call) *model.Result) {
	earlier := f.intercept
	f.intercept = func(call *model.Call) *model.Result {
		if earlier != nil {
			if result := earlier(call); result != nil {
				return result
			}
		}
		return next(call)
	}
}
