package debugger_test

import (
	"testing"
	"time"

	"kstate/model"
	"kstate/model/frame"
	"kstate/model/znode"
)

// A pause normally ends after pauseLimit (20 s). While it delays only the operator's own request, the longer
// readingTime (2 min) applies instead.
//
// Each case is a script: a list of actions and checks (see rig_test.go). In most, the operator pauses the
// controller and deletes the topic t0, while clients work on a second topic, "extra".
// operatorStepsIntoDeletion does both, and then steps until the logs of t0 are about to be erased.

func TestReadingTimeAppliesToOperatorsRequest(t *testing.T) {
	// The same write as a client's counts as the operator's if it is announced first.
	const justPlanned = 0
	operatorRequestsElection := inOrder(
		announceWrite(znode.PreferredReplicaElectionPath, justPlanned),
		clientRequestsElectionByZnode,
	)
	clientEnablesUncleanElection := input(&model.UncleanEnabled{})

	runScripts(t, controlMode(), scripts{
		"any key restarts the reading time": {
			operatorStepsIntoDeletion,
			wantTimeLeft(readingTime),
			sleep(time.Minute), pressAnyKey,
			wantTimeLeft(readingTime),
		},
		"operator's election gets the reading time": {
			pause, operatorRequestsElection,
			wantTimeLeft(readingTime),
		},
		"client's election gets the normal limit": {
			pause, clientRequestsElectionByZnode,
			wantTimeLeft(pauseLimit),
			waitASecond, pressAnyKey,
			wantTimeLeft(pauseLimit),
		},
		"pause after the operator's deletion gets the normal limit": {
			createExtraTopic,
			pause, operatorDeletes("t0"), resume, waitASecond,
			pause, clientEnablesUncleanElection,
			wantTimeLeft(pauseLimit),
		},
	})

	runScripts(t, controlMode(withDeadManFlag), scripts{
		"--dead-man disables the reading time": {
			operatorStepsIntoDeletion,
			wantTimeLeft(pauseLimit),
		},
	})
}

func TestWaitingClientShortensReadingTime(t *testing.T) {
	runScripts(t, controlMode(), scripts{
		"client's reassignment starts the normal limit, which a key doesn't restart": {
			createExtraTopic, operatorStepsIntoDeletion, sleep(time.Minute),
			clientReassignsExtra,
			waitASecond, pressAnyKey,
			wantTimeLeft(pauseLimit - time.Second),
		},
		"client's deletion starts the normal limit": {
			createExtraTopic, operatorStepsIntoDeletion, sleep(time.Minute),
			clientDeletes("extra"),
			wantTimeLeft(pauseLimit),
		},
		"operator is told what the client is waiting for": {
			createExtraTopic, operatorStepsIntoDeletion,
			clientDeletes("extra"),
			wantFrame("the client's request",
				func(f *frame.Frame) bool { return f.Pause.ClientRequest == "to delete extra" }),
		},
		"stepping restarts the normal limit": {
			createExtraTopic, pause, operatorDeletes("t0"),
			clientReassignsExtra,
			waitASecond, stepOverPhase,
			wantTimeLeft(pauseLimit),
		},
		"client doesn't prolong a pause that is about to end": {
			createExtraTopic, operatorStepsIntoDeletion, sleep(readingTime - time.Second),
			clientReassignsExtra,
			wantTimeLeft(time.Second),
		},
	})
}

// A leader reports an ISR change with an AlterPartition request, or with a notification in ZooKeeper.
func TestISRChangeOfOtherTopicShortensReadingTime(t *testing.T) {
	leaderAsksToShrinkISR := func(tp model.TopicPartition) action {
		entry := model.AlterPartitionEntry{TopicPartition: tp, ISR: []int32{0}}
		return request(&model.AlterPartition{Partitions: []model.AlterPartitionEntry{entry}})
	}

	runScripts(t, controlMode(), scripts{
		"change to the topic being deleted doesn't count": {
			operatorStepsIntoDeletion,
			leaderAsksToShrinkISR(t0Partition), notifyISRChange(t0Partition),
			wantTimeLeft(readingTime),
		},
		"AlterPartition request": {
			createExtraTopic, operatorStepsIntoDeletion,
			leaderAsksToShrinkISR(extraPartition),
			wantTimeLeft(pauseLimit),
		},
		"notification in ZooKeeper": {
			createExtraTopic, operatorStepsIntoDeletion,
			notifyISRChange(extraPartition),
			wantTimeLeft(pauseLimit),
		},
	})
}
