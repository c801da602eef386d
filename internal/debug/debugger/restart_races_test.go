package debugger_test

import (
	"testing"
	"testing/synctest"

	"kstate/internal/debug/debugger"
	"kstate/model"
)

// In the lab, a simulated cluster, the operator can restart the controller or reset the whole cluster. Work
// that the old controller has begun must not affect the new one.
//
// r.do runs actions and checks on a rig, and lets the controller react after each (see rig_test.go).

var (
	restartController = command(model.RestartController{})
	resetLab          = command(model.ResetLab{})

	// The controller handles CreateTopics outside its event queue, with ZooKeeper calls of its own.
	sendCreateTopics = request(&model.CreateTopics{
		Topics: []model.NewTopic{{Topic: "new", Partitions: 1, ReplicationFactor: 1}},
	})

	wantNewControllerAtFirstStep = wantNextStep("begin Startup")
)

// A step command on an idle controller stays in effect until there is a step to take. If it outlived the
// restart, the new controller would run past its first step.
func TestRestartDuringUnfinishedWork(t *testing.T) {
	runScript(t, labMode(), func(r *rig) {
		r.do(pause, stepToTransition)

		r.do(restartController)

		r.do(wantNewControllerAtFirstStep)
	})
}

// If the paused new controller got the result of the old one's ZooKeeper call, it would move on a step.
func TestRestartDiscardsLateResultOfEvent(t *testing.T) {
	runScript(t, labMode(), func(r *rig) {
		r.do(stallZooKeeper, createExtraTopic, pause) // the controller is stuck reading the topics

		r.overtakeStalledWork(restartController)

		r.do(wantNewControllerAtFirstStep)
	})
}

// Both controllers are stuck in a ZooKeeper call for the same request. If the new one got the old one's
// result, it would go on, and add steps to its history.
func TestResetDiscardsLateResultOfAdminRequest(t *testing.T) {
	runScript(t, labMode(), func(r *rig) {
		r.do(stallZooKeeper, sendCreateTopics)

		var recordsBefore int
		r.overtakeStalledWork(func(r *rig) {
			r.do(resetLab, stallNewCluster, sendCreateTopics)
			recordsBefore = r.frame().History.N
		})

		checkEqual(r.t, "records after the old call has returned", r.frame().History.N, recordsBefore)
	})
}

func stallNewCluster(r *rig) {
	r.clusterAfterReset.stall()
	r.t.Cleanup(r.clusterAfterReset.release)
}

func TestSlowCallOfAdminRequestIsNotRepeated(t *testing.T) {
	runScript(t, labMode(), func(r *rig) {
		r.do(stallZooKeeper, sendCreateTopics)
		recordsBefore := r.frame().History.N

		r.do(waitASecond)

		checkEqual(r.t, "records after a second", r.frame().History.N, recordsBefore)
	})
}

// A fault can make a step wait for a lab command. After a reset, that step must not be taken any more.
func TestResetDiscardsStepDelayedByFault(t *testing.T) {
	killBrokerBeforeTopicChange := command(model.InjectFault{Fault: model.Fault{
		Match:  model.FaultMatch{At: model.AtStep, Text: "begin TopicChange", Nth: 1},
		Effect: model.FaultEffect{Kind: model.DoFirst, Do: model.KillBroker{Broker: 0}},
	}})
	runScript(t, labMode(), func(r *rig) {
		r.do(killBrokerBeforeTopicChange)
		r.stall() // lab commands wait too, so the fault's KillBroker gets stuck
		r.do(createExtraTopic)

		r.overtakeStalledWork(resetLab)

		r.do(wantFrame("a controller of the new cluster", controlsNewCluster))
	})
}

func TestCommandQueuedBehindResetReachesNewController(t *testing.T) {
	// The debugger must find both commands in its queue at once. It can't look at the queue while it is adding
	// a note to its history, so a callback at that point sends them.
	const trigger = "send the commands now"
	var session *testSession
	sendCommandsAtTrigger := func(record model.Record) {
		if note, ok := record.Input.(*model.Remarked); ok && note.Text == trigger {
			session.Do(model.ResetLab{})
			session.Do(model.Pause{})
		}
	}
	withCallback := func(options *debugger.Options) {
		options.Recorded = append(options.Recorded, sendCommandsAtTrigger)
	}

	runScript(t, labMode(withCallback), func(r *rig) {
		session = r.session

		session.Remark(trigger)
		synctest.Wait()

		r.do(wantPauseReason("paused on request"))
	})
}

// overtakeStalledWork runs act, whose own calls don't stall, and only then lets the stalled calls return.
func (r *rig) overtakeStalledWork(act action) {
	releaseOldCalls := r.admitNewCalls()
	defer func() {
		releaseOldCalls()
		synctest.Wait()
	}()
	r.do(act)
}
