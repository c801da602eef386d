package debugger_test

import (
	"testing"
	"time"

	"kstate/model"
)

// A pause normally ends after pauseLimit. While it delays only the operator's own request, here usually the
// deletion of t0, the longer readingTime applies instead. Clients work on the topic "extra".
// The cases are scripts: lists of actions and checks, as explained in rig_test.go.

func TestReadingTimeAppliesToOperatorsRequest(t *testing.T) {
	scripts{
		"any key restarts it": {
			operatorStepsIntoDeletion, wantTimeLeft(readingTime),
			sleep(time.Minute), pressAnyKey, wantTimeLeft(readingTime),
		},
		"operator's election gets it": {
			pause, announceWrite(model.PreferredReplicaElectionPath, 0), clientRequestsElectionByZnode,
			wantTimeLeft(readingTime),
		},
		"client's election doesn't get it": {
			pause, clientRequestsElectionByZnode, wantTimeLeft(pauseLimit),
			waitASecond, pressAnyKey, wantTimeLeft(pauseLimit),
		},
		"next pause doesn't inherit it": {
			createExtraTopic, startSteppedDeletion, resume, waitASecond,
			pause, input(&model.UncleanEnabled{}),
			wantTimeLeft(pauseLimit),
		},
	}.run(t, model.ControlMode)

	scripts{
		"--dead-man disables it": {operatorStepsIntoDeletion, wantTimeLeft(pauseLimit)},
	}.run(t, model.ControlMode, withDeadManFlag)
}

func TestWaitingClientShortensReadingTime(t *testing.T) {
	scripts{
		"reassignment shortens it, and a key doesn't restart it": {
			createExtraTopic, operatorStepsIntoDeletion, sleep(time.Minute),
			clientReassignsExtra, waitASecond, pressAnyKey,
			wantTimeLeft(pauseLimit - time.Second),
		},
		"deletion shortens it": {
			createExtraTopic, operatorStepsIntoDeletion, sleep(time.Minute),
			createLateMarker,
			wantTimeLeft(pauseLimit),
		},
		"frame names the client's request": {
			createExtraTopic, operatorStepsIntoDeletion,
			createLateMarker,
			wantFrame("the client's request", func(f *model.Frame) bool { return f.ClientRequest == "to delete extra" }),
		},
		"step restarts the shorter limit": {
			createExtraTopic, startSteppedDeletion,
			clientReassignsExtra, waitASecond, stepBy(model.EffectGrain),
			wantTimeLeft(pauseLimit),
		},
		"client doesn't prolong a pause that is about to end": {
			createExtraTopic, operatorStepsIntoDeletion, sleep(readingTime - time.Second),
			clientReassignsExtra,
			wantTimeLeft(time.Second),
		},
	}.run(t, model.ControlMode)
}

func TestISRChangeOfOtherTopicShortensReadingTime(t *testing.T) {
	requestISRShrink := func(tp model.TopicPartition) action {
		entry := model.AlterPartitionEntry{TopicPartition: tp, ISR: []int32{0}}
		return request(&model.AlterPartition{Partitions: []model.AlterPartitionEntry{entry}})
	}

	scripts{
		"change to the topic being deleted doesn't count": {
			operatorStepsIntoDeletion, requestISRShrink(t0Partition), notifyISRChange(t0Partition),
			wantTimeLeft(readingTime),
		},
		"AlterPartition request": {
			createExtraTopic, operatorStepsIntoDeletion, requestISRShrink(extraPartition),
			wantTimeLeft(pauseLimit),
		},
		"notification in ZooKeeper": {
			createExtraTopic, operatorStepsIntoDeletion, notifyISRChange(extraPartition),
			wantTimeLeft(pauseLimit),
		},
	}.run(t, model.ControlMode)
}
